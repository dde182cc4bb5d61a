//! BusyBox's `nc`. A connection carries one message in each direction: the standard input of either end.

use super::client::Client;
use super::options::Options;
use super::programs::connect_error;
use super::{CommandOutput, HttpRequest};
use crate::engine::Duration;
use crate::i18n::t;
use crate::shell::socket::UNKNOWN_HOST;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;

/// The [`HttpRequest::method`] of a plain TCP connection. [`HttpRequest::path`] holds the payload.
pub(crate) const TCP: &str = "TCP";
/// Like [`TCP`], for a datagram.
pub(crate) const UDP: &str = "UDP";

/// A running `nc -l`.
#[derive(Clone, Debug)]
pub(crate) struct Listener {
    pub port: u16,
    pub udp: bool,
    /// Whether it accepts more than one message.
    pub persistent: bool,
    pub timeout: Option<Duration>,
    /// Sent to the first client.
    pub reply: String,
}

fn parse<'a>(args: &[&'a str]) -> Result<Options<'a>, CommandOutput> {
    Options::parse("nc", args, "lukzvnN4p:w:q:", &[])
}

fn port(text: &str) -> Result<u16, CommandOutput> {
    match text.parse() {
        Ok(port) if port > 0 => Ok(port),
        // A range of ports, or a name from /etc/services.
        _ if text.contains(|c: char| !c.is_ascii_digit()) => Err(CommandOutput::unsupported("nc", text)),
        _ => Err(CommandOutput::failed(1, format!("nc: bad port '{text}'\n"))),
    }
}

fn usage() -> CommandOutput {
    let forms = "Usage: nc [OPTIONS] HOST PORT  - connect\nnc [OPTIONS] -l -p PORT [HOST] [PORT]  - listen\n";
    CommandOutput::failed(1, format!("BusyBox v1.35.0 multi-call binary.\n\n{forms}"))
}

pub(crate) fn reads_stdin(args: &[&str]) -> bool {
    parse(args).is_ok_and(|options| !options.has('z'))
}

/// The listener that the arguments describe, or `None` for a client.
pub(crate) fn listener(args: &[&str], input: &str) -> Result<Option<Listener>, CommandOutput> {
    let options = parse(args)?;
    if !options.has('l') {
        return Ok(None);
    }
    let port = port(options.value('p').or(options.operands.last().copied()).ok_or_else(usage)?)?;
    let (udp, timeout) = (options.has('u'), options.seconds("nc", 'w')?);
    let persistent = udp || options.has('k') || options.values('l').count() > 1;
    Ok(Some(Listener { port, udp, persistent, timeout, reply: input.to_owned() }))
}

pub(crate) fn connect(client: &Client<'_>, args: &[&str], input: &str) -> Result<CommandOutput, CommandOutput> {
    let options = parse(args)?;
    if options.has('l') {
        return Err(CommandOutput::unmodelled(2, &t!(container_nc_listen_on_host)));
    }
    let [host, number] = options.operands[..] else { return Err(usage()) };
    let (port, timeout) = (port(number)?, options.seconds("nc", 'w')?);
    let (udp, scan, verbose) = (options.has('u'), options.has('z'), options.has('v'));
    if udp && scan {
        return Err(CommandOutput::unsupported("nc", "-u -z"));
    }
    let Answer::Addresses(found) = client.resolve(host) else {
        return Err(CommandOutput::failed(1, format!("nc: bad address '{host}'\n")));
    };
    let path = if scan { String::new() } else { input.to_owned() };
    let message = HttpRequest { method: if udp { UDP } else { TCP }, path, ..HttpRequest::default() };
    let (outcome, took, _) = client.request((found[0], port), timeout.into(), None, message);
    let peer = format!("{host} ({}:{port})", found[0]);
    let mut result = CommandOutput::failed(0, if verbose { format!("{peer} open\n") } else { String::new() });
    match &outcome {
        Outcome::Answered(_) if scan => {}
        Outcome::Answered(page) if !page.text.is_empty() => result.out = super::curl::head(page) + &page.html(),
        Outcome::Answered(page) if page.file.is_some() => result.out = page.html(),
        Outcome::Answered(_) => {
            result = CommandOutput::unmodelled(0, &t!(container_nc_reply_not_modelled, port = number))
        }
        // A UDP sender gets no delivery status.
        _ if udp => {}
        failed => {
            if let Some(error) = connect_error(failed) {
                result =
                    CommandOutput::failed(1, if verbose { format!("nc: {peer}: {error}\n") } else { String::new() });
            }
        }
    }
    Ok(result.after(timeout.filter(|_| udp).unwrap_or(took)))
}

/// Connects as `nc -z` does, for the shell's [`CONNECT`](crate::shell::socket::CONNECT).
pub(super) fn open_socket(client: &Client<'_>, args: &[&str]) -> CommandOutput {
    let [host, port] = args else { return usage() };
    let Ok(port) = port.parse::<u16>() else { return CommandOutput::success("Invalid argument") };
    let Answer::Addresses(found) = client.resolve(host) else { return CommandOutput::success(UNKNOWN_HOST) };
    let message = HttpRequest { method: TCP, path: String::new(), ..HttpRequest::default() };
    let (outcome, took, _) = client.request((found[0], port), None::<Duration>.into(), None, message);
    // glibc words these two differently from musl.
    let error = match &outcome {
        Outcome::NoRoute => "No route to host",
        Outcome::GaveUp | Outcome::TimedOut => "Connection timed out",
        other => connect_error(other).unwrap_or_default(),
    };
    CommandOutput::success(error).after(took)
}
