//! `docker run` and `docker create`.
//!
//! Requests follow Docker's order: create; if the image is missing, pull and create again; attach and start; wait for
//! the exit code. Messages and exit codes: cli.md §3.1, §5.8.

use super::service_create::{environment, name_of};
use super::{health, host_options, image, service_carried};
use crate::docker::flags::ParsedFlags;
use crate::docker::script::{Context, DETACH_KEYS, Finish, RequestError, Stop, TERMINAL};
use crate::docker::{format, mount, port, value};
use crate::swarm::api::split_tmpfs;
use crate::swarm::api::{
    AttachChunk, BadReference, ContainerCreate, ContainerInspect, ContainerSpec, EndpointRequest, ExecRequest,
    MountRequest, PortRequest, Reference, Request, Resources, Response, ShellState,
};

/// Prints an error in the format of `docker run` and exits with `status`.
fn run_error(context: &mut Context, text: &str, status: i32) -> Stop {
    let command = context.command.path.rsplit(' ').next().unwrap_or_default().to_owned();
    context.err(format!("docker: {text}\n\nRun 'docker {command} --help' for more information\n"));
    Stop::Status(status)
}

/// Exit code for a failed start: 127 if the program is missing, 126 if it cannot be executed, otherwise 125.
fn start_status(text: &str) -> i32 {
    let missing = ["executable file not found", "no such file or directory", "system cannot find the file"];
    match () {
        () if missing.iter().any(|phrase| text.contains(phrase)) => 127,
        () if text.contains("permission denied") || text.contains("is a directory") => 126,
        () => 125,
    }
}

/// Creates a container, pulling its image as `--pull` specifies. Returns its ID.
pub(super) fn create_container(
    context: &mut Context,
    config: &ContainerCreate,
) -> Result<Result<String, RequestError>, Stop> {
    let policy = context.flags.text("pull").unwrap_or("missing").to_owned();
    if !matches!(policy.as_str(), "always" | "missing" | "never") {
        let text = format!("invalid pull option: '{policy}': must be one of \"always\", \"missing\" or \"never\"");
        return Ok(Err(RequestError { text, status: 0 }));
    }
    let quiet = context.flags.is_set("quiet");
    let tagged = format::with_default_tag(&config.spec.image);
    if policy == "always"
        && let Err(error) = image::fetch(context, &tagged, quiet)?
    {
        return Ok(Err(error));
    }
    let request = Request::ContainerCreate(Box::new(config.clone()));
    let mut response = context.request(&request)?;
    if let Err(error) = &response
        && error.is_not_found()
        && error.text.contains("No such image")
        && policy == "missing"
    {
        if !quiet {
            context.err(format!("Unable to find image '{tagged}' locally\n"));
        }
        if let Err(error) = image::fetch(context, &tagged, quiet)? {
            return Ok(Err(error));
        }
        response = context.request(&request)?;
    }
    match response {
        Err(error) => Ok(Err(error)),
        Ok(Response::ContainerCreated { id, warnings }) => {
            for warning in warnings {
                context.err(format!("WARNING: {warning}\n"));
            }
            Ok(Ok(id))
        }
        Ok(_) => Err(Stop::Failed("swarmlab: unexpected response type from the daemon".into())),
    }
}

/// `docker create`
pub fn create(context: &mut Context) -> Result<Finish, Stop> {
    let config = match container_config(context, false)? {
        Ok(config) => config,
        Err(text) => return Err(run_error(context, &text, 125)),
    };
    let id = create_container(context, &config)??;
    context.out(format!("{id}\n"));
    Ok(Finish::default())
}

