//! The student id of a lesson recording. It is stored as a note, so the file format does not change.

use super::Claim;
use super::grade::personal_seed;
use crate::session::{Directive, Entry, Recording};

/// Whose attempt a recording is.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Owner {
    /// It was begun without an id.
    #[default]
    Anonymous,
    /// It has this student's id, but not their personal seed.
    Practising(String),
    /// It has this student's id and their personal seed.
    Graded(String),
}

impl Owner {
    /// A lab has no owner.
    pub(crate) fn of(recording: &Recording) -> Self {
        let Some((_, claim)) = Claim::of(recording) else { return Self::Anonymous };
        Self::new(&recording.inputs, &claim.id, recording.start.seed.0)
    }

    pub(super) fn new(inputs: &[Entry], lesson: &str, seed: u64) -> Self {
        match stored_id(inputs).filter(|id| !id.is_empty()) {
            Some(id) if personal_seed(&id, lesson) == seed => Self::Graded(id),
            Some(id) => Self::Practising(id),
            None => Self::Anonymous,
        }
    }

    /// Empty for [`Self::Anonymous`].
    pub(crate) fn id(&self) -> &str {
        match self {
            Self::Anonymous => "",
            Self::Practising(id) | Self::Graded(id) => id,
        }
    }

    pub(crate) fn graded_id(&self) -> Option<&str> {
        if let Self::Graded(id) = self { Some(id) } else { None }
    }

    /// Tells apart attempts with one seed. A personal seed does so by itself, even in 0.1.0, which stored no id.
    pub(crate) fn practising_id(&self) -> Option<&str> {
        if let Self::Practising(id) = self { Some(id) } else { None }
    }

    /// Whether both have an id, and not the same one.
    pub(crate) fn is_classmate_of(&self, other: &Self) -> bool {
        *self != Self::Anonymous && *other != Self::Anonymous && self.id() != other.id()
    }
}

/// The id that these inputs store.
pub(super) fn stored_id(inputs: &[Entry]) -> Option<String> {
    inputs.iter().find_map(|entry| match Directive::of(&entry.input)? {
        Directive::Student(id) => Some(id),
        _ => None,
    })
}

/// The student whose personal seed the recording uses. Recordings of 0.1.0 store no id, so the file name is tried too.
pub(super) fn owner(recording: &Recording, lesson: &str, file_stem: &str) -> Option<String> {
    let named = name_parts(file_stem).into_iter().flat_map(|part| [part.to_owned(), part.to_lowercase()]);
    stored_id(&recording.inputs).into_iter().chain(named).find(|id| personal_seed(id, lesson) == recording.start.seed.0)
}

/// The name of a file to hand in, without its extension. An empty `student` is left out.
pub(crate) fn file_stem(student: &str, lesson: &str) -> String {
    let name = if student.is_empty() { lesson.to_owned() } else { format!("{student}-{lesson}") };
    name.replace(|letter: char| !letter.is_alphanumeric() && !"-_.".contains(letter), "_")
}

/// Whether a file name such as `S1_lab9` contains the id.
pub(super) fn is_named_after(file_stem: &str, student: &str) -> bool {
    name_parts(&file_stem.to_lowercase()).contains(&student.trim().to_lowercase().as_str())
}

/// Every run of whole words in a name.
pub(super) fn name_parts(name: &str) -> Vec<&str> {
    let separators = || name.match_indices(|c: char| !c.is_alphanumeric());
    let starts = [0].into_iter().chain(separators().map(|(at, separator)| at + separator.len()));
    let ends = || separators().map(|(at, _)| at).chain([name.len()]);
    starts.flat_map(|start| ends().filter(move |end| start < *end).map(move |end| &name[start..end])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_match_on_whole_words() {
        assert!(["s1", "S1", "s1-2", "lab9_s1 (1)"].iter().all(|name| is_named_after(name, "s1")));
        assert!(!is_named_after("s10", "s1"));
    }
}
