//! The role manager: a leader loop that reconciles each node's certified role with its desired role.
//!
//! A promotion is written immediately. A demotion takes two passes: the first removes the node from Raft, if that is
//! safe, and a later one writes the role. A leader that is being demoted transfers leadership and leaves the rest to
//! its successor. Unfinished work is retried every 5 s and whenever a node changes.
//!
//! Source: raft-and-security.md §1.7, §3.4.

use super::context::Context;
use super::{Input, Manager, MembersView};
use crate::engine::{Duration, Time};
use crate::raft::MemberId;
use crate::swarm::component::{LeaderTimer, Outbox, Writer};
use crate::swarm::object::{NodeKey, Role};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::collections::BTreeSet;

/// Retry interval.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// How long a demoted leader waits for the leadership transfer before it removes itself.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(25);
/// A write turn held for longer than this counts as wedged, and triggers a leadership transfer.
const WEDGE_TIMEOUT: Duration = Duration::from_secs(30);
/// Minimum interval between such transfers.
const UNWEDGE_INTERVAL: Duration = Duration::from_secs(60);

/// A Raft action that a role change requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RaftAction {
    /// Remove this member from Raft.
    Remove(MemberId),
    /// Transfer leadership.
    TransferLeadership,
}

/// The role manager.
#[derive(Clone, Debug, Default)]
pub(super) struct RoleManager {
    pending: BTreeSet<NodeKey>,
    armed: bool,
    /// Deadline of a leadership transfer in progress, which suspends other work.
    transfer_deadline: Option<Time>,
    /// Nodes deleted since the last pass, which may still be Raft members.
    deleted: BTreeSet<NodeKey>,
    /// Raft members whose node has been deleted.
    orphaned_members: BTreeSet<MemberId>,
}

impl RoleManager {
    /// Scans all nodes, and marks members without a node object for removal.
    pub fn start(state: &State, now: Time, out: &mut Outbox) -> Self {
        let mut roles = Self::default();
        for node in state.nodes.values() {
            if node.spec.role != node.role {
                roles.pending.insert(node.key);
            }
        }
        let orphaned = state.members.iter().filter(|member| state.nodes.get(member.node).is_none());
        roles.orphaned_members = orphaned.map(|member| member.raft).collect();
        roles.arm(now, out);
        roles
    }

    fn arm(&mut self, now: Time, out: &mut Outbox) {
        let idle = self.pending.is_empty() && self.orphaned_members.is_empty();
        if !idle && !self.armed {
            self.armed = true;
            out.set_timer(now + RETRY_INTERVAL, LeaderTimer::Roles);
        }
    }

    /// Handles a store event. Returns whether a pass is due.
    pub fn watch(&mut self, event: &Event, now: Time, out: &mut Outbox) -> bool {
        let Event::Node { new, old } = event else { return false };
        match (new, old) {
            (Some(node), _) if node.spec.role != node.role => {
                self.pending.insert(node.key);
            }
            (Some(node), _) => {
                self.pending.remove(&node.key);
            }
            (None, Some(node)) => {
                self.pending.remove(&node.key);
                self.deleted.insert(node.key);
            }
            (None, None) => {}
        }
        self.arm(now, out);
        !self.pending.is_empty() || !self.deleted.is_empty()
    }

    /// Handles the retry timer.
    pub fn on_timer(&mut self) {
        self.armed = false;
    }

    /// Reconciles the pending nodes. Requests a write turn if a role can be written, and returns the Raft actions to
    /// take.
    fn pass(
        &mut self,
        state: &State,
        self_node: NodeKey,
        view: &MembersView,
        now: Time,
        out: &mut Outbox,
    ) -> Vec<RaftAction> {
        let deleted = std::mem::take(&mut self.deleted);
        self.orphaned_members.extend(deleted.iter().filter_map(|node| Some(state.member_of_node(*node)?.raft)));
        self.orphaned_members.retain(|member| state.members.iter().any(|entry| entry.raft == *member));
        self.arm(now, out);
        let mut steps: Vec<_> = self.orphaned_members.iter().map(|member| RaftAction::Remove(*member)).collect();
        for &key in &self.pending {
            let Some(node) = state.nodes.get(key) else { continue };
            match (node.spec.role, view.of_node(key)) {
                (Role::Worker, Some(_)) if key == self_node => steps.push(RaftAction::TransferLeadership),
                (Role::Worker, Some(member)) => steps.push(RaftAction::Remove(member)),
                (Role::Worker, None) | (Role::Manager, _) => out.turn(Writer::Roles),
            }
        }
        steps
    }

