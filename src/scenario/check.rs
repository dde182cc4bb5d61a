//! Parses a scenario file and validates it statically.
//!
//! Validation collects every problem instead of stopping at the first. See docs/internals/architecture.md §7 and §8,
//! rule 8.

use crate::session::{AddedNames, ScenarioSource};
use serde::Deserialize;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::files::ScenarioFile;
use super::problem::{Problem, ScenarioErrors};
use super::read::{File, Table};
use super::text::SpannedText;
use super::{Cluster, FORMAT, HostSpec, MAX_FILES, MAX_REPEATS, Repeat, Scenario, Step, Ties};
use super::{
    Override, SourceLines, chaos, cluster, expect, image, measure, policy, presentation, threshold, vars, warning,
    workload,
};
use crate::docker;
use crate::engine::Duration;
use crate::engine::limits::{MAX_DURATION, MAX_REPLICAS, SCENARIO_FILE_BYTES, STEPS};
use crate::observe::nearest;
use crate::predicate::Condition;
use crate::session::shell::verb::{KillTarget, LEADER, isolated_hosts, mask_substitutions, variables};
use crate::session::shell::{self, LabCommand, Span};
use crate::shell::syntax::{Command, Kind, List};

/// Returns the text of a file next to the scenario, or the reason why it cannot be read.
pub(super) type ReadFile<'a> = &'a dyn Fn(&str) -> Result<String, String>;

pub(super) fn no_files(_path: &str) -> Result<String, String> {
    Err("cannot be read here".into())
}

/// Reads and checks a file.
pub(super) fn scenario(
    path: &str,
    text: &str,
    overrides: &[Override],
    read: ReadFile,
) -> Result<Scenario, ScenarioErrors> {
    if text.len() as u64 > SCENARIO_FILE_BYTES {
        let message = format!("the file has {} bytes; at most {SCENARIO_FILE_BYTES} are allowed", text.len());
        return Err(ScenarioErrors::new(path, "", vec![Problem::new((0, 0), message)]));
    }
    let mut source = text.to_owned();
    let appended: Vec<_> = overrides.iter().map(|setting| setting.append_to(&mut source)).collect();
    let file = File::new(&source);
    let mut parsed = file.table_up_to(text.len());
    for setting in &appended {
        setting.apply(&file, parsed.get_mut());
    }
    let variables = vars::expand(&file, parsed.get_mut());
    let top = Table::new(&file, parsed.get_ref(), (0, text.find('\n').unwrap_or(text.len())), "the file");
    let traces = RefCell::new(BTreeMap::new());
    let mut plan = read_scenario(path, &file, &top, &|name| {
        let trace = read(name)?;
        traces.borrow_mut().insert(name.to_owned(), trace.clone());
        Ok(trace)
    });
    plan.source = Arc::new(ScenarioSource {
        name: path.rsplit(['/', '\\']).next().unwrap_or(path).to_owned(),
        text: text.to_owned(),
        overrides: overrides.iter().map(Override::to_string).collect(),
        traces: traces.into_inner(),
    });
    plan.add_credentials(&variables);
    plan.variables = variables.into_values().collect();
    plan.overrides = overrides.to_vec();
    plan.lines = SourceLines::read(&file, &top, text.len());
    top.done();
    let mut problems = file.into_problems();
    if problems.is_empty() {
        match toml::Table::deserialize(toml::Deserializer::from(parsed)) {
            Ok(document) => {
                plan.document = Arc::new(document);
                return Ok(plan);
            }
            Err(error) => {
                let span = error.span().unwrap_or_default();
                problems.push(Problem::new((span.start, span.end), error.message()));
            }
        }
    }
    Err(ScenarioErrors::new(path, &source, problems))
}

