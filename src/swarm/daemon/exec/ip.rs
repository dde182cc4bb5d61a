//! BusyBox's `ip` in a container: interfaces and routes.
//!
//! Source: networking.md §6; recording docker-29/01.

use super::super::networks::{bridge_mac, mac};
use super::CommandOutput;
use super::ExecContext;
use crate::swarm::network::interface::Interface;
use std::net::Ipv4Addr;

const IP_USAGE: &str = "BusyBox v1.35.0 (Debian 1:1.35.0-4+deb12u1+b1) multi-call binary.

Usage: ip [OPTIONS] address|route|link|tunnel|neigh|rule [ARGS]

OPTIONS := -f[amily] inet|inet6|link | -o[neline]

ip addr add|del IFADDR dev IFACE | show|flush [dev IFACE] [to PREFIX]
ip route list|flush|add|del|change|append|replace|test ROUTE
ip link set IFACE [up|down] [arp on|off] [multicast on|off]
\t[promisc on|off] [mtu NUM] [name NAME] [qlen NUM] [address MAC]
\t[master IFACE | nomaster] [netns PID]
ip tunnel add|change|del|show [NAME]
\t[mode ipip|gre|sit] [remote ADDR] [local ADDR] [ttl TTL]
ip neigh show|flush [to PREFIX] [dev DEV] [nud STATE]
ip rule [list] | add|del SELECTOR ACTION
";

pub(super) fn ip(cx: &ExecContext<'_>, args: &[&str]) -> CommandOutput {
    let mut words = args.iter().copied().peekable();
    let mut one_line = false;
    while let Some(flag) = words.next_if(|word| word.starts_with('-')) {
        match flag {
            "-o" | "-oneline" => one_line = true,
            "-4" => {}
            "-6" | "-0" => return CommandOutput::unsupported("ip", flag),
            "-f" | "-family" => {
                words.next();
            }
            _ => return CommandOutput::failed(1, IP_USAGE),
        }
    }
    let interfaces = cx.interfaces();
    let object = words.next().unwrap_or_default();
    let rest: Vec<&str> = words.filter(|word| !matches!(*word, "s" | "show" | "list" | "ls" | "dev")).collect();
    let is = |name: &str| !object.is_empty() && name.starts_with(object);
    if rest.len() > usize::from(is("address")) || ["link", "neigh", "tunnel"].into_iter().any(is) || object == "rule" {
        CommandOutput::unsupported("ip", &args.join(" "))
    } else if is("address") {
        addresses(cx, &interfaces, one_line, rest.first().copied())
    } else if is("route") {
        CommandOutput::success(routes(&interfaces))
    } else {
        CommandOutput::failed(1, IP_USAGE)
    }
}

/// The interface index of the container's end of a veth pair. The peer has the next index.
fn interface_index(cx: &ExecContext<'_>, number: usize) -> usize {
    let base = 10 + usize::try_from(cx.container.id.0 % 40).unwrap_or(0) * 4;
    base + number * 4
}

fn mac_address(cx: &ExecContext<'_>, interface: &Interface) -> String {
    if interface.key.is_some() {
        return mac(interface.address);
    }
    bridge_mac(cx.container.id, interface.address)
}

fn addresses(cx: &ExecContext<'_>, interfaces: &[Interface], one_line: bool, only: Option<&str>) -> CommandOutput {
    let is_selected = |name: &str| only.is_none_or(|only| only == name);
    let mut out = String::new();
    if is_selected("lo") {
        out += match one_line {
            true => "1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever\n",
            false => {
                "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue qlen 1000\n    link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00\n    inet 127.0.0.1/8 scope host lo\n       valid_lft forever preferred_lft forever\n    inet6 ::1/128 scope host \n       valid_lft forever preferred_lft forever\n"
            }
        };
    }
    let mut found = is_selected("lo");
    for interface in interfaces {
        let (number, name) = (interface.number, format!("eth{}", interface.number));
        if !is_selected(&name) {
            continue;
        }
        found = true;
        let ifindex = interface_index(cx, number);
        let (address, length) = (interface.address, interface.subnet.length);
        let last = Ipv4Addr::from(interface.subnet.last());
        let inet = format!("inet {address}/{length} brd {last} scope global {name}");
        out += &match one_line {
            true => format!("{ifindex}: {name}    {inet}\\       valid_lft forever preferred_lft forever\n"),
            false => {
                let mtu = interface.mtu;
                format!(
                    "{ifindex}: {name}@if{}: <BROADCAST,MULTICAST,UP,LOWER_UP,M-DOWN> mtu {mtu} qdisc noqueue \n    link/ether {} brd ff:ff:ff:ff:ff:ff\n    {inet}\n       valid_lft forever preferred_lft forever\n",
                    ifindex + 1,
                    mac_address(cx, interface)
                )
            }
        };
    }
    match only {
        Some(only) if !found => CommandOutput::failed(1, format!("ip: can't find device '{only}'\n")),
        _ => CommandOutput::success(out),
    }
}

fn routes(interfaces: &[Interface]) -> String {
    let mut text = String::new();
    if let Some((number, gateway)) =
        interfaces.iter().find_map(|interface| Some((interface.number, interface.gateway?)))
    {
        text += &format!("default via {gateway} dev eth{number} \n");
    }
    for interface in interfaces {
        let (number, subnet, address) = (interface.number, interface.subnet, interface.address);
        text += &format!("{subnet} dev eth{number} scope link  src {address} \n");
    }
    text
}
