//! Fault injection. Faults differ in their symptoms: a power cut is silent, a killed daemon's kernel sends resets, a
//! partition drops packets, and a paused process resumes unaware of the elapsed time.

mod backup;
mod flap;
mod private;

pub use backup::Backup;
pub use flap::Flaps;
pub(crate) use private::{AnyFault, FaultRole, PrivateFault};

use super::event::Event;
use super::host::DaemonState;
use super::{Clock, World};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::net::{HostId, HostState, LinkSpec};
use crate::swarm::daemon::image::{ImageBehaviour, ImageNames, canonical};
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::network::NetworkTimer;
use crate::swarm::object::ContainerId;
use crate::swarm::scheduler::Policy;
use std::sync::Arc;

/// A fault to inject, or the removal of one.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// Cuts the host's power.
    PowerCut(HostId),
    /// Sends SIGKILL to the daemon. Its containers keep running and its connections are reset.
    KillDaemon(HostId),
    /// Shuts the host down gracefully.
    StopHost(HostId),
    /// Stops the daemon and its containers gracefully.
    StopDaemon(HostId),
    /// Powers the host on, or restarts its daemon.
    Boot(HostId),
    /// Suspends the host's processes.
    Pause(HostId),
    /// Resumes a paused host.
    Resume(HostId),
    /// Makes a container exit.
    Crash {
        /// The container's host.
        host: HostId,
        /// The container.
        container: ContainerId,
        /// The exit code.
        code: i32,
    },
    /// Partitions the hosts into groups that cannot reach each other.
    Partition(Vec<Vec<HostId>>),
    /// Heals all partitions and cuts.
    Heal,
    /// Heals the cuts that involve these hosts.
    HealHosts(Vec<HostId>),
    /// Drops all packets in one direction.
    Cut {
        /// The sender.
        from: HostId,
        /// The receiver.
        to: HostId,
    },
    /// Blocks inbound traffic to a port.
    Block {
        /// The host with the firewall rule.
        host: HostId,
        /// The blocked port.
        port: u16,
    },
    /// Blocks outbound traffic to a port of other hosts.
    BlockOut {
        /// The host with the firewall rule.
        host: HostId,
        /// The destination port.
        port: u16,
    },
    /// Removes the firewall rules of one host, or of all hosts.
    Unblock(Option<HostId>),
    /// Removes the firewall rules for one port.
    UnblockPort {
        /// The host with the firewall rule.
        host: HostId,
        /// The port to unblock.
        port: u16,
    },
    /// Sets a disk's write latency, and clears a full disk.
    Disk {
        /// The disk's host.
        host: HostId,
        /// Time for a write to become durable.
        latency: Duration,
    },
    /// Sets a link's properties in both directions.
    Link {
        /// One end.
        a: HostId,
        /// The other end.
        b: HostId,
        /// Latency, jitter, loss and MTU.
        spec: LinkSpec,
    },
    /// Takes a link down in both directions, or brings it back up.
    LinkDown {
        /// One end.
        a: HostId,
        /// The other end.
        b: HostId,
        /// Whether the link is down.
        down: bool,
    },
    /// Makes a link alternate between down and up.
    LinkFlaps {
        /// One end.
        a: HostId,
        /// The other end.
        b: HostId,
        /// Duration of each phase. `None` stops the flapping and leaves the link up.
        every: Option<Duration>,
    },
    /// Steps a host's clock forward or back.
    ClockJump {
        /// The clock's host.
        host: HostId,
        /// The size of the step.
        by: Duration,
    },
    /// Makes a host's clock run fast or slow.
    ClockDrift {
        /// The clock's host.
        host: HostId,
        /// Drift in parts per billion.
        drift: i64,
    },
    /// Fills a host's disk.
    DiskFull(HostId),
    /// Changes the scheduling policy.
    Policy(Policy),
    /// Changes the registries' availability.
    Registry {
        /// The new state.
        change: RegistryChange,
        /// The affected hosts; empty means all.
        hosts: Vec<HostId>,
    },
    /// Makes a container's health check fail from now on.
    Unhealthy {
        /// The container's host.
        host: HostId,
        /// The container.
        container: ContainerId,
    },
    /// Backs up the swarm directory of a host whose daemon is stopped.
    Backup {
        /// The host to back up.
        host: HostId,
        /// The backup's name.
        name: String,
    },
    /// Restores the swarm directory from a backup.
    Restore {
        /// The host to restore.
        host: HostId,
        /// The backup's name.
        name: String,
    },
    /// Changes an image's behaviour for future containers. Hosts in its `preloaded` set get the image now.
    Image {
        /// The image reference, as given.
        reference: String,
        /// The new behaviour.
        behaviour: Arc<ImageBehaviour>,
        /// The previous behaviour.
        before: Arc<ImageBehaviour>,
    },
}