fn read_scenario(path: &str, file: &File, top: &Table, read: ReadFile) -> Scenario {
    match top.number("format", i64::MIN, i64::MAX) {
        Some(format) if format != FORMAT => {
            let problem = Problem::new(top.span_of("format"), format!("unsupported format version {format}"));
            file.problem(
                problem.label("not recognised").help(format!("this version of swarmlab supports format = {FORMAT}")),
            );
        }
        None if !top.has("format") => top.missing("format", "format = 1"),
        _ => {}
    }
    let name = top.text("name");
    if name.is_none() && !top.has("name") {
        top.missing("name", "name = \"my-scenario\"");
    }
    let name = name.map(|name| {
        let plain = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        if name.text.is_empty() || name.text.len() > 100 || !name.text.chars().all(plain) {
            let problem = Problem::new(name.span, format!("invalid scenario name {:?}", name.text));
            file.problem(problem.label("expected a name").help("use up to 100 letters, digits, `-`, `_` and `.`"));
        }
        name.text
    });
    let seed = top.number("seed", 0, i64::MAX).and_then(|seed| u64::try_from(seed).ok()).unwrap_or(0);
    let duration = match top.duration("duration") {
        Some((duration, span)) => {
            if duration > MAX_DURATION || duration == Duration::ZERO {
                let message = format!("`duration` is {duration}; it must be between 1ns and {MAX_DURATION}");
                file.problem(Problem::new(span, message).label("out of range"));
            }
            duration
        }
        None => {
            if !top.has("duration") {
                top.missing("duration", "duration = \"5m\"");
            }
            // Avoids follow-up errors about times after the end.
            Duration::MAX
        }
    };
    let ties = match top.text("ties") {
        None => Ties::Shuffled,
        Some(ties) => match ties.text.as_str() {
            "natural" => Ties::Natural,
            "shuffled" => Ties::Shuffled,
            other => {
                let problem = Problem::new(ties.span, format!("unknown tie-breaking mode {other:?}"));
                file.problem(problem.label("not recognised").help("use \"natural\" or \"shuffled\""));
                Ties::Natural
            }
        },
    };
    // The variables are already expanded. This makes the key a known one, for suggestions.
    let _ = top.value(vars::TABLE);
    let strict = top.bool("strict").unwrap_or(true);
    // Files of earlier releases have this key, which no longer has an effect.
    top.value("wording");
    let accepted = warning::accepted(file, top);
    let (policy, setup) = policy::read(file, top);
    let mut host_files = Vec::new();
    let cluster = match top.table("cluster") {
        Some(table) => cluster::read(file, table, read, &mut host_files),
        None => {
            if !top.has("cluster") {
                top.missing("cluster", "[cluster] with managers = 3 and workers = 3");
            }
            None
        }
    };
    let mut image_contents = Vec::new();
    let images = image::read(file, top, cluster.as_ref(), Some(&mut image_contents));
    let files = files(file, top);
    let steps = steps(file, top, cluster.as_ref(), duration);
    let (expectations, sometimes) = expect::expectations(file, top, duration);
    let about = top.text("about").map(|about| about.text).unwrap_or_default();
    let outputs = expect::outputs(file, top, &steps);
    let (measures, values) = measure::measures(file, top, duration, &steps, &expectations);
    let chaos = chaos::read(file, top, cluster.as_ref(), duration);
    let thresholds = threshold::read(file, top, &measures, &values);
    let workload = workload::read(file, top, duration, read);
    Scenario {
        path: path.to_string(),
        about,
        name: name.unwrap_or_default(),
        seed,
        duration,
        ties,
        policy,
        images,
        files,
        outputs,
        measures,
        chaos,
        expectations,
        steps,
        cluster: cluster.unwrap_or_default(),
        image_contents,
        workload,
        host_files,
        setup,
        values,
        sometimes,
        thresholds,
        strict,
        accepted,
        ..Scenario::default()
    }
}

/// Reads the initial state of a lesson, in scenario syntax: the hosts, image behaviour and files.
pub(crate) fn initial_state(path: &str, file: &File, top: &Table) -> Scenario {
    let in_scenarios_only = |_: &str| Err("cannot be used in a lesson; list the hosts".to_owned());
    let cluster =
        top.table("cluster").and_then(|table| cluster::read(file, table, &in_scenarios_only, &mut Vec::new()));
    if cluster.is_none() && !top.has("cluster") {
        top.missing("cluster", "[cluster] with managers = 1 and workers = 2");
    }
    Scenario {
        path: path.to_string(),
        seed: top.number("seed", 0, i64::MAX).and_then(|seed| u64::try_from(seed).ok()).unwrap_or(0),
        duration: MAX_DURATION,
        // A whole class sees the same placement.
        ties: Ties::Natural,
        images: image::read(file, top, cluster.as_ref(), None),
        files: files(file, top),
        cluster: cluster.unwrap_or_default(),
        ..Scenario::default()
    }
}

/// Checks the commands of a lesson like those of a scenario step.
pub(crate) fn lines(file: &File, cluster: &Cluster, added: &mut AddedNames, run: &SpannedText) {
    added.learn_from(&run.text);
    CommandChecker { file, cluster: Some(cluster), added }.lines(run);
}

