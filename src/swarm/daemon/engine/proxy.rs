//! Starts and reloads the reverse proxy of a container.
//!
//! A proxy needs the network to resolve names and to poll the swarm, so the world runs those steps, as it does for commands.
//!
//! Source: docs/reference/images.md; the entrypoint scripts of the official nginx image.

mod unread;

use super::events::EventSubject;
use super::{Container, Engine, EngineContext, EngineOutbox};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::swarm::api::ExecRequest;
use crate::swarm::daemon::exec::programs::basename;
use crate::swarm::daemon::exec::{Role, envsubst};
use crate::swarm::daemon::image::{familiar, repository, tag, without_digest};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::{Change, Tree, dir_prefix};
use crate::swarm::object::ContainerId;
use crate::swarm::proxy::{Files, LoadError, Proxy, Report, Route, nginx, traefik};
use crate::swarm::requests::client::Network;
use crate::swarm::rules::Rules;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Time from a proxy's start until it first uses the network.
const STARTUP_DELAY: Duration = Duration::from_millis(100);
const TEMPLATE_DIR: &str = "/etc/nginx/templates";
/// The last parts of the repository names of proxies that are not modelled.
const OTHER_PROXIES: &str = "apisix caddy-docker-proxy docker-flow-proxy envoy envoy-alpine haproxy haproxy-alpine kong krakend \
                             nginx-proxy nginx-proxy-manager oauth2-proxy openresty swag traefik varnish";
/// Web servers, each with the word in its command or configuration that makes it a proxy.
const PROXY_KEYWORDS: [(&str, &str); 5] = [
    ("caddy", "reverse_proxy"),
    ("caddy", "reverse-proxy"),
    ("httpd", "ProxyPass"),
    ("nginx", "_pass"),
    ("nginx-unprivileged", "_pass"),
];

/// Whether the images with this last part of a repository name do nothing but forward requests.
pub(crate) fn is_proxy_name(name: &str) -> bool {
    OTHER_PROXIES.split_whitespace().any(|proxy| proxy == name)
}

/// Whether they are a web server, which its configuration can make a proxy.
pub(crate) fn is_web_server_name(name: &str) -> bool {
    PROXY_KEYWORDS.iter().any(|(server, _)| *server == name)
}

/// A container's files, for its proxy.
pub(crate) struct ProxyFiles<'a> {
    pub container: &'a Container,
    pub layer: &'a Tree,
    pub disk: &'a HostFileSystem,
}

impl Files for ProxyFiles<'_> {
    fn read(&self, path: &str) -> Option<String> {
        let file = self.container.file(self.layer, self.disk, path)?;
        self.disk.text_of(&file)
    }

    fn exists(&self, path: &str) -> bool {
        self.container.file(self.layer, self.disk, path).is_some()
    }

    fn under(&self, dir: &str) -> Vec<String> {
        let mut paths = self.container.supplied_paths(self.disk);
        paths.extend(self.layer.within(dir).map(|(path, _)| path.to_owned()));
        let prefix = dir_prefix(dir);
        paths.retain(|path| path.starts_with(&prefix) && self.container.file(self.layer, self.disk, path).is_some());
        paths.sort();
        paths.dedup();
        paths
    }

    fn hides(&self, path: &str) -> bool {
        self.layer.get(path).is_some()
            || self.container.contents.has_removed(path)
            || self.container.mount_at(path).is_some_and(|mount| mount.kind != "volume")
    }

    fn may_differ(&self, path: &str) -> bool {
        let contents = &self.container.contents;
        if contents.certainty.is_none() {
            return contents.skipped_run;
        }
        let is_injected = self.container.files.iter().any(|file| file.path == path);
        if is_injected || self.container.mount_at(path).is_some_and(|mount| mount.kind != "volume") {
            return false;
        }
        // A file that the container has written may come from any file of the image, such as a template.
        contents.may_differ(path) || (contents.skipped_run && self.layer.file(path).is_some())
    }
}

impl<'a> ProxyFiles<'a> {
    pub fn of(container: &'a Container, disk: &'a HostFileSystem) -> Self {
        Self { container, layer: &container.layer, disk }
    }