    /// Writes the roles that are ready to change.
    pub fn write(&mut self, tx: &mut Transaction) {
        for &key in &self.pending {
            let Some(node) = tx.state().nodes.get(key).cloned() else { continue };
            let left_raft = tx.state().member_of_node(key).is_none();
            if node.spec.role == node.role || (node.spec.role == Role::Worker && !left_raft) {
                continue;
            }
            let mut node = (*node).clone();
            node.role = node.spec.role;
            tx.put_node(node, ChangeReason::Role);
        }
    }
}

impl Manager {
    /// Runs one pass of the role manager.
    pub(super) fn leader_roles(&mut self, cx: &mut Context<'_>) {
        let view = self.members_view();
        let now = cx.monotonic();
        let Some(self_node) = self.state.members.iter().find(|entry| entry.raft == self.member) else { return };
        let (self_node, member, state) = (self_node.node, self.member, self.state.clone());
        let Some(roles) = self.leader.as_mut().and_then(|leader| leader.roles_mut()) else { return };
        if roles.transfer_deadline.is_some_and(|until| now < until) {
            roles.arm(now, cx.loops);
            return self.leader_drain(cx);
        }
        let transfer_timed_out = roles.transfer_deadline.take().is_some();
        let steps = roles.pass(&state, self_node, &view, now, cx.loops);
        self.leader_drain(cx);
        for step in steps {
            match step {
                RaftAction::Remove(member) => self.member_remove(member, cx),
                RaftAction::TransferLeadership if transfer_timed_out => self.member_remove(member, cx),
                RaftAction::TransferLeadership => {
                    let roles = self.leader.as_mut().and_then(|leader| leader.roles_mut());
                    if let Some(roles) = roles {
                        roles.transfer_deadline = Some(now + TRANSFER_TIMEOUT);
                    }
                    return self.transfer_leadership(cx);
                }
            }
        }
    }

    /// Transfers leadership to a random reachable member. SwarmKit's choice depends on map order.
    fn transfer_leadership(&mut self, cx: &mut Context<'_>) {
        let active: Vec<_> = self.peers.iter().filter(|(_, peer)| peer.active).map(|(member, _)| member).collect();
        if active.is_empty() {
            return;
        }
        let key = cx.seed.key("raft.transfer", &(cx.host.0, cx.boot));
        let chosen = active[usize::try_from(key.below(self.raft.term(), active.len() as u64)).expect("few")];
        self.input(Input::Transfer(chosen), cx);
    }

    /// Transfers leadership if a write has waited too long for its commit.
    pub(super) fn leader_unwedge(&mut self, cx: &mut Context<'_>) {
        let now = cx.now;
        let Some(leader) = &mut self.leader else { return };
        if leader.turn_since().is_some_and(|since| now - since > WEDGE_TIMEOUT)
            && leader.last_wedge_transfer.is_none_or(|last| now - last > UNWEDGE_INTERVAL)
        {
            leader.last_wedge_transfer = Some(now);
            self.transfer_leadership(cx);
        }
    }
}

#[cfg(test)]
mod tests {
    //! SwarmKit's role manager tests (control-plane.md §13), under their upstream names.

    use super::*;
    use crate::net::HostId;
    use crate::swarm::controlapi::new_node;
    use crate::swarm::object::{Availability, Id, Member};
    use crate::swarm::store::Change;
    use std::net::Ipv4Addr;
    use std::sync::Arc;

    /// Three managers, of which the first is the leader.
    struct Bench {
        state: State,
        roles: RoleManager,
        now: Time,
    }

    /// The result of a pass: the Raft actions, and whether a role can be written.
    type PassResult = (Vec<RaftAction>, bool);

    const DEMOTED: NodeKey = NodeKey(2);

    fn member(node: NodeKey) -> MemberId {
        u64::from(node.0) + 101
    }

