//! The inputs that a user has added to a lab's start or to its scenario, and what each did in the session.

use super::pasted::Pasted;
use super::{Script, Settings};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::session::effect::Effect;
use crate::session::typing::read_only::{is_query_line, is_read_only_program};
use crate::session::{
    CompletedCommand, Input, Marker, Recording, Session, Terminal, TerminalId, is_read_only_line, lets_time_pass,
    may_read_trace,
};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The time of a longer query counts as waiting, since the next command may rely on it.
const MAX_QUERY_TIME: Duration = Duration::from_secs(1);
/// A paused clock stops up to this long after the command for which it has run.
const CLOCK_STEP: Duration = Duration::from_millis(100);
/// The length to which a warning cuts a line.
const QUOTED_CHARS: usize = 120;

/// How the commands of one input that could change something have ended.
#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    pub(super) succeeded: usize,
    pub(super) failed: usize,
    pub(super) first_failure: Option<Arc<CompletedCommand>>,
}

impl Tally {
    pub(super) fn count(&mut self, command: &Arc<CompletedCommand>) {
        if !may_change(command) {
            return;
        }
        if command.succeeded() {
            self.succeeded += 1;
        } else {
            self.failed += 1;
            self.first_failure.get_or_insert_with(|| command.clone());
        }
    }
}

fn may_change(command: &CompletedCommand) -> bool {
    if command.program() != "docker" {
        return !sends_requests(command) && !is_read_only_line(&command.words.join(" "));
    }
    let words = Vec::from_iter(command.words.iter().map(|word| Some(word.as_str())));
    command.is("docker exec") || !is_read_only_program(&words)
}

fn sends_requests(command: &CompletedCommand) -> bool {
    command.effect == Effect::SendRequests
}

/// One input of the user.
#[derive(Clone, Debug)]
pub(super) struct UserInput {
    pub(super) at: Time,
    pub(super) input: Input,
    /// Whether no event came between the previous input and this one, as when the clock is paused.
    pub(super) follows_at_once: bool,
    /// For a line that did not have to wait, its terminal before it was typed.
    pub(super) prompt: Option<Box<Terminal>>,
    pub(super) pasted: Pasted,
    /// The index of the line that it is, answers or interrupts.
    line: Option<usize>,
    /// Whether it is a line that only looks, so that other seeds leave it out.
    is_query: bool,
    /// When a line's terminal was back at its prompt.
    ended: Option<Time>,
    pub(super) has_written: bool,
    has_sent_requests: bool,
    pub(super) tally: Tally,
}

/// The inputs of a session that follow those of its scenario.
#[derive(Clone, Debug)]
pub(crate) struct UserInputs {
    pub(super) inputs: Vec<UserInput>,
    /// The host on which each terminal of the scenario was opened.
    pub(super) scenario_hosts: Vec<HostId>,
    pub(super) present: Time,
    /// The settings under which the session has had tasks, in order.
    pub(crate) settings: Vec<Settings>,
    /// The number of `policy`, `queue` and `rebalance` commands that have run, in a script or a step too.
    pub(crate) scheduling_commands: usize,
    /// Whether the inputs look like the steps of a scenario, which the recording does not hold.
    pub(crate) has_foreign_steps: bool,
}

/// The state of [`UserInputs::of`].
struct Observer {
    found: UserInputs,
    /// The number of the scenario's inputs.
    first: usize,
    /// The latest line of each terminal, until the terminal is idle.
    running: BTreeMap<TerminalId, usize>,
    seen_commands: usize,
    previous_step: Step,
}

/// One step of a replay.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Input,
    Event,
}

impl Observer {
    fn before_input(&mut self, at: Time, input: &Input, session: &Session) {
        let inputs = &mut self.found.inputs;
        if session.inputs.len() < self.first {
            if let Input::Open { host, .. } = input {
                self.found.scenario_hosts.push(*host);
            }
            return;
        }
        let mut own = UserInput {
            at,
            input: input.clone(),
            follows_at_once: self.previous_step == Step::Input
                && session.inputs.last().is_some_and(|last| last.at.at == at),
            prompt: None,
            pasted: Pasted::find(input, &session.world),
            line: None,
            is_query: false,
            ended: None,
            has_written: false,
            has_sent_requests: false,
            tally: Tally::default(),
        };
        match input {
            Input::Typed { terminal, text } => {
                own.line = Some(inputs.len());
                own.is_query = Marker::strip_all(text) == text && is_query_line(text);
                if session.is_idle(*terminal) {
                    own.prompt = Some(session.terminal(*terminal).clone().into());
                }
                // A line that was typed ahead starts when the previous one ends.
                if let Some(previous) = self.running.insert(*terminal, inputs.len()) {
                    inputs[previous].is_query = false;
                    own.is_query = false;
                }
                if text.contains("$?")
                    && let Some(previous) = inputs.iter_mut().rfind(|it| matches!(it.input, Input::Typed { .. }))
                {
                    previous.is_query = false;
                }
            }
            Input::Interrupt { terminal } | Input::LocalFile { terminal, .. } => {
                own.line = self.running.get(terminal).copied();
            }
            Input::Open { .. } | Input::Resize { .. } | Input::Put { .. } => {}
        }
        inputs.push(own);
    }

    fn user_input(&mut self, index: usize) -> Option<&mut UserInput> {
        self.found.inputs.get_mut(index.checked_sub(self.first)?)
    }

