//! Keeps the manual current: its examples, its generated references, its pictures and its table of contents.
//!
//! Set `SWARMLAB_UPDATE_DOCS=1` to rewrite the references and the pictures.

mod animation;
mod examples;
#[cfg(unix)]
mod hints;
mod search;

use crate::support::sandbox::Sandbox;
use crate::support::{root, run_program};

/// Compares a checked-in file with what the program produces now.
fn assert_current(path: &str, expected: &str) {
    if std::env::var_os("SWARMLAB_UPDATE_DOCS").is_some() {
        std::fs::write(root().join(path), expected).unwrap();
    }
    let is_current = std::fs::read_to_string(root().join(path)).is_ok_and(|text| text == expected);
    let command = "SWARMLAB_UPDATE_DOCS=1 cargo test --test it -- --include-ignored manual";
    assert!(is_current, "{path} is out of date; run `{command}`");
}

#[test]
fn the_checked_in_references_are_those_of_the_program() {
    for file in ["lab.md", "docker.md", "conditions.md", "keys.md", "limits.md", "scenario.toml"] {
        let page = run_program(&["docs", file.split('.').next().unwrap()]).stdout;
        assert_current(&format!("docs/reference/{file}"), &page);
    }
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn the_pictures_are_made_by_the_documented_commands() {
    let sandbox = Sandbox::empty("manual-pictures");
    sandbox.copy_in(&root().join("images/make"), "make");
    let result = examples::sh(&sandbox, "sh make");
    assert_eq!(result.status, Some(0), "{}{}", result.stdout, result.stderr);
    let files = std::fs::read_dir(&sandbox.0).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let pictures: Vec<String> = files.filter(|file| file.ends_with(".svg") || file.ends_with(".cast")).collect();
    assert!(!pictures.is_empty());
    for file in &pictures {
        assert_current(&format!("images/{file}"), &sandbox.read(file));
    }
}

#[test]
fn the_readme_and_the_program_list_the_same_pages_in_the_same_groups() {
    let readme = std::fs::read_to_string(root().join("README.md")).unwrap();
    let (list, help) = (run_program(&["docs"]).stdout, run_program(&["help"]).stdout);
    let mut listed = Vec::new();
    for group in list.split("\n\n").skip(1).take(5) {
        let (title, lines) = group.split_once(":\n").unwrap();
        let row = readme.lines().find(|line| line.starts_with(&format!("| {title} |"))).unwrap();
        let linked: Vec<_> = row.split("(docs/").skip(1).filter_map(|link| Some(link.split_once(".md)")?.0)).collect();
        assert_eq!(Vec::from_iter(lines.lines().filter_map(|line| line.split_whitespace().nth(2))), linked);
        assert!(help.contains(&format!("\n{title}:\n")), "{help}");
        listed.extend(linked.into_iter().map(|page| format!("{page}.md")));
    }
    let files = std::fs::read_dir(root().join("docs")).unwrap().map(|entry| entry.unwrap().file_name());
    let mut pages: Vec<_> = files.filter_map(|name| name.into_string().ok()).filter(|it| it.ends_with(".md")).collect();
    pages.sort();
    listed.sort();
    assert_eq!(listed, pages);
}

#[test]
#[ignore = "slow"]
fn the_names_of_pages_and_of_subcommands_find_their_text() {
    let sandbox = Sandbox::empty("page-names");
    for (name, word) in [
        ("architecture", "Fingerprint"),
        ("images", "health check"),
        ("grading", "--roster"),
        ("incident", "diagnose"),
        ("install", "cargo install"),
        ("model/cli", "docker"),
        ("model/control-plane", "scheduler"),
        ("model/networking", "VXLAN"),
        ("model/raft-and-security", "Raft"),
        ("reference/images.md#traefik", "Traefik"),
        ("../fidelity.md", "Not modelled"),
        ("shell", "--share"),
        ("present", "swarmlab present"),
        ("docs/recovery.md", "--force-new-cluster"),
        ("reference/gradebooks", "--gradebook"),
        ("why", "why"),
        ("learn", "swarmlab learn"),
        ("grade", "swarmlab grade"),
        ("sweep", "swarmlab sweep"),
    ] {
        assert!(sandbox.ok(&format!("docs {name}"), "").contains(word), "{name}");
    }
}

#[test]
fn the_plan_of_the_course_has_the_duration_and_the_prerequisites_of_each_lesson() {
    let read = |path: &str| std::fs::read_to_string(root().join(path)).unwrap();
    let page = read("docs/lecturing.md");
    let course: toml::Table = read("lessons/course.toml").parse().unwrap();
    let lessons = course["lesson"].as_array().unwrap();
    for (number, entry) in (1..).zip(lessons) {
        let id = entry["id"].as_str().unwrap();
        let lesson: toml::Table = read(&format!("lessons/{number:02}-{id}/lesson.toml")).parse().unwrap();
        let minutes = lesson["minutes"].as_integer().unwrap();
        let ids = entry.get("needs").and_then(toml::Value::as_array).cloned().unwrap_or_default();
        let earlier = (1..).zip(lessons).filter(|(_, other)| ids.contains(&other["id"]));
        let needs: Vec<String> = earlier.map(|(number, _): (u32, _)| number.to_string()).collect();
        let needs = if needs.is_empty() { "None".to_owned() } else { needs.join(", ") };
        let row = format!("| {number} | {minutes} | {needs} |");
        assert!(page.contains(&row), "docs/lecturing.md lacks {row}");
    }
}
