//! Sleeping dispatcher sessions.
//!
//! A manager is changed by many events that do not concern a given session, so waking its sessions in advance would
//! keep them all awake. Instead, a session keeps what it needs to compute its rounds, and wakes right after an event
//! that changes how its managers serve it.

use crate::engine::{Duration, EventId, Origin, Time};
use crate::net::{Boot, Ends, HostId};
use crate::raft::Term;
use crate::swarm::ca::Certificate;
use crate::swarm::component::LeaderTimer;
use crate::swarm::dispatcher::{Periods, Route, ToAgent, ToDispatcher};
use crate::swarm::manager::{Leader, SessionService};
use crate::swarm::networkdb::keys::{ROTATION, generation};
use crate::swarm::object::NodeKey;
use crate::swarm::world::event::{Body, Event, Packet};
use crate::swarm::world::{Host, World};
use std::net::Ipv4Addr;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The heartbeat periods at which sessions sleep. Below a second, jitter alone can make a node miss its deadline.
const STEADY_PERIODS: RangeInclusive<Duration> = Duration::from_secs(1)..=ROTATION;

#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    /// Indexed by the agent's host.
    asleep: Vec<Option<Arc<Session>>>,
    /// The managers that serve them.
    servers: Vec<WatchedServer>,
    /// The timer for the next rotation of the gossip keys, which nodes receive with a heartbeat.
    rotation: Option<EventId>,
}

#[derive(Debug)]
struct Session {
    /// The timer of the first skipped heartbeat.
    origin: Origin,
    node: NodeKey,
    id: u64,
    route: Route,
    leader: HostId,
    term: Term,
    period: Duration,
    periods: Periods,
    /// The path of a heartbeat to the leader, and of the response.
    request: Vec<Hop>,
    response: Vec<Hop>,
}

#[derive(Clone, Copy, Debug)]
struct Hop {
    from: HostId,
    boot: Boot,
    to: HostId,
    delay: Duration,
}

#[derive(Clone, Debug)]
struct WatchedServer {
    host: HostId,
    state: Server,
    /// The current event may have changed the host.
    touched: bool,
}

/// Everything about a manager's host that a heartbeat depends on, apart from faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Server {
    service: SessionService,
    boot: Boot,
    address: (Ipv4Addr, u16),
    /// A new certificate may require new handshakes.
    certificate: Option<Certificate>,
    /// A relay's connection to the leader.
    upstream: Option<Ends>,
}

impl Sessions {
    /// Whether the agent on `host` sleeps, as this node of this leader.
    pub(super) fn is_asleep(&self, host: HostId, of: (HostId, NodeKey)) -> bool {
        self.asleep.get(host.index()).and_then(Option::as_ref).is_some_and(|it| (it.leader, it.node) == of)
    }

    #[inline]
    pub(super) fn touch(&mut self, host: HostId) {
        if let Some(server) = self.servers.iter_mut().find(|server| server.host == host) {
            server.touched = true;
        }
    }
}

/// The rounds of a session up to some time.
struct Rounds {
    periods: Periods,
    /// The arrival of the last heartbeat at the leader, and the period in the response.
    received: Option<(Time, Duration)>,
    /// The arrival of the last response at the agent.
    answered: Option<Time>,
    /// When the first unanswered heartbeat was sent, or will be.
    sent: Time,
}

fn delay(path: &[Hop]) -> Duration {
    path.iter().fold(Duration::ZERO, |sum, hop| sum + hop.delay)
}

impl Session {
    fn rounds_until(&self, now: Time) -> Rounds {
        let (one_way, round_trip) = (delay(&self.request), delay(&self.request) + delay(&self.response));
        let round = self.period + round_trip;
        let mut rounds = Rounds { periods: self.periods, received: None, answered: None, sent: self.origin.at };
        while rounds.sent + one_way <= now {
            // Leave a whole round, which sets `received` and `answered`.
            rounds.sent += rounds.periods.skip_cycles(round, now - rounds.sent - round);
            let period = rounds.periods.draw(self.period);
            rounds.received = Some((rounds.sent + one_way, period));
            if rounds.sent + round_trip > now {
                break;
            }
            rounds.answered = Some(rounds.sent + round_trip);
            rounds.sent += round_trip + period;
        }
        rounds
    }

    /// The packet of an unanswered heartbeat that is on its way at `now`, and its arrival.
    fn in_flight(&self, rounds: &Rounds, now: Time) -> Option<(Time, Packet)> {
        let mut arrival = rounds.sent;
        let (index, hop) = self.request.iter().chain(&self.response).enumerate().find(|(_, hop)| {
            arrival += hop.delay;
            arrival > now
        })?;
        let body = if index < self.request.len() {
            let route = Route { via: self.route.via.filter(|_| index > 0), ..self.route };
            Body::ToDispatcher { route, message: ToDispatcher::Heartbeat { node: self.node, session: self.id } }
        } else {
            let message = ToAgent::HeartbeatDone { session: self.id, period: rounds.received?.1 };
            Body::ToAgent { route: self.route, message }
        };
        Some((arrival, Packet { from: hop.from, from_boot: hop.boot, to: hop.to, to_boot: None, body }))
    }
}

impl Host {
    /// The leader's loops, if this host runs them in `term`.
    pub(super) fn leader_in(&self, term: Term) -> Option<&Leader> {
        self.manager.as_ref()?.leader.as_deref().filter(|leader| leader.term == term)
    }
}

