//! Enforces the architecture rules: layering, module docs, file sizes, no unused files, a deterministic model and valid
//! citations.
//!
//! Follows docs/internals/architecture.md §2 and §8.

#[cfg(target_os = "linux")]
mod ci;
mod citations;
mod order;
mod swarm;
mod why;

use crate::support::root;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The layer of each top-level module. A module may use only lower layers, except as listed in [`ALLOWED`].
const LAYERS: &[(&str, i32)] = &[
    ("embedded", -1),
    ("encoding", -1),
    ("memo", -1),
    ("wrap", -1),
    ("i18n", -1),
    ("markup", 0),
    ("shell", 0),
    ("raft", 0),
    ("net", 0),
    ("engine", 0),
    ("confidential", 1),
    ("swarm", 1),
    ("docker", 2),
    ("observe", 2),
    ("predicate", 2),
    ("session", 3),
    ("scenario", 4),
    ("real_files", 5),
    ("lesson", 5),
    ("report", 5),
    ("lab", 6),
    ("drill", 6),
    ("store", 6),
    ("tui", 6),
    ("args", 7),
    ("browser", 7),
    ("command", 7),
    ("internals", 8),
    ("lib", 8),
    ("main", 8),
];

/// Permitted dependencies within a layer.
const ALLOWED: &[(&str, &str)] =
    &[("net", "engine"), ("shell", "engine"), ("observe", "docker"), ("predicate", "observe"), ("command", "args")];

/// Files longer than [`MAX_LINES`] lines, each with its reason.
const LONG_FILES: &[(&str, &str)] = &[];
const MAX_LINES: usize = 600;

/// The files that may use the operating system.
const IO_FILES: &[&str] = &[
    "args.rs",
    "command.rs",
    "command/",
    "real_files.rs",
    "session/files/path.rs",
    "session/files/path/",
    "store/disk.rs",
    "tui/terminal.rs",
];

struct Source {
    /// Path relative to `src/`.
    path: String,
    text: String,
}

impl Source {
    fn module(&self) -> &str {
        self.path.split(['/', '.']).next().expect("a path has a first part")
    }

    /// Whether the file is compiled only for tests.
    fn is_test(&self) -> bool {
        self.path.split(['/', '.']).any(|part| matches!(part, "tests" | "testing"))
    }

    /// Numbered lines without comments, string literals and the inline test module.
    fn code(&self) -> impl Iterator<Item = (usize, String)> {
        let is_inline = |at: &usize| self.text[*at..].lines().nth(2).is_some_and(|line| line.ends_with('{'));
        let end = self.text.match_indices("\n#[cfg(test)]\nmod ").map(|(at, _)| at).find(is_inline);
        let code = &self.text[..end.unwrap_or(self.text.len())];
        code.lines().enumerate().map(|(number, line)| (number + 1, strip_comments_and_strings(line)))
    }
}

/// Removes comments and string literals from a line.
fn strip_comments_and_strings(line: &str) -> String {
    let (mut out, mut quoted, mut escaped) = (String::new(), false, false);
    let mut chars = line.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '"' => quoted = !quoted,
            '/' if !quoted && chars.peek() == Some(&'/') => break,
            _ if !quoted => out.push(c),
            _ => {}
        }
    }
    out
}

fn collect(folder: &Path, from: &Path, sources: &mut Vec<Source>) {
    for entry in std::fs::read_dir(folder).expect("readable") {
        let path = entry.expect("readable").path();
        if path.is_dir() {
            collect(&path, from, sources);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = std::fs::read_to_string(&path).expect("readable");
            let path = path.strip_prefix(from).expect("a path under the folder").display().to_string();
            sources.push(Source { path, text });
        }
    }
}

fn sources() -> Vec<Source> {
    let mut sources = Vec::new();
    let src = root().join("src");
    collect(&src, &src, &mut sources);
    sources.sort_by(|a, b| a.path.cmp(&b.path));
    assert!(sources.len() > 100, "too few source files found");
    sources
}

fn assert_no_violations(rule: &str, violations: Vec<String>) {
    assert!(violations.is_empty(), "{rule}\n{}\n", violations.join("\n"));
}

#[test]
fn every_file_has_a_module_comment() {
    let mut violations: Vec<String> =
        sources().iter().filter(|s| !s.text.starts_with("//!")).map(|s| format!("src/{}", s.path)).collect();
    for folder in ["tests", "benches"] {
        let mut more = Vec::new();
        collect(&root().join(folder), root(), &mut more);
        violations.extend(more.iter().filter(|s| !s.text.starts_with("//!")).map(|s| s.path.clone()));
    }
    assert_no_violations("every file begins with a `//!` comment", violations);
}

