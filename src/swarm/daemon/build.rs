//! Makes images: `docker build` applies a Dockerfile's metadata and copies its files, and `docker commit` saves a
//! container's. Only a `RUN` of simple file commands is executed.

pub(crate) mod context;
mod dockerfile;
mod owners;
mod reach;
mod run;
mod stages;
mod system;

use super::Container;
use super::image::local::Image;
use super::image::schema::health_durations;
use super::image::{Contents, DEFAULT_COMMAND, ImageBehaviour};
use super::registry::hash;
use super::tree::{Entry, File, Tree, normalize_path, parent_dir};
use crate::engine::{Duration, Time, limits::MAX_DURATION};
use crate::i18n::{Text, t};
use crate::swarm::api::distribution::Build;
use crate::swarm::api::{HealthConfig, Reference};
use crate::swarm::filesystem::withheld::WithheldFiles;
use crate::swarm::rules::Rules;
use dockerfile::{Instruction, expand, first_word, lookup, parse, words};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of files that one build copies.
const MAX_FILES: usize = 20_000;

/// An image under construction.
#[derive(Clone)]
struct Stage {
    name: String,
    behaviour: ImageBehaviour,
    contents: Contents,
    /// The `ARG` values in scope.
    arguments: Vec<String>,
    shell: Vec<String>,
    exposed: Vec<u16>,
    /// `ENTRYPOINT` discards an inherited `CMD`, but not this stage's own.
    has_cmd: bool,
    withheld: WithheldFiles,
}

/// One run of `docker build`.
pub(crate) struct Builder<'a> {
    pub request: &'a Build,
    pub context: Tree,
    pub withheld: WithheldFiles,
    pub now: Time,
    pub rules: Rules,
    /// Finds a base image on the host or in its registry.
    pub fetch: &'a mut dyn FnMut(&str) -> Result<Image, String>,
    /// The steps so far, as BuildKit names them.
    pub steps: Vec<String>,
    pub assumptions: Vec<Text>,
}

fn json_array(text: &str) -> Option<Vec<String>> {
    serde_json::from_str(text).ok()
}

