//! What a forced cluster lacks, and the former managers still hold. They erase their logs once they reach it.

use crate::i18n::{Text, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::finding::{Finding, some_of, some_texts};
use crate::raft::{EntryKind, Index};
use crate::shell::quote;
use crate::swarm::manager::RaftDisk;
use crate::swarm::object::{FileKey, NetworkKey, ServiceKey};
use crate::swarm::store::{Change, ChangeReason, LineageId, ProposalKind, State};
use crate::swarm::world::{DaemonState, Host};
use std::collections::BTreeMap;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Service(ServiceKey),
    Network(NetworkKey),
    File(FileKey),
}

/// An object that a user has created or changed, and the index from which a log has it.
#[derive(Clone)]
struct Written {
    change: Change,
    index: Index,
}

impl Written {
    /// The object's kind in Docker's commands, and its name.
    fn reference(&self) -> Option<(&'static str, &str)> {
        match &self.change {
            Change::Service(service) => Some(("service", service.name())),
            Change::Network(network) => Some(("network", network.name())),
            Change::File(file) => Some((file.kind.noun(), file.name())),
            _ => None,
        }
    }

    /// Names what a store lacks of the object. One that the user has created again is not missing.
    fn missing_from(&self, state: &State) -> Option<Text> {
        match &self.change {
            Change::Service(old) => match state.services.values().find(|new| new.name() == old.name()) {
                None => Some(t!(entry_service, name = old.name())),
                Some(new) if new.id == old.id && new.spec.api != old.spec.api => {
                    Some(t!(forced_update_of, name = old.name()))
                }
                Some(_) => None,
            },
            Change::Network(old) => {
                let is_missing = state.networks.values().all(|new| new.name() != old.name());
                is_missing.then(|| t!(entry_network, name = old.name()))
            }
            Change::File(old) => {
                let is_missing = state.files_of(old.kind).all(|new| new.name() != old.name());
                is_missing.then(|| t!(entry_file, kind = old.kind.noun(), name = old.name()))
            }
            _ => None,
        }
    }
}

/// The objects that the committed entries after `shared` leave in a manager's log.
fn written_after(cx: &Context<'_>, disk: &RaftDisk, shared: Index) -> BTreeMap<Key, Written> {
    let mut changes: Vec<(Index, Change)> = Vec::new();
    let mut first = shared + 1;
    if let Some(snapshot) = disk.stored.snapshot.as_ref().filter(|snapshot| snapshot.index > shared) {
        let state = &snapshot.data;
        let services = state.services.values().map(|it| (it.meta.version, Change::Service(it.clone())));
        let networks = state.networks.values().map(|it| (it.meta.version, Change::Network(it.clone())));
        let files = state.files.values().map(|it| (it.meta.version, Change::File(it.clone())));
        let later = services.chain(networks).chain(files).filter(|(version, _)| *version >= shared);
        changes.extend(later.map(|(_, change)| (snapshot.index, change)));
        first = snapshot.index + 1;
    }
    // The commit index on a disk lags, so the other managers decide what is committed.
    let lineage = &cx.world.env.lineages[disk.lineage.0 as usize];
    for entry in disk.stored.log.iter_from(first).take_while(|entry| lineage.term_at(entry.index) == Some(entry.term)) {
        let EntryKind::Normal(proposal) = &entry.kind else { continue };
        let ProposalKind::Changes(proposed) = &proposal.kind;
        let requested = proposed.iter().filter(|(_, reason)| matches!(reason, ChangeReason::Request));
        changes.extend(requested.map(|(change, _)| (entry.index, change.clone())));
    }
    let mut objects = BTreeMap::new();
    for (index, change) in changes {
        match &change {
            Change::Service(service) => objects.insert(Key::Service(service.key), Written { change, index }),
            Change::Network(network) => objects.insert(Key::Network(network.key), Written { change, index }),
            Change::File(file) => objects.insert(Key::File(file.key), Written { change, index }),
            Change::RemoveService(key) => objects.remove(&Key::Service(*key)),
            Change::RemoveNetwork(key) => objects.remove(&Key::Network(*key)),
            Change::RemoveFile(key) => objects.remove(&Key::File(*key)),
            _ => None,
        };
    }
    objects
}

/// Committed objects that one store lacks, and the managers whose logs have them.
pub(in crate::observe::why) struct Lacking<'a> {
    objects: Vec<(Written, Text)>,
    holders: Vec<&'a Host>,
    /// All hosts with a log of the holders' lineage.
    group: Vec<&'a Host>,
}

impl<'a> Lacking<'a> {
    /// What the newest forced cluster lacks.
    pub(in crate::observe::why) fn of_forced_cluster(cx: &Context<'a>) -> Option<Self> {
        let disks = cx.hosts().flat_map(|host| &host.disk.raft);
        let lineages = disks.map(|disk| (disk.lineage, &cx.world.env.lineages[disk.lineage.0 as usize]));
        let (forced, lineage) = lineages.filter(|(_, it)| it.parent.is_some()).max_by_key(|(id, _)| *id)?;
        let state = lineage.latest()?;
        cx.world.ancestors(forced).find_map(|(ancestor, shared)| Self::of(cx, state, ancestor, shared))
    }

