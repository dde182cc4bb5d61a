//! Lets a tick skip the tasks that still fit nowhere.
//!
//! SwarmKit filters every pending task against every node in each tick. Here, a group that no node accepts is *parked*
//! in its [`Class`], which rechecks only the nodes that have changed. Ticks pass over the group until the tally of
//! outcomes for its size changes, because until then it would get neither a node nor another error message.
//!
//! Under a blocking order, the waiting groups are *held* instead: they are parked in order, and without a class.

use super::class::{Class, Tally, as_size};
use super::filter::Pipeline;
use super::mirror::Mirror;
use super::natural::natural_cmp;
use super::order::QueueRank;
use super::size_index::{Coverage, Entry, Size};
use super::ties::{GROUP, Ties};
use crate::swarm::object::{ServiceKey, Task, TaskError, TaskKey};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The tasks from which a group is parked even in a [`Traversal::SmallMap`]. So large a group nearly always enters the
/// map first, and the others then have the same chances of each order with it and without it.
pub(super) const LARGE_GROUP: usize = 100;

/// Identifies a task group. Groups are ordered by rank, and then naturally: by service name, then by age.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct GroupKey {
    /// `None` without a queue order.
    rank: Option<QueueRank>,
    name: Arc<str>,
    pub(super) service: ServiceKey,
    pub(super) spec_version: u64,
}

impl GroupKey {
    pub(super) fn new(task: &Task, rank: Option<QueueRank>) -> Self {
        Self { rank, name: task.service_name.clone(), service: task.service, spec_version: task.spec_version }
    }

    fn id(&self) -> GroupId {
        (self.service, self.spec_version, self.rank)
    }
}

impl Ord for GroupKey {
    fn cmp(&self, other: &Self) -> Ordering {
        (self.rank.cmp(&other.rank))
            .then_with(|| natural_cmp(&self.name, &other.name))
            .then_with(|| (self.service, self.spec_version).cmp(&(other.service, other.spec_version)))
    }
}

impl PartialOrd for GroupKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Tasks with the same service, spec version and rank.
#[derive(Clone, Debug)]
pub(super) struct TaskGroup {
    pub(super) key: GroupKey,
    pub(super) tasks: Vec<TaskKey>,
}

type ClassId = u64;
type GroupId = (ServiceKey, u64, Option<QueueRank>);

/// The finding that no node accepts a task.
pub(super) struct Rejection {
    class: ClassId,
    size: Size,
    tally: Tally,
    pub(super) error: TaskError,
}

/// The classes of the tasks that fit nowhere, with their parked groups.
#[derive(Clone, Debug, Default)]
pub(super) struct Queue {
    classes: BTreeMap<ClassId, Class>,
    /// A held group has no class.
    parked: BTreeMap<GroupId, (Option<ClassId>, Arc<Entry>)>,
    held: BTreeSet<GroupKey>,
    /// Earlier models draw an order for every task of a small map in each tick.
    pub(super) visits_large_groups: bool,
    /// Filters every task against every node, as SwarmKit does.
    #[cfg(test)]
    pub(super) is_disabled: bool,
}

/// The order in which a tick visits groups.
enum Traversal {
    /// By key. It has the last group visited.
    Sorted(Option<GroupKey>),
    /// As given. A Go map of up to [`GROUP`] entries favours its order of insertion, so only a
    /// [`LARGE_GROUP`] is parked.
    SmallMap,
    /// Uniformly at random, like a larger Go map.
    Random,
}

/// The parked groups of one class that need a visit.
struct Due {
    class: ClassId,
    count: usize,
}

/// The progress of one tick.
pub(super) struct Tick {
    traversal: Traversal,
    /// The groups that were not parked.
    unparked: VecDeque<TaskGroup>,
    /// By the key of the first such group.
    due: BTreeMap<GroupKey, Due>,
    /// Parked tasks whose error message became outdated after their turn. The next tick visits them.
    missed: Vec<TaskKey>,
    /// The groups to park when the tick ends.
    pub(super) rejected: Vec<(TaskGroup, Rejection)>,
}

impl Tick {
    fn add_due(&mut self, id: ClassId, class: &Class) {
        let matches = class.parked.matches(&|min, max| class.needs_visit(min, max));
        if let Some(first) = matches.first {
            self.due.insert(first.group.key.clone(), Due { class: id, count: matches.count });
        }
    }
}

impl Queue {
    pub(super) fn has_parked(&self) -> bool {
        !self.parked.is_empty()
    }

