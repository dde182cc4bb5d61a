//! A host's swarm credentials: startup checks, certificate renewal and manager autolock
//! (raft-and-security.md §5.6, §6.3-§6.5).

use crate::engine::Duration;
use crate::net::HostId;
use crate::swarm::api::{ApiError, Failure, Response};
use crate::swarm::ca::{
    Certificate, Credentials, Kek, RenewalResult, Renewer, RenewerOutbox, RenewerTimer, UnlockError,
};
use crate::swarm::client::RequestId;
use crate::swarm::dispatcher::CertificateUpdate;
use crate::swarm::object::Role;
use crate::swarm::object::pki::root::{RootCa, RootError};
use crate::swarm::world::event::{Body, Event, TlsFailure};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// The least time that a manager takes to start after it is unlocked.
pub(super) const UNLOCK_DURATION: Duration = Duration::from_millis(560);

pub(super) const LOCKED: &str = "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock it.";
pub(super) const LOCKED_LEAVE: &str =
    "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.";

/// Why a running daemon has not started its swarm node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotStarted {
    /// The manager's keys are encrypted.
    Locked,
    /// Startup failed with this error, which `docker info` shows.
    Failed(Arc<str>, StartBlocker),
}

/// What keeps a swarm node from starting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartBlocker {
    /// The manager's keys are encrypted.
    Lock,
    /// The root certificate is not valid on the host's clock.
    Root,
    /// The node's own certificate is not.
    Certificate,
    /// The manager stopped before the node was ready.
    Manager,
}

impl StartBlocker {
    pub(crate) fn depends_on_clock(self) -> bool {
        matches!(self, Self::Root | Self::Certificate)
    }
}

impl Host {
    /// Whether the manager is waiting for its unlock key.
    pub fn is_locked(&self) -> bool {
        self.not_started == Some(NotStarted::Locked)
    }

    /// Checks a root certificate against this host's clock, as a node does first when it joins and when it starts.
    pub(crate) fn check_root(&self, root: &RootCa, env: &Env) -> Result<(), RootError> {
        if !env.rules.root_dates_are_checked {
            return Ok(());
        }
        root.validate(self.wall(env.kernel.now()))
    }

    /// Checks the root certificate, the lock and then the node's certificate. Returns whether the swarm node can start, and
    /// records the reason if not.
    pub fn may_start(&mut self, unlocked: bool, force_new_cluster: bool, env: &mut Env) -> bool {
        self.not_started = None;
        let (Some(credentials), true) = (&self.disk.credentials, self.disk.node.is_some()) else { return true };
        if let Err(error) = self.check_root(&credentials.trust, env) {
            self.fail_to_start(error.to_string().into(), StartBlocker::Root, env);
            return false;
        }
        if self.disk.raft.is_some() && credentials.keys.is_locked() && !unlocked {
            self.not_started = Some(NotStarted::Locked);
            env.record(TraceEvent::NotStarted {
                host: self.id,
                text: "the swarm is locked".into(),
                blocker: StartBlocker::Lock,
            });
            self.serve(env);
            return false;
        }
        if let Err(error) = credentials.certificate.load(self.wall(env.kernel.now()), force_new_cluster) {
            self.fail_to_start(error.to_string().into(), StartBlocker::Certificate, env);
            return false;
        }
        true
    }

    fn fail_to_start(&mut self, text: Arc<str>, blocker: StartBlocker, env: &mut Env) {
        env.record(TraceEvent::NotStarted { host: self.id, text: text.clone(), blocker });
        self.not_started = Some(NotStarted::Failed(text, blocker));
        self.serve(env);
    }

    /// Stores a new node's credentials and starts certificate renewal.
    pub fn credentials_granted(&mut self, credentials: Credentials, env: &mut Env) {
        self.disk.credentials = Some(credentials);
        env.net.forget_handshakes(self.id);
        self.renewer = None;
        self.renewer_start(env);
    }

