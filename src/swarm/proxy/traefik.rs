//! Traefik 2 and 3 with the Swarm provider: polls the swarm for routers, and matches requests against them.
//!
//! Traefik sends requests straight to the tasks that it saw at its last poll, and keeps them while the API is unavailable.
//! Messages were compared with Traefik 3.7.1.

mod labels;
mod rule;
mod settings;

use super::{Context, Decision, Files, Forward, Kind, LoadError, Proxy, Report, Request, Retry, Route};
use crate::engine::{Duration, Key, Time};
use crate::i18n::{Text, id, t};
use crate::swarm::api::time::date;
use crate::swarm::network::connection::{NO_ROUTER_TEXT, reason_phrase};
use crate::swarm::object::Task;
use crate::swarm::rules::Rules;
use crate::swarm::store::State;
use labels::{Router, Routing};
use settings::{EntryPoint, INTERNAL_ENTRY_POINT, Options, Settings};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The first delay before a failed poll is repeated. It grows by half each time.
const FIRST_BACKOFF: Duration = Duration::from_millis(500);
const MAX_BACKOFF: Duration = Duration::from_secs(60);
/// The default of `providersThrottleDuration`: the least time between two changes of the configuration.
const THROTTLE: Duration = Duration::from_secs(2);
/// Maximum number of attempts that the `retry` middleware makes here.
const MAX_ATTEMPTS: usize = 100;
/// Maximum number of middlewares that one request passes, including those in chains.
const MAX_MIDDLEWARES: usize = 100;

#[derive(Clone, Debug)]
pub(super) struct Traefik {
    settings: Arc<Settings>,
    routing: Arc<Routing>,
    /// The error of the last poll, and the delay until the next.
    failure: Option<(String, Duration)>,
    polled_at: Time,
}

/// Reads the static configuration. `tag` is the image's tag, if it tells the version. Returns the proxy and its ports.
pub(crate) fn load(
    argv: &[String],
    env: &[String],
    tag: Option<&str>,
    files: &dyn Files,
    rules: Rules,
    report: &mut Report,
) -> Result<(Proxy, Vec<(u16, bool)>), LoadError> {
    let settings = Settings::read(argv, env, tag, files, rules, report)?;
    let ports = settings.entry_points.iter().map(|entry| (entry.port, entry.loopback)).collect();
    let traefik =
        Traefik { settings: Arc::new(settings), routing: Arc::default(), failure: None, polled_at: Time::ZERO };
    Ok((Proxy { kind: Kind::Traefik(traefik), pools: BTreeMap::new(), next_step: None }, ports))
}

impl Proxy {
    /// The address of the Docker API that Traefik's provider reads.
    pub fn api_endpoint(&self) -> Option<&str> {
        let Kind::Traefik(traefik) = &self.kind else { return None };
        Some(traefik.settings.provider()?.get("endpoint").unwrap_or("unix:///var/run/docker.sock"))
    }

    /// Whether it is a Traefik whose Docker provider follows the containers of its host.
    pub fn watches_containers(&self) -> bool {
        matches!(&self.kind, Kind::Traefik(traefik) if traefik.settings.docker.is_some())
    }

    /// Whether it is a Traefik that does not read the labels of services.
    pub(crate) fn lacks_swarm_provider(&self) -> bool {
        matches!(&self.kind, Kind::Traefik(traefik) if traefik.settings.swarm.is_none())
    }

    /// Whether every router that the local tasks give it is modelled. Those of a custom default rule are not.
    pub fn knows_routers_of_tasks(&self) -> bool {
        let Kind::Traefik(Traefik { settings, .. }) = &self.kind else { return false };
        settings.reads_each_container && settings.docker.as_ref().is_some_and(|docker| !docker.has("defaultrule"))
    }

    /// Whether a placeholder answers for a service of the swarm, because its containers have no port label.
    pub fn lacks_port_of(&self, service: &str) -> bool {
        let Kind::Traefik(Traefik { routing, .. }) = &self.kind else { return false };
        routing.without_port.iter().filter_map(|name| routing.owners.get(name)).any(|owner| owner == service)
    }

    /// When that provider lists the containers again after one of them has changed, unless it is about to anyway.
    pub fn refresh_time(&self, now: Time) -> Option<Time> {
        let Kind::Traefik(traefik) = &self.kind else { return None };
        let is_watching = traefik.settings.docker.as_ref()?.flag("watch") != Some(false);
        (is_watching && self.next_step.is_none()).then(|| now.max(traefik.polled_at + THROTTLE))
    }

    /// Whether it is a Traefik that may get routers from this provider, which is not modelled.
    pub fn has_other_provider(&self, name: &str) -> bool {
        matches!(&self.kind, Kind::Traefik(traefik) if traefik.settings.other_providers.iter().any(|it| it == name))
    }

