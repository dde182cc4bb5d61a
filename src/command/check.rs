//! `swarmlab check`: validates scenarios without running them, and validates lessons by playing them.

pub mod lessons;

use crate::command::{lesson, load};
use crate::scenario::Scenario;
use std::path::PathBuf;

/// Checks files and folders. Returns 2 if any of them is invalid.
pub fn check(paths: &[PathBuf]) -> u8 {
    let (mut files, mut status, mut courses) = (Vec::new(), 0, 0);
    for path in paths {
        if let Some((course, only)) = lesson::course_of(path) {
            courses += 1;
            status = status.max(lesson::check(&course, only.as_deref()));
        } else if path.is_dir() {
            match super::scenarios::find_in(path, None) {
                Ok(found) => files.extend(found),
                Err(problem) => {
                    errln!("{problem}");
                    status = 2;
                }
            }
        } else {
            files.push(path.clone())
        }
    }
    if files.is_empty() && courses == 0 {
        errln!("no scenario files (*.toml) or lessons found");
        return 2;
    }
    for file in &files {
        let plan = load(file);
        for (line, mistake) in plan.iter().flat_map(|plan: &Scenario| [plan.mistakes(), plan.rehearse()].concat()) {
            errln!("{}{}: warning: {mistake}", file.display(), line.map(|line| format!(":{line}")).unwrap_or_default());
        }
        match plan {
            Some(scenario) => outln!(
                "{}: ok ({} hosts, {} steps, {} expectations, {} measures{})",
                file.display(),
                scenario.cluster.hosts.len(),
                scenario.steps.len(),
                scenario.expectations.len() + scenario.sometimes.len(),
                scenario.measures.len() + scenario.values.len(),
                if scenario.chaos.is_some() { ", chaos" } else { "" }
            ),
            None => status = 2,
        }
    }
    status
}
