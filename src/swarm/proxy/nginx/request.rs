//! How nginx processes a request: it selects a server and a location, runs the rewrite directives, and picks a handler.
//!
//! Source: nginx's documentation of `ngx_http_core_module`, `ngx_http_rewrite_module` and `ngx_http_proxy_module`.

use super::super::pool::Pool;
use super::super::{Context, Decision, Forward, Request, Retry, regex};
use super::config::{Config, PASS_DIRECTIVES, Upstream, VirtualServer, duration, location_pattern};
use super::syntax::Directive;
use super::{error_page, resolve};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::swarm::filesystem::tree::normalize_path;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::ops::ControlFlow::{self, Break, Continue};

/// nginx's limit on internal redirects.
const MAX_REDIRECTS: usize = 10;
/// Maximum length of a string after its variables are expanded.
const MAX_VALUE_BYTES: usize = 16 << 10;
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(60);
/// The TTL of the answers of Docker's DNS server.
const DNS_TTL: Duration = Duration::from_secs(600);
/// How long nginx caches a failed lookup, unless `valid` is set.
const NEGATIVE_TTL: Duration = Duration::from_secs(10);

/// How the processing of a location ends.
enum Exit {
    Done(Decision),
    /// Search for the location of the new URI.
    Restart,
    /// Continue in this named location.
    Named(String),
    /// Skip the remaining rewrite directives.
    StopRewriting,
}

/// The state of one request.
struct Processor<'a, 'c> {
    request: &'a Request,
    cx: &'a mut Context<'c>,
    pools: &'a mut BTreeMap<String, Pool>,
    /// The blocks that settings are inherited from, outermost first.
    scopes: Vec<&'a Directive>,
    tls: bool,
    uri: String,
    query: String,
    rewritten: bool,
    variables: BTreeMap<String, String>,
}

impl Config {
    pub(in crate::swarm::proxy) fn route(
        &self,
        request: &Request,
        pools: &mut BTreeMap<String, Pool>,
        cx: &mut Context<'_>,
    ) -> Decision {
        let Some(server) = self.select_server(request) else { return Decision::Placeholder };
        let mut listens = self.servers.iter().flat_map(|server| &server.listens);
        let tls = listens.any(|listen| listen.port == request.port && listen.tls);
        if request.tls.is_some_and(|used| used != tls) {
            cx.report.notes.push(t!(proxy_tls_mismatch, port = request.port.to_string()));
            return if tls { error_page(400) } else { Decision::Close };
        }
        cx.report.notes.push(t!(proxy_nginx_server, host = request.host_name(), position = server.block.position));
        let (path, query) = request.path_and_query();
        let mut uri = normalize_path(path);
        if path.ends_with('/') && uri != "/" {
            uri.push('/');
        }
        let (scopes, query, variables) = (vec![&self.http, &server.block], query.to_owned(), BTreeMap::new());
        Processor { request, cx, pools, scopes, tls, uri, query, rewritten: false, variables }.run(&server.block)
    }

    /// Exact names come first, then leading and trailing wildcards by length, regular expressions and the default.
    fn select_server(&self, request: &Request) -> Option<&VirtualServer> {
        let host = request.host_name();
        let rank = |name: &String| {
            let lower = name.to_lowercase();
            let suffix = lower.strip_prefix('*').unwrap_or(&lower);
            match name.strip_prefix('~') {
                Some(pattern) => regex(pattern, true).filter(|pattern| pattern.is_match(&host)).map(|_| (1, 0)),
                None if lower == host || lower.strip_prefix('.') == Some(&host) => Some((4, 0)),
                None if suffix.starts_with('.') && host.ends_with(suffix) => Some((3, suffix.len())),
                None => {
                    lower.strip_suffix('*').filter(|prefix| host.starts_with(prefix)).map(|prefix| (2, prefix.len()))
                }
            }
        };
        let candidates = self.servers.iter().rev().filter_map(|server| {
            let mut listens = server.listens.iter().filter(|listen| listen.port == request.port).peekable();
            listens.peek()?;
            let names = server.block.children("server_name").flat_map(|directive| &directive.args);
            let fallback = (0, usize::from(listens.any(|listen| listen.default)));
            Some((names.filter_map(&rank).max().unwrap_or(fallback), server))
        });
        candidates.max_by_key(|(rank, _)| *rank).map(|(_, server)| server)
    }
}