/// Why a fault cannot be injected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.text())]
pub enum FaultError {
    /// The host is off or its daemon is not running.
    NotRunning {
        /// The host.
        host: String,
        /// The attempted action.
        verb: &'static str,
    },
    /// The host is already paused.
    Paused {
        /// The host.
        host: String,
    },
    /// No firewall rule matches.
    NotBlocked(String),
    /// The clock's offset would exceed the maximum.
    TooFar {
        /// The host.
        host: String,
        /// The current offset.
        offset: Duration,
    },
    /// The host is not paused.
    NotPaused {
        /// The host.
        host: String,
    },
    /// The daemon is already running.
    Running {
        /// The host.
        host: String,
    },
    /// A backup or restore requires a stopped daemon.
    DaemonRuns {
        /// The host.
        host: String,
    },
    /// The container has no health check.
    NoHealthCheck {
        /// The container.
        name: String,
    },
    /// The host has no swarm directory.
    NothingThere {
        /// The host.
        host: String,
    },
    /// No backup has this name.
    NoBackup {
        /// The requested name.
        name: String,
        /// A message suffix that lists the existing backups.
        hint: String,
    },
    /// The backup was taken on another host.
    OtherHost {
        /// The backup's name.
        name: String,
        /// The host on which it was taken.
        from: String,
    },
}

impl FaultError {
    pub(crate) fn text(&self) -> Text {
        match self {
            Self::NotRunning { host, verb } => t!(fault_error_not_running, verb, host),
            Self::Paused { host } => t!(fault_error_paused, host),
            Self::NotBlocked(message) => message.as_str().into(),
            Self::TooFar { host, offset } => t!(fault_error_clock, host, offset),
            Self::NotPaused { host } => t!(fault_error_not_paused, host),
            Self::Running { host } => t!(fault_error_running, host),
            Self::DaemonRuns { host } => t!(fault_error_daemon_running, host),
            Self::NoHealthCheck { name } => t!(fault_error_no_health_check, name),
            Self::NothingThere { host } => t!(fault_error_no_swarm, host),
            Self::NoBackup { name, hint } => t!(fault_error_no_backup, name, hint),
            Self::OtherHost { name, from } => t!(fault_error_other_host, name, from),
        }
    }
}

/// Minimum daemon startup time. The maximum is 1.5 times this.
const DAEMON_START_TIME: Duration = Duration::from_millis(800);

impl World {
    /// Injects a fault and records `text` in the trace.
    ///
    /// # Errors
    ///
    /// Fails if the fault does not apply to the host's current state.
    #[cfg(feature = "internals")]
    pub fn fault(&mut self, fault: Fault, text: &str) -> Result<(), FaultError> {
        self.check_fault(&fault)?;
        self.inject_checked(AnyFault::Released(fault), text);
        Ok(())
    }