    pub(super) fn parked_tasks(&self) -> impl Iterator<Item = TaskKey> {
        self.parked.values().flat_map(|(_, entry)| entry.group.tasks.iter().copied())
    }

    pub(super) fn is_parked(&self, task: TaskKey) -> bool {
        self.parked_tasks().any(|parked| parked == task)
    }

    /// Returns the parked tasks of some spec versions of a service to `unassigned`.
    pub(super) fn unpark(&mut self, service: ServiceKey, versions: RangeInclusive<u64>, unassigned: &mut Vec<TaskKey>) {
        let start: GroupId = (service, *versions.start(), None);
        let ids = self.parked.range(start..).map(|(id, _)| *id);
        let ids: Vec<_> =
            ids.take_while(|(other, version, _)| *other == service && versions.contains(version)).collect();
        for id in ids {
            unassigned.extend(self.take(id).tasks);
        }
    }

    pub(super) fn unpark_all(&mut self, unassigned: &mut Vec<TaskKey>) {
        while let Some(id) = self.parked.keys().next().copied() {
            unassigned.extend(self.take(id).tasks);
        }
    }

    /// Whether a rejected group is parked.
    pub(super) fn parks(&self, tick: &Tick, group: &TaskGroup) -> bool {
        !matches!(tick.traversal, Traversal::SmallMap) || self.is_large(group)
    }

    fn is_large(&self, group: &TaskGroup) -> bool {
        !self.visits_large_groups && group.tasks.len() >= LARGE_GROUP
    }

    /// If the next tick may be a [`Traversal::SmallMap`], unparks all groups but the large ones that need no visit.
    pub(super) fn unpark_small_map(&mut self, mirror: &mut Mirror, unassigned: &mut Vec<TaskKey>) {
        if self.parked.len() > GROUP {
            return;
        }
        self.recheck(mirror);
        let stays = |class: ClassId, entry: &Entry| {
            let coverage = self.classes[&class].needs_visit(entry.size, entry.size);
            self.is_large(&entry.group) && matches!(coverage, Coverage::Nothing)
        };
        let leaving = self.parked.iter().filter(|(_, (class, entry))| !class.is_some_and(|class| stays(class, entry)));
        for id in Vec::from_iter(leaving.map(|(id, _)| *id)) {
            unassigned.extend(self.take(id).tasks);
        }
    }

    /// Brings the classes up to date with the nodes. Returns whether any node had changed.
    fn recheck(&mut self, mirror: &mut Mirror) -> bool {
        let changed = mirror.take_changed();
        for class in self.classes.values_mut() {
            changed.iter().for_each(|node| class.recheck(*node, mirror));
        }
        !changed.is_empty()
    }

    fn take(&mut self, id: GroupId) -> TaskGroup {
        let (class, entry) = self.parked.remove(&id).expect("the group is parked");
        if let Some(class) = class {
            self.classes.get_mut(&class).expect("a class outlives its parked groups").parked.remove(&entry);
        } else {
            self.held.remove(&entry.group.key);
        }
        entry.group.clone()
    }

    /// Holds a group, together with the tasks that are already held under its key.
    pub(super) fn hold(&mut self, mut group: TaskGroup) {
        if self.held.contains(&group.key) {
            group.tasks.extend(self.take(group.key.id()).tasks);
        }
        self.held.insert(group.key.clone());
        self.parked.insert(group.key.id(), (None, Arc::new(Entry::new(group, Size::default()))));
    }

    pub(super) fn take_first_held(&mut self) -> Option<TaskGroup> {
        let id = self.held.first()?.id();
        Some(self.take(id))
    }

    /// Only [`Self::next_group`] keeps the classes up to date, so a tick that does not call it must drop them. No group
    /// may be parked in one.
    pub(super) fn forget_classes(&mut self) {
        self.classes.clear();
    }

    /// Starts a tick that visits `groups`, and the parked groups that need it.
    pub(super) fn start_tick(&self, groups: Vec<TaskGroup>, is_sorted: bool) -> Tick {
        let traversal = if is_sorted {
            Traversal::Sorted(None)
        } else if groups.len() + self.parked.len() <= GROUP {
            Traversal::SmallMap
        } else {
            Traversal::Random
        };
        Tick { traversal, unparked: groups.into(), due: BTreeMap::new(), missed: Vec::new(), rejected: Vec::new() }
    }