/// `docker run`
pub fn run(context: &mut Context) -> Result<Finish, Stop> {
    let detach = context.flags.is_set("detach");
    let (tty, interactive) = (context.flags.is_set("tty"), context.flags.is_set("interactive"));
    if detach && context.flags.changed("attach") {
        return Err(Stop::Failed("conflicting options: cannot specify both --attach and --detach".into()));
    }
    if tty && interactive && !detach && !context.environment.terminal_input {
        context.err("the input device is not a TTY\n");
        return Err(Stop::Status(1));
    }
    let config = match container_config(context, !detach)? {
        Ok(config) => config,
        Err(text) => return Err(run_error(context, &text, 125)),
    };
    let auto_remove = config.auto_remove;
    let id = match create_container(context, &config)? {
        Ok(id) => id,
        Err(error) => return Err(run_error(context, &error.text, 125)),
    };
    if detach {
        context.out(format!("{id}\n"));
        if let Err(error) = context.order(&Request::ContainerStart(id))? {
            return Err(run_error(context, &error.text, start_status(&error.text)));
        }
        return Ok(Finish::default());
    }
    if tty && interactive && runs_interactive_shell(&*context.container(&id)??) {
        if let Err(error) = context.order(&Request::ContainerStart(id.clone()))? {
            return Err(run_error(context, &error.text, start_status(&error.text)));
        }
        let status = interactive_shell(context, &id, true, ExecRequest { tty, ..ExecRequest::default() })?;
        return Err(Stop::Status(status));
    }
    if interactive && !context.environment.terminal_input {
        let stdin = String::from_utf8_lossy(&context.file("-")?.unwrap_or_default()).into_owned();
        context.exec(ExecRequest { id: id.clone(), stdin, main: true, ..ExecRequest::default() })??;
    }
    let status = attach_and_wait(context, &id, Some(auto_remove))?;
    if auto_remove {
        let _removed = context.wait_container(&id, true)?;
    }
    if status == 0 { Ok(Finish::default()) } else { Err(Stop::Status(status)) }
}

/// Whether the container's main process is an interactive shell.
pub fn runs_interactive_shell(container: &ContainerInspect) -> bool {
    let config = &container.config;
    // Skip an entrypoint that precedes the shell.
    let words = std::iter::once(&container.path).chain(&container.args);
    let entrypoint = config.entrypoint.as_ref().map_or(0, Vec::len);
    let mut program = words.skip(if container.args.is_empty() { 0 } else { entrypoint });
    let shell = |name: &String| matches!(name.rsplit('/').next(), Some("sh" | "bash" | "ash"));
    config.tty && config.open_stdin && program.next().is_some_and(shell) && program.next().is_none()
}

/// Streams a container's output until it exits, forwarding Ctrl-C, and returns its exit code.
///
/// `start` is `Some(auto_remove)` to start the container first. If that fails with `auto_remove` set, waits for its
/// removal.
pub fn attach_and_wait(context: &mut Context, id: &str, start: Option<bool>) -> Result<i32, Stop> {
    context.on_interrupt(Request::ContainerKill { id: id.to_owned(), signal: Some("INT".into()) });
    let mut cursor = 0;
    let mut first = start.is_some();
    loop {
        let chunk = match context.read_output(id, cursor, first)? {
            Ok(chunk) => chunk,
            // The container has been removed, and all its output has been printed.
            Err(error) if error.is_not_found() && !first => return Ok(0),
            Err(error) => {
                if start == Some(true) {
                    let _removed = context.wait_container(id, true)?;
                }
                return Err(run_error(context, &error.text, start_status(&error.text)));
            }
        };
        first = false;
        cursor = chunk.seen;
        for line in chunk.lines.iter() {
            let text = line.text.clone() + if line.details.contains_key(AttachChunk::PARTIAL) { "" } else { "\n" };
            if line.stderr { context.err(text) } else { context.out(text) }
        }
        if let Some(status) = chunk.ended {
            return Ok(status);
        }
    }
}

/// Runs an interactive shell in a container and returns its exit code. `main` selects the container's main process
/// rather than an exec.
pub fn interactive_shell(context: &mut Context, id: &str, main: bool, base: ExecRequest) -> Result<i32, Stop> {
    let first = ExecRequest { id: id.to_owned(), command: vec!["sh".into()], tty: true, ..base.clone() };
    let mut state: ShellState = match context.exec(first)?? {
        result if result.shell.is_none() => {
            context.out(result.stdout.clone());
            return Ok(result.status);
        }
        result => result.shell.clone().unwrap_or_default(),
    };
    loop {
        context.out(format!("{} # ", state.dir));
        let line = match context.file(TERMINAL)? {
            // The shell keeps running after a detach. Docker reports an error for an exec, but not for the main
            // process.
            Ok(keys) if *keys == *DETACH_KEYS => {
                return if main { Ok(0) } else { Err(Stop::Failed("read escape sequence".into())) };
            }
            Ok(line) if !line.is_empty() => String::from_utf8_lossy(&line).trim_end_matches(['\n', '\r']).to_owned(),
            // EOF acts as Ctrl-D. An empty line is not EOF, because it includes a newline.
            _ => {
                context.out("\n");
                "exit".to_owned()
            }
        };
        let request = ExecRequest {
            id: id.to_owned(),
            command: vec!["sh".into(), "-c".into(), line],
            tty: true,
            shell: Some(state.clone()),
            main,
            ..base.clone()
        };
        let result = match super::exec::stream(context, request)? {
            Ok(result) => result,
            Err(error) if error.status == 409 || error.is_not_found() => return Ok(137),
            Err(error) => return Err(error.into()),
        };
        match &result.shell {
            Some(next) => state = next.clone(),
            None => return Ok(result.status),
        }
    }
}

