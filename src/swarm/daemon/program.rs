//! What a container runs: the image's server, whose behaviour is in the catalogue, or a command for the lab's shell.
//!
//! PID 1 ignores signals for which it has no handler. A shell or a `sleep` is therefore terminated only by SIGKILL,
//! unless the container has an init process.
//!
//! Source: recordings docker-29/04 and 12; signal(7).

mod prediction;

use super::exec::programs::{self, ProgramLookup, basename};
use super::image::{Contents, ImageBehaviour};
use super::{exec, official};
use crate::engine::Duration;
use crate::shell::{self, Environment};
use crate::swarm::api::{ContainerSpec, ExecFailure, ExecProblem};
use crate::swarm::rules::Rules;
pub use prediction::PredictedRun;
pub(crate) use prediction::is_last_command;
use std::sync::Arc;

/// The main program of a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    /// Program and arguments, as `docker ps` shows them.
    pub command: Arc<str>,
    /// The command line as separate words.
    pub words: Arc<[String]>,
    /// The error that prevents it from starting, if any.
    pub missing: Option<Arc<ExecFailure>>,
    /// Set if it exits on its own.
    pub ends: Option<NaturalExit>,
    /// The signals that terminate it.
    pub handles: HandledSignals,
    /// Delay from such a signal to the exit, and the exit code (`None` means 128 plus the signal number).
    pub stops: (Duration, Option<i32>),
    /// Whether this is the image's own server, to which the catalogue's logs, ports, health and memory apply.
    pub own: bool,
    /// The predicted behaviour of a command that is not the image's server.
    pub course: Arc<PredictedRun>,
}

/// How a process exits on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NaturalExit {
    /// Time from start to exit.
    pub after: Duration,
    /// Exit code.
    pub code: i32,
}

/// The signals that terminate a process, besides SIGKILL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HandledSignals {
    /// No signals.
    Nothing,
    /// The usual termination signals: HUP, INT, QUIT and TERM.
    Usual,
    /// The signals in this bit set.
    These(u64),
}

/// SIGKILL.
pub const KILL: i32 = 9;
/// SIGTERM.
pub const TERM: i32 = 15;

/// Time for an entrypoint script to fail, or for an init process to forward a signal.
const SHORT_DELAY: Duration = Duration::from_millis(10);

/// The number of a signal: `SIGTERM`, `term`, `15`.
pub fn signal(text: &str) -> Option<i32> {
    shell::signal_number(text).filter(|number| (1..=64).contains(number))
}

/// How the engine runs a container's command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Launch {
    Server,
    /// An unknown program, which is assumed to behave like the image's server.
    AssumedServer,
    /// The command only sleeps and exits, as predicted in the [`Program`].
    Waits,
    /// The command writes this error to stderr and exits.
    Fails(String),
    /// The command must run in the simulated shell.
    Script,
}

/// The inputs that determine what a container runs.
pub(super) struct Launcher<'a> {
    pub behaviour: &'a ImageBehaviour,
    pub contents: &'a Contents,
    pub spec: &'a ContainerSpec,
    /// Whether a client has supplied standard input.
    pub piped: bool,
    pub rules: Rules,
    pub find: &'a dyn Fn(&str) -> ProgramLookup,
    pub environment: &'a dyn Fn() -> Environment,
    /// Whether the entrypoint checks the image's required variables.
    pub needs_password: &'a dyn Fn() -> bool,
}