    /// Whether it is a Traefik that picks one of a backend's networks at random at each poll.
    pub fn guesses_networks(&self) -> bool {
        matches!(&self.kind, Kind::Traefik(traefik) if !traefik.routing.warnings.is_empty())
    }

    /// Applies the result of a poll: the leader's store, or the API's error. `local` are the ready tasks on its host.
    pub fn polled(
        &mut self,
        store: Result<&State, String>,
        local: &[&Task],
        now: Time,
        random: Key,
        report: &mut Report,
    ) {
        let Kind::Traefik(traefik) = &mut self.kind else { return };
        let Some(provider) = traefik.settings.provider() else { return };
        traefik.polled_at = now;
        match store {
            Ok(store) => {
                let (routing, mut pools) = labels::discover(store, local, &traefik.settings, provider, random, report);
                report
                    .errors
                    .extend(routing.errors.iter().filter(|error| !traefik.routing.errors.contains(error)).cloned());
                for (name, pool) in &mut pools {
                    if let Some(old) = self.pools.remove(name).filter(|old| old.backends().eq(pool.backends())) {
                        *pool = old;
                    }
                }
                (traefik.routing, traefik.failure, self.pools) = (Arc::new(routing), None, pools);
                let interval = provider.duration("refreshseconds").or(provider.duration("swarmmoderefreshseconds"));
                let interval = interval.unwrap_or(Duration::from_secs(15)).max(Duration::from_secs(1));
                let polls = traefik.settings.swarm.is_some() && provider.flag("watch") != Some(false);
                self.next_step = polls.then_some(now + interval);
            }
            Err(error) => {
                let backoff =
                    traefik.failure.as_ref().map_or(FIRST_BACKOFF, |(_, last)| (*last * 3 / 2).min(MAX_BACKOFF));
                report.errors.push(format!("Provider error, retrying in {backoff}: {error}"));
                (traefik.failure, self.next_step) = (Some((error, backoff)), Some(now + backoff));
            }
        }
    }
}

impl Traefik {
    pub fn log_line(&self, at: Time, message: &str) -> String {
        let time = date(at.nanos(), "%Y-%m-%dT%H:%M:%SZ");
        match self.settings.major {
            Some(2) => format!("time=\"{time}\" level=error msg={message:?} providerName=docker"),
            _ if self.settings.docker.is_some() => format!("{time} ERR error={message:?} providerName=docker"),
            _ => format!("{time} ERR error={message:?} providerName=swarm"),
        }
    }

    pub fn routes(&self) -> Vec<Route> {
        let mut routes = Vec::new();
        for router in self.routing.routers.iter().filter(|router| self.is_for_backend(router)) {
            let backend = self.routing.owners.get(&router.service).unwrap_or(&router.origin);
            let all = &self.settings.entry_points;
            let mut entries: Vec<_> = all.iter().filter(|entry| self.listens(router, entry)).collect();
            // A lack of tasks is no mistake in the labels, and a fallback route may be meant for it.
            let mut problem =
                router.problem.clone().filter(|text| !matches!(text, Text::Message(id::proxy_no_tasks, _)));
            let is_https_only = router.options.has("entrypoints") && matches!(entries[..], [only] if only.port == 443);
            // Clients still come for a router whose entry point or rule is wrong.
            if entries.is_empty() {
                entries.extend(all.iter().filter(|entry| entry.name != INTERNAL_ENTRY_POINT));
                problem = entries.first().map(|entry| t!(proxy_other_entry_point, name = entry.name));
            }
            let problem = problem.map(|reason| t!(proxy_router_skipped, router = router.name, reason));
            for entry in entries {
                let Some(last) = self.after_redirection(router, entry) else { continue };
                let (host, path) = router.rule.as_ref().map_or((None, "/".into()), rule::Rule::sample);
                routes.push(Route {
                    port: last.port,
                    host,
                    path,
                    backend: backend.clone(),
                    is_exact: router.rule.iter().all(rule::Rule::has_exact_sample),
                    gets_tls: (is_https_only || last.port != entry.port) && !is_behind_proxy(last),
                    problem: problem.clone(),
                });
            }
        }
        routes
    }

    /// Whether a router is meant to take clients to a service of the swarm.
    fn is_for_backend(&self, router: &Router) -> bool {
        let mut middlewares = router.options.list("middlewares").filter_map(|name| self.middleware(name));
        router.expects_clients
            && !router.service.ends_with("@internal")
            && !middlewares.any(|options| options.has("redirectscheme"))
    }