impl<'a> Processor<'a, '_> {
    fn run(&mut self, server: &'a Directive) -> Decision {
        if let Break(Exit::Done(decision)) = self.rewrite(server) {
            return decision;
        }
        let mut named: Option<String> = None;
        for _ in 0..=MAX_REDIRECTS {
            self.scopes.truncate(2);
            match named.take() {
                Some(name) => self.scopes.extend(server.children("location").find(|location| location.arg(0) == name)),
                None => {
                    if let Some(decision) = self.slash_redirect(server) {
                        return decision;
                    }
                    self.find_location(server);
                }
            }
            match self.run_location() {
                Break(Exit::Done(decision)) => return decision,
                Break(Exit::Named(name)) => named = Some(name),
                Break(Exit::Restart) => {}
                Break(Exit::StopRewriting) | Continue(()) => return Decision::Serve,
            }
        }
        // The loop may be due to a file that the lab does not have.
        self.cannot_evaluate(&self.uri.clone(), server)
    }

    /// A request for `/app` is redirected if `location /app/` has a backend.
    fn slash_redirect(&self, server: &Directive) -> Option<Decision> {
        let find = |path: &str| server.children("location").find(|location| location_pattern(location).1 == path);
        let path = format!("{}/", self.uri);
        find(&path).filter(|_| find(&self.uri).is_none()).and_then(pass_directive)?;
        Some(self.redirect(301, with_query(&path, &self.query)))
    }

    /// Adds the matching locations to the scopes. Returns whether the match is final.
    fn find_location(&mut self, parent: &'a Directive) -> bool {
        let locations = || parent.children("location").map(|location| (location_pattern(location), location));
        if let Some((_, exact)) = locations().find(|(pattern, _)| *pattern == ("=", self.uri.as_str())) {
            self.scopes.push(exact);
            return true;
        }
        let depth = self.scopes.len();
        let prefixes = locations()
            .filter(|((modifier, prefix), _)| matches!(*modifier, "" | "^~") && self.uri.starts_with(prefix));
        if let Some(((modifier, _), longest)) = prefixes.max_by_key(|((_, prefix), _)| prefix.len()) {
            self.scopes.push(longest);
            let is_final = self.find_location(longest);
            if is_final || modifier == "^~" {
                return is_final;
            }
        }
        for ((modifier, pattern), location) in locations().filter(|((modifier, _), _)| modifier.starts_with('~')) {
            if self.matches(pattern, modifier == "~*", &self.uri.clone(), location) {
                self.scopes.truncate(depth);
                self.scopes.push(location);
                self.find_location(location);
                return true;
            }
        }
        false
    }

    /// Matches a regular expression and stores its captures.
    fn matches(&mut self, pattern: &str, ignore_case: bool, text: &str, directive: &Directive) -> bool {
        let Some(compiled) = regex(pattern, ignore_case) else {
            self.cx.report.assumptions.push(t!(
                proxy_condition_assumed,
                condition = pattern,
                position = directive.position
            ));
            return false;
        };
        let Some(captures) = compiled.captures(text) else { return false };
        for (index, name) in compiled.capture_names().enumerate().skip(1) {
            let value = captures.get(index).map_or("", |capture| capture.as_str());
            for name in name.map(str::to_lowercase).into_iter().chain([index.to_string()]) {
                self.variables.insert(name, value.to_owned());
            }
        }
        true
    }

    fn run_location(&mut self) -> ControlFlow<Exit> {
        let location = self.scopes[self.scopes.len() - 1];
        if location.name == "location" {
            self.cx.report.notes.push(t!(proxy_nginx_location, path = self.uri, location = location.args.join(" ")));
            match self.rewrite(location) {
                Break(Exit::StopRewriting) | Continue(()) => {}
                exit => return exit,
            }
        }
        let mut access = self
            .scopes
            .iter()
            .rev()
            .filter_map(|scope| scope.block.iter().find(|line| matches!(line.name.as_str(), "allow" | "deny")));
        if access.next().is_some_and(|rule| rule.name == "deny" && rule.arg(0) == "all") {
            return Break(Exit::Done(error_page(403)));
        }
        if let Some(try_files) = location.children("try_files").next() {
            self.try_files(try_files)?;
        }
        // A matching `if` block is the innermost scope, and may have a backend of its own.
        let mut own_scopes = self.scopes.iter().copied().rev().take_while(|scope| scope.name == "if").chain([location]);
        if let Some(pass) = own_scopes.find_map(pass_directive) {
            return Break(Exit::Done(self.pass(pass, location)));
        }
        let indexes = self.setting("index").map_or(&[][..], |index| &index.args);
        let exists = |name: &&String| self.exists(&format!("{}{name}", self.uri));
        // The application's files are often in a volume that its own container fills.
        let index = indexes.iter().find(exists).or_else(|| indexes.iter().find(|name| name.ends_with(".php")));
        match index.filter(|name| self.uri.ends_with('/') && name.ends_with(".php")) {
            Some(name) => self.restart(format!("{}{name}", self.uri)),
            None => Continue(()),
        }
    }

    fn restart(&mut self, target: String) -> ControlFlow<Exit> {
        self.set_target(&target);
        Break(Exit::Restart)
    }

    fn set_target(&mut self, target: &str) {
        let (path, query) = target.split_once('?').unwrap_or((target, &self.query));
        (self.uri, self.query, self.rewritten) = (path.to_owned(), query.to_owned(), true);
    }

    fn exists(&self, uri: &str) -> bool {
        let root = self.setting("root").map_or("/etc/nginx/html", |root| root.arg(0));
        self.cx.files.exists(&normalize_path(&format!("{root}/{uri}")))
    }

    /// Falls back to the last argument if no file exists. A final `=404` is skipped, since the lab lacks most files.
    fn try_files(&mut self, directive: &Directive) -> ControlFlow<Exit> {
        let Some((fallback, candidates)) = directive.args.split_last() else { return Continue(()) };
        if fallback.starts_with('=')
            || candidates.iter().filter_map(|name| self.expand(name)).any(|uri| self.exists(&uri))
        {
            return Continue(());
        }
        match self.expand(fallback) {
            Some(name) if name.starts_with('@') => Break(Exit::Named(name)),
            Some(target) if target.split('?').next() != Some(&self.uri) => self.restart(target),
            _ => Continue(()),
        }
    }

    /// Runs the `set`, `if`, `rewrite` and `return` directives of a block.
    fn rewrite(&mut self, block: &'a Directive) -> ControlFlow<Exit> {
        let mut changed = false;
        for line in &block.block {
            match line.name.as_str() {
                "set" => {
                    let name = line.arg(0).trim_start_matches('$').to_lowercase();
                    match self.expand(line.arg(1)) {
                        Some(value) => self.variables.insert(name, value),
                        None => self.variables.remove(&name),
                    };
                }
                "if" if self.condition(line) => {
                    self.scopes.push(line);
                    self.rewrite(line)?;
                }
                "break" => return Break(Exit::StopRewriting),
                "return" => return Break(Exit::Done(self.returned(line))),
                "rewrite" if self.matches(line.arg(0), false, &self.uri.clone(), line) => {
                    let Some(mut target) = self.expand(line.arg(1)) else {
                        return Break(Exit::Done(self.cannot_evaluate(line.arg(1), line)));
                    };
                    match target.strip_suffix('?') {
                        Some(rest) => (target, self.query) = (rest.to_owned(), String::new()),
                        None => target = with_query(&target, &self.query),
                    }
                    let is_url = target.starts_with("http://") || target.starts_with("https://");
                    match line.arg(2) {
                        "permanent" => return Break(Exit::Done(self.redirect(301, target))),
                        flag if flag == "redirect" || is_url => return Break(Exit::Done(self.redirect(302, target))),
                        "last" => return self.restart(target),
                        flag => {
                            self.set_target(&target);
                            if flag == "break" {
                                return Break(Exit::StopRewriting);
                            }
                            changed = true;
                        }
                    }
                }
                _ => {}
            }
        }
        if changed { Break(Exit::Restart) } else { Continue(()) }
    }

    /// Evaluates the condition of an `if`. One that cannot be evaluated is false.
    fn condition(&mut self, line: &Directive) -> bool {
        let mut words: Vec<&str> = line.args.iter().map(String::as_str).collect();
        if let [first, .., last] = &mut words[..] {
            (*first, *last) = (first.trim_start_matches('('), last.strip_suffix(')').unwrap_or(last));
        } else if let [only] = &mut words[..] {
            *only = only.trim_matches(['(', ')']);
        }
        let words = words.strip_prefix(&[""]).unwrap_or(&words);
        let value = words.first().filter(|word| word.starts_with('$')).and_then(|word| self.expand(word));
        match (value, words.get(1..).unwrap_or_default()) {
            (Some(value), [] | [""]) => !value.is_empty() && value != "0",
            (Some(value), [operator @ ("=" | "!="), other, ..]) => {
                (self.expand(other) == Some(value)) == (*operator == "=")
            }
            (Some(value), [operator @ ("~" | "~*" | "!~" | "!~*"), pattern, ..]) if regex(pattern, false).is_some() => {
                self.matches(pattern, operator.ends_with('*'), &value, line) != operator.starts_with('!')
            }
            _ => {
                let condition = line.args.join(" ");
                self.cx.report.assumptions.push(t!(proxy_condition_assumed, condition, position = line.position));
                false
            }
        }
    }

    fn returned(&mut self, line: &Directive) -> Decision {
        let (status, text) = line.arg(0).parse::<u16>().map_or((302, line.arg(0)), |status| (status, line.arg(1)));
        self.cx.report.notes.push(t!(proxy_nginx_return, status, position = line.position));
        match (status, self.expand(text)) {
            (444, _) => Decision::Close,
            (301..=303 | 307 | 308, Some(url)) => self.redirect(status, url),
            (301..=303 | 307 | 308, None) => self.cannot_evaluate(text, line),
            (400.., _) if text.is_empty() => error_page(status),
            (_, body) => Decision::Respond(status, body.unwrap_or_else(|| text.to_owned())),
        }
    }

    /// A relative target gets nginx's own port, which differs from the published one.
    fn redirect(&self, status: u16, target: String) -> Decision {
        if !target.starts_with('/') || self.setting("absolute_redirect").is_some_and(|line| line.arg(0) == "off") {
            return Decision::Redirect(status, target);
        }
        let (scheme, default_port) = if self.tls { ("https", 443) } else { ("http", 80) };
        let hidden = self.setting("port_in_redirect").is_some_and(|line| line.arg(0) == "off");
        let port =
            if self.request.port == default_port || hidden { String::new() } else { format!(":{}", self.request.port) };
        Decision::Redirect(status, format!("{scheme}://{}{port}{target}", self.request.host_name()))
    }

    fn cannot_evaluate(&mut self, text: &str, line: &Directive) -> Decision {
        self.cx.report.assumptions.push(t!(proxy_value_assumed, text, position = line.position));
        Decision::Placeholder
    }

    /// The innermost directive of this name.
    fn setting(&self, name: &str) -> Option<&'a Directive> {
        self.scopes.iter().copied().rev().find_map(|scope| scope.block.iter().find(|line| line.name == name))
    }

    /// Replaces variables. Returns `None` if one is not modelled.
    fn expand(&self, text: &str) -> Option<String> {
        let mut parts = text.split('$');
        let mut expanded = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (name, rest) = match part.strip_prefix('{') {
                Some(braced) => braced.split_once('}')?,
                None if part.starts_with(|c: char| c.is_ascii_digit()) => part.split_at(1),
                None => {
                    part.split_at(part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(part.len()))
                }
            };
            expanded += &(self.variable(&name.to_lowercase())? + rest);
            if expanded.len() > MAX_VALUE_BYTES {
                return None;
            }
        }
        Some(expanded)
    }

    fn variable(&self, name: &str) -> Option<String> {
        let request = self.request;
        Some(match name {
            _ if self.variables.contains_key(name) => self.variables[name].clone(),
            "host" => request.host_name(),
            "http_host" => request.host.clone(),
            "server_name" => self.setting("server_name").map_or("", |names| names.arg(0)).to_owned(),
            "server_port" => request.port.to_string(),
            "scheme" => (if self.tls { "https" } else { "http" }).to_owned(),
            "https" => (if self.tls { "on" } else { "" }).to_owned(),
            "request_uri" => request.target.clone(),
            "request_method" => request.method.to_owned(),
            "uri" | "document_uri" => self.uri.clone(),
            "args" | "query_string" => self.query.clone(),
            "is_args" => (if self.query.is_empty() { "" } else { "?" }).to_owned(),
            "remote_addr" => request.client.to_string(),
            _ if name.parse::<u8>().is_ok() => String::new(),
            _ => request.header(&name.strip_prefix("http_")?.replace('_', "-")).to_owned(),
        })
    }

    /// Builds the upstream request of a `proxy_pass` or a similar directive.
    fn pass(&mut self, pass: &Directive, location: &Directive) -> Decision {
        let Some(url) = self.expand(pass.arg(0)) else { return self.cannot_evaluate(pass.arg(0), pass) };
        let (upstream, module) = (Upstream::parse(&url), pass.name.trim_end_matches("_pass"));
        let lacks_scheme = module == "proxy" && !url.contains("://");
        let Some(mut server) = upstream.server().filter(|_| !lacks_scheme) else {
            let problem = if lacks_scheme { "invalid URL prefix in" } else { "invalid port in upstream" };
            self.cx.report.errors.push(format!("{problem} \"{url}\""));
            return error_page(500);
        };
        let group = Some(server.name.to_lowercase()).filter(|name| self.pools.contains_key(name));
        let pool = group.unwrap_or_else(|| format!("{}:{}", server.name, server.port));
        if !self.pools.contains_key(&pool) {
            server.expires = (!server.external).then_some(Time::MIN);
            self.pools.insert(pool.clone(), Pool { servers: vec![server] });
        }
        if let Some(decision) = self.refresh(&pool) {
            return decision;
        }
        let target = match upstream.uri {
            "" if self.rewritten => with_query(&self.uri, &self.query),
            "" => self.request.target.clone(),
            uri if pass.arg(0).contains('$') => uri.to_owned(),
            uri => match self.uri.strip_prefix(location_pattern(location).1) {
                Some(rest) => with_query(&format!("{uri}{rest}"), &self.query),
                None => with_query(&self.uri, &self.query),
            },
        };
        let setting = |name: &str| self.setting(&format!("{module}_{name}"));
        let timeout = |name| setting(name).and_then(|line| duration(line.arg(0))).unwrap_or(DEFAULT_TIMEOUT);
        let attempts =
            setting("next_upstream_tries").and_then(|line| line.arg(0).parse().ok()).filter(|tries| *tries > 0);
        let retry = Retry {
            conditions: setting("next_upstream")
                .map_or_else(|| vec!["error".into(), "timeout".into()], |line| line.args.clone()),
            attempts: attempts.unwrap_or(usize::MAX),
        };
        let mut request = Request { target, tls: Some(upstream.tls), ..self.request.clone() };
        if module == "proxy" {
            request.host = upstream.authority.to_owned();
            self.set_headers(&mut request);
        }
        let (connect_timeout, read_timeout) = (timeout("connect_timeout"), Some(timeout("read_timeout")));
        let native = module != "proxy";
        Decision::Forward(Box::new(Forward {
            pool,
            request,
            native,
            connect_timeout,
            read_timeout,
            retry,
            tried: Vec::new(),
        }))
    }

    /// Applies `proxy_set_header`. A block that has any does not inherit those of the outer blocks.
    fn set_headers(&self, request: &mut Request) {
        let scope = self.scopes.iter().rev().find(|scope| scope.children("proxy_set_header").next().is_some());
        for line in scope.into_iter().flat_map(|scope| scope.children("proxy_set_header")) {
            let (name, Some(value)) = (line.arg(0).to_lowercase(), self.expand(line.arg(1))) else { continue };
            if name == "host" {
                request.host = value;
            } else {
                request.headers.retain(|(key, _)| *key != name);
                request.headers.push((name, value));
            }
        }
    }

    /// Resolves the pool's dynamic names whose answers have expired. Returns the error page if none has an address.
    fn refresh(&mut self, name: &str) -> Option<Decision> {
        let (resolver, network) = (self.setting("resolver"), self.cx.network);
        let mut upstreams =
            self.scopes[0].children("upstream").filter(|upstream| upstream.arg(0).eq_ignore_ascii_case(name));
        let resolver = upstreams.find_map(|upstream| upstream.children("resolver").next()).or(resolver);
        let options = || resolver.into_iter().flat_map(|resolver| &resolver.args);
        let valid = options().find_map(|arg| duration(arg.strip_prefix("valid=")?));
        let asks_docker = options().any(|arg| arg.split(':').next() == Some("127.0.0.11"));
        let (pool, now) = (self.pools.get_mut(name)?, network.now());
        for server in pool.servers.iter_mut().filter(|server| server.expires.is_some_and(|at| at <= now)) {
            let is_address = server.name.parse::<Ipv4Addr>().is_ok();
            if resolver.is_none() && !is_address {
                self.cx.report.errors.push(format!("no resolver defined to resolve {}", server.name));
                self.cx.report.notes.push(t!(proxy_no_resolver, name = server.name));
                return Some(error_page(502));
            }
            let mut found = resolve(server, false, network);
            if !asks_docker && !is_address && !server.external {
                server.set_addresses(&[]);
                found = false;
            }
            server.expires = Some(now + valid.unwrap_or(if found { DNS_TTL } else { NEGATIVE_TTL }));
        }
        let unresolved = pool.size() == 0 && pool.external_server().is_none();
        let server = pool.servers.first().filter(|server| unresolved && server.expires.is_some())?;
        self.cx.report.errors.push(format!("{} could not be resolved (3: Host not found)", server.name));
        self.cx.report.notes.push(match asks_docker {
            true => t!(proxy_not_resolved, name = server.name),
            false => t!(proxy_wrong_resolver, name = server.name),
        });
        Some(error_page(502))
    }
}

fn pass_directive(block: &Directive) -> Option<&Directive> {
    block.block.iter().find(|line| PASS_DIRECTIVES.contains(&line.name.as_str()))
}

fn with_query(target: &str, query: &str) -> String {
    match query {
        "" => target.to_owned(),
        _ => format!("{target}{}{query}", if target.contains('?') { '&' } else { '?' }),
    }
}