    /// Reads nginx's configuration, and resolves its names if `network` is given. An error is not fatal if something that
    /// the lab does not run may prevent it: a script in `/docker-entrypoint.d` or a start-up script may still rewrite
    /// the files, and a DNS search domain may complete a name.
    pub fn load_nginx(
        &self,
        path: &str,
        network: Option<&dyn Network>,
        rules: Rules,
        report: &mut Report,
    ) -> Result<Option<nginx::Loaded>, LoadError> {
        let result = nginx::load(path, self, rules, report).and_then(|mut loaded| {
            if let (Some(proxy), Some(network)) = (loaded.as_mut().and_then(|loaded| loaded.proxy.as_mut()), network) {
                proxy.resolve_upstreams(network, report)?;
            }
            Ok(loaded)
        });
        let is_uncertain = || {
            !self.under("/docker-entrypoint.d").is_empty()
                || !self.container.dns().search.is_empty()
                || (self.container.script && !self.under(TEMPLATE_DIR).is_empty())
        };
        match result {
            Err(LoadError::Fatal(error)) if is_uncertain() => Err(LoadError::NotUnderstood(error.message.into())),
            result => result,
        }
    }

    /// The files that nginx's entrypoint script makes from templates.
    fn render_templates(&self) -> Vec<Change> {
        let env = [self.container.contents.env.clone(), self.container.env()].concat();
        let mut variables: BTreeMap<&str, &str> = env.iter().filter_map(|pair| pair.split_once('=')).collect();
        let hostname = self.container.hostname();
        variables.entry("HOSTNAME").or_insert(&hostname);
        if variables.contains_key("NGINX_ENTRYPOINT_LOCAL_RESOLVERS") {
            variables.insert("NGINX_LOCAL_RESOLVERS", "127.0.0.11");
        }
        let option =
            |name: &str, default| variables.get(&*format!("NGINX_ENVSUBST_{name}")).copied().unwrap_or(default);
        let (source, suffix) =
            (dir_prefix(option("TEMPLATE_DIR", TEMPLATE_DIR)), option("TEMPLATE_SUFFIX", ".template"));
        let filter = Some(option("FILTER", ""))
            .filter(|filter| !filter.is_empty())
            .and_then(|filter| regex::Regex::new(filter).ok());
        let lookup = |name: &str| {
            variables.get(name).copied().filter(|_| filter.as_ref().is_none_or(|filter| filter.is_match(name)))
        };
        let render = |path: &String| {
            let name = path.strip_prefix(&source)?.strip_suffix(suffix)?;
            let content = envsubst::substitute(&self.read(path)?, &lookup).into_bytes().into();
            Some(Change::Write {
                path: dir_prefix(option("OUTPUT_DIR", "/etc/nginx/conf.d")) + name,
                content,
                append: false,
            })
        };
        self.under(&source).iter().filter_map(render).collect()
    }

    /// Whether the container is a proxy of a kind that is not modelled.
    fn is_other_proxy(&self, argv: &[String]) -> bool {
        let container = self.container;
        let name = basename(if container.contents.name.is_empty() {
            repository(&container.image)
        } else {
            &container.contents.name
        });
        let mentions = |keyword: &str| {
            let in_file = |path: &String| container.settings_in(self.layer, self.disk, path, argv).contains(keyword);
            argv.iter().any(|word| word == keyword) || container.supplied_paths(self.disk).iter().any(in_file)
        };
        is_proxy_name(name) || PROXY_KEYWORDS.iter().any(|(server, keyword)| *server == name && mentions(keyword))
    }
}

impl Container {
    /// Whether its server is the catalogue's image of this name, not redefined by a scenario.
    pub(crate) fn serves_as(&self, name: &str) -> bool {
        let contents = &self.contents;
        self.program.own
            && contents.name == name
            && !contents.port_directives.is_empty()
            && !self.runtime.assumed_server
    }

    /// The proxy that handles its requests.
    pub(crate) fn proxy(&self) -> Option<&Proxy> {
        self.runtime.proxy.as_deref().filter(|_| self.program.own)
    }

