//! The programs that a container's shell starts and waits for: network tools, the image's server, and unknown programs.

use super::add_account::{add_account, adds_account};
use super::process::{EXEC_PID, Process, Role, Step};
use super::programs::{self, basename};
use super::{CommandOutput, NOTICE, envsubst, ip, ps};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::shell::{self, Exec, Pid, Stream, System};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::facts::Source;
use crate::swarm::daemon::image::{DEFAULT_COMMAND, ImageBehaviour, built_in, familiar, without_digest};
use crate::swarm::daemon::program::is_last_command;
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;
use crate::swarm::requests::client::{Client, JournalEntry, PendingOperation};
use crate::swarm::requests::nc::{self, Listener};
use crate::swarm::requests::options::Options;
use crate::swarm::requests::ping::Ping;
use crate::swarm::requests::programs as clients;
use std::net::Ipv4Addr;

/// The status of a program that was killed by SIGPIPE.
const BROKEN_PIPE: i32 = 141;
/// How long `tail /dev/zero` takes to fill its memory.
const TIME_TO_FILL_MEMORY: Duration = Duration::from_millis(500);

/// A program that the shell waits for.
#[derive(Clone, Debug)]
pub(super) struct Job {
    pub pid: Pid,
    /// The command line, as `ps` shows it.
    pub command: String,
    /// The next wake time, or [`Time::MAX`] if the job waits for an event.
    pub wake: Time,
    pub work: Work,
}

/// What a job does when it wakes.
#[derive(Clone, Debug)]
pub(super) enum Work {
    Start(Box<Exec>),
    Exit(i32),
    /// It is killed for using all the memory that it can get.
    OutOfMemory,
    /// The image's server, which exits with this status.
    Server(i32),
    /// A network client. It is rerun with all responses so far whenever `request` completes.
    Client {
        exec: Box<Exec>,
        started: Time,
        journal: Vec<JournalEntry>,
        request: Option<u64>,
    },
    Ping {
        ping: Box<Ping>,
        started: Time,
    },
    Listen(Listener),
    /// `tail -f`, which has printed this many bytes.
    Follow {
        path: String,
        offset: usize,
    },
}

impl Job {
    pub fn sleep(pid: Pid, duration: Duration, wake: Time) -> Self {
        let command = match duration {
            Duration::MAX => "sleep infinity".to_owned(),
            _ => format!("sleep {}", duration.as_millis() as f64 / 1000.0),
        };
        Self { pid, command, wake, work: Work::Exit(0) }
    }

    /// Whether the job has no timer and awaits no response.
    pub fn is_idle(&self) -> bool {
        self.wake == Time::MAX && !matches!(self.work, Work::Client { .. })
    }
}

impl Process {
    /// Records the number of the request that a job waits for.
    pub fn requested(&mut self, pid: Pid, number: u64) {
        if let Some(Job { work: Work::Client { request, .. }, .. }) = self.jobs.iter_mut().find(|job| job.pid == pid) {
            *request = Some(number);
        }
    }

    /// Makes the image's server, which a script has started, exit with this status.
    pub fn end_server(&mut self, status: i32, now: Time) {
        for job in self.jobs.iter_mut().filter(|job| matches!(job.work, Work::Server(_))) {
            (job.wake, job.work) = (now, Work::Server(status));
        }
    }

    /// The ports that `nc -l` has open, each with whether it is UDP.
    pub fn ports(&self) -> impl Iterator<Item = (u16, bool)> {
        self.jobs.iter().filter_map(|job| match &job.work {
            Work::Listen(listener) => Some((listener.port, listener.udp)),
            _ => None,
        })
    }

    /// Passes a message to the `nc -l` on a port and returns its reply.
    pub fn accept(&mut self, port: (u16, bool), message: &str, now: Time) -> Option<String> {
        for job in &mut self.jobs {
            if let Work::Listen(listener) = &mut job.work
                && (listener.port, listener.udp) == port
            {
                let reply = std::mem::take(&mut listener.reply);
                if !self.shell.write(job.pid, Stream::Out, message, None) || !listener.persistent {
                    (job.wake, job.work) = (now, Work::Exit(0));
                }
                return Some(reply);
            }
        }
        None
    }
}