fn container_config(context: &mut Context, attached: bool) -> Result<Result<ContainerCreate, String>, Stop> {
    let flags = context.flags;
    let (image, args) = match context.arguments().split_first() {
        Some((image, args)) => (image.as_str(), args.to_vec()),
        None => ("", Vec::new()),
    };
    match Reference::parse(image) {
        // An image ID is also valid here.
        Ok(_) | Err(BadReference::Id(_)) => {}
        Err(error) => return Ok(Err(error.to_string())),
    }
    let env = match environment(context) {
        Err(Stop::Failed(text)) => return Ok(Err(text)),
        env => env?,
    };
    let text = |name: &str| flags.text(name).unwrap_or_default().to_owned();
    let mut spec = ContainerSpec {
        image: image.to_owned(),
        labels: flags.labels("label"),
        command: flags.text("entrypoint").filter(|text| !text.is_empty()).map(str::to_owned).into_iter().collect(),
        args,
        hostname: text("hostname"),
        env: env.into_iter().filter(|variable| variable.contains('=') || name_of(variable).is_empty()).collect(),
        dir: text("workdir"),
        user: text("user"),
        init: flags.boolean("init"),
        stop_signal: text("stop-signal"),
        tty: flags.is_set("tty"),
        open_stdin: flags.is_set("interactive"),
        stop_grace_period: flags.signed("stop-timeout").map(|seconds| seconds.saturating_mul(1_000_000_000)),
        mounts: flags.mounts("mount", &context.environment.directory),
        ..ContainerSpec::default()
    };
    health::set_container(flags, &mut spec);
    service_carried::run(flags, &mut spec);
    let restart = flags.text("restart").unwrap_or("no");
    let (policy, limit) = restart.split_once(':').unwrap_or((restart, ""));
    if policy.is_empty() && restart.contains(':') {
        return Ok(Err("invalid restart policy format: no policy provided before colon".into()));
    }
    let restart_limit: i64 = match limit {
        "" => 0,
        limit => match limit.parse() {
            Ok(limit) => limit,
            Err(_) => {
                return Ok(Err("invalid restart policy format: maximum retry count must be an integer".into()));
            }
        },
    };
    let policy = if policy.is_empty() { "no" } else { policy };
    if flags.is_set("rm") && policy != "no" {
        return Ok(Err("conflicting options: cannot specify both --restart and --rm".into()));
    }
    // The request cannot hold a negative count, so the daemon's answer to one is given here.
    if restart_limit < 0 {
        let problem = match policy {
            "on-failure" => "maximum retry count cannot be negative",
            _ => "maximum retry count can only be used with 'on-failure' and cannot be negative",
        };
        return Ok(Err(format!("Error response from daemon: invalid restart policy: {problem}")));
    }
    let ports = match published_ports(flags) {
        Ok(ports) => ports,
        Err(text) => return Ok(Err(text)),
    };
    let mounts = match mounts(flags, &context.environment.directory) {
        Ok(mounts) => mounts,
        Err(text) => return Ok(Err(text)),
    };
    let host = match host_options::read(flags) {
        Ok(host) => host,
        Err(text) => return Ok(Err(text)),
    };
    let endpoints = endpoints(flags);
    let config = ContainerCreate {
        name: text("name"),
        spec,
        limits: Resources {
            nano_cpus: flags.cpus("cpus").unwrap_or(0),
            memory_bytes: flags.bytes("memory").unwrap_or(0),
            ..Resources::default()
        },
        ports,
        publish_all: flags.is_set("publish-all"),
        expose: flags
            .all("expose")
            .flat_map(|text| {
                let (range, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
                let (first, last) = range.split_once('-').unwrap_or((range, range));
                let ports =
                    first.parse::<u16>().ok().zip(last.parse().ok()).into_iter().flat_map(|(first, last)| first..=last);
                ports.map(move |port| (port, protocol.to_owned()))
            })
            .collect(),
        network: endpoints.first().map_or_else(|| "default".to_owned(), |endpoint| endpoint.network.clone()),
        endpoints,
        restart: policy.to_owned(),
        restart_limit: u32::try_from(restart_limit).unwrap_or(u32::MAX),
        auto_remove: flags.is_set("rm"),
        tty: flags.is_set("tty"),
        open_stdin: flags.is_set("interactive"),
        attached,
        mounts,
        hosts: flags
            .all("add-host")
            .filter_map(|text| text.split_once('=').or_else(|| text.split_once(':')))
            .map(|(name, address)| (name.to_owned(), address.to_owned()))
            .collect(),
        dns: flags.all("dns").map(str::to_owned).collect(),
        dns_search: flags.all("dns-search").map(str::to_owned).collect(),
        privileged: flags.is_set("privileged"),
        read_only: flags.is_set("read-only"),
        host,
        tmpfs_options: Default::default(),
    };
    Ok(Ok(config.with_tmpfs(flags.all("tmpfs").map(split_tmpfs))))
}

/// Parses `-p [ADDRESS:][PUBLISHED:]TARGET[/PROTOCOL]`.
fn published_ports(flags: &ParsedFlags) -> Result<Vec<PortRequest>, String> {
    let mut ports = Vec::new();
    for text in flags.all("publish") {
        // Unlike `service create`, `run` accepts a host address.
        let (address, rest) = match text.rsplitn(3, ':').collect::<Vec<_>>().as_slice() {
            [target, published, address] => ((*address).to_owned(), format!("{published}:{target}")),
            _ => (String::new(), text.to_owned()),
        };
        let bare = address.trim_start_matches('[').trim_end_matches(']').to_owned();
        if !bare.is_empty() && bare.parse::<std::net::IpAddr>().is_err() {
            return Err(format!("invalid IP address: {bare}"));
        }
        let rest = rest.strip_prefix(':').unwrap_or(&rest).to_owned();
        for port_config in port::publish(&rest)? {
            ports.push(PortRequest {
                target: u16::try_from(port_config.target_port).unwrap_or(0),
                protocol: port_config.protocol,
                published: u16::try_from(port_config.published_port).unwrap_or(0),
                address: bare.clone(),
            });
        }
    }
    Ok(ports)
}

/// Resolves a host path that starts with `.` against the working directory.
fn resolve_host_path(path: &str, directory: &str) -> String {
    match path.strip_prefix('.') {
        Some("") => directory.to_owned(),
        Some(rest) if rest.starts_with('/') => format!("{directory}{rest}"),
        _ => path.to_owned(),
    }
}

/// Parses `-v [SOURCE:]TARGET[:ro]`.
fn mounts(flags: &ParsedFlags, directory: &str) -> Result<Vec<MountRequest>, String> {
    let mut mounts = Vec::new();
    for text in flags.all("volume") {
        if text.split(':').any(str::is_empty) {
            return Err(format!("invalid spec: {text}: empty section between colons"));
        }
        let text = match text.split_once(':') {
            Some((source, rest)) => format!("{}:{rest}", resolve_host_path(source, directory)),
            None => text.to_owned(),
        };
        mounts.push(mount::short_form(&text).map_err(|reason| format!("Error response from daemon: {reason}"))?);
    }
    Ok(mounts)
}

/// Parses `--network NAME` or `name=NAME,alias=..,ip=..`. `--network-alias` and `--ip` apply to the first network.
fn endpoints(flags: &ParsedFlags) -> Vec<EndpointRequest> {
    let mut endpoints: Vec<EndpointRequest> = Vec::new();
    for text in flags.all("network") {
        let mut endpoint = EndpointRequest::default();
        if text.contains('=') {
            for (key, value) in value::key_values(text).unwrap_or_default() {
                match key.as_str() {
                    "name" => endpoint.network = value,
                    "alias" => endpoint.aliases.push(value),
                    "ip" => endpoint.address = value,
                    _ => {}
                }
            }
        } else {
            endpoint.network = text.to_owned();
        }
        endpoints.push(endpoint);
    }
    // `--ip` without `--network` applies to the default network.
    if endpoints.is_empty() && flags.text("ip").is_some_and(|address| !address.is_empty()) {
        endpoints.push(EndpointRequest { network: "default".into(), ..EndpointRequest::default() });
    }
    if let Some(first) = endpoints.first_mut() {
        first.aliases.extend(flags.all("network-alias").map(str::to_owned));
        if let Some(address) = flags.text("ip") {
            first.address = address.to_owned();
        }
    }
    endpoints
}