impl Builder<'_> {
    pub(crate) fn run(&mut self) -> Result<Image, String> {
        let target = self.request.target.to_lowercase();
        let is_target = |stage: &Stage| !target.is_empty() && stage.name == target;
        let mut globals: Vec<String> = Vec::new();
        for side in ["BUILD", "TARGET"] {
            globals.extend(["PLATFORM=linux/amd64", "OS=linux", "ARCH=amd64"].map(|pair| format!("{side}{pair}")));
        }
        let (mut stages, mut copied) = (Vec::<Stage>::new(), 0);
        let instructions = parse(&self.request.dockerfile)?;
        let mut unused = BTreeSet::new();
        for (line, instruction) in &instructions {
            let keyword = instruction.keyword.as_str();
            if keyword == "FROM" && stages.last().is_some_and(is_target) {
                break;
            }
            if keyword == "FROM" && stages.is_empty() && self.rules.builds_track_files {
                unused = stages::unused(&instructions, &globals, &target);
            }
            if keyword == "FROM" && unused.contains(&stages.len()) {
                // An empty stage keeps the numbers of the later ones.
                stages.push(Stage::new(&ImageBehaviour::default(), &Contents::default()));
                continue;
            }
            if keyword != "FROM" && stages.len().checked_sub(1).is_some_and(|current| unused.contains(&current)) {
                continue;
            }
            if matches!(keyword, "FROM" | "RUN" | "COPY" | "ADD" | "WORKDIR") {
                self.steps.push(format!("{keyword} {}", instruction.arguments));
            }
            let result = match (keyword, stages.split_last_mut()) {
                ("FROM", _) => self.begin_stage(instruction, &globals, &stages).map(|stage| stages.push(stage)),
                ("ARG", None) => self.declare(instruction, &globals, &[]).map(|pairs| globals.extend(pairs)),
                (_, None) => Err("no build stage in current context".into()),
                ("ARG", Some((stage, _))) => {
                    self.declare(instruction, &stage.variables(), &globals).map(|pairs| stage.arguments.extend(pairs))
                }
                ("COPY" | "ADD", Some((stage, earlier))) => self.copy(instruction, stage, earlier, &mut copied),
                ("RUN", Some((stage, _))) => stage.run(instruction, self.now, self.rules, &mut self.assumptions),
                (_, Some((stage, _))) => stage.apply(instruction, self.now, &mut self.assumptions),
            };
            result.map_err(|problem| format!("Dockerfile:{line}: {problem}"))?;
        }
        let stage = stages.pop().ok_or("the Dockerfile cannot be empty")?;
        if !target.is_empty() && !is_target(&stage) {
            return Err(format!("target stage \"{target}\" could not be found"));
        }
        Ok(stage.finish(self.now))
    }

    /// `FROM`
    fn begin_stage(
        &mut self,
        instruction: &Instruction,
        globals: &[String],
        earlier: &[Stage],
    ) -> Result<Stage, String> {
        let words = words(&instruction.arguments, globals)?;
        let name = match words.as_slice() {
            [_] => String::new(),
            [_, word, name] if word.eq_ignore_ascii_case("as") => name.to_lowercase(),
            _ => return Err("FROM requires either one or three arguments".into()),
        };
        let mut stage = Stage { name, has_cmd: false, ..self.source(&words[0], earlier)? };
        stage.withheld = self.withheld.clone();
        stage.contents.id = hash(&format!("FROM {}", stage.contents.id));
        if self.rules.builds_track_files && stage.contents.certainty.is_none() {
            stage.contents.certainty = Some(Default::default());
            if stage.contents.skipped_run {
                stage.doubt("/");
            }
        }
        Ok(stage)
    }

    /// An earlier stage, by name or number, or an image.
    fn source(&mut self, name: &str, earlier: &[Stage]) -> Result<Stage, String> {
        let named = earlier.iter().find(|stage| !name.is_empty() && stage.name.eq_ignore_ascii_case(name));
        if let Some(stage) = named.or_else(|| earlier.get(name.parse::<usize>().ok()?)) {
            return Ok(stage.clone());
        }
        if name == "scratch" {
            let empty = Contents { base: name.into(), complete: true, layers: 1, ..Contents::default() };
            return Ok(Stage::new(&ImageBehaviour::default(), &empty.for_tag("")));
        }
        Reference::parse(name).map_err(|error| format!("failed to parse stage name {name:?}: {error}"))?;
        let image =
            (self.fetch)(name).map_err(|error| format!("{name}: failed to resolve source metadata: {error}"))?;
        Ok(Stage::new(&image.behaviour, &image.contents))
    }

    /// `ARG`: returns the pairs that it defines.
    fn declare(&self, instruction: &Instruction, scope: &[String], globals: &[String]) -> Result<Vec<String>, String> {
        let pair = |word: &String| {
            let (name, default) = word.split_once('=').map_or((&**word, None), |(name, value)| (name, Some(value)));
            let value = lookup(&self.request.arguments, name).or(default).or(lookup(globals, name))?;
            Some(format!("{name}={value}"))
        };
        Ok(words(&instruction.arguments, scope)?.iter().filter_map(pair).collect())
    }

    /// `COPY` and `ADD`
    fn copy(
        &mut self,
        instruction: &Instruction,
        stage: &mut Stage,
        earlier: &[Stage],
        copied: &mut usize,
    ) -> Result<(), String> {
        let keyword = &instruction.keyword;
        let paths = stage.list(instruction)?;
        let Some((destination, sources)) = paths.split_last().filter(|(_, sources)| !sources.is_empty()) else {
            return Err(format!("{keyword} requires at least two arguments, but only one was provided"));
        };
        let supported_flags = ["from", "chmod", "chown", "link", "checksum"];
        if let Some((name, _)) = instruction.flags.iter().find(|(name, _)| !supported_flags.contains(&name.as_str())) {
            return Err(format!("swarmlab: {keyword} --{name} is not modelled yet"));
        }
        let source_stage = instruction.flag("from").map(|name| self.source(name, earlier)).transpose()?;
        let from = source_stage.as_ref().map_or(&self.context, |source_stage| &source_stage.contents.files);
        let target = stage.path(destination);
        let into_folder = destination.ends_with(['/', '.']) || sources.len() > 1 || stage.has_folder(&target);
        let overrides = stage.overrides(instruction, source_stage.as_ref(), &mut self.assumptions)?;
        let mut documents = instruction.heredocs.iter();
        stage.record(&format!(
            "{} {:?}",
            instruction.cache_key(),
            source_stage.as_ref().map(|source_stage| &source_stage.contents.id)
        ));
        for source in sources {
            let is_archive = source.contains(".tar") || source.ends_with(".tgz");
            let opaque = keyword == "ADD" && (source.contains("://") || is_archive);
            let entries = match source.strip_prefix("<<").and_then(|name| Some((name, documents.next()?))) {
                Some((name, body)) => {
                    let quoted = instruction.arguments.contains(['"', '\'']);
                    let body = if quoted { body.clone() } else { expand(body, &stage.variables())? };
                    let file = File { content: body.into_bytes().into(), mode: 0o644, owner: (0, 0), at: self.now };
                    let path = if into_folder { normalize_path(&format!("{target}/{name}")) } else { target.clone() };
                    vec![(path, Entry::File(file), None)]
                }
                None => context::select(from, source, &target, into_folder)?,
            };
            if entries.is_empty() && source_stage.is_none() {
                self.withheld.note_missing(&normalize_path(&format!("{}/{source}", self.request.context)));
            }
            let optional =
                source_stage.is_some() || source.contains(['*', '?', '[', ':']) || normalize_path(source) == "/";
            let is_absent = self.rules.copy_checks_stages
                && !source.contains(['*', '?', '['])
                && source_stage
                    .as_ref()
                    .is_some_and(|from| from.knows_all(source) && from.contents.lacks_path(&normalize_path(source)));
            if entries.is_empty() && (!optional || is_absent) {
                return Err(format!("failed to compute cache key: {:?}: not found", normalize_path(source)));
            }
            // A wildcard may match nothing, but the directory before it must exist (moby/buildkit#2933).
            if entries.is_empty() && source_stage.is_none() && !opaque && self.rules.wildcards_need_directory {
                let path = normalize_path(source);
                let folder = path.find(['*', '?', '[']).map_or("/", |wildcard| parent_dir(&path[..=wildcard]));
                if folder != "/" && !from.has_folder(folder) {
                    return Err(format!("lstat {folder}: no such file or directory"));
                }
            }
            if opaque || (entries.is_empty() && source_stage.is_some()) {
                stage.contents.skipped_run = true;
                self.assumptions.push(t!(images_copy_unknown, source));
            }
            stage.contents.skipped_run |=
                source_stage.as_ref().is_some_and(|source_stage| source_stage.contents.skipped_run);
            *copied += entries.len();
            if *copied > MAX_FILES {
                return Err(format!("swarmlab: a build can copy at most {MAX_FILES} files"));
            }
            let is_unknown = source_stage.as_ref().is_some_and(|from| entries.is_empty() || !from.knows_all(source));
            entries.into_iter().for_each(|entry| stage.put_copy(entry, &target, &overrides));
            if opaque || is_unknown {
                stage.doubt(&target);
            }
        }
        Ok(())
    }
}

