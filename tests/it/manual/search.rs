//! `swarmlab docs` with a name that is not a page leads to the pages about it.

use crate::support::run_program;

/// The names of the suggested pages, in order.
fn suggestions(name: &str) -> Vec<String> {
    let result = run_program(&["docs", name]);
    assert_eq!((result.status, result.stdout.as_str()), (Some(2), ""), "{name}");
    let lines: Vec<&str> = result.stderr.lines().collect();
    assert!(lines.len() < 24 && lines.iter().all(|line| line.chars().count() <= 80), "{}", result.stderr);
    let rows = lines.iter().filter_map(|line| line.strip_prefix("  swarmlab docs "));
    rows.map(|row| row.split(' ').next().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn the_page_about_a_subject_is_suggested_first() {
    for (subject, page) in [
        ("chaos", "scenario-format"),
        ("diagnosis", "troubleshooting"),
        ("election_tick", "scenario"),
        ("exit-statuses", "reports"),
        ("Exit status", "reports"),
        ("image-details", "images"),
        ("incidents", "course"),
        ("learning", "course"),
        ("performance", "testing"),
        ("proxies", "images"),
        ("proxy", "images"),
        ("reference/warnings.md", "scenario-format"),
        ("scenarios", "ci"),
        ("teaching", "lecturing"),
        ("warnings", "scenario-format"),
        ("workloads", "experiments"),
    ] {
        let pages = suggestions(subject);
        assert_eq!(pages.first().map(String::as_str), Some(page), "{subject}: {pages:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_common_word_fits_on_one_screen_and_its_pages_open() {
    let pages = suggestions("service");
    assert!(pages.len() > 1);
    for page in pages {
        assert_eq!(run_program(&["docs", &page]).status, Some(0), "{page}");
    }
}

#[test]
#[ignore = "slow"]
fn nothing_is_suggested_for_what_no_page_mentions() {
    for name in ["xyzzy", "", "/", "#", ".*", "ъъъ"] {
        assert_eq!(suggestions(name), [""; 0], "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn only_a_word_that_no_page_uses_is_taken_for_a_misspelling() {
    assert!(run_program(&["docs", "conformanse"]).stderr.contains("`conformance`"));
    assert!(!run_program(&["docs", "performance"]).stderr.contains("conformance"));
}
