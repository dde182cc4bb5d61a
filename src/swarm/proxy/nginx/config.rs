//! Checks an nginx configuration as nginx does at start, and collects its virtual servers and upstream groups.

use super::super::pool::{Pool, Server};
use super::super::{Files, LoadError, Report, Route};
use super::directives::{check_arguments, check_placement, report_unknown_names};
use super::syntax::{DEFAULT_SITE, Directive};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::shell::absolute;
use crate::swarm::filesystem::tree::parent_dir;
use crate::swarm::rules::Rules;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

/// The directives that send a request to a backend.
pub(super) const PASS_DIRECTIVES: [&str; 5] = ["proxy_pass", "fastcgi_pass", "grpc_pass", "scgi_pass", "uwsgi_pass"];
/// Directives that can change a request's result, but have no effect here.
const IGNORED: &str = "allow auth_basic auth_request deny hash ip_hash js_content least_conn limit_conn limit_except limit_req \
                       mirror proxy_cache proxy_intercept_errors random ssl_verify_client";
const MAX_WEIGHT: i64 = 1_000_000;

#[derive(Debug)]
pub(in crate::swarm::proxy) struct Config {
    pub(super) path: String,
    /// The `http` block, without its servers.
    pub(super) http: Directive,
    pub(super) servers: Vec<VirtualServer>,
    /// The ports, each with whether it is bound only to a loopback address.
    pub(super) ports: Vec<(u16, bool)>,
    /// The `upstream` blocks by name, and the servers that are named directly by `HOST:PORT`.
    pub(super) pools: BTreeMap<String, Pool>,
    /// The names to resolve at start: the pool, the server's index in it, and the error if the name does not exist.
    pub(super) lookups: Vec<(String, usize, String)>,
    /// Whether it does more than serve static files.
    pub(super) routes_requests: bool,
}

#[derive(Debug)]
pub(super) struct VirtualServer {
    pub listens: Vec<Listen>,
    pub block: Directive,
}

#[derive(Debug)]
pub(super) struct Listen {
    address: String,
    pub port: u16,
    pub default: bool,
    pub tls: bool,
}

/// The argument of `proxy_pass` or a similar directive.
pub(super) struct Upstream<'a> {
    pub tls: bool,
    /// The host and the port as written.
    pub authority: &'a str,
    /// The path that replaces the location's prefix, or an empty string.
    pub uri: &'a str,
}

impl<'a> Upstream<'a> {
    pub fn parse(url: &'a str) -> Self {
        let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
        let end = rest.find(['/', '?']).filter(|_| !rest.starts_with("unix:")).unwrap_or(rest.len());
        Self { tls: matches!(scheme, "https" | "grpcs"), authority: &rest[..end], uri: &rest[end..] }
    }

    /// Returns `None` if the port is invalid. Unix sockets and IPv6 addresses count as servers outside the lab.
    pub fn server(&self) -> Option<Server> {
        let default_port = if self.tls { 443 } else { 80 };
        if self.authority.starts_with("unix:") || self.authority.starts_with('[') {
            let mut server = Server::new(self.authority, default_port);
            server.external = true;
            return Some(server);
        }
        Some(match self.authority.split_once(':') {
            Some((name, port)) => Server::new(name, port.parse().ok().filter(|port| *port > 0)?),
            None => Server::new(self.authority, default_port),
        })
    }
}

/// Parses a time such as `30`, `500ms` or `1m`.
pub(super) fn duration(text: &str) -> Option<Duration> {
    let parsed = Duration::parse(text).or_else(|_| Duration::parse(&format!("{text}s"))).ok();
    parsed.filter(|time| (Duration::ZERO..=Duration::from_hours(24 * 365)).contains(time))
}

