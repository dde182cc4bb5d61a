//! What a failed trial did, and what happened on its copy. The student and the instructor get the same account.

use super::Failure;
use crate::i18n::{Text, ToText, t};
use crate::lesson::StepText;
use crate::lesson::evaluation::StepView;
use crate::lesson::own_swarm::OwnSwarms;
use crate::observe::release::{Release, ReleaseState};
use crate::observe::{Task, View, WorldView, live};
use crate::session::{CompletedCommand, Session, is_read_only_line};
use crate::swarm::daemon::Container;
use crate::swarm::orchestrator::WORST_CASE_LABEL;
use std::collections::BTreeMap;

/// Maximum number of distinct task errors for each service.
const MAX_PROBLEMS: usize = 3;

impl Failure {
    /// The author's sentence, with the values of the copy.
    pub(in crate::lesson) fn headline(&self, text: Option<&StepText>, own: &OwnSwarms) -> Text {
        let Some(copy) = &self.copy else { return t!(lesson_trial_unfinished) };
        let line = text.and_then(|text| text.missing.get(self.place));
        let filled = line.and_then(|line| line.try_filled(&StepView::new(copy, &self.origin, own)).ok());
        filled.map_or_else(|| t!(lesson_trial_failed), |sentence| sentence.to_text())
    }

    pub(in crate::lesson) fn only_inspects(&self) -> bool {
        is_read_only_line(&self.commands)
    }

    /// The commands, followed by what they led to. One sentence each.
    pub(in crate::lesson) fn account(&self) -> Vec<Text> {
        let lines = Vec::from_iter(self.commands.lines().map(str::trim).filter(|line| !line.is_empty()));
        let commands = lines.join("; ").replace("&;", "&");
        let mut account = Vec::from_iter((!commands.is_empty()).then(|| t!(lesson_trial_ran, commands)));
        account.extend(self.facts());
        account
    }

    /// The [account](Self::account) without the commands.
    pub(in crate::lesson) fn facts(&self) -> Vec<Text> {
        let mut facts = Vec::new();
        let Some(copy) = &self.copy else { return facts };
        let commands = copy.done_since(self.origin.done()).iter();
        for command in commands.filter(|command| !command.succeeded() && command.words[0] == "docker") {
            facts.push(t!(lesson_trial_error, error = command.text.lines().last().unwrap_or_default()));
        }
        let before = WorldView(self.origin.world());
        let after = WorldView(copy.world());
        let mut has_failed_task = false;
        for service in before.services().unwrap_or_default().iter() {
            let [earlier, count] = [before, after].map(|view| live::replicas(&view, &service.name).unwrap_or(0));
            if count < earlier {
                facts.push(t!(lesson_trial_replicas, name = &*service.name, count, earlier));
                let reported = after.services().unwrap_or_default();
                let is_unnoticed = reported.iter().any(|it| it.name == service.name && it.running > count);
                if is_unnoticed && !facts.contains(&t!(lesson_trial_unnoticed)) {
                    facts.push(t!(lesson_trial_unnoticed));
                }
                facts.extend(has_abandoned_slots(after, &service.name).then(|| t!(lesson_trial_not_replaced)));
            }
            let problems = task_problems(&self.origin, copy, &service.name);
            has_failed_task |= !problems.is_empty();
            facts.extend(problems);
        }
        facts.extend(lost_data(&self.origin, copy));
        let (key, value) = WORST_CASE_LABEL;
        if has_failed_task && self.commands.contains(&format!("{key}={value}")) {
            facts.push(t!(lesson_trial_race, label = key));
        }
        facts.dedup();
        facts
    }
}

/// One sentence for each service that does not run as the last `docker stack deploy` has specified, because Swarm has
/// paused or rolled back its update. Trials then test something other than the file.
pub(in crate::lesson) fn undeployed(session: &Session, deployment: &CompletedCommand) -> Vec<Text> {
    let world = session.world();
    let Some((_, leader)) = world.swarm_leader() else { return Vec::new() };
    let mut sentences = Vec::new();
    for service in leader.state.services.values() {
        let release = Release::of(&leader.state, service);
        let state = release.state();
        let is_deployed = deployment.text.contains(&format!("service {} (id", service.name()))
            && release.record().is_some_and(|record| record.requested_at >= deployment.started());
        if state.has_failed() && is_deployed {
            let rolled_back = state == ReleaseState::RolledBack;
            let sentence = t!(lesson_trial_undeployed, name = service.name(), rolled_back);
            let error = release.error(world).map(|error| t!(lesson_trial_undeployed_error, error));
            sentences.push(Text::join([sentence].into_iter().chain(error), " "));
        }
    }
    sentences
}