fn files(file: &File, top: &Table) -> BTreeMap<String, ScenarioFile> {
    let mut files = BTreeMap::new();
    for (name, local) in top.texts("files") {
        let outside = local.text.starts_with('/') || local.text.split(['/', '\\']).any(|part| part == "..");
        if local.text.is_empty() || outside {
            let problem = Problem::new(local.span, format!("{:?} is not inside the scenario's directory", local.text));
            file.problem(problem.label("outside").help(
                "use a relative path without `..`; to test a stack file, keep the scenario in its folder or above it",
            ));
        }
        if files.len() >= MAX_FILES {
            file.problem(Problem::new(local.span, format!("more than {MAX_FILES} files")).label("exceeds the limit"));
            break;
        }
        files.insert(name, ScenarioFile::unread(local.text));
    }
    files
}

fn steps(file: &File, top: &Table, cluster: Option<&Cluster>, duration: Duration) -> Vec<Step> {
    let tables = top.tables("step");
    if tables.len() > STEPS {
        let message = format!("the scenario has {} steps; at most {STEPS} are allowed", tables.len());
        file.problem(Problem::new(tables[STEPS].span, message).label("exceeds the limit"));
    }
    // Steps need not be listed in the order of their times.
    let mut added = AddedNames::default();
    let runs = Vec::from_iter(tables.iter().take(STEPS).map(|table| table.text("run")));
    runs.iter().flatten().for_each(|run| added.learn_from(&run.text));
    let mut steps: Vec<Step> = Vec::new();
    for (table, run) in tables.into_iter().zip(runs) {
        let name = table.text("name");
        if let Some(name) = &name
            && steps.iter().any(|step| step.name.as_deref() == Some(name.text.as_str()))
        {
            let problem = Problem::new(name.span, format!("duplicate step name {:?}", name.text));
            file.problem(problem.label("defined again here"));
        }
        let at = expect::time_within_run(file, &table, "at", duration);
        // A repeating step has no single end, and `jitter` and `every` count from `at`.
        let previous = steps.last();
        let may_follow =
            previous.is_some_and(|step| step.repeat.is_none()) && !table.has("jitter") && !table.has("every");
        let is_first_slide = previous.is_none() && table.has("caption");
        let earliest = previous.map_or(Duration::ZERO, |step| step.at);
        if !(table.has("at") || may_follow || is_first_slide) {
            table.missing("at", "at = \"10s\"");
        }
        let on = table.text("on");
        let checker = CommandChecker { file, cluster, added: &added };
        if let Some(on) = &on {
            checker.check_host(&on.text, on.span);
        }
        if run.is_none() && !table.has("run") {
            table.missing("run", "run = \"docker node ls\"");
        }
        let first = || cluster.and_then(|cluster| cluster.hosts.first()).map(|host| host.name.clone());
        if let Some(run) = &run {
            checker.lines(run);
        }
        let jitter = jitter(file, &table, at.map_or(Duration::ZERO, |(at, _)| at), duration);
        let repeat = repeat(file, &table, at.map_or(Duration::ZERO, |(at, _)| at), duration);
        let view = presentation::view(file, &table);
        let caption = presentation::caption(file, &table);
        let follows = may_follow && !table.has("at");
        table.done();
        // An invalid step keeps its position, so that `step = 3` still means the third.
        steps.push(Step {
            name: name.map(|name| name.text),
            at: at.map_or(earliest, |(at, _)| at),
            jitter,
            on: on.map(|on| on.text).or_else(first).unwrap_or_default(),
            run: run.map_or_else(|| "".into(), |run| run.text.into()),
            repeat,
            follows,
            caption,
            view,
        });
    }
    steps
}

/// Reads the maximum random delay of a step.
fn jitter(file: &File, table: &Table, at: Duration, duration: Duration) -> Duration {
    let Some((jitter, span)) = table.duration("jitter") else { return Duration::ZERO };
    if at + jitter > duration {
        let message = format!("`jitter` can delay the step until {}, but the scenario ends at {duration}", at + jitter);
        let problem = Problem::new(span, message).label("after the end");
        file.problem(problem.help("reduce it, or increase `duration`"));
    }
    jitter
}

