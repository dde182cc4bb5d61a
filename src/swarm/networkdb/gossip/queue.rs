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
    queued: BTreeMap<Priority, (S, T)>,
    priorities: BTreeMap<S, Priority>,
    pushed: u64,
}

type Priority = (u32, Reverse<u64>);

impl<S, T> Default for Queue<S, T> {
    fn default() -> Self {
        Queue { queued: BTreeMap::new(), priorities: BTreeMap::new(), pushed: 0 }
    }
}

impl<S, T> Queue<S, T> {
    pub(super) fn len(&self) -> usize {
        self.queued.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.queued.is_empty()
    }
}

impl<S: Ord + Clone, T: Clone> Queue<S, T> {
    /// Queues a message, replacing any with the same key.
    pub(super) fn push(&mut self, key: S, message: T) {
        self.pushed += 1;
        let priority = (0, Reverse(self.pushed));
        if let Some(old) = self.priorities.insert(key.clone(), priority) {
            self.queued.remove(&old);
        }
        self.queued.insert(priority, (key, message));
    }

    /// Appends up to `max` messages to `out`. A message is dropped after `limit` transmissions.
    pub(super) fn take(&mut self, max: usize, limit: u32, out: &mut Vec<T>) {
        let selected: Vec<Priority> = self.queued.keys().copied().take(max).collect();
        for priority in selected {
            let (key, message) = self.queued.remove(&priority).expect("it was just there");
            out.push(message.clone());
            if priority.0 + 1 < limit {
                let next = (priority.0 + 1, priority.1);
                self.priorities.insert(key.clone(), next);
                self.queued.insert(next, (key, message));
            } else {
                self.priorities.remove(&key);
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
    fn least_sent_then_newest_first() {
        let mut queue = Queue::default();
        let take = |queue: &mut Queue<char, u32>| {
            let mut out = Vec::new();
            queue.take(2, 2, &mut out);
            out
        };
        queue.push('a', 1);
        queue.push('b', 2);
        queue.push('c', 3);
        assert_eq!(take(&mut queue), [3, 2]);
        queue.push('c', 4);
        assert_eq!(take(&mut queue), [4, 1]);
        assert_eq!(take(&mut queue), [4, 2]);
        assert_eq!(take(&mut queue), [1]);
        assert!(queue.is_empty() && queue.priorities.is_empty());
    }
}
