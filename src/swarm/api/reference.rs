//! Image reference parsing, with Docker's error messages.
//!
//! The grammar is that of `distribution/reference`: `[domain/]path[:tag][@digest]`. The first path component is a
//! domain if it looks like one; otherwise the domain is Docker Hub.

use crate::memo::Memo;

const HUB: &str = "docker.io";
/// The namespace of Docker Hub's official images.
const OFFICIAL: &str = "library/";
const MAX_NAME_LEN: usize = 255;

/// Whether `text` is not empty and every byte passes `test` or is one of `others`.
fn consists_of(text: &str, test: impl Fn(&u8) -> bool, others: &[u8]) -> bool {
    !text.is_empty() && text.bytes().all(|byte| test(&byte) || others.contains(&byte))
}

/// A host name or a bracketed IPv6 address, with an optional port.
fn is_domain(text: &str) -> bool {
    let host = text
        .rsplit_once(':')
        .filter(|(_, port)| consists_of(port, u8::is_ascii_digit, b""))
        .map_or(text, |(host, _)| host);
    let label = |label: &str| consists_of(label, u8::is_ascii_alphanumeric, b"-") && label.trim_matches('-') == label;
    match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(address) => consists_of(address, u8::is_ascii_hexdigit, b":"),
        None => host.split('.').all(label),
    }
}

/// Runs of lower-case letters and digits, joined by `/`, `.`, `_`, `__` or dashes.
fn is_path(text: &str) -> bool {
    let plain = |byte: &u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let separator = |run: &[u8]| matches!(run, b"/" | b"." | b"_" | b"__") || run.iter().all(|byte| *byte == b'-');
    let bytes = text.as_bytes();
    bytes.first().is_some_and(plain) && bytes.last().is_some_and(plain) && bytes.split(plain).all(separator)
}

fn is_tag(text: &str) -> bool {
    consists_of(text, u8::is_ascii_alphanumeric, b"_.-") && !text.starts_with(['.', '-']) && text.len() <= 128
}

fn is_digest(text: &str) -> bool {
    let word =
        |word: &str| consists_of(word, u8::is_ascii_alphanumeric, b"") && word.as_bytes()[0].is_ascii_alphabetic();
    text.split_once(':').is_some_and(|(algorithm, digits)| {
        algorithm.split(['-', '_', '+', '.']).all(word)
            && digits.len() >= 32
            && consists_of(digits, u8::is_ascii_hexdigit, b"")
    })
}

fn split_suffix(text: &str, separator: char) -> (&str, Option<&str>) {
    text.split_once(separator).map_or((text, None), |(head, suffix)| (head, Some(suffix)))
}

/// An error from parsing an image reference.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadReference {
    /// The text does not match the grammar.
    #[error("invalid reference format")]
    Format,
    /// The repository name contains upper-case letters.
    #[error("invalid reference format: repository name ({0}) must be lowercase")]
    Capitals(String),
    /// The text is an image ID.
    #[error("invalid repository name ({0}), cannot specify 64-byte hexadecimal strings")]
    Id(String),
    /// The repository name is too long.
    #[error("repository name must not be more than {MAX_NAME_LEN} characters")]
    Long,
    /// The digest has the wrong length for its algorithm.
    #[error("invalid checksum digest length")]
    DigestLength,
    /// The digest contains invalid characters.
    #[error("invalid checksum digest format")]
    DigestFormat,
    /// The digest algorithm is unknown.
    #[error("unsupported digest algorithm")]
    DigestKind,
}

/// A parsed image reference.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// The familiar name: without `docker.io/library/` or `docker.io/`.
    pub name: String,
    /// The tag, if any.
    pub tag: Option<String>,
    /// The digest, if any.
    pub digest: Option<String>,
}

impl Reference {
    /// Parses a reference.
    ///
    /// # Errors
    ///
    /// Returns Docker's error for an invalid reference.
    pub fn parse(text: &str) -> Result<Reference, BadReference> {
        thread_local! {
            // The client, the manager and the engine each parse the image of every service.
            static PARSED: Memo<String, Result<Reference, BadReference>> = const { Memo::new() };
        }
        PARSED.with(|memo| memo.parsed(text, || Self::parse_uncached(text)))
    }

    fn parse_uncached(text: &str) -> Result<Reference, BadReference> {
        if text.len() == 64 && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f')) {
            return Err(BadReference::Id(text.to_owned()));
        }
        let (domain, rest) = split_domain(text);
        let remote = rest.split(':').next().unwrap_or_default();
        if remote.to_lowercase() != remote {
            return Err(BadReference::Capitals(remote.to_owned()));
        }
        let (tagged, digest) = split_suffix(&rest, '@');
        let (path, tag) = split_suffix(tagged, ':');
        if !((domain == HUB || is_domain(domain))
            && is_path(path)
            && tag.is_none_or(is_tag)
            && digest.is_none_or(is_digest))
        {
            return Err(BadReference::Format);
        }
        if path.len() > MAX_NAME_LEN {
            return Err(BadReference::Long);
        }
        digest.map_or(Ok(()), check_digest)?;
        let name = match path.strip_prefix(OFFICIAL) {
            Some(short_name) if domain == HUB && !short_name.contains('/') => short_name.to_owned(),
            _ if domain == HUB => path.to_owned(),
            _ => format!("{domain}/{path}"),
        };
        Ok(Reference { name, tag: tag.map(str::to_owned), digest: digest.map(str::to_owned) })
    }
}