/// `Ok` holds a job's next wake time and work; `Err` holds its final output.
type JobStep = Result<(Time, Work), CommandOutput>;

impl<'a> Step<'a, '_> {
    pub fn container(&self) -> &'a Container {
        self.machine.files.cx.container
    }

    pub fn image(&self) -> &'a str {
        familiar(without_digest(&self.container().image))
    }

    fn client<'b>(&self, started: Time, journal: &'b [JournalEntry]) -> Client<'b>
    where
        'a: 'b,
    {
        Client::new(self.machine.files.cx.network, started, journal)
    }

    pub fn receive_responses(&mut self) {
        for entry in &self.exec.responses {
            let JournalEntry::Page(outcome, _, number) = entry else { continue };
            self.process.read_placeholder |=
                matches!(outcome, Outcome::Answered(page) if page.file.is_none() && page.status < 400);
            for job in &mut self.process.jobs {
                if let Work::Client { journal, request, .. } = &mut job.work
                    && request.take_if(|request| *request == *number).is_some()
                {
                    journal.push(entry.clone());
                    job.wake = self.now;
                }
            }
        }
    }

    pub fn cancel(&mut self, pid: Pid) {
        if let Some(index) = self.process.jobs.iter().position(|job| job.pid == pid) {
            self.progress.server_stopped |= matches!(self.process.jobs.remove(index).work, Work::Server(_));
        }
    }

    /// Interrupts a `ping` that is the only job, so that it prints its statistics and exits. Returns whether there was
    /// one.
    pub fn interrupt_ping(&mut self) -> bool {
        let [Job { pid, work: Work::Ping { ping, .. }, .. }] = &self.process.jobs[..] else { return false };
        let (pid, result) = (*pid, ping.statistics());
        self.process.jobs.clear();
        self.finish(pid, &result);
        true
    }

    /// Continues one job that is due. Returns whether there was one.
    pub fn run_due_job(&mut self) -> bool {
        let due = |job: &Job| match &job.work {
            Work::Follow { path, offset } if job.wake == Time::MAX => {
                self.machine.metadata(path).is_some_and(|file| !file.is_dir && file.size != *offset)
            }
            _ => job.wake <= self.now,
        };
        let Some(index) = self.process.jobs.iter().position(due) else { return false };
        let Job { pid, command, work, .. } = self.process.jobs.remove(index);
        let next = match work {
            Work::Start(exec) => self.start_program(exec),
            Work::Exit(status) => Err(CommandOutput::failed(status, "")),
            Work::OutOfMemory => {
                self.progress.oom_killed = true;
                Err(CommandOutput::failed(137, ""))
            }
            Work::Server(status) => {
                self.progress.server_stopped = true;
                Err(CommandOutput::failed(status, ""))
            }
            Work::Client { exec, started, journal, .. } => self.run_client(exec, started, journal),
            Work::Ping { ping, started } => self.run_ping(pid, ping, started),
            Work::Listen(_) => Err(CommandOutput::failed(1, "nc: timeout\n")),
            Work::Follow { path, offset } => self.follow(pid, path, offset),
        };
        match next {
            Ok((wake, work)) => self.process.jobs.push(Job { pid, command, wake, work }),
            Err(result) => self.finish(pid, &result),
        }
        true
    }

    fn finish(&mut self, pid: Pid, result: &CommandOutput) {
        if result.is_unmodelled {
            self.note_unmodelled();
        }
        for line in result.err.split_inclusive('\n') {
            if line.starts_with(NOTICE) {
                self.notice(line.to_owned().into());
            } else {
                self.process.shell.write(pid, Stream::Err, line, None);
            }
        }
        // The program has ended, so a broken pipe no longer matters.
        let _ = self.print(pid, &result.out);
        self.process.shell.finish(pid, result.status);
    }

    fn print(&mut self, pid: Pid, text: &str) -> Result<(), CommandOutput> {
        let written = text.is_empty() || self.process.shell.write(pid, Stream::Out, text, None);
        if written { Ok(()) } else { Err(CommandOutput::failed(BROKEN_PIPE, "")) }
    }

    fn start_program(&mut self, exec: Box<Exec>) -> JobStep {
        let args: Vec<&str> = exec.argv[1..].iter().map(String::as_str).collect();
        let (name, container) = (basename(&exec.argv[0]), self.container());
        // A health check is rerun when its container changes. A script is not, so its result cannot be reused.
        self.mark_volatile_if(self.exec.role != Role::HealthCheck);
        if self.machine.refuses_to_execute(&exec.argv[0]) {
            return Err(CommandOutput::failed(126, format!("sh: {}: Permission denied\n", exec.argv[0])));
        }
        if let Some(result) = self.control_nginx(&exec.argv) {
            return Err(result);
        }
        if let Some((text, stderr)) = container.contents.reply(&exec.argv) {
            return Err(if stderr { CommandOutput::failed(0, text) } else { CommandOutput::success(text) });
        }
        match name {
            _ if adds_account(name) => return Err(add_account(&mut self.machine, name, &args)),
            "envsubst" => return Err(envsubst::run(&args, &exec.env, &input(&exec))),
            "ip" => return Err(ip::ip(&self.machine.files.cx, &args)),
            "ps" => return Err(ps::ps(&self.process_table(Some(exec.argv.join(" "))), &args)?),
            "pgrep" | "pidof" => return Err(ps::find(&self.process_table(None), name, &args)?),
            "tail" if args.contains(&"/dev/zero") => return Ok((self.now + TIME_TO_FILL_MEMORY, Work::OutOfMemory)),
            "tail" => return self.start_following(&exec.dir, &args),
            "ping" => return self.start_ping(&args),
            "nc" => {
                if let Some(listener) = nc::listener(&args, &input(&exec))? {
                    return self.listen(listener);
                }
            }
            _ => {}
        }
        if programs::CLIENTS.contains(&name) || self.connection(&exec).is_some() {
            return self.run_client(exec, self.now, Vec::new());
        }
        self.assume_program(&exec)
    }

    /// The connection of a probe, or of a database's client if the lab can tell whether that connects.
    fn connection(&self, exec: &Exec) -> Option<clients::Probe> {
        let container = self.container();
        let env = variables(exec);
        let probe = container.probe(&exec.argv, &env);
        if probe.is_some() || !self.machine.files.cx.engine.rules.clients_need_database {
            return probe;
        }
        let query = container.query_connection(&exec.argv, &env)?;
        if !matches!(query.host.as_str(), "localhost" | "127.0.0.1") {
            return (!container.may_be_external(&query.host)).then_some(query);
        }
        // A skipped program may have started a server, and the user's files may hold a socket or another address.
        let is_customised = !container.contents.id.is_empty()
            || !container.files.is_empty()
            || container.mounts.iter().any(|mount| !is_anonymous_name(&mount.source));
        let is_certain = if container.program.own {
            !self.runs_unknown_server()
        } else {
            !is_customised && !self.process.unmodelled
        };
        (is_certain && !container.contents.speaks_http()).then_some(query)
    }

    fn mark_volatile_if(&self, condition: bool) {
        self.machine.volatile.set(self.machine.volatile.get() || condition);
    }

    fn is_local_address(&self, address: Ipv4Addr) -> bool {
        address.is_loopback()
            || address.is_unspecified()
            || self.machine.files.cx.interfaces().iter().any(|interface| interface.address == address)
    }

    fn record_lookups(&mut self, entries: Vec<JournalEntry>) {
        for entries in &entries {
            let JournalEntry::Name(name, response) = entries else { continue };
            let fixed = &**name == "localhost" || name.parse::<Ipv4Addr>().is_ok();
            self.mark_volatile_if(!fixed && **name != self.container().hostname());
            if *response == Answer::NoSuchName && clients::is_public_name(name) {
                self.progress.assumptions.push(t!(container_no_internet, name));
            }
        }
        self.progress.heard.extend(entries);
    }

    fn run_client(&mut self, exec: Box<Exec>, started: Time, mut journal: Vec<JournalEntry>) -> JobStep {
        let args: Vec<&str> = exec.argv[1..].iter().map(String::as_str).collect();
        let (name, container) = (basename(&exec.argv[0]), self.container());
        let client = self.client(started, &journal);
        let result = clients::run(&client, name, &args, &input(&exec));
        let has_query = result.is_none() && container.probe(&exec.argv, &variables(&exec)).is_none();
        let result = result.or_else(|| Some(clients::probe(&client, name, self.connection(&exec)?)));
        let (mut result, (new_entries, pending)) = (result.unwrap_or_default(), client.finish());
        journal.extend(new_entries.iter().cloned());
        self.record_lookups(new_entries);
        self.mark_volatile_if(name == "nslookup" || self.exec.role != Role::HealthCheck);
        let wake = match pending {
            Some(PendingOperation::Moment(at)) => at,
            Some(pending @ PendingOperation::Page { to, .. }) => {
                self.record_connection(to);
                self.progress.requests.push((exec.pid, pending));
                Time::MAX
            }
            None if started + result.took > self.now => started + result.took,
            None if has_query && result.status == 0 => return self.assume_program(&exec),
            None => {
                for (path, content) in std::mem::take(&mut result.saved) {
                    if path == "/dev/stdout" {
                        result.out += &content;
                    } else if path != "/dev/null"
                        && let Err(error) =
                            self.machine.write(&shell::absolute(&exec.dir, &path), content.as_bytes(), false)
                    {
                        result.err += &format!("{name}: can't open '{path}': {error}\n");
                        result.status = 1;
                    }
                }
                return Err(result);
            }
        };
        Ok((wake, Work::Client { exec, started, journal, request: None }))
    }

    fn record_connection(&mut self, (address, port): (Ipv4Addr, u16)) {
        let (container, is_local) = (self.container(), self.is_local_address(address));
        // A container without interfaces may use the host's network, where `localhost` reaches other containers.
        let shared = self.machine.files.cx.interfaces().is_empty();
        self.mark_volatile_if(
            !is_local || shared || container.proxy().is_some() || container.behaviour.asks().next().is_some(),
        );
        if is_local
            && self.exec.role == Role::HealthCheck
            && self.may_open_any_port()
            && !container.listens(port.into())
        {
            self.progress.assumed_port = Some(port);
            self.progress.assumptions.push(t!(container_port_assumed, image = self.image(), port = port.to_string()));
        }
    }

    /// Whether nothing states all the ports of the container's server. A stack file often exposes only some.
    fn may_open_any_port(&self) -> bool {
        if !self.machine.files.cx.engine.rules.guesses_yield_to_facts {
            return self.runs_unknown_server();
        }
        let container = self.container();
        let is_unknown = !container.contents.is_catalogued() || container.runtime.assumed_server;
        container.program.own && is_unknown && matches!(container.port_source(), Source::Guess | Source::StackFile)
    }

    /// Whether the container runs a server that neither the catalogue nor the user has described.
    fn runs_unknown_server(&self) -> bool {
        let container = self.container();
        let Container { behaviour, contents, .. } = container;
        let unknown = if self.machine.files.cx.engine.rules.guesses_yield_to_facts {
            !contents.is_catalogued() && contents.cmd.is_empty() && *behaviour.command == *DEFAULT_COMMAND
        } else {
            contents.name.is_empty() && **behaviour == ImageBehaviour::default()
        };
        container.program.own && (unknown || container.runtime.assumed_server)
    }

    fn start_ping(&mut self, args: &[&str]) -> JobStep {
        let client = self.client(self.now, &[]);
        let ping = Ping::start(&client, args);
        match &ping {
            Ok(ping) if ping.external => self.progress.assumptions.push(t!(container_ping_assumed, name = ping.name)),
            _ => self.record_lookups(client.finish().0),
        }
        Ok((self.now, Work::Ping { ping: Box::new(ping?), started: self.now }))
    }

    fn run_ping(&mut self, pid: Pid, mut ping: Box<Ping>, started: Time) -> JobStep {
        let local = matches!(ping.name.as_str(), "localhost" | "127.0.0.1");
        self.mark_volatile_if(!local || self.exec.role != Role::HealthCheck);
        let (result, finished) = ping.step(&self.client(started, &[]));
        if finished {
            return Err(result);
        }
        self.print(pid, &result.out)?;
        Ok(((self.now + result.took).max(self.throttle()), Work::Ping { ping, started }))
    }

    fn listen(&self, listener: Listener) -> JobStep {
        let (container, port) = (self.container(), (listener.port, listener.udp));
        let by_server = !listener.udp && container.listens(listener.port.into()) && !container.runtime.has_socket(port);
        let processes = self.machine.files.cx.engine.processes(container.id).chain([&*self.process]);
        let on_host = !listener.udp && self.machine.files.cx.engine.shares_busy_port(container, listener.port);
        if by_server || on_host || processes.flat_map(Process::ports).any(|open| open == port) {
            return Err(CommandOutput::failed(1, "nc: bind: Address in use\n"));
        }
        Ok((listener.timeout.map_or(Time::MAX, |timeout| self.now + timeout), Work::Listen(listener)))
    }

    fn start_following(&mut self, dir: &str, args: &[&str]) -> JobStep {
        let options = Options::parse("tail", args, "fFqn:", &[])?;
        let [name] = options.operands[..] else { return self.assume_idle("tail -f") };
        let path = shell::absolute(dir, name);
        let content = match self.machine.read(&path) {
            Ok(content) => content,
            Err(_) if options.has('F') => return Ok((Time::MAX, Work::Follow { path, offset: 0 })),
            // The file would have come from a program that was not run.
            Err(_) if self.process.unmodelled => return self.assume_idle("tail -f"),
            Err(error) => {
                return Err(CommandOutput::failed(1, format!("tail: can't open '{name}': {error}\ntail: no files\n")));
            }
        };
        let count = options.number("tail", 'n')?.unwrap_or(10) as usize;
        let lines: Vec<usize> = content.split_inclusive(|byte| *byte == b'\n').map(<[u8]>::len).collect();
        let from_start = options.value('n').is_some_and(|count| count.starts_with('+'));
        let skipped = if from_start { count.saturating_sub(1) } else { lines.len().saturating_sub(count) };
        Ok((Time::MAX, Work::Follow { path, offset: lines.iter().take(skipped).sum() }))
    }

    fn follow(&mut self, pid: Pid, path: String, offset: usize) -> JobStep {
        let content = self.machine.read(&path).map_err(|error| CommandOutput::failed(1, format!("tail: {error}\n")))?;
        if content.len() == offset {
            return Ok((Time::MAX, Work::Follow { path, offset }));
        }
        self.mark_volatile_if(true);
        self.print(pid, &String::from_utf8_lossy(content.get(offset..).unwrap_or(&content)))?;
        // The delay prevents a `tail` that appends to its own input from looping without time advancing.
        Ok((self.now + Duration::from_secs(1), Work::Follow { path, offset: content.len() }))
    }

    /// The container's processes, followed by `self_command` if the program lists itself.
    fn process_table(&mut self, self_command: Option<String>) -> Vec<ps::Entry> {
        let (container, engine) = (self.container(), &self.machine.files.cx.engine);
        self.mark_volatile_if(container.script);
        self.process.unmodelled |= self.runs_unknown_server();
        let user = container.user().name.clone();
        let mut table = vec![ps::Entry { pid: 1, user: user.clone(), command: container.runtime.argv().join(" ") }];
        let jobs = engine.processes(container.id).chain([&*self.process]).flat_map(|process| &process.jobs);
        for (pid, job) in (7..).zip(jobs) {
            if job.command != table[0].command {
                table.push(ps::Entry { pid, user: user.clone(), command: job.command.clone() });
            }
        }
        if engine.rules.server_settings_apply && container.program.own {
            self.process.unmodelled |= !table.iter().any(|entry| built_in::is_listed("plain_servers", entry.name()));
        }
        let self_command = self_command.filter(|command| *command != table[0].command);
        table.extend(self_command.map(|command| ps::Entry {
            pid: EXEC_PID,
            user: self.machine.user.name.clone(),
            command,
        }));
        table
    }

    fn assume_idle(&mut self, program: &str) -> JobStep {
        self.progress.assumptions.push(t!(container_daemon_assumed, image = self.image(), program));
        Ok((Time::MAX, Work::Exit(0)))
    }

    /// Assumes the behaviour of a program that the image may contain but the simulator cannot run.
    ///
    /// It is taken for the server if the script relies on it to last: it comes last, follows `exec` or is awaited by
    /// `wait -n`. A program that is known to finish is never the server, and a daemon such as `crond -f` only idles.
    fn assume_program(&mut self, exec: &Exec) -> JobStep {
        let (container, image, program) = (self.container(), self.image(), basename(&exec.argv[0]));
        self.process.unmodelled = true;
        if programs::installs(&exec.argv) {
            self.machine.installed = true;
            self.progress.assumptions.push(t!(container_install_assumed, image, program));
            return Err(CommandOutput::default());
        }
        if self.exec.role != Role::Main {
            return Err(CommandOutput::unmodelled(126, &t!(container_program_not_modelled, program)));
        }
        if self.machine.files.cx.engine.rules.containers_keep_cr
            && let Some(name) = exec.argv.last().and_then(|word| word.strip_suffix('\r'))
            && self.machine.files.file(&shell::absolute(&exec.dir, name)).is_some()
        {
            // No program finds a file by a name that has a stray carriage return.
            return Err(CommandOutput::failed(1, format!("{program}: can't open '{name}\\r': {}\n", shell::NOT_FOUND)));
        }
        let is_image_server = container.contents.is_server(program);
        if !is_image_server && programs::is_daemon(&exec.argv) && program != "httpd" {
            return self.assume_idle(program);
        }
        let last = exec.replaces_shell || is_last_command(&self.process.shell, exec.pid);
        let is_meant_to_last = last || self.process.shell.is_supervised(exec.pid);
        if !(is_image_server
            || programs::is_daemon(&exec.argv)
            || (is_meant_to_last && !programs::is_tool(&container.contents, program)))
        {
            self.progress.assumptions.push(t!(container_success_assumed, image, program));
            if self.process.shell.writes_to_pipe(exec.pid) {
                self.record_unsupported(super::stand_in::Fidelity::MissingOutput);
            }
            return Err(CommandOutput::default());
        }
        let rules = self.machine.files.cx.engine.rules;
        if rules.image_facts_apply && container.contents.bypasses_entrypoint(&exec.argv) {
            if is_image_server {
                self.progress.assumptions.push(t!(images_entrypoint_bypassed, image));
            }
        } else if let Some(error) = container.contents.startup_error(&exec.argv, &variables(exec))
            && container.needs_password(&self.machine.files.cx.engine.paths, rules)
        {
            return Err(CommandOutput::failed(1, format!("{}\n", error.trim_end())));
        }
        if !is_image_server {
            self.progress.assumptions.push(t!(container_server_assumed, image, program));
        }
        self.progress.server = Some((exec.argv.clone(), exec.replaces_shell));
        if exec.argv == ["nginx"] && !last {
            // Without `daemon off` it moves to the background.
            return Err(CommandOutput::default());
        }
        Ok(match container.behaviour.exit.filter(|_| !container.behaviour.is_shell()) {
            Some(exit) => (self.now.saturating_add(exit.after), Work::Server(exit.code)),
            None => (Time::MAX, Work::Server(0)),
        })
    }
}

fn input(exec: &Exec) -> String {
    String::from_utf8_lossy(exec.stdin.as_deref().unwrap_or_default()).into_owned()
}

fn variables(exec: &Exec) -> Vec<String> {
    exec.env.iter().map(|(key, value)| format!("{key}={value}")).collect()
}