#[test]
fn source_files_stay_within_the_line_limit() {
    let mut violations: Vec<String> = Vec::new();
    for source in sources() {
        let lines = source.text.lines().count();
        let excepted = LONG_FILES.iter().any(|(path, _)| *path == source.path);
        if lines > MAX_LINES && !excepted {
            violations.push(format!("src/{} has {lines} lines", source.path));
        }
        if lines <= MAX_LINES && excepted {
            violations.push(format!("src/{} needs no exception any more", source.path));
        }
    }
    assert_no_violations("a file has 600 lines at most", violations);
}

/// The modules whose files are grouped by job.
const GROUPED_MODULES: &[&str] = &["observe/why/", "session/"];
const MAX_FILES: usize = 30;

#[test]
fn folders_of_grouped_modules_stay_within_the_file_limit() {
    let sources = sources();
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for module in GROUPED_MODULES {
        let files: Vec<&Source> = sources.iter().filter(|source| source.path.starts_with(module)).collect();
        assert!(!files.is_empty(), "src/{module} has no files");
        for file in files {
            let (folder, _) = file.path.rsplit_once('/').expect("the file is in a folder");
            *counts.entry(folder).or_default() += 1;
        }
    }
    counts.retain(|_, count| *count > MAX_FILES);
    let violations = counts.iter().map(|(folder, count)| format!("src/{folder} has {count} files"));
    assert_no_violations("a folder has 30 files at most: group them by job", violations.collect());
}

/// The top-level modules that a line refers to through `crate::`.
fn modules_named(line: &str) -> Vec<String> {
    let mut modules: Vec<String> = Vec::new();
    for (at, _) in line.match_indices("crate::") {
        if line[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_' || c == '$') {
            continue;
        }
        let rest = &line[at + "crate::".len()..];
        if let Some(list) = rest.strip_prefix('{') {
            let mut depth = 0;
            for part in list.split_inclusive([',', '{', '}']) {
                if depth == 0 {
                    modules.push(
                        part.trim().split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or("").into(),
                    );
                }
                depth += i32::from(part.ends_with('{')) - i32::from(part.ends_with('}'));
            }
        } else {
            modules.push(rest.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or("").into());
        }
    }
    modules.retain(|module| !module.is_empty());
    modules
}

#[test]
fn module_references_are_found_in_every_import_form() {
    assert_eq!(modules_named("use crate::engine::Time;"), ["engine"]);
    assert_eq!(modules_named("pub(in crate::swarm) fn x(a: crate::raft::Term)"), ["swarm", "raft"]);
    assert_eq!(modules_named("use crate::{engine::{Time, Seed}, net};"), ["engine", "net"]);
    assert!(modules_named("use subcrate::engine;").is_empty());
}

#[test]
fn modules_depend_only_on_lower_layers() {
    let layers: BTreeMap<&str, i32> = LAYERS.iter().copied().collect();
    let mut violations = Vec::new();
    for source in sources() {
        let module = source.module().to_owned();
        let Some(&layer) = layers.get(module.as_str()) else {
            violations.push(format!("src/{}: module {module} has no layer", source.path));
            continue;
        };
        for (number, line) in source.code() {
            for used in modules_named(&line) {
                let Some(&used_layer) = layers.get(used.as_str()) else { continue };
                let same = used == module;
                let allowed = ALLOWED.contains(&(module.as_str(), used.as_str()));
                if !same && !allowed && used_layer >= layer {
                    violations.push(format!("src/{}:{number}: {module} uses {used}", source.path));
                }
                if module == "raft" && !same {
                    violations.push(format!("src/{}:{number}: raft must not use {used}", source.path));
                }
                if module == "docker" && used == "swarm" && !source.is_test() && !line.contains("swarm::api") {
                    violations.push(format!(
                        "src/{}:{number}: docker may use only swarm::api: {}",
                        source.path,
                        line.trim()
                    ));
                }
            }
        }
    }
    assert_no_violations("modules depend only on lower layers", violations);
}

