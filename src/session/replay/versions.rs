//! Keeps the outcome of recorded Engine API updates in a replay by time.
//!
//! An update names the version of the object that it replaces. Versions are Raft indexes, so another model has other
//! numbers, and the recorded one must be translated:
//!
//! | Recorded outcome | Version in the replay |
//! | --- | --- |
//! | Accepted | The object's current version |
//! | Out of sequence | 0, which no object has |
//! | None, as in release 993ca13 | The version that the client would have sent: see [`Versions::infer`] |

use super::pacer::MAX_WAIT;
use crate::docker::ResponsePart;
use crate::session::{Entry, Input, Session, TerminalId};
use serde_json::Value;
use std::collections::BTreeMap;

/// The comments that follow an update in a recording.
const ACCEPTED: &str = "# version accepted";
const OUT_OF_SEQUENCE: &str = "# version out of sequence";

/// A recorded line that updates a swarm, node, service, secret or config.
struct Update<'a> {
    /// The path of the object.
    path: &'a str,
    version: u64,
    /// The line before and after the version.
    surrounding: (&'a str, &'a str),
}

impl<'a> Update<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        const PREFIX: &str = "docker lab-api POST '";
        let target = line.strip_prefix(PREFIX)?.split(' ').next()?;
        let (path, _) = target.split_once("/update?")?;
        let key = target.find("?version=").or_else(|| target.find("&version="))?;
        let (before, rest) = line.split_at(PREFIX.len() + key + "?version=".len());
        let (version, after) = rest.split_at(rest.find(['&', '\''])?);
        Some(Self { path, version: version.parse().ok()?, surrounding: (before, after) })
    }
}

/// The id and version of each object in the output of a terminal's API call.
fn returned_objects(session: &Session, terminal: TerminalId) -> Vec<(String, u64)> {
    let bodies = session.terminal(terminal).output.iter().filter_map(|item| item.chunk.text.strip_prefix("200 json\n"));
    let objects = bodies.filter_map(|body| body.parse().ok()).flat_map(|body| match body {
        Value::Array(objects) => objects,
        object => vec![object],
    });
    objects.filter_map(|item| Some((item["ID"].as_str()?.to_owned(), item["Version"]["Index"].as_u64()?))).collect()
}

/// The object that a request sent now would find. It is read in a copy of the session, which accounts for name
/// resolution and for changes while the request is under way.
fn inspect(session: &Session, terminal: TerminalId, path: &str) -> Option<(String, u64)> {
    let mut copy = session.clone();
    copy.discard_output();
    copy.type_lines(terminal, &format!("docker lab-api GET '{path}'")).ok()?;
    copy.run_terminal(terminal, session.world().now() + MAX_WAIT);
    returned_objects(&copy, terminal).pop()
}

/// The object versions seen by the API clients of a replay, by object ID.
#[derive(Default)]
pub(super) struct Versions {
    last_read: BTreeMap<String, u64>,
    /// The translation of each recorded version that an update has used.
    translated: BTreeMap<(String, u64), u64>,
}

impl Versions {
    /// Notes the versions in unread API responses.
    pub(super) fn observe(&mut self, session: &Session) {
        for terminal in session.terminals().iter().filter(|terminal| !terminal.output.is_empty()) {
            self.last_read.extend(returned_objects(session, terminal.id));
        }
    }

    /// Returns `entry` with a translated version if it is an update. `later` are the inputs that follow it.
    pub(super) fn translate(&mut self, session: &Session, entry: &Entry, later: &[Entry]) -> Option<Input> {
        let Input::Typed { terminal, text } = &entry.input else { return None };
        let update = Update::parse(text)?;
        let (id, current) = inspect(session, *terminal, update.path)?;
        let outcome = later.iter().find_map(|entry| match &entry.input {
            Input::Typed { terminal: other, text } if other == terminal => Some(text.as_str()),
            _ => None,
        });
        let version = match outcome {
            Some(ACCEPTED) => current,
            Some(OUT_OF_SEQUENCE) => 0,
            _ => self.infer(&id, update.version, entry.at.event),
        };
        self.translated.insert((id, update.version), version);
        let (before, after) = update.surrounding;
        Some(Input::Typed { terminal: *terminal, text: format!("{before}{version}{after}") })
    }

    /// Assumes that a client sends the version that it last read. The update is therefore rejected if the object has
    /// changed since that read, or if an earlier update has used the same version or a later one.
    fn infer(&self, id: &str, recorded: u64, events: u64) -> u64 {
        // Every Raft entry takes at least one event.
        let possible = 1..=events;
        if !possible.contains(&recorded) {
            return 0;
        }
        let mut not_older = self.translated.range((id.to_owned(), recorded)..=(id.to_owned(), events));
        match not_older.find(|(_, translated)| **translated != 0) {
            Some(((_, used), translated)) if *used == recorded => *translated,
            Some(_) => 0,
            None => self.last_read.get(id).copied().unwrap_or(recorded),
        }
    }
}

