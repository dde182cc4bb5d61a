//! Requests sent from a terminal: `open` and `load` from outside the cluster, and client programs such as `curl` on a
//! host.
//!
//! Source: docs/internals/architecture.md §4; networking.md §5.

use crate::engine::Duration;
use crate::engine::limits::{MAX_DURATION, MAX_REQUESTS_IN_FLIGHT};
use crate::i18n::{Text, t};
use crate::observe::guesses;
use crate::observe::reach;
use crate::session::shell::NETWORK_CLIENTS;
use crate::session::shell::amount::Rate;
use crate::session::shell::verb::{LoadCommand, LoadOptions, Url};
use crate::session::terminal::{Process, notice};
use crate::session::{Session, TerminalId};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::RequestSource;
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::client::{JournalEntry, PendingOperation};
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::requests::load::{Arrivals, Omitted, Retries};
use crate::swarm::requests::{HttpRequest, programs};
use crate::swarm::world::dataplane::NetworkAccess;
use crate::swarm::world::event::ClientId;
use crate::swarm::world::load::LoadParameters;
use crate::swarm::world::{ClientEvent, DaemonState, RequestOrigin};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The timeout of `open`.
const BROWSER_TIMEOUT: Duration = Duration::from_secs(10);
/// The `User-Agent` of `open`.
const USER_AGENT: &str = "Mozilla/5.0";
/// The default timeout of each request of a `load`.
const LOAD_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum number of requests of one `open`.
const MAX_OPEN_REQUESTS: u32 = 1_000;
/// Maximum number of requests of one `load`.
const MAX_LOAD_REQUESTS: i64 = 5_000_000;
/// Maximum number of requests a second of a `load` without an end.
const MAX_ENDLESS_RATE: i64 = 10_000;

impl Session {
    /// Resolves a host name or an IP address.
    pub(in crate::session) fn address(&self, host: &str) -> Result<Ipv4Addr, Text> {
        if let Ok(address) = host.parse() {
            return Ok(address);
        }
        match self.host(host) {
            Ok(id) => Ok(self.world.host(id).interface),
            Err(error) if host == "localhost" => {
                let advice = t!(verb_client_is_outside, host = self.world.hosts()[0].name);
                Err(Text::join([error, advice], "; "))
            }
            Err(error) => Err(error),
        }
    }

    /// Requests a page `times` times, one after another. The `Host` header is the URL's host by default.
    pub(super) fn browse(&mut self, id: TerminalId, url: &Url, header: Option<&str>, times: u32) -> Result<(), Text> {
        let to = (self.address(&url.host)?, url.port);
        if times > MAX_OPEN_REQUESTS {
            return Err(t!(open_limit, limit = MAX_OPEN_REQUESTS));
        }
        let client = self.terminals.new_client(id);
        let for_host = HttpRequest::for_host(header.unwrap_or(&url.host), url.port, Some(false));
        let http_request = Arc::new(HttpRequest { path: url.path.clone(), agent: USER_AGENT, ..for_host });
        self.log_request(id, to);
        self.open_page(client, to, &http_request);
        self.terminals[id].process = Some(Process::Browser { client, to, http_request, times, failed: false });
        Ok(())
    }

    fn open_page(&mut self, client: ClientId, to: (Ipv4Addr, u16), request: &Arc<HttpRequest>) {
        let number = self.world.ask(RequestSource::Outside, to, Some(BROWSER_TIMEOUT), RequestOrigin::Client(client));
        self.world.env.requests.describe(number, request.clone());
    }

    /// Counts the requests of a terminal's loads under a step name, for `load(STEP)` in conditions.
    pub(crate) fn track_loads(&mut self, id: TerminalId, step: &str) {
        self.world.env.requests.traffic.track(id.0, step);
    }

    /// Like [`Self::track_loads`], and also keeps each period in which every request failed.
    pub(crate) fn track_streaks(&mut self, id: TerminalId, step: &str) {
        self.track_loads(id, step);
        self.world.env.requests.traffic.keep_streaks(id.0);
    }

