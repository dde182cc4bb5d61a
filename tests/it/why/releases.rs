//! Bad releases with every order and failure action: the field `release` against what runs, and the advice of `why`.

use super::pattern::find;
use super::repairs::command_of;
use crate::support::{root, sample};
use swarmlab::Lab;
use swarmlab::internals::observe::{View, WorldView};

/// The flags of the new image, the memory that the release reserves, and the causes of which `why` must name one.
const KINDS: [(&str, &str, &[&str]); 7] = [
    ("exits=3 after=2s", "0", &["cause_exit", "cause_exit_with_log"]),
    ("exits=3 after=1ms", "0", &["cause_exit", "cause_exit_with_log"]),
    ("exits=0 after=1s", "0", &["cause_command_finished", "cause_finishes_and_restarts", "cause_exits_at_once"]),
    ("missing", "0", &["cause_no_such_tag", "cause_no_such_image"]),
    ("lacks=serve", "0", &["cause_no_program"]),
    ("never_healthy", "0", &["cause_unhealthy", "cause_unhealthy_output"]),
    ("pull=1s", "900G", &["cause_pending_too_large"]),
];
const ORDERS: [&str; 2] = ["stop-first", "start-first"];
const OLD: &str = "shop/web:1";
const NEW: &str = "shop/web:2";

#[derive(Clone, Copy, Debug)]
struct Case {
    kind: usize,
    order: &'static str,
    rollback_order: &'static str,
    action: &'static str,
    has_check: bool,
    /// Without a number, the service is global.
    replicas: Option<u64>,
    is_stack: bool,
}

fn cases() -> Vec<Case> {
    let mut cases = Vec::new();
    for number in 0..KINDS.len() * 2 * 2 * 3 * 2 * 2 * 2 {
        let mut rest = number;
        let [kind, order, rollback_order, action, check, mode, command] =
            [KINDS.len(), 2, 2, 3, 2, 2, 2].map(|count| {
                let digit = rest % count;
                rest /= count;
                digit
            });
        cases.push(Case {
            kind,
            order: ORDERS[order],
            rollback_order: ORDERS[rollback_order],
            action: ["pause", "rollback", "continue"][action],
            has_check: check == 1,
            replicas: (mode == 0).then_some(1 + number as u64 % 3),
            is_stack: command == 1,
        });
    }
    cases
}

impl Case {
    /// Without a health check, an unhealthy image is a good release.
    fn is_bad(self) -> bool {
        self.has_check || KINDS[self.kind].0 != "never_healthy"
    }

    fn stack(self, image: &str, memory: &str) -> String {
        let Self { order, rollback_order, action, .. } = self;
        let mode = self.replicas.map_or("mode: global".to_owned(), |replicas| format!("replicas: {replicas}"));
        let check = if self.has_check { "healthcheck: { test: /app/check, interval: 3s }" } else { "" };
        format!(
            "services:\n  web:\n    image: {image}\n    entrypoint: serve\n    {check}\n    deploy:\n      {mode}
      resources: {{ reservations: {{ memory: '{memory}' }} }}
      update_config: {{ order: {order}, failure_action: {action} }}
      rollback_config: {{ order: {rollback_order} }}\n"
        )
    }

