//! `reboot`, `shutdown`, `poweroff` and `halt`, which stop their host gracefully and at once.

use super::Context;
use crate::i18n::{Text, t};
use crate::session::REBOOT_OUTAGE;
use crate::session::shell::verb::LEADER;

pub(crate) const PROGRAMS: [&str; 4] = ["halt", "poweroff", "reboot", "shutdown"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    PowerOff,
    Reboot,
}

/// Runs one of [`PROGRAMS`].
pub(super) fn run(context: &mut Context, program: &str, args: &[&str]) {
    let action = match parse(context, program, args) {
        Ok(action) => action,
        Err(error) => return context.terminal().reject(2, error),
    };
    let host = context.world().env.name(context.host()).clone();
    if action == Action::Reboot && context.may_inject() {
        context.schedule_boot();
    }
    context.terminal().announce(match action {
        Action::PowerOff => t!(power_shuts_down, host),
        Action::Reboot => t!(power_reboots, host, delay = REBOOT_OUTAGE),
    });
    context.delegate_script(&format!("stop {host}"), None);
}

fn parse(context: &Context, program: &str, args: &[&str]) -> Result<Action, Text> {
    let is_shutdown = program == "shutdown";
    let mut action = if program == "reboot" { Action::Reboot } else { Action::PowerOff };
    let (options, operands): (Vec<&str>, Vec<&str>) = args.iter().partition(|word| word.starts_with('-'));
    for option in options {
        match (option, is_shutdown) {
            ("--reboot", _) | ("-r", true) => action = Action::Reboot,
            ("--poweroff" | "--halt", _) | ("-h" | "-H" | "-P" | "-hP", true) => action = Action::PowerOff,
            ("-p", false) if program != "reboot" => action = Action::PowerOff,
            ("--no-wall", _) => {}
            _ => return Err(t!(shell_not_modelled, feature = format!("{program} {option}"))),
        }
    }
    let command = if action == Action::Reboot { "reboot" } else { "poweroff" };
    // Whoever types `reboot w1` does not mean the terminal's own host.
    if let Some(host) = operands.iter().find(|word| **word == LEADER || context.find_host(word).is_ok()) {
        return Err(t!(power_takes_no_host, program, host = *host, command));
    }
    match (&operands[..], is_shutdown) {
        // A message to the host's users may follow the time.
        (["now" | "+0" | "0", ..], true) | ([] | ["now"], false) => Ok(action),
        (_, true) => Err(t!(power_needs_now, option = if action == Action::Reboot { "-r" } else { "-h" })),
        (_, false) => Err(t!(power_takes_no_host, program, host = "HOST", command)),
    }
}
