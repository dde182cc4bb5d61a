//! Progress output of attached commands, in a pipe and on a terminal. cli.md §6.

use crate::docker::testing::{NOW, RunResult, SECOND, cluster, nodes, run_in, run_with, serve, services, tasks, words};
use crate::docker::{Action, Client, Environment, Input};
use crate::swarm::api::{
    Answer, JobStatus, ObjectVersion, Request, Response, Service, ServiceMode, Task, UpdateStatus,
};
use std::sync::Arc;

const VERIFY: &str = "Waiting {} seconds to verify that tasks are stable...";

/// The expected countdown lines, five per second.
fn verify(seconds: std::ops::RangeInclusive<u64>) -> String {
    let line = |n: u64| format!("verify: {}\n", VERIFY.replace("{}", &n.to_string()));
    seconds.rev().map(|n| line(n).repeat(5)).collect()
}

fn service(change: impl FnOnce(&mut Service)) -> Answer {
    let mut web = services().into_iter().find(|service| service.spec.name == "web").expect("web");
    change(&mut web);
    Ok(Response::Service(Arc::new(web)))
}

fn task(slot: u64, state: &str) -> Task {
    let mut task = tasks().pop().expect("a task");
    task.id = format!("task{slot}{state}");
    task.slot = slot;
    task.status.state = state.into();
    task
}

/// Stub daemon that returns the next task states on each poll, repeating the last.
fn ticks<'a>(states: &'a [&'a [&'a str]], status: Option<UpdateStatus>) -> impl FnMut(&Request, i64) -> Answer + 'a {
    let mut tick = 0;
    move |request, _| match request {
        Request::ServiceInspect { .. } => service(|service| service.update_status = status.clone()),
        Request::TaskList(filters) => {
            assert_eq!(filters.get("_up-to-date"), ["true"]);
            let current = states[tick.min(states.len() - 1)];
            tick += 1;
            Ok(Response::Tasks(Arc::new(current.iter().zip(1..).map(|(state, slot)| task(slot, state)).collect())))
        }
        other => cluster(other),
    }
}

fn status(state: &str, message: &str) -> Option<UpdateStatus> {
    Some(UpdateStatus { state: state.into(), message: message.into(), ..UpdateStatus::default() })
}

const START: [&[&str]; 3] =
    [&["new", "new", "new"], &["running", "starting", "starting"], &["running", "running", "running"]];

#[test]
fn in_a_pipe_create_prints_every_tick() {
    let result = run_with("service create --name web nginx", ticks(&START, None));
    let expected = format!(
        "qh8oh4a2z50v5cbvu0icl51j0
overall progress: 0 out of 3 tasks
1/3:  
2/3:  
3/3:  
overall progress: 0 out of 3 tasks
overall progress: 1 out of 3 tasks
overall progress: 3 out of 3 tasks
{}verify: Service qh8oh4a2z50v5cbvu0icl51j0 converged
",
        verify(1..=5)
    );
    assert_eq!(result.all(), (expected.as_str(), "", Some(0)));
    assert_eq!(result.elapsed, 5 * SECOND + 400_000_000);
}

#[test]
fn quiet_waits_without_output() {
    let result = run_with("service create -q nginx", ticks(&START, None));
    assert_eq!(result.all(), ("qh8oh4a2z50v5cbvu0icl51j0\n", "", Some(0)));
    assert_eq!(result.elapsed, 5 * SECOND + 400_000_000);
}

#[test]
fn a_manual_rollback() {
    let all = [&["running", "ready", "running"][..], &["running", "running", "running"]];
    let result =
        run_with("service rollback web", ticks(&all, status("rollback_started", "manually requested rollback")));
    let expected = format!(
        "web
rollback: manually requested rollback
overall progress: rolling back update: 0 out of 3 tasks
1/3:  
2/3:  
3/3:  
overall progress: rolling back update: 2 out of 3 tasks
overall progress: rolling back update: 3 out of 3 tasks
{}verify: Service web converged
",
        verify(1..=5)
    );
    assert_eq!(result.all(), (expected.as_str(), "", Some(0)));
}

#[test]
fn a_paused_update_is_an_error() {
    let text = "update paused due to failure or early termination of task mk79wectmtv8nl045r7114xgq";
    let result = run_with("service update --force web", ticks(&START, status("paused", text)));
    assert_eq!(result.all(), ("web\n", format!("service update paused: {text}\n").as_str(), Some(1)));
    let result = run_with("service scale web=3", ticks(&START, status("rollback_paused", text)));
    assert_eq!(result.stderr, format!("web: service rollback paused: {text}\n"));
}

#[test]
fn task_failure_restarts_verification() {
    let states: [&[&str]; 4] = [&["running"; 3], &["running"; 3], &["running", "starting", "running"], &["running"; 3]];
    let result = run_with("service update web", ticks(&states, None));
    assert!(result.stdout.contains("verify: Waiting 5 seconds to verify that tasks are stable...\noverall progress: 2 out of 3 tasks\nverify: Detected task failure\noverall progress: 3 out of 3 tasks\n"), "{}", result.stdout);
    assert!(result.stdout.ends_with("verify: Service web converged\n"));
}

