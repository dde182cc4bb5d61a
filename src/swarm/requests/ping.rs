//! BusyBox's `ping`, one echo request at a time, so that it can run for as long as its container does.

use super::CommandOutput;
use super::client::Client;
use super::options::Options;
use super::programs::is_public_name;
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::PacketOutcome;
use std::net::Ipv4Addr;

/// The IP and ICMP headers, in bytes.
const HEADERS: u16 = 28;
/// Maximum number of packets on a host, where the output appears only at the end.
const HOST_PACKETS: u32 = 100;

/// A running `ping`.
#[derive(Clone, Debug)]
pub(crate) struct Ping {
    pub name: String,
    address: Ipv4Addr,
    /// Whether the target is on the Internet and is assumed to reply.
    pub external: bool,
    pub count: Option<u32>,
    bytes: u16,
    interval: Duration,
    timeout: Duration,
    quiet: bool,
    sent: u32,
    received: u32,
    /// Minimum, sum and maximum of the round-trip times, in microseconds.
    round_trips: (u64, u64, u64),
}

impl Ping {
    pub fn start(client: &Client<'_>, args: &[&str]) -> Result<Self, CommandOutput> {
        if args.iter().any(|arg| arg.starts_with("-M")) {
            return Err(CommandOutput::unmodelled(2, &t!(container_ping_use_size)));
        }
        let options = Options::parse("ping", args, "c:W:w:i:s:qn4", &[])?;
        let Some(name) = options.operands.first() else {
            return Err(CommandOutput::failed(1, "BusyBox v1.35.0 multi-call binary.\n\nUsage: ping [OPTIONS] HOST\n"));
        };
        let interval = options.seconds("ping", 'i')?.unwrap_or(Duration::from_secs(1));
        let mut count = options.number("ping", 'c')?.filter(|count| *count > 0);
        let mut timeout = options.seconds("ping", 'W')?.unwrap_or(Duration::from_secs(10));
        if let Some(deadline) = options.seconds("ping", 'w')? {
            let fit = u32::try_from((deadline.as_nanos() - 1) / interval.as_nanos() + 1).unwrap_or(u32::MAX);
            let packets = count.map_or(fit, |count| count.min(fit));
            (count, timeout) = (Some(packets), timeout.min(deadline - interval * i64::from(packets - 1)));
        }
        let bytes = options.number("ping", 's')?.unwrap_or(56).min(65_499) as u16;
        let address = match client.resolve(name) {
            Answer::Addresses(addresses) => addresses[0],
            // A documentation address (RFC 5737): no real name is looked up.
            Answer::NoSuchName if is_public_name(name) && client.network.in_container() => {
                let hash = name.bytes().fold(7_u8, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte));
                Ipv4Addr::new(198, 51, 100, hash.max(1))
            }
            _ => return Err(CommandOutput::failed(1, format!("ping: bad address '{name}'\n"))),
        };
        let (name, external, quiet) = ((*name).to_owned(), client.network.is_external(address), options.has('q'));
        let times = (u64::MAX, 0, 0);
        Ok(Self {
            name,
            address,
            external,
            count,
            bytes,
            interval,
            timeout,
            quiet,
            sent: 0,
            received: 0,
            round_trips: times,
        })
    }

    /// Sends the next packet or finishes. Returns the output, with the delay until the next step, and whether `ping`
    /// has finished.
    pub fn step(&mut self, client: &Client<'_>) -> (CommandOutput, bool) {
        if self.count == Some(self.sent) {
            return (self.statistics(), true);
        }
        let (address, sequence) = (self.address, u64::from(self.sent));
        let mut out = String::new();
        if sequence == 0 {
            out = format!("PING {} ({address}): {} data bytes\n", self.name, self.bytes);
        }
        let (outcome, round_trip) = match self.external && client.network.reaches_internet() {
            true => (PacketOutcome::Echo, Duration::from_millis(9)),
            false => client.echo(address, self.bytes + HEADERS, sequence),
        };
        if outcome == PacketOutcome::Unreachable {
            return (CommandOutput { out, ..CommandOutput::failed(1, "ping: sendto: Network is unreachable\n") }, true);
        }
        self.sent += 1;
        let mut last_wait = if self.received == 0 { self.timeout } else { Duration::from_secs(1) };
        if matches!(outcome, PacketOutcome::Taken { .. } | PacketOutcome::Echo) {
            // The first packet also waits for ARP.
            let overhead = if sequence == 0 { 200 } else { 30 } + client.random("ping").below(sequence, 60);
            let micros = round_trip.as_nanos().unsigned_abs() / 1_000 + overhead;
            self.received += 1;
            self.round_trips =
                (self.round_trips.0.min(micros), self.round_trips.1 + micros, self.round_trips.2.max(micros));
            last_wait = Duration::from_micros(micros as i64);
            if !self.quiet {
                let (size, ttl) = (self.bytes + 8, if self.external { 54 } else { 64 });
                out += &format!("{size} bytes from {address}: seq={sequence} ttl={ttl} time={} ms\n", millis(micros));
            }
        }
        (
            CommandOutput::success(out).after(if self.count == Some(self.sent) { last_wait } else { self.interval }),
            false,
        )
    }

    pub fn statistics(&self) -> CommandOutput {
        let (name, sent, received) = (&self.name, u64::from(self.sent), u64::from(self.received));
        let lost = (sent - received) * 100 / sent.max(1);
        let mut out = format!(
            "\n--- {name} ping statistics ---\n{sent} packets transmitted, {received} packets received, {lost}% packet loss\n"
        );
        let (min, sum, max) = self.round_trips;
        if let Some(mean) = sum.checked_div(received) {
            out += &format!("round-trip min/avg/max = {}/{}/{} ms\n", millis(min), millis(mean), millis(max));
        }
        CommandOutput { out, status: i32::from(received == 0), ..CommandOutput::default() }
    }
}

/// Runs `ping` to completion.
pub(crate) fn ping(client: &Client<'_>, args: &[&str]) -> Result<CommandOutput, CommandOutput> {
    let mut ping = Ping::start(client, args)?;
    match ping.count {
        None => return Err(CommandOutput::notice(1, &t!(container_ping_needs_count))),
        Some(count) if count > HOST_PACKETS => return Err(CommandOutput::unsupported("ping", &format!("-c {count}"))),
        Some(_) => {}
    }
    let (mut out, mut took) = (String::new(), Duration::ZERO);
    loop {
        client.clock.set(took);
        let (step, finished) = ping.step(client);
        out += &step.out;
        took += step.took;
        if finished {
            return Ok(CommandOutput { out, took, ..step });
        }
    }
}

fn millis(micros: u64) -> String {
    format!("{}.{:03}", micros / 1000, micros % 1000)
}