/// The modifier and the pattern of a `location`.
pub(super) fn location_pattern(location: &Directive) -> (&str, &str) {
    if location.args.len() > 1 {
        return (location.arg(0), location.arg(1));
    }
    let word = location.arg(0);
    let modifier = ["=", "~*", "~"].into_iter().find(|modifier| word.starts_with(modifier)).unwrap_or("");
    (modifier, &word[modifier.len()..])
}

fn is_pass(directive: &Directive) -> bool {
    PASS_DIRECTIVES.contains(&directive.name.as_str())
}

/// Real nginx does not start without its certificates. A project seldom has those of its production hosts, so a missing
/// one is only an assumption here.
fn report_missing_certificates(root: &Directive, main_file: &str, files: &dyn Files, report: &mut Report) {
    for directive in root.descendants() {
        let name = directive.arg(0);
        let is_certificate = matches!(directive.name.as_str(), "ssl_certificate" | "ssl_certificate_key");
        // A name with a variable is resolved for each request, and `data:` or `engine:` names no file.
        if !is_certificate || name.contains(['$', ':']) {
            continue;
        }
        let path = absolute(parent_dir(main_file), name);
        if !files.exists(&path) {
            report.assumptions.push(t!(proxy_certificate_assumed, path));
        }
    }
}

impl Config {
    pub(super) fn new(
        path: &str,
        directives: Vec<Directive>,
        files: &dyn Files,
        rules: Rules,
        report: &mut Report,
    ) -> Result<Self, LoadError> {
        let empty = Directive { name: String::new(), args: Vec::new(), block: Vec::new(), position: String::new() };
        let root = Directive { block: directives, ..empty.clone() };
        check_arguments(&root)?;
        check_nesting(&root)?;
        if rules.nginx_checks_placement {
            check_placement(&root)?;
        }
        if root.children("events").next().is_none() {
            return Err(LoadError::Fatal("no \"events\" section in configuration".into()));
        }
        let mut config = Self {
            path: path.to_owned(),
            http: root.children("http").next().cloned().unwrap_or(empty),
            servers: Vec::new(),
            ports: Vec::new(),
            pools: BTreeMap::new(),
            lookups: Vec::new(),
            routes_requests: false,
        };
        let mut stream_listens = Vec::new();
        for section in root.block.iter().filter(|section| matches!(section.name.as_str(), "http" | "stream")) {
            section.children("upstream").try_for_each(|upstream| config.add_upstream(upstream))?;
            let all = section.descendants();
            all.iter().filter(|directive| is_pass(directive)).try_for_each(|pass| config.add_pass(pass, section))?;
            config.routes_requests |= all
                .iter()
                .any(|directive| is_pass(directive) || matches!(directive.name.as_str(), "return" | "rewrite"));
            for block in section.children("server") {
                let listens = listens(block)?;
                if section.name == "http" {
                    config.servers.push(VirtualServer { listens, block: block.clone() });
                } else {
                    report.assumptions.push(t!(proxy_stream_assumed));
                    stream_listens.extend(listens);
                }
            }
        }
        config.routes_requests |= !config.lookups.is_empty();
        config.http.block.retain(|directive| directive.name != "server");
        config.check_default_servers()?;
        report_unknown_names(&root, report);
        report_missing_certificates(&root, path, files, report);
        if files.may_differ(DEFAULT_SITE) && !files.exists(DEFAULT_SITE) {
            config.drop_default_site(report);
        }
        let all_listens = || config.servers.iter().flat_map(|server| &server.listens).chain(&stream_listens);
        let is_private = |port: u16| all_listens().filter(|listen| listen.port == port).all(Listen::is_loopback);
        let ports: BTreeSet<u16> = all_listens().map(|listen| listen.port).collect();
        config.ports = ports.into_iter().map(|port| (port, is_private(port))).collect();
        if config.ports.is_empty() {
            return Err(LoadError::NotUnderstood(t!(proxy_no_servers)));
        }
        for directive in root.descendants().into_iter().filter(|_| config.routes_requests) {
            let replaces_status =
                directive.name == "error_page" && directive.args.iter().any(|arg| arg.starts_with('='));
            let denies_all = directive.name == "deny" && directive.arg(0) == "all";
            let ignored = IGNORED.split_whitespace().any(|name| name == directive.name);
            if replaces_status || (ignored && !denies_all && directive.arg(0) != "off") {
                report.assumptions.push(t!(proxy_setting_ignored, proxy = "nginx", setting = directive.name));
            }
        }
        Ok(config)
    }

