//! Recognises a credential in a command. The drill must run commands as they are, so an export keeps it.

use super::service::Service;
use super::stand_in::is_placeholder;
use crate::swarm::daemon::image::facts::command::words;

/// How the name of an option or a variable with a credential ends.
const ENDINGS: [&str; 10] =
    ["auth", "credential", "credentials", "key", "pass", "passphrase", "passwd", "password", "secret", "token"];

pub(super) fn are_in_commands(service: &Service) -> bool {
    let spec = &service.spec.task_template.container_spec;
    let check = spec.healthcheck.iter().flat_map(|check| &check.test);
    let words = words(spec.command.iter().chain(&spec.args).chain(check).map(String::as_str));
    (0..words.len()).filter_map(|index| credential_at(&words, index)).any(is_literal)
}

/// The value that a word sets, if that is a credential.
fn credential_at(words: &[String], index: usize) -> Option<&str> {
    let word = words[index].as_str();
    let next = words.get(index + 1).map(String::as_str);
    if let Some((_, address)) = word.split_once("://") {
        return Some(address.split('/').next()?.rsplit_once('@')?.0.split_once(':')?.1);
    }
    if let Some((name, value)) = word.split_once(['=', ':']) {
        return is_sensitive(name).then(|| value.split_whitespace().next_back().or(next)).flatten();
    }
    match word {
        "-a" if follows(words, index, &["redis-cli", "valkey-cli"]) => next,
        "-p" if follows(words, index, &["mongo"]) => next,
        "-P" if follows(words, index, &["sqlcmd", "mosquitto"]) => next,
        "-u" | "--user" if follows(words, index, &["curl"]) => Some(next?.split_once(':')?.1),
        _ if word.starts_with('-') && is_sensitive(word) => next,
        _ if follows(words, index, &["mysql", "mariadb"]) => word.strip_prefix("-p"),
        _ => None,
    }
}

fn follows(words: &[String], index: usize, programs: &[&str]) -> bool {
    words[..index].iter().any(|word| programs.iter().any(|program| word.contains(program)))
}

fn is_sensitive(name: &str) -> bool {
    let name = name.to_lowercase();
    name.ends_with("authorization") || name.ends_with("_pwd") || ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Whether a value is more than a variable, a path, a switch or the next option.
fn is_literal(value: &str) -> bool {
    !matches!(value, "" | "true" | "false" | "yes" | "no")
        && !value.starts_with(['$', '/', '-', '`'])
        && !is_placeholder(value)
}
