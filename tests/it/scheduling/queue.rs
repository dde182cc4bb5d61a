//! Queue orders, against queueing theory and at the prompt.

use crate::support::sandbox::Sandbox;
use serde::Deserialize;
use swarmlab::Lab;

/// A row of `--tasks`.
#[derive(Debug, Deserialize)]
struct Job {
    service: String,
    arrival: f64,
    assigned: f64,
    end: f64,
    cpus: f64,
    memory_mib: f64,
}

/// A scenario with one node of 4 CPUs and 4 GiB.
fn scenario(name: &str, workloads: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    let cluster = "cluster.host = [{ name = 'm1', role = 'manager', cpus = 4, memory = '4g' }]";
    sandbox.write("s.toml", &format!("format = 1\nname = 'q'\nduration = '200h'\n{cluster}\n{workloads}"));
    sandbox
}

/// The jobs of a run, in order of arrival.
fn run(sandbox: &Sandbox, arguments: &str) -> Vec<Job> {
    sandbox.ok(&format!("run -q s.toml --tasks t.csv {arguments}"), "");
    let table = sandbox.read("t.csv");
    let mut jobs: Vec<Job> = csv::Reader::from_reader(table.as_bytes()).deserialize().map(Result::unwrap).collect();
    jobs.sort_by(|a, b| a.arrival.total_cmp(&b.arrival));
    jobs
}

/// Arrivals per second in each of the two classes.
const RATE: f64 = 1.0 / 120.0;

/// Two Poisson streams of jobs that each need the whole node. By name, the urgent ones would go last.
fn one_slot(name: &str, hours: u32) -> Sandbox {
    let common = format!("kind = 'job', cpus = 4, every = 'exponential(120s)', lifetime = '30s', until = '{hours}h'");
    let urgent = format!("{{ name = 'urgent', flags = ['--label=priority=1'], {common} }}");
    scenario(name, &format!("workload = [{{ name = 'batch', {common} }}, {urgent}]"))
}

fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let values: Vec<_> = values.collect();
    values.iter().sum::<f64>() / values.len() as f64
}

#[test]
#[ignore = "slow"]
fn one_slot_serves_each_job_when_the_textbook_queue_does() {
    let sandbox = one_slot("queue-textbook", 2);
    for (order, ties) in [("first-come", "shuffled"), ("priority", "natural")] {
        let mut jobs = run(&sandbox, &format!("--set policy.queue={order} --set ties={ties}"));
        assert!(jobs.iter().filter(|job| job.assigned - job.arrival > 30.0).count() > 3);
        let mut free_at: f64 = 0.0;
        while !jobs.is_empty() {
            let start = jobs.iter().map(|job| job.assigned).fold(f64::INFINITY, f64::min);
            let delay = start - free_at.max(jobs[0].arrival);
            assert!((0.0..0.5).contains(&delay), "{order}: the slot was idle for {delay} s before {start}");
            let goes_first =
                |job: &Job| order == "priority" && job.service.starts_with("urgent") && job.arrival < start;
            let next = jobs.remove(jobs.iter().position(goes_first).unwrap_or(0));
            assert!(next.assigned.total_cmp(&start).is_eq(), "{order}: {next:?}");
            free_at = next.end;
        }
    }
}

/// The Pollaczek-Khinchine formula, and Cobham's for non-pre-emptive priorities. Sampling error falls well below 5 %
/// only with the 36,000 jobs of a full run. An ordinary run has a 25th of them, and so five times the error.
#[test]
#[ignore = "slow"]
fn mean_waits_agree_with_the_formulas() {
    let (seeds, hours, tolerance) = if crate::support::full_run() { (6, 100, 0.05) } else { (1, 24, 0.25) };
    let sandbox = one_slot("queue-formulas", hours);
    for order in ["first-come", "priority"] {
        let jobs: Vec<_> =
            (1..=seeds).flat_map(|seed| run(&sandbox, &format!("--seed {seed} --set policy.queue={order}"))).collect();
        // A job holds the slot while it is scheduled and started, too.
        let latency = jobs.iter().map(|job| job.assigned - job.arrival).fold(f64::INFINITY, f64::min);
        let service_times = || jobs.iter().map(|job| job.end - job.assigned + latency);
        let class_load = RATE * mean(service_times());
        let residual = RATE * mean(service_times().map(|time| time * time));
        let first_come = residual / (1.0 - 2.0 * class_load);
        let expected = match order {
            "priority" => [residual / (1.0 - class_load), first_come / (1.0 - class_load)],
            _ => [first_come; 2],
        };
        for (class, expected) in ["urgent", "batch"].into_iter().zip(expected) {
            let of_class = jobs.iter().filter(|job| job.service.starts_with(class));
            let measured = mean(of_class.map(|job| job.assigned - job.arrival - latency));
            println!("{order}, {class}: measured {measured:.2} s, formula {expected:.2} s");
            assert!((measured / expected - 1.0).abs() < tolerance, "{order}, {class}");
        }
    }
}