    fn apply(&mut self, fault: Fault) {
        match fault {
            Fault::PowerCut(host) => self.power_off(host),
            Fault::StopHost(host) => {
                // A shutdown stops the daemon first, which stops its containers by signal or SIGKILL. The host powers
                // off immediately; waiting for the slowest container is not modelled.
                self.note_shutdown_races(host);
                self.stop_daemon(host, DaemonState::Off);
                let (stopping, env) = self.host_mut(host);
                stopping.engine_do(env, |engine, cx, out| engine.end_leftovers(cx, out));
                let now = self.now();
                self.host_mut(host).0.containers_lost(now);
                self.env.net.set_host(host, HostState::Off);
            }
            Fault::KillDaemon(host) => {
                let (dying, env) = self.host_mut(host);
                dying.engine_do(env, |engine, _, out| engine.spare_condemned(out));
                self.end_daemon(host, DaemonState::Killed);
            }
            Fault::StopDaemon(host) => {
                self.note_shutdown_races(host);
                self.stop_daemon(host, DaemonState::Stopped);
                self.host_mut(host).0.engine.condemn_tasks();
            }
            Fault::Boot(host) => {
                let (booting, env) = self.host_mut(host);
                booting.detect_address(env);
                self.boot(host);
            }
            Fault::Pause(host) => {
                self.host_mut(host).0.set_paused(true);
                self.env.net.set_host(host, HostState::Paused);
            }
            Fault::Resume(host) => self.resume(host),
            Fault::Crash { host, container, code } => {
                let (host, env) = self.host_mut(host);
                host.engine_do(env, |engine, cx, out| engine.end(container, code, cx, out));
            }
            Fault::Partition(groups) => self.env.net.partition(&groups),
            Fault::Heal => self.env.net.heal(),
            Fault::HealHosts(hosts) => {
                for host in hosts {
                    self.env.net.heal_host(host);
                }
            }
            Fault::UnblockPort { host, port } => self.env.net.unblock(host, port),
            Fault::Disk { host, latency } => {
                let (host, env) = self.host_mut(host);
                host.reset_disk(latency, env);
            }
            Fault::DiskFull(host) => {
                let (host, env) = self.host_mut(host);
                host.fill_disk(env);
            }
            Fault::ClockJump { host, by } => self.host_mut(host).0.clock.jump(by),
            Fault::ClockDrift { host, drift } => {
                let now = self.now();
                self.host_mut(host).0.clock.set_drift(drift, now);
            }
            Fault::LinkDown { a, b, down } => {
                self.stop_flapping(a, b);
                self.set_link_down(a, b, down);
            }
            Fault::LinkFlaps { a, b, every } => self.set_flapping(a, b, every),
            Fault::Cut { from, to } => self.env.net.cut(from, to),
            Fault::Block { host, port } => self.env.net.block_port(host, port),
            Fault::BlockOut { host, port } => self.env.net.block_port_out(host, port),
            Fault::Unblock(Some(host)) => self.env.net.unblock_all(host),
            Fault::Unblock(None) => {
                for host in 0..self.hosts.len() {
                    self.env.net.unblock_all(HostId(u16::try_from(host).expect("hosts are limited")));
                }
            }
            Fault::Link { a, b, spec } => self.env.set_link(a, b, spec),
            Fault::Policy(policy) => (self.env.policy, self.env.scheduling.strategy) = (policy, None),
            Fault::Registry { change, hosts } => self.env.registry.change(change, &hosts),
            Fault::Unhealthy { host, container } => {
                let (host, env) = self.host_mut(host);
                host.engine_do(env, |engine, cx, out| {
                    engine.make_unhealthy(container, cx, out);
                });
            }
            Fault::Backup { host, name } => self.backup(host, name),
            Fault::Restore { host, name } => self.restore(host, &name),
            Fault::Image { reference, behaviour, .. } => {
                for host in 0..self.hosts.len() {
                    if behaviour.preloaded.contain(&self.hosts[host].name) {
                        let (host, _) = self.host_mut(self.hosts[host].id);
                        host.engine.keep_image(canonical(&reference), ImageNames::of(&reference));
                    }
                }
                Arc::make_mut(&mut self.env.catalogue).add(&reference, Arc::unwrap_or_clone(behaviour));
            }
        }
    }