    /// Starts sending requests to a comma-separated list of hosts, or from a container to a name. Returns the ID of the
    /// load, which is also that of its client.
    ///
    /// Fails if a host is unknown or the load would exceed a limit.
    pub(super) fn start_load(&mut self, id: TerminalId, request: &LoadCommand) -> Result<u32, Text> {
        let LoadCommand { url: Url { host: hosts, port, path }, rate, length, .. } = request;
        let (hosts, port, options) = (hosts.as_str(), *port, request.options);
        if *length > self.remaining_time() {
            return Err(self.wait_too_long_error());
        }
        let source = request.from.as_ref().map(|name| self.container(name)).transpose()?;
        let source = source.map(|(host, id)| Endpoint::new(host, id));
        let targets: Vec<Ipv4Addr> = match source {
            Some(_) => vec![Ipv4Addr::UNSPECIFIED],
            None => hosts.split(',').map(|host| self.address(host)).collect::<Result<_, _>>()?,
        };
        let arrivals = (options.poisson || options.ramp.is_some()).then(|| {
            // The key has no time, so that runs with different policies get the same traffic.
            let owner = (hosts, port, self.world.env.requests().loads_started);
            let rng = options.poisson.then(|| self.world.env.seed.stream("load.arrivals", &owner));
            let length = if options.endless { MAX_DURATION * 2 } else { *length };
            Arrivals::new(options.ramp.unwrap_or((rate.count, rate.count)), rate.per, length, rng)
        });
        let (every, count) = pacing(*rate, *length, arrivals.as_ref(), options)?;
        let client = if options.background { self.terminals.allocate_client() } else { self.terminals.new_client(id) };
        let parameters = LoadParameters {
            from: source.map_or(RequestSource::Outside, RequestSource::Container),
            to: (targets[0], port),
            every,
            count,
            timeout: options.timeout.unwrap_or(LOAD_TIMEOUT),
        };
        let header = request.header.as_deref().or(hosts.split(',').next()).unwrap_or_default();
        let sent = HttpRequest {
            native: true,
            proxy_path: Some(path.clone()),
            criterion: Criterion::of_user(options.expect, &self.world.env.rules),
            ..HttpRequest::for_host(header, port, None)
        };
        let number = self.world.start_load(parameters, &targets, Some(id.0), client);
        // A script may start thousands of loads.
        if self.world.env.requests().loads_started.is_power_of_two() {
            guesses::about_applications(&self.world).into_iter().for_each(|guess| self.world.env.assume(guess));
        }
        if let Some(load) = self.world.env.requests.loads.get_mut(&number) {
            (load.request, load.name) = (Arc::new(sent.as_probe()), source.map(|_| hosts.into()));
            (load.retries, load.is_background) = (Retries::new(options.retries, options.backoff), options.background);
            arrivals.into_iter().for_each(|arrivals| load.follow(arrivals));
        }
        Ok(number)
    }

    /// Removes a finished load, and returns its summary and its exit status.
    pub(super) fn end_load(&mut self, load: u32) -> Option<(Text, i32)> {
        let load = self.world.env.requests.end_load(load)?;
        let mut summary = reach::load_text(&self.world, &load, !self.is_restricted());
        let Omitted { outages, served } = load.omitted;
        if outages + served > 0 {
            let omitted = t!(background_omitted, outages = outages.to_string(), served = served.to_string());
            summary = Text::join([summary, omitted.line()], "");
        }
        if load.is_cut_short && load.is_background {
            summary = Text::join([summary, notice(t!(load_in_flight_limit, limit = MAX_REQUESTS_IN_FLIGHT))], "");
        }
        Some((summary, i32::from(load.failed() > 0 || load.is_cut_short)))
    }

    /// Starts a client program. Returns false if `words` name something else.
    pub(in crate::session) fn start_network_client(&mut self, id: TerminalId, words: &[String], stdin: &[u8]) -> bool {
        if !NETWORK_CLIENTS.contains(&words[0].as_str()) && words[0] != crate::shell::socket::CONNECT {
            return false;
        }
        let host = self.terminals[id].host;
        if self.world.host(host).daemon == DaemonState::Off {
            self.terminals[id].reject_for_host_off(self.world.env.name(host));
            return true;
        }
        let (client, started) = (self.terminals.new_client(id), self.world.now());
        let process = Process::NetworkClient {
            client,
            words: words.to_vec(),
            input: String::from_utf8_lossy(stdin).into_owned(),
            started,
            journal: Vec::new(),
        };
        self.terminals[id].process = Some(process);
        self.resume_network_client(id);
        true
    }

    /// Delivers a response or a timer to a terminal's process.
    pub(in crate::session) fn handle_client_event(&mut self, id: TerminalId, event: ClientEvent) {
        if let ClientEvent::RequestEnded { outcome, took, request, .. } = &event {
            self.log_response(id, *request, outcome, *took);
        }
        let Some(process) = self.terminals[id].process.as_mut() else { return };
        match (process, event) {
            (
                Process::Browser { client, to, http_request, times, failed },
                ClientEvent::RequestEnded { outcome, took, request, .. },
            ) => {
                *times -= 1;
                *failed |= outcome.word() != "ok";
                let (client, to, http_request, times, failed) = (*client, *to, http_request.clone(), *times, *failed);
                let line = self.response_line(request, &outcome, took);
                self.terminals[id].print_message(line.line());
                if times == 0 {
                    return self.end_process(id, client, i32::from(failed));
                }
                self.open_page(client, to, &http_request);
            }
            (Process::Load { client, load }, _) => {
                let (client, load) = (*client, *load);
                let is_cut_short = self.world.env.requests().loads.get(&load).is_some_and(|load| load.is_cut_short);
                let Some((summary, status)) = self.end_load(load) else { return };
                self.terminals[id].print_message(summary);
                if is_cut_short {
                    self.terminals[id].warn(t!(load_in_flight_limit, limit = MAX_REQUESTS_IN_FLIGHT));
                }
                self.end_process(id, client, status);
            }
            (Process::NetworkClient { journal, .. }, event) => {
                if let ClientEvent::RequestEnded { outcome, took, request, .. } = event {
                    journal.push(JournalEntry::Page(outcome, took, request));
                }
                self.resume_network_client(id);
            }
            _ => {}
        }
    }

