//! Finds the values in a confidential file: an env file, a secret, a key or a file of credentials.

use super::credentials::{is_credential, is_sensitive, password_in};
use super::{Evidence, wording};

pub(super) struct Setting<'a> {
    /// `None` for a line that sets no variable.
    pub name: Option<&'a str>,
    pub value: &'a str,
    pub evidence: Evidence,
}

/// What a line of several words is, if it sets no variable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sentences {
    Values,
    /// Directives or prose, in a file that only its name or its place marks as confidential.
    Comments,
}

/// Every value in a text, whatever its name. A line that sets no variable is a value as a whole.
pub(super) fn find(text: &str, sentences: Sentences) -> Vec<Setting<'_>> {
    let is_one_line = !text.trim().contains('\n');
    let mut found = Vec::new();
    for line in lines(text).filter(|line| !is_pem_boundary(line)) {
        let uncommented = line.trim_start_matches(['#', ' ']);
        if let Some((name, value, comment)) = assignment(uncommented) {
            let evidence = if is_credential(name, value) { Evidence::Credential } else { Evidence::File };
            add_value(Some(name), value, evidence, &mut found);
            add_comment(comment, &mut found);
            // It may be a password with a `=` in it.
            if is_one_line && name.chars().all(char::is_alphabetic) && name.contains(char::is_lowercase) {
                add_value(None, name, Evidence::File, &mut found);
            }
        } else if is_one_line {
            add_value(None, line, Evidence::Credential, &mut found);
        } else if line.contains(char::is_whitespace) && (line.starts_with('#') || sentences == Sentences::Comments) {
            add_comment(uncommented, &mut found);
        } else {
            add_value(None, line, Evidence::File, &mut found);
        }
    }
    found.retain(|setting| !is_variable(setting.value));
    found
}

fn is_pem_boundary(line: &str) -> bool {
    line.strip_circumfix("-----", "-----")
        .is_some_and(|label| label.chars().all(|c| c.is_ascii_uppercase() || c == ' '))
}

/// Whether a value is nothing but `${NAME}`.
fn is_variable(value: &str) -> bool {
    value.strip_circumfix("${", '}').is_some_and(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_'))
}

/// Whether a text only sets variables of the environment.
pub(crate) fn is_env_file(text: &str) -> bool {
    let mut settings = lines(text).filter(|line| !line.is_empty() && !line.starts_with('#')).peekable();
    let sets_variable = |line: &str| {
        let name = line.trim_start_matches("export ").split_once('=').map_or("", |(name, _)| name);
        assignment(line).is_some_and(|(found, ..)| found == name) && !name.contains(char::is_lowercase)
    };
    settings.peek().is_some() && settings.all(sets_variable)
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.trim_start_matches('\u{feff}').lines().map(str::trim)
}

/// A URL is taken apart, so that its scheme is never masked, and its host only if nothing shows it to be public.
fn add_value<'a>(name: Option<&'a str>, value: &'a str, evidence: Evidence, found: &mut Vec<Setting<'a>>) {
    let is_scheme = |scheme: &str| scheme.chars().all(|c| c.is_ascii_lowercase() || "+:".contains(c));
    let Some((scheme, rest)) = value.split_once("://").filter(|(scheme, _)| is_scheme(scheme)) else {
        return found.push(Setting { name, value, evidence });
    };
    let (user, address) = rest.rsplit_once('@').unwrap_or(("", rest));
    let (authority, path) = address.split_once('/').unwrap_or((address, ""));
    let host = authority.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(authority, |it| it.0);
    let password = password_in(scheme, user).unwrap_or_default();
    let account = user[..user.len() - password.len()].trim_end_matches(':');
    for (value, evidence) in
        [(password, Evidence::Credential), (account, Evidence::File), (host, Evidence::File), (path, Evidence::File)]
    {
        found.push(Setting { name, value, evidence });
    }
}

/// A comment may keep an old password. Only its words that mix letters and digits count.
fn add_comment<'a>(comment: &'a str, found: &mut Vec<Setting<'a>>) {
    let words = wording::words(comment).map(|word| &comment[word]);
    let mixed = words.filter(|word| word.contains(char::is_numeric) && word.contains(char::is_alphabetic));
    found.extend(mixed.map(|value| Setting { name: None, value, evidence: Evidence::File }));
}

/// The name, the unquoted value and the comment of `NAME=VALUE`, `NAME: VALUE` or `"NAME": "VALUE",`.
fn assignment(line: &str) -> Option<(&str, &str, &str)> {
    let line = line.strip_prefix("export ").unwrap_or(line);
    let separator = line.find(['=', ':'])?;
    let name = line[..separator].trim().trim_matches(['"', '\'']);
    let rest = &line[separator + 1..];
    let is_name = name.starts_with(|c: char| c.is_alphabetic() || c == '_')
        && name.chars().all(|c| c.is_alphanumeric() || "_.-".contains(c));
    let is_variable = !name.contains(char::is_lowercase);
    let is_assignment = match &line[separator..=separator] {
        // Base64 ends in `=`, and a random password may have one anywhere.
        "=" if rest.trim_start_matches('=').is_empty() => {
            rest.is_empty() && is_variable && (name.contains('_') || !name.contains(char::is_numeric))
        }
        "=" => is_variable || !name.contains(char::is_numeric) || is_sensitive(name) || name.contains('_'),
        _ => rest.is_empty() || rest.starts_with([' ', '\t', '"']),
    };
    let (value, comment) = unquoted(rest.trim());
    (is_name && is_assignment).then_some((name, value, comment))
}

/// A value, and what follows it.
fn unquoted(value: &str) -> (&str, &str) {
    let quoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.rsplit_once(quote));
    quoted.or_else(|| value.split_once(" #").map(|(value, comment)| (value.trim_end(), comment))).unwrap_or((value, ""))
}