    /// Starts renewing the certificate on disk, unless already started.
    pub fn renewer_start(&mut self, env: &mut Env) {
        let Some(credentials) = &self.disk.credentials else { return };
        if self.renewer.is_some() || self.disk.node.is_none() {
            return;
        }
        let rng = env.seed.stream("ca.renewer", &(&*self.name, self.boot));
        let mut out = RenewerOutbox::default();
        let renewer = Renewer::start(credentials.certificate, rng, self.wall(env.kernel.now()), &mut out);
        self.renewer = Some(Box::new(renewer));
        self.apply_renewer_outputs(out, Kek::default(), env);
    }

    /// Handles a renewal timer.
    pub fn renewer_alarm(&mut self, timer: RenewerTimer, env: &mut Env) {
        let wall = self.wall(env.kernel.now());
        let mut out = RenewerOutbox::default();
        let Some(renewer) = &mut self.renewer else { return };
        renewer.on_timer(timer, wall, &mut out);
        self.apply_renewer_outputs(out, Kek::default(), env);
    }

    /// Handles the response to a renewal request.
    pub fn renew_done(&mut self, number: u32, renewed: &RenewalResult, env: &mut Env) {
        let wall = self.wall(env.kernel.now());
        let mut out = RenewerOutbox::default();
        let Some(renewer) = &mut self.renewer else { return };
        let granted = renewed.as_ref().ok().copied();
        let chain_not_before = granted.and_then(|renewal| renewal.chain_not_before);
        if env.rules.chains_and_mounts_are_checked && chain_not_before.is_some_and(|start| wall < start) {
            renewer.discard(number, wall, &mut out);
        } else {
            renewer.answer(number, granted.map(|renewal| renewal.certificate), wall, &mut out);
        }
        self.apply_renewer_outputs(out, granted.map(|renewal| renewal.kek).unwrap_or_default(), env);
    }

    /// Notifies the renewer that its connection to a manager was lost.
    fn renewer_disconnected(&mut self, env: &mut Env) {
        let wall = self.wall(env.kernel.now());
        let mut out = RenewerOutbox::default();
        let Some(renewer) = &mut self.renewer else { return };
        renewer.connection_lost(wall, &mut out);
        self.apply_renewer_outputs(out, Kek::default(), env);
    }

    fn apply_renewer_outputs(&mut self, out: RenewerOutbox, kek: Kek, env: &mut Env) {
        if let Some(certificate) = out.install {
            self.install(certificate, kek, env);
        }
        if let Some((after, timer)) = out.alarm {
            env.kernel.schedule_in(self.clock.timer(after), Event::Renewer(self.id, self.boot, timer));
        }
        if let Some((number, skip_self)) = out.ask {
            let Some(credentials) = &self.disk.credentials else { return };
            let presented = credentials.certificate;
            // If no manager is known, the attempt times out.
            if let Some(manager) = self.choose_ca(number, skip_self, env) {
                let body = Body::Renew { number, host: self.id, presented, via: None };
                env.send(self.id, self.boot, manager, None, body);
            }
        }
    }

    /// Chooses the CA for a renewal. A manager tries itself first; a worker, or a manager whose own attempt failed,
    /// picks a random known manager.
    fn choose_ca(&self, number: u32, skip_self: bool, env: &Env) -> Option<HostId> {
        if self.manager.is_some() && !skip_self {
            return Some(self.id);
        }
        let managers = &self.disk.node.as_ref()?.managers;
        let others: Vec<_> = managers.iter().map(|(_, host)| *host).filter(|host| *host != self.id).collect();
        let rng = env.seed.key("ca.authority", &(&*self.name, self.boot));
        let chosen = rng.below(u64::from(number), others.len() as u64);
        others.get(chosen as usize).copied().or(self.manager.is_some().then_some(self.id))
    }

