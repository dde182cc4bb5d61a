//! The simple queue. It is cheaper to create than the [wheel](super::Wheel), and is its reference in tests.

use super::queue::{Entry, EventQueue};
use super::time::Time;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

#[derive(Clone, Default, Debug)]
pub struct Heap(BinaryHeap<Reverse<Entry>>);

impl EventQueue for Heap {
    #[inline(never)]
    fn push(&mut self, entry: Entry) {
        self.0.push(Reverse(entry));
    }

    #[inline(never)]
    fn pop(&mut self) -> Option<Entry> {
        self.0.pop().map(|first| first.0)
    }

    #[inline]
    fn peek(&mut self) -> Option<Time> {
        self.0.peek().map(|first| first.0.at)
    }

    fn each(&self, mut visit: impl FnMut(Entry)) {
        self.0.iter().for_each(|entry| visit(entry.0));
    }

    #[inline]
    fn len(&self) -> usize {
        self.0.len()
    }

    fn weight(&self) -> usize {
        self.0.len() * size_of::<Entry>()
    }
}