    fn cluster() -> State {
        let mut state = State::default();
        for number in 0..3u16 {
            let (key, host) = (NodeKey(u32::from(number)), HostId(number));
            let (role, availability) = (Role::Manager, Availability::Active);
            let (labels, description) = (Default::default(), Arc::default());
            let id = Id(u128::from(number) + 1);
            let node = new_node(key, id, host, role, availability, labels, Ipv4Addr::LOCALHOST, description);
            state.apply(&Change::Node(Arc::new(node)));
            Arc::make_mut(&mut state.members).push(Member { raft: member(key), node: key, host });
        }
        state
    }

    impl Bench {
        fn start(state: State) -> Self {
            let roles = RoleManager::start(&state, Time::ZERO, &mut Outbox::default());
            Self { state, roles, now: Time::ZERO }
        }

        /// Applies a store change. Returns whether a pass is due.
        fn apply(&mut self, change: &Change) -> bool {
            let event = self.state.apply(change);
            self.roles.watch(&event, self.now, &mut Outbox::default())
        }

        fn set_desired_role(&mut self, role: Role) -> bool {
            let mut node = (**self.state.nodes.get(DEMOTED).expect("it is there")).clone();
            node.spec.role = role;
            self.apply(&Change::Node(Arc::new(node)))
        }

        fn pass(&mut self) -> PassResult {
            let members = self.state.members.iter().map(|entry| (entry.node, entry.raft, true)).collect();
            let mut out = Outbox::default();
            let steps = self.roles.pass(&self.state, NodeKey(0), &MembersView { members }, self.now, &mut out);
            (steps, out.turns.contains(&Writer::Roles))
        }

        /// Simulates Raft removing a member.
        fn remove_member(&mut self, node: NodeKey) {
            Arc::make_mut(&mut self.state.members).retain(|entry| entry.node != node);
        }

        fn write(&mut self) {
            let mut tx = Transaction::new(&self.state, self.now);
            self.roles.write(&mut tx);
            for (change, _) in tx.into_changes() {
                self.apply(&change);
            }
        }

        fn role(&self) -> Role {
            self.state.nodes.get(DEMOTED).expect("it is there").role
        }
    }

    #[test]
    fn test_role_manager_removes_demoted_nodes_and_adds_promoted_nodes() {
        let mut bench = Bench::start(cluster());
        assert_eq!(bench.pass(), (vec![], false));
        assert!(bench.set_desired_role(Role::Worker), "a pass is due at once");
        assert_eq!(bench.pass(), (vec![RaftAction::Remove(member(DEMOTED))], false), "first out of the members");
        bench.write();
        assert_eq!(bench.role(), Role::Manager, "while it is a member it keeps its role");
        bench.remove_member(DEMOTED);
        assert_eq!(bench.pass(), (vec![], true), "a later pass finds it gone");
        bench.write();
        assert_eq!((bench.role(), bench.pass()), (Role::Worker, (vec![], false)));
        assert!(bench.set_desired_role(Role::Manager));
        assert_eq!(bench.pass(), (vec![], true), "a promotion is written at once");
        bench.write();
        assert_eq!((bench.role(), bench.state.members.len()), (Role::Manager, 2), "and makes it no member");
    }

    #[test]
    fn test_role_manager_removes_demoted_nodes_on_startup() {
        let mut bench = Bench::start(cluster());
        bench.set_desired_role(Role::Worker);
        let mut bench = Bench::start(bench.state);
        assert_eq!(bench.pass(), (vec![RaftAction::Remove(member(DEMOTED))], false));
        bench.remove_member(DEMOTED);
        assert_eq!(bench.pass(), (vec![], true));
        bench.write();
        assert_eq!(bench.role(), Role::Worker);
    }

    #[test]
    fn test_role_manager_removes_deleted_nodes() {
        let mut bench = Bench::start(cluster());
        assert!(bench.apply(&Change::RemoveNode(DEMOTED)), "a pass is due at once");
        let evicted = (vec![RaftAction::Remove(member(DEMOTED))], false);
        assert_eq!(bench.pass(), evicted);
        assert_eq!(bench.pass(), evicted, "again, until Raft has done it");
        bench.remove_member(DEMOTED);
        assert_eq!(bench.pass(), (vec![], false));
    }

    #[test]
    fn test_role_manager_removes_deleted_nodes_on_startup() {
        let mut state = cluster();
        state.apply(&Change::RemoveNode(DEMOTED));
        let mut bench = Bench::start(state);
        assert_eq!(bench.pass(), (vec![RaftAction::Remove(member(DEMOTED))], false));
    }
}
