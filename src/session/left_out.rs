//! Tells the user when a command wants a file that was left out of an imported folder. It affects only the display.

use super::folder::references::of_script;
use super::folder::{Manifest, kinds, printable, split};
use super::{Session, TerminalId};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::shell::quote;
use crate::swarm::filesystem::tree::{dir_prefix, normalize_path};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How programs report a missing file, in lower case.
const MISSING: [&str; 5] = ["no such file", "not found", "does not exist", "can't open", "cannot open"];
/// Maximum number of hints for one line.
const MAX_HINTS: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct LeftOut {
    /// By the folder's path on the hosts, with a trailing slash.
    imports: BTreeMap<String, Import>,
    /// The index of the last input whose own text was examined.
    examined: Option<usize>,
    /// The index of an input, and the paths about which it has had a hint.
    hinted: (usize, BTreeSet<String>),
}

#[derive(Clone, Debug)]
struct Import {
    manifest: Arc<Manifest>,
    hosts: Vec<HostId>,
    /// The real folder. A recording does not keep that of `--share`.
    origin: Option<String>,
}

impl LeftOut {
    /// Remembers a file that has been stored on `hosts`, if it is a manifest.
    pub(super) fn note_file(&mut self, hosts: &[HostId], path: &str, content: &[u8]) {
        if let Some(manifest) = Manifest::parse(path, content) {
            let import = Import { manifest: manifest.into(), hosts: hosts.to_vec(), origin: None };
            self.imports.insert(split(path).0.to_owned(), import);
        }
    }

    /// Remembers the real folder from which the one at `path` was copied.
    pub(super) fn set_origin(&mut self, path: &str, local: &str) {
        if let Some(import) = self.imports.get_mut(&dir_prefix(path)) {
            import.origin = Some(dir_prefix(local).trim_start_matches("./").to_owned());
        }
    }

    /// The paths that a word of an error may stand for. It may come from another directory, a build or a container.
    fn guesses(&self, word: &str) -> Vec<String> {
        let word = normalize_path(word);
        let mut paths = Vec::new();
        for (folder, import) in &self.imports {
            for listed in import.manifest.0.keys() {
                let name = split(listed).1;
                if !listed.ends_with('/') {
                    paths.extend((split(&word).1 == name).then(|| format!("{folder}{listed}")));
                } else if let Some((_, inside)) = word.split_once(&format!("/{name}/")) {
                    paths.push(format!("{folder}{listed}{inside}"));
                }
            }
        }
        paths
    }
}

impl Session {
    /// The hints for a terminal's new output and, once it has ended, for the files that its line names.
    pub(super) fn left_out_hints<'a>(&mut self, id: TerminalId, output: impl Iterator<Item = &'a str>) -> Vec<Text> {
        if self.left_out.imports.is_empty() {
            return Vec::new();
        }
        let Some((input, line)) = self.running_input(id) else { return Vec::new() };
        let mut paths = Vec::new();
        for error in output.filter(|line| MISSING.iter().any(|phrase| line.to_ascii_lowercase().contains(phrase))) {
            let fields = error.split([':', '\'', '"', '`']).map(str::trim);
            for word in fields.flat_map(|field| field.split(' ').chain([field])).filter(|word| !word.is_empty()) {
                let exact = self.path_at(id, word);
                if word.contains(['.', '/']) && !word.contains(' ') && self.left_out_hint(id, &exact).is_some() {
                    paths.push(exact);
                } else {
                    paths.extend(self.left_out.guesses(word));
                }
            }
        }
        if self.is_idle(id) && self.left_out.examined != Some(input) {
            paths.extend(of_script(line).iter().map(|reference| self.path_at(id, &reference.path)));
            self.left_out.examined = Some(input);
        }
        if self.left_out.hinted.0 != input {
            self.left_out.hinted = (input, BTreeSet::new());
        }
        let mut hints = Vec::new();
        for path in paths {
            if let Some(hint) = self.left_out_hint(id, &path)
                && self.left_out.hinted.1.len() < MAX_HINTS
                && self.left_out.hinted.1.insert(path)
            {
                hints.push(hint);
            }
        }
        hints
    }

    /// Why an absolute path was left out, and how to include it. `None` if it was not, or has been supplied since.
    pub(super) fn left_out_hint(&self, id: TerminalId, path: &str) -> Option<Text> {
        let path = path.strip_suffix("/*").unwrap_or(path);
        let (folder, import) = self.left_out.imports.iter().rfind(|(folder, _)| path.starts_with(*folder))?;
        let relative = &path[folder.len()..];
        let outcome = import.manifest.0.get(&dir_prefix(relative)).copied().or(import.manifest.outcome(relative))?;
        let here = self.terminal(id).host;
        let host = if import.hosts.contains(&here) { here } else { *import.hosts.first()? };
        let disk = self.world.host(host).engine.paths.written();
        if disk.file(path).is_some_and(|file| !kinds::is_stand_in(&file.content)) || disk.within(path).next().is_some()
        {
            return None;
        }
        let reason = outcome.reason()?;
        let local = import.origin.as_ref().map_or("LOCALFILE".into(), |origin| format!("{origin}{relative}"));
        let command = printable(&format!("put {} as {}", quote(&local), quote(path)));
        Some(t!(folder_hint, path = printable(path), reason, command))
    }
}
