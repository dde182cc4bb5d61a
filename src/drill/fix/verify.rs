//! Verifies fixes by deploying the edited files on the same cluster and rerunning experiments.
//!
//! The fixes for each kind of finding are first tried without the others, and then all are tried together, with every
//! experiment unless the user wants a quick answer about some. A candidate that fails gives way to the next one.
//!
//! A fix is tried with the seed that showed its finding, and with the first seeds. It is rejected if the finding
//! remains, or if an error, a stuck update or something as harmful appears.

use super::advice::Advice;
use super::{Draft, Fix, is_for_updates, pin, rewrite};
use crate::drill::cluster::Cluster;
use crate::drill::experiment::Kind;
use crate::drill::findings::{self, Finding, Limits};
use crate::drill::measure::ServiceResult;
use crate::drill::{Drill, Experiment, Measurement, Options, ReadFile};
use std::collections::{BTreeMap, BTreeSet};

/// Runs each experiment with its seed, and returns the results in the same order. The text says what they are for.
pub type RunAll<'a> = &'a dyn Fn(&str, &[(&Experiment, u64)]) -> Result<Vec<Measurement>, String>;

/// Seeds for an update. The experiments with nodes are repeated for every node, and get one.
const UPDATE_SEEDS: usize = 3;

/// The edited copy of a file gets this suffix, because `--from` may name the original.
const TRIAL_SUFFIX: &str = ".fixed";

/// A service and the id of a finding.
pub type Key = (String, &'static str);

pub fn key(finding: &Finding) -> Key {
    (finding.service.clone(), finding.id)
}

pub fn result_of<'a>(
    experiment: &Experiment,
    measurement: &'a Measurement,
    service: &str,
) -> Option<&'a ServiceResult> {
    measurement.services.get(experiment.services.iter().position(|it| it.name == service)?)
}

/// A finding whose fixes are to be verified.
pub struct Subject<'a> {
    pub finding: &'a Finding,
    /// The name and kind of an experiment that showed it, and the seed. Without a run, the kind is `Deploy`.
    pub witness: (&'a str, Kind, u64),
    pub advice: &'a mut Advice,
}

impl Subject<'_> {
    fn reject(&mut self, reason: String) {
        let fix = self.advice.fixes.remove(0);
        self.advice.rejected.push((fix.summary, reason));
        self.advice.is_verified = false;
    }

    fn fix(&self) -> &Fix {
        &self.advice.fixes[0]
    }
}

/// A finding of a trial.
struct Seen {
    finding: Finding,
    /// `None` if it needs no run.
    kind: Option<Kind>,
    /// The service had a task without a node.
    pending: bool,
}

/// The stack files with some fixes.
pub struct Edited<'a> {
    pub options: Options,
    texts: BTreeMap<String, String>,
    read: ReadFile<'a>,
}

impl<'a> Edited<'a> {
    pub fn new(options: &Options, read: ReadFile<'a>, drafts: &[Draft], fixes: &[&Fix]) -> Self {
        let mut options = options.clone();
        options.files.iter_mut().for_each(|path| *path += TRIAL_SUFFIX);
        let edited = |draft: &Draft| {
            // A label on one node selects the same node as its host name.
            let labels = fixes.iter().filter_map(|fix| fix.label.as_ref());
            let text = labels.fold(draft.text().to_owned(), |text, label| {
                text.replace(&label.constraint(), &format!("node.hostname == {}", label.host))
            });
            (format!("{}{TRIAL_SUFFIX}", draft.file.path), text)
        };
        Self { options, texts: drafts.iter().map(edited).collect(), read }
    }

    pub fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        self.texts.get(path).map_or_else(|| (self.read)(path), |text| Ok(text.clone().into_bytes()))
    }

    pub fn deploy(&self, cluster: &Cluster) -> Result<Drill, String> {
        Drill::on_cluster(&self.options, &|path| self.read(path), Some(cluster))
    }
}

pub struct Verifier<'a> {
    pub drill: &'a Drill,
    pub options: &'a Options,
    pub read: ReadFile<'a>,
    pub run: RunAll<'a>,
    pub limits: Limits,
    pub seeds: Vec<u64>,
    /// The experiments that ran without fixes.
    pub ran: BTreeMap<String, Kind>,
    /// What they found.
    pub known: BTreeSet<Key>,
    /// Fixes are tried in those experiments alone.
    pub keeps_selection: bool,
}

/// The leader is just another node once tasks move.
fn is_alike(a: Kind, b: Kind) -> bool {
    a == b || [a, b].iter().all(|kind| matches!(kind, Kind::NodeLoss | Kind::LeaderLoss))
}

fn is_update(kind: Kind) -> bool {
    matches!(kind, Kind::Update | Kind::BrokenUpdate | Kind::Change)
}

