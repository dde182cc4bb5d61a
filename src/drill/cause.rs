//! Finds in a service's containers why it does not start, and removes possible passwords from a cause.

use super::clients::addresses;
use super::stack::{Service, Stack};
use crate::i18n::Text;
use crate::observe::log_errors::{abridged, last_error, probe_output};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::exec::is_standard_utility;
use crate::swarm::world::World;

/// How the log of PostgreSQL 18 names a mount at the data folder of earlier versions.
pub(super) const UNUSED_MOUNT: &str = "(unused mount/volume)";
const MAX_QUOTED_CHARS: usize = 240;
/// A shorter word is masked only if an argument has it as a whole word.
const MIN_FRAGMENT_CHARS: usize = 6;
/// The arguments of the messages of `why` that name an object or an address, and so quote no command.
const PUBLIC_ARGUMENTS: &str = "client first host image location name network networks node path proxy router second server service similar url variable";

/// A sentence of `why`, without the words of the stack's commands that it may quote.
pub(super) fn redacted(mut text: Text, stack: &[Service]) -> String {
    let words: Vec<String> = stack.iter().flat_map(|service| arguments(stack, service)).collect();
    mask_quotations(&mut text, &words);
    text.to_string()
}

fn mask_quotations(text: &mut Text, words: &[String]) {
    match text {
        Text::Message(_, arguments) => {
            for (name, value) in arguments {
                if *name == "command" {
                    let command = value.to_string();
                    *value = format!("{} ...", command.split([' ', '=']).next().unwrap_or_default()).into();
                } else if PUBLIC_ARGUMENTS.split(' ').all(|public| public != *name) {
                    mask_quotations(value, words);
                }
            }
        }
        Text::Joined(parts, _) => parts.iter_mut().for_each(|part| mask_quotations(part, words)),
        Text::Number(_) => {}
        _ => *text = mask(&text.to_string(), words).into(),
    }
}

/// A clause that quotes the output of a failed health check, or else the last error in a container's log.
pub(super) fn of(stack: &Stack, service: &Service, world: &World) -> Option<String> {
    let all = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    let containers = all.filter(|it| it.task().is_some_and(|task| *task.service_name == service.spec.name));
    of_containers(&stack.services, service, containers)
}

/// Like [`of`], for some containers of the service.
pub(super) fn of_containers<'a>(
    stack: &[Service],
    service: &Service,
    mut containers: impl Iterator<Item = &'a Container> + Clone,
) -> Option<String> {
    if let Some(refused) = containers.clone().find(|it| it.runtime.refusal.is_some() || has_removed_option(it)) {
        // The line is the simulator's own, so it has no password to mask.
        if let Some(error) = last_error(refused) {
            return Some(format!("its log says: {}", error.trim()));
        }
    }
    let (source, output) = containers.find_map(|container| {
        let probe = probe_output(container).map(|output| ("its health check prints", output));
        probe.or_else(|| Some(("its log says", last_error(container)?)))
    })?;
    let output = mask(&output.split_whitespace().collect::<Vec<_>>().join(" "), &arguments(stack, service));
    Some(format!("{source}: {}", abridged(&output, MAX_QUOTED_CHARS)))
}

fn has_removed_option(container: &Container) -> bool {
    container
        .last_output
        .last()
        .is_some_and(|(_, line)| line.trim().ends_with("deprecated install configuration option found"))
}

/// The words of its command and its health check that may be a password.
fn arguments(stack: &[Service], service: &Service) -> Vec<String> {
    let spec = &service.spec.task_template.container_spec;
    let texts = spec.command.iter().chain(&spec.args).chain(spec.healthcheck.iter().flat_map(|check| &check.test));
    let is_public =
        |word: &str| is_standard_utility(word) || word == "localhost" || stack.iter().any(|it| it.is_called(word));
    let words = texts.flat_map(|text| text.split([' ', '\n', '\'', '"', ';'])).filter(|word| !word.starts_with('/'));
    let names = words.flat_map(addresses).map(|(name, _)| name).filter(|name| !is_public(name));
    let parts = names.flat_map(|name| name.split(|c: char| !c.is_alphanumeric()));
    parts.filter(|part| part.len() > 2 && part.parse::<u16>().is_err()).map(str::to_owned).collect()
}

fn mask(text: &str, arguments: &[String]) -> String {
    let mask_word = |piece: &str| {
        let word = piece.trim_end_matches(|c: char| !c.is_alphanumeric());
        let is_argument =
            |argument: &String| argument == word || (word.len() >= MIN_FRAGMENT_CHARS && argument.contains(word));
        if arguments.iter().any(is_argument) { piece.replacen(word, "***", 1) } else { piece.to_owned() }
    };
    text.split_inclusive(|c: char| !c.is_alphanumeric()).map(mask_word).collect()
}
