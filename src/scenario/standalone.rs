//! Hosts that start outside a swarm, as `--hosts` and the page's `#machines` describe them.

use crate::engine::limits;
use crate::swarm::world::{HOST_NAME_RULE, HostSpec, WorldConfig, is_host_address, is_host_name};
use std::net::Ipv4Addr;

pub(crate) fn check_host_count(hosts: usize) -> Result<(), String> {
    if hosts == 0 || hosts > limits::HOSTS {
        return Err(format!("the number of hosts must be between 1 and {} (got {hosts})", limits::HOSTS));
    }
    Ok(())
}

/// A number, or a list of `NAME[=ADDRESS]`.
#[derive(Clone, Debug)]
pub(crate) enum Hosts {
    Count(usize),
    Named(Vec<HostSpec>),
}

impl Hosts {
    pub fn parse(text: &str) -> Result<Self, String> {
        if let Ok(count) = text.parse() {
            return Ok(Self::Count(count));
        }
        check_host_count(text.split(',').count())?;
        let mut hosts: Vec<HostSpec> = Vec::new();
        for item in text.split(',') {
            let host = parse_host(item.trim())?;
            if hosts.iter().any(|other| other.name == host.name) {
                return Err(format!("two hosts are called {}", host.name));
            }
            if let Some(other) = hosts.iter().find(|other| other.address.is_some() && other.address == host.address) {
                return Err(format!("{} and {} have the same address", other.name, host.name));
            }
            hosts.push(host);
        }
        Ok(Self::Named(hosts))
    }

    /// A world of these hosts, without images. Fails if their number is out of range.
    pub fn world_config(&self, seed: u64) -> Result<WorldConfig, String> {
        match self {
            Self::Named(hosts) => Ok(WorldConfig::of(seed, hosts.clone())),
            Self::Count(count) => {
                check_host_count(*count)?;
                Ok(WorldConfig::machines(seed, *count))
            }
        }
    }
}

/// Parses `NAME[=ADDRESS]`.
fn parse_host(item: &str) -> Result<HostSpec, String> {
    let mut parts = item.splitn(2, '=');
    let name = parts.next().unwrap_or_default();
    if !is_host_name(name) || name.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(format!("invalid host name {name:?}: {HOST_NAME_RULE}, as in manager01=192.168.56.10,worker01"));
    }
    let mut host = HostSpec::new(name, None);
    if let Some(text) = parts.next() {
        host.address = text.parse::<Ipv4Addr>().ok().filter(|address| is_host_address(*address));
        if host.address.is_none() {
            return Err(format!("invalid address {text:?} for {name}: use an IPv4 address such as 192.168.56.10"));
        }
    }
    Ok(host)
}