impl Launcher<'_> {
    /// Completes a program from [`Program::server`]. Returns the number of leading words that are only entrypoint
    /// wrappers, and how to run the rest.
    pub fn launch(&self, program: &mut Program) -> (usize, Launch) {
        self.launch_within(program, prediction::STARTUP_LIMIT)
    }

    fn launch_within(&self, program: &mut Program, limit: u32) -> (usize, Launch) {
        program.serve(self.behaviour);
        program.missing = None;
        let words = program.words.clone();
        let wraps = |name: &str| {
            let name = basename(name);
            name.ends_with("entrypoint.sh") || matches!(name, "tini" | "dumb-init" | "--")
        };
        let is_wrapper = |name: &&String| {
            *name == "--"
                || (wraps(name) && matches!((self.find)(name), ProgramLookup::Present | ProgramLookup::Unknown))
        };
        let skipped = words.iter().take_while(is_wrapper).count().min(words.len().saturating_sub(1));
        let (wrapper, argv) = (words[..skipped].first(), &words[skipped..]);
        let launch = self.classify(program, wrapper, argv, limit);
        let ignores = program.course.ignored & prediction::bit(TERM) != 0;
        if self.spec.init == Some(true) && program.handles == HandledSignals::Nothing && !ignores {
            program.handle_no_signals(true);
        }
        (skipped, launch)
    }

    fn classify(&self, program: &mut Program, wrapper: Option<&String>, argv: &[String], limit: u32) -> Launch {
        let (spec, contents) = (self.spec, self.contents);
        let name = argv.first().map_or("", String::as_str);
        let is_custom =
            (self.piped && exec::is_shell(name)) || contents.built || !spec.command.is_empty() || !spec.args.is_empty();
        // `/app` is also a common name for a compiled program.
        let is_program = name == "/app" && (self.find)(name) != ProgramLookup::Missing;
        if !is_program && name.strip_prefix('/').is_some_and(|dir| official::ROOT_DIRECTORIES.contains(&dir)) {
            program.missing = Some(ExecProblem::Directory.of(name).into());
            return Launch::Waits;
        }
        // Entrypoint scripts pass options on to their server, except for nginx's.
        let option = name.starts_with('-');
        let found = match wrapper {
            Some(script) if option && script != "/docker-entrypoint.sh" => ProgramLookup::Present,
            _ if option => ProgramLookup::Missing,
            _ => (self.find)(name),
        };
        if found == ProgramLookup::Missing {
            if let Some(script) = wrapper {
                return program.fail(format!("{script}: 47: exec: {name}: not found"), 127);
            }
            program.missing = Some(ExecProblem::NotFound.of(name).into());
            return Launch::Waits;
        }
        if !self.piped && (spec.tty || spec.open_stdin) && argv.len() == 1 && (exec::is_shell(name) || name == "cat") {
            // The program blocks on its open stdin.
            program.apply_prediction(PredictedRun::default());
            return Launch::Waits;
        }
        let described =
            self.behaviour.command.split(' ').next() == Some(name) && !programs::is_modelled(basename(name));
        // The default command of a language runtime is its interpreter, not a server.
        let runtime = self.behaviour.official && self.behaviour.guesses_ports && contents.servers.is_empty();
        let server = (!is_custom && !runtime) || option || described || contents.is_server(name);
        let client = || contents.reply(argv).is_some() || contents.probe(argv, &spec.env, None).is_some();
        let script = found == ProgramLookup::Script && (is_custom || wrapper.is_none());
        if script || (is_custom && client()) || (!server && programs::is_tool(contents, basename(name))) {
            let prediction = PredictedRun::of_sleep(argv, &|name| is_shell_tool((self.find)(name)))
                .or_else(|| predict(argv, (self.environment)(), limit, self.rules, self.find));
            let waits = !self.piped && prediction.as_ref().is_some_and(PredictedRun::only_waits);
            program.apply_prediction(prediction.unwrap_or_default());
            return if waits { Launch::Waits } else { Launch::Script };
        }
        if !server {
            program.ends = program.ends.filter(|_| !self.behaviour.is_shell());
            return Launch::AssumedServer;
        }
        if self.rules.image_facts_apply && contents.bypasses_entrypoint(&program.words) {
            return Launch::Server;
        }
        match contents.startup_error(argv, &spec.env) {
            Some(error) if (self.needs_password)() => program.fail(error.to_owned(), 1),
            _ => Launch::Server,
        }
    }
}

fn predict(
    argv: &[String],
    environment: Environment,
    limit: u32,
    rules: Rules,
    find: &dyn Fn(&str) -> ProgramLookup,
) -> Option<PredictedRun> {
    PredictedRun::predict(argv, environment, limit, rules, &|name| is_shell_tool(find(name)))
}

fn is_shell_tool(found: ProgramLookup) -> bool {
    matches!(found, ProgramLookup::Present | ProgramLookup::Unknown)
}

impl Program {
    /// What a container of this image and spec runs, if nothing is mounted into it.
    #[cfg(test)]
    pub fn of(image: &ImageBehaviour, spec: &ContainerSpec) -> Self {
        let contents = Contents::of(&spec.image);
        let variables = || spec.env.iter().filter_map(|pair| pair.split_once('='));
        let launcher = Launcher {
            behaviour: image,
            contents: &contents,
            spec,
            piped: false,
            rules: Rules::CURRENT,
            needs_password: &|| true,
            find: &|name| ProgramLookup::in_image(image, &contents, name),
            environment: &|| Environment::new("/", variables().map(|(key, value)| (key.into(), value.into()))),
        };
        let mut program = Self::server(image, &contents, spec);
        launcher.launch_within(&mut program, prediction::FULL_LIMIT);
        program
    }