    /// Dockerfiles commonly remove the image's site with `RUN rm`, so that their own one gets the requests for port 80.
    fn drop_default_site(&mut self, report: &mut Report) {
        let on_port_80 = |server: &&VirtualServer| server.listens.iter().any(|listen| listen.port == 80);
        let index = self.servers.iter().position(|server| server.block.position.starts_with(DEFAULT_SITE));
        if let Some(index) =
            index.filter(|_| self.routes_requests && self.servers.iter().filter(on_port_80).count() > 1)
        {
            self.servers.remove(index);
            report.assumptions.push(t!(proxy_default_site_assumed, path = DEFAULT_SITE));
        }
    }

    fn check_default_servers(&self) -> Result<(), LoadError> {
        let mut seen = BTreeSet::new();
        for server in &self.servers {
            for Listen { address, port, .. } in server.listens.iter().filter(|listen| listen.default) {
                if !seen.insert((address, port)) {
                    return Err(server.block.conflict(&format!("a duplicate default server for {address}:{port}")));
                }
            }
        }
        Ok(())
    }

    fn add_upstream(&mut self, upstream: &Directive) -> Result<(), LoadError> {
        if upstream.children("server").next().is_none() {
            return Err(upstream.error("no servers are inside upstream"));
        }
        let name = upstream.arg(0).to_lowercase();
        self.pools.entry(name.clone()).or_default();
        for line in upstream.children("server") {
            let authority = line.arg(0);
            let invalid = || line.error(&format!("invalid port in upstream \"{authority}\""));
            let mut server = Upstream { tls: false, authority, uri: "" }.server().ok_or_else(invalid)?;
            let option = |name: &str| line.args.iter().find_map(|arg| arg.strip_prefix(name)?.strip_prefix('='));
            let flag = |name: &str| line.args.iter().skip(1).any(|arg| arg == name);
            server.weight = option("weight").and_then(|text| text.parse().ok()).unwrap_or(1).clamp(1, MAX_WEIGHT);
            server.max_fails = option("max_fails").and_then(|text| text.parse().ok()).unwrap_or(1);
            server.fail_timeout = option("fail_timeout").and_then(duration).unwrap_or(server.fail_timeout);
            (server.backup, server.expires) = (flag("backup"), flag("resolve").then_some(Time::MIN));
            let error = line.message(&format!("host not found in upstream \"{authority}\""));
            // A server that is marked as down must resolve too.
            let pool = if flag("down") { format!("{name} down") } else { name.clone() };
            self.add_server(&pool, server, error);
        }
        Ok(())
    }

    fn add_server(&mut self, pool: &str, server: Server, error: String) {
        let servers = &mut self.pools.entry(pool.to_owned()).or_default().servers;
        if server.expires.is_none() && !server.external {
            self.lookups.push((pool.to_owned(), servers.len(), error));
        }
        servers.push(server);
    }

