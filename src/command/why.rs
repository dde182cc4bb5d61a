//! `swarmlab why`: runs a scenario or replays a recording, and explains an object's state at the end or at a given
//! time.

use crate::args::WhyArgs;
use crate::command::scenarios::load_with;
use crate::engine::Time;
use crate::i18n::t;
use crate::report::{escaped, shell_word};
use crate::scenario::run::RunOptions;
use crate::session::{MAX_RECORDING_BYTES, Recording, Session, Timeline};
use std::io::IsTerminal;
use std::path::Path;

/// Returns 0 if the subject was explained, 1 if it is unknown, and 2 if the file is invalid.
pub fn why(args: &WhyArgs) -> u8 {
    let recording = if super::is_scenario(&args.file) {
        let Some(plan) = load_with(&args.file, &args.overrides.set) else { return 2 };
        let session = plan.run(&RunOptions { seed: args.seed, ..RunOptions::default() }).session;
        super::masking::add_usage(&session.usage());
        if args.at.is_none() {
            return print_explanation(args, &session);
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
    super::masking::add(&recording.confidential_values());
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
    super::masking::add_usage(&timeline.present().usage());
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
    print_explanation(args, timeline.session())
}

/// Prints the explanation or the error, and returns the exit status.
fn print_explanation(args: &WhyArgs, session: &Session) -> u8 {
    let query = format!("{} {}", args.subject, if args.events { "--events" } else { "" });
    let locale = super::locale(None);
    match session.diagnose(&query) {
        Ok(text) => {
            out!("{}", text.render(locale));
            // Typed where it is read, a suggested `docker` command would reach the user's real Docker.
            if std::io::stdout().is_terminal() {
                let command = escaped(&play_command(args, session.world().now()));
                outln!("\n{}", t!(why_open_prompt, command).render(locale));
            }
            0
        }
        Err(problem) => {
            errln!("swarmlab: {}", problem.render(locale));
            1
        }
    }
}

/// The command that opens the same run in the terminal UI.
fn play_command(args: &WhyArgs, at: Time) -> String {
    let mut command = format!("swarmlab play {}", shell_word(&args.file.to_string_lossy()));
    if let Some(seed) = args.seed {
        command += &format!(" --seed {seed}");
    }
    for setting in &args.overrides.set {
        command += &format!(" --set {}", shell_word(&setting.to_string()));
    }
    format!("{command} --at {}", at - Time::ZERO)
}

fn read_recording(path: &Path) -> Result<Recording, String> {
    let text = super::read_text(path, MAX_RECORDING_BYTES as u64)?;
    let help = "help: specify a scenario (a .toml file) or a recording (from `swarmlab shell --record FILE`)";
    Recording::parse(&text).map_err(|error| format!("{}\n{help}", error.to_string().trim_end()))
}