    fn note_shutdown_races(&mut self, host: HostId) {
        for race in self.host(host).engine.shutdown_races() {
            self.env.assume(race);
        }
    }

    fn check_fault(&self, fault: &Fault) -> Result<(), FaultError> {
        let (host, verb) = match fault {
            Fault::PowerCut(host) | Fault::StopHost(host) if self.host(*host).daemon == DaemonState::Off => {
                (*host, "power off")
            }
            Fault::KillDaemon(host) | Fault::StopDaemon(host)
                if !matches!(self.host(*host).daemon, DaemonState::Running | DaemonState::Starting) =>
            {
                (*host, "kill")
            }
            Fault::Pause(host) if self.host(*host).is_paused() => {
                return Err(FaultError::Paused { host: self.host(*host).name.to_string() });
            }
            Fault::Unblock(_) | Fault::UnblockPort { .. } => {
                return self.check_unblock(fault).map_err(|text| FaultError::NotBlocked(text.to_string()));
            }
            Fault::ClockJump { host, by } => {
                let offset = self.host(*host).clock.offset();
                let (sum, name) = (offset + *by, &self.host(*host).name);
                return match sum <= Clock::FURTHEST && -sum <= Clock::FURTHEST {
                    true => Ok(()),
                    false => Err(FaultError::TooFar { host: name.to_string(), offset }),
                };
            }
            Fault::Pause(host) if self.host(*host).daemon != DaemonState::Running => (*host, "pause"),
            Fault::Resume(host) if !self.host(*host).is_paused() => {
                return Err(FaultError::NotPaused { host: self.host(*host).name.to_string() });
            }
            Fault::Boot(host) if matches!(self.host(*host).daemon, DaemonState::Running | DaemonState::Starting) => {
                return Err(FaultError::Running { host: self.host(*host).name.to_string() });
            }
            Fault::Unhealthy { host, container } => {
                let container = self.host(*host).engine.containers.get(container);
                return match container {
                    Some(container) if container.health.is_none() => {
                        Err(FaultError::NoHealthCheck { name: container.name.to_string() })
                    }
                    _ => Ok(()),
                };
            }
            Fault::Backup { host, .. } => return self.check_backup(*host),
            Fault::Restore { host, name } => return self.check_restore(*host, name),
            _ => return Ok(()),
        };
        Err(FaultError::NotRunning { host: self.host(host).name.to_string(), verb })
    }

    /// Rejects an `unblock` that matches no firewall rule. [`FaultError::NotBlocked`] holds only the English message.
    fn check_unblock(&self, fault: &Fault) -> Result<(), Text> {
        let (host, port) = match *fault {
            Fault::Unblock(Some(host)) => (host, None),
            Fault::UnblockPort { host, port } => (host, Some(port)),
            _ => return Ok(()),
        };
        let name = &self.host(host).name;
        let blocked: Vec<u16> = self
            .env
            .net
            .blocked_by_faults()
            .chain(self.env.net.blocked_out())
            .filter(|(other, _)| *other == host)
            .map(|(_, port)| port)
            .collect();
        if port.map_or(!blocked.is_empty(), |port| blocked.contains(&port)) {
            return Ok(());
        }
        if self.env.net.blocked().any(|rule| rule.0 == host && port.is_none_or(|port| port == rule.1)) {
            return Err(t!(fault_error_firewall, name));
        }
        let ports: Vec<String> = blocked.iter().map(u16::to_string).collect();
        Err(match port {
            Some(port) if !ports.is_empty() => t!(fault_error_port_open, ports = ports.join(", "), port, name),
            _ => t!(fault_error_no_rules, name),
        })
    }

