//! Carries out builds, pushes and logins. They need the whole world, because a registry may be a container on another
//! host that is reached through the routing mesh.

use super::dataplane::follow;
use super::event::{ClientId, Event};
use super::{DaemonState, World};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::HostId;
use crate::swarm::api::call::{ApiCall, Reply};
use crate::swarm::api::distribution::{Build, Operation};
use crate::swarm::api::{ApiError, ExecResult, Filters, Request, Response};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::EngineTimer;
use crate::swarm::daemon::build::{Builder, context};
use crate::swarm::daemon::engine::disk::DiskWrite;
use crate::swarm::daemon::image::{canonical, familiar, repository, tag};
use crate::swarm::daemon::registry::{HUB, NO_CREDENTIALS, Storage, domain, layers_of};
use crate::swarm::network::path::{PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The duration of one build step.
const BUILD_STEP: Duration = Duration::from_millis(100);

/// An operation's output and duration.
#[derive(Default)]
struct Progress {
    output: ExecResult,
    /// The data that the operation returns in place of output.
    reply: Option<Reply>,
    duration: Duration,
}

impl World {
    /// Intercepts a request or an engine timer before the host handles it. Returns true if the event was consumed.
    pub(super) fn distribute(&mut self, event: &Event) -> bool {
        let (client, number, host, request) = match event {
            Event::Request { client, number, host, body } => (*client, *number, *host, &**body),
            Event::Engine(host, EngineTimer::Pulled(..) | EngineTimer::ClientPulled(_)) => {
                self.refresh_registry_routes(*host);
                return false;
            }
            _ => return false,
        };
        let request_id = RequestId { client, number };
        let Some(ApiCall::Distribution(operation)) = self.env.exchanges.calls.get(&request_id).map(Arc::as_ref) else {
            if let Request::ServiceCreate { spec, .. } | Request::ServiceUpdate { spec, .. } = request {
                self.discover_registry(host, &spec.task_template.container_spec.image);
            } else if let Request::ImagePull(image) = request {
                self.discover_registry(host, image);
            }
            return false;
        };
        let daemon = self.host(host);
        if daemon.daemon != DaemonState::Running || !daemon.serves || daemon.is_paused() {
            return false;
        }
        let operation = operation.clone();
        self.env.exchanges.calls.remove(&request_id);
        let mut progress = Progress::default();
        let result = self.run_operation(operation, client, host, &mut progress);
        if let Some(reply) = progress.reply {
            self.env.send_reply(request_id, reply);
            return true;
        }
        let response = result.map(|()| Response::Executed(Arc::new(progress.output))).map_err(Into::into);
        let after = self.env.settings.api_latency + progress.duration;
        self.env.kernel.schedule_in(after, Event::Answer { client, number, answer: Arc::new(response) });
        true
    }

    fn run_operation(
        &mut self,
        operation: Operation,
        client: ClientId,
        id: HostId,
        progress: &mut Progress,
    ) -> Result<(), ApiError> {
        let (host, env) = self.host_mut(id);
        if matches!(operation, Operation::Build(_) | Operation::Commit(..)) {
            host.engine.check_space(DiskWrite::Build, host.disk.full)?;
        }
        let (mut failure, client_host) = (None, env.registry.client_host(client, id));
        let new_names = match &operation {
            Operation::Build(build) => build.tags.clone(),
            // Another tag for a pulled image does not make its repository the user's.
            Operation::Tag(source, target) if repository(&canonical(source)) != repository(&canonical(target)) => {
                vec![target.clone()]
            }
            Operation::Commit(_, Some(name), _) => vec![name.clone()],
            _ => Vec::new(),
        };
        match operation {
            Operation::Build(build) => {
                failure = self
                    .build_image((client_host, id), &build, progress)
                    .err()
                    .map(|reason| format!("ERROR: failed to build: {reason}"));
            }
            Operation::Push(image) => failure = self.push_image(client, id, &image, progress).err(),
            Operation::Copy(copy) => failure = self.copy_files((client_host, id), &copy)?.err(),
            Operation::Tag(source, target) => host.with_daemon(env, |daemon| daemon.image_tag(&source, &target))?,
            Operation::Commit(container, name, changes) => {
                progress.output.stdout =
                    host.with_daemon(env, |daemon| daemon.image_commit(&container, name.as_deref(), &changes))?;
            }
            Operation::Login(domain) => {
                self.authenticate(id, &domain)?;
                self.env.registry.distribution_mut().logins.push((client_host, domain));
            }
            Operation::Authenticate(domain) => self.authenticate(id, &domain)?,
            Operation::Present(credentials) => {
                env.registry.distribution_mut().presented.insert(client, credentials);
            }
            Operation::Logout(domain) => {
                env.registry.distribution_mut().logins.retain(|(host, to)| *host != client_host || *to != domain);
            }
            Operation::ForwardCredentials => env.registry.distribution_mut().forwarding.push(client),
            Operation::PluginInstall(reference, name) => {
                progress.duration = host.with_daemon(env, |daemon| daemon.plugin_install(&reference, &name))?
            }
            Operation::PluginChange(name, state, force) => {
                host.with_daemon(env, |daemon| daemon.plugin_change(&name, state, force))?
            }
            Operation::PluginList => {
                progress.reply = Some(Reply::Plugins(host.with_daemon(env, |daemon| daemon.plugin_list())));
            }
            Operation::ImagePrune(filters) => {
                let report = host.with_daemon(env, |daemon| daemon.prune_images(&Filters(filters)))?;
                progress.reply = Some(Reply::ImagesPruned(report));
            }
            Operation::UpdateCpus(name, limit) => {
                env.changes.containers += 1;
                host.with_daemon(env, |daemon| daemon.update_cpus(&name, limit))?;
            }
            Operation::DiskUsage => {
                progress.reply = Some(Reply::DiskUsage(host.with_daemon(env, |daemon| daemon.disk_usage())));
            }
        }
        if self.env.rules.image_facts_apply {
            for name in &new_names {
                let pulled = self.hosts.iter().flat_map(|host| host.engine.images.keys());
                self.env.registry.claim_repository(name, pulled);
            }
        }
        if let Some(reason) = failure {
            progress.output.stderr += &format!("{reason}\n");
            progress.output.status = 1;
        }
        Ok(())
    }

    fn authenticate(&mut self, host: HostId, domain: &str) -> Result<(), ApiError> {
        let refused = |reason| ApiError::new(500, format!("Get \"https://{domain}/v2/\": {reason}"));
        self.connect_to_registry(host, domain).map_err(refused)?;
        self.env.assume(t!(images_password_accepted, registry = domain));
        Ok(())
    }

    /// The address of a registry, if it is the loopback interface or one of the hosts.
    fn registry_address(&self, domain: &str) -> Option<(Ipv4Addr, u16)> {
        if domain == HUB {
            return None;
        }
        let (name, port) = domain.split_once(':').unwrap_or((domain, "443"));
        let address = if name == "localhost" { Some(Ipv4Addr::LOCALHOST) } else { name.parse().ok() };
        let host = self.hosts.iter().find(|host| *host.name == *name || Some(host.interface) == address);
        let address = host.map(|host| host.interface).or(address.filter(Ipv4Addr::is_loopback))?;
        Some((address, port.parse().ok()?))
    }

    /// Returns the registry container that accepts the connection, or `None` for a registry outside the cluster.
    fn connect_to_registry(&mut self, host: HostId, domain: &str) -> Result<Option<(Endpoint, Storage)>, String> {
        let address = self.registry_address(domain);
        let dialled = match address {
            Some((ip, port)) if !ip.is_loopback() => format!("{ip}:{port}"),
            _ => domain.to_owned(),
        };
        let failed = |reason| Err(format!("dial tcp {dialled}: {reason}"));
        let Some(address) = address else {
            return if self.env.registry.reaches(host) { Ok(None) } else { failed("connect: network is unreachable") };
        };
        let (outcome, path) = follow(&self.hosts, &self.env, RequestSource::Host(host), address, None, false);
        if let Some(entry) = path.entry.filter(|_| path.fresh) {
            entry.take(self.host_mut(entry.host).0);
        }
        let endpoint = match outcome {
            PacketOutcome::Taken { by: endpoint, .. } => endpoint,
            PacketOutcome::Refused | PacketOutcome::Reset => return failed("connect: connection refused"),
            PacketOutcome::NoRoute => return failed("connect: no route to host"),
            _ => return failed("i/o timeout"),
        };
        let engine = &self.host(endpoint.host).engine;
        let storage =
            engine.containers.get(&endpoint.container).and_then(|container| Storage::of(container, &engine.paths));
        let storage = storage.ok_or("unexpected status: 404 Not Found")?;
        if !address.0.is_loopback() {
            self.env.assume(t!(images_insecure_registry, registry = domain));
        }
        Ok(Some((endpoint, storage)))
    }

    /// Starts to treat an image's registry as part of the cluster once a registry container exists or the image is built.
    fn discover_registry(&mut self, host: HostId, image: &str) {
        let domain = domain(image);
        if self.registry_address(domain).is_none() {
            // Only official images have no namespace, so such a name needs no assumption.
            let name = familiar(image);
            if name.contains('/')
                && !name.contains('@')
                && self.env.registry.was_never_built(image, &self.env.catalogue)
            {
                self.env.assume(t!(images_tag_not_built, image = name));
            }
            if !self.env.catalogue.is_closed()
                && let Some(intended) = self.env.registry.misspelt(image, &self.env.catalogue)
            {
                self.env.assume(t!(images_misspelt, name, intended));
            }
            return;
        }
        let mut containers = self.hosts.iter().flat_map(|host| host.engine.containers.values());
        let is_own = self.env.registry.needs_push(image, &self.env.catalogue).value;
        if is_own || containers.any(|container| container.contents.name == "registry") {
            self.env.registry.distribution_mut().hosted.insert(domain.to_owned());
        } else if !self.env.registry.distribution.hosted.contains(domain) {
            self.env.assume(t!(images_no_registry, registry = domain));
        }
        self.refresh_registry_routes(host);
    }

    /// Refreshes a host's route to each registry in the cluster.
    fn refresh_registry_routes(&mut self, host: HostId) {
        for domain in self.env.registry.distribution.hosted.clone() {
            let route = self.connect_to_registry(host, &domain).transpose();
            let routes = &mut self.env.registry.distribution_mut().routes;
            routes.retain(|(from, to, _)| *from != host || *to != domain);
            routes.extend(route.map(|route| (host, domain, route.map(|(_, storage)| storage))));
        }
    }

    fn build_image(
        &mut self,
        (client_host, id): (HostId, HostId),
        request: &Build,
        progress: &mut Progress,
    ) -> Result<(), String> {
        self.refresh_registry_routes(id);
        let files = &self.host(client_host).engine.paths;
        let context = match request.context.as_str() {
            "" => Default::default(),
            folder if files.has_folder(folder) => {
                let dockerfile = self.env.rules.builds_track_files.then_some(request.dockerfile_path.as_str());
                context::load(files, folder, dockerfile)?
            }
            folder => return Err(format!("unable to prepare context: path {folder:?} not found")),
        };
        let (host, env) = self.host_mut(id);
        let now = host.wall(env.kernel.now());
        let rules = env.rules;
        let withheld = host.engine.paths.withheld().clone();
        let mut fetch = |name: &str| {
            let (image, pull_time) = host.with_daemon(env, |daemon| daemon.base_image(name))?;
            progress.duration = progress.duration.max(pull_time);
            Ok(image)
        };
        let mut builder = Builder {
            request,
            context,
            withheld,
            now,
            rules,
            fetch: &mut fetch,
            steps: Vec::new(),
            assumptions: Vec::new(),
        };
        let result = builder.run();
        let Builder { steps, assumptions, .. } = builder;
        assumptions.into_iter().for_each(|text| env.assume(text));
        let log = &mut progress.output.stderr;
        for (number, step) in (1..).zip(&steps) {
            *log += &format!("#{number} [{number}/{}] {step}\n", steps.len());
            progress.duration += BUILD_STEP;
        }
        let image = result.map_err(|reason| format!("failed to solve: {reason}"))?;
        let last = steps.len() + 1;
        *log += &format!("#{last} exporting manifest sha256:{} done\n", image.id());
        progress.output.stdout = format!("sha256:{}\n", image.id());
        for name in &request.tags {
            *log += &format!("#{last} naming to {} done\n", canonical(name));
            host.with_daemon(env, |daemon| daemon.name_image(name, image.clone()));
        }
        if request.tags.is_empty() {
            host.engine.store_untagged(image);
        }
        Ok(())
    }

    fn push_image(
        &mut self,
        client: ClientId,
        id: HostId,
        reference: &str,
        progress: &mut Progress,
    ) -> Result<(), String> {
        const DENIED: &str = "push access denied, repository does not exist or may require authorization";
        let (name, domain) = (canonical(reference), domain(reference));
        let log = &mut progress.output.stdout;
        *log += &format!("The push refers to repository [{}]\n", repository(&name));
        let engine = &self.host(id).engine;
        if !engine.images.get(&name).is_some_and(|stored| stored.tagged) {
            return Err(format!("tag does not exist: {}", familiar(&name)));
        }
        let image = engine.image(&name, &self.env.catalogue);
        let logged_in = self.env.registry.requester(client, id, "", &name).logged_in;
        let target = self.connect_to_registry(id, domain);
        let target =
            target.map_err(|reason| format!("failed to do request: Head \"https://{domain}/v2/\": {reason}"))?;
        let existed = match target {
            Some((_, storage)) if storage.needs_login && !logged_in => {
                return Err(format!("push {NO_CREDENTIALS}"));
            }
            Some((endpoint, storage)) => {
                let (host, env) = self.host_mut(endpoint.host);
                if host.disk.full || storage.read_only {
                    return Err("unexpected status from POST request: 500 Internal Server Error".into());
                }
                let now = host.wall(env.kernel.now());
                storage.store(&name, image.id(), &mut host.engine, endpoint.container, now);
                env.registry.distribution_mut().hosted.insert(domain.to_owned());
                storage.find(&name) == Some(image.id())
            }
            None => {
                let private = self.env.registry.distribution.private.contains(repository(&name))
                    || self.env.catalogue.described(&name).is_some_and(|entry| entry.needs_login);
                if name.starts_with("docker.io/library/") || (!logged_in && (domain == HUB || private)) {
                    return Err(format!("{DENIED}: server message: insufficient_scope: authorization failed"));
                }
                let familiar_name = repository(familiar(&name));
                if private || (logged_in && domain != HUB) {
                    self.env.assume(t!(images_pushed_private, repository = familiar_name));
                    self.env.registry.distribution_mut().private.insert(repository(&name).to_owned());
                } else {
                    self.env.assume(t!(images_pushed_public, repository = familiar_name));
                }
                progress.duration = self.env.registry.delay();
                let before = self.env.registry.distribution_mut().tags.insert(name.clone(), image.id().to_owned());
                before.as_deref() == Some(image.id())
            }
        };
        let layers = layers_of(&image);
        for layer in &layers {
            *log += &format!("{layer}: {}\n", if existed { "Layer already exists" } else { "Pushed" });
        }
        // A manifest has a header and about 210 bytes per layer.
        *log += &format!("{}: digest: sha256:{} size: {}\n", tag(&name), image.id(), 318 + 210 * layers.len());
        if !existed {
            progress.duration += image.behaviour.pull;
        }
        self.env.registry.distribution_mut().images.insert(image.id().to_owned(), image);
        Ok(())
    }
}