    fn of(cx: &Context<'a>, state: &State, lineage: LineageId, shared: Index) -> Option<Self> {
        let logs = cx.hosts().filter_map(|host| Some((host, host.disk.raft.as_ref()?)));
        let logs = Vec::from_iter(logs.filter(|(_, disk)| disk.lineage == lineage));
        let (mut objects, mut holders) = (BTreeMap::new(), Vec::new());
        for (host, disk) in &logs {
            let written = written_after(cx, disk, shared).into_iter();
            let mut missing = written.filter_map(|(key, it)| Some((key, (it.missing_from(state)?, it)))).peekable();
            if missing.peek().is_some() {
                holders.push(*host);
                objects.extend(missing);
            }
        }
        let objects = Vec::from_iter(objects.into_values().map(|(name, written)| (written, name)));
        let group = logs.into_iter().map(|(host, _)| host).collect();
        (!objects.is_empty()).then_some(Self { objects, holders, group })
    }

    pub(in crate::observe::why) fn objects(&self) -> Text {
        some_texts(&Vec::from_iter(self.objects.iter().map(|(_, name)| name.clone())))
    }

    pub(in crate::observe::why) fn holders(&self) -> Text {
        some_of(self.holders.iter().map(|host| &host.name))
    }

    fn object_named(&self, name: &str) -> Option<&Written> {
        self.objects.iter().map(|(object, _)| object).find(|object| object.reference().is_some_and(|it| it.1 == name))
    }

    /// The line that starts the old managers apart from the new cluster, and prints an object. `None` if only an
    /// unlock key, or a log that no single manager knows to be committed, would give access to it.
    fn rescue(&self, object: &Written) -> Option<String> {
        let disk = |host: &'a Host| host.disk.raft.as_ref();
        let best = *self.holders.iter().rev().max_by_key(|host| disk(host).map(|disk| disk.stored.commit()))?;
        let stored = &disk(best)?.stored;
        let (kind, name) = object.reference()?;
        let inspect = format!("ssh {} docker {kind} inspect {}", best.name, quote(name));
        if self.group.iter().any(|host| host.manager.as_ref().is_some_and(|manager| manager.leads())) {
            return Some(inspect);
        }
        let has_majority = self.group.len() > stored.voters_at_commit().len() / 2;
        let hosts = if has_majority { &self.group[..] } else { &[best] };
        let would_lose_some = !has_majority && self.objects.iter().any(|(it, _)| it.index > stored.commit());
        if would_lose_some || hosts.iter().any(|host| host.disk.credentials.is_some_and(|it| it.keys.is_locked())) {
            return None;
        }
        let command = |verb: &str, is_wanted: fn(&Host) -> bool| {
            let names = Vec::from_iter(hosts.iter().filter(|host| is_wanted(host)).map(|host| &*host.name));
            (!names.is_empty()).then(|| format!("{verb} {}", names.join(" ")))
        };
        let steps = [
            command("partition", |_| true),
            command("resume", Host::is_paused),
            command("boot", |host| host.daemon != DaemonState::Running),
            Some("wait 2m".to_owned()),
            (!has_majority).then(|| format!("ssh {} docker swarm init --force-new-cluster", best.name)),
            Some(inspect),
        ];
        Some(Vec::from_iter(steps.into_iter().flatten()).join("; "))
    }

    fn statement(&self) -> Text {
        t!(cause_forced_cluster_lacks, objects = self.objects(), nodes = self.holders())
    }

    /// How to get an object back, and the line for it.
    fn advice(&self, object: &Written) -> (Advice, Option<String>) {
        match self.rescue(object) {
            Some(line) => (Advice::command(t!(next_rescue)), Some(line)),
            None => (Advice::outside(t!(next_back_up_logs, nodes = self.holders())), None),
        }
    }
}

/// What every answer about the cluster adds. No trial may take its command for a repair, so it is not a finding.
pub(in crate::observe::why) fn remark(cx: &Context<'_>) -> Vec<Line> {
    let Some(lacking) = Lacking::of_forced_cluster(cx) else { return Vec::new() };
    let (advice, line) = lacking.advice(&lacking.objects[0].0);
    [Line::Note(lacking.statement()), Line::Detail(advice.text)].into_iter().chain(line.map(Line::Command)).collect()
}

/// Explains an object that only the former managers have.
pub(in crate::observe::why) fn missing_object(cx: &Context<'_>, name: &str) -> Option<Finding> {
    let lacking = Lacking::of_forced_cluster(cx)?;
    let (advice, line) = lacking.advice(lacking.object_named(name)?);
    Some(Finding::error(lacking.statement()).advise(advice).run(line))
}