impl Stage {
    fn new(behaviour: &ImageBehaviour, contents: &Contents) -> Self {
        Self {
            name: String::new(),
            behaviour: behaviour.clone(),
            contents: contents.clone(),
            arguments: Vec::new(),
            shell: vec!["/bin/sh".into(), "-c".into()],
            exposed: Vec::new(),
            has_cmd: false,
            withheld: WithheldFiles::default(),
        }
    }

    /// Mixes a change into the id, so that equal inputs give equal images.
    fn record(&mut self, change: &str) {
        self.contents.id = hash(&format!("{} {:?} {change}", self.contents.id, self.arguments));
    }

    fn put(&mut self, path: String, mut entry: Entry) {
        if let Entry::File(file) = &mut entry {
            // The builder itself reads these, for `USER` and `--chown`.
            if matches!(path.as_str(), "/etc/passwd" | "/etc/group") {
                file.content = self.withheld.read(&file.content).unwrap_or_default();
            }
            self.record(&format!("{path} {} {}", file.mode, file.content.escape_ascii()));
            self.confirm(&path);
        }
        match entry {
            Entry::Gone => self.contents.files.take(&path),
            _ if path == "/" => {}
            entry => self.contents.files.put(path, entry),
        }
    }

    fn doubt(&mut self, path: &str) {
        if let Some(certainty) = &mut self.contents.certainty {
            certainty.doubt(path);
        }
    }

    fn confirm(&mut self, path: &str) {
        if let Some(certainty) = &mut self.contents.certainty {
            certainty.confirm(path);
        }
    }

    /// Whether the lab has every file that a source of `COPY --from` selects in this stage.
    fn knows_all(&self, source: &str) -> bool {
        let path = normalize_path(source);
        let root = context::fixed_part(&path);
        self.contents.knows_path(root) && self.contents.certainty.as_ref().is_some_and(|it| !it.has_doubt_within(root))
    }

    fn variables(&self) -> Vec<String> {
        [self.arguments.as_slice(), &self.contents.env].concat()
    }

    fn path(&self, path: &str) -> String {
        normalize_path(&format!("{}/{path}", if path.starts_with('/') { "" } else { &self.contents.workdir }))
    }

