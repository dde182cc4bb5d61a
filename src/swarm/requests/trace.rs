//! What can be told of a request afterwards, or while it is under way.

use super::table::{Asker, Asking, Open};
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::{Entry, Hop, LOOPBACK_V6, Place, Step};
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// So many requests can be explained afterwards.
const STORIES: usize = 100;

/// Where a request goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// To this address and port.
    Address(Ipv4Addr, u16),
    /// Nowhere: its name stands for nothing.
    Name(Arc<str>),
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Address(LOOPBACK_V6, port) => write!(f, "[::1]:{port}"),
            Target::Address(address, port) => write!(f, "{address}:{port}"),
            Target::Name(name) => write!(f, "{name}"),
        }
    }
}

/// How a request went, or goes.
#[derive(Clone, Debug)]
pub struct Story {
    /// Its number.
    pub number: u64,
    /// Where it began.
    pub from: Place,
    /// Where it went.
    pub to: Target,
    /// When.
    pub begun: Time,
    /// The way of its first packet, and of each repetition.
    pub tries: Vec<(Time, Vec<Hop>)>,
    /// What the program at its end asked of others for it, one after the other, and by which requests.
    pub parts: Vec<(Arc<str>, u64)>,
    /// What load balancers had decided about its connection.
    pub entry: Option<Entry>,
    /// A program asked it for the sake of another request.
    pub for_another: bool,
    /// How it ended; none: it has not yet.
    pub outcome: Option<Outcome>,
    /// After how long, or for how long it has gone on.
    pub took: Duration,
}

impl Open {
    /// Its story up to now.
    pub(crate) fn story(&self, number: u64, now: Time, outcome: Option<Outcome>) -> Story {
        let connection = &self.connection;
        Story {
            number,
            from: connection.from,
            to: Target::Address(connection.to.0, connection.to.1),
            begun: connection.begun,
            tries: connection.tries.clone(),
            parts: self.parts.clone(),
            entry: connection.entry,
            for_another: matches!(self.asker, Asker::Program(..)),
            outcome,
            took: now - connection.begun,
        }
    }
}

impl Asking {
    /// A request that has ended lately or is under way; without a number the last one that somebody made, not a program.
    pub fn story(&self, number: Option<u64>, now: Time) -> Option<Arc<Story>> {
        let Some(number) = number else {
            return self.stories.iter().rev().find(|story| !story.for_another).cloned();
        };
        let ended = self.stories.iter().find(|story| story.number == number).cloned();
        ended.or_else(|| Some(Arc::new(self.open.get(&number)?.story(number, now, None))))
    }

    /// The path of each packet of a request, in the order of [`Story::tries`].
    pub(crate) fn paths(&self, number: u64) -> &[Vec<Step>] {
        match self.open.get(&number) {
            Some(open) => &open.connection.paths,
            None => self.paths.get(&number).map_or(&[], |paths| paths),
        }
    }

    pub(crate) fn keep(&mut self, story: Story, paths: Vec<Vec<Step>>) {
        self.paths.insert(story.number, paths.into());
        self.stories.push_back(Arc::new(story));
        if self.stories.len() > STORIES
            && let Some(oldest) = self.stories.pop_front()
        {
            self.paths.remove(&oldest.number);
        }
    }
}
