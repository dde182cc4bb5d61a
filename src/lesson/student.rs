//! The student id of a lesson recording. It is stored as a note, so the file format does not change.

use super::NOTE_PREFIX;
use super::grade::personal_seed;
use crate::session::{Entry, Input, Recording};

/// The note that stores an id.
pub(super) fn id_note(student: &str) -> String {
    format!("student {}", encode(student))
}

/// Makes text one word of a note. Characters that the shell could interpret are written as `%HEX%`.
pub(super) fn encode(text: &str) -> String {
    let encode = |c: char| {
        if c.is_alphanumeric() || "-_.".contains(c) { c.to_string() } else { format!("%{:x}%", u32::from(c)) }
    };
    text.chars().map(encode).collect()
}

/// The inverse of [`encode`].
pub(super) fn decode(encoded: &str) -> Option<String> {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => Some(part.to_owned()),
        _ => char::from_u32(u32::from_str_radix(part, 16).ok()?).map(String::from),
    };
    encoded.split('%').enumerate().map(part).collect()
}

/// The id that these inputs store.
pub(super) fn stored_id(inputs: &[Entry]) -> Option<String> {
    inputs.iter().find_map(|entry| match &entry.input {
        Input::Typed { text, .. } => decode(text.strip_prefix(NOTE_PREFIX)?.strip_prefix(" student ")?),
        _ => None,
    })
}

/// The student whose personal seed the recording uses. Recordings of 0.1.0 store no id, so the file name is tried too.
pub(super) fn owner(recording: &Recording, lesson: &str, file_stem: &str) -> Option<String> {
    let named = name_parts(file_stem).into_iter().flat_map(|part| [part.to_owned(), part.to_lowercase()]);
    stored_id(&recording.inputs).into_iter().chain(named).find(|id| personal_seed(id, lesson) == recording.start.seed.0)
}

/// Whether a file name such as `S1_lab9` contains the id.
pub(super) fn is_named_after(file_stem: &str, student: &str) -> bool {
    name_parts(&file_stem.to_lowercase()).contains(&student.to_lowercase().as_str())
}

/// Every run of whole words in a name.
fn name_parts(name: &str) -> Vec<&str> {
    let separators = || name.match_indices(|c: char| !c.is_alphanumeric());
    let starts = [0].into_iter().chain(separators().map(|(at, separator)| at + separator.len()));
    let ends = || separators().map(|(at, _)| at).chain([name.len()]);
    starts.flat_map(|start| ends().filter(move |end| start < *end).map(move |end| &name[start..end])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_id_survives_encoding() {
        for id in ["s1", "студент 7", "a'b; kill m1\n%41%"] {
            let note = id_note(id);
            assert_eq!(note.split([' ', ';', '\n', '\'']).count(), 2);
            assert_eq!(decode(note.strip_prefix("student ").unwrap()).as_deref(), Some(id));
        }
    }

    #[test]
    fn file_names_match_on_whole_words() {
        assert!(["s1", "S1", "s1-2", "lab9_s1 (1)"].iter().all(|name| is_named_after(name, "s1")));
        assert!(!is_named_after("s10", "s1"));
    }
}
