//! A container's main command: how it starts, launches the image's server, receives signals and exits.

use super::output::{MAX_LINES, Output};
use super::{Container, Engine, EngineContext, EngineOutbox};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::swarm::api::ExecRequest;
use crate::swarm::daemon::containers::log_of;
use crate::swarm::daemon::exec::programs::{ProgramLookup, basename};
use crate::swarm::daemon::exec::{Progress, Role, environment};
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::daemon::program::{KILL, Launch, Launcher, Program};
use crate::swarm::daemon::validate::executable::{self, ExecError};
use crate::swarm::network::names::Answer;
use crate::swarm::object::{ContainerId, Id};
use crate::swarm::proxy::Proxy;
use crate::swarm::requests::client::JournalEntry;
use std::sync::Arc;

const SIGHUP: i32 = 1;

/// Maximum number of [`Gap`]s that are kept for a container.
const MAX_GAPS: usize = 32;

/// A place where a command may have gone differently than on a real node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Gap {
    Assumed(Text),
    /// A name that does not resolve in the lab.
    Unresolved(Arc<str>),
}

/// What a container's processes have set up since it started.
#[derive(Clone, Debug, Default)]
pub(crate) struct Runtime {
    /// The arguments of PID 1: a shared list, and the index at which they start.
    argv: (Arc<[String]>, usize),
    /// Standard input for the next start, from `docker run -i`.
    pub input: Option<Arc<str>>,
    pub output: Option<Arc<Output>>,
    /// When a script started the image's server.
    pub serving_since: Option<Time>,
    /// PID 1 has exited, but the daemon has not torn the container down yet.
    pub(super) has_exited: bool,
    /// The first overlay network of a standalone container, which the error of a failed restart names.
    pub(super) overlay: Option<Id>,
    /// The total length of its pauses, in which its memory does not grow.
    pub(super) paused_for: Duration,
    /// The server is a program that the catalogue does not describe.
    pub assumed_server: bool,
    /// [`Rules::applications_listen_late`](crate::swarm::rules::Rules::applications_listen_late) held at its start.
    pub may_listen_late: bool,
    /// Why the image's server has exited at its start.
    pub refusal: Option<super::Refusal>,
    pub(super) handlers: Option<super::signals::Handlers>,
    /// The data folder of the server, if it is a data store of the catalogue.
    pub data: Option<Box<super::database::ServerData>>,
    /// The variable that names the database which the server calls.
    pub database: Option<&'static crate::swarm::daemon::image::record::DatabaseVariable>,
    /// The password that a Redis server asks for.
    pub password: Option<Arc<str>>,
    /// Further TCP ports that such a server is assumed to listen on.
    pub assumed_ports: Vec<u16>,
    /// The configuration and state of the server, if it is a reverse proxy.
    pub proxy: Option<Arc<Proxy>>,
    /// A package manager has run, so any program may exist.
    pub installed: bool,
    /// The sockets of `nc -l`: the exec number, the port and whether it is UDP.
    pub(super) sockets: Vec<(u32, (u16, bool))>,
    /// The exec number of the script that is PID 1.
    pub(super) main: Option<u32>,
    /// The health check's result comes from running its command.
    pub(super) runs_check: bool,
    /// The request that stands in for a health check whose result the image describes, so that it feels the load.
    pub(super) stand_in_check: Option<Arc<[String]>>,
    /// The exec number of the health check that is running or scheduled.
    pub(super) check: Option<u32>,
    /// The distinct gaps that its commands have met.
    pub gaps: Vec<(Role, Gap)>,
}

impl Runtime {
    pub(super) fn record_gaps(&mut self, role: Role, progress: &Progress) {
        let unresolved = progress.heard.iter().filter_map(|entry| match entry {
            JournalEntry::Name(name, Answer::NoSuchName | Answer::Failed) => Some(Gap::Unresolved(name.clone())),
            _ => None,
        });
        for gap in progress.assumptions.iter().cloned().map(Gap::Assumed).chain(unresolved).map(|gap| (role, gap)) {
            if self.gaps.len() < MAX_GAPS && !self.gaps.contains(&gap) {
                self.gaps.push(gap);
            }
        }
    }

