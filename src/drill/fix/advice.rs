//! Proposes fixes for a finding, and states the trade-off where none is safe.
//!
//! Verification catches what Swarm would do wrong with a fix. What the application would do wrong, such as two
//! schedulers that run every job twice, is ruled out here.
//!
//! Unless the stack says that a service may run twice, no fix adds a second copy of what looks like a data store, a
//! proxy that orders certificates, a scheduler, a bot or a controller of the Docker socket.

use super::{Change, Edit, Fix, pin};
use crate::drill::Drill;
use crate::drill::cause::UNUSED_MOUNT;
use crate::drill::experiment::Kind;
use crate::drill::findings::{Finding, migration};
use crate::drill::measure::ServiceResult;
use crate::drill::service::Service;
use crate::swarm::api::{ErrorCause, Mount};
use crate::swarm::scheduler::Filter;
use serde_json::{Value, json};

/// A service with one of these words in its name, image or command probably must not run twice.
const SINGLETON_WORDS: &str = "alertmanager backup backups beat bot broker cache celerybeat certbot cron crond cronjob \
                               database db ddns pushgateway schedule scheduler shepherd watchtower";
/// These only read from the Docker socket. Other programs may act on what they see there.
const PROXY_WORDS: &str = "haproxy nginx proxy traefik";

const ORDER: &str = "deploy.update_config.order";
const ROLLBACK_ORDER: &str = "deploy.rollback_config.order";
const FAILURE_ACTION: &str = "deploy.update_config.failure_action";
const PARALLELISM: &str = "deploy.update_config.parallelism";
const REPLICAS: &str = "deploy.replicas";
const PER_NODE: &str = "deploy.placement.max_replicas_per_node";
const CONDITION: &str = "deploy.restart_policy.condition";
const MAX_ATTEMPTS: &str = "deploy.restart_policy.max_attempts";
const WINDOW: &str = "deploy.restart_policy.window";
pub(super) const CONSTRAINTS: &str = "deploy.placement.constraints";

const HEALTH_CHECK: &str = "add a health check that passes only when the service can answer requests";
const INDEPENDENT: &str = "make its start and its health check independent of other services";

/// What to do about one finding.
#[derive(Clone, Debug, Default)]
pub struct Advice {
    /// The setting to look at, as a dotted path below the service.
    pub key: String,
    /// The candidates, the best first. Verification leaves at most one.
    pub fixes: Vec<Fix>,
    /// The trade-off or the next step, for when there is no fix.
    pub fallback: String,
    pub is_verified: bool,
    /// Verification has left out the experiments that the user did not select.
    pub is_tried_in_selection: bool,
    /// The summary of each candidate that failed verification, and why.
    pub rejected: Vec<(String, String)>,
}

impl Advice {
    pub fn without_fix(key: &str, fallback: &str) -> Self {
        Self { key: key.into(), fallback: fallback.into(), ..Self::default() }
    }

    pub fn text(&self) -> String {
        self.fixes.first().map_or_else(|| self.fallback.clone(), Fix::text)
    }

    pub fn verified(&self) -> Option<&Fix> {
        self.fixes.first().filter(|_| self.is_verified)
    }
}

/// Dotted keys with their new values.
type Settings = Vec<(&'static str, Value)>;

/// `result` is from the worst run that showed the finding, and `kinds` are all the experiments that did.
pub fn of(drill: &Drill, finding: &Finding, result: Option<&ServiceResult>, kinds: &[Kind]) -> Advice {
    let service = drill.stack.services.iter().find(|service| service.name == finding.service);
    let result = result.cloned().unwrap_or_default();
    let advisor = service.map(|service| Advisor { drill, service, result: &result });
    let hint = || finding.hint.as_ref().map(|(key, text)| Advice::without_fix(key, text)).unwrap_or_default();
    advisor.and_then(|advisor| advisor.advise(finding, kinds)).unwrap_or_else(hint)
}

/// Whether a writable mount may be more than logs, a socket or a configuration file.
fn may_hold_state(mount: &Mount) -> bool {
    let is_harmless = [".conf", ".htpasswd", ".sock", ".toml", ".yaml", ".yml", "/localtime", "/timezone"];
    !mount.read_only
        && !mount.source.is_empty()
        && !mount.target.contains("/log")
        && !is_harmless.iter().any(|end| mount.target.ends_with(end))
}

struct Advisor<'a> {
    drill: &'a Drill,
    service: &'a Service,
    result: &'a ServiceResult,
}

