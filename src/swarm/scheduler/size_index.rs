//! An index of parked groups by their CPU and memory reservations.
//!
//! It is a treap in Z-order, so a subtree holds groups of similar size. Each subtree knows its bounding box, which lets
//! a search accept or reject it as a whole. Copies share their subtrees.

use super::queue::{GroupKey, TaskGroup};
use crate::engine::Seed;
use crate::swarm::store::Key;
use std::cmp::Ordering;
use std::sync::Arc;

/// Nanocores and bytes.
pub(super) type Size = [i64; 2];

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) group: TaskGroup,
    pub(super) size: Size,
    /// The interleaved bits of `size`.
    z_value: u128,
    /// A hash that keeps the treap balanced. No result depends on it.
    priority: u64,
}

impl Entry {
    pub(super) fn new(group: TaskGroup, size: Size) -> Self {
        let bits = |at: u32| (((size[0] >> at) & 1) * 2 + ((size[1] >> at) & 1)) as u128;
        let z_value = (0..i64::BITS).rev().fold(0, |value, at| (value << 2) | bits(at));
        let task = group.tasks.first().map_or(0, |task| task.index() as u64);
        Self { group, size, z_value, priority: Seed(0).key("scheduler.index", &()).at(task) }
    }

    fn position(&self) -> (u128, &GroupKey) {
        (self.z_value, &self.group.key)
    }
}

/// Which of the sizes in a bounding box a search wants.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Coverage {
    Nothing,
    Unknown,
    All,
}

type Link = Option<Arc<Node>>;

#[derive(Debug)]
struct Node {
    entry: Arc<Entry>,
    left: Link,
    right: Link,
    len: usize,
    min: Size,
    max: Size,
    /// The entry of the subtree that is first in the queue.
    first: Arc<Entry>,
}

fn node(entry: &Arc<Entry>, left: Link, right: Link) -> Arc<Node> {
    let mut len = 1;
    let mut min = entry.size;
    let mut max = entry.size;
    let mut first = entry;
    for child in left.iter().chain(&right) {
        len += child.len;
        min = [min[0].min(child.min[0]), min[1].min(child.min[1])];
        max = [max[0].max(child.max[0]), max[1].max(child.max[1])];
        if child.first.group.key < first.group.key {
            first = &child.first;
        }
    }
    let first = first.clone();
    Arc::new(Node { entry: entry.clone(), left, right, len, min, max, first })
}

fn insert(link: &Link, entry: &Arc<Entry>) -> Arc<Node> {
    let Some(root) = link else { return node(entry, None, None) };
    if entry.position() < root.entry.position() {
        let left = insert(&root.left, entry);
        if left.entry.priority <= root.entry.priority {
            return node(&root.entry, Some(left), root.right.clone());
        }
        node(&left.entry, left.left.clone(), Some(node(&root.entry, left.right.clone(), root.right.clone())))
    } else {
        let right = insert(&root.right, entry);
        if right.entry.priority <= root.entry.priority {
            return node(&root.entry, root.left.clone(), Some(right));
        }
        node(&right.entry, Some(node(&root.entry, root.left.clone(), right.left.clone())), right.right.clone())
    }
}

fn remove(link: &Link, entry: &Entry) -> Link {
    let root = link.as_ref()?;
    match entry.position().cmp(&root.entry.position()) {
        Ordering::Less => Some(node(&root.entry, remove(&root.left, entry), root.right.clone())),
        Ordering::Greater => Some(node(&root.entry, root.left.clone(), remove(&root.right, entry))),
        Ordering::Equal => merge(&root.left, &root.right),
    }
}

/// Joins two treaps. All of `left` precedes all of `right`.
fn merge(left: &Link, right: &Link) -> Link {
    match (left, right) {
        (None, other) | (other, None) => other.clone(),
        (Some(a), Some(b)) if a.entry.priority > b.entry.priority => {
            Some(node(&a.entry, a.left.clone(), merge(&a.right, right)))
        }
        (_, Some(b)) => Some(node(&b.entry, merge(left, &b.left), b.right.clone())),
    }
}

/// Classifies the box between a smallest and a largest size. It must decide a box of one size.
pub(super) type Query<'a> = &'a dyn Fn(Size, Size) -> Coverage;

/// The entries that a query accepts.
#[derive(Default)]
pub(super) struct Matches<'a> {
    pub(super) count: usize,
    /// The one that is first in the queue.
    pub(super) first: Option<&'a Arc<Entry>>,
}

impl<'a> Matches<'a> {
    fn add(&mut self, count: usize, first: &'a Arc<Entry>) {
        self.count += count;
        if self.first.is_none_or(|other| first.group.key < other.group.key) {
            self.first = Some(first);
        }
    }

    fn search(&mut self, link: &'a Link, query: Query<'_>) {
        let Some(root) = link else { return };
        match query(root.min, root.max) {
            Coverage::Nothing => {}
            Coverage::All => self.add(root.len, &root.first),
            Coverage::Unknown => {
                if query(root.entry.size, root.entry.size) == Coverage::All {
                    self.add(1, &root.entry);
                }
                self.search(&root.left, query);
                self.search(&root.right, query);
            }
        }
    }
}

/// Returns the match that follows `skip` others, or else subtracts the number of matches from `skip`.
fn nth<'a>(link: &'a Link, query: Query<'_>, skip: &mut usize) -> Option<&'a Arc<Entry>> {
    let root = link.as_ref()?;
    match query(root.min, root.max) {
        Coverage::Nothing => return None,
        Coverage::All if root.len <= *skip => {
            *skip -= root.len;
            return None;
        }
        Coverage::All | Coverage::Unknown => {}
    }
    if let Some(entry) = nth(&root.left, query, skip) {
        return Some(entry);
    }
    if query(root.entry.size, root.entry.size) == Coverage::All {
        if *skip == 0 {
            return Some(&root.entry);
        }
        *skip -= 1;
    }
    nth(&root.right, query, skip)
}

#[derive(Clone, Debug, Default)]
pub(super) struct SizeIndex(Link);

impl SizeIndex {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    pub(super) fn insert(&mut self, entry: &Arc<Entry>) {
        self.0 = Some(insert(&self.0, entry));
    }

    pub(super) fn remove(&mut self, entry: &Entry) {
        self.0 = remove(&self.0, entry);
    }

    pub(super) fn matches(&self, query: Query<'_>) -> Matches<'_> {
        let mut matches = Matches::default();
        matches.search(&self.0, query);
        matches
    }

    /// The match with this index in Z-order.
    pub(super) fn nth_match(&self, query: Query<'_>, mut index: usize) -> Option<&Arc<Entry>> {
        nth(&self.0, query, &mut index)
    }
}