/// Reads the repetition of a step, if it has one.
fn repeat(file: &File, table: &Table, at: Duration, duration: Duration) -> Option<Repeat> {
    let until = expect::time_within_run(file, table, "until", duration);
    let every = table.duration("every");
    let Some((every, span)) = every else {
        if let Some((_, span)) = until
            && !table.has("every")
        {
            let problem = Problem::new(span, "`until` is only valid in a repeating step");
            file.problem(problem.label("not allowed here").help("add every = \"1s\" to repeat the step"));
        }
        return None;
    };
    if let Some((until, span)) = until
        && until < at
    {
        let problem = Problem::new(span, format!("`until` ({until}) is earlier than `at` ({at})"));
        file.problem(problem.label("too early"));
    }
    let until = until.map_or(duration, |(until, _)| until);
    let times = (until - at).as_nanos() / every.as_nanos().max(1);
    if every == Duration::ZERO || (duration < Duration::MAX && times > MAX_REPEATS) {
        let message = format!("`every` is {every}, so the step would run more than {MAX_REPEATS} times by {until}");
        file.problem(
            Problem::new(span, message).label("too frequent").help("increase `every`, or set an earlier `until`"),
        );
        return None;
    }
    Some(Repeat { every, until })
}

/// Validates commands against the hosts of a cluster.
struct CommandChecker<'f, 'a> {
    file: &'f File<'a>,
    cluster: Option<&'f Cluster>,
    added: &'f AddedNames,
}

impl CommandChecker<'_, '_> {
    fn is_host(&self, name: &str) -> bool {
        // A missing cluster is reported elsewhere.
        self.cluster.is_none_or(|cluster| cluster.host(name).is_some()) || self.added.may_contain(name)
    }

    fn unknown_host(&self, name: &str, span: (usize, usize)) -> Problem {
        unknown_host(self.cluster.map_or(&[][..], |cluster| &cluster.hosts), name, span)
    }

    fn check_host(&self, name: &str, span: (usize, usize)) {
        if !self.is_host(name) {
            self.file.problem(self.unknown_host(name, span));
        }
    }

    /// Parses and checks the commands of a step.
    fn lines(&self, run: &SpannedText) {
        match shell::parse_script(&run.text).map_err(shell::ShellError::from) {
            Ok(list) => {
                self.check_list(run, &list);
                if list.items.is_empty() {
                    let problem = Problem::new(run.span, "this step does nothing").label("no command");
                    self.file.problem(problem.help("add at least one command"));
                }
            }
            Err(error) => {
                let problem = Problem::new(run.range(error.span.start, error.span.end), error.message);
                self.file.problem(match error.help {
                    Some(help) => problem.label("in this line").help(help),
                    None => problem.label("in this line"),
                });
            }
        }
    }

    fn check_list(&self, run: &SpannedText, list: &List) {
        for command in list.commands() {
            if command.kind == Kind::Raw {
                self.check_raw(run, command);
            } else if !command.is_compound() {
                self.check_simple(run, command);
            }
        }
    }

    fn check_raw(&self, run: &SpannedText, command: &Command) {
        command.substitutions().into_iter().for_each(|list| self.check_list(run, list));
        let text = mask_substitutions(&shell::join_lines(&command.text));
        for name in isolated_hosts(&text).unwrap_or_default() {
            self.check_host_argument(run, &name, &text, command.span);
        }
        if let Some(parsed) = shell::lab_command(command) {
            self.check_lab_command(run, &parsed, &text, command.span);
        }
    }

    /// Checks a host of the lab command `text`. A name that comes from a variable is checked when the step runs.
    fn check_host_argument(&self, run: &SpannedText, name: &str, text: &str, span: Span) {
        let is_boundary = |c: Option<char>| c.is_none_or(|c| !c.is_ascii_alphanumeric() && !"-_.$".contains(c));
        let literal = text.match_indices(name).map(|(at, _)| at).find(|at| {
            *at > 0
                && is_boundary(text[..*at].chars().next_back())
                && is_boundary(text[at + name.len()..].chars().next())
        });
        match literal {
            _ if variables(name).next().is_some() => {}
            Some(at) if variables(text).any(|variable| variable.start == at) => {}
            Some(at) => self.check_host(name, run.range(span.start + at, span.start + at + name.len())),
            None if variables(text).next().is_some() => {}
            None => self.check_host(name, run.range(span.start, span.end)),
        }
    }