    fn add_pass(&mut self, pass: &Directive, section: &Directive) -> Result<(), LoadError> {
        let url = pass.arg(0);
        if url.contains('$') {
            return check_template_variables(url, section);
        }
        let has_scheme = ["http://", "https://"].iter().any(|scheme| url.to_lowercase().starts_with(scheme));
        if pass.name == "proxy_pass" && section.name == "http" && !has_scheme {
            return Err(pass.error("invalid URL prefix"));
        }
        let upstream = Upstream::parse(url);
        let invalid = || pass.error(&format!("invalid port in upstream \"{}\"", upstream.authority));
        let mut server = upstream.server().ok_or_else(invalid)?;
        let (name, key) = (server.name.clone(), format!("{}:{}", server.name, server.port));
        if name.is_empty() {
            return Err(pass.error(&format!("no host in upstream \"{}\"", upstream.authority)));
        }
        if self.pools.contains_key(&name.to_lowercase()) {
            return match upstream.authority.contains(':') {
                true => Err(pass.error(&format!("upstream \"{name}\" may not have port {}", server.port))),
                false => Ok(()),
            };
        }
        if !self.pools.contains_key(&key) {
            server.max_fails = 1;
            self.add_server(&key, server, pass.message(&format!("host not found in upstream \"{name}\"")));
        }
        Ok(())
    }

    /// A sample request for each prefix location that has a backend.
    pub(in crate::swarm::proxy) fn routes(&self) -> Vec<Route> {
        let mut routes = Vec::new();
        for server in &self.servers {
            let names = server.block.children("server_name").flat_map(|directive| &directive.args);
            let host = names.filter(|name| !name.starts_with('~') && *name != "_").find(|name| !name.is_empty());
            let host = host.map(|name| name.trim_start_matches('.').replace('*', "www"));
            for location in server.block.descendants().into_iter().filter(|directive| directive.name == "location") {
                let (modifier, pattern) = location_pattern(location);
                let path = match modifier {
                    "~" | "~*" if pattern.contains(".php") => "/index.php",
                    "~" | "~*" => continue,
                    _ if pattern.starts_with('@') => "/",
                    _ => pattern,
                };
                for backend in
                    location.block.iter().filter(|line| is_pass(line)).flat_map(|pass| self.backends(pass, server))
                {
                    let route = |listen: &Listen| Route {
                        port: listen.port,
                        host: host.clone(),
                        path: path.to_owned(),
                        backend: backend.clone(),
                        is_exact: true,
                        gets_tls: false,
                        problem: None,
                    };
                    routes.extend(server.listens.iter().map(route));
                }
            }
        }
        routes
    }

    /// The host names behind a `proxy_pass`, with the variables that `set` defines replaced.
    fn backends(&self, pass: &Directive, server: &VirtualServer) -> Vec<String> {
        let mut url = pass.arg(0).to_owned();
        let line =
            |directive: &Directive| directive.position.rsplit(':').next().and_then(|line| line.parse::<usize>().ok());
        let sets = server.block.descendants().into_iter().filter(|set| set.name == "set" && line(set) <= line(pass));
        for set in sets.rev().filter(|set| !set.arg(1).contains('$')) {
            let name = set.arg(0).trim_start_matches('$');
            url = url.replacen(&format!("${{{name}}}"), set.arg(1), 1).replacen(&format!("${name}"), set.arg(1), 1);
        }
        let name = Upstream::parse(&url).authority.split([':', '$']).next().unwrap_or_default();
        match self.pools.get(&name.to_lowercase()) {
            Some(pool) => pool.servers.iter().map(|server| server.name.clone()).collect(),
            None => vec![name.to_owned()],
        }
    }
}

/// Rejects `${NAME}` that a template was meant to replace. nginx's own variables are lowercase by convention.
fn check_template_variables(text: &str, section: &Directive) -> Result<(), LoadError> {
    for part in text.split('$').skip(1) {
        let name = part.trim_start_matches('{').split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next();
        let Some(name) = name.filter(|name| name.starts_with(|c: char| c.is_ascii_uppercase())) else { continue };
        let name = name.to_lowercase();
        let defines = |directive: &&Directive| {
            let defining = !is_pass(directive) && !directive.name.ends_with("_header");
            defining
                && directive
                    .args
                    .iter()
                    .map(|arg| arg.to_lowercase())
                    .any(|arg| arg == format!("${name}") || arg.contains(&format!("<{name}>")))
        };
        if !matches!(name.as_str(), "host" | "uri" | "request_uri" | "scheme" | "server_name" | "server_port")
            && !section.descendants().iter().any(defines)
        {
            return Err(LoadError::Fatal(format!("unknown \"{name}\" variable").into()));
        }
    }
    Ok(())
}