    /// The requests that its proxy forwards.
    pub(crate) fn proxy_routes(&self) -> Vec<Route> {
        self.proxy().map(Proxy::routes).unwrap_or_default()
    }

    /// The main configuration file of its running nginx.
    pub(crate) fn nginx_file(&self) -> String {
        self.proxy().and_then(Proxy::main_file).map_or_else(|| nginx::main_file(self.runtime.argv()), str::to_owned)
    }

    pub(super) fn listen_on(&mut self, ports: &[(u16, bool)]) {
        self.ports = Some(ports.iter().map(|(port, _)| *port).collect());
        self.loopback_ports = ports.iter().filter(|(_, loopback)| *loopback).map(|(port, _)| *port).collect();
    }

    pub(crate) fn not_forwarding(&self, reason: &Text) -> Text {
        t!(proxy_not_understood, image = familiar(without_digest(&self.image)), reason)
    }
}

impl Engine {
    /// Reads the configuration of a server that has just started with `argv`, if it is a proxy.
    pub(super) fn start_proxy(
        &mut self,
        id: ContainerId,
        argv: &[String],
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if self.fail_without_settings(id, argv, cx, out) {
            return;
        }
        // An image with `calls` has been described by the user.
        let Some(container) = self.containers.get(&id).filter(|container| container.behaviour.asks().next().is_none())
        else {
            return;
        };
        let (files, mut report) = (ProxyFiles::of(container, &self.paths), Report::default());
        let loaded = if container.serves_as("traefik") {
            let tag = container.contents.id.is_empty().then(|| tag(&container.image));
            let env = [container.contents.env.clone(), container.env()].concat();
            traefik::load(argv, &env, tag, &files, self.rules, &mut report)
                .map(|(proxy, ports)| Some((ports, Some(proxy))))
        } else if container.serves_as("nginx") {
            let unchanged =
                container.files.is_empty() && container.mounts.is_empty() && container.contents.id.is_empty();
            if unchanged && !container.script {
                return;
            }
            let command = if container.script { argv } else { &container.program.words[..] };
            if command.first().is_some_and(|program| basename(program) == "docker-entrypoint.sh") {
                let rendered = files.render_templates();
                self.write(id, &rendered, cx);
            }
            let files = ProxyFiles::of(&self.containers[&id], &self.paths);
            let loaded = files.load_nginx(&nginx::main_file(argv), None, self.rules, &mut report);
            loaded.map(|loaded| loaded.map(|loaded| (loaded.ports, loaded.proxy)))
        } else {
            if container.program.own && files.is_other_proxy(argv) {
                self.assumptions.push(t!(proxy_not_modelled, image = familiar(without_digest(&container.image))));
            }
            return;
        };
        self.assumptions.append(&mut report.assumptions);
        let Some(container) = self.containers.get_mut(&id) else { return };
        match loaded {
            Ok(None) => {}
            Ok(Some((ports, proxy))) => {
                container.listen_on(&ports);
                if let Some(mut proxy) = proxy {
                    if proxy.watches_containers() {
                        self.watchers.insert(id);
                    }
                    let needs_network = proxy.is_nginx() || proxy.api_endpoint().is_some();
                    proxy.next_step = needs_network.then_some(cx.now + STARTUP_DELAY);
                    self.install_proxy(id, Some(proxy), out);
                }
            }
            Err(error) => self.server_load_failed(id, error, true, cx, out),
        }
    }

    /// Sets a container's proxy, and schedules its next step.
    pub(crate) fn install_proxy(&mut self, id: ContainerId, proxy: Option<Proxy>, out: &mut EngineOutbox) {
        if let Some(at) = proxy.as_ref().and_then(|proxy| proxy.next_step) {
            self.spawn(id, ExecRequest::default(), Role::Proxy, at, out);
        }
        self.containers.update(id, |container| container.runtime.proxy = proxy.map(Arc::new));
    }