impl Advisor<'_> {
    fn advise(&self, finding: &Finding, kinds: &[Kind]) -> Option<Advice> {
        let (service, result) = (self.service, self.result);
        let (key, text) = finding.hint.clone().unwrap_or_default();
        let hint = |fixes: Vec<Fix>| Advice { fixes, ..Advice::without_fix(key, &text) };
        if let ("not-converged", Some(rejection)) = (finding.id, &service.rejection) {
            let key = rejection.path.strip_prefix(&format!("services.{}.", service.name)).unwrap_or("volumes");
            return Some(Advice::without_fix(key, &rejection.advice));
        }
        Some(match finding.id {
            "not-converged" => match migration::of_service(self.drill, service).and_then(|change| change.hint) {
                Some((key @ "image", text)) if !result.pending => Advice::without_fix(key, &text),
                _ if kinds.contains(&Kind::Change) && result.release.has_failed() && !result.pending => {
                    self.failure_in_change()
                }
                _ => self.failure_to_start(),
            },
            "update-stuck" if result.pending && self.service.starts_first() => {
                let fallback = "add a node, so that a new task fits beside the old one";
                self.choose(ORDER, vec![vec![(ORDER, json!("stop-first"))]], fallback)
            }
            "update-stuck" if finding.always_fails() && !result.pending => self.failure_in_change(),
            "update-stuck" => self.failure_to_start(),
            "max-outage" => self.limit("--max-outage", kinds, false),
            "max-failed-requests" => self.limit("--max-failed-requests", kinds, true),
            "update-downtime" => self.choose(ORDER, self.seamless_updates(), self.downtime()),
            "rollback-downtime" if !self.service.has_health_check() => {
                let mut fixes = self.health_checks(&self.overlap());
                if !self.overlap().is_empty() {
                    fixes.extend(self.health_checks(&self.pause_between_tasks()));
                }
                Advice { fixes, ..Advice::without_fix("healthcheck", HEALTH_CHECK) }
            }
            "rollback-downtime" => {
                let mut candidates = self.seamless_updates();
                let both = self.overlap().into_iter().chain([(ROLLBACK_ORDER, json!("start-first"))]);
                candidates.extend(self.may_overlap().then(|| both.collect()));
                candidates.push(self.pause_between_tasks());
                self.choose(ORDER, candidates, self.downtime())
            }
            "rollback-stuck" if result.pending => {
                let fallback = "add a node, so that the restored task has room";
                self.choose(ROLLBACK_ORDER, vec![self.stop_first(ROLLBACK_ORDER)], fallback)
            }
            "rollback-stuck" | "not-restarted" => {
                let fallback = "let Swarm restart it whenever it stops, unless it is meant to exit";
                // A limit on the attempts is the user's choice, which a window confines to a loop of crashes.
                let mut within_limit = self.restarts();
                within_limit.retain(|(key, _)| *key == CONDITION);
                within_limit.extend(service.runs_out_of_restarts().then(|| (WINDOW, json!("120s"))));
                self.choose(CONDITION, vec![within_limit, self.restarts()], fallback)
            }
            "no-rollback" => {
                let longer = [self.rollback(), vec![("deploy.update_config.monitor", json!("30s"))]].concat();
                let mut candidates = vec![self.rollback(), longer, [self.rollback(), self.restarts()].concat()];
                if result.interrupted && result.hosts_before.len() > 1 && service.races_in_update() {
                    candidates.insert(0, [self.rollback(), self.overlap()].concat());
                }
                let fallback = "watch each update, and run `docker service rollback` if it fails";
                self.choose(FAILURE_ACTION, candidates, fallback)
            }
            "no-capacity" | "no-spare-capacity" => self.placement(),
            "single-point-of-failure" if result.hosts_before.windows(2).any(|pair| pair[0] != pair[1]) => {
                Advice::without_fix("healthcheck", INDEPENDENT)
            }
            "single-point-of-failure" => self.choose(REPLICAS, vec![self.redundancy()], self.downtime()),
            "not-recovered" => Advice::without_fix("healthcheck", INDEPENDENT),
            "data-split" | "concurrent-writers" if key == REPLICAS && service.replicas() > Some(1) => {
                let manual = Some("it stops servers that may have data, or that form a cluster".to_owned());
                let settings = [vec![(REPLICAS, json!(1))], self.stop_first(ORDER), self.stop_first(ROLLBACK_ORDER)];
                hint(self.fix(&settings.concat()).map(|fix| Fix { manual, ..fix }).into_iter().collect())
            }
            "data-split" if service.is_global() && service.orders_certificates() => hint(Vec::new()),
            "volume-left-behind" | "data-split" => {
                let mut fixes = pin::fixes(self.drill, service, &result.hosts_before);
                // On one node, start-first would run two servers on the same data.
                let orders = [self.stop_first(ORDER), self.stop_first(ROLLBACK_ORDER)].concat();
                if service.role.exclusive
                    && let Some(order) = self.fix(&orders)
                {
                    for fix in &mut fixes {
                        fix.summary += &format!(", and {}, because start-first runs two servers", order.summary);
                        fix.edits.extend(order.edits.iter().cloned());
                    }
                }
                if service.data.iter().any(|mount| mount.shared && mount.writable) {
                    let reason =
                        "its other data is shared so that it can move, which a pin prevents; share this data too";
                    fixes.iter_mut().for_each(|fix| fix.manual = Some(reason.into()));
                }
                hint(fixes)
            }
            "concurrent-writers" => {
                let settings = [self.stop_first(ORDER), self.stop_first(ROLLBACK_ORDER)].concat();
                hint(self.fix(&settings).into_iter().collect())
            }
            "failed-requests" if !self.service.has_health_check() => hint(self.health_checks(&Settings::new())),
            "failed-requests" if key != "healthcheck" => self.choose(key, self.seamless_updates(), self.downtime()),
            _ => return None,
        })
    }

    /// Advice with a fix for each candidate that changes something. It points at the first setting, or else at `key`.
    fn choose(&self, key: &str, mut candidates: Vec<Settings>, fallback: &str) -> Advice {
        candidates.dedup();
        let key = candidates.iter().flatten().next().map_or(key, |(key, _)| key);
        Advice {
            fixes: candidates.iter().filter_map(|it| self.fix(it)).collect(),
            ..Advice::without_fix(key, fallback)
        }
    }

    fn edits(&self, settings: &Settings) -> Vec<Edit> {
        settings.iter().map(|(key, value)| Edit::new(&self.service.name, key, Change::Set(value.clone()))).collect()
    }

    fn fix(&self, settings: &Settings) -> Option<Fix> {
        let words = |(key, value): &(&str, Value)| format!("{key} to {}", value.to_string().trim_matches('"'));
        let summary = format!("set {}", settings.iter().map(words).collect::<Vec<_>>().join(" and "));
        let mut fix = Fix::new(&self.drill.stack.source, summary, self.edits(settings));
        let sets = |key: &str, value: Value| settings.contains(&(key, value));
        let adds_copy = sets(REPLICAS, json!(2)) || sets(ORDER, json!("start-first"));
        if adds_copy && self.service.facts.may_run_twice != Some(true) {
            fix.condition = Some(match sets(REPLICAS, json!(2)) {
                true => "if two copies of the application can run at once and its clients need no sticky sessions",
                false => "if two copies of the application can run at once",
            });
            fix.manual = self.risk_of_second_copy(sets(REPLICAS, json!(2))).map(String::from).or(fix.manual);
        }
        if sets(CONDITION, json!("any")) && self.service.may_be_one_shot() {
            fix.manual = Some("the drill cannot tell whether the service is meant to exit".into());
        }
        (!settings.is_empty()).then_some(fix)
    }

    /// Why only the user can tell whether a service with one replica may have two tasks.
    fn risk_of_second_copy(&self, is_lasting: bool) -> Option<&'static str> {
        // A server of the catalogue does nothing unless it is asked.
        let is_passive = !self.drill.cluster.catalogue.contents(&self.service.image).servers.is_empty();
        let mut mounts = self.service.spec.task_template.container_spec.mounts.iter();
        match self.service.replicas() {
            Some(1) if mounts.any(may_hold_state) => {
                Some("two copies may write to the same mount, or miss each other's files")
            }
            Some(1) if !self.service.has_clients() && (is_lasting || !is_passive) => Some(
                "nothing connects to it, so two copies may do its work twice; if they do not, declare \
                 `x-swarmlab: { may_run_twice: true }` in the service",
            ),
            Some(1) if is_lasting && !(is_passive && self.service.runs_server) => Some(
                "its image may keep sessions or other state in memory, which two copies would not share; if it does \
                 not, declare `x-swarmlab: { may_run_twice: true }` in the service",
            ),
            _ => None,
        }
    }

    fn has_word(&self, words: &str) -> bool {
        let settings = self.drill.stack.source.project.services.get(&self.service.name);
        let image = self.service.image.rsplit('/').next().and_then(|name| name.split([':', '@']).next());
        let command = ["command", "entrypoint"].map(|key| settings.and_then(|it| it.get(key)?.as_array()));
        // Later arguments and options name other things, such as the database that a server connects to.
        let command = command.into_iter().flatten().flatten().filter_map(Value::as_str).flat_map(str::split_whitespace);
        let arguments = command.take(8).filter(|word| !word.contains(['=', '@']) && !word.starts_with('-'));
        let texts = [self.service.name.as_str()].into_iter().chain(image).chain(arguments);
        let mut own = texts.flat_map(|text| text.split(|c: char| !c.is_ascii_alphabetic()));
        own.any(|word| words.split(' ').any(|known| known.eq_ignore_ascii_case(word)))
    }

    fn may_run_twice(&self) -> bool {
        let is_known = self.service.facts.may_run_twice == Some(true) || self.service.replicas() > Some(1);
        self.service.can_replicate() && (is_known || !self.looks_like_singleton())
    }

    fn looks_like_singleton(&self) -> bool {
        let spec = &self.service.spec.task_template.container_spec;
        let uses_docker = spec.mounts.iter().any(|mount| mount.source.ends_with("docker.sock"));
        self.service.role.auxiliary
            || self.service.orders_certificates()
            || self.has_word(SINGLETON_WORDS)
            || (uses_docker && !self.has_word(PROXY_WORDS))
    }

    /// Whether it reads files that a service writes on one node. A task on another node would not see them.
    fn reads_local_data(&self) -> bool {
        let mut written = self.drill.stack.services.iter().flat_map(|it| &it.data).filter(|it| it.is_local_writer());
        written.any(|theirs| self.service.data.iter().any(|mount| mount.key == theirs.key))
    }

    /// Whether a new task can start before the old one stops.
    fn may_overlap(&self) -> bool {
        self.may_run_twice() && !self.service.has_host_port()
    }

    fn overlap(&self) -> Settings {
        (self.may_overlap() && !self.service.starts_first())
            .then(|| (ORDER, json!("start-first")))
            .into_iter()
            .collect()
    }

    fn stop_first(&self, key: &'static str) -> Settings {
        let config =
            if key == ORDER { self.service.update_config() } else { self.service.spec.rollback_config.as_ref() };
        config.filter(|it| it.order == "start-first").map(|_| (key, json!("stop-first"))).into_iter().collect()
    }

    fn redundancy(&self) -> Settings {
        let nodes = self.drill.cluster.hosts.iter().filter(|host| pin::is_eligible(host, self.service)).count();
        match self.service.replicas().filter(|_| nodes > 1 && self.may_run_twice() && !self.reads_local_data()) {
            Some(1) => vec![(REPLICAS, json!(2))],
            Some(replicas) if self.result.hosts_before.windows(2).all(|pair| pair[0] == pair[1]) => {
                vec![(PER_NODE, json!(replicas.saturating_sub(1).max(1)))]
            }
            _ => Vec::new(),
        }
    }

    /// Ways to keep a task running throughout an update.
    fn seamless_updates(&self) -> Vec<Settings> {
        let in_batches = self.service.update_config().is_some_and(|config| config.parallelism != 1);
        let one_by_one: Settings = in_batches.then(|| (PARALLELISM, json!(1))).into_iter().collect();
        match self.result.hosts_before.len() {
            2.. => vec![one_by_one, self.overlap()],
            _ if self.service.replicas() == Some(1) && self.may_run_twice() => {
                vec![self.overlap(), [self.redundancy(), one_by_one].concat()]
            }
            _ => vec![self.overlap()],
        }
    }

    fn rollback(&self) -> Settings {
        let config = self.service.update_config();
        let action =
            config.is_none_or(|it| it.failure_action != "rollback").then(|| (FAILURE_ACTION, json!("rollback")));
        let ratio = config.filter(|it| it.max_failure_ratio > 0.0);
        action.into_iter().chain(ratio.map(|_| ("deploy.update_config.max_failure_ratio", json!(0)))).collect()
    }

    fn restarts(&self) -> Settings {
        let policy = self.service.restart_policy();
        let condition = (!matches!(policy.condition.as_str(), "" | "any")).then(|| (CONDITION, json!("any")));
        let attempts = (policy.max_attempts > Some(0)).then(|| (MAX_ATTEMPTS, json!(0)));
        condition.into_iter().chain(attempts).collect()
    }

    /// An update delay, during which Swarm sees a failure before it stops the next task.
    fn pause_between_tasks(&self) -> Settings {
        let lacks_delay = self.service.update_config().is_none_or(|config| config.delay == 0);
        let helps = lacks_delay && self.result.hosts_before.len() > 1;
        Vec::from_iter(helps.then(|| ("deploy.update_config.delay", json!("5s"))))
    }

    /// Fixes that add a health check together with `others`.
    fn health_checks(&self, others: &Settings) -> Vec<Fix> {
        let Some(port) = self.service.port.filter(|_| self.service.speaks_http) else { return Vec::new() };
        let source = &self.drill.stack.source;
        let is_disabled = !source.settings(&self.service.name, "healthcheck.disable").is_empty();
        let fix = |program: &str| {
            let test = ("healthcheck.test", json!(format!("{program} http://127.0.0.1:{port}/")));
            let mut settings = vec![test, ("healthcheck.interval", json!("10s")), ("healthcheck.retries", json!(6))];
            settings.extend(is_disabled.then(|| ("healthcheck.disable", json!(false))));
            let manual = Some("the image may need another command or URL".into());
            settings.extend(others.iter().cloned());
            let (summary, condition) = match self.fix(others) {
                Some(other) => (format!("{HEALTH_CHECK}, and {}", other.summary), other.condition),
                None => (HEALTH_CHECK.into(), None),
            };
            Fix { manual, condition, ..Fix::new(source, summary, self.edits(&settings)) }
        };
        vec![fix("curl -f"), fix("wget -q -O /dev/null")]
    }

    /// Why nothing prevents an outage.
    fn downtime(&self) -> &'static str {
        if !self.service.can_replicate() {
            "no safe fix: another copy would not share its state; accept the downtime, or use the application's own \
             replication"
        } else if !self.may_run_twice() {
            "no safe fix: it looks like a service that must run only once; accept the downtime, or declare \
             `x-swarmlab: { may_run_twice: true }` in the service"
        } else if self.reads_local_data() {
            "no safe fix: it must stay on the node that has its files; accept the downtime, or use shared storage"
        } else if self.service.has_host_port() {
            "no safe fix: only one task per node can bind its host port; allow it on another node, or use mode: ingress, \
             which hides client addresses"
        } else {
            "no safe fix was found; if another task lacks room, add a node that satisfies its placement, or else accept \
             the downtime"
        }
    }

    /// An exceeded limit goes away only if every experiment that exceeded it is fixed.
    fn limit(&self, flag: &str, kinds: &[Kind], counts_requests: bool) -> Advice {
        let mut settings = Settings::new();
        for kind in kinds {
            let update = || self.seamless_updates().into_iter().find(|it| !it.is_empty()).unwrap_or_default();
            let needed = match kind {
                Kind::Update | Kind::Change => update(),
                Kind::BrokenUpdate => [update(), self.rollback()].concat(),
                _ => [self.redundancy(), self.restarts()].concat(),
            };
            for setting in needed {
                settings.extend((!settings.contains(&setting)).then_some(setting));
            }
        }
        let cause = match counts_requests {
            _ if !self.may_overlap() => self.downtime(),
            true => "fix its other findings first; requests also fail until the routing mesh drops a lost task",
            false => "fix its other findings first",
        };
        let fallback = format!("{cause}. To accept it, raise {flag} or ignore the finding in x-swarmlab");
        Advice { key: "deploy".into(), ..self.choose("deploy", vec![settings], &fallback) }
    }

    /// What to change so that a Pending task finds a node.
    fn placement(&self) -> Advice {
        if self.result.is_rejected_by(Filter::Resource) {
            let text = "add a node, or lower deploy.resources.reservations if the service needs less";
            Advice::without_fix("deploy.resources.reservations", text)
        } else if self.result.is_rejected_by(Filter::MaxReplicas) {
            let more = self.service.placement().max_replicas + 1;
            // A limit on a service with local data keeps two servers off one data directory.
            let candidates = self.may_overlap().then(|| vec![(PER_NODE, json!(more))]).into_iter().collect();
            self.choose(
                PER_NODE,
                candidates,
                "add a node that satisfies its placement, or accept fewer running replicas",
            )
        } else if self.result.is_rejected_by(Filter::HostPort) {
            let text = "add a node, or publish the port with mode: ingress, which hides client addresses";
            Advice::without_fix("ports", text)
        } else if self.service.stateful {
            Advice::without_fix(
                CONSTRAINTS,
                "check that the node with its data is available and satisfies its constraints",
            )
        } else {
            let text =
                "add another node that satisfies its constraints, or remove those that the service does not need";
            Advice::without_fix(CONSTRAINTS, text)
        }
    }

    /// The new file starts on an empty swarm, so its task has failed on what it met during the change.
    fn failure_in_change(&self) -> Advice {
        let error = self.result.release_error.as_deref().unwrap_or_default();
        if let Some((key, text)) = migration::of_service(self.drill, self.service).and_then(|change| change.hint) {
            return Advice::without_fix(key, &text);
        }
        if self.service.starts_first() && self.service.is_single_writer() {
            return self.choose(ORDER, vec![self.stop_first(ORDER)], "stop the old task before the new one starts");
        }
        let text = if error.contains("host not found") {
            "deploy the service that it names first, and this change once that service runs"
        } else {
            "check what the new task needs when it starts; the old tasks and data are still there, and other services may not be ready"
        };
        Advice::without_fix("", text)
    }

    fn failure_to_start(&self) -> Advice {
        let check = |key, what: &str| {
            let name = &self.service.name;
            Advice::without_fix(
                key,
                &format!("check {what}; if the service works on a real node, add --stand-in {name}"),
            )
        };
        let cause = self.drill.failed.get(&self.service.name).cloned().flatten().unwrap_or_default().to_lowercase();
        match self.result.problem_cause {
            _ if self.result.pending => self.placement(),
            _ if cause.contains(UNUSED_MOUNT) => Advice::without_fix(
                "volumes",
                "if the volume has data, use the tag of the version that wrote it; for a new database, mount it at \
                 /var/lib/postgresql",
            ),
            _ if cause.contains("/run/secrets/") && cause.contains("no such file") => {
                Advice::without_fix("secrets", "list that secret under the service's `secrets`, or correct the path")
            }
            _ if cause.contains("has been removed in v3") => Advice::without_fix(
                "command",
                "replace the options of providers.docker with those of providers.swarm, and remove swarmMode",
            ),
            _ if cause.contains("command traefik error") => {
                Advice::without_fix("command", "correct that option for this version of Traefik")
            }
            _ if self.drill.isolated.contains(&self.service.name) => {
                Advice::without_fix("networks", "attach both services to one network")
            }
            _ if cause.contains("nginx: [emerg]")
                && !cause.contains("read-only file system")
                && !cause.contains("permi") =>
            {
                Advice::without_fix(
                    "",
                    "correct nginx's configuration or where it is mounted; each upstream must be a running service",
                )
            }
            _ if cause.contains("resource temporarily unavailable") => {
                Advice::without_fix("volumes", "run one replica, or give each server its own volume")
            }
            _ if cause.contains("read-only file system") => {
                let mount = "under `volumes`, give it a volume or a mount of `type: tmpfs` where it writes";
                match self.drill.stack.source.settings(&self.service.name, "tmpfs").is_empty() {
                    true => Advice::without_fix("read_only", mount),
                    false => Advice::without_fix("tmpfs", &format!("`docker stack deploy` ignores `tmpfs`; {mount}")),
                }
            }
            None | Some(ErrorCause::Exited { is_unhealthy: true }) => check("healthcheck", "the health check"),
            Some(ErrorCause::Exited { is_unhealthy: false } | ErrorCause::Exec(_)) => {
                check("command", "the command, the required variables and the memory limit")
            }
            Some(ErrorCause::Mount(_)) => Advice::without_fix("volumes", "correct the mount"),
            Some(ErrorCause::Pull(_)) => check("image", "the image name and tag"),
            Some(_) => check("", "what its error names"),
        }
    }
}