/// Rejects the directives that are commonly put in the wrong block, and duplicate locations.
fn check_nesting(parent: &Directive) -> Result<(), LoadError> {
    let (context, mut prefixes) = (parent.name.as_str(), BTreeSet::new());
    for child in &parent.block {
        let allowed = match child.name.as_str() {
            "events" | "http" | "stream" | "user" | "worker_processes" | "pid" => context.is_empty(),
            "server" => matches!(context, "http" | "stream" | "mail" | "upstream"),
            "upstream" => matches!(context, "http" | "stream"),
            "location" => matches!(context, "server" | "location"),
            "listen" => context == "server",
            _ => true,
        };
        if !allowed {
            return Err(child.conflict(&format!("\"{}\" directive is not allowed here", child.name)));
        }
        let (modifier, pattern) = location_pattern(child);
        let is_prefix = child.name == "location" && !modifier.starts_with('~') && !pattern.starts_with('@');
        if is_prefix && !prefixes.insert((modifier == "=", pattern)) {
            return Err(child.conflict(&format!("duplicate location \"{pattern}\"")));
        }
        if let Some(pass) = child.children("proxy_pass").next().filter(|_| child.name == "server" && context == "http")
        {
            return Err(pass.conflict("\"proxy_pass\" directive is not allowed here"));
        }
        let has_uri = |pass: &&Directive| !pass.arg(0).contains('$') && !Upstream::parse(pass.arg(0)).uri.is_empty();
        if let Some(pass) = child.children("proxy_pass").find(has_uri).filter(|_| !is_prefix) {
            return Err(pass.error(
                "\"proxy_pass\" cannot have URI part in location given by regular expression, or inside named location, \
                 or inside \"if\" statement, or inside \"limit_except\" block",
            ));
        }
        // Blocks such as `map` and `types` hold data instead of directives.
        if matches!(child.name.as_str(), "http" | "stream" | "server" | "location" | "if") {
            check_nesting(child)?;
        }
    }
    Ok(())
}

fn listens(server: &Directive) -> Result<Vec<Listen>, LoadError> {
    let mut listens = Vec::new();
    let has = |line: &Directive, flag: &str| line.args.iter().any(|arg| arg == flag);
    for line in server.children("listen").filter(|line| !line.arg(0).starts_with("unix:")) {
        if let Some(stray) = ["server_name", "listen", "location", "root"].into_iter().find(|name| has(line, name)) {
            return Err(line.error(&format!("invalid parameter \"{stray}\"")));
        }
        let text = line.arg(0);
        let (address, port) = match text.rsplit_once(':').filter(|_| !text.ends_with(']')) {
            Some((address, port)) => (address.replace('*', "0.0.0.0"), port),
            None if text == "localhost" || text.contains(['.', '[']) => (text.to_owned(), "80"),
            None => ("0.0.0.0".to_owned(), text),
        };
        let port =
            port.parse().map_err(|_| LoadError::NotUnderstood(line.message(&format!("listen {text}")).into()))?;
        let default = (has(line, "default_server") || has(line, "default")) && !has(line, "quic");
        listens.push(Listen {
            address,
            port,
            default,
            tls: has(line, "ssl") || server.children("ssl").any(|ssl| ssl.arg(0) == "on"),
        });
    }
    if server.children("listen").next().is_none() {
        listens.push(Listen { address: "0.0.0.0".to_owned(), port: 80, default: false, tls: false });
    }
    Ok(listens)
}

impl Listen {
    fn is_loopback(&self) -> bool {
        matches!(self.address.as_str(), "localhost" | "[::1]")
            || self.address.parse::<Ipv4Addr>().is_ok_and(|address| address.is_loopback())
    }
}
