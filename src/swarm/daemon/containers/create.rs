//! The container endpoints for create, wait, attach, exec and top, and for connecting to networks.
//!
//! Source: cli.md §5.8, networking.md §1.8; moby `daemon/create.go`, `daemon/names.go`.

use crate::engine::Duration;
use crate::swarm::api::{Answer, ApiError, ContainerCreate, EndpointRequest, ExecRequest, Request, Response, Top};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::engine::volume_mounts::resolve_mounts;
use crate::swarm::daemon::engine::{Container, ContainerState, Owner, Standalone};
use crate::swarm::daemon::exec::programs::ProgramLookup;
use crate::swarm::daemon::program::Program;
use crate::swarm::daemon::validate::Settings;
use crate::swarm::daemon::{AttachCall, Daemon, Output, exec};
use crate::swarm::object::{ContainerId, Id};
use std::sync::Arc;

/// The adjectives of generated names.
const ADJECTIVES: [&str; 20] = [
    "amazing", "bold", "brave", "busy", "clever", "cool", "eager", "elegant", "epic", "fervent", "gallant", "happy",
    "keen", "loving", "modest", "nifty", "quirky", "serene", "sharp", "zen",
];
/// The surnames of generated names.
const SURNAMES: [&str; 20] = [
    "bohr", "curie", "darwin", "dijkstra", "einstein", "euler", "fermat", "franklin", "galileo", "gauss", "hopper",
    "johnson", "kepler", "lamport", "lovelace", "meitner", "newton", "noether", "shannon", "turing",
];

/// The prefix of errors in an endpoint's settings.
const INVALID_ENDPOINT: &str = "invalid endpoint settings:\n";

pub(super) fn check_name(name: &str) -> Result<(), ApiError> {
    let first = |c: char| c.is_ascii_alphanumeric();
    let rest = |c: char| c.is_ascii_alphanumeric() || "_.-".contains(c);
    let valid = name.len() >= 2 && name.starts_with(first) && name.chars().all(rest);
    let text = || format!("Invalid container name ({name}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed");
    if valid { Ok(()) } else { Err(ApiError::new(400, text())) }
}

