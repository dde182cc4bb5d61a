//! Every document, section and page that a comment or a message cites exists, and so does the target of every link.

use super::{assert_no_violations, collect};
use crate::support::{root, run_program};
use regex::Regex;
use std::collections::BTreeSet;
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

/// Adds the files in a folder and below, except for those that builds and test runs write.
fn add_files(folder: &Path, files: &mut Vec<PathBuf>) {
    const GENERATED: [&str; 6] = [".git", "target", "node_modules", "dist", "test-results", "playwright-report"];
    for entry in std::fs::read_dir(folder).unwrap().map(Result::unwrap) {
        if GENERATED.iter().any(|name| entry.file_name() == *name) {
            continue;
        }
        if entry.file_type().unwrap().is_dir() {
            add_files(&entry.path(), files);
        } else {
            files.push(entry.path());
        }
    }
}

fn repository_files() -> Vec<PathBuf> {
    let mut files = Vec::new();
    add_files(root(), &mut files);
    files
}

/// A page by its name, in a command or in the site's code.
static PAGE_NAME: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"(?:swarmlab[\s\\]+docs |manualPage\(")([a-z][a-z/-]*)"#).unwrap());

/// The rest of a line after the start of a comment, in any of the repository's languages.
static COMMENT: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(?://!?|#|\*) .*").unwrap());

/// A page by its path.
static PAGE_PATH: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"docs/[a-z/-]+\.md").unwrap());

/// The pages that a text names but `list` lacks, and the paths of pages in its comments that lead nowhere.
fn missing_pages<'a>(text: &'a str, list: &str) -> Vec<&'a str> {
    let names = PAGE_NAME.captures_iter(text).map(|found| found.get(1).unwrap().as_str());
    let unlisted = names.filter(|name| !list.contains(&format!("  swarmlab docs {name} ")));
    let comments = COMMENT.find_iter(text).map(|found| found.as_str());
    let paths = comments.flat_map(|comment| PAGE_PATH.find_iter(comment)).map(|found| found.as_str());
    unlisted.chain(paths.filter(|path| !root().join(path).exists())).collect()
}

#[test]
fn every_page_that_a_message_or_a_comment_names_exists() {
    let list = run_program(&["docs"]).stdout;
    let mut problems = Vec::new();
    for file in repository_files() {
        let path = file.strip_prefix(root()).unwrap();
        // The changelog and the files of earlier releases name former pages, and tests make up names.
        if path.starts_with("tests") || path == "CHANGELOG.md" {
            continue;
        }
        let Ok(text) = std::fs::read_to_string(&file) else { continue };
        problems.extend(missing_pages(&text, &list).iter().map(|page| format!("{}: {page}", path.display())));
    }
    assert_no_violations("messages and comments name pages that exist", problems);
}

#[test]
fn missing_pages_are_reported() {
    let list = "  swarmlab docs lab  Lab commands";
    assert!(missing_pages("see `swarmlab docs lab` or `swarmlab docs` # docs/ci.md", list).is_empty());
    assert_eq!(missing_pages("`swarmlab \\\n  docs la`, manualPage(\"gone\")", list), ["la", "gone"]);
    for marker in ["#", "key = 1 #", "//", "//!", "/**"] {
        assert_eq!(missing_pages(&format!("{marker} See docs/gone.md."), list), ["docs/gone.md"]);
    }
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
    let mut linked = BTreeSet::new();
    for page in pages(&[".", "docs", "docs/internals", "docs/reference"]) {
        for found in picture.captures_iter(&std::fs::read_to_string(&page).unwrap()) {
            linked.insert(page.with_file_name(&found[1]).canonicalize().unwrap());
        }
    }
    let stored = std::fs::read_dir(root().join("images")).unwrap().map(|entry| entry.unwrap().path());
    let pictures = stored.filter(|path| !path.ends_with("make"));
    assert_eq!(linked, pictures.map(|path| path.canonicalize().unwrap()).collect());
}

#[test]
fn relative_links_resolve() {
    let link = Regex::new(r"\]\(([^):# ]*)(?:#([^) ]+))?\)").unwrap();
    let mut problems = Vec::new();
    for page in repository_files().into_iter().filter(|path| path.extension().is_some_and(|end| end == "md")) {
        let text = std::fs::read_to_string(&page).unwrap();
        let broken = link.captures_iter(&text).filter(|found| {
            let target = if found[1].is_empty() { page.clone() } else { page.with_file_name(&found[1]) };
            !target.exists() || found.get(2).is_some_and(|anchor| !has_heading(&target, anchor.as_str()))
        });
        problems.extend(broken.map(|found| format!("{}: {}", page.display(), &found[0])));
    }
    assert_no_violations("links in Markdown files point to files and headings that exist", problems);
}

#[test]
fn the_program_lists_and_prints_every_page_of_the_manual() {
    let list = run_program(&["docs"]).stdout;
    for page in pages(&["docs", "docs/internals", "docs/internals/model", "docs/reference"]) {
        let path = page.strip_prefix(root().join("docs")).unwrap().with_extension("");
        let name = path.to_string_lossy().replace('\\', "/").replace("internals/", "").replace("reference/", "");
        assert!(list.contains(&format!("swarmlab docs {name} ")), "{name} is not listed");
        assert_eq!(run_program(&["docs", &name]).stdout, std::fs::read_to_string(&page).unwrap());
    }
}
