//! Images, registries and health checks.

use super::harness::*;
use super::pattern::*;

#[test]
fn failed_pull_is_not_retried() {
    snapshot(
        "registry",
        1,
        1,
        "registry down
         docker service create -d --name late redis:7; wait 20s
         registry up; wait 20s
         docker service update -d --force late; wait 20s",
        &[
            ("late.1 --at 10s", &[fact!(pull_registry_unreachable, node = "m1"), also(fault("registry down"))]),
            (
                "late.1 --at 30s",
                &[fact!(pull_not_retried, node = "m1", service = "late").of(fact!(
                    by_command_at,
                    command = "registry up",
                    time = "20.0*"
                ))],
            ),
            ("late --at 30s", &[fact!(task_note, task = "late.1").of(fact!(pull_not_retried, node = "m1"))]),
            (
                "late.1",
                &[
                    fact!(task_status, task = "late.1", state = "Running"),
                    because(command("m1", "docker service update -d --force late")),
                ],
            ),
        ],
    );
}

#[test]
fn slow_pull_names_the_image_fault() {
    snapshot(
        "slow_image",
        1,
        1,
        "image big:1 pull=5m; docker service create -d --name big big:1; wait 6m",
        &[
            (
                "big.1 --at 30s",
                &[fact!(pulling, node = "m1", image = "big:1", since = "0.2*"), also(fault("image big:1 pull=5m"))],
            ),
            ("big --at 30s", &[fact!(task_note, task = "big.1").of(fact!(pulling, node = "m1"))]),
            ("big.1", &[fact!(slow_prepare, duration = "5m0s"), also(fault("image big:1 pull=5m"))]),
        ],
    );
}

#[test]
fn crash_is_blamed_on_the_image_at_container_creation() {
    let create = "docker service create --name web --detach nginx; wait 8s";
    let setup = format!("image nginx exits=1 after=2s; {create}");
    let after_repair =
        WhyHarness::swarm(0, 3, 3).explain(&format!("{setup}; image nginx exits=never; wait 20s; why web"));
    let repaired = until(repair("image nginx exits=never"));
    after_repair.assert_in_order(&[also(fault("image nginx exits=1 after=2s")), repaired]);
    after_repair.assert(&[!fact!(also_fault).of(fact!(repair))]);
    let second_fault = WhyHarness::swarm(0, 3, 3).explain(&format!("{setup}; image nginx exits=2; wait 40s; why web"));
    second_fault.assert_in_order(&[
        fact!(container_exited, code = "1"),
        fault("image nginx exits=1 after=2s"),
        fault("image nginx exits=2"),
    ]);
    // An unrelated image setting is not blamed.
    let unrelated = WhyHarness::swarm(0, 3, 3)
        .explain(&format!("image nginx exits=1 after=2s; image nginx memory=90MB; {create}; why web"));
    unrelated.assert_in_order(&[fault("image nginx exits=1 after=2s")]);
    unrelated.assert(&[!mentions("memory=90MB")]);
}

#[test]
fn pull_starts_during_the_restart_delay() {
    check_in(
        1,
        2,
        "registry slow=15s; docker service create -d --no-resolve-image --name web --constraint node.role==worker nginx
         kill w1; wait 20s; why web.1",
        &[fact!(pulling, node = "w2", image = "nginx:latest", since = "10.601s")],
    );
}

#[test]
fn slow_start_is_distinguished_from_slow_pull() {
    let create = "docker service create -d --name s swarmlab/slow-start";
    let image = fact!(built_in_image, image = "swarmlab/slow-start").of(fact!(image_slow));
    check(
        &format!("{create}; wait 10s; why s.1"),
        &[fact!(task_became, state = "Starting").of(fact!(task_on, name = "s.1", node = "m1")), image.clone()],
    );
    check(
        &format!("{create}; wait 30s; why s.1"),
        &[fact!(slow_start, duration = "19s"), image, !fact!(slow_prepare).or(fact!(slow_prepare_and_start))],
    );
}

#[test]
fn health_check_names_the_missing_page() {
    let script = "docker service create -d --name web --health-cmd 'curl -f http://localhost/PAGE' --health-interval 3s --health-retries 1 nginx; wait 30s; why web";
    check(
        &script.replace("PAGE", "nosuch"),
        &[
            fact!(service_status, service = "web", running = "0", desired = "1"),
            fact!(health_page_missing, image = "nginx:latest", page = "/nosuch"),
        ],
    );
    check(&script.replace("PAGE", ""), &[fact!(service_status, service = "web", running = "1", desired = "1")]);
}

