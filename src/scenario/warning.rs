//! Warnings: reasons why the checks of a scenario may have passed without testing anything.

use super::problem::Problem;
use super::read::{File, Table};
use super::text::SpannedText;
use crate::engine::Time;
use serde::de::value::StrDeserializer;
use serde::{Deserialize, Serialize};

/// The kind of a warning. The serialised names are the `kind` values of the JSON reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WarningKind {
    FailedStep,
    UnfinishedStep,
    RefusedArrival,
    FailedScore,
    IdleLoad,
    NoFaults,
    NoData,
    InvalidComparison,
    UnknownName,
    UnusedDefinition,
    HeldBeforeFault,
    FaultWithoutTraffic,
    StaleCount,
    HiddenFailures,
    UndetectedOutage,
    TotalsRow,
    InterruptedStep,
    Unsettled,
    UncountedContainers,
    FailingBackend,
    UnforwardedLoad,
    FailedRelease,
    FailedInput,
    UnknownId,
    LastingHarm,
    UntestedCheck,
}

impl WarningKind {
    /// The name in JSON reports and in the key `accept`.
    pub(crate) fn name(self) -> String {
        serde_json::to_value(self).ok().and_then(|name| name.as_str().map(str::to_owned)).unwrap_or_default()
    }

    /// Whether the faults of a run may explain it. The author knows a step's faults, so most kinds need random ones.
    pub(super) fn lists_faults(self, has_random_faults: bool) -> bool {
        match self {
            Self::LastingHarm => true,
            Self::FailedStep
            | Self::UnfinishedStep
            | Self::RefusedArrival
            | Self::InterruptedStep
            | Self::Unsettled
            | Self::UncountedContainers
            | Self::FailingBackend => has_random_faults,
            _ => false,
        }
    }

    /// Whether a scenario that accepts the kind `accepted` expects this one too.
    pub(super) fn is_covered_by(self, accepted: Self) -> bool {
        match (self, accepted) {
            (Self::NoFaults | Self::FaultWithoutTraffic, Self::UntestedCheck) => true,
            // Both say that an outage is expected.
            (Self::LastingHarm, Self::UndetectedOutage) => true,
            _ => self == accepted,
        }
    }

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::FailedStep => "a step failed",
            Self::UnfinishedStep => "a step did not finish",
            Self::RefusedArrival => "a workload command was refused",
            Self::FailedScore => "a score could not be evaluated",
            Self::IdleLoad => "a load completed no request",
            Self::NoFaults => "[chaos] injected no fault",
            Self::NoData => "a check passed over no data",
            Self::InvalidComparison => "a comparison cannot work",
            Self::UnknownName => "a check names something that never existed",
            Self::UnusedDefinition => "a definition or setting had no effect",
            Self::HeldBeforeFault => "a condition held before the fault took effect",
            Self::FaultWithoutTraffic => "no request met a fault",
            Self::StaleCount => "a check counted tasks on hosts that are off",
            Self::HiddenFailures => "a check left out failed requests",
            Self::UndetectedOutage => "the checks cannot detect an outage",
            Self::TotalsRow => "a table has a row of totals",
            Self::InterruptedStep => "a random fault broke a step",
            Self::Unsettled => "the swarm did not settle",
            Self::UncountedContainers => "a check left out running containers",
            Self::FailingBackend => "a check left out a failing backend",
            Self::UnforwardedLoad => "a load reached no backend",
            Self::FailedRelease => "a release did not arrive",
            Self::FailedInput => "a command that worked in the session failed",
            Self::UnknownId => "an ID exists only under the session's seed",
            Self::LastingHarm => "no check saw a lasting harm",
            Self::UntestedCheck => "a check was not put to the test",
        }
    }

    pub(crate) fn help(self) -> &'static str {
        match self {
            Self::FailedStep => "if this is intended, expect it with an [[output]]",
            Self::UnfinishedStep => "increase `duration`, or bound the command with --detach or `timeout`",
            Self::RefusedArrival => "the results describe a smaller workload than the scenario asks for",
            Self::FailedScore => {
                "such a node or task ranks last; test for a label with has(node.labels.KEY) or has(task.labels.KEY)"
            }
            Self::InterruptedStep => {
                "repeat a deploy script with `until bash deploy.sh; do sleep 5; done`, or give each change a step of its own with --detach"
            }
            Self::Unsettled => {
                "fix what keeps the swarm from recovering; if it only needs more time, increase `until` and `duration`"
            }
            Self::UncountedContainers => {
                "to count containers, use truth.containers.filter(c, c.service == NAME && c.running).size()"
            }
            Self::FailingBackend => {
                "`swarmlab why` explains that moment; to allow some failures, send a `load` and check requests.success_rate"
            }
            Self::UnforwardedLoad => {
                "request a path that the proxy forwards; if you test its own response, set accept = [\"unforwarded_load\"]"
            }
            Self::FailedRelease => "correct the release; if it is meant to fail, check services[NAME].release",
            Self::FailedInput => "name only what every seed has, or find it with `$(...)`; `undo` takes a command back",
            Self::UnknownId => "use the name of a service or a task instead, or find the ID with `$(...)`",
            Self::LastingHarm => {
                "`swarmlab why` explains it; if the harm is expected, check it at the end, as in services[NAME].live == 0, or set accept = [\"lasting_harm\"]"
            }
            Self::UntestedCheck => {
                "correct the fault, the release or the time of the check; use `always` for what must never be false, or set accept = [\"untested_check\"]"
            }
            Self::IdleLoad => "start it earlier, or increase `duration`",
            Self::NoFaults => "shorten `every`, or choose kinds of fault that apply to this cluster",
            Self::NoData => "check its names and times; to require an empty list, compare its size() with 0",
            Self::InvalidComparison => "`swarmlab docs conditions` lists the type and the values of each field",
            Self::UnknownName => {
                "use the name that `hosts` or Docker shows, such as w1, or STACK_SERVICE for a stack's service"
            }
            Self::UnusedDefinition => "correct its name, move it before the containers are created, or remove it",
            Self::HeldBeforeFault => {
                "use `always` if it must never be false; for a recovery, start after the symptom appears, with `from` or a measure's `from_when`"
            }
            Self::FaultWithoutTraffic => {
                "make the load last past the fault, with a longer `for=` and the fault in a separate step"
            }
            Self::TotalsRow => "delete the row; if it is a real host or job, set accept = [\"totals_row\"]",
            Self::StaleCount => "services[NAME].live counts the replicas that really run",
            Self::HiddenFailures => {
                "check requests.success_rate too, and let the load run until the service has recovered"
            }
            Self::UndetectedOutage => {
                "check services[NAME].live or requests.success_rate after the fault, with `at` or `from`; if the outage is expected, set accept = [\"undetected_outage\"]"
            }
        }
    }
}