    /// The container's command line, with the behaviour of the image's server.
    pub(super) fn server(image: &ImageBehaviour, contents: &Contents, spec: &ContainerSpec) -> Self {
        let (entrypoint, cmd) = contents.entrypoint_and_cmd(image);
        // If the real entrypoint is unknown, options are meant for the image's program.
        let options = spec.args.first().is_some_and(|first| first.starts_with('-'));
        let words = match () {
            () if !spec.command.is_empty() => [&spec.command[..], &spec.args].concat(),
            () if spec.args.is_empty() => entrypoint.into_iter().chain(cmd).collect(),
            () if options && entrypoint.is_empty() && cmd != contents.cmd => [&cmd[..], &spec.args].concat(),
            () => [&entrypoint[..], &spec.args].concat(),
        };
        let mut program = Self {
            command: join_command_line(&words).into(),
            words: words.into(),
            missing: None,
            ends: None,
            handles: HandledSignals::Nothing,
            stops: (Duration::ZERO, None),
            own: true,
            course: Arc::default(),
        };
        program.serve(image);
        program
    }

    /// Adopts the behaviour of the image's server.
    pub(super) fn serve(&mut self, image: &ImageBehaviour) {
        self.own = true;
        self.ends = image.exit.map(|exit| NaturalExit { after: exit.after, code: exit.code });
        self.handles = if image.stop.is_some() { HandledSignals::Usual } else { HandledSignals::Nothing };
        self.stops = (image.stop.unwrap_or_default(), Some(image.stop_code));
    }

    /// Makes it a program without signal handlers. As PID 1 it then ignores SIGTERM, but under an init process it exits.
    pub(super) fn handle_no_signals(&mut self, has_init: bool) {
        self.handles = if has_init { HandledSignals::Usual } else { HandledSignals::Nothing };
        self.stops = (SHORT_DELAY, None);
    }

    fn apply_prediction(&mut self, prediction: PredictedRun) {
        self.handles =
            if prediction.handled == 0 { HandledSignals::Nothing } else { HandledSignals::These(prediction.handled) };
        (self.own, self.ends, self.stops) = (false, prediction.ends, (prediction.stops.0, Some(prediction.stops.1)));
        self.course = Arc::new(prediction);
    }

    /// Makes the program write `error` and exit at once.
    pub(super) fn fail(&mut self, error: String, code: i32) -> Launch {
        self.apply_prediction(PredictedRun::default());
        self.ends = Some(NaturalExit { after: SHORT_DELAY, code });
        Launch::Fails(error)
    }

    /// The delay and exit code if `signal` terminates the program.
    pub fn ended_by(&self, signal: i32) -> Option<(Duration, i32)> {
        let handled = match self.handles {
            HandledSignals::Nothing => false,
            HandledSignals::Usual => matches!(signal, 1 | 2 | 3 | TERM),
            HandledSignals::These(signals) => signals & prediction::bit(signal) != 0,
        };
        match signal {
            KILL => Some((Duration::ZERO, 137)),
            _ if handled => Some((self.stops.0, self.stops.1.unwrap_or(128 + signal))),
            _ => None,
        }
    }
}

/// Joins a command line as Docker displays it: arguments that contain a space are quoted, without escaping.
fn join_command_line(words: &[String]) -> String {
    let mut line = String::with_capacity(words.iter().map(|word| word.len() + 1).sum());
    for (index, word) in words.iter().enumerate() {
        let quote = if index > 0 && word.contains(' ') { "'" } else { "" };
        line.extend([if index > 0 { " " } else { "" }, quote, word, quote]);
    }
    line
}

/// The command line of a health check's `test`.
pub(super) fn test_command(test: &[String]) -> Vec<String> {
    match test.split_first() {
        Some((kind, script)) if kind == "CMD-SHELL" => [&["/bin/sh".to_owned(), "-c".to_owned()], script].concat(),
        Some((_, words)) => words.to_vec(),
        None => Vec::new(),
    }
}

/// Predicts a health check's exit and whether it prints nothing, if both depend only on its environment.
pub(super) fn predict_test(
    test: &[String],
    environment: Environment,
    rules: Rules,
    find: &dyn Fn(&str) -> ProgramLookup,
) -> Option<(NaturalExit, bool)> {
    let prediction = predict(&test_command(test), environment, prediction::STARTUP_LIMIT, rules, find)
        .filter(|prediction| prediction.certain)?;
    // A check that never ends exceeds any timeout.
    Some((prediction.ends.unwrap_or(NaturalExit { after: Duration::from_hours(24), code: 1 }), prediction.only_waits()))
}

