//! A text that others may read. Hiding what it spells out would gain nothing.

use super::credentials;
use super::key_set::KeySet;
use std::cell::OnceCell;
use std::ops::Range;

pub(super) struct PublicText<'a> {
    pub text: &'a str,
    /// Found on demand, because most texts have no known value at all.
    credentials: OnceCell<Vec<Range<usize>>>,
}

impl<'a> PublicText<'a> {
    pub fn new(text: &'a str) -> Self {
        Self { text, credentials: OnceCell::new() }
    }

    /// Whether a place is public, which that of a credential is not.
    pub fn publishes(&self, place: &Range<usize>) -> bool {
        let credentials = self.credentials.get_or_init(|| {
            let mut places = Vec::from_iter(credentials::find(self.text).into_iter().map(|it| it.value));
            places.sort_by_key(|place| place.end);
            places
        });
        let next = credentials.partition_point(|credential| credential.end <= place.start);
        credentials.get(next).is_none_or(|credential| place.end <= credential.start)
    }

    /// The keys of a set that it publishes.
    pub fn keys_of<const N: usize>(&self, set: &KeySet<N>) -> Vec<&'a [u8; N]> {
        let windows = self.text.as_bytes().array_windows().enumerate();
        windows.filter(|(at, key)| set.contains(key) && self.publishes(&(*at..at + N))).map(|(_, key)| key).collect()
    }

    /// Whether a place is a word that names an image or an object, as in `wordpress:6`, `shop_wordpress` or `wordpress.1`.
    pub fn is_name(&self, place: &Range<usize>) -> bool {
        let (before, after) = (&self.text[..place.start], &self.text[place.end..]);
        let is_introduced = ["_", "/", "image: ", "--name "].iter().any(|start| before.ends_with(start));
        let is_continued = after.starts_with([':', '_', '.', '/']);
        self.text[place.clone()].chars().all(|c| c.is_lowercase() || c == '_') && (is_introduced || is_continued)
    }
}
