//! Explains a replaced task that is named by its ID: a `\_` row of `docker service ps`.

use super::History;
use super::explanation::state_name;
use super::explanation::{Explanation, error_suffix, on_node};
use super::subject::Subject;
use crate::i18n::t;
use crate::observe::words::docker_name;
use crate::swarm::object::Id;
use crate::swarm::world::record::What;

/// Minimum length of an id prefix, which distinguishes it from a slot number or node name.
const SHORTEST: usize = 4;

impl History<'_> {
    /// The id of the task that `asked` names, if that task has been replaced.
    pub(super) fn older(&self, asked: &str) -> Option<Id> {
        let wanted = asked.rsplit('.').next().filter(|wanted| wanted.len() >= SHORTEST)?;
        let born = |what: &What| matches!(what, What::Task { id, from: None, .. } if id.text().starts_with(wanted));
        let place = self.newest(born)?;
        let What::Task { id, .. } = self.what(place) else { return None };
        self.successor(place).map(|_| *id)
    }

    /// The id of the task that replaced the one created at `birth`.
    fn successor(&self, birth: usize) -> Option<Id> {
        let own = Subject::of_task(self.what(birth))?;
        self.records[birth + 1..].iter().find_map(|record| match &record.what {
            What::Task { id, from: None, .. } if Subject::of_task(&record.what).as_ref() == Some(&own) => Some(*id),
            _ => None,
        })
    }

    /// Explains how a replaced task ended, and names its successor.
    pub(super) fn explain_older(&self, old: Id) -> Option<Explanation> {
        let own = |what: &What| matches!(what, What::Task { id, .. } if *id == old);
        let ended = self.newest(|what| {
            own(what)
                && matches!(what, What::Task { from: Some((before, _)), state, .. } if state != before && state.is_terminal())
        });
        let newest = ended.or_else(|| self.newest(own))?;
        let What::Task { service, slot, node, state, err, .. } = self.what(newest) else { return None };
        let name = docker_name(self.world, service, *slot, node.as_deref());
        let (on, error) = (on_node(node.as_ref()), error_suffix(err.as_deref().unwrap_or_default()));
        let birth = self.before(newest + 1, |what| own(what) && matches!(what, What::Task { from: None, .. }))?;
        let successor = self.successor(birth)?;
        let short = |id: Id| id.text()[..12].to_owned();
        let state = state_name(state.as_str());
        let mut out = Explanation::from(t!(why_old_task_status, task = name, id = short(old), state, on, error));
        out.note(t!(why_replaced_by, task = name, id = short(successor)));
        let mut told = self.chain(newest);
        self.tell(&told, &mut out);
        out.extend(self.blame(&told));
        self.tell_behind(&mut told, &mut out);
        Some(out)
    }
}