    fn power_off(&mut self, host: HostId) {
        let now = self.now();
        let (target, _) = self.host_mut(host);
        target.set_paused(false);
        target.raft_unflushed_lost();
        target.daemon_gone(DaemonState::Off);
        target.containers_lost(now);
        target.network = Default::default();
        self.env.boots[host.index()] += 1;
        self.env.net.host_vanished(host);
        self.env.net.set_host(host, HostState::Off);
        self.env.sync_cpu(&self.hosts[host.index()]);
        self.fail_requests(host);
    }

    /// Ends the daemon process abruptly. The kernel resets its connections.
    fn end_daemon(&mut self, host: HostId, state: DaemonState) {
        let (dying, env) = self.host_mut(host);
        dying.set_paused(false);
        if dying.is_log_full(&env.rules)
            && let Some(manager) = &mut dying.manager
        {
            manager.take_pending_write();
        }
        dying.raft_flushed();
        dying.daemon_gone(state);
        self.env.boots[host.index()] += 1;
        self.fail_requests(host);
        for peer in self.env.net.process_died(host) {
            let boot = self.hosts[peer.index()].boot;
            self.env.reset(host, peer, boot, false);
        }
        // The peers see their connections close, even if the host is shut down next.
        self.raft_paths_changed();
    }

    fn stop_daemon(&mut self, host: HostId, state: DaemonState) {
        let (stopping, env) = self.host_mut(host);
        let grace = Duration::from_secs(10);
        stopping.engine_do(env, |engine, cx, out| {
            let running: Vec<_> = engine.containers.values().filter(|c| c.runs()).map(|c| c.id).collect();
            for id in running {
                engine.stop(id, grace, cx, out);
            }
        });
        stopping.reset_networks(env);
        self.end_daemon(host, state);
        // The agent drops its tasks, so the next one knows only what the managers tell it.
        self.host_mut(host).0.disk.tasks.clear();
    }

    /// Fails the daemon's pending client requests with a closed connection.
    fn fail_requests(&mut self, host: HostId) {
        let (failed_host, env) = self.host_mut(host);
        let mut engine_clients = failed_host.engine.take_clients();
        engine_clients.extend(failed_host.events.forget());
        for (client, number) in failed_host.take_clients().into_iter().chain(engine_clients) {
            let response = Err(crate::swarm::api::Failure::NoAnswer(crate::swarm::api::NoAnswer::Died));
            env.answer(client, number, response);
        }
    }

    fn boot(&mut self, host: HostId) {
        self.env.net.set_host(host, HostState::Up);
        let has_leftover_networks = self.host(host).network.networks().next().is_some();
        let boot = {
            let (booting, _) = self.host_mut(host);
            booting.boot += 1;
            booting.daemon = DaemonState::Starting;
            booting.boot
        };
        self.env.boots[host.index()] = boot;
        let name = self.host(host).name.clone();
        let half = (DAEMON_START_TIME.as_nanos() / 2) as u64;
        let jitter = self.env.seed.key("daemon.start", &(&*name, boot)).below(0, half);
        let cleanup_time = self.host(host).engine.stop_leftovers();
        let duration = DAEMON_START_TIME + Duration::from_nanos(jitter as i64) + cleanup_time;
        if has_leftover_networks {
            // Clean up the leftover networks once the previous daemon's containers have stopped.
            self.env.kernel.schedule_in(cleanup_time, Event::Network(host, boot, NetworkTimer::CleanUp));
        }
        self.env.kernel.schedule_in(duration, Event::DaemonUp(host, boot));
    }

    fn resume(&mut self, host: HostId) {
        self.env.net.set_host(host, HostState::Up);
        let now = self.now();
        self.host_mut(host).0.resumed_at = now;
        let deferred = self.host_mut(host).0.set_paused(false);
        // The process runs its expired timers before it reads from its sockets.
        let (packets, timers): (Vec<_>, Vec<_>) =
            deferred.into_iter().partition(|event| matches!(event, Event::Packet(_)));
        for event in timers.into_iter().chain(packets) {
            self.env.kernel.schedule_in(Duration::ZERO, event);
        }
    }
}
