//! `ip` on a host: shows and changes the addresses and the link state of `eth0`, and shows its routes.

use super::Context;
use crate::i18n::{Text, t};
use crate::net::{HostId, Interface};
use crate::session::files::USER_ID;
use crate::session::terminal::notice;
use crate::swarm::object::Subnet;
use crate::swarm::world::{Fault, Host};
use std::net::Ipv4Addr;

/// An exit status and the lines for stderr.
type Failure = (i32, Text);

/// Runs `ip` with the words after its name.
pub(super) fn run(context: &mut Context, args: &[String]) {
    let result = try_run(context, args);
    let terminal = context.terminal();
    match result {
        Ok(output) => terminal.print(&output),
        Err((status, message)) => {
            terminal.fail_with(message);
            terminal.status = status;
        }
    }
}

fn try_run(context: &mut Context, args: &[String]) -> Result<String, Failure> {
    let host = context.host();
    let mut words: Vec<&str> =
        args.iter().map(String::as_str).filter(|word| !matches!(*word, "dev" | "-4" | "-o")).collect();
    // Every address of `eth0` has global scope, and it is the only interface with one.
    if words.ends_with(&["scope", "global"]) {
        words.truncate(words.len() - 2);
    }
    let mut name = "eth0";
    if context.world().host(host).is_vagrant_machine(&context.world().env) {
        name = words.iter().copied().find(|word| word.starts_with('e')).unwrap_or(Host::VAGRANT_INTERFACES[0]);
        if name == "eth0" {
            context.assume(t!(assume_vagrant_interface));
        }
        words.iter_mut().filter(|word| Host::VAGRANT_INTERFACES.contains(&**word)).for_each(|word| *word = "eth0");
    }
    let one_line = args.iter().any(|arg| arg == "-o");
    let abbreviates = |name: &&str| words.first().is_some_and(|word| !word.is_empty() && name.starts_with(*word));
    let object = ["address", "link", "route"].into_iter().find(abbreviates).unwrap_or_default();
    let mut interface = context.world().env.net.interface(host).clone();
    match (object, words.get(1..).unwrap_or_default()) {
        ("route", words) if context.rules().address_commands_run => {
            // The default route of a Vagrant machine uses its NAT interface, which is not modelled.
            let has_gateway = !context.world().host(host).is_vagrant_machine(&context.world().env);
            let text = routes(&interface, has_gateway, words).ok_or_else(|| (1, notice(t!(ip_unsupported))))?;
            let text = if one_line { text.replace("\n ", "\\ ") } else { text };
            return Ok(text.replace("eth0", name));
        }
        ("link", _) if one_line => return Err((1, notice(t!(ip_unsupported)))),
        ("address" | "link", [] | ["show" | "list" | "s"] | ["show" | "list" | "s", "eth0"]) => {
            if words.last() != Some(&"eth0") {
                context.assume(if name == "eth0" { t!(assume_ip_eth0_only) } else { t!(assume_vagrant_interface) });
            }
            let text = if one_line { show_one_line(&interface) } else { show(host, &interface, object == "address") };
            return Ok(text.replace("eth0", name));
        }
        ("link", ["set", "eth0", state @ ("up" | "down")] | ["set", state @ ("up" | "down"), "eth0"]) => {
            interface.unplugged = *state == "down";
        }
        ("address", ["flush", "eth0"]) => interface.addresses.clear(),
        ("address", ["add", prefix, "eth0"]) => {
            let (address, length) = parse(prefix)?;
            match context.world().env.net.host_at(address) {
                Some(owner) if owner == host => return Err((2, "RTNETLINK answers: File exists\n".into())),
                Some(owner) => {
                    return Err((1, notice(t!(ip_duplicate, address, host = context.world().env.name(owner)))));
                }
                None => interface.addresses.push((address, length)),
            }
            if !subnet(address, length).contains(context.world().host(host).interface) {
                context.assume(t!(assume_ip_routed, address));
            }
        }
        ("address", ["del" | "delete", prefix, "eth0"]) => {
            let (address, _) = parse(prefix)?;
            if !interface.has(address) {
                return Err((2, "RTNETLINK answers: Cannot assign requested address\n".into()));
            }
            interface.addresses.retain(|(assigned, _)| *assigned != address);
            interface.direct.clear();
        }
        _ => return Err((1, notice(t!(ip_unsupported)))),
    }
    interface.configured |= object == "address";
    if context.world().host(host).disk.node.is_none() {
        interface.advertised = interface.addresses.first().map(|(address, _)| *address);
    }
    let was_unplugged = context.world().env.net.interface(host).unplugged;
    let fault = Fault::Interface { host, new: interface, was_unplugged };
    if !context.omits(&fault) {
        // `why` reruns faults from another host.
        let text = format!("ssh {} ip {}", context.world().env.name(host), args.join(" "));
        context.world_mut().inject(fault, &text).map_err(|error| (1, notice(error)))?;
        context.note_write();
    }
    Ok(String::new())
}

