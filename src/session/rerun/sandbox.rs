//! Copies of a session on which commands are tried.

use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::why::{Abort, Question, Sandbox};
use crate::session::{Session, Stop, is_known_line, is_read_only_line};
use crate::swarm::world::World;

/// How long a line may run.
const PATIENCE: Duration = Duration::from_hours(1);

impl Session {
    /// A copy that allows every command, and skips idle time.
    pub(crate) fn scratch_copy(&self) -> Self {
        let mut copy = self.clone();
        copy.drop_restriction();
        copy.skip_idle_rounds(true);
        copy
    }

    /// A [scratch copy](Self::scratch_copy) in which the commands that are running go no further.
    pub(crate) fn unattended_copy(&self, with_traffic: bool) -> Self {
        let mut copy = self.scratch_copy();
        // The rest of a script must not run, least of all another `why`.
        copy.terminals.abandon_commands();
        copy.saves.clear();
        copy.world.env.requests.loads.values_mut().for_each(|load| load.is_suspended = !with_traffic);
        copy
    }

    /// Runs while a condition holds, but no later than `until`. Fails after this many events.
    fn run_within(&mut self, until: Time, events: u64, goes_on: impl Fn(&Self) -> bool) -> Result<(), Abort> {
        let limit = self.position() + events;
        let is_broken =
            goes_on(self) && matches!(self.run(until, |own| own.position() < limit && goes_on(own)), Stop::Broken(_));
        if is_broken || self.position() >= limit { Err(Abort::OutOfBudget) } else { Ok(()) }
    }
}

impl Sandbox for Session {
    fn copy(&self, with_traffic: bool) -> Box<dyn Sandbox> {
        Box::new(self.unattended_copy(with_traffic))
    }

    fn world(&self) -> &World {
        &self.world
    }

    fn is_query(&self, line: &str) -> bool {
        let remote = line.strip_prefix("ssh ").and_then(|rest| rest.split_once(' '));
        let line = remote.map_or(line, |(_, command)| command).replace(['\'', '\\', '"'], "");
        matches!(&*line, "ip addr" | "docker plugin ls") || (is_known_line(&line) && is_read_only_line(&line))
    }

    fn execute(&mut self, host: HostId, line: &str, events: u64) -> Result<(), Abort> {
        let terminal = self.open(host, None);
        let earlier = self.done();
        self.type_stored_lines(terminal, line).map_err(|error| Abort::Failed(error.to_string()))?;
        self.run_within(self.world.now() + PATIENCE, events, |own| !own.is_idle(terminal) && !own.needs_front_end())?;
        if !self.is_idle(terminal) {
            return Err(if self.needs_front_end() { Abort::NeedsInput } else { Abort::OutOfBudget });
        }
        match self.done_since(earlier).iter().find(|command| command.terminal == terminal && !command.succeeded()) {
            Some(command) => Err(Abort::Failed(command.text.lines().last().unwrap_or_default().to_owned())),
            None => Ok(()),
        }
    }

    fn pass(&mut self, until: Time, events: u64) -> Result<(), Abort> {
        self.run_within(until, events, |_| true)
    }

    fn with_question(&self, here: HostId, answer: &mut dyn FnMut(&Question<'_>)) {
        self.ask(here, answer);
    }
}