/// All occurrences of one kind of warning at one line, in one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Warning {
    pub(crate) kind: WarningKind,
    /// The line in the scenario file.
    pub(crate) line: Option<usize>,
    pub(crate) count: u64,
    /// The time of the first occurrence, in nanoseconds.
    pub(crate) at: i64,
    /// The first error.
    pub(crate) error: String,
    /// The faults before the first occurrence, if a random one can be its cause.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) faults: String,
}

impl Warning {
    pub(super) fn new(kind: WarningKind, line: Option<usize>, at: Time, error: String) -> Self {
        Self { kind, line, count: 1, at: at.nanos(), error, faults: String::new() }
    }

    /// Tells the warnings about different inputs of a session apart, since they have no line.
    pub(crate) fn input(&self) -> Option<&str> {
        let is_about_input = matches!(self.kind, WarningKind::FailedInput | WarningKind::UnknownId);
        if is_about_input { self.error.lines().next() } else { None }
    }

    pub(crate) fn help(&self) -> &'static str {
        if self.kind == WarningKind::FailedStep && self.error.to_lowercase().contains("no such file or directory") {
            return "a step sees only the files that the key `files` lists, as in files = { \"stack.yml\" = \"stack.yml\" }; if the failure is intended, expect it with an [[output]]";
        }
        if self.kind == WarningKind::FailedStep && !self.faults.is_empty() {
            return "if the command may fail, handle that in the step with `||` or `until`";
        }
        self.kind.help()
    }
}

/// The warnings of one run, in the order of their first occurrence.
#[derive(Default)]
pub(super) struct Warnings(pub(super) Vec<Warning>);

impl Warnings {
    pub(super) fn add(&mut self, kind: WarningKind, line: Option<usize>, at: Time, count: u64, error: String) {
        match self.0.iter_mut().find(|warning| (warning.kind, warning.line) == (kind, line)) {
            Some(warning) => warning.count += count,
            None => self.0.push(Warning { count, ..Warning::new(kind, line, at, error) }),
        }
    }
}

/// Reads `accept`: the kinds of warning that a scenario expects.
pub(super) fn accepted(file: &File, top: &Table) -> Vec<WarningKind> {
    let parse = |name: SpannedText| {
        let kind = WarningKind::deserialize(StrDeserializer::<serde::de::value::Error>::new(&name.text));
        let problem = |error: serde::de::value::Error| {
            let help = error.to_string().split_once(", ").map(|(_, expected)| expected.to_owned()).unwrap_or_default();
            file.problem(
                Problem::new(name.span, format!("unknown kind of warning {:?}", name.text))
                    .label("not recognised")
                    .help(help),
            );
        };
        kind.map_err(problem).ok()
    };
    top.list_of_texts("accept").into_iter().filter_map(parse).collect()
}