/// Whether a recorded line is an API call that names an object version.
pub(in crate::session) fn is_update(line: &str) -> bool {
    Update::parse(line).is_some()
}

/// The comment to record after an update, if its response shows the result of the version check.
pub(in crate::session) fn outcome(response: &ResponsePart) -> Option<&'static str> {
    if response.head?.status == 200 {
        return Some(ACCEPTED);
    }
    response.frames.iter().any(|(_, text)| text.contains("update out of sequence")).then_some(OUT_OF_SEQUENCE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::docker::ApiCall;
    use crate::net::HostId;
    use crate::swarm::world::WorldConfig;
    use std::sync::Arc;

    const TERMINAL: TerminalId = TerminalId(0);

    /// Makes API calls as `swarmlab serve` does.
    struct Client {
        session: Session,
        records_outcomes: bool,
    }

    impl Client {
        fn new(records_outcomes: bool) -> Self {
            let mut session = Session::new(&WorldConfig::swarm(1, 1, 1));
            session.open(HostId(0), None);
            Self { session, records_outcomes }
        }

        fn wait(&mut self) {
            self.session.run_terminal(TERMINAL, self.session.world().now() + MAX_WAIT);
        }

        fn run(&mut self, line: &str) {
            self.session.type_lines(TERMINAL, line).unwrap();
            self.wait();
        }

        fn call(&mut self, method: &str, target: &str, body: &str) -> ResponsePart {
            self.session.call(TERMINAL, &ApiCall::new(method, target, body)).unwrap();
            self.wait();
            self.session.take_response(TERMINAL)
        }

        fn node(&mut self) -> Value {
            self.call("GET", "/nodes/w1", "").frames[0].1.parse().unwrap()
        }

        fn version(&mut self) -> u64 {
            self.node()["Version"]["Index"].as_u64().unwrap()
        }

        /// Replaces the labels of w1. Returns whether the update was accepted.
        fn label(&mut self, version: u64, label: &str) -> bool {
            let id = inspect(&self.session, TERMINAL, "/nodes/w1").unwrap().0;
            let spec = format!(r#"{{"Labels":{{"by":"{label}"}},"Role":"worker","Availability":"active"}}"#);
            let response = self.call("POST", &format!("/nodes/{id}/update?version={version}"), &spec);
            response.head.unwrap().status == 200
        }

        /// Checks the label after replays in which the recorded versions are too low, right and too high.
        fn assert_replayed_label(&self, expected: &str) {
            for drift in [-1, 0, 1] {
                let mut recording = self.session.recording();
                recording.model = "another".into();
                recording.end.event += 1;
                let inputs = Arc::make_mut(&mut recording.inputs);
                let is_comment =
                    |entry: &Entry| matches!(&entry.input, Input::Typed { text, .. } if text.starts_with('#'));
                inputs.retain(|entry| self.records_outcomes || !is_comment(entry));
                for entry in inputs {
                    if let Input::Typed { text, .. } = &mut entry.input
                        && let Some(Update { version, surrounding: (before, after), .. }) = Update::parse(text)
                    {
                        *text = format!("{before}{}{after}", version.saturating_add_signed(drift));
                    }
                }
                let session = Session::replay(&recording).unwrap().session;
                assert_eq!(
                    Self { session, records_outcomes: false }.node()["Spec"]["Labels"]["by"],
                    expected,
                    "{drift}"
                );
            }
        }
    }

    #[test]
    #[ignore = "slow"]
    fn updates_keep_their_outcomes_whether_or_not_those_were_recorded() {
        for records_outcomes in [true, false] {
            let mut client = Client::new(records_outcomes);
            let first = client.version();
            assert!(!client.label(1_000_000, "invented version"));
            assert!(client.label(first, "first"));
            let second = client.version();
            assert!(!client.label(first, "used version"));
            client.assert_replayed_label("first");

            client.run("docker node update --label-add by=operator w1");
            assert!(!client.label(second, "changed since the read"));
            client.assert_replayed_label("operator");

            let third = client.version();
            assert!(client.label(third, "retry"));
            client.assert_replayed_label("retry");
        }
    }

    #[test]
    fn a_recorded_rejection_holds_although_another_client_has_read_the_current_version() {
        let mut client = Client::new(true);
        let stale = client.version();
        client.run("docker node update --label-add by=operator w1");
        client.version();
        assert!(!client.label(stale, "stale"));
        client.assert_replayed_label("operator");
    }
}
