//! Reseeds a running manager, for tests that follow a recording of a real swarm.
//!
//! Only future random values change, so every run that such a test tries is one that the model could produce by itself.

use crate::swarm::manager::context::Context;
use crate::swarm::manager::{ElectionTimeoutRng, Manager};
use crate::swarm::scheduler::Ties;

impl Manager {
    pub(crate) fn reseed(&mut self, cx: &mut Context<'_>) {
        self.raft.redraw(ElectionTimeoutRng(cx.seed.stream("raft.election", &(&cx.names[cx.host.index()], cx.boot))));
        let Some(leader) = &mut self.leader else { return };
        leader.dispatcher.reseed(cx.seed);
        if let Some(loops) = leader.loops.as_mut().filter(|_| cx.settings.shuffle_ties) {
            loops.scheduler.set_ties(Ties::Shuffled(cx.seed.stream("scheduler.ties", &(cx.host, leader.term))));
            loops.orchestrators.reshuffle_slots(cx.seed);
        }
    }
}
