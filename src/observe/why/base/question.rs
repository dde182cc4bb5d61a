//! The situation in which a question is asked, and what the session offers for trying commands on a copy of the lab.

use super::context::Command;
use super::focus::{EVERYTHING, Focus};
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::world::World;

/// The situation in which a question is asked.
#[derive(Clone, Copy)]
pub(crate) struct Question<'a> {
    pub(crate) focus: &'a Focus,
    pub(crate) world: &'a World,
    /// The host on which a suggested command will be typed.
    pub(crate) here: HostId,
    /// The completed commands, oldest first.
    pub(crate) commands: &'a [Command<'a>],
    /// The ports that `ufw` has closed, each with the rule that opens it.
    pub(crate) ufw: &'a [(HostId, u16, String)],
    /// The lab on whose copies commands are tried. Without it, an answer has the untried command of its rule.
    pub(crate) lab: Option<&'a dyn Sandbox>,
}

impl<'a> Question<'a> {
    /// A question about a world alone, whose answer tries nothing.
    pub(in crate::observe::why) fn about(world: &'a World) -> Self {
        Self { focus: &EVERYTHING, world, here: HostId(0), commands: &[], ufw: &[], lab: None }
    }
}

/// A lab that can be copied and run. The session implements it, and no rule uses it.
pub(crate) trait Sandbox {
    /// A copy in which no command is running. Its loads send requests only `with_traffic`.
    fn copy(&self, with_traffic: bool) -> Box<dyn Sandbox>;
    fn world(&self) -> &World;
    /// Whether a line only looks or waits.
    fn is_query(&self, line: &str) -> bool;
    /// Runs a line in a new terminal, for at most this many events.
    fn execute(&mut self, host: HostId, line: &str, events: u64) -> Result<(), Abort>;
    /// Lets time pass, for at most this many events.
    fn pass(&mut self, until: Time, events: u64) -> Result<(), Abort>;
    fn with_question(&self, here: HostId, answer: &mut dyn FnMut(&Question<'_>));
}

/// Why a trial has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Abort {
    /// A command failed, with this last line.
    Failed(String),
    NeedsInput,
    OutOfBudget,
}
