//! A bounded cache for pure functions.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::collections::BTreeMap;

/// Maximum number of cached results.
const CAPACITY: usize = 256;
/// Maximum length of a text whose parse result is cached, in bytes.
pub(crate) const MAX_TEXT_BYTES: usize = 1024;

/// Recent results of a function that depends on nothing but its key, so a hit cannot change a run.
///
/// It is meant for a `thread_local!`: the runs of a sweep then share work without sharing a lock.
pub(crate) struct Memo<K, V>(RefCell<BTreeMap<K, V>>);

impl<K: Ord, V: Clone> Memo<K, V> {
    pub(crate) const fn new() -> Self {
        Self(RefCell::new(BTreeMap::new()))
    }

    pub(crate) fn get<Q>(&self, key: &Q, compute: impl FnOnce() -> V) -> V
    where
        Q: Ord + ToOwned<Owned = K> + ?Sized,
        K: Borrow<Q>,
    {
        if let Some(cached) = self.0.borrow().get(key) {
            return cached.clone();
        }
        let value = compute();
        let mut cached = self.0.borrow_mut();
        if cached.len() == CAPACITY {
            cached.clear();
        }
        cached.insert(key.to_owned(), value.clone());
        value
    }
}

impl<V: Clone> Memo<String, V> {
    /// Caches the result of parsing `text`. Long texts are not cached, which bounds the memory use.
    pub(crate) fn parsed(&self, text: &str, parse: impl FnOnce() -> V) -> V {
        if text.len() <= MAX_TEXT_BYTES { self.get(text, parse) } else { parse() }
    }
}