#[test]
fn raft_depends_only_on_std_and_thiserror() {
    let allowed = ["std", "core", "super", "self", "crate", "thiserror", "Self"];
    let mut violations = Vec::new();
    for source in sources().iter().filter(|source| source.module() == "raft" && !source.is_test()) {
        for (number, line) in source.code() {
            let Some(used) = line.trim_start().strip_prefix("use ") else { continue };
            let first = used.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or("");
            let local =
                first.chars().next().is_some_and(char::is_uppercase) || source.text.contains(&format!("mod {first};"));
            if !allowed.contains(&first) && !local {
                violations.push(format!("src/{}:{number}: {}", source.path, line.trim()));
            }
        }
    }
    assert_no_violations("raft is self-contained", violations);
}

#[test]
fn only_io_modules_use_the_operating_system() {
    let forbidden = [
        "std::fs",
        "std::env::",
        "std::net::Tcp",
        "std::net::Udp",
        "std::process::Command",
        "stdin()",
        "stdout()",
        "stderr()",
    ];
    let forbidden = forbidden.into_iter().chain(["println!", "print!(", "std::thread", "Instant::now", "SystemTime"]);
    let forbidden: Vec<&str> = forbidden.collect();
    let mut violations = Vec::new();
    for source in sources().iter().filter(|source| !source.is_test()) {
        if IO_FILES
            .iter()
            .any(|allowed| source.path == *allowed || allowed.ends_with('/') && source.path.starts_with(allowed))
        {
            continue;
        }
        for (number, line) in source.code() {
            // `eprintln!` contains `println!`, and must not be used either.
            for word in forbidden.iter().filter(|word| line.contains(*word)) {
                violations.push(format!("src/{}:{number}: {word}", source.path));
            }
        }
    }
    assert_no_violations("only the I/O modules use files, the environment, the clock or the terminal", violations);
}

#[test]
fn the_model_uses_no_hash_order_clock_or_os_randomness() {
    let forbidden =
        ["HashMap", "HashSet", "RandomState", "DefaultHasher", "Instant", "SystemTime", "thread_rng", "OsRng"];
    let mut violations = Vec::new();
    for source in sources().iter().filter(|source| !source.is_test()) {
        if !matches!(source.module(), "engine" | "raft" | "net" | "swarm") {
            continue;
        }
        for (number, line) in source.code() {
            let identifiers = line.split(|c: char| !c.is_alphanumeric() && c != '_');
            for word in identifiers.filter(|word| forbidden.contains(word)) {
                violations.push(format!("src/{}:{number}: {word}", source.path));
            }
        }
    }
    assert_no_violations("the model uses no hash order, clock or OS randomness", violations);
}

/// Fingerprints and the keys of random streams hash discriminants, so a variant's place must not decide its number.
#[test]
fn hashed_enums_number_their_variants() {
    // The `Hash` of another type reads the discriminants of these.
    let hashed_elsewhere = ["Request", "FileKind", "Body", "MessageKind"];
    let declaration = regex::Regex::new(r"(?ms)^((?:(?:#\[|// )[^\n]*\n)+)[^\n]*enum (\w+)[^\n]*\{\n(.*?)^\}").unwrap();
    let (mut violations, mut count) = (Vec::new(), 0);
    for source in sources().iter().filter(|it| !it.is_test() && matches!(it.module(), "raft" | "net" | "swarm")) {
        for (_, [attributes, name, body]) in declaration.captures_iter(&source.text).map(|found| found.extract()) {
            let has_own_hash = [" ", "<"].iter().any(|end| source.text.contains(&format!("Hash for {name}{end}")));
            // The other types of the API go only into a digest that is never stored.
            let is_hashed = (attributes.contains("Hash") || has_own_hash) && !source.path.starts_with("swarm/api");
            if is_hashed || hashed_elsewhere.contains(&name) {
                count += 1;
                let ends = body.lines().filter(|line| line.ends_with(',') && !line.starts_with("     "));
                let unnumbered = ends.filter(|line| !line.contains(" = ") && !line.starts_with("    //"));
                violations.extend(unnumbered.map(|line| format!("src/{}: {name}: {line}", source.path)));
            }
        }
    }
    assert!(count > 20, "too few hashed enums found");
    assert_no_violations("a hashed enum gives each variant a number of its own", violations);
}

