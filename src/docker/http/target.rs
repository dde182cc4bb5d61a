//! Decodes the target of a request: its API version, path and query parameters.

use super::version::{self, Version};
use super::{SECOND, invalid};
use crate::swarm::api::time::{from_unix, parse_timestamp, rfc3339};
use crate::swarm::api::{ApiError, Filters, LogOptions};
use serde_json::Value;

fn percent_decode(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// The parts of a target's path after its version, even if that is unsupported or the parameters are invalid.
pub(super) fn path_of(target: &str) -> Vec<String> {
    let path = percent_decode(target.split('?').next().unwrap_or(target));
    let is_version = |part: &&str| part.strip_prefix('v').is_some_and(|rest| rest.starts_with(char::is_numeric));
    path.split('/').filter(|part| !part.is_empty()).skip_while(is_version).map(str::to_owned).collect()
}

/// The decoded target of a request.
#[derive(Clone, Debug)]
pub(super) struct Target {
    pub api_version: Version,
    /// The path, without the version prefix.
    pub path: String,
    /// Offset of the caller's clock from the simulated one, in nanoseconds.
    pub shift: i64,
    /// The `until` parameter, in simulated time.
    pub until: Option<i64>,
    parameters: Vec<(String, String)>,
}

impl Target {
    pub(super) fn parse(target: &str, shift: i64) -> Result<Self, ApiError> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let query = query.replace('+', " ");
        let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        let parameters = pairs.map(|(key, value)| (percent_decode(key), percent_decode(value))).collect();
        let (api_version, path) = version::split(path)?;
        let query = Self { api_version, path: percent_decode(path), shift, until: None, parameters };
        Ok(Self { until: query.time("until")?, ..query })
    }

    pub(super) fn text(&self, name: &str) -> &str {
        self.all(name).next().unwrap_or_default()
    }

    pub(super) fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.parameters.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn flag(&self, name: &str) -> bool {
        !matches!(self.text(name).trim().to_lowercase().as_str(), "" | "0" | "no" | "false" | "none")
    }

    pub(super) fn number(&self, name: &str) -> Result<Option<i64>, ApiError> {
        match self.text(name) {
            "" => Ok(None),
            text => {
                text.parse().map(Some).map_err(|_| invalid(format!("invalid {name} '{text}': expected an integer")))
            }
        }
    }

    pub(super) fn version(&self) -> Result<u64, ApiError> {
        let text = self.text("version");
        text.parse().map_err(|_| invalid(format!("invalid version '{text}': expected the object's Version.Index")))
    }

    pub(super) fn time(&self, name: &str) -> Result<Option<i64>, ApiError> {
        let text = self.text(name);
        if text.is_empty() || (name, text) == ("until", "0") {
            return Ok(None);
        }
        let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
        let parse = || from_unix(seconds.parse().ok()?, format!("{fraction:0<9.9}").parse().ok()?);
        let time = parse().ok_or_else(|| invalid(format!("invalid {name} '{text}': expected a Unix timestamp")))?;
        Ok(Some(time.saturating_sub(self.shift)))
    }

    /// Accepts both `{"key": ["value"]}` and `{"key": {"value": true}}`.
    pub(super) fn filters(&self) -> Result<Filters, ApiError> {
        let parse = |text: &str| {
            let mut filters = Filters::default();
            if matches!(text, "" | "null") {
                return Some(filters);
            }
            for (key, values) in text.parse::<Value>().ok()?.as_object()? {
                if let Value::Object(set) = values {
                    set.keys().for_each(|value| filters.add(key, value));
                    continue;
                }
                for value in values.as_array()? {
                    filters.add(key, value.as_str()?);
                }
            }
            Some(filters)
        };
        let mut filters = parse(self.text("filters")).ok_or_else(|| invalid("invalid filter"))?;
        for until in filters.0.get_mut("until").into_iter().flatten() {
            // A duration depends on the present time, and a timestamp on the caller's calendar.
            if let (Ok(time), Ok(later)) = (parse_timestamp(until, 0), parse_timestamp(until, SECOND))
                && time == later
                && self.shift != 0
            {
                *until = rfc3339(time.saturating_sub(self.shift));
            }
        }
        Ok(filters)
    }

    pub(super) fn log_options(&self) -> Result<LogOptions, ApiError> {
        if !self.flag("stdout") && !self.flag("stderr") {
            return Err(invalid("must specify at least one of 'stdout' or 'stderr'"));
        }
        Ok(LogOptions { tail: self.text("tail").parse().ok(), since: self.time("since")?, follow: self.flag("follow") })
    }

    pub(super) fn image_to_pull(&self) -> Result<String, ApiError> {
        let (image, tag) = (self.text("fromImage"), self.text("tag"));
        let separator = if tag.contains(':') { "@" } else { ":" };
        let full = if tag.is_empty() { image.to_owned() } else { format!("{image}{separator}{tag}") };
        crate::swarm::api::Reference::parse(&full).map_err(|error| invalid(error.to_string()))?;
        let familiar = full.strip_prefix("docker.io/library/").or(full.strip_prefix("docker.io/"));
        Ok(crate::docker::format::with_default_tag(familiar.unwrap_or(&full)))
    }
}