    /// Schedules a refresh of each Docker provider, if an event after the first `earlier` ones concerns it.
    /// Source: Traefik's `pkg/provider/docker/pdocker.go`.
    pub(crate) fn notify_watchers(&mut self, earlier: usize, now: Time, out: &mut EngineOutbox) {
        if self.watchers.is_empty() {
            return;
        }
        let has_change = out.events.iter().skip(earlier).any(|event| {
            let EventSubject::Container { action, .. } = &event.subject else { return false };
            action == "start" || action == "die" || action.starts_with("health_status")
        });
        if !has_change {
            return;
        }
        self.watchers.retain(|id| self.containers.get(id).is_some_and(Container::runs));
        for id in self.watchers.clone() {
            let Some(mut proxy) = self.containers[&id].proxy().cloned() else { continue };
            proxy.next_step = proxy.refresh_time(now);
            if proxy.next_step.is_some() {
                self.install_proxy(id, Some(proxy), out);
            }
        }
    }

    /// Makes nginx reload its configuration at `at`. Returns whether the container runs nginx.
    pub(super) fn reload_nginx(&mut self, id: ContainerId, at: Time, out: &mut EngineOutbox) -> bool {
        let is_nginx =
            self.containers.get(&id).is_some_and(|container| container.runs() && container.serves_as("nginx"));
        if is_nginx {
            self.spawn(id, ExecRequest::default(), Role::Proxy, at, out);
        }
        is_nginx
    }

    /// Takes a proxy's step that is due. Returns its container, unless that is paused.
    pub(crate) fn take_proxy_step(&mut self, number: u32, now: Time) -> Option<ContainerId> {
        self.take_process(number, now)?;
        Some(self.executing.remove(&number)?.container)
    }

    /// Applies the configuration that nginx has loaded at its start or on a reload.
    pub(crate) fn nginx_loaded(
        &mut self,
        id: ContainerId,
        loaded: Result<Option<nginx::Loaded>, LoadError>,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let starting = container.proxy().is_some_and(|proxy| proxy.next_step.is_some());
        match loaded {
            Ok(loaded) => {
                if let Some(loaded) = &loaded {
                    container.listen_on(&loaded.ports);
                }
                self.install_proxy(id, loaded.and_then(|loaded| loaded.proxy), out);
                self.recheck(id, cx.now, out);
            }
            Err(error) => self.server_load_failed(id, error, starting, cx, out),
        }
    }

    /// A fatal error ends a server that is starting. After a reload, the old configuration stays in effect.
    pub(super) fn server_load_failed(
        &mut self,
        id: ContainerId,
        error: LoadError,
        starting: bool,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let message = match error {
            LoadError::Fatal(error) => error.message,
            LoadError::NotUnderstood(reason) => {
                container.runtime.proxy = None;
                return self.assumptions.push(container.not_forwarding(&reason));
            }
        };
        let mut lines = vec![message.clone()];
        if container.serves_as("nginx") {
            lines = vec![nginx::log_line(cx.now + self.ahead, "emerg", &message)];
            lines.extend(starting.then(|| format!("nginx: [emerg] {message}")));
        }
        if starting {
            self.end_server(id, 1, cx, out);
        }
        self.log_errors(id, &lines, cx.now, out);
    }

    /// Makes a server that has just started exit with `status`.
    pub(super) fn end_server(&mut self, id: ContainerId, status: i32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        Arc::make_mut(&mut container.program).own = false;
        (container.runtime.proxy, container.runtime.serving_since) = (None, None);
        match container.runtime.main.and_then(|number| Some((number, self.executing.get_mut(&number)?))) {
            Some((number, script)) => {
                if let Some(process) = script.process_mut() {
                    process.end_server(status, cx.now);
                }
                script.wake(number, cx.now, out);
            }
            None => self.reschedule_exit(id, Some(status), cx, out),
        }
    }

    /// Writes lines to a container's standard error.
    pub(crate) fn log_errors(&mut self, id: ContainerId, lines: &[String], now: Time, out: &mut EngineOutbox) {
        if let Some(container) = self.containers.get_mut(&id).filter(|_| !lines.is_empty()) {
            container.runtime.output_mut().write(&[(true, lines.join("\n") + "\n")], false, now);
            self.flush_output(id, now, out);
        }
    }
}
