//! The calls that carry the data of a secret or a config.

use super::decode::{Decode as _, Field};
use super::target::path_of;
use super::{ApiCall, COMMAND};
use crate::docker::value::shell_words;
use crate::swarm::api::distribution::Credentials;
use crate::swarm::api::{FileKind, FileSpec};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value};

pub(crate) enum Upload {
    Valid(FileKind, FileSpec),
    /// The body may hold data, but is refused before it reaches the daemon.
    Invalid,
}

fn arguments_in(line: &str) -> Option<&str> {
    line.strip_prefix("docker ")?.strip_prefix(COMMAND)?.strip_prefix(' ')
}

fn kind_of(target: &str) -> Option<FileKind> {
    match path_of(target).first()?.as_str() {
        "secrets" => Some(FileKind::Secret),
        "configs" => Some(FileKind::Config),
        _ => None,
    }
}

impl ApiCall {
    /// Whether a line of a recording makes a call.
    pub(crate) fn is_line(line: &str) -> bool {
        arguments_in(line).is_some()
    }

    /// A line without the word that says for which registry a call had a login. That word holds no credential.
    pub(crate) fn without_login_word(line: &str) -> &str {
        match line.rsplit_once(' ') {
            Some((call, last)) if Self::is_line(line) && Credentials::from_word(last).is_some() => call,
            _ => line,
        }
    }

    /// Whether a line makes a call to the endpoints of secrets or configs. It does not read the body.
    pub(crate) fn may_upload(line: &str) -> bool {
        let target = arguments_in(line).and_then(|arguments| arguments.split(' ').nth(1));
        target.is_some_and(|target| kind_of(target.trim_matches('\'')).is_some())
    }

    /// The call that a line makes, without its credentials.
    pub(crate) fn from_line(line: &str) -> Option<Self> {
        let words = shell_words(arguments_in(line)?).ok()?;
        let [method, target, rest @ ..] = &words[..] else { return None };
        Some(Self::new(method, target, rest.first().filter(|word| !word.starts_with("--")).map_or("", String::as_str)))
    }

    /// `None` unless it has a body, and is about secrets or configs.
    pub(crate) fn upload(&self) -> Option<Upload> {
        let kind = kind_of(&self.target).filter(|_| !self.body.is_empty())?;
        let body = self.body.parse::<Value>().ok();
        let spec = body.as_ref().and_then(|body| FileSpec::decode(Field::root(body)).ok());
        Some(spec.map_or(Upload::Invalid, |spec| Upload::Valid(kind, spec)))
    }

    /// The same upload with other data.
    pub(crate) fn with_data(&self, data: &[u8]) -> Self {
        let mut spec: Map<String, Value> = serde_json::from_str(&self.body).unwrap_or_default();
        // Go matches keys in any case.
        for (_, value) in spec.iter_mut().filter(|(key, _)| key.eq_ignore_ascii_case("Data")) {
            *value = BASE64_STANDARD.encode(data).into();
        }
        Self { body: Value::Object(spec).to_string(), ..self.clone() }
    }
}