    fn install(&mut self, certificate: Certificate, kek: Kek, env: &mut Env) {
        let Some(credentials) = &mut self.disk.credentials else { return };
        let before = credentials.certificate;
        credentials.install(certificate, kek);
        if before.role == certificate.role {
            env.record(TraceEvent::Certificate { host: self.id, role: certificate.role, until: certificate.not_after });
        }
        if before.issuer != certificate.issuer || before.role != certificate.role {
            env.net.forget_handshakes(self.id);
        }
        // Open a new session so that the managers learn the new issuer.
        if before.issuer != certificate.issuer {
            self.agent_do(env, |agent, now, out| agent.register_again(now, out));
        }
        if self.disk.node.as_ref().is_some_and(|node| node.role != certificate.role) {
            self.on_role_certified(certificate.role, env);
        }
    }

    /// Handles a certificate update from the dispatcher session.
    pub fn update_certificate(&mut self, update: &CertificateUpdate, env: &mut Env) {
        let Some(credentials) = &mut self.disk.credentials else { return };
        credentials.trust = update.root;
        if update.rotate {
            self.request_renewal(None, env);
        }
    }

    /// Requests a new certificate, optionally for a different role.
    pub(super) fn request_renewal(&mut self, role: Option<Role>, env: &mut Env) {
        let mut out = RenewerOutbox::default();
        let Some(renewer) = &mut self.renewer else { return };
        renewer.order(role, &mut out);
        self.apply_renewer_outputs(out, Kek::default(), env);
    }

    /// Cancels a requested renewal.
    pub(super) fn cancel_renewal(&mut self) {
        if let Some(renewer) = &mut self.renewer {
            renewer.call_off();
        }
    }

    /// Handles a failed TLS handshake on an outgoing connection.
    pub fn tls_failed(&mut self, peer: HostId, failure: &TlsFailure, env: &mut Env) {
        // Record each kind of failure once per peer, until a handshake succeeds.
        if self.refused_by.insert(peer, failure.stranger.is_some()) != Some(failure.stranger.is_some()) {
            env.record(TraceEvent::Refused { host: peer, peer: self.id, text: failure.error.message.as_str().into() });
        }
        // A worker that missed a root rotation fetches the new root; a manager does not.
        if let (Some(root), None, Some(credentials)) = (failure.stranger, &self.manager, &mut self.disk.credentials) {
            credentials.trust = root;
        }
        self.renewer_disconnected(env);
        self.manager_peer_failed(peer, true, env);
        self.close_relayed(Some(peer), env);
        self.call_refused(peer, &failure.error, env);
        self.agent_do(env, |agent, now, out| agent.reset(peer, now, out));
        if self.role.joins_through(peer) {
            self.raft_join_failed(failure.error.clone(), env);
        }
    }

    /// Handles a connection reset.
    pub fn credentials_reset(&mut self, env: &mut Env) {
        self.renewer_disconnected(env);
    }

    /// `swarm unlock`. Only a locked manager accepts a key; any other state returns its own error. The
    /// command returns when the node is ready, which takes a leader.
    pub(super) fn swarm_unlock(&mut self, request_id: RequestId, key: &str, env: &mut Env) {
        let reject = |error: UnlockError| -> Result<(), Failure> {
            Err(ApiError::new(error.status(), error.to_string()).into())
        };
        let result = match (&self.not_started, &self.disk.credentials) {
            (Some(NotStarted::Locked), Some(credentials)) => match credentials.keys.unlock(key) {
                Ok(()) => {
                    if self.may_start(true, false, env) {
                        let call = self.open_call(request_id, super::call::CallKind::Unlock, env);
                        if !env.rules.waits_for_readiness {
                            self.schedule_call_timer(call, UNLOCK_DURATION, super::CallTimer::Finish, env);
                        }
                        return self.start_swarm_unlocked(env);
                    }
                    let text = match &self.not_started {
                        Some(NotStarted::Failed(text, _)) => text.to_string(),
                        _ => String::new(),
                    };
                    Err(ApiError::new(500, format!("swarm component could not be started: {text}")).into())
                }
                Err(error) => reject(error),
            },
            _ if self.manager.is_some() => reject(UnlockError::NotLocked),
            _ => Err(self.no_manager().into()),
        };
        env.reply(request_id, result.map(|()| Response::Done));
    }
}
