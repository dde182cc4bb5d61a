//! Reverse proxies: the configuration of nginx and Traefik, and what they do with a request.
//!
//! A [`Proxy`] only decides. `world::requests::proxy` sends the upstream requests through the simulated network. A
//! configuration that is not understood yields an assumption, never a failure.
//!
//! Source: docs/reference/images.md.

pub(crate) mod nginx;
mod pool;
pub(crate) mod traefik;

use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::memo::Memo;
use crate::swarm::network::connection::Outcome;
use crate::swarm::requests::client::Network;
use pool::Pool;
use regex::{Regex, RegexBuilder};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum size of a compiled regular expression, in bytes.
const MAX_REGEX_BYTES: usize = 1 << 20;

/// The files of a proxy's container.
pub(crate) trait Files {
    fn read(&self, path: &str) -> Option<String>;
    fn exists(&self, path: &str) -> bool;
    /// The sorted paths of the files under a directory.
    fn under(&self, dir: &str) -> Vec<String>;
    /// Whether a mount or a removal hides the image's own file at this path.
    fn hides(&self, path: &str) -> bool;
    /// Whether a build step that the lab has skipped may have created, changed or removed this file.
    fn may_differ(&self, path: &str) -> bool;
}

/// What a proxy can see, and what it reports, during one step.
pub(crate) struct Context<'a> {
    pub files: &'a dyn Files,
    pub network: &'a dyn Network,
    /// Whether a container on this host has Traefik labels of its own.
    pub has_labelled_containers: &'a dyn Fn() -> bool,
    pub report: Report,
}

/// The side effects of one step.
#[derive(Debug, Default)]
pub(crate) struct Report {
    /// Error log messages, without the prefix that [`Proxy::log_line`] adds.
    pub errors: Vec<String>,
    /// The proxy's decisions, for `why request`.
    pub notes: Vec<Text>,
    pub assumptions: Vec<Text>,
}

/// Why a proxy's configuration is not in effect.
#[derive(Debug)]
pub(crate) enum LoadError {
    Fatal(Rejection),
    NotUnderstood(Text),
}

/// The error with which the real program rejects a configuration.
#[derive(Clone, Debug)]
pub(crate) struct Rejection {
    pub message: String,
    /// The file that has the error.
    file: Option<String>,
    /// It also depends on the files around that one, as a duplicate or a directive in the wrong block does.
    involves_others: bool,
}

impl<T: Into<String>> From<T> for Rejection {
    fn from(message: T) -> Self {
        Self { message: message.into(), file: None, involves_others: true }
    }
}

/// A request as a proxy receives it.
#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub method: &'static str,
    /// The path and the query.
    pub target: String,
    /// The `Host` header.
    pub host: String,
    /// Other headers, with lowercase names.
    pub headers: Vec<(String, String)>,
    /// `None` if the client speaks whatever the port expects.
    pub tls: Option<bool>,
    /// The container's port that accepted it.
    pub port: u16,
    pub client: Ipv4Addr,
}

impl Request {
    /// The lowercase host name, without the port.
    fn host_name(&self) -> String {
        let name = self.host.rsplit_once(':').filter(|(_, port)| !port.contains(']'));
        name.map_or(self.host.as_str(), |(name, _)| name).trim_end_matches('.').to_lowercase()
    }

    fn path_and_query(&self) -> (&str, &str) {
        self.target.split_once('?').unwrap_or((&self.target, ""))
    }

    fn header(&self, name: &str) -> &str {
        self.headers.iter().find(|(key, _)| key.eq_ignore_ascii_case(name)).map_or("", |(_, value)| value)
    }
}

/// What a proxy does next with a request.
#[derive(Debug)]
pub(crate) enum Decision {
    /// The server's static files answer it.
    Serve,
    /// The result cannot be known, so a placeholder page answers it.
    Placeholder,
    /// Respond with this status and body.
    Respond(u16, String),
    /// Redirect with this status to a URL.
    Redirect(u16, String),
    /// Close the connection without a response.
    Close,
    /// Send it to the last address in [`Forward::tried`].
    Forward(Box<Forward>),
}

/// A request on its way to a backend.
#[derive(Clone, Debug)]
pub(crate) struct Forward {
    pool: String,
    pub request: Request,
    /// Whether the protocol is the backend's own, such as FastCGI, instead of HTTP.
    pub native: bool,
    pub connect_timeout: Duration,
    pub read_timeout: Option<Duration>,
    retry: Retry,
    pub tried: Vec<(Ipv4Addr, u16)>,
}

