//! Tools that describe the machine and the process: `date`, `hostname`, `uname`, `pwd` and `printenv`.

use super::{Context, Failure, Options, Outcome, not_modelled};

/// The conversions that [`System::format_time`](crate::shell::System::format_time) knows.
const CONVERSIONS: &str = "aAbhBcdDeFHjmMnNRsStTuwyYzZ%";

/// Parses the options of a tool whose operands are not modelled.
fn flags<'a>(context: &Context<'_>, args: &[&'a str], spec: &str) -> Result<Options<'a>, Failure> {
    let options = context.options(args, spec)?;
    match options.operands.first() {
        Some(operand) => not_modelled(format!("{} {operand}", context.name)),
        None => Ok(options),
    }
}

pub(super) fn date(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let mut format = "%a %b %e %T %Z %Y";
    for arg in args {
        format = match *arg {
            "-u" | "--utc" => format,
            "-I" | "-Idate" | "--iso-8601" => "%F",
            "-Is" | "-Iseconds" | "--iso-8601=seconds" => "%FT%T+00:00",
            "--rfc-3339=seconds" => "%F %T+00:00",
            "-R" => "%a, %d %b %Y %T %z",
            _ if arg.starts_with('+') => &arg[1..],
            _ => return not_modelled(format!("date {arg}")),
        };
    }
    if format.replace("%%", "").split('%').skip(1).any(|rest| rest.starts_with(|c| !CONVERSIONS.contains(c))) {
        return not_modelled(format!("date +{format}"));
    }
    // Only the time zone is missing, so the date is still worth printing.
    let zone = context.env.get("TZ").filter(|zone| !["", "UTC", "UTC0", "Etc/UTC"].contains(zone));
    context.ignored = zone.filter(|_| !args.contains(&"-u") && format != "%s").map(|zone| format!("TZ={zone}"));
    context.line(&context.system.format_time(context.system.now(), format))
}

pub(super) fn hostname(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = flags(context, args, "i=ip-address I=all-ip-addresses s=short f=fqdn")?;
    if options.has('I') {
        return context.line(&context.system.all_addresses());
    }
    let text = if options.has('i') { context.system.addresses() } else { context.system.hostname() };
    context.line(text.split('.').next().filter(|_| options.has('s')).unwrap_or(&text))
}

pub(super) fn uname(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options = flags(context, args, "a=all s n r v m o")?;
    let host = context.system.hostname();
    let fields = [('s', "Linux"), ('n', &host), ('r', "6.12.48"), ('v', "#1 SMP"), ('m', "x86_64"), ('o', "GNU/Linux")];
    let chosen = fields
        .iter()
        .filter(|(letter, _)| options.has('a') || options.has(*letter) || (args.is_empty() && *letter == 's'));
    context.line(&chosen.map(|(_, text)| *text).collect::<Vec<_>>().join(" "))
}

pub(super) fn pwd(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    context.options(args, "L P")?;
    context.line(&context.env.dir.clone())
}

pub(super) fn printenv(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let mut exported = context.env.exported();
    for name in context.options(args, "")?.operands {
        match exported.get(name) {
            Some(value) => context.line(value)?,
            None => context.status = 1,
        }
    }
    if !args.is_empty() {
        return Ok(());
    }
    // The order in which Docker passes variables to a container.
    let (first, last) =
        (["PATH", "HOSTNAME", "TERM"].map(|name| exported.remove_entry(name)), exported.remove_entry("HOME"));
    first
        .into_iter()
        .flatten()
        .chain(exported)
        .chain(last)
        .try_for_each(|(name, value)| context.line(&format!("{name}={value}")))
}