    /// The command line of PID 1.
    pub fn argv(&self) -> &[String] {
        &self.argv.0[self.argv.1..]
    }

    pub fn has_socket(&self, port: (u16, bool)) -> bool {
        self.sockets.iter().any(|(_, open)| *open == port)
    }

    pub(super) fn output_mut(&mut self) -> &mut Output {
        Arc::make_mut(self.output.get_or_insert_default())
    }
}

impl Engine {
    /// Resolves the command of a starting container, once its files are mounted.
    pub(in crate::swarm::daemon) fn resolve_command(&mut self, id: ContainerId, now: Time) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let current: &Container = container;
        // Most containers run their image unchanged, which needs no search.
        let unchanged = current.spec().command.is_empty()
            && current.spec().args.is_empty()
            && current.files.is_empty()
            && current.contents.id.is_empty()
            && current.mounts.iter().all(|mount| mount.kind == "volume");
        let find = |name: &str| match unchanged && current.behaviour.lacks.iter().all(|missing| &**missing != name) {
            true => ProgramLookup::Present,
            false => current.find_program(&current.layer, &self.paths, name),
        };
        let launcher = Launcher {
            behaviour: &current.behaviour,
            contents: &current.contents,
            spec: current.spec(),
            piped: current.runtime.input.is_some(),
            rules: self.rules,
            find: &find,
            needs_password: &|| current.needs_password(&self.paths, self.rules),
            environment: &|| environment(current, &ExecRequest::default()),
        };
        let mut program = Program::clone(&current.program);
        let (skipped, mut launch) = launcher.launch(&mut program);
        let words = program.words.clone();
        let (argv, first) = (&words[skipped..], words.first().map_or("", String::as_str));
        let name = argv.first().map_or("", String::as_str);
        let error = if unchanged { None } else { executable::verify(current, &self.paths, first).err() };
        let error = error.or_else(|| program.missing.take().map(ExecError::Refused));
        program.missing = None;
        match error.map(|error| if current.spec().init == Some(true) { error.under_init(first) } else { error }) {
            Some(ExecError::Refused(failure)) => (program.missing, launch) = (Some(failure), Launch::Waits),
            Some(ExecError::Exits(message, status)) => launch = program.fail(message, status),
            None => {}
        }
        let has_other_user = !current.spec().user.is_empty() && !current.user().is_root();
        if matches!(launch, Launch::Server | Launch::AssumedServer) && (has_other_user || current.is_read_only()) {
            let (image, user) = (familiar(without_digest(&current.image)), &current.user().name);
            match current.startup_write_error(&self.paths) {
                Some(Some(message)) => launch = program.fail(message, 1),
                Some(None) => {}
                None if has_other_user => self.assumptions.push(t!(permissions_server_user_assumed, image, user)),
                None => self.assumptions.push(t!(permissions_server_read_only_assumed, image)),
            }
        }
        let mut runtime = Runtime {
            input: container.runtime.input.take(),
            installed: container.runtime.installed,
            may_listen_late: self.rules.applications_listen_late,
            ..Runtime::default()
        };
        match &launch {
            Launch::Fails(error) => runtime.output_mut().write(&[(true, format!("{}\n", error.trim_end()))], true, now),
            Launch::AssumedServer => {
                let image = familiar(without_digest(&container.image));
                self.assumptions.push(t!(container_server_assumed, image, program = basename(name)));
                runtime.assumed_server = true;
            }
            Launch::Server if container.contents.bypasses_entrypoint(&words) => {
                let image = familiar(without_digest(&container.image));
                self.assumptions.push(t!(images_entrypoint_bypassed, image));
            }
            Launch::Server | Launch::Waits | Launch::Script => {}
        }
        if program.own {
            container.configure_ports(argv, &self.paths, self.rules);
        }
        runtime.argv = (program.words.clone(), skipped);
        (container.script, container.last_output) = (launch == Launch::Script, Arc::default());
        if program != *container.program {
            container.program = Arc::new(program);
        }
        container.runtime = runtime;
    }

    /// Starts the script of a container that has one, and shows the first lines to attached clients.
    pub(super) fn begin_main(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        if let Some(container) = self.containers.get_mut(&id).filter(|container| container.script) {
            let stdin = container.runtime.input.take().as_deref().unwrap_or_default().to_owned();
            let request = ExecRequest { command: container.runtime.argv().to_vec(), stdin, ..ExecRequest::default() };
            let number = self.spawn(id, request, Role::Main, cx.now, out);
            self.containers.update(id, |container| container.runtime.main = Some(number));
        } else if let Some((words, skipped)) = self.containers.get(&id).map(|container| container.runtime.argv.clone())
        {
            self.start_server(id, &words[skipped..], cx, out);
        }
        self.flush_output(id, cx.now, out);
        self.schedule_output(id, cx, out);
    }

    /// Applies a step of a container's script.
    pub(super) fn main_progress(
        &mut self,
        id: ContainerId,
        progress: Progress,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        if !progress.output.is_empty() || progress.repeat.is_some() {
            let output = container.runtime.output_mut();
            output.write(&progress.output, false, cx.now);
            output.repeat = progress.repeat;
        }
        let changed = progress.server_stopped || progress.server.is_some();
        if progress.server_stopped {
            Arc::make_mut(&mut container.program).own = false;
        }
        if let Some((argv, replaces_shell)) = progress.server {
            Arc::make_mut(&mut container.program).serve(&container.behaviour);
            container.configure_ports(&argv, &self.paths, self.rules);
            container.runtime.serving_since = Some(cx.now);
            container.runtime.assumed_server = !container.contents.is_server(&argv[0]);
            if replaces_shell {
                (container.runtime.main, container.runtime.argv) = (None, (argv.as_slice().into(), 0));
            }
            self.reschedule_exit(id, None, cx, out);
            self.start_server(id, &argv, cx, out);
            self.arm_listen_timer(id, cx, out);
            self.record_service(id, cx.now);
        }
        if progress.server_stopped {
            self.plan_host_oom(id, cx, out);
        }
        if changed {
            self.recheck(id, cx.now, out);
        }
        if progress.status.is_some() {
            self.reschedule_exit(id, progress.status, cx, out);
        }
        self.flush_output(id, cx.now, out);
        self.schedule_output(id, cx, out);
    }

    /// Sends a signal to PID 1 at time `at`. Returns the delay until the container exits and its exit code, if they are
    /// predictable. A script handles the signal only when it arrives.
    pub(super) fn send_signal(
        &mut self,
        id: ContainerId,
        signal: i32,
        at: Time,
        out: &mut EngineOutbox,
    ) -> Option<(Duration, i32)> {
        if signal == SIGHUP && self.containers.get(&id)?.runtime.main.is_none() && self.reload_nginx(id, at, out) {
            return None;
        }
        let container = self.containers.get(&id)?;
        let Some(number) = container.runtime.main.filter(|_| signal != KILL && container.runs()) else {
            if signal != KILL && signal == container.stop_signal() && container.has_assumed_stop() {
                self.assumptions.push(t!(images_no_signal_handler, image = familiar(without_digest(&container.image))));
            }
            return container.ended_by(signal);
        };
        let exec = self.executing.get_mut(&number)?;
        exec.process_mut()?.signals.push((at, signal));
        exec.wake(number, at, out);
        None
    }
}

impl Container {
    /// Keeps the log of the last run when the container starts again.
    pub(super) fn archive_log(&mut self, now: Time) {
        if self.started_at.is_some() {
            let log = log_of(self, now);
            self.earlier_log = log[log.len().saturating_sub(MAX_LINES)..].into();
        }
    }

    /// Completes the log and closes the sockets when the container stops.
    pub(super) fn close_runtime(&mut self, now: Time) {
        self.runtime.sockets.clear();
        if let Some(data) = &mut self.runtime.data {
            data.next_step = None;
        }
        (self.runtime.main, self.runtime.check) = (None, None);
        if self.runtime.output.is_some() {
            let output = self.runtime.output_mut();
            output.settle(now);
            output.write(&[], true, now);
            self.last_output =
                output.between(Time::MIN, now).into_iter().map(|(_, stderr, text)| (stderr, text)).collect();
        }
    }
}
