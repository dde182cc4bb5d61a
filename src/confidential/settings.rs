//! Finds the values in a confidential file: an env file, a secret, a key or a file of credentials.

use super::credentials::is_sensitive;
use super::{Evidence, is_common};
use std::ops::Range;

/// The last words of the names of variables that describe a deployment.
const PUBLIC_NAMES: &str = "addr address branch commit context database db digest dir domain driver env environment \
    file host hostname image ip lang level mode name network path port project registry repo repository server service \
    sha stack tag timezone tz user username version volume";
/// A part of a URL with this many letters and digits may be a token.
const MIN_TOKEN_CHARS: usize = 16;

pub(super) struct Setting<'a> {
    /// `None` for a line that sets no variable.
    pub name: Option<&'a str>,
    pub value: Range<usize>,
    pub evidence: Evidence,
}

pub(super) fn find(text: &str) -> Vec<Setting<'_>> {
    let is_one_line = !text.trim().contains('\n');
    let mut found = Vec::new();
    let mut add = |name, value: &str, evidence| {
        let start = value.as_ptr().addr() - text.as_ptr().addr();
        found.push(Setting { name, value: start..start + value.len(), evidence });
    };
    for line in text.trim_start_matches('\u{feff}').lines().map(str::trim) {
        let uncommented = line.trim_start_matches(['#', ' ']);
        if let Some((name, value)) = assignment(uncommented) {
            if is_credential(name, value) {
                add(Some(name), value, Evidence::Credential);
            } else if value.contains("://") {
                tokens_in(value).for_each(|token| add(Some(name), token, Evidence::File));
            } else if !is_public(name) && !is_reference(value) && !is_quantity(value) {
                add(Some(name), value, Evidence::File);
            }
        } else if is_one_line {
            add(None, line, Evidence::Credential);
        } else if !is_common(line) && !line.starts_with(['#', '[', '<']) && !line.contains(char::is_whitespace) {
            // A line of several words is a directive or a comment.
            add(None, line, Evidence::File);
        }
    }
    found
}

/// Whether a variable holds a password, a token or a key, rather than its path or the name of another variable.
pub(super) fn is_credential(name: &str, value: &str) -> bool {
    is_sensitive(name) && !is_reference(value)
}

/// The name and the unquoted value of `NAME=VALUE`, `NAME: VALUE` or `"NAME": "VALUE",`.
fn assignment(line: &str) -> Option<(&str, &str)> {
    let line = line.strip_prefix("export ").unwrap_or(line);
    let separator = line.find(['=', ':'])?;
    let name = line[..separator].trim().trim_matches(['"', '\'']);
    let rest = &line[separator + 1..];
    let is_name = name.starts_with(|c: char| c.is_alphabetic() || c == '_')
        && name.chars().all(|c| c.is_alphanumeric() || "_.-".contains(c));
    let is_variable = !name.contains(char::is_lowercase);
    let is_assignment = match &line[separator..=separator] {
        // Base64 ends in `=`, and a random password may have one anywhere.
        "=" if rest.trim_start_matches('=').is_empty() => is_variable,
        "=" => is_variable || !name.contains(char::is_numeric) || is_sensitive(name),
        _ => rest.is_empty() || rest.starts_with([' ', '\t', '"']),
    };
    (is_name && is_assignment).then(|| (name, unquoted(rest.trim())))
}

fn unquoted(value: &str) -> &str {
    let quoted = ['"', '\''].into_iter().find_map(|quote| Some(value.strip_prefix(quote)?.rsplit_once(quote)?.0));
    quoted.unwrap_or_else(|| value.split(" #").next().unwrap_or(value).trim_end())
}

fn is_public(name: &str) -> bool {
    let last = name.rsplit(['_', '.', '-']).next().unwrap_or(name);
    PUBLIC_NAMES.split(' ').any(|public| public.eq_ignore_ascii_case(last))
}

/// Whether a value is a path or a variable. A password may start with `/` or `$` too.
fn is_reference(value: &str) -> bool {
    let is_path = value.trim_start_matches(['.', '~']).starts_with('/')
        && value.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "/._-~".contains(c));
    let is_variable = value
        .strip_prefix('$')
        .is_some_and(|name| name.starts_with(['{', '(']) || name.chars().all(|c| c.is_ascii_uppercase() || c == '_'));
    is_path || is_variable
}

/// Whether a value is like `v1.4.2`, `1024MB`, `10.0.0.1:80` or `1m30s`.
fn is_quantity(value: &str) -> bool {
    let digits = value.trim_start_matches('v').trim_end_matches(['B', 'b', 'G', 'g', 'i', 'K', 'k', 'M', 'm', 's']);
    digits.split(['.', ':', '/', ',', '-', 'h', 'm']).all(|part| part.parse::<u16>().is_ok())
}

/// The parts of a URL that look random, as that of a webhook does.
fn tokens_in(url: &str) -> impl Iterator<Item = &str> {
    let parts = url.split(|c: char| !c.is_ascii_alphanumeric() && !"_-".contains(c));
    parts.filter(|part| part.len() >= MIN_TOKEN_CHARS && part.contains(char::is_numeric))
}
