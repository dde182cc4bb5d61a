//! `swarmlab why`: runs a scenario or replays a recording, and explains an object's state at the end or at a given
//! time.

use crate::args::WhyArgs;
use crate::command::scenarios::load_with;
use crate::engine::Time;
use crate::observe::why::{Error, Explanation};
use crate::scenario::run::Options;
use crate::session::{MAX_RECORDING_BYTES, Recording, Timeline};
use std::path::Path;

/// Returns 0 if the subject was explained, 1 if it is unknown, and 2 if the file is invalid.
pub fn why(args: &WhyArgs) -> u8 {
    let query = format!("{} {}", args.subject, if args.events { "--events" } else { "" });
    let recording = if super::is_scenario(&args.file) {
        let Some(plan) = load_with(&args.file, &args.overrides.set) else { return 2 };
        let session = plan.run(&Options { seed: args.seed, ..Options::default() }).run.session;
        if args.at.is_none() {
            return print_explanation(&session.diagnose(&query));
        }
        session.recording()
    } else {
        match read_recording(&args.file) {
            Ok(_) if !args.overrides.set.is_empty() => {
                errln!("--set applies only to scenarios");
                return 2;
            }
            Ok(recording) if args.seed.is_none() => recording,
            Ok(_) => {
                errln!("--seed applies only to scenarios; a recording has a fixed seed");
                return 2;
            }
            Err(problem) => {
                errln!("{}: {problem}", args.file.display());
                return 2;
            }
        }
    };
    if recording.is_restricted() {
        errln!("{}: the incident has not been submitted, so its cause is hidden", args.file.display());
        return 2;
    }
    let mut timeline = match Timeline::replay(&recording) {
        Ok((timeline, warning)) => {
            if let Some(warning) = warning {
                errln!("swarmlab: {warning}");
            }
            timeline
        }
        Err(error) => {
            errln!("{}: {error}", args.file.display());
            return 2;
        }
    };
    if let Some(at) = args.at {
        let (at, end) = (Time::ZERO + at, timeline.now());
        if at > end {
            errln!("--at {at} is past the end of the run; use a time up to {end}");
            return 2;
        }
        if let Err(error) = timeline.seek(at) {
            errln!("swarmlab: {error}");
            return 2;
        }
    }
    print_explanation(&timeline.session().diagnose(&query))
}

/// Prints the explanation or the error, and returns the exit status.
fn print_explanation(result: &Result<Explanation, Error>) -> u8 {
    let locale = super::locale(None);
    match result {
        Ok(text) => {
            out!("{}", text.render(locale));
            0
        }
        Err(problem) => {
            errln!("swarmlab: {}", problem.render(locale));
            1
        }
    }
}

fn read_recording(path: &Path) -> Result<Recording, String> {
    let text = super::read_text(path, MAX_RECORDING_BYTES as u64)?;
    let help = "help: specify a scenario (a .toml file) or a recording (from `swarmlab shell --record FILE`)";
    Recording::parse(&text).map_err(|error| format!("{}\n{help}", error.to_string().trim_end()))
}