/// When to try another backend.
#[derive(Clone, Debug, Default)]
struct Retry {
    /// The conditions, as nginx's `proxy_next_upstream` names them.
    conditions: Vec<String>,
    /// Maximum number of attempts.
    attempts: usize,
}

impl Retry {
    fn on(&self, condition: &str) -> bool {
        self.conditions.iter().any(|listed| listed == condition)
    }
}

/// A kind of request that a proxy forwards.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Route {
    /// The proxy container's port.
    pub port: u16,
    /// A `Host` header that selects the route, if it needs one.
    pub host: Option<String>,
    pub path: String,
    /// The backend's DNS name or service name.
    pub backend: String,
    /// The host and the path are enough to select it. Otherwise, its rule also has a header or a pattern, for example.
    pub is_exact: bool,
    /// Its clients come with TLS, whether or not it expects that.
    pub gets_tls: bool,
    /// Why the proxy rejects its definition. Its requests may then take another route.
    pub problem: Option<Text>,
}

/// A running proxy.
#[derive(Clone, Debug)]
pub(crate) struct Proxy {
    kind: Kind,
    pools: BTreeMap<String, Pool>,
    /// When it next needs the network: to resolve its upstream servers, or to poll the swarm.
    pub next_step: Option<Time>,
}

#[derive(Clone, Debug)]
enum Kind {
    Nginx(Arc<nginx::Config>),
    Traefik(traefik::Traefik),
}