const VARIED: &str = "[[workload]]\nname = 'j'\nkind = 'job'\ncount = 60\nevery = '1s'\ncpus = 'uniform(0.1, 3)'
memory = 'uniform(100m, 3000m)'\nlifetime = 'uniform(5s, 60s)'";

#[test]
#[ignore = "slow"]
fn no_job_waits_while_it_fits() {
    let sandbox = scenario("queue-varied", VARIED);
    for setting in ["ties=natural", "ties=shuffled", "policy.queue=shortest-first"] {
        let jobs = run(&sandbox, &format!("--set {setting}"));
        assert_eq!(jobs.len(), 60);
        for now in jobs.iter().map(|job| job.end) {
            // The scheduler has two seconds to react.
            let holders = || jobs.iter().filter(|job| job.assigned <= now + 2.0 && job.end > now);
            let cpus = 4.0 - holders().map(|job| job.cpus).sum::<f64>();
            let memory = 4096.0 - holders().map(|job| job.memory_mib).sum::<f64>();
            for job in jobs.iter().filter(|job| job.arrival < now && job.assigned > now + 2.0) {
                assert!(job.cpus > cpus || job.memory_mib > memory, "{setting}: {job:?} fits at {now}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn compare_takes_built_in_orders_and_files() {
    let sandbox = scenario("queue-compare", &VARIED.replace("count = 60", "count = 20"));
    sandbox.write("short.cel", "// Shortest first\ntask.lifetime\n");
    let policies = "--policy swarm+first-come --policy swarm+shortest-first --policy swarm+queue=short.cel";
    let report = sandbox.ok(&format!("compare s.toml --seeds 1..2 --json - {policies}"), "");
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    let wait = |index: usize| report["metrics"]["pending_seconds"][index]["value"]["mean"].as_f64().unwrap();
    assert!(wait(1) < wait(0));
    assert!(wait(1).total_cmp(&wait(2)).is_eq());
    for policy in ["priority", "swarm+priority+first-come", "swarm+queue=fifo", "swarm+queue=missing.cel"] {
        assert_eq!(sandbox.run(&format!("compare s.toml --policy {policy}"), "").status, Some(2), "{policy}");
    }
    for order in ["fifo", "node.cpu", "task.service", "task.lifetme"] {
        assert_eq!(sandbox.run(&format!("run s.toml --set policy.queue={order}"), "").status, Some(2), "{order}");
    }
}

/// The service `holder` fills the node m1, and four others wait for it.
fn backlog(managers: usize) -> Lab {
    let mut lab = Lab::new(managers, 0);
    for service in ["holder", "old", "brief -l lifetime=5s", "urgent -l priority=2", "alpha -l priority=high"] {
        let flags = "--reserve-cpu 3 --constraint node.hostname==m1";
        lab.run(&format!("docker service create -d {flags} --name {service} nginx; wait 2s")).unwrap();
    }
    lab
}

fn assert_next(lab: &mut Lab, service: &str) {
    lab.run("docker service rm holder; wait 20s").unwrap();
    lab.check(&format!(r#"tasks.exists(t, t.service == "{service}" && t.state == "running")"#)).unwrap();
}

#[test]
fn a_new_order_applies_to_the_tasks_that_already_wait() {
    for (order, next) in [
        ("first-come", "old"),
        ("shortest-first", "brief"),
        ("priority", "urgent"),
        ("priority; queue off", "alpha"),
        ("own = [has(task.labels.priority) ? 1.0 : 0.0, -task.arrival]", "brief"),
    ] {
        let mut lab = backlog(1);
        lab.run(&format!("queue {order}")).unwrap();
        assert_next(&mut lab, next);
        assert_eq!(lab.warnings().iter().any(|warning| warning.contains("\"high\"")), order == "priority");
    }
}

#[test]
fn a_new_leader_keeps_the_order() {
    let mut lab = backlog(3);
    lab.run("queue first-come; kill m2; kill m3; wait 60s; boot m2; boot m3; wait 90s").unwrap();
    assert_next(&mut lab, "old");
}

#[test]
fn why_gives_the_position_and_names_only_later_arrivals_as_overtakers() {
    let mut lab = backlog(1);
    lab.run("queue priority").unwrap();
    assert_next(&mut lab, "urgent");
    let mut why = |subject: &str| {
        let text = lab.run(&format!("why {subject}")).unwrap();
        Vec::from_iter(text.split_whitespace()).join(" ")
    };
    for subject in ["old", "old.1"] {
        let text = why(subject);
        assert!(text.contains("1 of 3") && text.contains("overtook it: urgent"), "{text}");
    }
    let text = why("alpha");
    assert!(text.contains("3 of 3") && text.contains("\"high\"") && !text.contains("overtook"), "{text}");
}

#[test]
fn a_removed_service_without_reservations_overtook_nobody() {
    let mut lab = backlog(1);
    lab.run("docker service create -d --name free nginx; wait 10s; docker service rm free; wait 10s").unwrap();
    let text = lab.run("why old").unwrap();
    assert!(!text.contains("overtook"), "{text}");
}

#[test]
fn a_script_keeps_its_own_function_of_this_name() {
    let mut lab = Lab::new(1, 0);
    lab.run("queue priority").unwrap();
    assert!(lab.run("queue").unwrap().contains("priority"));
    assert!(lab.run("queue fifo").is_err());
    assert_eq!(lab.run("queue() { n=$1; echo job $n; }\nqueue a").unwrap(), "job a\n");
}

#[test]
fn why_shows_which_job_made_room_for_one_that_waited() {
    let mut lab = Lab::new(1, 0);
    let create = "docker service create -d --mode replicated-job --reserve-cpu 3 --name";
    lab.run(&format!("{create} early alpine sleep 30; {create} late alpine sleep 50; wait 40s")).unwrap();
    let text = lab.run("why late").unwrap();
    assert!(text.contains("insufficient resources"), "{text}");
    assert!(text.lines().any(|line| line.contains("early.") && line.contains("completed")), "{text}");
}

/// The start of each job in a plain queue of 8 CPUs, in which wide jobs go first and the first job blocks the others.
/// `jobs` are in order of arrival. The scheduler acts `latency` after an arrival or an end.
fn blocking_starts(jobs: &[Job], latency: f64) -> Vec<f64> {
    let mut starts = vec![f64::INFINITY; jobs.len()];
    let end = |starts: &[f64], index: usize| starts[index] + jobs[index].end - jobs[index].assigned + latency;
    let mut now = 0.0;
    while starts.iter().any(|start| start.is_infinite()) {
        let running = (0..jobs.len()).filter(|index| starts[*index] <= now && end(&starts, *index) > now);
        let free = 8.0 - running.map(|index| jobs[index].cpus).sum::<f64>();
        let waiting =
            (0..jobs.len()).filter(|index| starts[*index].is_infinite() && jobs[*index].arrival + latency <= now);
        match waiting.min_by_key(|index| !jobs[*index].service.starts_with("wide")) {
            Some(head) if jobs[head].cpus <= free => starts[head] = now,
            _ => {
                let events = (0..jobs.len()).flat_map(|index| [jobs[index].arrival + latency, end(&starts, index)]);
                now = events.filter(|time| *time > now).fold(f64::INFINITY, f64::min);
            }
        }
    }
    starts
}

#[test]
#[ignore = "slow"]
fn blocking_waits_agree_with_a_plain_queue() {
    let sandbox = Sandbox::empty("queue-blocking");
    sandbox.copy_in(&crate::support::root().join("tests/cases/scheduling/wide-and-narrow.toml"), "s.toml");
    let smaller = "--set workload.narrow.count=40 --set workload.narrow.every=exponential(6s) \
        --set workload.wide.count=3 --set workload.wide.every=100s";
    let (seeds, size) = if crate::support::full_run() { (5, "") } else { (1, smaller) };
    for seed in 1..=seeds {
        let settings = format!("--seed {seed} --set policy.queue=priority {size}");
        let jobs = run(&sandbox, &format!("{settings} --set policy.blocking=true"));
        let latency = jobs.iter().map(|job| job.assigned - job.arrival).fold(f64::INFINITY, f64::min);
        let largest_error = |jobs: &[Job]| {
            let errors =
                jobs.iter().zip(blocking_starts(jobs, latency)).map(|(job, start)| (job.assigned - start).abs());
            errors.fold(0.0, f64::max)
        };
        assert!(largest_error(&jobs) < 1.0, "seed {seed}: {} s", largest_error(&jobs));
        // The calculation tells the two kinds of order apart.
        assert!(largest_error(&run(&sandbox, &settings)) > 10.0, "seed {seed}");
    }
}

#[test]
fn blocked_tasks_start_when_their_obstacle_goes() {
    for release in [
        "docker service rm huge",
        "docker service scale -d huge=0",
        "docker service update -d --reserve-cpu 1 huge",
        "docker service update -d --force --label-add priority=-1 huge",
        "queue priority",
        "queue off",
        "queue smallest blocking = task.cpu",
    ] {
        let mut lab = Lab::new(1, 0);
        lab.run("queue priority blocking; docker service create -d --name huge --reserve-cpu 64 nginx; wait 1s")
            .unwrap();
        // The steady-state invariants are checked after two quiet minutes.
        lab.run("docker service create -d --name small --replicas 2 nginx; wait 5m").unwrap();
        lab.check(r#"services["small"].running == 0"#).unwrap();
        lab.run(&format!("{release}; wait 20s")).unwrap();
        lab.check(r#"services["small"].running == 2"#).unwrap_or_else(|error| panic!("{release}: {error}"));
    }
}

#[test]
fn a_new_leader_keeps_blocking_and_only_an_order_can_block() {
    let mut lab = backlog(3);
    lab.run("queue first-come blocking; docker service create -d --name small nginx; wait 2s").unwrap();
    lab.run("kill m2; kill m3; wait 60s; boot m2; boot m3; wait 90s").unwrap();
    assert_next(&mut lab, "old");
    lab.check(r#"services["small"].running == 0"#).unwrap();
    assert!(lab.run("queue off blocking").is_err());
    assert_eq!(scenario("queue-no-order", VARIED).run("run s.toml --set policy.blocking=true", "").status, Some(2));
}
