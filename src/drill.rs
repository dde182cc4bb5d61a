//! Rehearses failures and updates of a stack file, and reports its weaknesses. See docs/drill.md.
//!
//! [`Drill::prepare`] deploys the stack once to learn how long it takes to start, and generates an ordinary scenario
//! for each [`Experiment`]. Run them with any seeds, on any threads, and add the results to a [`Report`].
//! [`Report::verify_fixes`] then reruns experiments with each suggested fix.

mod baseline;
mod blame;
mod cause;
mod changes;
mod clients;
mod cluster;
mod completeness;
mod data;
mod dependants;
mod diagnoses;
mod drivers;
mod experiment;
mod extension;
mod findings;
mod fix;
mod handlers;
mod images;
mod labels;
mod leader;
mod measure;
mod ports;
mod proxies;
mod redact;
mod report;
mod role;
mod routes;
mod run;
mod service;
mod source;
mod stack;
mod stand_in;
mod traffic;
mod untested;
mod windows;

pub use experiment::Experiment;
pub use fix::RunAll;
pub use measure::Measurement;
pub(crate) use proxies::Listing;
pub use report::Report;
pub(crate) use report::outline::Outline;
pub(crate) use source::locate_error;
#[cfg(feature = "native")]
pub(crate) use {completeness::reason_to_skip, findings::Impact, report::bundle::Bundle};

use crate::confidential::ConfidentialValues;
use baseline::Baseline;
use cluster::Cluster;
use stack::Stack;
use std::collections::{BTreeMap, BTreeSet};

/// Reads a real file. The error is worded to follow the file name.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Result<Vec<u8>, String>;

/// What to rehearse.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The name under which the stack is deployed.
    pub name: String,
    /// Stack files; later ones override earlier ones.
    pub files: Vec<String>,
    /// The files of the deployed version. If there are any, the only experiment is the change from that version.
    pub from: Vec<String>,
    /// The absolute working directory, with `/` as separator.
    pub directory: String,
    /// Environment variables for interpolation.
    pub variables: BTreeMap<String, String>,
    /// A fixed number of managers.
    pub managers: Option<usize>,
    /// A fixed number of workers.
    pub workers: Option<usize>,
    /// A TOML file with a `[cluster]` table, or the JSON of `docker node inspect`.
    pub cluster: Option<String>,
    /// Services whose program is replaced by a generic healthy server.
    pub stand_ins: Vec<String>,
    pub(crate) listing: Listing,
}

/// A stack, its cluster and the experiments to run.
#[derive(Debug)]
pub struct Drill {
    /// If a service does not converge, the first is the deployment, and the others leave that service out.
    pub experiments: Vec<Experiment>,
    /// The kind of each experiment, before the caller selects some.
    planned: Vec<experiment::Kind>,
    /// `broken-update` for a stack of several services: it breaks each in turn. It can be played and exported, whereas
    /// the drill runs one experiment for each service.
    pub(crate) tour: Option<Experiment>,
    stack: Stack,
    previous: Option<Stack>,
    cluster: Cluster,
    assumptions: BTreeSet<String>,
    baseline_findings: Vec<findings::Finding>,
    untested: BTreeSet<untested::Untested>,
    /// The published ports on which no route could be tested, each with its service.
    untested_ports: BTreeSet<(String, u16)>,
    /// The services that do not converge, each with the cause if its containers show one.
    failed: BTreeMap<String, Option<String>>,
    /// Those of them that share no network with a service that they need.
    isolated: BTreeSet<String>,
    /// The placeholder of each config that no deployment has read, by its path among [`Self::files`].
    unread_configs: BTreeMap<String, String>,
    /// What has been replaced in the stack. Its reports also quote the original files.
    pub(crate) confidential: ConfidentialValues,
}

impl Drill {
    /// Loads the files and generates the experiments.
    ///
    /// # Errors
    /// A message that is ready to print, if an input is invalid.
    pub fn prepare(options: &Options, read: ReadFile) -> Result<Self, String> {
        Self::on_cluster(options, read, None)
    }