    /// Whether a path is known to be a folder, in this stage or in its base image.
    fn has_folder(&self, path: &str) -> bool {
        let image = &self.contents;
        if image.has_removed(path) {
            return image.files.has_folder(path);
        }
        if image.certainty.is_some() && image.has_base_folder(path) {
            return true;
        }
        let mut standard_folders =
            lookup(&image.env, "PATH").unwrap_or_default().split(':').chain(["/etc", "/opt", "/srv", "/tmp"]);
        image.files.has_folder(path)
            || image.workdir == path
            || standard_folders.any(|folder| folder == path)
            || image.config.iter().any(|file| file.starts_with(&format!("{path}/")))
    }

    /// Arguments that are written as words or as a JSON array.
    fn list(&self, instruction: &Instruction) -> Result<Vec<String>, String> {
        let variables = self.variables();
        match json_array(&instruction.arguments) {
            Some(items) => items.iter().map(|item| expand(item, &variables)).collect(),
            None => words(&instruction.arguments, &variables),
        }
    }

    /// Replaces the command, and the entrypoint if one is given.
    fn set_command(&mut self, entrypoint: Option<Vec<String>>, cmd: Vec<String>) {
        let (image, behaviour) = (&mut self.contents, &mut self.behaviour);
        if !image.built {
            image.programs.extend(image.entrypoint.first().cloned());
            if behaviour.is_shell() {
                (behaviour.exit, behaviour.guesses_ports) = (None, true);
            }
        }
        (image.built, image.cmd, behaviour.command) = (true, cmd, DEFAULT_COMMAND.into());
        if let Some(entrypoint) = entrypoint {
            image.entrypoint = entrypoint;
        }
    }

    /// Applies an instruction that needs no build context.
    fn apply(&mut self, instruction: &Instruction, now: Time, assumptions: &mut Vec<Text>) -> Result<(), String> {
        self.record(&instruction.cache_key());
        let text = &instruction.arguments;
        let command = json_array(text).unwrap_or_else(|| self.shell.iter().chain([text]).cloned().collect());
        match instruction.keyword.as_str() {
            "CMD" => {
                self.has_cmd = true;
                self.set_command(None, command);
            }
            "ENTRYPOINT" => {
                self.set_command(Some(command), if self.has_cmd { self.contents.cmd.clone() } else { Vec::new() })
            }
            "ENV" => self.assignments("ENV", text)?.into_iter().for_each(|pair| self.contents.set_variable(pair)),
            "LABEL" => {
                let pairs = self.assignments("LABEL", text)?;
                let pairs = pairs.iter().filter_map(|pair| pair.split_once('='));
                self.contents.labels.extend(pairs.map(|(key, value)| (key.into(), value.into())));
            }
            "EXPOSE" => {
                let ports = self.list(instruction)?.join(" ").to_lowercase();
                for word in ports.split_whitespace().filter(|word| !word.ends_with("/udp") && !word.ends_with("/sctp"))
                {
                    let range = word.trim_end_matches("/tcp").rsplit(':').next().unwrap_or_default();
                    let (first, last) = range.split_once('-').unwrap_or((range, range));
                    let port = |text: &str| text.parse::<u16>().map_err(|_| format!("invalid containerPort: {word}"));
                    self.exposed.extend(port(first)?..=port(last)?);
                    self.exposed.sort_unstable();
                    self.exposed.dedup();
                }
            }
            "WORKDIR" => {
                let dir = self.path(&self.list(instruction)?.join(" "));
                self.create_directory(&dir, now);
                self.contents.workdir = dir;
            }
            "VOLUME" => {
                for volume in self.list(instruction)?.iter().map(|path| normalize_path(path)) {
                    self.contents.volumes.retain(|existing| *existing != volume);
                    self.contents.volumes.push(volume);
                }
            }
            "USER" => self.contents.user = self.list(instruction)?.concat(),
            "STOPSIGNAL" => self.contents.stop_signal = self.list(instruction)?.concat(),
            "SHELL" => self.shell = json_array(text).ok_or("SHELL requires the arguments to be in JSON form")?,
            "HEALTHCHECK" => self.behaviour.healthcheck = healthcheck(instruction)?,
            keyword => assumptions.push(t!(images_instruction_ignored, keyword)),
        }
        Ok(())
    }