    fn after_step(&mut self, session: &Session) {
        let commands = session.done_since(self.seen_commands);
        self.seen_commands = session.done();
        for command in commands {
            if command.effect == Effect::SetScheduling {
                self.found.scheduling_commands += 1;
                if !session.has_changed_scheduling() {
                    self.found.settings.clear();
                }
                self.found.settings.push(Settings::of(&session.world));
            }
            if let Some(input) = self.user_input(command.input) {
                input.tally.count(command);
                input.has_written |= command.changed;
                input.has_sent_requests |= sends_requests(command);
            }
        }
        if let Some(input) = session.last_write().and_then(|index| self.user_input(index)) {
            input.has_written = true;
            input.is_query = false;
        }
        self.running.retain(|terminal, line| {
            let is_idle = session.is_idle(*terminal);
            if is_idle {
                self.found.inputs[*line].ended = Some(session.world.now());
            }
            !is_idle
        });
    }
}

impl UserInputs {
    /// Replays the recording of a session of this model, of whose inputs the first `scenario_inputs` are not the user's.
    pub(crate) fn of(recording: &Recording, scenario_inputs: usize) -> Self {
        let script = Script { inputs: recording.inputs.clone(), end: recording.end };
        let mut session = Session::new(&recording.start);
        let found = Self {
            inputs: Vec::new(),
            scenario_hosts: Vec::new(),
            present: recording.end.at,
            settings: vec![Settings::of(&session.world)],
            scheduling_commands: 0,
            has_foreign_steps: false,
        };
        let mut observer = Observer {
            found,
            first: scenario_inputs,
            running: BTreeMap::new(),
            seen_commands: 0,
            previous_step: Step::Event,
        };
        loop {
            let mut step = Step::Event;
            if let Some(entry) = script.due(&mut session) {
                step = Step::Input;
                session.discard_output();
                observer.before_input(entry.at.at, &entry.input, &session);
            }
            if script.step(&mut session) != Ok(true) {
                break;
            }
            observer.previous_step = step;
            observer.after_step(&session);
        }
        for command in session.running_commands() {
            if let Some(input) = observer.user_input(command.input) {
                input.has_sent_requests |= sends_requests(command);
            }
        }
        Self { has_foreign_steps: scenario_inputs == 0 && session.user_terminals.has_steps(), ..observer.found }
    }

    /// Whether any of them has changed the lab or has sent requests.
    pub(crate) fn have_effect(&self) -> bool {
        self.inputs.iter().any(|input| input.has_written || input.has_sent_requests)
    }

    /// Whether the input with this index is a query, or is addressed to one.
    pub(super) fn belongs_to_query(&self, index: usize) -> bool {
        self.inputs[index].line.is_some_and(|line| self.inputs[line].is_query)
    }

    /// The time by which the input with this index has held up the next one, if it is a quick query.
    pub(super) fn delay_by(&self, index: usize) -> Duration {
        let UserInput { at, input: Input::Typed { text, .. }, is_query: true, ended: Some(ended), .. } =
            &self.inputs[index]
        else {
            return Duration::ZERO;
        };
        let next = self.inputs.get(index + 1).map_or(self.present, |next| next.at);
        let is_quick = *ended - *at <= MAX_QUERY_TIME && !lets_time_pass(text);
        if is_quick && (*ended..=*ended + CLOCK_STEP).contains(&next) { next - *at } else { Duration::ZERO }
    }

    /// The end of the session, without the time that its last queries took.
    pub(crate) fn end(&self) -> Time {
        let mut end = self.present;
        for (index, input) in self.inputs.iter().enumerate().rev() {
            let is_passive = self.belongs_to_query(index) || matches!(input.input, Input::Resize { .. });
            if !is_passive || input.at + self.delay_by(index) != end {
                break;
            }
            end = input.at;
        }
        end
    }

    /// The line of the input with this index, or the path of its file, as a warning quotes it.
    pub(super) fn quote(&self, index: usize) -> String {
        let text = match &self.inputs[self.inputs[index].line.unwrap_or(index)].input {
            Input::Typed { text, .. } => Marker::strip_all(text).trim(),
            Input::Put { path, .. } => path,
            _ => "",
        };
        let first_line = text.lines().next().unwrap_or_default().replace(char::is_control, " ");
        let start: String = first_line.chars().take(QUOTED_CHARS).collect();
        if start.len() < text.len() { format!("{start}...") } else { start }
    }

    /// The lines that hold a token or an ID, apart from queries.
    pub(crate) fn with_pasted_ids(&self) -> Vec<String> {
        let indices = (0..self.inputs.len()).filter(|index| !self.belongs_to_query(*index));
        indices.filter(|index| !self.inputs[*index].pasted.is_empty()).map(|index| self.quote(index)).collect()
    }

    /// Whether a line or a file that other seeds repeat may read the trace.
    pub(crate) fn need_trace(&self) -> bool {
        self.inputs.iter().any(|input| match &input.input {
            Input::Typed { text, .. } => !input.is_query && may_read_trace(text),
            Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. } => {
                may_read_trace(&String::from_utf8_lossy(content))
            }
            _ => false,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::world::WorldConfig;

    #[test]
    fn a_script_in_a_file_can_need_the_trace() {
        for (script, is_needed) in [("why web", true), ("journalctl -u docker", true), ("echo anywhy", false)] {
            let mut session = Session::new(&WorldConfig::swarm(0, 1, 0));
            session.put_file("check.sh", script.as_bytes());
            assert_eq!(UserInputs::of(&session.recording(), 0).need_trace(), is_needed, "{script}");
        }
    }
}
