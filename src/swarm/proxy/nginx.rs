//! nginx as a reverse proxy: loads its configuration, resolves its upstream servers and words its errors.
//!
//! A name in the configuration is resolved once, when nginx loads it. Only a name that comes from a variable, or a server
//! with `resolve`, is looked up while nginx runs. Messages were compared with nginx 1.22.1.

mod config;
mod directives;
mod request;
mod syntax;

use super::pool::{Pool, Server};
use super::{Decision, Files, Forward, Kind, LoadError, Proxy, Rejection, Report};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::swarm::api::time::date;
use crate::swarm::network::connection::{Outcome, reason_phrase};
use crate::swarm::network::names::Answer;
use crate::swarm::requests::client::Network;
use crate::swarm::rules::Rules;
pub(super) use config::Config;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The main configuration file, unless `-c` names another.
const MAIN_FILE: &str = "/etc/nginx/nginx.conf";

/// A configuration that has been read, but whose names are not resolved yet.
pub(crate) struct Loaded {
    /// The ports, each with whether it is bound only to a loopback address.
    pub ports: Vec<(u16, bool)>,
    /// `None` if it serves only static files.
    pub proxy: Option<Proxy>,
}

/// The main configuration file of a command line.
pub(crate) fn main_file(argv: &[String]) -> String {
    let given = argv.windows(2).find(|pair| pair[0] == "-c");
    given.map_or_else(|| MAIN_FILE.to_owned(), |pair| crate::shell::absolute("/etc/nginx", &pair[1]))
}

/// Reads a configuration. Returns `None` if it is the image's own.
pub(crate) fn load(
    path: &str,
    files: &dyn Files,
    rules: Rules,
    report: &mut Report,
) -> Result<Option<Loaded>, LoadError> {
    let read = |report: &mut Report| {
        let directives = syntax::read(path, files, report)?;
        directives.map(|directives| Config::new(path, directives, files, rules, report)).transpose()
    };
    let config = match read(report) {
        Err(LoadError::Fatal(error)) if may_be_repaired(&error, path, files) => {
            Err(LoadError::NotUnderstood(error.message.into()))
        }
        result => result,
    };
    Ok(config?.map(|config| Loaded {
        ports: config.ports.clone(),
        proxy: config.routes_requests.then(|| Proxy {
            pools: config.pools.clone(),
            kind: Kind::Nginx(Arc::new(config)),
            next_step: None,
        }),
    }))
}

/// Whether a skipped build step may have changed a file on which an error depends.
fn may_be_repaired(error: &Rejection, main_file: &str, files: &dyn Files) -> bool {
    let others =
        || files.under("/etc/nginx").iter().map(String::as_str).chain([main_file]).any(|file| files.may_differ(file));
    error.file.as_ref().is_some_and(|file| files.may_differ(file)) || (error.involves_others && others())
}

impl Proxy {
    /// The main configuration file of nginx.
    pub fn main_file(&self) -> Option<&str> {
        match &self.kind {
            Kind::Nginx(config) => Some(&config.path),
            Kind::Traefik(_) => None,
        }
    }

    /// Resolves the names in nginx's configuration. Fails with nginx's message at the first unknown one.
    pub fn resolve_upstreams(&mut self, network: &dyn Network, report: &mut Report) -> Result<(), LoadError> {
        let Kind::Nginx(config) = &self.kind else { return Ok(()) };
        for (pool, index, error) in &config.lookups {
            let Some(server) = self.pools.get_mut(pool).and_then(|pool| pool.servers.get_mut(*index)) else { continue };
            if !resolve(server, true, network) {
                return Err(LoadError::Fatal(error.clone().into()));
            }
            if server.external {
                report.assumptions.push(t!(proxy_external_backend, proxy = "nginx", name = server.name));
            }
        }
        Ok(())
    }
}

/// Whether a name that the lab does not know may exist in a real network's DNS.
fn may_be_external(name: &str) -> bool {
    name.contains('.') && !name.starts_with("tasks.") && name != "host.docker.internal"
}

/// Looks up a server's name. Returns whether it exists, in the lab or presumably outside.
fn resolve(server: &mut Server, hosts_file: bool, network: &dyn Network) -> bool {
    let addresses = match network.lookup(&server.name, hosts_file, network.random("nginx.dns", network.now())) {
        Answer::Addresses(addresses) => addresses,
        Answer::NoSuchName | Answer::Failed => Vec::new(),
    };
    server.set_addresses(&addresses);
    server.external = addresses.is_empty() && may_be_external(&server.name);
    server.external || !addresses.is_empty()
}

/// Explains a failure at an address that nginx has cached although its name now has another.
pub(super) fn stale_address(pool: &Pool, (address, _): (Ipv4Addr, u16), network: &dyn Network) -> Option<Text> {
    let server = pool.servers.iter().find(|server| server.addresses().any(|known| known == address))?;
    let mut current = server.clone();
    resolve(&mut current, true, network);
    // A service without tasks has no DNS record, but keeps its VIP.
    if current.addresses().next().is_none() || current.addresses().any(|known| known == address) {
        return None;
    }
    Some(match server.expires {
        Some(until) => t!(proxy_cached_until, name = server.name, address, until),
        None => t!(proxy_cached_at_start, name = server.name, address),
    })
}

/// Formats a message of the error log.
pub(crate) fn log_line(at: Time, level: &str, message: &str) -> String {
    format!("{} [{level}] 1#1: {message}", date(at.nanos(), "%Y/%m/%d %H:%M:%S"))
}

pub(super) fn failure_text(outcome: &Outcome) -> &'static str {
    match outcome {
        Outcome::NoRoute => "connect() failed (113: No route to host) while connecting to upstream",
        Outcome::Unreachable => "connect() failed (101: Network is unreachable) while connecting to upstream",
        Outcome::GaveUp | Outcome::TimedOut => {
            "upstream timed out (110: Connection timed out) while connecting to upstream"
        }
        Outcome::NoAnswer => {
            "upstream timed out (110: Connection timed out) while reading response header from upstream"
        }
        Outcome::Reset => "recv() failed (104: Connection reset by peer) while reading response header from upstream",
        Outcome::Empty => "upstream prematurely closed connection while reading response header from upstream",
        Outcome::Refused | Outcome::NoName | Outcome::Answered(_) => {
            "connect() failed (111: Connection refused) while connecting to upstream"
        }
    }
}

pub(super) fn upstream_error(message: &str, forward: &Forward) -> String {
    let request = &forward.request;
    let upstream = forward.tried.last().map_or_else(|| forward.pool.clone(), |(ip, port)| format!("{ip}:{port}"));
    format!("{message}, client: {}, upstream: \"http://{upstream}{}\"", request.client, request.target)
}

pub(super) fn error_page(status: u16) -> Decision {
    let reason = match status {
        405 => "Not Allowed",
        503 => "Service Temporarily Unavailable",
        504 => "Gateway Time-out",
        _ => reason_phrase(status),
    };
    let body = format!(
        "<html>\r\n<head><title>{status} {reason}</title></head>\r\n<body>\r\n<center><h1>{status} {reason}</h1></center>\r\n\
         <hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    Decision::Respond(status, body)
}