    /// The `NAME=VALUE` pairs of an `ENV` or `LABEL` instruction, which may also have the old form `NAME VALUE`.
    fn assignments(&self, keyword: &str, text: &str) -> Result<Vec<String>, String> {
        let words = words(text, &self.variables())?;
        match words.as_slice() {
            [name] if !name.contains('=') => Err(format!("{keyword} must have two arguments")),
            [name, value @ ..] if !name.contains('=') => Ok(vec![format!("{name}={}", value.join(" "))]),
            pairs => match pairs.iter().find(|pair| !pair.contains('=')) {
                Some(word) => Err(format!("Syntax error - can't find = in {word:?}. Must be of the form: name=value")),
                None => Ok(words),
            },
        }
    }

    fn finish(mut self, now: Time) -> Image {
        for page in self.contents.pages.clone() {
            // The default page stands in for one that a skipped step may have put in its place.
            let path = format!("{}/{page}", self.contents.site);
            if self.contents.has_removed(&path) && self.contents.may_differ(&path) && !self.contents.has_file(&path) {
                self.contents.add_default_page(path);
            }
        }
        self.contents.exposed.extend(&self.exposed);
        // EXPOSE only documents a port: it does not move a known server such as nginx.
        if !self.exposed.is_empty() && self.behaviour.guesses_ports {
            self.behaviour.listen = self.exposed;
        }
        Image { behaviour: Arc::new(self.behaviour), contents: Arc::new(self.contents), created: now.nanos() }
    }
}

fn healthcheck(instruction: &Instruction) -> Result<Option<HealthConfig>, String> {
    let (kind, command) = first_word(&instruction.arguments);
    let test = match (kind.to_ascii_uppercase().as_str(), json_array(command)) {
        ("NONE", _) => return Ok(None),
        ("CMD", _) if command.is_empty() => return Err("Missing command after HEALTHCHECK CMD".into()),
        ("CMD", Some(words)) => [vec!["CMD".to_owned()], words].concat(),
        ("CMD", None) => vec!["CMD-SHELL".to_owned(), command.to_owned()],
        (kind, _) => return Err(format!("Unknown type {kind:?} in HEALTHCHECK (try CMD)")),
    };
    let mut config = HealthConfig { test, ..HealthConfig::default() };
    for (name, value) in &instruction.flags {
        let invalid = || format!("invalid value {value:?} for --{name}");
        if name == "retries" {
            config.retries = value.parse::<u16>().map_err(|_| invalid())?.into();
            continue;
        }
        let field = health_durations(&mut config).into_iter().find(|(key, _)| key.replace('_', "-") == *name);
        let allowed =
            |span: &Duration| *span == Duration::ZERO || (Duration::from_millis(1)..=MAX_DURATION).contains(span);
        let (_, field) = field.ok_or_else(|| format!("unknown flag: --{name}"))?;
        *field = Duration::parse(value).ok().filter(allowed).ok_or_else(invalid)?.as_nanos();
    }
    Ok(Some(config))
}

/// Makes an image of a container's own files and its configuration. Mounts and secrets are not included.
pub(crate) fn commit(
    container: &Container,
    changes: &[String],
    now: Time,
    assumptions: &mut Vec<Text>,
) -> Result<Image, String> {
    let (mut stage, spec) = (Stage::new(&container.behaviour, &container.contents), container.spec());
    stage.record(&format!("{} {}", container.id.text(), now.nanos()));
    for (path, entry) in container.layer.within("/").filter(|(path, _)| container.mount_at(path).is_none()) {
        stage.put(path.to_owned(), entry.clone());
    }
    for (path, permissions) in
        container.layer.known_permissions().filter(|(path, _)| container.mount_at(path).is_none())
    {
        stage.contents.files.set_permissions(path, Some(permissions));
    }
    // Installed packages bring their own programs and users.
    if container.runtime.installed {
        stage.contents.skipped_run = true;
        stage.doubt("/");
    }
    spec.env.iter().for_each(|variable| stage.contents.set_variable(variable.clone()));
    if !spec.command.is_empty() || !spec.args.is_empty() {
        stage.set_command(Some(spec.command.clone()).filter(|words| !words.is_empty()), spec.args.clone());
    }
    for (field, value) in [(&mut stage.contents.workdir, &spec.dir), (&mut stage.contents.user, &spec.user)] {
        if !value.is_empty() {
            field.clone_from(value);
        }
    }
    if spec.healthcheck.is_some() {
        stage.behaviour.healthcheck.clone_from(&spec.healthcheck);
    }
    for (_, change) in parse(&changes.join("\n"))? {
        if matches!(change.keyword.as_str(), "FROM" | "RUN" | "COPY" | "ADD" | "ARG" | "SHELL") {
            return Err(format!("{} is not a valid change command", change.keyword.to_lowercase()));
        }
        stage.apply(&change, now, assumptions)?;
    }
    Ok(stage.finish(now))
}