#[test]
fn pull_and_start_times_exclude_other_delays() {
    check_in(
        1,
        2,
        "registry slow=15s; docker service create -d --no-resolve-image --name web --constraint node.role==worker nginx
         kill w1; wait 90s; why web.1",
        &[fact!(slow_prepare, duration = "1m2s"), also(fault("registry slow=15s"))],
    );
    check_in(
        1,
        1,
        "image big:1 pull=40s; docker service create -d --name b big:1; wait 20s
         image big:1 pull=1s; image big:1 start=30s; wait 60s; why b.1",
        &[
            fact!(slow_prepare_and_start, prepare = "40s", start = "27s"),
            fault("image big:1 pull=40s"),
            fault("image big:1 start=30s"),
            !fact!(until).of(fact!(repair)),
        ],
    );
}

#[test]
fn built_in_behaviour_can_be_repaired() {
    check(
        "docker service create --name web --detach swarmlab/exits-at-once; wait 20s
         image swarmlab/exits-at-once exits=never; wait 20s; why web.1",
        &[
            fact!(built_in_image, image = "swarmlab/exits-at-once").of(fact!(image_exits)),
            until(repair("image swarmlab/exits-at-once exits=never")),
        ],
    );
}

#[test]
fn image_can_be_unreachable_from_one_node() {
    check(
        "image app:1 reachable_from=w1
         docker service create -d --name app --replicas 3 app:1; wait 1m
         why app.1",
        &[fact!(pull_image_unreachable, node = "m1", image = "app:1"), !fact!(pull_not_retried)],
    );
    check(
        "image app:1 reachable_from=none
         docker service create -d --name app app:1; wait 20s
         why app.1",
        &[fact!(pull_image_unreachable, node = "m1", image = "app:1"), also(fault("image app:1 reachable_from=none"))],
    );
}

#[test]
fn slow_pull_is_blamed_on_faults_before_it_began() {
    let (image, create) = ("image big:1 pull=60s", "docker service create -d --name b big:1");
    let blamed = |injected: &str| also(fault(injected));
    check_in(
        1,
        1,
        &format!("{image}; {create}; wait 20s; registry slow=20s; wait 60s; why b.1"),
        &[fact!(slow_prepare, duration = "1m0s"), blamed(image), !mentions("registry slow")],
    );
    check_in(
        1,
        1,
        &format!("registry slow=1s; {image}; {create}; wait 30s; why b.1"),
        &[blamed(image), !mentions("registry slow")],
    );
    check_in(
        1,
        1,
        &format!("registry slow=5s; {image}; {create}; wait 90s; why b.1"),
        &[fact!(slow_prepare, duration = "1m20s"), blamed(image), blamed("registry slow=5s")],
    );
    // A second task on the same node waits for the pull of the first.
    check_in(
        1,
        0,
        &format!("{image}; {create}; wait 20s; registry slow=20s; docker service scale -d b=2; wait 60s; why b.2"),
        &[fact!(slow_prepare, duration = "40s"), blamed(image), !mentions("registry slow")],
    );
}

#[test]
fn failing_health_command_is_not_blamed_on_the_image() {
    check(
        "docker service create -d --name web --replicas 2 nginx; wait 10s
         docker service update -d --health-cmd false --health-interval 2s --health-retries 2 web; wait 30s
         why web",
        &[fact!(health_check_always_fails, test = "false"), !fact!(built_in_image)],
    );
}

#[test]
fn failures_name_the_image_or_registry_fault() {
    snapshot_at_end(
        "image",
        1,
        2,
        "docker service create -d --name web nginx; wait 10s\n\
         image gone:1 missing\n\
         image bad:1 exits=3 after=1s\n\
         docker service create -d --name gone gone:1\n\
         docker service create -d --name bad --restart-max-attempts 1 bad:1\n\
         wait 40s",
        &[
            ("gone.1", fault("image gone:1 missing").typed_on("m1")),
            ("gone", fault("image gone:1 missing").typed_on("m1")),
            ("bad.1", fault("image bad:1 exits=3 after=1s").typed_on("m1")),
        ],
    );
    snapshot_at_end(
        "registry_down",
        1,
        2,
        "registry down\ndocker service create -d --name late redis:7\nwait 20s\nregistry up\nwait 20s",
        &[("late.1", fault("registry down").typed_on("m1")), ("late", fault("registry down"))],
    );
}

#[test]
fn slow_pull_names_the_registry_fault() {
    snapshot_at_end(
        "registry_slow",
        1,
        2,
        "registry slow=5m\ndocker service create -d --name late redis:7\nwait 30s",
        &[("late.1", fault("registry slow=5m").typed_on("m1"))],
    );
}