    /// Like [`Self::prepare`]. A `given` cluster takes the place of the one that the options describe.
    fn on_cluster(options: &Options, read: ReadFile, given: Option<&Cluster>) -> Result<Self, String> {
        let fixed = match (given, &options.cluster) {
            (None, Some(path)) => Some(Cluster::read(path, read)?),
            _ => given.cloned(),
        };
        let mut stand_ins = BTreeMap::new();
        // Each round adds a stand-in, until the stack needs no more.
        let (mut stack, previous, cluster, mut baseline, old_baseline, mut loader) = loop {
            let mut loader = stack::Loader::new(options, read);
            loader.stand_ins.clone_from(&stand_ins);
            if let Some(cluster) = &fixed {
                loader.catalogue = cluster.catalogue.clone();
            }
            let previous = (!options.from.is_empty()).then(|| loader.load("previous", &options.from)).transpose()?;
            let stack = loader.load("stack", &options.files)?;
            let services: Vec<_> = stack.services.iter().chain(previous.iter().flat_map(|old| &old.services)).collect();
            if let Some(name) = options.stand_ins.iter().find(|name| !services.iter().any(|it| it.name == **name)) {
                return Err(format!("--stand-in: the stack has no service `{name}`"));
            }
            let cluster = fixed.clone().map_or_else(|| Cluster::generate(options, &services), Ok)?;
            let baseline = Baseline::measure(&stack, &cluster)?;
            let old = previous.as_ref().map(|old| Baseline::measure(old, &cluster)).transpose()?;
            let baselines = || old.iter().map(|old| ("previous", old)).chain([("stack", &baseline)]);
            if baselines().any(|(_, it)| !it.stand_ins.is_empty()) {
                baselines().for_each(|(label, it)| stand_ins.entry(label).or_default().extend(it.stand_ins.clone()));
            } else {
                break (stack, previous, cluster, baseline, old, loader);
            }
        };
        let mut unread_configs = BTreeMap::new();
        for version in previous.iter().chain([&stack]) {
            for (copy, text) in version.files.iter().filter(|(copy, _)| version.copied_configs.contains_key(*copy)) {
                if old_baseline.iter().chain([&baseline]).all(|it| !it.read_configs.contains(text)) {
                    unread_configs.insert(copy.clone(), loader.redactor.values.unread_config(text));
                }
            }
        }
        let mut assumptions = loader.assumptions;
        assumptions.extend(cluster.assumptions.iter().chain(&baseline.assumptions).cloned());
        for service in &mut stack.services {
            if let Some(profile) = baseline.profiles.iter().find(|profile| profile.service.name == service.name) {
                service.clone_from(&profile.service);
            }
        }
        let old = previous.zip(old_baseline);
        let is_repaired = |name: &String| !baseline.failed.contains_key(name);
        let mut tour = None;
        let (rehearsals, stack, previous, baseline) = match old {
            _ if !baseline.can_rehearse() => (Vec::new(), stack, None, baseline),
            // The change would start from a state that the real swarm is probably not in.
            Some((mut old, mut before)) if !before.can_rehearse() || before.failed.keys().any(is_repaired) => {
                before.findings.clear();
                before.untested.clear();
                old.source.extension.ignores.clear();
                (Vec::new(), old, None, before)
            }
            Some((old, before)) => {
                baseline.compare_routes(&before);
                (vec![experiment::change(&stack, &cluster, &baseline, &old, &before)?], stack, Some(old), baseline)
            }
            None => {
                let (rehearsals, in_turn) = experiment::all(&stack, &cluster, &baseline)?;
                tour = in_turn;
                (rehearsals, stack, None, baseline)
            }
        };
        let untested_ports = untested::ports(&baseline.profiles, &baseline.untested);
        let Baseline { experiment, failed, isolated, findings: baseline_findings, untested, .. } = baseline;
        let deployment = (rehearsals.is_empty() || !failed.is_empty()).then_some(experiment);
        let experiments: Vec<Experiment> = deployment.into_iter().chain(rehearsals).collect();
        let planned = experiments.iter().map(|experiment| experiment.kind).collect();
        Ok(Self {
            experiments,
            planned,
            tour,
            stack,
            previous,
            cluster,
            assumptions,
            baseline_findings,
            untested,
            untested_ports,
            failed,
            isolated,
            unread_configs,
            confidential: loader.redactor.values,
        })
    }

    /// Whether there is any experiment but the deployment.
    pub(crate) fn is_rehearsed(&self) -> bool {
        self.experiments.iter().any(|experiment| experiment.fixed_seed().is_none())
    }

    /// Whether the caller has left out some experiments.
    pub(crate) fn is_selection(&self) -> bool {
        self.experiments.len() < self.planned.len()
    }

    /// Every experiment with each of `seeds`, or with its fixed seed.
    pub(crate) fn runs(&self, seeds: &[u64]) -> Vec<(&Experiment, u64)> {
        let mut runs = Vec::new();
        for experiment in &self.experiments {
            match experiment.fixed_seed() {
                Some(seed) => runs.push((experiment, seed)),
                None => runs.extend(seeds.iter().map(|seed| (experiment, *seed))),
            }
        }
        runs
    }

    /// The services whose program or health check is not simulated.
    fn stand_ins(&self) -> Vec<&str> {
        self.stack.services.iter().filter(|it| !it.replaced.is_empty()).map(|it| it.name.as_str()).collect()
    }

    /// The scenarios and the files that they refer to, by path relative to one folder.
    pub fn files(&self) -> BTreeMap<String, String> {
        let mut files = self.stack.files.clone();
        files.extend(self.previous.iter().flat_map(|old| old.files.clone()));
        for (path, text) in &mut files {
            if let Some(placeholder) = self.unread_configs.get(path) {
                text.clone_from(placeholder);
            }
        }
        files.extend(
            self.experiments.iter().chain(&self.tour).map(|it| (format!("{}.toml", it.name), it.scenario.clone())),
        );
        files
    }

    /// The original paths of the configs among [`Self::files`] that are copies of real files, by their paths there.
    pub(crate) fn copied_configs(&self) -> BTreeMap<String, String> {
        let mut files = self.stack.copied_configs.clone();
        files.extend(self.previous.iter().flat_map(|old| old.copied_configs.clone()));
        files.retain(|path, _| !self.unread_configs.contains_key(path));
        files
    }
}
