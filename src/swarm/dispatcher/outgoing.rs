//! Messages that the dispatcher pushes during a session. Assignment changes are debounced and carry the secrets and
//! configs that they need. Certificate and manager list changes are sent immediately.
//!
//! Source: control-plane.md §7.5, §7.7.

use super::protocol::{CertificateUpdate, ToAgent};
use super::{ASSIGNMENT_WAIT, Dispatcher, managers};
use crate::engine::Time;
use crate::swarm::ca::IssuanceState;
use crate::swarm::component::{LeaderTimer, Outbox};
use crate::swarm::object::{Node, NodeKey, Task, TaskKey, TaskState};
use crate::swarm::store::State;
use std::sync::Arc;

impl Dispatcher {
    /// Sends the node's pending assignment changes once the debounce delay has elapsed.
    pub(super) fn assignments_due(&mut self, node: NodeKey, state: &State, now: Time, out: &mut Outbox) {
        let Some(session) = self.sessions.get_mut(&node) else { return };
        session.assignments_scheduled = false;
        if session.pending.is_empty() && session.released_files.is_empty() {
            return;
        }
        if session.assignments_due > now {
            session.assignments_scheduled = true;
            out.set_timer(session.assignments_due, LeaderTimer::Assignments(node));
            return;
        }
        let mut tasks = Vec::new();
        let mut removed = Vec::new();
        let mut files = Vec::new();
        for (key, task) in std::mem::take(&mut session.pending) {
            match task {
                Some(task) => {
                    session.dependencies.add(&task, state, &mut files);
                    tasks.push(task);
                }
                None => removed.push(key),
            }
        }
        let mut removed_files = std::mem::take(&mut session.released_files);
        // A file released by one task may be needed by a new one.
        removed_files.retain(|key| !files.iter().any(|file| file.key == *key));
        session.sequence += 1;
        let (route, id, sequence) = (session.route, session.id, session.sequence);
        let message =
            ToAgent::Assignments { session: id, sequence, complete: false, tasks, removed, files, gone: removed_files };
        self.outgoing.push((route, message));
    }

    /// Queues a task update for the node, or a removal if `task` is `None`.
    pub(super) fn assign(&mut self, node: NodeKey, key: TaskKey, task: Option<Arc<Task>>, now: Time, out: &mut Outbox) {
        let Some(session) = self.sessions.get_mut(&node) else { return };
        if session.id == 0 || self.registering.contains(&node) || self.registered.contains(&node) {
            // The complete assignment set sent after registration will include it.
            return;
        }
        session.pending.insert(key, task);
        session.assignments_due = now + ASSIGNMENT_WAIT;
        if !session.assignments_scheduled {
            session.assignments_scheduled = true;
            out.set_timer(session.assignments_due, LeaderTimer::Assignments(node));
        }
    }

    /// Releases the secrets and configs of a task that terminated or was deleted.
    pub(super) fn release(&mut self, old: Option<&Task>, new: Option<&Task>, now: Time, out: &mut Outbox) {
        let live = |task: Option<&Task>| task.is_some_and(|task| task.status.state <= TaskState::Running);
        let Some(old) = old.filter(|old| !old.spec.uses.files.is_empty()) else { return };
        if !live(Some(old)) || live(new) {
            return;
        }
        let Some(node) = old.node else { return };
        let Some(session) = self.sessions.get_mut(&node) else { return };
        session.released_files.extend(session.dependencies.release(old.key));
        if !session.released_files.is_empty() && !session.assignments_scheduled {
            session.assignments_scheduled = true;
            session.assignments_due = now + ASSIGNMENT_WAIT;
            out.set_timer(session.assignments_due, LeaderTimer::Assignments(node));
        }
    }

    /// Sends the node's certificate status, if it has a session.
    pub(super) fn send_certificate_update(&mut self, node: &Node) {
        let update = self.certificate_update(node);
        if self.registering.contains(&node.key) || self.registered.contains(&node.key) {
            // The registration response will include it.
            return;
        }
        if let Some(session) = self.sessions.get(&node.key).filter(|session| session.id != 0) {
            self.outgoing.push((session.route, ToAgent::Certificate { session: session.id, certificate: update }));
        }
    }

    pub(super) fn certificate_update(&self, node: &Node) -> CertificateUpdate {
        CertificateUpdate { rotate: node.certificate.state == IssuanceState::Rotate, root: self.root }
    }

    /// The node that owns a session.
    pub fn node_of(&self, session: u64) -> Option<NodeKey> {
        self.sessions.iter().find(|(_, entry)| entry.id == session).map(|(node, _)| *node)
    }

    /// Whether the node has a session.
    pub fn hears_from(&self, node: NodeKey) -> bool {
        self.sessions.get(&node).is_some_and(|session| session.id != 0)
    }

    /// Sends the manager list to all agents after a Raft membership change.
    pub fn members_changed(&mut self, state: &State) {
        for session in self.sessions.values().filter(|session| session.id != 0) {
            self.outgoing.push((session.route, ToAgent::Managers { session: session.id, managers: managers(state) }));
        }
    }
}
