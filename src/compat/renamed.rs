//! The released names of methods that have a standard name inside the crate.

use crate::docker::Client;
use crate::engine::Stream;
use crate::engine::Time;
use crate::lesson::Flow;
use crate::lesson::InputResult;
use crate::lesson::LessonPresenter;
use crate::lesson::Phase;
use crate::lesson::StepEvaluator;
use crate::session::CompletedCommand;
use crate::session::FileRequest;
use crate::session::Session;
use crate::session::TerminalId;
use crate::session::Timeline;
use crate::swarm::agent::Agent;
use crate::swarm::agent::AgentOutbox;
use crate::swarm::agent::AgentTask;
use crate::swarm::agent::AgentTimer;
use crate::swarm::ca::CaServer;
use crate::swarm::ca::RenewerTimer;
use crate::swarm::ca::renewer::Renewer;
use crate::swarm::ca::renewer::RenewerOutbox;
use crate::swarm::component::LeaderTimer;
use crate::swarm::component::Outbox;
use crate::swarm::daemon::EngineContext;
use crate::swarm::daemon::EngineTimer;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::Engine;
use crate::swarm::daemon::engine::EngineOutbox;
use crate::swarm::daemon::engine::written::PathLocation;
use crate::swarm::dispatcher::Dispatcher;
use crate::swarm::network::gossip::Gossip;
use crate::swarm::network::gossip::GossipEvent;
use crate::swarm::network::gossip::Member;
use crate::swarm::network::gossip::MembershipState;
use crate::swarm::network::gossip::NetworkId;
use crate::swarm::network::gossip::Peer;
use crate::swarm::network::gossip::cluster::Cluster;
use crate::swarm::network::gossip::plane::Fidelity;
use crate::swarm::orchestrator::Orchestrators;
use crate::swarm::orchestrator::Reaper;
use crate::swarm::scheduler::Scheduler;
use crate::swarm::store::State;
use crate::swarm::world::RequestTable;
use crate::swarm::world::RequestTrace;
use crate::swarm::world::World;
use crate::tui::filter::Filter;
use crate::tui::history::EventHistory;
use crate::tui::picture::ClusterSnapshot;
use std::sync::Arc;

impl Flow {
    /// The released name of `evaluator`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn judging(&self) -> Option<&StepEvaluator> {
        self.evaluator()
    }

    /// The released name of `step_index`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn place(&self) -> Option<usize> {
        self.step_index()
    }
}

impl Reaper {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, state: &State, now: Time, out: &mut Outbox) {
        self.on_timer(state, now, out)
    }
}

impl Orchestrators {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, timer: LeaderTimer, now: Time, out: &mut Outbox) {
        self.on_timer(timer, now, out)
    }
}

impl Dispatcher {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, timer: LeaderTimer, state: &State, now: Time, out: &mut Outbox) {
        self.on_timer(timer, state, now, out)
    }
}

impl Engine {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, timer: EngineTimer, cx: &mut EngineContext<'_>, out: &mut EngineOutbox) {
        self.on_timer(timer, cx, out)
    }
}

impl CaServer {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, state: &State, now: Time, out: &mut Outbox) {
        self.on_timer(state, now, out)
    }
}

impl Agent {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, timer: AgentTimer, now: Time, out: &mut AgentOutbox) {
        self.on_timer(timer, now, out)
    }
}

impl Outbox {
    /// The released name of `set_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, at: Time, timer: LeaderTimer) {
        self.set_timer(at, timer)
    }
}

impl Scheduler {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm(&mut self, state: &State, now: Time, out: &mut Outbox) {
        self.on_timer(state, now, out)
    }
}

impl Renewer {
    /// The released name of `on_timer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn alarm_rings(&mut self, timer: RenewerTimer, wall: Time, out: &mut RenewerOutbox) {
        self.on_timer(timer, wall, out)
    }
}

impl MembershipState {
    /// The released name of `converged`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn standing(now: Time, peers: &[Peer], networks: &[NetworkId]) -> MembershipState {
        Self::converged(now, peers, networks)
    }
}

impl Cluster {
    /// The released name of `converged`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn standing(seed: u64, hosts: u16, network: NetworkId, fidelity: Fidelity) -> Cluster {
        Self::converged(seed, hosts, network, fidelity)
    }

    /// The released name of `take_events`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn take_news(&mut self) -> Vec<(Time, u16, GossipEvent<u64>)> {
        self.take_events()
    }
}

