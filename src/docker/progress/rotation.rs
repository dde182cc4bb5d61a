//! The progress display of `swarm ca --rotate`. Polls the cluster and its nodes every 200 ms until every node has a
//! certificate from the new root and trusts that root, then prints it.
//!
//! cli.md §5.1, raft-and-security.md §5.5, §6.5.

use super::screen::{Bar, Screen};
use super::{NextAction, POLL_INTERVAL, unexpected_response};
use crate::docker::digest::sha256;
use crate::swarm::api::{Filters, Node, Request, Response, Swarm};
use std::sync::Arc;

const ROOT: &str = "desired root digest";
const CERTIFICATES: &str = "  rotated TLS certificates";
const ROOTS: &str = "  rotated CA certificates";

#[derive(Clone, Debug)]
enum Phase {
    Swarm,
    Nodes(Arc<Swarm>),
    /// The rotation is complete; fetch the new root to print it.
    FetchRoot,
}

/// Tracks a root CA rotation.
#[derive(Clone, Debug)]
pub struct Rotation {
    /// Whether to skip printing the new root.
    quiet: bool,
    phase: Phase,
    done: bool,
    /// The root certificate from which `digest` was computed.
    digest_source: String,
    digest: String,
}

impl Rotation {
    /// Creates the tracker and draws its empty progress lines.
    pub fn new(quiet: bool, screen: &mut Screen) -> Rotation {
        screen.update(ROOT, "", None);
        screen.update(CERTIFICATES, "", None);
        screen.update(ROOTS, " ", None);
        Rotation { quiet, phase: Phase::Swarm, done: false, digest_source: String::new(), digest: String::new() }
    }

    /// Starts a poll.
    pub fn begin(&mut self) {
        self.phase = Phase::Swarm;
    }

    /// The hint to print on Ctrl-C, or `None` once the rotation is complete.
    pub fn interrupt_hint(&self) -> Option<String> {
        (!self.done).then(|| "Use `swarmctl cluster inspect default` to check progress.".into())
    }

    /// The request for the current phase.
    pub fn request(&self) -> Request {
        match &self.phase {
            Phase::Nodes(_) => Request::NodeList(Filters::default()),
            _ => Request::SwarmInspect,
        }
    }

    /// Handles a response and returns the next action.
    pub fn on_response(&mut self, response: Response, screen: &mut Screen) -> NextAction {
        match (self.phase.clone(), response) {
            (Phase::Swarm, Response::Swarm(_)) if self.done && self.quiet => NextAction::Done(Ok(())),
            (Phase::Swarm, Response::Swarm(_)) if self.done => {
                self.phase = Phase::FetchRoot;
                NextAction::Request(self.request())
            }
            (Phase::Swarm, Response::Swarm(swarm)) => {
                self.phase = Phase::Nodes(swarm);
                NextAction::Request(self.request())
            }
            (Phase::Nodes(swarm), Response::Nodes(nodes)) => {
                self.draw(screen, &swarm, &nodes);
                NextAction::Sleep(POLL_INTERVAL)
            }
            (Phase::FetchRoot, Response::Swarm(swarm)) => match trust_root(&swarm) {
                Ok(text) => {
                    screen.raw(&text);
                    NextAction::Done(Ok(()))
                }
                Err(error) => NextAction::Done(Err(error)),
            },
            _ => unexpected_response(),
        }
    }

    fn draw(&mut self, screen: &mut Screen, swarm: &Swarm, nodes: &[Node]) {
        let desired = &swarm.cluster.tls_info;
        if self.digest_source != desired.trust_root {
            (self.digest_source, self.digest) = (desired.trust_root.clone(), sha256(&desired.trust_root));
        }
        let reissued = nodes.iter().map(|node| &node.description.tls_info).filter(|tls| {
            tls.cert_issuer_public_key == desired.cert_issuer_public_key
                && tls.cert_issuer_subject == desired.cert_issuer_subject
        });
        let certificates = reissued.count() as u64;
        let trusting = nodes.iter().filter(|node| node.description.tls_info.trust_root == desired.trust_root);
        let mut roots = trusting.count() as u64;
        let total = nodes.len() as u64;
        let issued = certificates == total && !swarm.cluster.root_rotation_in_progress;
        self.done = issued && roots == total;
        if !issued {
            roots = 0;
        }
        screen.update(ROOT, &self.digest, None);
        screen.update(CERTIFICATES, "", Some(Bar { current: certificates, total, units: "nodes" }));
        screen.update(ROOTS, " ", Some(Bar { current: roots, total, units: "nodes" }));
    }
}

/// The cluster's root CA certificate, as `swarm ca` prints it.
///
/// # Errors
///
/// Fails if the cluster has no CA information.
pub fn trust_root(swarm: &Swarm) -> Result<String, String> {
    match swarm.cluster.tls_info.trust_root.trim() {
        "" => Err("no CA information available".into()),
        root => Ok(format!("{root}\n")),
    }
}