    /// The entry point at which a router's clients end up, if that is certain.
    fn after_redirection<'a>(&'a self, router: &Router, entry: &'a EntryPoint) -> Option<&'a EntryPoint> {
        let redirection = entry.options.section("http.redirections.entrypoint");
        let Some(to) = redirection.get("to") else { return Some(entry) };
        if redirection.get("priority").and_then(|text| text.parse().ok()).is_some_and(|own| router.priority > own) {
            return Some(entry);
        }
        if is_behind_proxy(entry) || redirection.get("scheme").is_some_and(|scheme| scheme != "https") {
            return None;
        }
        self.settings.entry_points.iter().find(|it| it.name.eq_ignore_ascii_case(to) || to == format!(":{}", it.port))
    }

    fn listens(&self, router: &Router, entry: &EntryPoint) -> bool {
        if router.options.has("entrypoints") {
            return router.options.list("entrypoints").any(|name| name.eq_ignore_ascii_case(&entry.name));
        }
        let is_default = |entry: &EntryPoint| entry.options.flag("asdefault") == Some(true);
        is_default(entry) || (entry.name != INTERNAL_ENTRY_POINT && !self.settings.entry_points.iter().any(is_default))
    }

    fn middleware(&self, reference: &str) -> Option<&Options> {
        self.routing.middlewares.get(&self.settings.local_name(reference)?)
    }

    pub fn route(&self, request: &Request, cx: &mut Context<'_>) -> Decision {
        let (settings, report) = (&self.settings, &mut cx.report);
        let Some(entry) = settings.entry_points.iter().find(|entry| entry.port == request.port) else {
            return Decision::Placeholder;
        };
        if settings.serves_itself(entry, request.path_and_query().0) {
            return Decision::Placeholder;
        }
        let uses_tls = |router: &Router| router.options.has("tls") || entry.options.has("http.tls");
        let candidates = self.routing.routers_for(&request.host_name());
        let mut matching: Vec<&Router> = candidates.filter(|router| router.matches(request, report)).collect();
        // A client that adapts to the port uses TLS only if it has to.
        matching.sort_by_key(|router| uses_tls(router));
        let rejection = |router: &Router| match &router.problem {
            Some(problem) => Some(problem.clone()),
            None if !self.listens(router, entry) => Some(t!(proxy_other_entry_point, name = entry.name)),
            None if request.tls == Some(false) && uses_tls(router) => Some(t!(proxy_needs_tls)),
            None if request.tls == Some(true) && !uses_tls(router) => Some(t!(proxy_lacks_tls)),
            None => None,
        };
        let chosen = matching.iter().find(|router| rejection(router).is_none());
        let redirection = entry.options.section("http.redirections.entrypoint");
        let priority = redirection.get("priority").and_then(|text| text.parse().ok()).unwrap_or(i64::MAX);
        if let Some(to) = redirection.get("to")
            && request.tls != Some(true)
            && chosen.is_none_or(|router| router.priority <= priority)
        {
            let named = settings.entry_points.iter().find(|entry| entry.name.eq_ignore_ascii_case(to));
            let port = named.map_or_else(|| to.trim_start_matches(':').to_owned(), |entry| entry.port.to_string());
            let (scheme, permanent) = (redirection.get("scheme").unwrap_or("https"), redirection.flag("permanent"));
            report.notes.push(t!(proxy_entry_point_redirects, name = entry.name, to));
            return redirect(request, scheme, &port, permanent != Some(false));
        }
        if let Some(router) = chosen {
            report.notes.push(t!(
                proxy_router_matches,
                router = router.name,
                rule = router.text,
                service = router.service
            ));
            return self.run_router(router, entry, (request, uses_tls(router)), report);
        }
        let unparsed = self.routing.routers.iter().filter(|router| router.rule.is_err());
        report.notes.push(t!(proxy_no_router, host = request.host_name(), path = request.path_and_query().0));
        for router in matching.iter().copied().chain(unparsed) {
            report.notes.extend(rejection(router).map(|reason| t!(proxy_router_skipped, router = router.name, reason)));
        }
        report.notes.extend(self.provider_problem());
        let has_docker_failed = settings.docker.is_some() && self.failure.is_some();
        // Another provider may have a router, unless the request is clearly meant for a service of the swarm.
        let may_route = |provider: &&String| {
            matching.is_empty() && (*provider != "docker" || (!has_docker_failed && (cx.has_labelled_containers)()))
        };
        if let Some(provider) = settings.other_providers.iter().find(may_route) {
            report.assumptions.push(t!(proxy_provider_assumed, provider));
            return Decision::Placeholder;
        }
        error_page(404)
    }

    fn provider_problem(&self) -> Option<Text> {
        match (&self.settings.swarm, &self.failure) {
            (_, Some((error, _))) => Some(t!(proxy_provider_failed, error)),
            (None, _) if self.routing.routers.is_empty() => Some(t!(proxy_no_swarm_provider)),
            _ => None,
        }
    }

