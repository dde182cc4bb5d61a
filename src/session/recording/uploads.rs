//! The secrets and configs that clients of `swarmlab serve` have sent. The lab runs with their data, and a recording has it
//! only once something has read it. Until then it has a placeholder of the same size, with which a replay has the same events.

use super::directive::Marker;
use super::{Entry, Input};
use crate::docker::{ApiCall, Upload};
use crate::session::Session;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Default)]
pub(in crate::session) struct Uploads {
    /// By the index of each input: its data, and its line with a placeholder.
    lines: BTreeMap<usize, (Arc<[u8]>, String)>,
    /// Equal data gets an equal placeholder, because Docker refuses an update that changes it.
    numbers: BTreeMap<Arc<[u8]>, usize>,
}

/// Shows no data.
impl std::fmt::Debug for Uploads {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Uploads")
    }
}

/// It ends in a newline if the data does, because `why` remarks on that.
fn placeholder(number: usize, noun: &str, data: &[u8]) -> Vec<u8> {
    let text = format!("value-{number}-of-{noun}");
    let text = if text.len() < data.len() { text } else { number.to_string() };
    let mut bytes = text.into_bytes();
    bytes.resize(data.len(), b' ');
    if data.len() > 1 && data.ends_with(b"\n") {
        bytes[data.len() - 1] = b'\n';
    }
    bytes
}

impl Session {
    /// Notes the call that the latest input makes.
    pub(in crate::session) fn note_upload(&mut self, call: &ApiCall) {
        let Some(upload) = call.upload() else { return };
        let uploads = Arc::make_mut(&mut self.uploads);
        let (data, redacted) = match upload {
            Upload::Valid(_, spec) if spec.data.is_empty() => return,
            Upload::Valid(kind, spec) => {
                let next = uploads.numbers.len() + 1;
                let data: Arc<[u8]> = spec.data.into();
                let number = *uploads.numbers.entry(data.clone()).or_insert(next);
                let redacted = call.with_data(&placeholder(number, kind.noun(), &data));
                (data, redacted)
            }
            Upload::Invalid => (Arc::default(), ApiCall::new(&call.method, &call.target, "(invalid)")),
        };
        uploads.lines.insert(self.inputs.len() - 1, (data, Marker::Placeholder.append_to(&redacted.to_string())));
    }

    /// The inputs with a placeholder for the data that nothing has read. What the lab's own client has sent too is in the
    /// recording anyway, and Docker may have compared the two.
    pub(in crate::session) fn without_unread_uploads(&self, mut inputs: Arc<Vec<Entry>>) -> Arc<Vec<Entry>> {
        for (index, (data, line)) in &self.uploads.lines {
            let is_needed = !data.is_empty() && (self.has_read(data) || self.usage.has_sent(data));
            if !is_needed && let Input::Typed { text, .. } = &mut Arc::make_mut(&mut inputs)[*index].input {
                text.clone_from(line);
            }
        }
        inputs
    }
}

impl Entry {
    pub(crate) fn api_call(&self) -> Option<ApiCall> {
        let Input::Typed { text, .. } = &self.input else { return None };
        ApiCall::from_line(Marker::strip_all(text))
    }

    pub(crate) fn has_placeholder(&self) -> bool {
        matches!(&self.input, Input::Typed { text, .. } if Marker::Placeholder.is_in(text))
    }

    /// Whether this is the input `earlier` with the data that has been read since.
    pub(in crate::session) fn fills_placeholder_of(&self, earlier: &Self) -> bool {
        let without_data = |entry: &Self| Some(entry.api_call()?.with_data(&[]).to_string());
        self.at == earlier.at
            && earlier.has_placeholder()
            && without_data(self).is_some_and(|it| Some(it) == without_data(earlier))
    }
}