impl Proxy {
    pub fn name(&self) -> &'static str {
        match self.kind {
            Kind::Nginx(_) => "nginx",
            Kind::Traefik(_) => "Traefik",
        }
    }

    pub fn is_nginx(&self) -> bool {
        matches!(self.kind, Kind::Nginx(_))
    }

    /// The requests that it forwards, including those whose backend is down.
    pub fn routes(&self) -> Vec<Route> {
        let mut routes = match &self.kind {
            Kind::Nginx(config) => config.routes(),
            Kind::Traefik(traefik) => traefik.routes(),
        };
        routes.sort();
        routes.dedup();
        routes
    }

    /// The most addresses that one route rotates through. They may include tasks that are gone.
    pub fn largest_pool(&self) -> usize {
        self.pools.values().map(Pool::size).max().unwrap_or(0)
    }

    /// Whether it has the same routes and backends as `other`.
    pub fn routes_like(&self, other: &Self) -> bool {
        self.pools.keys().eq(other.pools.keys())
            && self.pools.values().zip(other.pools.values()).all(|(a, b)| a.backends().eq(b.backends()))
            && self.routes() == other.routes()
    }

    /// Whether it would choose the same backends as `other`, which has the same configuration.
    pub fn rotates_like(&self, other: &Self) -> bool {
        self.pools.len() == other.pools.len()
            && self.pools.iter().zip(&other.pools).all(|((name, own), (other_name, other))| {
                name == other_name
                    && !own.has_failures()
                    && own.rotation().eq(other.rotation())
                    && own.external_server() == other.external_server()
            })
    }

    /// Whether a backend has failed, so that the time decides whether it gets requests.
    pub fn has_failures(&self) -> bool {
        self.pools.values().any(Pool::has_failures)
    }

    /// For each configured backend, whether a request at this time resolves its name again.
    pub fn expired_names(&self, now: Time) -> impl Iterator<Item = bool> {
        let servers = self.pools.values().flat_map(|pool| &pool.servers);
        servers.map(move |server| server.expires.is_some_and(|at| at <= now))
    }

    /// Whether only the rotation has decided the requests since it was `before`. A failed address returns after a time,
    /// and DNS gives several new addresses in a random order.
    pub fn has_only_rotated(&self, before: &Self) -> bool {
        let has_loaded = before.is_nginx() && before.next_step.is_some();
        !has_loaded
            && self.pools.iter().all(|(name, pool)| {
                let is_known = before.pools.get(name).is_some_and(|old| old.backends().eq(pool.backends()));
                !pool.has_failures() && (is_known || pool.size() <= 1)
            })
    }

    /// Formats a message of the error log. `at` is the time on the host's clock.
    pub fn log_line(&self, at: Time, message: &str) -> String {
        match &self.kind {
            Kind::Nginx(_) => nginx::log_line(at, "error", message),
            Kind::Traefik(traefik) => traefik.log_line(at, message),
        }
    }

    /// Decides what to do with a new request.
    pub fn route(&mut self, request: &Request, cx: &mut Context<'_>) -> Decision {
        let decision = match &self.kind {
            Kind::Nginx(config) => config.route(request, &mut self.pools, cx),
            Kind::Traefik(traefik) => traefik.route(request, cx),
        };
        match decision {
            Decision::Forward(forward) => self.pick_backend(forward, cx),
            decision => decision,
        }
    }

    fn pick_backend(&mut self, mut forward: Box<Forward>, cx: &mut Context<'_>) -> Decision {
        let (proxy, is_nginx, now) = (self.name(), self.is_nginx(), cx.network.now());
        let mut missing = Pool::default();
        let pool = self.pools.get_mut(&forward.pool).unwrap_or(&mut missing);
        if let Some(name) = pool.external_server() {
            cx.report.assumptions.push(t!(proxy_external_backend, proxy, name));
            return Decision::Placeholder;
        }
        // Traefik's `retry` middleware may use a server again.
        let Some(backend) = pool.pick(if is_nginx { &forward.tried } else { &[] }, now) else {
            cx.report.notes.push(t!(proxy_no_backend, pool = forward.pool));
            if is_nginx {
                cx.report
                    .notes
                    .extend(pool.backends().find_map(|backend| nginx::stale_address(pool, backend, cx.network)));
                cx.report
                    .errors
                    .push(nginx::upstream_error("no live upstreams while connecting to upstream", &forward));
            }
            return self.error(if is_nginx { 502 } else { 503 });
        };
        forward.tried.push(backend);
        Decision::Forward(forward)
    }

    /// Handles the outcome of an upstream request. Returns `None` if the response is passed on to the client.
    pub fn upstream_ended(
        &mut self,
        forward: Box<Forward>,
        outcome: &Outcome,
        cx: &mut Context<'_>,
    ) -> Option<Decision> {
        let (is_nginx, backend) = (self.is_nginx(), *forward.tried.last()?);
        let timed_out = matches!(outcome, Outcome::TimedOut | Outcome::GaveUp | Outcome::NoAnswer);
        let (condition, responded) = match outcome {
            Outcome::Answered(page) => (format!("http_{}", page.status), true),
            _ => ((if timed_out { "timeout" } else { "error" }).to_owned(), false),
        };
        let retryable = forward.retry.on(&condition);
        // A reload may have discarded the pool. An empty one must not take its place, because it would never be filled.
        let mut discarded = Pool::default();
        let pool = self.pools.get_mut(&forward.pool).unwrap_or(&mut discarded);
        let failed = !responded || (retryable && !matches!(condition.as_str(), "http_403" | "http_404"));
        pool.record(backend, failed, cx.network.now());
        if is_nginx && !responded {
            cx.report.errors.push(nginx::upstream_error(nginx::failure_text(outcome), &forward));
            cx.report.notes.extend(nginx::stale_address(pool, backend, cx.network));
        }
        let was_sent = responded || matches!(outcome, Outcome::NoAnswer | Outcome::Reset | Outcome::Empty);
        let idempotent = !matches!(forward.request.method, "POST" | "LOCK" | "PATCH");
        let may_repeat = !was_sent || (is_nginx && (idempotent || forward.retry.on("non_idempotent")));
        let attempts = if is_nginx { forward.retry.attempts.min(pool.size()) } else { forward.retry.attempts };
        if retryable && may_repeat && forward.tried.len() < attempts {
            return Some(self.pick_backend(forward, cx));
        }
        (!responded).then(|| self.error(if timed_out { 504 } else { 502 }))
    }

    /// The proxy's own error page.
    pub fn error(&self, status: u16) -> Decision {
        match self.kind {
            Kind::Nginx(_) => nginx::error_page(status),
            Kind::Traefik(_) => traefik::error_page(status),
        }
    }
}

/// Compiles a pattern. Returns `None` for syntax that only PCRE has, such as look-ahead.
fn regex(pattern: &str, ignore_case: bool) -> Option<Arc<Regex>> {
    thread_local! {
        static COMPILED: Memo<String, Option<Arc<Regex>>> = const { Memo::new() };
    }
    let pattern = format!("{}{pattern}", if ignore_case { "(?i)" } else { "" });
    let compile = || RegexBuilder::new(&pattern).size_limit(MAX_REGEX_BYTES).build().ok().map(Arc::new);
    COMPILED.with(|memo| memo.parsed(&pattern, compile))
}
