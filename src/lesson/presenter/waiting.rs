//! Explains why a step is not complete while the cluster converges, and finds out whether waiting is enough.

use super::LessonPresenter;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::lesson::Phase;
use crate::lesson::copies::{Trials, task_problems};
use crate::lesson::rehearsal::Player;
use crate::observe::release::{Release, ReleaseState};
use crate::observe::{View, WorldView};
use crate::predicate::Subject;
use crate::session::{Timeline, is_read_only_line};
use crate::swarm::object::NodeState;
use crate::swarm::world::{DaemonState, World};

/// The states of a task between its assignment and Running.
const STARTING: [&str; 5] = ["assigned", "accepted", "preparing", "ready", "starting"];

impl LessonPresenter {
    /// When the step will be done if the student only waits. `None` if it will not, or has suggestions left.
    pub(crate) fn completion_by_waiting(&self, timeline: &Timeline) -> Option<Time> {
        let flow = &self.guide.flow;
        if !self.gives_advice() || !self.has_begun(timeline) || self.offer(timeline).is_some() {
            return None;
        }
        // The rehearsal is costly, so it is not repeated for each query with which a student explores a challenge.
        let step = flow.step()?;
        let last = timeline.present().done_since(0).iter().rfind(|command| command.terminal == self.guide.learner)?;
        if step.challenge && is_read_only_line(&last.words.join(" ")) {
            return None;
        }
        let player = Player::branch(&self.guide, timeline).after_waiting();
        if player.phase() == Phase::Done {
            return Some(player.timeline.now());
        }
        // The student is also waiting for the result of trials that fail.
        let tried_at = player.guide.flow.evaluator()?.failed_trials_at()? + step.stable;
        (tried_at > timeline.now()).then_some(tried_at)
    }

    /// The changes under way in the objects that the unmet conditions are about, one sentence each.
    pub(super) fn waiting_for(&self, timeline: &Timeline) -> Vec<String> {
        let Some(evaluator) = self.guide.flow.evaluator() else { return Vec::new() };
        let world = &*self.guide.flow.own_swarms().world(timeline.present().world());
        let subjects = evaluator.subjects(timeline.present());
        let is_about = |name: &str| subjects.iter().any(|it| matches!(it, Subject::Named(named) if named == name));
        let view = WorldView(world);
        let mut texts = Vec::new();
        if view.leader().is_none() && view.raft().quorum && !subjects.is_empty() {
            texts.push(t!(lesson_waiting_election));
        }
        texts.extend(node_changes(world, subjects.contains(&Subject::Leader), &is_about));
        let tasks = view.tasks().unwrap_or_default();
        for service in view.services().unwrap_or_default().iter().filter(|service| is_about(&service.name)) {
            let own = tasks.iter().filter(|task| task.service == service.name && &*task.desired != "shutdown");
            let name = service.name.to_string();
            let count = own.clone().filter(|task| STARTING.contains(&&*task.state)).count();
            let Some(release) = Release::named(world, &name) else { continue };
            let rollout = release.rollout();
            if let Some(blocked) = own.clone().find(|task| &*task.state == "pending" && !task.error.is_empty()) {
                texts.push(t!(lesson_waiting_blocked, name, error = blocked.error.to_string()));
            } else if release.state() == ReleaseState::Paused {
                texts.push(t!(lesson_waiting_paused, name));
            } else if rollout.is_running() {
                texts.push(t!(lesson_waiting_update, name));
            } else if count > 0 {
                texts.push(t!(lesson_waiting_tasks, name, count));
            } else if release.state() == ReleaseState::RolledBack && matches!(evaluator.trials(), Trials::NotDue) {
                let image = service.image.split('@').next().unwrap_or_default();
                texts.push(t!(lesson_rolled_back, name, image));
                texts.extend(task_problems(evaluator.start(), timeline.present(), &service.name));
            }
        }
        texts.iter().map(|text| text.render(self.locale)).collect()
    }
}

/// The nodes whose reported status or role lags behind.
fn node_changes(world: &World, is_about_managers: bool, is_about: &dyn Fn(&str) -> bool) -> Vec<Text> {
    let Some((_, leader)) = WorldView(world).leader() else { return Vec::new() };
    let (mut changing, mut texts) = (Vec::new(), Vec::new());
    for node in leader.state.nodes.values() {
        let host = world.host(node.host);
        let Some(identity) = host.disk.node.as_ref().filter(|identity| identity.id == node.id) else { continue };
        let (name, is_ready) = (host.name.to_string(), node.status.state == NodeState::Ready);
        let is_up = matches!(host.daemon, DaemonState::Starting | DaemonState::Running);
        if is_up && !is_ready && identity.role != node.spec.role && (is_about_managers || is_about(&name)) {
            changing.push(name);
        } else if is_up != is_ready && is_about(&name) {
            texts.push(if is_up { t!(lesson_waiting_reconnect, name) } else { t!(lesson_waiting_down, name) });
        }
    }
    changing.sort();
    texts.extend((!changing.is_empty()).then(|| t!(lesson_waiting_role, nodes = changing.join(", "))));
    texts
}