impl World {
    /// Puts the session of the agent on `host` to sleep if it is steady. Its heartbeat is due now.
    pub(super) fn skips_heartbeat(&mut self, host: HostId) -> bool {
        let Some(session) = self.steady_session(host) else { return false };
        for host in session.request.iter().map(|hop| hop.to) {
            if !self.env.idle.sessions.servers.iter().any(|server| server.host == host)
                && let Some(state) = self.server(host)
            {
                self.env.idle.sessions.servers.push(WatchedServer { host, state, touched: false });
            }
        }
        let (sessions, kernel) = (&mut self.env.idle.sessions, &mut self.env.kernel);
        sessions.rotation.get_or_insert_with(|| {
            let rotation = Time::ZERO + ROTATION * (generation(kernel.now()) + 1);
            kernel.schedule(rotation - Duration::from_nanos(1), Event::KeyCheck)
        });
        sessions.asleep.resize(self.hosts.len(), None);
        sessions.asleep[host.index()] = Some(Arc::new(session));
        true
    }

    fn steady_session(&self, host: HostId) -> Option<Session> {
        let (agent, origin) = (self.host(host).agent.as_ref()?, self.env.kernel.origin());
        let (manager, id) = agent.session().filter(|_| generation(agent.heard) == generation(origin.at))?;
        let (leader, via) = match self.server(manager)?.service {
            SessionService::Dispatches { .. } => (manager, None),
            SessionService::Relays { leader, .. } => (leader, Some(manager)),
        };
        let SessionService::Dispatches { term, period, .. } = self.server(leader)?.service else { return None };
        let is_relayed = || self.host(manager).manager.as_ref().and_then(|it| it.relayed.get(&host)) == Some(&leader);
        if !STEADY_PERIODS.contains(&period) || (via.is_some() && !is_relayed()) {
            return None;
        }
        let hop = |from, to, is_request| {
            Some(Hop { from, boot: self.host(from).boot, to, delay: self.steady_hop(from, to, is_request)? })
        };
        let (mut request, mut response) =
            (vec![hop(host, manager, true)?], vec![hop(leader, via.unwrap_or(host), false)?]);
        if let Some(via) = via {
            request.push(hop(via, leader, true)?);
            if via != host {
                response.push(hop(via, host, false)?);
            }
        }
        let (node, route) = (agent.node, Route { host, via });
        let arrival = self.host(leader).clock.monotonic(origin.at + delay(&request));
        let periods = self.host(leader).leader_in(term)?.dispatcher.steady_periods(node, id, route, arrival)?;
        Some(Session { origin, node, id, route, leader, term, period, periods, request, response })
    }

    fn server(&self, id: HostId) -> Option<Server> {
        let host = self.host(id);
        let service = host.manager.as_ref()?.session_service(id).filter(|_| host.runs_steadily())?;
        let upstream = match service {
            SessionService::Relays { leader, .. } => self.env.net.connection(id, leader),
            SessionService::Dispatches { .. } => None,
        };
        let certificate = host.disk.credentials.as_ref().map(|credentials| credentials.certificate);
        Some(Server { service, boot: host.boot, address: (host.addr, self.env.swarm_port(id)), certificate, upstream })
    }

    /// Wakes all sessions if the last event changed how a manager serves them.
    #[inline]
    pub(in crate::swarm::world) fn review_sessions(&mut self) {
        for index in 0..self.env.idle.sessions.servers.len() {
            let server = &mut self.env.idle.sessions.servers[index];
            if std::mem::take(&mut server.touched)
                && let (host, state) = (server.host, server.state)
                && self.server(host) != Some(state)
            {
                return self.wake_sessions();
            }
        }
    }

    /// Wakes all sessions if the current event is the timer for a key rotation. Returns whether it is.
    pub(super) fn wakes_for_key_rotation(&mut self) -> bool {
        let current = self.env.kernel.current();
        let is_due = self.env.idle.sessions.rotation.take_if(|timer| *timer == current).is_some();
        if is_due {
            self.wake_sessions();
        }
        is_due
    }

    #[inline(never)]
    pub(super) fn wake_sessions(&mut self) {
        self.env.idle.sessions.servers.clear();
        for session in std::mem::take(&mut self.env.idle.sessions.asleep).into_iter().flatten() {
            self.resume_session(&session);
        }
    }

    /// Wakes the session of the agent on `host`, if it is asleep.
    #[inline]
    pub(in crate::swarm::world) fn wake_session(&mut self, host: HostId) {
        if let Some(session) = self.env.idle.sessions.asleep.get_mut(host.index()).and_then(Option::take) {
            self.resume_session(&session);
        }
    }

    #[inline(never)]
    fn resume_session(&mut self, session: &Session) {
        let (now, &Session { origin, node, id, term, .. }) = (self.now(), session);
        let rounds = session.rounds_until(now);
        if let Some((arrival, period)) = rounds.received {
            let host = Arc::make_mut(&mut self.hosts[session.leader.index()]);
            let leader = host.manager.as_mut().and_then(|manager| manager.leader.as_mut());
            if let Some(leader) = leader.filter(|leader| leader.term == term)
                && let Some(deadline) =
                    leader.dispatcher.catch_up((node, id), rounds.periods, host.clock.monotonic(arrival), period)
            {
                let at = host.clock.real(deadline, now);
                self.env.schedule_after(
                    origin,
                    at,
                    Event::Leader(session.leader, term, LeaderTimer::Heartbeat(node), deadline),
                );
            }
        }
        let host = Arc::make_mut(&mut self.hosts[session.route.host.index()]);
        let Some(agent) = &mut host.agent else { return };
        let (at, timer) = agent.catch_up(rounds.answered, rounds.sent, now);
        let timer = Event::Agent(host.id, host.boot, timer);
        self.env.schedule_after(origin, at, timer);
        if rounds.sent <= now
            && let Some((arrival, packet)) = session.in_flight(&rounds, now)
        {
            self.env.schedule_after(origin, arrival, Event::Packet(Arc::new(packet)));
        }
    }
}
