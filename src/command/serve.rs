//! `swarmlab serve`: the Docker Engine API of every simulated host, for real clients.
//!
//! The main thread owns the [`simulation`]. A second thread runs all connections and submits each request as a job,
//! so no client can block the simulation and the session records everything.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "real clients run on the real clock")]

mod connection;
pub mod ctl;
mod exec;
mod handler;
mod listener;
mod reply;
mod simulation;
mod stdin;

use super::input::real_path;
use super::output::write_error;
use super::project;
use super::saving::Saver;
use crate::args::ServeArgs;
use crate::report::shell_word;
use crate::session::path::make_private;
use listener::Endpoints;
use signal_hook::consts::{SIGINT, SIGTERM};
use simulation::Simulation;
use std::process::{Child, Command, ExitStatus};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

/// How long the command may keep using the server after Ctrl-C, for example to clean up.
const GRACE_PERIOD: Duration = Duration::from_secs(5);

/// The variables through which `ctl` finds the server. It never uses `DOCKER_HOST`, which may name a real daemon.
const SOCKETS_VARIABLE: &str = "SWARMLAB_SOCKETS";
const PORT_VARIABLE: &str = "SWARMLAB_PORT";

/// The sockets on which `ctl` looks for the first host. The first is an alias for a host with any other name.
#[cfg(unix)]
const CTL_SOCKETS: [&str; 3] = [".first", "m1", "h1"];

pub fn serve(args: &ServeArgs) -> u8 {
    run(args).unwrap_or_else(|problem| {
        errln!("swarmlab serve: {problem}");
        2
    })
}

fn run(args: &ServeArgs) -> Result<u8, String> {
    let config = args.cluster.world_config()?;
    let (session, notes) = project::start(&config, &args.cluster.share)?;
    project::print_notes(&notes);
    let failed = |error: std::io::Error| format!("cannot start the server: {error}");
    let interrupted = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGTERM] {
        signal_hook::flag::register(signal, interrupted.clone()).map_err(failed)?;
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
    let (jobs, inbox) = mpsc::channel();
    let names: Vec<&str> = config.hosts.iter().map(|host| host.name.as_str()).collect();
    let endpoints = runtime.block_on(Endpoints::open(args, &names, handler::Server::new(jobs)))?;
    let Some(saver) = Saver::default().recording_to(args.record.as_deref()) else { return Ok(2) };
    if let Some(path) = &args.record {
        // A request may carry any value of its client's env files. Later versions of the file keep these permissions.
        make_private(&real_path(path)).map_err(|error| format!("{}: {}", path.display(), write_error(error)))?;
    }
    let mut simulation = Simulation::new(session, args.speed, args.record.as_ref().map(|_| saver));
    std::thread::spawn(move || runtime.block_on(std::future::pending::<()>()));

    let mut child = start_command(args, &endpoints)?;
    let mut stopping: Option<Instant> = None;
    let status = loop {
        if let Err(problem) = simulation.turn(&inbox) {
            errln!("swarmlab serve: the simulation stopped: {problem}");
            break 1;
        }
        if interrupted.load(Ordering::Relaxed) {
            stopping.get_or_insert_with(Instant::now);
        }
        match (child.as_mut().map(Child::try_wait), stopping) {
            (Some(Ok(Some(status))), _) => break exit_code(status),
            (None, Some(_)) => break 0,
            (_, Some(since)) if since.elapsed() > GRACE_PERIOD => break 130,
            _ => {}
        }
    };
    if let Some(mut child) = child {
        let _ = child.kill().and_then(|()| child.wait());
    }
    Ok(if simulation.finish_recording() || status != 0 { status } else { 2 })
}

/// Starts the user's command, or prints how to connect if there is none.
fn start_command(args: &ServeArgs, endpoints: &Endpoints) -> Result<Option<Child>, String> {
    let Some((program, arguments)) = args.command.split_first() else {
        for (host, address) in &endpoints.addresses {
            errln!("{host:<4} {address}");
        }
        errln!("\nServing the Docker Engine API; press Ctrl-C to stop. In another terminal, run:");
        let variables = endpoints.variables.iter().map(|(name, value)| format!("{name}={}", shell_word(value)));
        outln!("export {}", variables.collect::<Vec<_>>().join(" "));
        return Ok(None);
    };
    let mut command = Command::new(program);
    // Inherited settings could direct the command to a real cluster or to another server.
    for name in ["DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"] {
        command.env_remove(name);
    }
    command.env_remove(SOCKETS_VARIABLE).env_remove(PORT_VARIABLE).envs(endpoints.variables.iter().cloned());
    command.args(arguments).spawn().map(Some).map_err(|error| format!("cannot run {}: {error}", program.display()))
}

/// The status as a shell reports it.
fn exit_code(status: ExitStatus) -> u8 {
    #[cfg(unix)]
    if let Some(signal) = std::os::unix::process::ExitStatusExt::signal(&status) {
        return u8::try_from(128 + signal).unwrap_or(1);
    }
    status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(1)
}