impl<V: Clone> Gossip<V> {
    /// The released name of `converged`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn standing(now: Time, me: Peer, bootstrap: Arc<[u16]>, rng: Stream, state: &MembershipState) -> Self {
        Self::converged(now, me, bootstrap, rng, state)
    }
}

impl LessonPresenter {
    /// The released name of `render_step`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn standing(&mut self, timeline: &Timeline) -> String {
        self.render_step(timeline)
    }

    /// The released name of `render_past_step`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn stood(&self, timeline: &Timeline) -> (String, [String; 2]) {
        self.render_past_step(timeline)
    }

    /// The released name of `take_feedback`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn news(&mut self, timeline: &Timeline) -> Option<String> {
        self.take_feedback(timeline)
    }

    /// The released name of `footer`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn footing(&self) -> String {
        self.footer()
    }

    /// The released name of `handle_line`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn hear(&mut self, timeline: &mut Timeline, line: &str) -> InputResult {
        self.handle_line(timeline, line)
    }

    /// The released name of `position`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn stands(&self) -> (Option<usize>, Phase) {
        self.position()
    }
}

impl AgentTask {
    /// The released name of `take_status_changed`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn take_news(&mut self) -> bool {
        self.take_status_changed()
    }
}

impl Timeline {
    /// The released name of `supply_input`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn hand_in(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        self.supply_input(id, content)
    }
}

impl Session {
    /// The released name of `supply_input`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn hand_in(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        self.supply_input(id, content)
    }

    /// The released name of `file_requests`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn wants(&self) -> Vec<FileRequest> {
        self.file_requests()
    }

    /// The released name of `refuse_file_requests`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn refuse_wants(&mut self, reason: &str) {
        self.refuse_file_requests(reason)
    }

    /// The released name of `needs_front_end`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn asks_owner(&self) -> bool {
        self.needs_front_end()
    }
}

impl CompletedCommand {
    /// The released name of `succeeded`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn is_well(&self) -> bool {
        self.succeeded()
    }
}

impl RequestTable {
    /// The released name of `request_trace`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn story(&self, number: Option<u64>, now: Time) -> Option<Arc<RequestTrace>> {
        let trace = self.request_trace(number, now)?;
        Some(Arc::new(trace.with_hops(self.paths(trace.number))))
    }

    /// The released name of `recent_traces`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn stories(&self) -> impl DoubleEndedIterator<Item = &Arc<RequestTrace>> + ExactSizeIterator {
        self.traces.iter().map(|trace| trace.in_english())
    }
}

impl Client {
    /// The released name of `awaits_terminal_input`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn asks_terminal(&self) -> bool {
        self.awaits_terminal_input()
    }
}

impl Container {
    /// The released name of `locate`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn spot(&self, path: &str) -> PathLocation {
        self.locate(path)
    }
}

impl Member {
    /// The released name of `is_alive_or_suspect`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn lives(&self) -> bool {
        self.is_alive_or_suspect()
    }
}

impl EventHistory {
    /// The released name of `update`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn go_on(&mut self, world: &World, filter: Option<&Filter>) {
        self.update(world, filter)
    }
}

impl ClusterSnapshot {
    /// The released name of `update`.
    #[deprecated(note = "kept for compatibility; new programs should use `swarmlab::Lab`")]
    pub fn go_on(&mut self, session: &Session) {
        self.update(session)
    }
}

/// The test hooks that `993ca13` offered under the `mutants` feature.
#[cfg(any(test, feature = "mutants"))]
mod redraw {
    use super::{Agent, Dispatcher, Orchestrators, Scheduler, Stream};
    use crate::engine::Seed;
    use crate::swarm::scheduler::Ties;

    impl Agent {
        /// The earlier name of [`Self::reseed`].
        #[deprecated(note = "use `reseed`")]
        pub fn redraw(&mut self, stream: Stream) {
            self.reseed(stream);
        }
    }

    impl Dispatcher {
        /// The earlier name of [`Self::reseed`].
        #[deprecated(note = "use `reseed`")]
        pub fn redraw(&mut self, seed: Seed) {
            self.reseed(seed);
        }
    }

    impl Orchestrators {
        /// The earlier name of [`Self::reshuffle_slots`].
        #[deprecated(note = "use `reshuffle_slots`")]
        pub fn redraw_slots(&mut self, seed: Seed) {
            self.reshuffle_slots(seed);
        }
    }

    impl Scheduler {
        /// The earlier name of [`Self::set_ties`].
        #[deprecated(note = "use `set_ties`")]
        pub fn redraw(&mut self, ties: Ties) {
            self.set_ties(ties);
        }
    }
}
