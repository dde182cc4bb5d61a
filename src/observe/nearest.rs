//! Spelling suggestions for "did you mean" messages.
//!
//! The caller supplies the candidate names.

/// The first name with the smallest edit distance to `word`, if that distance is small.
///
/// ```
/// use swarmlab::internals::observe::nearest;
///
/// assert_eq!(nearest("replcias", ["image", "replicas", "running"]), Some("replicas"));
/// assert_eq!(nearest("colour", ["image", "replicas", "running"]), None);
/// ```
pub fn nearest<'a>(word: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word: String = word.chars().take(64).flat_map(char::to_lowercase).collect();
    let allowed = (word.chars().count() / 3).clamp(1, 3);
    let mut best: Option<(usize, &str)> = None;
    for name in names {
        let other: String = name.chars().take(64).flat_map(char::to_lowercase).collect();
        let distance = strsim::osa_distance(&word, &other);
        if distance <= allowed && distance < other.chars().count() && best.is_none_or(|(least, _)| distance < least) {
            best = Some((distance, name));
        }
    }
    best.map(|(_, name)| name)
}