#[test]
fn zero_or_many_replicas_have_no_bars() {
    let stdout_for = |replicas: u64| {
        run_with("service scale web=1", move |request, _| match request {
            Request::ServiceInspect { .. } => {
                service(|service| service.spec.mode = ServiceMode::Replicated { replicas: Some(replicas) })
            }
            Request::TaskList(_) => {
                Ok(Response::Tasks(Arc::new((1..=replicas).map(|slot| task(slot, "running")).collect())))
            }
            other => cluster(other),
        })
        .stdout
    };
    assert!(stdout_for(0).starts_with(
        "web scaled to 1\noverall progress: 0 out of 0 tasks\noverall progress: 0 out of 0 tasks\nverify: Waiting 5"
    ));
    assert!(stdout_for(21).starts_with(
        "web scaled to 1\noverall progress: 0 out of 21 tasks\noverall progress: 21 out of 21 tasks\nverify: Waiting 5"
    ));
}

#[test]
fn task_errors_are_shown_truncated() {
    let error = "failed to resolve reference \"docker.io/diamol/nope:1.0\": failed to do request: Head \"https://x\"";
    let mut rounds = 0;
    let result = run_with("service create nginx", |request, _| match request {
        Request::TaskList(_) => {
            rounds += 1;
            let mut only_task = task(1, if rounds > 2 { "running" } else { "preparing" });
            if rounds < 3 {
                only_task.status.err = error.into();
            }
            Ok(Response::Tasks(Arc::new(vec![only_task])))
        }
        Request::ServiceInspect { .. } => {
            service(|service| service.spec.mode = ServiceMode::Replicated { replicas: Some(1) })
        }
        other => cluster(other),
    });
    let line = "1/1: failed to resolve reference \"docker.io/diamol/nope:1.0\": failed to do requ…\n";
    assert_eq!(result.stdout.matches(line).count(), 2, "{}", result.stdout);
}

#[test]
fn global_services_count_nodes() {
    let mut rounds = 0;
    let result = run_with("service create --mode global nginx", |request, _| match request {
        Request::TaskList(_) => {
            rounds += 1;
            let task_on = |node: &crate::swarm::api::Node| {
                let mut task = task(0, if rounds > 2 { "running" } else { "new" });
                task.node_id.clone_from(&node.id);
                task
            };
            let tasks = if rounds == 1 { vec![] } else { nodes().iter().map(task_on).collect() };
            Ok(Response::Tasks(Arc::new(tasks)))
        }
        Request::ServiceInspect { .. } => service(|service| service.spec.mode = ServiceMode::Global {}),
        other => cluster(other),
    });
    assert!(result.stdout.starts_with(
        "qh8oh4a2z50v5cbvu0icl51j0
overall progress: waiting for new tasks
overall progress: 0 out of 3 tasks
overall progress: 0 out of 3 tasks
overall progress: 3 out of 3 tasks
verify: Waiting 5 seconds"
    ));
}

fn on_terminal(line: &str, daemon: impl FnMut(&Request, i64) -> Answer) -> RunResult {
    let environment = Environment { terminal_width: Some(130), ..Environment::default() };
    run_in(&words(line), environment, daemon)
}

/// Parses updates in the recorded format: `[\n] ESC[dA ESC[2K \r TEXT " " [BAR] \r ESC[dB`.
fn updates(bytes: &str) -> Vec<(bool, usize, String)> {
    let mut found = Vec::new();
    let mut rest = bytes;
    while !rest.is_empty() {
        let first = rest.starts_with('\n');
        rest = rest.strip_prefix('\n').unwrap_or(rest);
        rest = rest.strip_prefix("\x1b[").expect("a sequence");
        let (distance, after) = rest.split_once('A').expect("up");
        let distance: usize = distance.parse().expect("a number");
        let after = after.strip_prefix("\x1b[2K\r").expect("erased");
        let (text, after) = after.split_once('\r').expect("a text");
        rest = after.strip_prefix(&format!("\x1b[{distance}B")).expect("down as far as up");
        found.push((first, distance, text.to_owned()));
    }
    found
}

#[test]
fn terminal_shows_one_line_per_id() {
    let result = on_terminal("service create --name web nginx", ticks(&START, None));
    let bytes = result.stdout.strip_prefix("qh8oh4a2z50v5cbvu0icl51j0\n").expect("the id first");
    let updates = updates(bytes);
    let mut lines: Vec<String> = Vec::new();
    for (first, distance, text) in updates {
        if first {
            lines.push(String::new());
        }
        let line = lines.len() - distance;
        lines[line] = text;
    }
    let bar = "running   [==================================================>] ";
    assert_eq!(
        lines,
        [
            "overall progress: 3 out of 3 tasks ".to_owned(),
            format!("1/3: {bar}"),
            format!("2/3: {bar}"),
            format!("3/3: {bar}"),
            "verify: Service qh8oh4a2z50v5cbvu0icl51j0 converged ".to_owned(),
        ]
    );
}