    fn check_lab_command(&self, run: &SpannedText, command: &LabCommand, text: &str, span: Span) {
        if let LabCommand::Each(commands) = command {
            for (command, _) in commands {
                self.check_lab_command(run, command, text, span);
            }
            return;
        }
        let command_span = run.range(span.start, span.end);
        if !command.in_scenarios() {
            let word = text.split_whitespace().next().unwrap_or("");
            let problem =
                Problem::new(command_span, format!("the time-travel command `{word}` cannot be used in a scenario"));
            self.file.problem(problem.label("interactive use only"));
        }
        if matches!(command, LabCommand::Ssh(host) if host == LEADER) {
            return;
        }
        for name in command.hosts() {
            self.check_host_argument(run, name, text, span);
        }
        match command {
            LabCommand::Kill { target: KillTarget::Named(name) } if !is_task(name) => {
                self.check_host_argument(run, name, text, span)
            }
            LabCommand::WaitUntil { condition, at, .. } => {
                // An error at a variable depends on its value, so it is reported when the step runs.
                if let Err(error) = Condition::parse(condition)
                    && !variables(condition).any(|span| span.start <= error.span.1 && error.span.0 <= span.end)
                {
                    let span = run.range(span.start + at.start + error.span.0, span.start + at.start + error.span.1);
                    let problem = Problem::new(span, error.message).label("in this condition");
                    self.file.problem(match error.help {
                        Some(help) => problem.help(help),
                        None => problem,
                    });
                }
            }
            _ => {}
        }
    }

    /// Reports a command that no host provides.
    fn check_program(&self, run: &SpannedText, name: &str, span: Span) {
        let known = || crate::shell::commands().chain(crate::session::host_programs());
        if known().any(|other| other == name) || shell::may_define(&run.text, name) {
            return;
        }
        let verbs = shell::verb::table().iter().map(|doc| doc.name).filter(|verb| *verb != name);
        let problem = Problem::new(run.range(span.start, span.end), format!("unknown command `{name}`"));
        let problem = problem.label("not recognised");
        self.file.problem(match nearest(name, known().chain(verbs)) {
            Some(near) => problem.help(format!("did you mean `{near}`?")),
            None => {
                problem.help("steps can use docker, lab commands (see `swarmlab docs lab`) and common text filters")
            }
        });
    }

    /// Reports errors that the Docker CLI would raise before contacting the daemon, if all arguments are literals.
    fn check_docker(&self, run: &SpannedText, command: &Command) {
        let words: Option<Vec<String>> = command.words[1..].iter().map(|w| w.literal().map(str::to_owned)).collect();
        if let Some(error) = words.and_then(|words| docker::usage_error(&words)) {
            let problem = Problem::new(run.range(command.span.start, command.span.end), error);
            let help = "see `docker COMMAND --help`; to demonstrate the error on purpose, pass one argument through a shell \
             variable";
            self.file.problem(problem.label("invalid docker command").help(help));
        }
    }

    fn check_simple(&self, run: &SpannedText, command: &Command) {
        command.substitutions().into_iter().for_each(|list| self.check_list(run, list));
        match command.name() {
            Some("docker") => self.check_docker(run, command),
            Some(name) => return self.check_program(run, name, command.words[0].span),
            None => return,
        }
        let scale = command.words.iter().any(|word| word.literal() == Some("scale"));
        let mut after_replicas_flag = false;
        for word in &command.words {
            let Some(text) = word.literal() else {
                after_replicas_flag = false;
                continue;
            };
            let value = match text.split_once('=') {
                Some(("--replicas", value)) => Some(value),
                Some((_, value)) if scale && !text.starts_with('-') => Some(value),
                _ if after_replicas_flag => Some(text),
                _ => None,
            };
            after_replicas_flag = text == "--replicas";
            let digits = value.filter(|value| !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_digit()));
            if let Some(digits) = digits
                && digits.parse::<u64>().map_or(true, |count| count > MAX_REPLICAS)
            {
                let message = format!("{digits} replicas requested; at most {MAX_REPLICAS} per service are allowed");
                let problem = Problem::new(run.range(word.span.start, word.span.end), message);
                self.file.problem(problem.label("out of range"));
            }
        }
    }
}

/// Builds the diagnostic for a host name that is not in `hosts`.
pub(crate) fn unknown_host(hosts: &[HostSpec], name: &str, span: (usize, usize)) -> Problem {
    let names = hosts.iter().map(|host| host.name.as_str());
    let problem = Problem::new(span, format!("there is no host `{name}`")).label("not recognised");
    match nearest(name, names.clone()) {
        _ if hosts.len() <= 12 => problem.help(format!("the hosts are {}", names.collect::<Vec<_>>().join(", "))),
        Some(near) => problem.help(format!("did you mean `{near}`?")),
        None => problem.help(format!("the cluster has {} hosts, described in [cluster]", hosts.len())),
    }
}

/// Whether a name could refer to a task or container: `web.1`, `web.1.ID` or an id prefix.
fn is_task(name: &str) -> bool {
    name.contains('.') || (name.len() >= 8 && name.bytes().all(|byte| byte.is_ascii_alphanumeric()))
}

#[cfg(test)]
mod tests;
