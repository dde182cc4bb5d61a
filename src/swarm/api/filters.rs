//! Filters of list requests (moby `daemon/internal/filters`). Unknown keys and invalid values are rejected. The engine
//! matches names and IDs by regular expression; swarm objects are matched by prefix.

use super::ApiError;
use regex::Regex;
use std::collections::BTreeMap;

/// `filters` of a list request: key to accepted values (values of one key are OR-ed, keys are AND-ed).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct Filters(pub BTreeMap<String, Vec<String>>);

impl Filters {
    /// Adds one accepted value for a key.
    pub fn add(&mut self, key: &str, value: &str) {
        self.0.entry(key.to_owned()).or_default().push(value.to_owned());
    }

    /// The accepted values of a key; empty when the key is not filtered by.
    pub fn get(&self, key: &str) -> &[String] {
        self.0.get(key).map_or(&[], Vec::as_slice)
    }

    /// Validates the filter keys against `known`.
    ///
    /// # Errors
    ///
    /// Reports the first unknown key.
    pub fn check(&self, known: &[&str]) -> Result<(), ApiError> {
        match self.0.keys().find(|key| !known.contains(&key.as_str())) {
            Some(key) => Err(ApiError::new(400, format!("invalid filter '{key}'"))),
            None => Ok(()),
        }
    }

    /// The value of a boolean filter, or `None` if it is not set.
    ///
    /// # Errors
    ///
    /// Fails if the values include neither true nor false, or both.
    pub fn truth(&self, key: &str) -> Result<Option<bool>, ApiError> {
        let values = self.get(key);
        if values.is_empty() {
            return Ok(None);
        }
        let has_any = |words: [&str; 2]| values.iter().any(|value| words.contains(&value.as_str()));
        match (has_any(["1", "true"]), has_any(["0", "false"])) {
            (true, false) => Ok(Some(true)),
            (false, true) => Ok(Some(false)),
            _ => Err(ApiError::new(400, format!("invalid filter '{key}=[{}]'", values.join(" ")))),
        }
    }

    /// Whether any value of `key` passes `test`. True if the filter is not set.
    pub fn any(&self, key: &str, test: impl Fn(&str) -> bool) -> bool {
        let values = self.get(key);
        values.is_empty() || values.iter().any(|value| test(value))
    }

    /// Whether any value of `key` matches `text` as a regular expression. True if the filter is not set.
    pub fn finds(&self, key: &str, text: &str) -> bool {
        self.any(key, |value| {
            let plain = regex::escape(value) == *value;
            value == text
                || if plain { text.contains(value) } else { Regex::new(value).is_ok_and(|regex| regex.is_match(text)) }
        })
    }

    /// Whether `labels` satisfies every `KEY` or `KEY=VALUE` in the filter.
    pub fn labelled(&self, key: &str, labels: &super::Labels) -> bool {
        self.get(key).iter().all(|required| has_label(labels, required))
    }

    /// Whether the labels match every `label` filter, and not every `label!` filter.
    pub(crate) fn selects_for_pruning(&self, labels: &super::Labels) -> bool {
        self.labelled("label", labels) && (self.get("label!").is_empty() || !self.labelled("label!", labels))
    }

    /// Validates the filters of a container or network prune (moby `daemon/prune.go`). Returns a test of an object's
    /// labels and creation time. `now` is the daemon's wall-clock time, to which a duration refers.
    pub(crate) fn prune_test(&self, now: i64) -> Result<impl Fn(&super::Labels, i64) -> bool, ApiError> {
        self.check(&["label", "label!", "until"])?;
        let until = match self.get("until") {
            [] => i64::MAX,
            [text, others @ ..] if others.iter().all(|other| other == text) => {
                super::time::parse_timestamp(text, now).map_err(|reason| ApiError::new(400, reason))?
            }
            _ => return Err(ApiError::new(400, "more than one until filter specified")),
        };
        Ok(move |labels: &super::Labels, created| created <= until && self.selects_for_pruning(labels))
    }
}

fn has_label(labels: &super::Labels, filter: &str) -> bool {
    match filter.split_once('=') {
        Some((key, value)) => labels.get(key).is_some_and(|actual| actual == value),
        None => labels.contains_key(filter),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filters(pairs: &[(&str, &str)]) -> Filters {
        let mut filters = Filters::default();
        pairs.iter().for_each(|(key, value)| filters.add(key, value));
        filters
    }

    #[test]
    fn names_are_found_by_pattern() {
        for (value, text, found) in [
            ("web", "my-web.1", true),
            ("^web", "my-web.1", false),
            ("^/aa$", "/aa", true),
            ("a.c", "abc", true),
            ("(", "(x", false),
        ] {
            assert_eq!(filters(&[("name", value)]).finds("name", text), found, "{value} in {text}");
        }
        assert!(Filters::default().finds("name", "anything"));
    }

    #[test]
    fn invalid_boolean_is_rejected() {
        assert_eq!(filters(&[("dangling", "true")]).truth("dangling").unwrap(), Some(true));
        assert_eq!(Filters::default().truth("dangling").unwrap(), None);
        let error = filters(&[("dangling", "x"), ("dangling", "y")]).truth("dangling").unwrap_err();
        assert_eq!(error.message, "invalid filter 'dangling=[x y]'");
    }
}
