//! An explanation concerns the subject and the period of its question.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root};

const HEAD: &str = "format = 1\nname = 'case'\nduration = '3m'\ncluster = { managers = 1, workers = 2 }
images.bad.exits = { code = 1 }
images.late.exits = { code = 1, after = '15s' }
images.slow = { stop = '8s', start = '3s' }
images.heavy = { cpu = '50ms' }
images.hog = { cpu_idle = 64.0 }
images.calm = { cpu_idle = 0.2 }
images.serial = { answers_after = '200ms', concurrency = 1 }";

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("focus-{name}"));
    sandbox.copy_in(&root().join("tests/cases/focus"), ".");
    sandbox
}

pub(super) fn settings() -> toml::Table {
    include_str!("../../cases/focus/settings.toml").parse().unwrap()
}

fn unwrapped(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// What a failing run prints from its first answer of `why` on.
fn explanation(sandbox: &Sandbox, file: &str) -> String {
    let output = sandbox.run(&format!("run -q {file} --seed 1"), "");
    assert_eq!(output.status, Some(1), "{}{}{}", sandbox.read(file), output.stdout, output.stderr);
    unwrapped(output.stdout.split_once("  why").map_or("", |(_, answer)| answer))
}

fn explain(sandbox: &Sandbox, create: &str, then: &str, expectation: &str) -> String {
    let create = format!("docker network create -d overlay net; docker service create -d --name web {create}");
    let steps = format!("step = [{{ at = '0s', run = {create:?} }}, {{ at = '30s', run = {then:?} }}]");
    sandbox.write("case.toml", &format!("{HEAD}\n{steps}\nexpect = [{{ {expectation} }}]\n"));
    explanation(sandbox, "case.toml")
}

#[test]
fn a_failed_check_leads_with_its_cause() {
    let sandbox = cases("files");
    for (file, cause) in [
        ("dnsrr.toml", "stale"),
        ("grace.toml", "grace period of 10s"),
        ("lookup.toml", "share no network"),
        ("blip.toml", "--dispatcher-heartbeat 2s"),
        ("parallel.toml", "--update-parallelism 4"),
        ("open-port.toml", "db publishes"),
        ("slow-disk.toml", "disk of manager m1"),
        ("slow-registry.toml", "The registry delays pulls"),
        ("flap.toml", "the flapping link between"),
        ("stays-down.toml", "app.1"),
    ] {
        let answer = explanation(&sandbox, file);
        assert!(answer.split("Next:").next().unwrap().contains(cause), "{file}: {answer}");
    }
}

#[test]
fn a_setting_that_swarm_has_obeyed_is_named() {
    let sandbox = Sandbox::empty("focus-settings");
    let mut misses = Vec::new();
    for (cause, case) in settings() {
        let [create, then, check, names] = ["create", "then", "check", "names"].map(|key| case[key].as_str().unwrap());
        let at = case.get("at").map_or("60s", |at| at.as_str().unwrap());
        let answer = explain(&sandbox, create, then, &format!("at = '{at}', check = {check:?}"));
        if !answer.contains(names) {
            misses.push(format!("{cause}: {answer}"));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n\n"));
}

#[test]
fn a_check_on_data_fails_on_the_data_even_while_the_new_server_starts() {
    let sandbox = Sandbox::empty("focus-data");
    let check = r#"from = '25s', always = 'databases("web").all(d, d in before(databases("web")))'"#;
    let drain = "docker node update --availability drain $(docker service ps --format '{{.Node}}' web)";
    for image in [
        "-e MYSQL_ROOT_PASSWORD=a mysql:8",
        "--health-cmd true --health-interval 3s -e MYSQL_ROOT_PASSWORD=a mariadb:11",
    ] {
        let answer = explain(&sandbox, &format!("--mount src=rows,dst=/var/lib/mysql {image}"), drain, check);
        assert!(answer.split("Evidence:").next().unwrap().contains("rows"), "{answer}");
    }
}

#[test]
fn a_neighbour_is_blamed_for_latency_only_if_it_takes_the_cpu() {
    let sandbox = Sandbox::empty("focus-neighbour");
    for (neighbour, is_blamed) in [
        ("--constraint node.hostname==w1 --replicas 8 hog", true),
        ("--constraint node.hostname==w1 calm", false),
        ("--constraint node.hostname==w1 --limit-cpu 0.5 hog", false),
        ("--constraint node.hostname==w2 --replicas 8 hog", false),
    ] {
        let then = format!("docker service create -q --name batch {neighbour}; load http://m1/ rate=2/s for=5s");
        let create = "-p 80:80 --constraint node.hostname==w1 heavy";
        let answer = explain(&sandbox, create, &then, "at = '1m', check = 'requests.latency_max < 0.02'");
        assert_eq!(answer.contains("batch."), is_blamed, "{neighbour}: {answer}");
        assert!(answer.contains("50ms") && !answer.contains("service inspect"), "{answer}");
    }
}

#[test]
fn the_command_for_a_setting_shows_its_value() {
    let sandbox = Sandbox::empty("focus-review");
    for (create, then, at) in [
        ("--restart-delay 47s nginx", "crash web.1", "40s"),
        ("--stop-grace-period 47s slow", "docker service scale -d web=0", "37s"),
    ] {
        let answer = explain(&sandbox, create, then, &format!("at = '{at}', check = 'services[\"web\"].running == 7'"));
        let Some(command) = compiled(r"docker service inspect .*? web").find(&answer) else { panic!("{answer}") };
        let script = format!("docker service create -d --name web {create}\n{}", command.as_str());
        let shown = sandbox.ok("shell --managers 1 --workers 0", &script);
        assert!(shown.lines().any(|line| line == "47s"), "{answer}\n{shown}");
    }
}

#[test]
fn a_crash_that_has_been_repaired_explains_no_later_shortage() {
    let sandbox = Sandbox::empty("focus-repaired");
    let create = "--replicas 2 --replicas-max-per-node 1 nginx";
    let check = r#"at = '70s', check = 'services["web"].live == 4'"#;
    for (delay, is_named) in [("1s", false), ("2m", true)] {
        let then = "crash web.2; wait 20s; docker service scale -d web=4";
        let answer = explain(&sandbox, &format!("--restart-delay {delay} {create}"), then, check);
        assert_eq!(answer.contains("web.2"), is_named, "{answer}");
    }
}

#[test]
fn lost_data_names_a_volume_at_the_wrong_path() {
    let sandbox = Sandbox::empty("focus-wrong-path");
    let check = r#"from = '25s', always = 'databases("web").all(d, d in before(databases("web")))'"#;
    for (image, folder) in
        [("-e POSTGRES_PASSWORD=a postgres:16", "postgresql/data"), ("-e MYSQL_ROOT_PASSWORD=a mysql:8", "mysql")]
    {
        let create = format!("--mount src=rows,dst=/srv/db {image}");
        let answer = explain(&sandbox, &create, "docker service update -d --force web", check);
        assert!(compiled(&format!("rows .* /srv/db.* /var/lib/{folder}.*Next:")).is_match(&answer), "{answer}");
    }
}

#[test]
fn a_check_that_wants_more_replicas_is_not_told_to_scale_back() {
    let check = r#"at = '1m', check = 'services["web"].live == 6'"#;
    let create = "--replicas 2 --replicas-max-per-node 1 nginx";
    let answer = explain(&Sandbox::empty("focus-scale-up"), create, "docker service scale -d web=6", check);
    assert!(answer.contains("per-node") && !answer.contains("scale -d web=2"), "{answer}");
}

#[test]
fn a_second_container_is_explained_at_the_instant_when_it_starts() {
    let check = r#"from = '20s', always = 'truth.containers.filter(c, c.service == "web" && c.running).size() <= 1'"#;
    let then = "partition $(docker service ps --format '{{.Node}}' web)";
    let answer = explain(&Sandbox::empty("focus-twice"), "--constraint node.role==worker nginx", then, check);
    assert!(answer.split("Evidence:").next().unwrap().contains("runs twice"), "{answer}");
}

#[test]
fn a_check_on_files_leads_with_what_keeps_new_tasks_from_starting() {
    let create = "--replicas 3 --replicas-max-per-node 1 --update-order start-first nginx";
    let then = "printf new | docker secret create pw -; docker service update -d --secret-add pw web";
    let check = r#"at = '1m', check = 'truth.containers.all(c, "/run/secrets/pw" in c.files)'"#;
    let answer = explain(&Sandbox::empty("focus-files-stuck"), create, then, check);
    assert!(answer.split("Evidence:").next().unwrap().contains("start-first"), "{answer}");
}

#[test]
fn a_spec_whose_edit_is_forgotten_is_not_called_unchanged() {
    let sandbox = Sandbox::empty("focus-forgotten");
    let check = "at = '2m', check = 'services[\"web\"].ports.size() == 0'";
    let others = "for i in $(seq 70); do docker node update --label-add n=$i w1; done";
    let edited = format!("docker service update -d --publish-add 80:80 web; {others}");
    assert!(explain(&sandbox, "-p 80:80 nginx", others, check).contains("it was created"));
    assert!(!explain(&sandbox, "nginx", &edited, check).contains("it was created"));
}

#[test]
fn an_unexplained_check_gets_no_verdict_and_no_other_fault() {
    let sandbox = Sandbox::empty("focus-unexplained");
    assert_eq!(explain(&sandbox, "nginx", "true", "at = '1m', check = 'networks.size() == 9'"), "");
    let other = "docker service create -d --name other bad";
    assert_eq!(explain(&sandbox, "nginx", other, r#"at = '1m', check = 'services["web"].name == "x"'"#), "");
}

#[test]
fn an_event_before_the_period_is_no_answer() {
    let then = "docker node update --availability drain w1; wait 2m; docker service update -d --force web";
    let check = r#"from = '1m', always = 'tasks.filter(t, t.service == "web").size() == 4'"#;
    let answer = explain(&Sandbox::empty("focus-period"), "--replicas 3 nginx", then, check);
    assert!(answer.contains("--force") && !answer.contains("drain"), "{answer}");
}

#[test]
fn a_lookup_of_an_alias_names_the_networks_that_have_it() {
    let sandbox = Sandbox::empty("focus-alias");
    for networks in ["name=back,alias=db", "name=back,alias=db --network front"] {
        let script = format!(
            "for name in front back; do docker network create -d overlay $name; done
docker service create -q --name store --network {networks} nginx; docker service create -q --name app --network front nginx
docker exec $(docker ps -qf name=app) curl db; why request"
        );
        let answer = unwrapped(&sandbox.run("shell --managers 1 --workers 0", &script).stdout);
        assert!(answer.contains("(db: back; client: front)"), "{answer}");
    }
}

#[test]
fn the_answers_in_a_lab_are_true() {
    let sandbox = cases("labs");
    for (arguments, pattern) in [
        ("pending-after-rollback.lab", "does not retry"),
        ("demoted.lab", "w1 was demoted.*3 of 3 managers reachable"),
        ("--managers 1 --workers 2 open-times.lab", "refused.*`why request 1`"),
        ("--managers 1 --workers 2 hostname-bind.lab", "^m1 m1$"),
        ("--managers 1 --workers 2 to-host-mode.lab", "Services: serving.*address already in use"),
    ] {
        let output = unwrapped(&sandbox.run(&format!("shell --pace instant {arguments}"), "").stdout);
        assert!(compiled(pattern).is_match(&output), "{arguments}: {output}");
    }
}