/// Splits a reference into the registry domain and the remainder.
fn split_domain(text: &str) -> (&str, String) {
    let (domain, rest) = match text.split_once('/') {
        Some((first, rest)) if first == HUB || first == "index.docker.io" => (HUB, rest),
        // A repository path cannot contain upper case, so this must be a domain.
        Some((first, rest)) if first == "localhost" || first.contains(['.', ':']) || first.to_lowercase() != first => {
            (first, rest)
        }
        _ => (HUB, text),
    };
    let official = domain == HUB && !rest.contains('/');
    (domain, if official { format!("{OFFICIAL}{rest}") } else { rest.to_owned() })
}

fn check_digest(digest: &str) -> Result<(), BadReference> {
    let (kind, digits) = digest.split_once(':').unwrap_or((digest, ""));
    let length = match kind {
        "sha256" => 64,
        "sha384" => 96,
        "sha512" => 128,
        _ => return Err(BadReference::DigestKind),
    };
    if digits.len() != length {
        return Err(BadReference::DigestLength);
    }
    if digits.bytes().any(|byte| byte.is_ascii_uppercase()) {
        return Err(BadReference::DigestFormat);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scanners_agree_with_the_grammar() {
        let label = "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?";
        let component = "[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*";
        let agree = |pattern: &str, alphabet: &str, scanner: fn(&str) -> bool| {
            let grammar = regex::Regex::new(&format!("^{pattern}$")).unwrap();
            let mut texts = vec![String::new()];
            while let Some(text) = texts.pop() {
                assert_eq!(scanner(&text), grammar.is_match(&text), "{text:?} against {pattern}");
                if text.len() < 5 {
                    texts.extend(alphabet.chars().map(|next| format!("{text}{next}")));
                }
            }
        };
        agree(&format!(r"({label}(\.{label})*|\[[a-fA-F0-9:]+\])(:[0-9]+)?"), "G1-.:[]", is_domain);
        agree(&format!("{component}(/{component})*"), "aA._-/", is_path);
        agree("[0-9A-Za-z_][0-9A-Za-z_.-]*", "A_.-:", is_tag);
    }

    #[test]
    fn parses_name_tag_and_digest() {
        let name = |text: &str| {
            let Reference { name, tag, .. } = Reference::parse(text).expect(text);
            (name, tag)
        };
        assert_eq!(name("nginx"), ("nginx".into(), None));
        assert_eq!(name("docker.io/library/nginx:1.25"), ("nginx".into(), Some("1.25".into())));
        assert_eq!(name("index.docker.io/a/b"), ("a/b".into(), None));
        assert_eq!(name("10.0.0.1:5000/a/b:X"), ("10.0.0.1:5000/a/b".into(), Some("X".into())));
        assert_eq!(name("localhost/a__b--c.d"), ("localhost/a__b--c.d".into(), None));
        // An upper-case first component is treated as a domain.
        assert_eq!(name("Foo/bar"), ("Foo/bar".into(), None));
        let digest = format!("nginx@sha256:{}", "0a".repeat(32));
        assert!(Reference::parse(&digest).expect("a digest").digest.is_some());
    }

    #[test]
    fn invalid_references_report_docker_errors() {
        let error_of = |text: &str| Reference::parse(text).expect_err(text).to_string();
        assert_eq!(error_of("NGINX"), "invalid reference format: repository name (library/NGINX) must be lowercase");
        assert_eq!(error_of("a/Bc:1"), "invalid reference format: repository name (a/Bc) must be lowercase");
        for bad in
            ["", "nginx:", "nginx@sha256:abc", "a//b", "-x", "a b", "a...b", "nginx:.x", ":80", "https://x/y", "a/"]
        {
            assert_eq!(error_of(bad), "invalid reference format", "{bad}");
        }
        let id = "0a".repeat(32);
        assert!(error_of(&id).ends_with("cannot specify 64-byte hexadecimal strings"));
        assert_eq!(error_of(&format!("nginx@sha256:{}", "0".repeat(40))), "invalid checksum digest length");
        assert_eq!(error_of(&format!("nginx@md5:{}", "0".repeat(32))), "unsupported digest algorithm");
        assert_eq!(error_of(&"a".repeat(256)), "repository name must not be more than 255 characters");
    }
}
