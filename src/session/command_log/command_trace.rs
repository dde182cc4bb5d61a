//! Writes each typed command into the trace at the time at which it starts.

use crate::engine::EventId;
use crate::net::HostId;
use crate::session::terminal::PipelineStart;
use crate::session::{Input, Session, TerminalId};
use crate::shell::syntax::Pipeline;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// How the traced commands of a scenario's steps relate to the output of its run.
#[derive(Clone, Debug, Default)]
pub(crate) struct StepCommands {
    /// By the index of a piece of output: the command of its step that started after it in the same instant.
    pub(crate) after_output: BTreeMap<usize, EventId>,
    /// Likewise, the first command of the next step that started in that instant.
    pub(crate) next_step: BTreeMap<usize, EventId>,
    /// The commands of each repetition of a step that printed the same as the one before.
    pub(crate) repeated: BTreeSet<EventId>,
}

impl Session {
    /// Starts an event for each line of an input, and returns where each line ends with its event.
    ///
    /// The events are part of the fingerprint. They get no record yet, because a line may run much later, or never.
    pub(in crate::session) fn begin_lines(&mut self, host: HostId, text: &str) -> Vec<(usize, EventId)> {
        let is_traced = self.world.env.trace.is_on();
        self.keep_trace(false);
        let mut lines = Vec::new();
        let mut end = 0;
        for raw_line in text.split_inclusive('\n') {
            end += raw_line.len();
            let line = raw_line.trim();
            if !line.is_empty() && !line.starts_with('#') {
                lines.push((end, self.world.input(TraceEvent::Typed { host, line: line.into() })));
            }
        }
        self.keep_trace(is_traced);
        lines
    }

    /// Records that a top-level pipeline of the running input starts, and makes it the cause of what follows.
    pub(in crate::session) fn trace_pipeline(
        &mut self,
        id: TerminalId,
        host: HostId,
        pipeline: &Pipeline,
        following: Option<usize>,
    ) {
        let terminal = &mut self.terminals[id];
        let Some(input) = terminal.inputs.front() else { return };
        let offset = pipeline.span.start;
        let Some(&(_, line)) = input.lines.iter().find(|(end, _)| offset < *end) else { return };
        let event = match terminal.pipelines.last() {
            // The offsets of a trap refer to its own text.
            Some(last) if last.offset >= offset => return,
            Some(last) if last.event.whole() == line => last.event.next_part(),
            _ => line,
        };
        terminal.pipelines.push(PipelineStart { offset, event, host, at: self.world.now(), printed: terminal.printed });
        let env = &mut self.world.env;
        env.kernel.attribute_to(event);
        if env.trace.is_on()
            && let Input::Typed { text, .. } = &self.inputs[input.index].input
            && let Some(line) = source_of(pipeline, text, following)
        {
            env.remark(TraceEvent::Typed { host, line: line.into() });
        }
    }
}

/// The text of a pipeline, with its comment or here-document. Continued lines are joined.
fn source_of(pipeline: &Pipeline, source: &str, following: Option<usize>) -> Option<String> {
    let command = source.get(pipeline.span.start..pipeline.span.end)?;
    let rest = source.get(pipeline.span.end..following.unwrap_or(source.len()))?;
    let mut text = String::new();
    if pipeline.timed {
        text += "time ";
    }
    if pipeline.negated {
        text += "! ";
    }
    text += &Vec::from_iter(command.replace("\r\n", "\n").split("\\\n").map(str::trim)).join(" ");
    if command.contains("<<") && rest.trim().contains('\n') {
        text += &rest.replace("\r\n", "\n");
    } else if rest.trim_start_matches([' ', '\t']).starts_with('#') {
        text.extend(rest.lines().next());
    }
    Some(text.trim_end().to_owned())
}
