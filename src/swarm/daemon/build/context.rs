//! Selects files from a build context: `.dockerignore` and the sources of `COPY`.

use crate::swarm::daemon::tree::{Entry, Permissions, Tree, dir_prefix, normalize_path, parent_dir};
use crate::swarm::filesystem::HostFileSystem;
use regex::Regex;

/// A path in the image, its entry, and the permissions of a directory at its source.
pub(super) type Copied = (String, Entry, Option<Permissions>);

/// Compiles a path pattern. The first group captures the match, and the second any path below it.
pub(crate) fn pattern(glob: &str) -> Result<Regex, String> {
    let mut body = regex::escape(normalize_path(glob).trim_end_matches('/'));
    let wildcards = [(r"/\*\*/", "/(?:.*/)?"), (r"\*\*", ".*"), (r"\*", "[^/]*"), (r"\?", "[^/]")];
    for (from, to) in wildcards.into_iter().chain([(r"\[\^", "[^"), (r"\[", "["), (r"\]", "]"), (r"\-", "-")]) {
        body = body.replace(from, to);
    }
    Regex::new(&format!("^({body})(/.*)?$")).map_err(|_| format!("syntax error in pattern {glob:?}"))
}

/// The files of a host's folder that `.dockerignore` does not exclude, with the folder as their root. An ignore
/// file that is named after the `dockerfile` takes precedence.
pub(crate) fn load(files: &HostFileSystem, folder: &str, dockerfile: Option<&str>) -> Result<Tree, String> {
    let disk = files.written();
    let prefix = dir_prefix(folder);
    let own = dockerfile.and_then(|path| disk.file(&format!("{path}.dockerignore")));
    let ignore = own.or(disk.file(&format!("{prefix}.dockerignore"))).and_then(|file| files.text_of(file));
    let mut rules = Vec::new();
    for line in ignore.unwrap_or_default().trim_start_matches('\u{feff}').lines().map(str::trim) {
        if !line.is_empty() && !line.starts_with('#') && line != "." {
            rules.push((pattern(line.trim_start_matches('!'))?, line.starts_with('!')));
        }
    }
    let mut context = Tree::default();
    for (path, entry) in disk.within(folder) {
        let path = &path[prefix.len() - 1..];
        if rules.iter().rev().find(|(rule, _)| rule.is_match(path)).is_none_or(|(_, keep)| *keep) {
            context.put(path.to_owned(), entry.clone());
        }
    }
    for (path, permissions) in disk.known_permissions().filter(|(path, _)| path.starts_with(&prefix)) {
        context.set_permissions(&path[prefix.len() - 1..], Some(permissions));
    }
    Ok(context)
}

/// The entries that copying `source` to `target` creates, with the known permissions of the directories among them. For
/// a directory, only its contents are copied.
pub(super) fn select(from: &Tree, source: &str, target: &str, into_folder: bool) -> Result<Vec<Copied>, String> {
    let pattern = pattern(source)?;
    let mut selected = Vec::new();
    for (path, entry) in from.within("/") {
        let Some(parts) = pattern.captures(path) else { continue };
        let rest = match (parts.get(2), entry) {
            (Some(below), _) => below.as_str(),
            (None, Entry::File(_)) if into_folder => path.rsplit('/').next().unwrap_or_default(),
            (None, _) => "",
        };
        selected.push((normalize_path(&format!("{target}/{rest}")), entry.clone(), from.permissions(path)));
    }
    Ok(selected)
}

/// A path itself, or for a pattern the folder that holds all its matches.
pub(super) fn fixed_part(path: &str) -> &str {
    path.find(['*', '?', '[', '{']).map_or(path, |wildcard| parent_dir(&path[..=wildcard]))
}