/// How long a health check takes and whether it succeeds, or `None` if that depends on the container.
pub fn test(words: &[String]) -> Option<(Duration, bool)> {
    let (exit, _) = predict_test(words, Environment::new("/", []), Rules::CURRENT, &|_| ProgramLookup::Present)?;
    Some((exit.after, exit.code == 0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(words: &[&str]) -> Program {
        let spec = ContainerSpec { args: words.iter().map(|word| (*word).to_owned()).collect(), ..Default::default() };
        Program::of(&ImageBehaviour::default(), &spec)
    }

    fn ends(words: &[&str]) -> Option<(i64, i32)> {
        run(words).ends.map(|exit| (exit.after.as_millis(), exit.code))
    }

    /// The commands used in the recordings.
    #[test]
    fn recorded_commands_match() {
        assert_eq!(ends(&["sh", "-c", "exit 2"]), Some((0, 2)));
        assert_eq!(ends(&["/bin/sh", "-c", "exit 3"]), Some((0, 3)));
        assert_eq!(ends(&["sh", "-c", "sleep 1; exit 1"]), Some((1000, 1)));
        assert_eq!(ends(&["sh", "-c", "sleep 1; exit 0"]), Some((1000, 0)));
        assert_eq!(ends(&["sleep", "1000"]), Some((1_000_000, 0)));
        assert_eq!(ends(&["sleep", "1d"]), Some((86_400_000, 0)));
        assert_eq!(run(&["sleep", "1000"]).ended_by(TERM), None);
        let trap = run(&["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 0.2; done"]);
        assert_eq!((trap.ends, trap.ended_by(TERM)), (None, Some((Duration::from_millis(200), 0))));
        assert_eq!((trap.ended_by(2), trap.ended_by(KILL)), (None, Some((Duration::ZERO, 137))));
        assert_eq!(&*trap.command, "sh -c 'trap 'exit 0' TERM; while :; do sleep 0.2; done'");
        let spec = ContainerSpec { image: "alpine".into(), args: vec!["/no/such".into()], ..Default::default() };
        assert_eq!(
            Program::of(&ImageBehaviour::default(), &spec).missing.map(|failure| failure.to_string()).as_deref(),
            Some("exec: \"/no/such\": stat /no/such: no such file or directory")
        );
    }

    #[test]
    fn unknown_commands_behave_like_the_image() {
        let program = run(&["redis-server", "--appendonly", "yes"]);
        assert_eq!((program.own, program.missing.as_deref(), program.ends), (true, None, None));
        assert_eq!(&*run(&["-g", "daemon off;"]).command, "/entrypoint.sh -g 'daemon off;'");
        assert_eq!(run(&["sh", "-c", "curl x | grep y"]).ends, None);
    }

    #[test]
    fn an_init_process_gives_signals_their_usual_meaning() {
        let spec = ContainerSpec { init: Some(true), args: vec!["sleep".into(), "9".into()], ..Default::default() };
        let program = Program::of(&ImageBehaviour::default(), &spec);
        assert_eq!(program.ended_by(TERM).map(|(_, code)| code), Some(143));
    }

    #[test]
    fn missing_program_cannot_start() {
        let image = ImageBehaviour { lacks: vec!["curl".into(), "/entrypoint.sh".into()], ..Default::default() };
        let spec = |args: &[&str]| ContainerSpec {
            args: args.iter().map(|word| (*word).to_owned()).collect(),
            ..Default::default()
        };
        assert_eq!(
            Program::of(&image, &spec(&["curl", "x"])).missing.map(|failure| failure.to_string()).as_deref(),
            Some("exec: \"curl\": executable file not found in $PATH")
        );
        assert!(Program::of(&image, &spec(&[])).missing.is_some());
        assert_eq!(Program::of(&image, &spec(&["/usr/bin/x"])).missing, None);
    }

    #[test]
    fn shell_only_health_checks_are_predicted() {
        let shell = |command: &str| test(&["CMD-SHELL".into(), command.into()]);
        assert_eq!((shell("false"), shell("exit 0")), (Some((Duration::ZERO, false)), Some((Duration::ZERO, true))));
        assert_eq!(shell("sleep 3; exit 0"), Some((Duration::from_secs(3), true)));
        assert_eq!(shell("curl -f http://localhost/ || exit 1"), None);
        assert_eq!(test(&["CMD".into(), "true".into()]), Some((Duration::ZERO, true)));
    }

    #[test]
    fn signals_have_names_and_numbers() {
        assert_eq!((signal("SIGTERM"), signal("term"), signal("15")), (Some(15), Some(15), Some(15)));
        assert_eq!((signal("SIGNONE"), signal("0"), signal("65")), (None, None, None));
    }
}