    /// Runs a client program until it waits or exits.
    fn resume_network_client(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id];
        let host = terminal.host;
        let Some(Process::NetworkClient { client, words, input, started, journal }) = terminal.process.as_mut() else {
            return;
        };
        let (client, started, now) = (*client, *started, self.world.now());
        let network =
            NetworkAccess { hosts: self.world.hosts(), env: &self.world.env, source: RequestSource::Host(host) };
        let Some((output, new_entries, pending)) = programs::run_command(&network, words, input, started, journal)
        else {
            return self.end_process(id, client, 127);
        };
        journal.extend(new_entries.iter().cloned());
        if let Some(PendingOperation::Page { to: (_, port), .. }) = &pending
            && words.iter().any(|word| word.contains("localhost"))
            && !words.iter().any(|word| word == "-4" || word == "--ipv4")
            && let Some(mesh) = self.world.host(host).network.ingress()
            && mesh.published(*port, crate::swarm::object::Protocol::Tcp).is_some()
        {
            self.world.env.assume(t!(assume_mesh_ipv4));
        }
        self.world.names_failed(RequestSource::Host(host), &new_entries);
        for entry in &new_entries {
            if let JournalEntry::Name(name, Answer::NoSuchName) = entry
                && programs::is_public_name(name)
            {
                self.world.env.assume(t!(container_no_internet, name));
            }
        }
        match pending {
            Some(PendingOperation::Moment(at)) => {
                self.world.client_timer(client, 0, at - now);
            }
            Some(request) => {
                if let PendingOperation::Page { to, .. } = &request {
                    self.log_request(id, *to);
                }
                self.world.send_request(RequestSource::Host(host), request, RequestOrigin::Client(client));
            }
            // Trailing pauses, such as those of ping, take time too.
            None if started + output.took > now => {
                self.world.client_timer(client, 0, started + output.took - now);
            }
            None => {
                self.terminals[id].print(&output.out);
                self.terminals[id].print_err(&output.err);
                let mut status = output.status;
                for (path, text) in &output.saved {
                    let absolute_path = self.path_at(id, path);
                    if let Err(error) = self.write_file(id, host, &absolute_path, false, text) {
                        self.terminals[id].print_err(&error);
                        status = 23;
                    }
                }
                self.end_process(id, client, status);
            }
        }
    }

    /// The line that `open` prints for one request.
    pub(in crate::session) fn response_line(&self, number: u64, outcome: &Outcome, took: Duration) -> Text {
        let took = reach::readable(took);
        let error = match outcome {
            Outcome::Answered(response) => {
                let name = reach::place_text(&self.world, RequestSource::Container(response.by));
                let is_implied = response.status == 200
                    || (response.file.is_some() && response.text.starts_with(&format!("{} ", response.status)));
                let status = if is_implied { String::new() } else { format!("{} ", response.status) };
                return t!(
                    open_response,
                    body = format!("{status}{}", response.text),
                    host = self.world.env.name(response.by.host),
                    name,
                    took
                );
            }
            Outcome::Empty => t!(open_empty_reply),
            Outcome::NoAnswer => t!(open_no_response),
            other => reach::outcome_text(other),
        };
        if self.is_restricted() {
            t!(restricted_open_failed, error, took)
        } else {
            t!(open_failed, error, took, number)
        }
    }
}

/// The mean interval between the requests of a load, and their number.
fn pacing(
    rate: Rate,
    length: Duration,
    arrivals: Option<&Arrivals>,
    options: LoadOptions,
) -> Result<(Duration, u64), Text> {
    let mut interval = rate.per / i64::from(rate.count);
    if options.endless {
        if interval < Duration::from_secs(1) / MAX_ENDLESS_RATE {
            return Err(t!(background_rate_limit, limit = MAX_ENDLESS_RATE));
        }
        return Ok((interval, u64::MAX));
    }
    let fixed_count = length.as_nanos().checked_div(interval.as_nanos()).unwrap_or(i64::MAX);
    let mut count = arrivals.map_or(fixed_count, Arrivals::expected);
    if count > MAX_LOAD_REQUESTS || interval == Duration::ZERO {
        return Err(t!(load_limit, limit = MAX_LOAD_REQUESTS));
    }
    if let Some(arrivals) = arrivals {
        count = arrivals.clone().count() as i64;
        interval = length / count.max(1);
    }
    Ok((interval, u64::try_from(count).unwrap_or(0).max(u64::from(!options.poisson))))
}