    /// A lab four minutes after the release.
    fn released(self, seed: u64) -> Lab {
        let (flags, memory, _) = KINDS[self.kind];
        let mut lab = Lab::with_seed(1, 1, seed);
        lab.put_file("old.yml", &self.stack(OLD, "0"));
        lab.put_file("new.yml", &self.stack(NEW, memory));
        lab.run(&format!("image {NEW} {flags}; docker stack deploy -c old.yml s")).unwrap();
        lab.check(r#"services["s_web"].release == "under_way""#).unwrap();
        lab.eventually(r#"services["s_web"].release == "arrived""#, "1m").unwrap();
        assert_eq!(running(&lab), vec![OLD; self.desired()], "{self:?}");
        let update = format!("docker service update -d --image {NEW} --reserve-memory {memory} s_web");
        lab.run(if self.is_stack { "docker stack deploy -c new.yml s" } else { &update }).unwrap();
        lab.check(r#"services["s_web"].release == "under_way""#).unwrap();
        lab.run("wait 4m").unwrap();
        lab
    }

    fn desired(self) -> usize {
        self.replicas.unwrap_or(2) as usize
    }
}

/// The image of each container that runs.
fn running(lab: &Lab) -> Vec<String> {
    let containers = WorldView(lab.session().world()).containers();
    containers.iter().filter(|it| it.running).map(|it| it.image.split('@').next().unwrap().to_owned()).collect()
}

fn inspect(lab: &mut Lab, template: &str) -> String {
    lab.run(&format!("docker service inspect -f '{template}' s_web")).unwrap()
}

fn check_state(case: Case, lab: &mut Lab) -> &'static str {
    let states = ["arrived", "under_way", "paused", "rolled_back"];
    let state = states.into_iter().find(|it| lab.check(&format!(r#"services["s_web"].release == "{it}""#)).is_ok());
    let state = state.expect("the field has one of its values");
    let has_new_spec = inspect(lab, "{{.Spec.TaskTemplate.ContainerSpec.Image}}").starts_with(NEW);
    let is_paused = inspect(lab, "{{.UpdateStatus.State}}") == "paused\n";
    let images = running(lab);
    let tasks = WorldView(lab.session().world()).tasks().unwrap();
    let new_has_run =
        lab.check(&format!(r#"truth.containers.exists(c, c.image_name == "{NEW}" && c.state != "created")"#));
    let has_old_task = tasks.iter().any(|task| task.image.starts_with(OLD) && &*task.desired == "running");
    assert_eq!(state == "rolled_back", !has_new_spec, "{case:?}");
    assert_eq!(state == "paused", is_paused, "{case:?}");
    match state {
        "rolled_back" => assert_eq!(images, vec![OLD; case.desired()], "{case:?}"),
        "arrived" => assert!(new_has_run.is_ok() && !has_old_task, "{case:?}: {images:?}"),
        _ => assert!(case.is_bad(), "{case:?}: {state}"),
    }
    state
}

fn check_advice(case: Case, lab: &mut Lab) {
    let answer = lab.session().diagnose("").unwrap();
    let is_named = answer.facts().iter().any(|fact| KINDS[case.kind].2.iter().any(|cause| find(fact, cause).is_some()));
    let text = answer.to_string();
    assert!(is_named, "{case:?}\n{text}\n{:?}", answer.facts());
    lab.run(&format!("{}; wait 2m", command_of(&text))).unwrap();
    assert_eq!(running(lab), vec![OLD; case.desired()], "{case:?}\n{text}");
    lab.check(r#"services["s_web"].release in ["arrived", "rolled_back"]"#).unwrap();
}

#[test]
#[ignore = "slow"]
fn the_release_agrees_with_what_runs_and_why_restores_the_service() {
    let mut seen = std::collections::BTreeSet::new();
    for (seed, case) in sample((1..).zip(cases()), 23) {
        let mut lab = case.released(seed);
        seen.insert(check_state(case, &mut lab));
        if case.is_bad() {
            check_advice(case, &mut lab);
        }
    }
    assert_eq!(seen.len(), 4, "{seen:?}");
}

fn case_lines(name: &str) -> Vec<String> {
    let script = std::fs::read_to_string(root().join("tests/cases/missed-releases").join(name)).unwrap();
    script.lines().map(str::to_owned).collect()
}

#[test]
fn a_paused_start_first_update_gets_its_error_and_a_rollback() {
    let mut lab = Lab::new(1, 2);
    lab.run(&case_lines("start-first.lab")[..4].join("\n")).unwrap();
    for question in ["why", "why web"] {
        let answer = lab.run(question).unwrap();
        assert!(answer.contains("code 1"), "{answer}");
        assert_eq!(command_of(&answer).trim(), "docker service rollback -d web", "{answer}");
    }
}

#[test]
#[ignore = "slow"]
fn failed_requests_in_a_rollback_are_explained_by_its_own_order() {
    let mut lab = Lab::new(1, 2);
    let lines = case_lines("rollback.lab");
    for round in [&lines[..3], &lines[5..8]] {
        lab.run(&round.join("\n")).ok();
        let answer = lab.run("why web").unwrap();
        assert!(command_of(&answer).contains("--rollback-order start-first") && !answer.contains("gone"), "{answer}");
    }
    let failed = lab.session().world().requests().failed;
    lab.run(&lines[10..].join("\n")).unwrap();
    assert_eq!(lab.session().world().requests().failed, failed);
}

#[test]
fn a_rollback_that_its_own_order_deadlocks_is_explained_and_repaired() {
    let mut lab = Lab::new(1, 0);
    let port = "-p mode=host,published=80,target=80";
    lab.run(&format!("docker service create -q --name web {port} --rollback-order start-first nginx:1.25")).unwrap();
    lab.run("docker service update -q --image nginx:1.26 web; docker service rollback -d web; wait 1m").unwrap();
    lab.check(r#"services["web"].release == "under_way""#).unwrap();
    let answer = lab.run("why web").unwrap();
    assert!(answer.contains("--rollback-order start-first"), "{answer}");
    lab.run(command_of(&answer)).unwrap();
    lab.eventually(r#"services["web"].release == "arrived" && services["web"].live == 1"#, "1m").unwrap();
}

#[test]
fn a_release_stays_arrived_when_its_tasks_fail_later() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker service create -q --name web --constraint node.role==worker nginx:1.25").unwrap();
    for change in ["update -q --image nginx:1.26", "rollback -q", "update -q --label-add a=b"] {
        lab.run(&format!("docker service {change} web; wait 10s; kill w1; wait 1m")).unwrap();
        lab.check(r#"services["web"].live == 0 && services.all(s, s.release == "arrived")"#).unwrap();
        lab.run("boot w1; wait 1m").unwrap();
    }
}