impl Daemon<'_> {
    /// Validates the requested name, or generates an unused one.
    fn container_name(&self, requested: &str, id: ContainerId) -> Result<Arc<str>, ApiError> {
        let holder = |name: &str| {
            let existing = self.engine.containers.values().find(|container| &*container.name == name);
            existing.map(|container| container.id).or_else(|| self.engine.is_name_promised(name))
        };
        let name = requested.trim_start_matches('/');
        if name.is_empty() {
            let key = self.cx.seed.key("container.name", &id.0);
            let pick = |from: &[&'static str], number: u64| {
                from[usize::try_from(key.below(number, from.len() as u64)).unwrap_or(0)]
            };
            for attempt in 0..50 {
                let name = format!("{}_{}", pick(&ADJECTIVES, 2 * attempt), pick(&SURNAMES, 2 * attempt + 1));
                if holder(&name).is_none() {
                    return Ok(name.as_str().into());
                }
            }
            return Ok(id.text()[..12].into());
        }
        check_name(name)?;
        match holder(name) {
            None => Ok(name.into()),
            Some(other) => Err(ApiError::new(
                409,
                format!(
                    "Conflict. The container name \"/{name}\" is already in use by container \"{}\". You have to remove (or rename) that container to be able to reuse that name.",
                    other.text()
                ),
            )),
        }
    }

    /// Creates a container. The response is sent once it exists.
    pub fn container_create(&mut self, request: &ContainerCreate, request_id: RequestId) -> Result<(), ApiError> {
        let RequestId { client, number } = request_id;
        let settings = Settings::of_request(request);
        settings.verify(self.description, &self.engine.paths)?;
        for endpoint in &request.endpoints {
            let network = match endpoint.network.as_str() {
                "" | "default" => "bridge".to_owned(),
                name => self.engine.bridges.name_of(name),
            };
            if let Some(reason) = self.engine.bridges.refuses_address(&network, &endpoint.address) {
                let text = format!("invalid config for network {network}: {INVALID_ENDPOINT}{reason}");
                return Err(ApiError::new(400, text));
            }
        }
        let image = request.spec.image.as_str();
        let reference = self.resolve_image_name(image).ok_or_else(|| {
            ApiError::new(404, format!("No such image: {}", crate::swarm::daemon::images::with_tag(image)))
        })?;
        // API clients also list every published port as exposed.
        let is_published = |port: u16| request.ports.iter().any(|published| published.target == port);
        let exposed = request.expose.iter().filter(|(port, protocol)| protocol == "tcp" && !is_published(*port));
        let exposed: Vec<u16> = exposed.map(|(port, _)| *port).collect();
        let (behaviour, contents) = self.engine.resolve_image(&reference, &exposed, self.cx.catalogue);
        settings.verify_with_image(&contents, self.engine, self.description)?;
        if let Some(other) = request.network.strip_prefix("container:") {
            if self.find_container(other).is_err() {
                let text = format!("joining network namespace of container: No such container: {other}");
                return Err(ApiError::new(404, text));
            }
            return Err(ApiError::new(
                501,
                "swarmlab: the network of another container is not modelled yet as a network mode (--network container:NAME)",
            ));
        }
        let id = self.cx.ids.own_container(self.name, &request.name);
        let name = self.container_name(&request.name, id)?;
        let program = Program::server(&behaviour, &contents, &request.spec);
        let argv: Vec<String> = request.spec.command.iter().chain(&request.spec.args).cloned().collect();
        if let Some(text) = exec::not_modelled(&argv)
            && ProgramLookup::in_image(&behaviour, &contents, &argv[0]) != ProgramLookup::Missing
            && !(contents.built
                || contents.has_file(&argv[0])
                || contents.is_server(&argv[0])
                || behaviour.command.split(' ').next() == Some(&argv[0]))
        {
            return Err(ApiError::new(501, text));
        }
        let mode = match request.network.as_str() {
            "" | "default" => "bridge",
            mode => mode,
        };
        let mut endpoints = vec![EndpointRequest { network: mode.to_owned(), ..EndpointRequest::default() }];
        for requested in &request.endpoints {
            let network = self.engine.bridges.name_of(&requested.network);
            match endpoints
                .iter_mut()
                .find(|existing| existing.network == requested.network || existing.network == network)
            {
                Some(existing) => *existing = requested.clone(),
                None => endpoints.push(requested.clone()),
            }
        }
        for endpoint in &mut endpoints {
            endpoint.network = self.engine.bridges.name_of(&endpoint.network);
            if endpoint.network == "bridge" && !endpoint.aliases.is_empty() {
                return Err(ApiError::new(400, "network-scoped aliases are only supported for user-defined networks"));
            }
        }
        let mounts = resolve_mounts(id, &request.mounts, &request.spec, &contents, self.cx.seed);
        let tmpfs_options = request.tmpfs_options.clone();
        let mut request = request.clone();
        if request.publish_all {
            let taken: Vec<u16> = request.ports.iter().map(|port| port.target).collect();
            let exposed = behaviour.listen.iter().map(|port| (*port, "tcp".to_owned())).chain(request.expose.clone());
            request.ports.extend(
                exposed.filter(|(port, _)| !taken.contains(port)).map(|(target, protocol)| {
                    crate::swarm::api::PortRequest { target, protocol, ..Default::default() }
                }),
            );
        }
        let standalone = Standalone {
            ports: Vec::new(),
            wires: Vec::new(),
            endpoints,
            restarts: 0,
            backoff: Duration::ZERO,
            stopped: false,
            again: None,
            order: Arc::new(request),
        };
        let owner = Owner::User(Box::new(standalone));
        let mut container = Container::new(id, name, image, behaviour, program, owner, Id::default());
        container.contents = contents;
        (container.mounts, container.tmpfs_options) = (mounts, tmpfs_options);
        self.run_engine(|engine, cx, out| engine.make_for(client, number, container, cx, out));
        Ok(())
    }

    pub fn container_wait(
        &mut self,
        name: &str,
        removed: bool,
        RequestId { client, number }: RequestId,
    ) -> Result<(), ApiError> {
        let id = self.find_container(name)?.id;
        self.run_engine(|engine, _, out| engine.wait_for(id, client, number, removed, out));
        Ok(())
    }

    pub fn container_attach(
        &mut self,
        name: &str,
        seen: u64,
        start: bool,
        request_id: RequestId,
    ) -> Result<(), ApiError> {
        let id = self.find_container(name)?.id;
        if start
            && self.waits_for_attachments(id, Request::ContainerAttach { id: name.into(), seen, start }, request_id)
        {
            return Ok(());
        }
        let RequestId { client, number } = request_id;
        self.run_engine(|engine, cx, out| engine.attach_for(id, client, number, seen, start, cx, out));
        Ok(())
    }

    pub fn container_exec(&mut self, request: &ExecRequest, request_id: RequestId) -> Result<(), ApiError> {
        let container = self.find_container(&request.id)?;
        let id = container.id;
        // This is how `docker run -i` supplies the input of a container before it starts.
        if request.main && request.command.is_empty() && container.state == ContainerState::Created {
            self.engine.containers.update(id, |own| own.runtime.input = Some(request.stdin.as_str().into()));
            self.reply(request_id, Ok(Response::Executed(Arc::default())));
            return Ok(());
        }
        if container.paused.is_some() {
            let text = format!("Container {} is paused, unpause the container before exec", request.id);
            return Err(ApiError::new(409, text));
        }
        if !container.runs() {
            return Err(ApiError::new(409, format!("container {} is not running", id.text())));
        }
        let request = request.clone();
        self.run_engine(|engine, cx, out| engine.exec_for(id, request, request_id.into(), cx, out));
        Ok(())
    }

    pub fn container_top(&self, name: &str, options: &[String]) -> Answer {
        if !options.is_empty() && options != ["-ef"] {
            return Err(ApiError::new(501, "swarmlab: docker top with options of ps is not modelled yet").into());
        }
        let container = self.find_container(name)?;
        if !container.runs() {
            return Err(ApiError::new(409, format!("container {} is not running", container.id.text())).into());
        }
        let started = container.started_stamp.unwrap_or_default();
        let clock = crate::swarm::api::time::rfc3339(started.nanos());
        let row = ["root".to_owned(), container.pid().to_string(), (container.pid() - 20).to_string(), "0".into()];
        let rest = [clock[11..16].to_owned(), "?".into(), "00:00:00".into(), container.program.command.to_string()];
        let titles = ["UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"].map(str::to_owned).to_vec();
        Ok(Response::Top(Arc::new(Top { titles, processes: vec![row.into_iter().chain(rest).collect()] })))
    }

    /// `docker network connect`
    pub fn network_connect(
        &mut self,
        name: &str,
        endpoint: &EndpointRequest,
        request_id: RequestId,
    ) -> Result<(), ApiError> {
        let network = self.engine.bridges.name_of(&endpoint.network);
        let container = self.find_container(name)?;
        let (id, running) = (container.id, container.runs());
        let Some(standalone) = container.own() else {
            return Err(ApiError::new(501, "swarmlab: connecting a task's container by hand is not modelled yet"));
        };
        let connected = standalone.endpoints.iter().any(|existing| existing.network == network);
        if running && connected && self.engine.provision.guest_on(id, &network).is_some() {
            let text = format!("{} is already attached to network {network}", container.name);
            return Err(ApiError::new(409, text));
        }
        if let Some(reason) = self.engine.bridges.refuses_address(&network, &endpoint.address) {
            return Err(ApiError::new(400, format!("{INVALID_ENDPOINT}{reason}")));
        }
        let modes = || standalone.endpoints.iter().map(|existing| existing.network.as_str());
        let error = match network.as_str() {
            "host" if modes().all(|mode| mode != "host") => {
                "cannot connect container to host network - container must be created in host network mode"
            }
            _ if connected => "",
            _ if modes().any(|mode| mode == "host") => {
                "container sharing network namespace with another container or host cannot be connected to any other network"
            }
            name if modes().chain([name]).any(|mode| mode == "none") && !standalone.endpoints.is_empty() => {
                "container cannot be connected to multiple networks with one of the networks in private (none) mode"
            }
            _ => "",
        };
        if !error.is_empty() {
            return Err(ApiError::new(400, error));
        }
        if connected && !running {
            // The endpoint is already configured.
            self.reply(request_id, Ok(Response::Done));
            return Ok(());
        }
        let endpoint = EndpointRequest { network, ..endpoint.clone() };
        let available = self.engine.bridges.knows(&endpoint.network)
            || self.engine.provision.guest_on(id, &endpoint.network).is_some();
        // A stopped container gets its addresses when it starts.
        if running && !available {
            let request = Request::NetworkConnect { container: name.into(), endpoint: endpoint.clone() };
            let call =
                AttachCall { container: id, endpoints: vec![endpoint], request: Arc::new(request), starts: false };
            self.outputs.push(Output::Attach(request_id, call));
            return Ok(());
        }
        let mut result = Ok(());
        self.run_engine(|engine, cx, out| result = engine.connect(id, &endpoint, cx, out));
        result.map(|()| self.reply(request_id, Ok(Response::Done)))
    }

    /// `docker network disconnect`
    pub fn network_disconnect(&mut self, network: &str, name: &str) -> Answer {
        let local = self.engine.bridges.name_of(network);
        let swarm_network = self.engine.provision.instances().find(|instance| instance.network.is_called(&local));
        let swarm_network = swarm_network.map(|instance| instance.network.key);
        if !self.engine.bridges.knows(&local) && swarm_network.is_none() {
            return Err(ApiError::new(404, format!("network {network} not found")).into());
        }
        let container = self.find_container(name)?;
        let id = container.id;
        if local == "host"
            && container.runs()
            && self.engine.local_networks(container).iter().any(|network| network == "host")
        {
            let text = "cannot disconnect container from host network - container was created in host network mode";
            return Err(ApiError::new(400, text).into());
        }
        let mut was_connected = false;
        self.run_engine(|engine, cx, out| was_connected = engine.disconnect(id, &local, cx, out));
        if was_connected {
            self.outputs.extend(swarm_network.map(|network| Output::Detach(id, network)));
            return Ok(Response::Done);
        }
        Err(ApiError::new(403, format!("container {} is not connected to network {local}", id.text())).into())
    }
}