fn interrupted(states: &[&[&str]], ticks_before: usize) -> (String, Option<i32>) {
    let mut daemon = ticks(states, None);
    let environment = Environment { terminal_width: Some(130), ..Environment::default() };
    let (mut client, mut effects) = Client::spawn(&words("service create nginx"), None, environment, NOW);
    let mut timers = 0;
    while timers < ticks_before {
        effects = match effects.last().expect("something to do") {
            Action::Call { request, call } => serve(&mut client, *request, call, NOW, |body| daemon(body, NOW)),
            Action::Timer { .. } => {
                timers += 1;
                client.handle(if timers == ticks_before { Input::Interrupt } else { Input::Timer }, NOW)
            }
            other => panic!("too early: {other:?}"),
        };
    }
    assert!(client.is_done());
    assert!(client.handle(Input::Timer, NOW).is_empty());
    let mut text = String::new();
    let mut status = None;
    for effect in effects {
        match effect {
            Action::Stdout(out) => text.push_str(&out),
            Action::Exit(code) => status = Some(code),
            other => panic!("{other:?}"),
        }
    }
    (text, status)
}

#[test]
fn ctrl_c_continues_in_background() {
    assert_eq!(
        interrupted(&START[..1], 3),
        (
            "Operation continuing in background.\nUse `docker service ps qh8oh4a2z50v5cbvu0icl51j0` to check progress.\n"
                .to_owned(),
            Some(0)
        )
    );
    assert_eq!(interrupted(&START, 5), (String::new(), Some(0)));
}

#[test]
fn ctrl_c_during_a_request_exits_130() {
    let (mut client, _) = Client::spawn(&words("service ls"), None, Environment::default(), NOW);
    assert!(matches!(client.clone().handle(Input::Interrupt, NOW)[..], [Action::Exit(130)]));
    assert!(client.handle(Input::Timer, NOW).is_empty());
}

/// Stub daemon with a job in iteration 2. Each poll's tasks are given as `(iteration, slot or node, state)`.
fn job<'a>(mode: ServiceMode, ticks: &'a [&'a [(u64, u64, &'a str)]]) -> impl FnMut(&Request, i64) -> Answer + 'a {
    let mut tick = 0;
    move |request, _| match request {
        Request::ServiceInspect { .. } => service(|service| {
            service.spec.mode = mode.clone();
            service.job_status = Some(JobStatus { job_iteration: ObjectVersion { index: 2 }, ..JobStatus::default() });
        }),
        Request::TaskList(_) => {
            let current = ticks[tick.min(ticks.len() - 1)];
            tick += 1;
            let task = |&(index, slot, state): &(u64, u64, &str)| {
                let mut task = task(slot, state);
                task.node_id = nodes()[slot as usize % 3].id.clone();
                task.job_iteration = Some(ObjectVersion { index });
                task
            };
            Ok(Response::Tasks(Arc::new(current.iter().map(task).collect())))
        }
        other => cluster(other),
    }
}

#[test]
fn a_job_counts_the_tasks_of_its_iteration_only() {
    let mode = ServiceMode::ReplicatedJob { max_concurrent: Some(10), total_completions: Some(2) };
    let old = [(0, 0, "complete"), (0, 1, "complete")];
    let begun = [old[0], old[1], (2, 0, "new")];
    let half = [old[0], old[1], (2, 0, "complete"), (2, 1, "pending")];
    let done = [old[0], old[1], (2, 0, "complete"), (2, 1, "complete")];
    let result = run_with("service rollback web", job(mode, &[&old, &begun, &half, &done]));
    let expected = "web
active tasks:  0 out of  2 tasks
1/2:  
2/2:  
active tasks:  0 out of  2 tasks
active tasks:  1 out of  2 tasks
active tasks:  1 out of  1 tasks
active tasks:  0 out of  0 tasks
job complete
";
    assert_eq!(result.all(), (expected, "", Some(0)));
}

#[test]
fn global_job_waits_for_the_nodes_of_the_first_poll() {
    let ticks: [&[_]; 4] = [
        &[],
        &[(2, 0, "running"), (2, 1, "new")],
        &[(2, 0, "complete"), (2, 1, "running"), (2, 2, "running")],
        &[(2, 0, "complete"), (2, 1, "complete"), (2, 2, "running")],
    ];
    let result = run_with("service rollback web", job(ServiceMode::GlobalJob {}, &ticks));
    assert_eq!(result.all(), ("web\njob progress: waiting for tasks\njob complete\n", "", Some(0)));
    // Docker quirk: with only tasks of older iterations, the job expects none.
    let result = run_with("service rollback web", job(ServiceMode::GlobalJob {}, &[&[(0, 0, "complete")]]));
    let nothing = "job progress: 0 out of 0 complete\n".repeat(2);
    assert_eq!(result.all(), (format!("web\n{nothing}job complete\n").as_str(), "", Some(0)));
}