/// Reads `ADDRESS[/LENGTH]`.
fn parse(prefix: &str) -> Result<(Ipv4Addr, u8), Failure> {
    let (address, length) = prefix.split_once('/').unwrap_or((prefix, "32"));
    match (address.parse::<Ipv4Addr>(), length.parse::<u8>()) {
        (Ok(address), Ok(length @ 1..=32)) if !address.is_loopback() && !address.is_unspecified() => {
            Ok((address, length))
        }
        _ if address.contains(':') => Err((1, notice(t!(ip_unsupported)))),
        _ => Err((1, format!("Error: any valid prefix is expected rather than \"{prefix}\".\n").into())),
    }
}

fn subnet(address: Ipv4Addr, length: u8) -> Subnet {
    Subnet { base: Ipv4Addr::from(u32::from(address) & (u32::MAX << (32 - length))), length }
}

/// The output of `ip route`, whose gateway is the first address of the subnet. `None` for a use that is not modelled.
fn routes(interface: &Interface, has_gateway: bool, words: &[&str]) -> Option<String> {
    if interface.unplugged {
        return None;
    }
    let &(source, length) = interface.addresses.first()?;
    let local = subnet(source, length);
    let gateway = has_gateway.then(|| Ipv4Addr::from(u32::from(local.base) | 1));
    let default =
        gateway.map(|gateway| format!("default via {gateway} dev eth0 proto dhcp src {source} metric 100 \n"));
    let target = match words {
        [] | ["show" | "list"] => {
            let base = local.base;
            return Some(format!("{}{base}/{length} dev eth0 proto kernel scope link src {source} \n", default?));
        }
        ["show" | "list", "default"] => return default,
        ["get", target] | ["get", "to", target] => target,
        _ => return None,
    };
    let target: Ipv4Addr = target.parse().or_else(|_| format!("{target}.0.0.0").parse()).ok()?;
    if target.is_loopback() || interface.has(target) {
        return Some(format!("local {target} dev lo src {target} uid {USER_ID} \n    cache <local> \n"));
    }
    let via = if local.contains(target) { String::new() } else { format!(" via {}", gateway?) };
    Some(format!("{target}{via} dev eth0 src {source} uid {USER_ID} \n    cache \n"))
}

fn show_one_line(interface: &Interface) -> String {
    let line = |(address, length): &(Ipv4Addr, u8)| {
        format!(
            "2: eth0    inet {address}/{length} scope global eth0\\       valid_lft forever preferred_lft forever\n"
        )
    };
    interface.addresses.iter().map(line).collect()
}

fn show(host: HostId, interface: &Interface, with_addresses: bool) -> String {
    let (flags, state) = if interface.unplugged { ("", "DOWN") } else { (",UP,LOWER_UP", "UP") };
    let [high, low] = host.0.to_be_bytes();
    let mut out = format!(
        "2: eth0: <BROADCAST,MULTICAST{flags}> mtu 1500 qdisc fq_codel state {state} group default qlen 1000\n"
    );
    out += &format!("    link/ether 52:54:00:00:{high:02x}:{low:02x} brd ff:ff:ff:ff:ff:ff\n");
    for (address, length) in interface.addresses.iter().filter(|_| with_addresses) {
        out +=
            &format!("    inet {address}/{length} scope global eth0\n       valid_lft forever preferred_lft forever\n");
    }
    out
}
