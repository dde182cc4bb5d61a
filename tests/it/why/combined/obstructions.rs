//! Sound releases that their own settings or earlier tasks block.
//!
//! `SWARMLAB_WHY_OBSTRUCTIONS=FIRST..LAST` sets the seeds.

use super::{pick, repair, seeds_of, states};
use crate::support::{full_run, root};
use swarmlab::Lab;
use swarmlab::internals::engine::Seed;
use swarmlab::internals::observe::why::Explanation;

fn why(lab: &Lab, subject: &str) -> Explanation {
    lab.session().diagnose(subject).unwrap()
}

fn lab_of(name: &str, managers: usize, workers: usize) -> Lab {
    let script = std::fs::read_to_string(root().join("tests/cases/obstructed").join(name)).unwrap();
    let mut lab = Lab::with_seed(managers, workers, 0);
    lab.run(script.split("\nwhy").next().unwrap()).unwrap();
    lab
}

/// Asks the hosts, and not `why`.
fn count_of(lab: &mut Lab, hosts: &[String], image: &str) -> usize {
    let lists = hosts.iter().map(|host| lab.run(&format!("ssh {host} docker ps --format '{{{{.Image}}}}'")).unwrap());
    lists.map(|list| list.lines().filter(|line| *line == image).count()).sum()
}

#[test]
#[ignore = "slow"]
fn one_answer_brings_a_blocked_release_to_every_replica() {
    let usual = Vec::from_iter(0..if full_run() { 48 } else { 8 });
    let (mut blocked, seeds) = (0, seeds_of("SWARMLAB_WHY_OBSTRUCTIONS", usual));
    for &seed in &seeds {
        let random = &mut Seed(seed).stream("obstructions", &0u8);
        let (managers, workers) = (pick(random, &[1, 3]), pick(random, &[1, 2]));
        let mut hosts = Vec::from_iter((1..=managers).map(|number| format!("m{number}")));
        hosts.extend((1..=workers).map(|number| format!("w{number}")));
        let mut lab = Lab::with_seed(managers, workers, seed);
        // A dead worker leaves as little room as a smaller cluster does.
        let dead = if workers == 2 && pick(random, &[false, true]) { hosts.pop() } else { None };
        if let Some(host) = &dead {
            lab.run(&format!("kill {host}; wait 1m")).unwrap();
        }
        let replicas = format!("--replicas {}", hosts.len());
        let mode = pick(random, &[&*replicas, "--mode global"]);
        let memory: u64 = lab.run("docker info --format '{{.MemTotal}}'").unwrap().trim().parse().unwrap();
        let (settings, change) = match seed % 4 {
            0 => (format!("{mode} --update-order start-first -p mode=host,published=80,target=80"), ""),
            1 => (format!("{mode} --update-order start-first --reserve-memory {}", memory / 3 * 2), ""),
            2 => (format!("{replicas} --update-order start-first --replicas-max-per-node 1"), ""),
            _ => (format!("{mode} -p 8080:80"), "--publish-rm 80 --publish-add mode=host,published=8080,target=80"),
        };
        let parallelism = pick(random, &[1, 2]);
        let script = format!(
            "docker service create -d --name web --update-parallelism {parallelism} {settings} nginx:1.26; wait 1m
             docker service update -d --image nginx:1.27 {change} web; wait 2m"
        );
        lab.run(&script).unwrap();
        if count_of(&mut lab, &hosts, "nginx:1.27") == hosts.len() {
            continue;
        }
        blocked += 1;
        let answer = why(&lab, pick(random, &["", "web"]));
        let context = format!("seed {seed}:\n{script}\n{answer}");
        let line = repair(&answer).expect(&context);
        lab.run(&format!("{line}; wait 3m")).expect(&context);
        // The return of the dead worker also makes room, and a global service then runs there too.
        let replicas = hosts.len();
        hosts.extend(dead.filter(|host| line.contains(&format!("boot {host}"))));
        let wanted = if mode == "--mode global" { hosts.len() } else { replicas };
        let counts = ["nginx:1.26", "nginx:1.27"].map(|image| count_of(&mut lab, &hosts, image));
        assert_eq!(counts, [0, wanted], "{context}");
        let previous = lab.run("docker service inspect -f '{{.PreviousSpec.TaskTemplate.ContainerSpec.Image}}' web");
        let is_way_back_lost = previous.unwrap().starts_with("nginx:1.27");
        assert_eq!(states(&answer, &["next_way_back_lost"]), is_way_back_lost, "{context}");
    }
    println!("{blocked} of {} releases were blocked", seeds.len());
    assert!(blocked * 4 >= seeds.len() * 3, "only {blocked} releases were blocked");
}

#[test]
fn a_start_first_release_is_finished_unless_its_spec_fails() {
    let answer = why(&lab_of("start-first.lab", 1, 0), "");
    assert!(repair(&answer).unwrap().contains("--update-order stop-first"), "{answer}");

    let mut broken = Lab::with_seed(1, 0, 0);
    let script = "image app:2 exits=1 after=1s
        docker service create -q --name web --update-order start-first -p mode=host,published=80,target=80 app:1
        docker service update -d --image app:2 web; wait 2m";
    broken.run(script).unwrap();
    for subject in ["", "web"] {
        let answer = why(&broken, subject);
        assert!(repair(&answer).unwrap().contains("rollback"), "{answer}");
    }
}

#[test]
fn a_stack_gets_the_key_of_its_file() {
    let mut lab = Lab::with_seed(1, 0, 0);
    let deploy = |image: &str| {
        let service = "deploy: {update_config: {order: start-first}, placement: {max_replicas_per_node: 1}}";
        format!(
            "echo 'services: {{web: {{image: \"{image}\", {service}}}}}' | docker stack deploy -d -c - shop; wait 1m"
        )
    };
    lab.run(&format!("{}; {}", deploy("nginx:1.26"), deploy("nginx:1.27"))).unwrap();
    let answer = why(&lab, "");
    assert!(answer.to_string().contains("deploy.update_config.order"), "{answer}");
}

#[test]
fn one_off_tasks_continue_but_a_server_that_exits_is_rolled_back() {
    let one_off = lab_of("one-off.lab", 3, 3);
    for subject in ["", "backup"] {
        let answer = why(&one_off, subject);
        assert!(repair(&answer).unwrap().contains("--update-failure-action continue"), "{answer}");
    }
    for replicas in [1, 3] {
        let mut server = Lab::with_seed(1, 2, 0);
        let script = format!(
            "image app:2 exits=0 after=1s
             docker service create -q --name web --replicas {replicas} --restart-condition on-failure -p 80:80 app:1
             docker service update -d --image app:2 web; wait 1m"
        );
        server.run(&script).unwrap();
        let answer = why(&server, "");
        assert!(repair(&answer).unwrap().contains("rollback"), "{answer}");
    }
}

#[test]
fn a_port_that_moves_to_host_mode_keeps_the_change() {
    let mut lab = lab_of("host-mode.lab", 1, 2);
    let answer = why(&lab, "web");
    assert!(states(&answer, &["cause_mesh_holds_port"]) && !states(&answer, &["cause_host_mode_port"]), "{answer}");
    lab.run(&format!("{}; wait 1m", repair(&answer).unwrap())).unwrap();
    for host in ["m1", "w1", "w2"] {
        assert!(lab.run(&format!("ssh {host} docker ps --format '{{{{.Ports}}}}'")).unwrap().contains(":8080->80"));
    }
}
