//! A broadcast queue. Each message is sent a limited number of times, the least-sent first and, among those, the
//! newest.
//!
//! This is memberlist's `TransmitLimitedQueue`. A message replaces any older one with the same key.

use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Broadcasts of type `T`, keyed by `S`.
#[derive(Clone, Debug)]
pub(super) struct Queue<S, T> {
    /// Ordered by transmit count, then newest first.
    waiting: BTreeMap<Place, (S, T)>,
    places: BTreeMap<S, Place>,
    pushed: u64,
}

type Place = (u32, Reverse<u64>);

impl<S, T> Default for Queue<S, T> {
    fn default() -> Self {
        Queue { waiting: BTreeMap::new(), places: BTreeMap::new(), pushed: 0 }
    }
}

impl<S, T> Queue<S, T> {
    pub(super) fn len(&self) -> usize {
        self.waiting.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }
}

impl<S: Ord + Clone, T: Clone> Queue<S, T> {
    /// Queues a message, replacing any with the same key.
    pub(super) fn push(&mut self, subject: S, news: T) {
        self.pushed += 1;
        let place = (0, Reverse(self.pushed));
        if let Some(old) = self.places.insert(subject.clone(), place) {
            self.waiting.remove(&old);
        }
        self.waiting.insert(place, (subject, news));
    }

    /// Appends up to `room` messages to `told`. A message is dropped after `limit` transmissions.
    pub(super) fn take(&mut self, room: usize, limit: u32, told: &mut Vec<T>) {
        let places: Vec<Place> = self.waiting.keys().copied().take(room).collect();
        for place in places {
            let (subject, news) = self.waiting.remove(&place).expect("it was just there");
            told.push(news.clone());
            if place.0 + 1 < limit {
                let next = (place.0 + 1, place.1);
                self.places.insert(subject.clone(), next);
                self.waiting.insert(next, (subject, news));
            } else {
                self.places.remove(&subject);
            }
        }
    }

    pub(super) fn clear(&mut self) {
        *self = Queue { pushed: self.pushed, ..Queue::default() };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_told_first_then_the_newest() {
        let mut queue = Queue::default();
        let take = |queue: &mut Queue<char, u32>| {
            let mut told = Vec::new();
            queue.take(2, 2, &mut told);
            told
        };
        queue.push('a', 1);
        queue.push('b', 2);
        queue.push('c', 3);
        assert_eq!(take(&mut queue), [3, 2]);
        queue.push('c', 4);
        assert_eq!(take(&mut queue), [4, 1]);
        assert_eq!(take(&mut queue), [4, 2]);
        assert_eq!(take(&mut queue), [1]);
        assert!(queue.is_empty() && queue.places.is_empty());
    }
}