/// The indices of the subjects that have a candidate which satisfies `wanted`.
fn select(subjects: &[Subject], wanted: impl Fn(&Subject) -> bool) -> Vec<usize> {
    (0..subjects.len()).filter(|index| !subjects[*index].advice.fixes.is_empty() && wanted(&subjects[*index])).collect()
}

impl Verifier<'_> {
    /// Leaves each subject with a verified fix or with none. The most harmful subject comes first.
    ///
    /// Returns the findings that remain with the patch.
    pub fn verify(&mut self, subjects: &mut [Subject]) -> Result<Vec<Finding>, String> {
        if !select(subjects, |_| true).is_empty() {
            self.learn_skipped_experiments()?;
        }
        // Every round that does not end the loop rejects a candidate or takes one out of the patch.
        loop {
            while let Some(first) = select(subjects, |it| !it.advice.is_verified).first() {
                let id = subjects[*first].finding.id;
                let batch = select(subjects, |it| !it.advice.is_verified && it.finding.id == id);
                self.try_alone(subjects, &batch)?;
            }
            let (all, patch) = (select(subjects, |_| true), select(subjects, |it| it.fix().manual.is_none()));
            if reject_conflicts(subjects, &all) || self.exclude_unwritable(subjects, &patch) {
                continue;
            }
            if all != patch && self.trial("verifying all fixes", subjects, &all, false, |_| true)?.is_none() {
                continue;
            }
            if let Some(remaining) = self.trial("verifying the patch", subjects, &patch, true, |_| true)? {
                if exclude_data_loss(self.drill, subjects, &patch, &remaining) {
                    continue;
                }
                subjects.iter_mut().for_each(|subject| subject.advice.fixes.truncate(1));
                return Ok(remaining);
            }
        }
    }

    /// With `--only`, a weakness that the other experiments find must not be blamed on a fix.
    fn learn_skipped_experiments(&mut self) -> Result<(), String> {
        if self.keeps_selection || self.ran.len() == self.drill.planned.len() {
            return Ok(());
        }
        let whole = Drill::on_cluster(self.options, self.read, Some(&self.drill.cluster))?;
        let seen = self.observe("running the other experiments", &whole, &[], |it| !self.ran.contains_key(&it.name))?;
        self.known.extend(seen.iter().map(|it| key(&it.finding)));
        Ok(())
    }

    fn try_alone(&self, subjects: &mut [Subject], batch: &[usize]) -> Result<(), String> {
        let kinds: Vec<Kind> = batch.iter().map(|index| subjects[*index].witness.1).collect();
        let label = format!("verifying fixes for {}", subjects[batch[0]].finding.id);
        let wanted = |experiment: &Experiment| kinds.iter().any(|kind| is_alike(*kind, experiment.kind));
        let rejections: Vec<usize> = batch.iter().map(|index| subjects[*index].advice.rejected.len()).collect();
        let passed = self.trial(&label, subjects, batch, false, wanted)?.is_some();
        // After a failure the others are tried again, because the trial may have ended before it tested them.
        for (index, before) in batch.iter().zip(rejections) {
            let advice = &mut subjects[*index].advice;
            advice.is_verified = passed && advice.rejected.len() == before;
        }
        Ok(())
    }

    fn exclude_unwritable(&self, subjects: &mut [Subject], patch: &[usize]) -> bool {
        let fixes: Vec<&Fix> = patch.iter().map(|index| subjects[*index].fix()).collect();
        let Err(failures) = rewrite(&self.drill.stack.source, &fixes, true) else { return false };
        for (index, reason) in failures {
            subjects[patch[index]].advice.fixes[0].manual = Some(reason.into());
        }
        true
    }

    /// Applies the chosen fixes and runs experiments. Returns the findings, or `None` after rejecting some fixes.
    fn trial(
        &self,
        label: &str,
        subjects: &mut [Subject],
        chosen: &[usize],
        is_patch: bool,
        wanted: impl Fn(&Experiment) -> bool,
    ) -> Result<Option<Vec<Finding>>, String> {
        if chosen.is_empty() {
            return Ok(Some(Vec::new()));
        }
        let fixes: Vec<&Fix> = chosen.iter().map(|index| subjects[*index].fix()).collect();
        let mut rejections = BTreeMap::new();
        let deploy =
            |drafts: Vec<Draft>| Edited::new(self.options, self.read, &drafts, &fixes).deploy(&self.drill.cluster);
        match rewrite(&self.drill.stack.source, &fixes, is_patch).map(deploy) {
            Err(failures) => {
                rejections.extend(failures.into_iter().map(|(it, reason)| (chosen[it], reason.to_owned())))
            }
            Ok(Err(_)) => {
                // A newer version checks some settings more strictly.
                let raised: Vec<usize> =
                    chosen.iter().copied().filter(|it| subjects[*it].fix().version.is_some()).collect();
                let suspects = if raised.is_empty() { less_harmful_half(chosen) } else { &raised };
                rejections.extend(suspects.iter().map(|index| (*index, "Docker rejects the edited file".to_owned())));
            }
            Ok(Ok(drill)) => {
                let witnesses: Vec<_> = chosen.iter().map(|index| subjects[*index].witness).collect();
                let seen = self.observe(label, &drill, &witnesses, wanted)?;
                rejections = self.judge(subjects, chosen, &seen);
                if rejections.is_empty() && !self.starts_as_before(&drill) {
                    let reason = || "the stack does not converge with it".to_owned();
                    rejections.extend(less_harmful_half(chosen).iter().map(|index| (*index, reason())));
                }
                if rejections.is_empty() {
                    return Ok(Some(seen.into_iter().map(|it| it.finding).collect()));
                }
            }
        }
        rejections.into_iter().for_each(|(index, reason)| subjects[index].reject(reason));
        Ok(None)
    }

    /// Whether every service that converges without the fixes also converges in `drill`.
    fn starts_as_before(&self, drill: &Drill) -> bool {
        drill.is_rehearsed() && drill.failed.keys().all(|service| self.drill.failed.contains_key(service))
    }

    /// Runs the `wanted` experiments with a few seeds, and with those of the `witnesses`.
    pub fn measure<'d>(
        &self,
        label: &str,
        drill: &'d Drill,
        witnesses: &[(&str, Kind, u64)],
        wanted: impl Fn(&Experiment) -> bool,
    ) -> Result<Vec<(&'d Experiment, Measurement)>, String> {
        let mut runs = Vec::new();
        // A fix can change which experiments there are. Those of the same kind then stand in for one that is gone.
        let gone = self.ran.iter().filter(|(name, _)| drill.experiments.iter().all(|it| it.name != **name));
        let gone: BTreeSet<Kind> = gone.map(|(_, kind)| *kind).collect();
        let is_selected = |it: &Experiment| {
            !self.keeps_selection || self.ran.contains_key(&it.name) || gone.iter().any(|kind| is_alike(*kind, it.kind))
        };
        for experiment in
            drill.experiments.iter().filter(|it| it.fixed_seed().is_some() || (wanted(it) && is_selected(it)))
        {
            let usual = self.seeds.iter().copied().take(if is_update(experiment.kind) { UPDATE_SEEDS } else { 1 });
            let own = witnesses.iter().filter(|(name, ..)| *name == experiment.name).map(|(.., seed)| *seed);
            let seeds: BTreeSet<u64> =
                experiment.fixed_seed().map_or_else(|| usual.chain(own).collect(), |it| [it].into());
            runs.extend(seeds.into_iter().map(|seed| (experiment, seed)));
        }
        let measurements = (self.run)(label, &runs)?;
        if measurements.len() != runs.len() {
            return Err(format!("{label}: expected {} results, but got {}", runs.len(), measurements.len()));
        }
        Ok(runs.into_iter().map(|(experiment, _)| experiment).zip(measurements).collect())
    }

    fn observe(
        &self,
        label: &str,
        drill: &Drill,
        witnesses: &[(&str, Kind, u64)],
        wanted: impl Fn(&Experiment) -> bool,
    ) -> Result<Vec<Seen>, String> {
        let without_run = findings::of_stack(drill).into_iter();
        let mut seen: Vec<Seen> = without_run.map(|finding| Seen { finding, kind: None, pending: false }).collect();
        for (experiment, measurement) in &self.measure(label, drill, witnesses, wanted)? {
            for finding in findings::of_run(drill, experiment, measurement, self.limits) {
                let pending = result_of(experiment, measurement, &finding.service).is_some_and(|result| result.pending);
                seen.push(Seen { finding, kind: Some(experiment.kind), pending });
            }
        }
        Ok(seen)
    }

    /// The fixes to reject, each with the reason.
    fn judge(&self, subjects: &[Subject], chosen: &[usize], seen: &[Seen]) -> BTreeMap<usize, String> {
        let (mut rejections, mut judged) = (BTreeMap::new(), BTreeSet::new());
        for seen in seen.iter().filter(|it| !self.lacks_backend(&it.finding, seen)) {
            let Finding { id, service, .. } = &seen.finding;
            let was_tested = seen.kind.is_none_or(|kind| self.ran.values().any(|ran| is_alike(*ran, kind)));
            if let Some(index) = chosen.iter().find(|it| key(subjects[**it].finding) == key(&seen.finding)) {
                rejections.extend(was_tested.then(|| (*index, "the finding remains".to_owned())));
            } else if !self.known.contains(&key(&seen.finding)) && !judged.contains(&key(&seen.finding)) {
                let culprits = self.culprits(subjects, chosen, seen);
                judged.extend((!culprits.is_empty()).then(|| key(&seen.finding)));
                rejections.extend(culprits.into_iter().map(|it| (it, format!("it causes {id} in {service}"))));
            }
        }
        rejections
    }

    /// Whether a proxy fails to start only because a fix has broken one of its backends. Its own fixes are tried again.
    fn lacks_backend(&self, finding: &Finding, seen: &[Seen]) -> bool {
        let Some(proxy) = self.drill.stack.services.iter().find(|it| it.name == finding.service) else { return false };
        let mut broken =
            seen.iter().map(|it| &it.finding).filter(|it| it.id == "not-converged" && !self.known.contains(&key(it)));
        finding.id == "not-converged"
            && broken.any(|it| it.service != proxy.name && proxy.backends.contains(&it.service))
    }

    /// The fixes to give up for a new finding. There are none if it is less harmful than what its cause fixes.
    fn culprits(&self, subjects: &[Subject], chosen: &[usize], seen: &Seen) -> Vec<usize> {
        let keys = |index: usize| subjects[index].fix().edits.iter().map(|edit| (&edit.path[1], edit.key()));
        let can_cause = |key: &str| !is_for_updates(key) || seen.kind.is_none_or(is_update);
        let takes_room = |service: &str, key: &str| {
            let service = self.drill.stack.services.iter().find(|it| it.name == service);
            let reserves = service.is_some_and(|it| {
                it.has_host_port()
                    || it.spec.task_template.resources.as_ref().is_some_and(|it| it.reservations.is_some())
            });
            reserves && (key.ends_with(".order") || key == "deploy.replicas" || key.starts_with("deploy.placement."))
        };
        let with_edit = |matches: &dyn Fn(&str, &str) -> bool| -> Vec<usize> {
            chosen
                .iter()
                .copied()
                .filter(|it| keys(*it).any(|(name, key)| can_cause(&key) && matches(name, &key)))
                .collect()
        };
        // An error fails the drill, and a stuck update blocks every later deployment, so neither is a fair price.
        let is_unacceptable = seen.finding.always_fails() || seen.finding.id == "update-stuck";
        let is_worse = |index: &usize| is_unacceptable || seen.finding.rank() <= subjects[*index].finding.rank();
        let own = with_edit(&|service, _| service == seen.finding.service);
        if let Some(last) = own.iter().copied().rfind(is_worse) {
            return vec![last];
        }
        let crowding: Vec<usize> =
            with_edit(&takes_room).into_iter().filter(|it| seen.pending && is_worse(it)).collect();
        let any = with_edit(&|_, _| true);
        let suspects = if crowding.is_empty() && own.is_empty() && any.iter().all(is_worse) { any } else { crowding };
        less_harmful_half(&suspects).to_vec()
    }
}