    /// Brings the classes up to date with the nodes, and returns the next group to visit.
    pub(super) fn next_group(&mut self, tick: &mut Tick, mirror: &mut Mirror, ties: &mut Ties) -> Option<TaskGroup> {
        if self.recheck(mirror) {
            tick.due.clear();
            for (id, class) in &self.classes {
                tick.add_due(*id, class);
            }
        }
        match (&tick.traversal, ties) {
            (Traversal::Sorted(_), _) => self.next_sorted(tick),
            (Traversal::Random, Ties::Shuffled(stream)) => {
                let total = tick.unparked.len() + tick.due.values().map(|due| due.count).sum::<usize>();
                if total == 0 {
                    return None;
                }
                self.take_nth(tick, stream.below(total as u64) as usize)
            }
            _ => tick.unparked.pop_front(),
        }
    }

    fn next_sorted(&mut self, tick: &mut Tick) -> Option<TaskGroup> {
        loop {
            let group = match tick.due.keys().next().cloned() {
                Some(first) if tick.unparked.front().is_none_or(|group| first < group.key) => {
                    self.take_due(tick, &first, first.id())
                }
                _ => tick.unparked.pop_front()?,
            };
            if matches!(&tick.traversal, Traversal::Sorted(Some(last)) if group.key < *last) {
                tick.missed.extend(group.tasks);
            } else {
                tick.traversal = Traversal::Sorted(Some(group.key.clone()));
                return Some(group);
            }
        }
    }

    /// Takes one of the groups that remain to be visited, counting the parked ones first.
    fn take_nth(&mut self, tick: &mut Tick, mut index: usize) -> Option<TaskGroup> {
        let mut chosen = None;
        for (first, due) in &tick.due {
            if index < due.count {
                let class = &self.classes[&due.class];
                let entry = class.parked.nth_match(&|min, max| class.needs_visit(min, max), index);
                chosen = Some((first.clone(), entry.expect("the matches were counted").group.key.id()));
                break;
            }
            index -= due.count;
        }
        match chosen {
            Some((first, id)) => Some(self.take_due(tick, &first, id)),
            None => tick.unparked.swap_remove_back(index),
        }
    }

    /// Takes a group of the class that [`Tick::due`] lists under `first`.
    fn take_due(&mut self, tick: &mut Tick, first: &GroupKey, id: GroupId) -> TaskGroup {
        let group = self.take(id);
        if let Some(due) = tick.due.remove(first) {
            tick.add_due(due.class, &self.classes[&due.class]);
        }
        group
    }

    /// The rejection of a task, if its class is known and no node accepts it.
    pub(super) fn rejection(&mut self, task: &Task) -> Option<Rejection> {
        let (id, class) = self.classes.iter_mut().find(|(_, class)| class.pipeline.applies_to(task))?;
        let size = as_size(task.spec.reserved);
        let tally = class.tally(size);
        Some(Rejection { class: *id, size, tally, error: class.reject(tally)? })
    }

    /// Returns the rejection of a task that no node has accepted, and creates its class if necessary.
    pub(super) fn reject(&mut self, task: &Task, pipeline: Pipeline, mirror: &Mirror) -> Option<Rejection> {
        #[cfg(test)]
        if self.is_disabled {
            return None;
        }
        if !self.classes.values().any(|class| class.pipeline.applies_to(task)) {
            let id = self.classes.last_key_value().map_or(0, |(id, _)| id + 1);
            self.classes.insert(id, Class::new(pipeline, mirror));
        }
        self.rejection(task)
    }

    /// Parks the rejected groups, and forgets the classes without tasks. A group whose message is already outdated
    /// returns to `unassigned`.
    pub(super) fn end_tick(&mut self, mut tick: Tick, unassigned: &mut Vec<TaskKey>) {
        // A small map visits no parked group, so its placements may have outdated their messages.
        while let Some(first) = tick.due.keys().next().cloned() {
            unassigned.extend(self.take_due(&mut tick, &first, first.id()).tasks);
        }
        unassigned.extend(tick.missed);
        for (group, Rejection { class: id, size, tally, .. }) in tick.rejected {
            let is_new = !self.parked.contains_key(&group.key.id());
            match self.classes.get_mut(&id) {
                Some(class) if is_new && class.tally(size) == tally => {
                    let entry = Arc::new(Entry::new(group, size));
                    class.parked.insert(&entry);
                    self.parked.insert(entry.group.key.id(), (Some(id), entry));
                }
                _ => unassigned.extend(group.tasks),
            }
        }
        self.classes.retain(|_, class| class.end_tick());
    }
}