#[test]
fn every_file_is_declared_as_a_module() {
    let sources = sources();
    let by_path: BTreeMap<&str, &Source> = sources.iter().map(|source| (source.path.as_str(), source)).collect();
    let mut reached = BTreeSet::new();
    let mut pending = vec!["lib.rs".to_owned(), "main.rs".to_owned()];
    while let Some(path) = pending.pop() {
        let Some(source) = by_path.get(path.as_str()) else { continue };
        if !reached.insert(path.clone()) {
            continue;
        }
        let folder = match path.as_str() {
            "lib.rs" | "main.rs" => String::new(),
            _ => format!("{}/", path.trim_end_matches(".rs").trim_end_matches("/mod")),
        };
        for line in source.text.lines().map(str::trim) {
            if let Some(file) = line.strip_prefix("#[path = \"").and_then(|rest| rest.strip_suffix("\"]")) {
                pending.push(format!("{}{file}", path.trim_end_matches(|c| c != '/')));
            }
            let line = line.strip_prefix("pub ").or_else(|| line.strip_prefix("pub(crate) ")).unwrap_or(line);
            let line = line.strip_prefix("pub(super) ").unwrap_or(line);
            if let Some(module) = line.strip_prefix("mod ").and_then(|rest| rest.strip_suffix(';')) {
                pending.push(format!("{folder}{module}.rs"));
                pending.push(format!("{folder}{module}/mod.rs"));
            }
        }
    }
    let dead = sources.iter().filter(|source| !reached.contains(&source.path)).map(|s| format!("src/{}", s.path));
    assert_no_violations("a `mod` line reaches every file", dead.collect());
}

/// The quirks that a line cites, in a test name (`fn quirk_07_..`) or a comment (`Quirk 7 (control-plane.md §14)`).
fn quirks_named(line: &str) -> Vec<usize> {
    let line = line.trim();
    let number = |text: &str| {
        let digits: String = text.chars().take_while(char::is_ascii_digit).collect();
        digits.parse().ok()
    };
    if let Some(name) = line.strip_prefix("fn quirk_") {
        return number(name).into_iter().collect();
    }
    let Some(comment) = line.strip_prefix("///").filter(|line| line.contains("(control-plane.md §14)")) else {
        return Vec::new();
    };
    let comment = comment.to_lowercase();
    comment.match_indices("quirk ").filter_map(|(at, word)| number(&comment[at + word.len()..])).collect()
}

#[test]
fn every_quirk_has_a_test_that_names_it() {
    assert_eq!(quirks_named("    fn quirk_07_paused() {"), [7]);
    assert_eq!(quirks_named("/// Quirk 18 (control-plane.md §14): it hangs"), [18]);
    assert!(quirks_named("/// | 18 | a table |").is_empty() && quirks_named("/// Quirk 18").is_empty());
    let mut all = sources();
    collect(&root().join("tests"), root(), &mut all);
    let named: BTreeSet<usize> =
        all.iter().flat_map(|source| source.text.lines().flat_map(quirks_named).collect::<Vec<_>>()).collect();
    let untested = (1..=24).filter(|quirk| !named.contains(quirk)).map(|quirk| format!("quirk {quirk}"));
    assert_no_violations("each fact of control-plane.md §14 has a test that names it", untested.collect());
}

#[test]
fn the_scanner_skips_comments_strings_and_test_modules() {
    assert_eq!(strip_comments_and_strings("let a = \"std::fs\"; // std::env"), "let a = ; ");
    assert_eq!(strip_comments_and_strings(r#"let a = "a\"b"; std::fs"#), "let a = ; std::fs");
    let source = Source {
        path: "engine/x.rs".into(),
        text: "//! X\nuse std::fs;\n\n#[cfg(test)]\nmod tests {\n    use std::env;\n}\n".into(),
    };
    assert_eq!(source.module(), "engine");
    assert_eq!(source.code().filter(|(_, line)| line.contains("std::")).count(), 1);
}

#[test]
fn the_subcommands_that_open_a_lab_do_not_call_each_other_in_a_circle() {
    let order = ["saving", "screen", "shell", "learn", "play", "menu", "shot"];
    let mut violations = Vec::new();
    for source in sources() {
        let module = source.path.strip_prefix("command/").and_then(|path| path.split(['/', '.']).next());
        let Some(rank) = order.iter().position(|name| Some(*name) == module) else { continue };
        for (number, line) in source.code() {
            let paths = line.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c));
            let paths = paths.filter(|path| !path.starts_with("crate::") || path.starts_with("crate::command::"));
            let modules = paths.flat_map(|path| path.rsplit("::").skip(1));
            let later = modules.filter(|module| order[rank + 1..].contains(module));
            violations.extend(later.map(|module| format!("src/{}:{number}: uses {module}", source.path)));
        }
    }
    assert_no_violations(&format!("each of {order:?} uses only those before it"), violations);
}
