//! Explains a replaced task that is named by its ID: a `\_` row of `docker service ps`.

use crate::i18n::t;
use crate::observe::why::base::explanation::{Explanation, error_suffix, on_node, state_name};
use crate::observe::why::base::history::History;
use crate::observe::why::chain::subject::Subject;
use crate::observe::words::docker_name;
use crate::swarm::object::Id;
use crate::swarm::world::record::TraceEvent;

/// Minimum length of an id prefix, which distinguishes it from a slot number or node name.
const MIN_ID_PREFIX: usize = 4;

impl History<'_> {
    /// The id of the task that `query` names, if that task has been replaced.
    pub(in crate::observe::why) fn replaced_task(&self, query: &str) -> Option<Id> {
        let prefix = query.rsplit('.').next().filter(|prefix| prefix.len() >= MIN_ID_PREFIX)?;
        let is_creation = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, from: None, .. } if id.text().starts_with(prefix));
        let index = self.newest(is_creation)?;
        let TraceEvent::Task { id, .. } = self.event_at(index) else { return None };
        self.successor(index).map(|_| *id)
    }

    /// The id of the task that replaced the one created at `created`.
    fn successor(&self, created: usize) -> Option<Id> {
        let subject = Subject::of_task(self.event_at(created))?;
        self.records[created + 1..].iter().find_map(|record| match &record.what {
            TraceEvent::Task { id, from: None, .. } if Subject::of_task(&record.what).as_ref() == Some(&subject) => {
                Some(*id)
            }
            _ => None,
        })
    }

    /// Explains how a replaced task ended, and names its successor.
    pub(in crate::observe::why::chain) fn explain_replaced_task(&self, old: Id) -> Option<Explanation> {
        let is_task = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, .. } if *id == old);
        let ended = self.newest(|event| {
            is_task(event)
                && matches!(event, TraceEvent::Task { from: Some((before, _)), state, .. } if state != before && state.is_terminal())
        });
        let newest = ended.or_else(|| self.newest(is_task))?;
        let TraceEvent::Task { service, slot, node, state, err, .. } = self.event_at(newest) else { return None };
        let name = docker_name(self.world, service, *slot, node.as_deref());
        let (on, error) = (on_node(node.as_ref()), error_suffix(err.as_deref().unwrap_or_default()));
        let created =
            self.before(newest + 1, |event| is_task(event) && matches!(event, TraceEvent::Task { from: None, .. }))?;
        let successor = self.successor(created)?;
        let short = |id: Id| id.text()[..12].to_owned();
        let state = state_name(state.as_str());
        let mut out = Explanation::from(t!(why_old_task_status, task = name, id = short(old), state, on, error));
        out.note(t!(why_replaced_by, task = name, id = short(successor)));
        let mut reported = self.chain(newest);
        self.render_chain(&reported, &mut out);
        out.extend(self.blame(&reported));
        self.explain_settings(&mut reported, &mut out);
        Some(out)
    }
}