/// The tasks of a service that have ended by themselves or got an error since `origin`, grouped by state and error.
pub(in crate::lesson) fn task_problems(origin: &Session, now: &Session, service: &str) -> Vec<Text> {
    let [earlier, tasks] = [origin, now].map(|session| WorldView(session.world()).tasks().unwrap_or_default());
    let mut groups: BTreeMap<(&str, &str), Vec<&Task>> = BTreeMap::new();
    for task in tasks.iter().filter(|task| &*task.service == service) {
        let is_old = earlier.iter().any(|old| old.id == task.id && old.state == task.state);
        if !is_old && (!task.error.is_empty() || &*task.state == "complete") {
            groups.entry((&task.state, &task.error)).or_default().push(task);
        }
    }
    let mut groups = Vec::from_iter(groups);
    // A task that is still wanted explains the final state.
    groups.sort_by_key(|(_, tasks)| tasks.iter().all(|task| &*task.desired == "shutdown"));
    let problems =
        groups.into_iter().take(MAX_PROBLEMS).map(|((state, error), tasks)| describe(now, &tasks, state, error));
    problems.chain(failed_check(origin, now, service)).collect()
}

/// The output of the health check of the newest container that began to fail it after `origin`. A rollback may have removed
/// the task that decided it.
fn failed_check(origin: &Session, now: &Session, service: &str) -> Option<Text> {
    let earlier = Vec::from_iter(failing_containers(origin, service).map(|container| container.id));
    let new = failing_containers(now, service).filter(|container| !earlier.contains(&container.id));
    let health = new.max_by_key(|container| container.created_at)?.health.as_ref()?;
    let output = health.failure_output()?.lines().last()?;
    Some(t!(lesson_trial_check_output, name = service, output))
}

/// Those whose last health check has failed.
fn failing_containers<'a>(session: &'a Session, service: &'a str) -> impl Iterator<Item = &'a Container> {
    let containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
    let own = containers.filter(move |container| container.task().is_some_and(|task| &*task.service_name == service));
    own.filter(|container| container.health.as_ref().is_some_and(|health| health.failing_streak() > 0))
}

/// Whether Swarm wants fewer tasks than a replicated service has replicas.
fn has_abandoned_slots(view: WorldView<'_>, name: &str) -> bool {
    let tasks = view.tasks().unwrap_or_default();
    let wanted = tasks.iter().filter(|task| &*task.service == name && &*task.desired != "shutdown").count() as u64;
    let services = view.services().unwrap_or_default();
    services.iter().any(|service| &*service.name == name && &*service.mode == "replicated" && wanted < service.replicas)
}

/// A server that Swarm stops for that reason may exit with status 0, and its task then has no error.
fn has_failed_health_check(session: &Session, task: &Task) -> bool {
    let mut containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
    let container = containers.find(|container| container.task().is_some_and(|own| own.id.text() == *task.id));
    let health = container.and_then(|container| container.health.as_ref());
    health.is_some_and(|health| health.has_used_up_retries())
}

fn describe(session: &Session, tasks: &[&Task], state: &str, error: &str) -> Text {
    let mut names = Vec::from_iter(tasks.iter().map(|task| &*task.name));
    names.sort_unstable();
    names.dedup();
    let names = names.join(", ");
    if error.is_empty() && tasks.iter().all(|task| has_failed_health_check(session, task)) {
        t!(lesson_trial_task_unhealthy, names)
    } else if error.is_empty() {
        t!(lesson_trial_task_exited, names)
    } else {
        t!(lesson_trial_task_error, names, state, error)
    }
}

fn lost_data(origin: &Session, copy: &Session) -> Vec<Text> {
    let env = &copy.world().env;
    let known = &origin.world().env.databases.changes;
    let new = env.databases.changes.iter().filter(|(task, _)| !known.contains_key(task));
    let mut openings = Vec::from_iter(new.map(|(_, history)| &history.latest));
    openings.sort_by_key(|opening| opening.at);
    let first = openings.into_iter().take(MAX_PROBLEMS);
    first.map(|it| t!(lesson_trial_other_data, name = it.task.name(), node = &**env.name(it.host))).collect()
}