    /// Passes a request through a router's middlewares to its service.
    fn run_router(
        &self,
        router: &Router,
        entry: &EntryPoint,
        (request, tls): (&Request, bool),
        report: &mut Report,
    ) -> Decision {
        let (mut request, mut retry) = (request.clone(), Retry::default());
        let mut pending: Vec<&str> =
            entry.options.list("http.middlewares").chain(router.options.list("middlewares")).collect();
        pending.reverse();
        for _ in 0..MAX_MIDDLEWARES {
            let Some(name) = pending.pop() else { break };
            let Some((kind, options)) =
                self.middleware(name).and_then(|all| Some((all.names().into_iter().next()?, all)))
            else {
                report.assumptions.push(t!(proxy_setting_ignored, proxy = "Traefik", setting = name));
                continue;
            };
            let value = |key: &str| options.get(&format!("{kind}.{key}")).unwrap_or_default();
            match kind {
                "chain" => pending.extend(options.list("chain.middlewares").collect::<Vec<_>>().into_iter().rev()),
                "stripprefix" => {
                    let rest =
                        options.list("stripprefix.prefixes").find_map(|prefix| request.target.strip_prefix(prefix));
                    if let Some(rest) = rest {
                        request.target = format!("/{}", rest.strip_prefix('/').unwrap_or(rest));
                    }
                }
                "addprefix" => request.target.insert_str(0, value("prefix")),
                "replacepath" => request.target.replace_range(..request.path_and_query().0.len(), value("path")),
                "redirectscheme" if (value("scheme") == "https") != tls => {
                    let permanent = options.flag("redirectscheme.permanent") == Some(true);
                    return redirect(&request, value("scheme"), value("port"), permanent);
                }
                "retry" => {
                    let attempts = value("attempts").parse().unwrap_or(1).min(MAX_ATTEMPTS);
                    retry = Retry { conditions: vec!["error".into(), "timeout".into()], attempts };
                }
                "redirectscheme" | "headers" | "compress" | "buffering" | "contenttype" => {}
                _ => report.assumptions.push(t!(proxy_setting_ignored, proxy = "Traefik", setting = kind)),
            }
        }
        match router.service.as_str() {
            "noop@internal" => return Decision::Respond(418, String::new()),
            internal if internal.ends_with("@internal") => return Decision::Placeholder,
            foreign if foreign.contains('@') => {
                report.assumptions.push(t!(proxy_external_backend, proxy = "Traefik", name = foreign));
                return Decision::Placeholder;
            }
            own if self.routing.without_port.contains(own) => {
                report.assumptions.push(t!(proxy_no_port_label, router = router.name));
                return Decision::Placeholder;
            }
            _ => {}
        }
        let balancer = self.routing.services.get(&router.service);
        request.tls = Some(balancer.and_then(|options| options.get("server.scheme")) == Some("https"));
        if !request.headers.iter().any(|(name, _)| name == "x-forwarded-proto") {
            request.headers.push(("x-forwarded-proto".into(), (if tls { "https" } else { "http" }).into()));
        }
        report.notes.extend(self.routing.warnings.get(&router.service).cloned());
        report.notes.extend(self.provider_problem());
        let timeout =
            |name: &str| self.settings.options.duration(&format!("serverstransport.forwardingtimeouts.{name}"));
        Decision::Forward(Box::new(Forward {
            pool: router.service.clone(),
            request,
            native: false,
            connect_timeout: timeout("dialtimeout").unwrap_or(Duration::from_secs(30)),
            read_timeout: timeout("responseheadertimeout"),
            retry,
            tried: Vec::new(),
        }))
    }
}

/// Whether an entry point trusts another proxy, which may have ended the clients' TLS.
fn is_behind_proxy(entry: &EntryPoint) -> bool {
    entry.options.has("forwardedheaders") || entry.options.has("proxyprotocol")
}

fn redirect(request: &Request, scheme: &str, port: &str, permanent: bool) -> Decision {
    let is_default = matches!((scheme, port), (_, "") | ("https", "443") | ("http", "80"));
    let port = if is_default { String::new() } else { format!(":{port}") };
    let status = match (permanent, request.method == "GET") {
        (true, true) => 301,
        (true, false) => 308,
        (false, true) => 302,
        (false, false) => 307,
    };
    Decision::Redirect(status, format!("{scheme}://{}{port}{}", request.host_name(), request.target))
}

pub(super) fn error_page(status: u16) -> Decision {
    let body = match status {
        404 => format!("{NO_ROUTER_TEXT}\n"),
        503 => "no available server\n".to_owned(),
        _ => reason_phrase(status).to_owned(),
    };
    Decision::Respond(status, body)
}