/// Takes the fixes out of the patch whose deployment would replace a task that can still lose its data. Returns whether
/// there was any.
fn exclude_data_loss(drill: &Drill, subjects: &mut [Subject], patch: &[usize], remaining: &[Finding]) -> bool {
    let mut risks = BTreeMap::new();
    for finding in remaining {
        let Some(service) = drill.stack.services.iter().find(|it| it.name == finding.service) else { continue };
        let affected = match finding.id {
            "data-not-persisted" => vec![service],
            "data-split" | "volume-left-behind" => pin::sharing_data(drill, service),
            _ => continue,
        };
        for service in affected {
            risks.entry(&service.name).or_insert(finding.id);
        }
    }
    let mut has_excluded = false;
    for index in patch {
        let fix = &mut subjects[*index].advice.fixes[0];
        let mut edits = fix.edits.iter().filter(|edit| !is_for_updates(&edit.key()));
        if let Some((service, id)) = edits.find_map(|edit| risks.get_key_value(&edit.path[1])) {
            fix.manual = Some(format!("a new task of {service} could start without its data; fix {id} first"));
            has_excluded = true;
        }
    }
    has_excluded
}

fn less_harmful_half(subjects: &[usize]) -> &[usize] {
    &subjects[subjects.len() / 2..]
}

/// Rejects each fix that undoes the fix of a more harmful finding. Returns whether there was any.
fn reject_conflicts(subjects: &mut [Subject], chosen: &[usize]) -> bool {
    let conflict = |(position, index): (usize, &usize)| {
        let edits = &subjects[*index].fix().edits;
        let mut earlier = chosen[..position].iter().map(|it| &subjects[*it]);
        let other = earlier.find(|it| it.fix().edits.iter().any(|a| edits.iter().any(|b| a.conflicts_with(b))))?;
        Some((*index, format!("it undoes the fix for {}", other.finding.id)))
    };
    let conflicts: Vec<_> = chosen.iter().enumerate().filter_map(conflict).collect();
    let found = !conflicts.is_empty();
    conflicts.into_iter().for_each(|(index, reason)| subjects[index].reject(reason));
    found
}
