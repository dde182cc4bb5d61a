//! Every document and section that a comment cites, and every relative link in the manual, exists in the repository.

use super::{assert_no_violations, collect};
use crate::support::{root, run_program};
use regex::Regex;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// A Markdown file name, a section number, or the name of an external standard.
static CITATION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"([A-Za-z0-9_:/.-]+\.md)|§([0-9]+(?:\.[0-9]+)*)|POSIX|RFC|Raft paper").unwrap());

/// Checks the comments of one source file. A section number refers to the document that was named last.
fn unresolved(source: &str) -> Vec<String> {
    let mut problems = Vec::new();
    // `None` stands for a document outside the repository, whose sections cannot be checked.
    let mut document = Some(("any document named in this file", String::new()));
    for (number, line) in (1..).zip(source.lines()) {
        if !line.trim_start().starts_with("//") {
            continue;
        }
        for found in CITATION.captures_iter(line) {
            if let Some(section) = found.get(2).map(|section| section.as_str()) {
                if let Some((name, _)) = document.as_ref().filter(|(_, text)| !has_section(text, section)) {
                    problems.push(format!("{number}: no section {section} in {name}"));
                }
            } else if let Some(name) = found.get(1).map(|name| name.as_str()).filter(|name| !name.contains("://")) {
                let read = |folder| std::fs::read_to_string(root().join(folder).join(name)).ok();
                document = read(".").or_else(|| read("docs/internals/model")).map(|text| (name, text));
                if document.is_none() {
                    problems.push(format!("{number}: no file {name}"));
                }
            } else {
                document = None;
            }
        }
    }
    problems
}

fn has_section(document: &str, section: &str) -> bool {
    document.contains(&format!("## {section} ")) || document.contains(&format!("## {section}. "))
}

/// Whether a page has a heading with this anchor, as GitHub derives it.
fn has_heading(page: &Path, anchor: &str) -> bool {
    let text = std::fs::read_to_string(page).unwrap().to_lowercase();
    let mut headings =
        text.lines().filter(|line| line.starts_with('#')).map(|line| line.trim_start_matches('#').trim());
    headings.any(|it| it.replace(|c: char| !c.is_alphanumeric() && !" -_".contains(c), "").replace(' ', "-") == anchor)
}

fn pages(folders: &[&str]) -> Vec<PathBuf> {
    let entries = folders.iter().flat_map(|folder| std::fs::read_dir(root().join(folder)).unwrap());
    entries.map(|entry| entry.unwrap().path()).filter(|path| path.extension().is_some_and(|end| end == "md")).collect()
}

#[test]
fn citations_resolve() {
    let mut sources = Vec::new();
    for folder in ["src", "tests", "benches"] {
        collect(&root().join(folder), root(), &mut sources);
    }
    let problems = sources
        .iter()
        .flat_map(|source| unresolved(&source.text).into_iter().map(|problem| format!("{}:{problem}", source.path)));
    assert_no_violations(
        "comments cite documents by their path from the repository root or from docs/internals/model",
        problems.collect(),
    );
}

#[test]
fn broken_citations_are_reported() {
    assert!(unresolved("// cli.md §4.3, §5\n// docs/internals/architecture.md §8.\n// POSIX §99").is_empty());
    assert_eq!(unresolved("// cli.md §4\n// §4.99"), ["2: no section 4.99 in cli.md"]);
    assert_eq!(unresolved("// missing.md §1"), ["1: no file missing.md"]);
    assert_eq!(unresolved("// §1").len(), 1);
}

#[test]
fn pictures_are_in_the_folder_that_a_release_ships() {
    let picture = Regex::new(r"\]\(([^):]+\.(?:svg|png|cast))\)").unwrap();
    let mut linked = std::collections::BTreeSet::new();
    for page in pages(&[".", "docs", "docs/internals", "docs/reference"]) {
        for found in picture.captures_iter(&std::fs::read_to_string(&page).unwrap()) {
            linked.insert(page.with_file_name(&found[1]).canonicalize().unwrap());
        }
    }
    let stored = std::fs::read_dir(root().join("images")).unwrap();
    assert_eq!(linked, stored.map(|entry| entry.unwrap().path().canonicalize().unwrap()).collect());
}

#[test]
fn relative_links_resolve() {
    let link = Regex::new(r"\]\(([^):# ]*)(?:#([^) ]+))?\)").unwrap();
    let mut problems = Vec::new();
    for page in
        pages(&[".", "docs", "docs/internals", "docs/internals/model", "docs/reference", "lessons", "scenarios"])
    {
        let text = std::fs::read_to_string(&page).unwrap();
        let broken = link.captures_iter(&text).filter(|found| {
            let target = if found[1].is_empty() { page.clone() } else { page.with_file_name(&found[1]) };
            !target.exists() || found.get(2).is_some_and(|anchor| !has_heading(&target, anchor.as_str()))
        });
        problems.extend(broken.map(|found| format!("{}: {}", page.display(), &found[0])));
    }
    assert_no_violations("links in the manual point to files and headings that exist", problems);
}

#[test]
fn the_program_lists_and_prints_every_page_of_the_manual() {
    let list = run_program(&["docs"]).stdout;
    for page in pages(&["docs", "docs/internals", "docs/internals/model"]) {
        let name = page.strip_prefix(root().join("docs")).unwrap().with_extension("");
        let name = name.to_string_lossy().replace('\\', "/");
        assert!(list.contains(&format!("swarmlab docs {name} ")), "{name} is not listed");
        assert_eq!(run_program(&["docs", &name]).stdout, std::fs::read_to_string(&page).unwrap());
    }
}
