//! Writes the sentences that report the result of a trial: what recovered on the copy and when, and what stayed broken.

use super::plan::Plan;
use super::search::Search;
use super::trial::Trial;
use crate::i18n::{Text, t};
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::base::finding::{some_of, some_texts};
use crate::observe::why::rules::services::replicas::Replicas;

/// Lists parts. A service's name stands for its clients, with their port and with its tasks.
pub(super) fn names(parts: &Parts) -> Text {
    let has_clients = parts.iter().any(|part| matches!(part, Part::Clients(_)));
    let names = parts.iter().filter_map(|part| match part {
        Part::ControlPlane => Some(t!(trial_control_plane)),
        Part::FlappingLink => Some(t!(trial_flapping_link)),
        Part::Clients(service) => Some(Text::from(&**service)),
        Part::Tasks(service) => (!parts.contains(&Part::Clients(service.clone()))).then(|| t!(trial_tasks, service)),
        Part::Requests(port) => (!has_clients).then(|| t!(trial_requests, port)),
        Part::Data(service) => Some(t!(trial_data, service)),
    });
    some_texts(&Vec::from_iter(names))
}

/// Names the parts that a repair has left broken, if there are any.
pub(super) fn unrepaired(parts: &Parts) -> Option<Text> {
    (!parts.is_empty()).then(|| t!(trial_left, parts = names(parts)))
}

/// When the writes, the requests and the replicas among these parts had recovered.
pub(super) fn recovery(search: &Search<'_>, trial: &Trial, parts: &Parts) -> Option<Text> {
    let mut readings = Vec::new();
    let mut answered: Parts = parts.iter().filter(|part| part.affects_clients()).cloned().collect();
    let mut what = Vec::new();
    if trial.harm.among(&search.goal).iter().any(Part::affects_clients) {
        what.extend(answered.iter().filter_map(Part::service).map(|service| t!(trial_requests_to, service)));
    } else if !answered.is_empty() {
        what.push(t!(trial_all_requests));
    }
    if parts.contains(&Part::ControlPlane) {
        answered.insert(Part::ControlPlane);
        what.insert(0, t!(trial_writes));
    }
    if !what.is_empty() {
        readings.push(t!(trial_answers, what = some_texts(&what), time = trial.recovery(&answered)));
    }
    let tasks: Parts = parts.iter().filter(|part| matches!(part, Part::Tasks(_))).cloned().collect();
    let services = Vec::from_iter(tasks.iter().filter_map(Part::service));
    let counts: Vec<Replicas> = search
        .trials
        .examine(trial, |cx| services.iter().filter_map(|name| Replicas::of(cx, cx.service(name)?)).collect());
    if !counts.is_empty() {
        let running: usize = counts.iter().map(|count| count.running).sum();
        let desired: usize = counts.iter().map(|count| count.desired).sum();
        readings.push(t!(
            trial_replicas,
            services = some_of(&services),
            running,
            desired,
            time = trial.recovery(&tasks)
        ));
    }
    readings.into_iter().reduce(|first, second| t!(trial_both, first, second))
}

/// What a plan has repaired on its copy, and what it has left. `harmed` are the parts that suffer already.
pub(super) fn success(search: &Search<'_>, harmed: &Parts, Plan { edits, trial, .. }: &Plan<'_>) -> Vec<Text> {
    let left = trial.harm.among(&search.goal);
    let repaired = &search.goal - &left;
    let clients: Parts = search.goal.iter().filter(|part| part.affects_clients()).cloned().collect();
    let seen = if !clients.is_disjoint(harmed) && clients.is_disjoint(&left) {
        let time = trial.recovery(&clients);
        let serving = t!(trial_serving, again = !edits.is_empty(), time);
        // Clients return at once after a repair of the network, whereas managers wait for TCP and an election.
        let managers = trial.recovery(&[Part::ControlPlane].into());
        let is_later = repaired.contains(&Part::ControlPlane) && managers > time;
        Some(if is_later { t!(trial_control_plane_later, serving, time = managers) } else { serving })
    } else {
        let (parts, time) = (names(&repaired), trial.recovery(&repaired));
        recovery(search, trial, &repaired).map(|readings| t!(trial_recovered, readings, parts, time))
    };
    seen.into_iter().chain(unrepaired(&left)).chain(trial.cost()).collect()
}
