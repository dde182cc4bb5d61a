//! A student sees what a failed trial did, and an instructor gets each trial's result.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root, sample};
use serde_json::{Value, json};

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("trials-{name}"));
    sandbox.copy_in(&root().join("tests/cases/trials"), ".");
    sandbox
}

/// Deploys a file in the challenge of lesson 21, and returns what `lines` print afterwards.
fn deploy(sandbox: &Sandbox, file: &str, lines: &str) -> String {
    let start = sandbox.read("21-start.txt");
    let script =
        format!("{start}put {file} as shop.yml\ndocker stack deploy -c shop.yml shop\nwait 3m\necho ====\n{lines}\n");
    let output = sandbox.run("learn 21 --student s1 --record s1.rec", &script);
    let (_, end) = output.stdout.split_once("====").expect(&output.stderr);
    Vec::from_iter(end.split_whitespace()).join(" ")
}

fn graded(sandbox: &Sandbox, arguments: &str) -> Value {
    let output = sandbox.run(&format!("grade {arguments} --json -"), "");
    output.stdout.parse::<Value>().expect(&output.stderr)["grades"][0].take()
}

#[test]
#[ignore = "slow"]
fn a_failed_trial_names_its_commands_and_the_tasks_that_suffered() {
    let weak = [
        ("app-on-failure.yml", vec!["kill w1; wait 5m; boot w1", "0/3", "restart policy", "health check"]),
        ("db-on-failure.yml", vec!["stop $w", "shop_db.1 (complete)"]),
        ("one-per-node.yml", vec!["forces a race", "max replicas per node"]),
        ("path-as-password.yml", vec!["DB_PASSWORD_FILE"]),
        ("wrong-health-port.yml", vec!["rolled back", "shop/app:2.0", "curl: (7)"]),
    ];
    for (file, facts) in weak {
        let screen = deploy(&cases(file), file, &String::from_iter((1..=9).map(|it| format!("goal\ntrial {it}\n"))));
        assert!(facts.iter().all(|fact| screen.contains(fact)), "{file}: {screen}");
    }
}

#[test]
#[ignore = "slow"]
fn a_recovered_outage_of_the_database_is_not_blamed_on_an_update() {
    let screen = deploy(&cases("recovered"), "sound.yml", "\n\nwait 30s\nboot w1\nwait 90s\nwhy");
    assert!(screen.contains("The data is intact"), "{screen}");
    assert!(!screen.contains("no rollback") && !screen.contains("Fix the check"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn another_way_to_the_goal_gets_no_complaint() {
    for file in ["15.2-valid-from-file.txt", "15.3-valid-two-updates.txt"] {
        let sandbox = cases(file);
        let screen = sandbox.ok("learn 15 --student s1", &sandbox.read(file));
        assert!(!screen.contains("this step needs") && !screen.contains("lacks"), "{screen}");
    }
}

fn hand_in(name: &str, from: &str, to: &str, lines: &str) -> (Sandbox, String) {
    let sandbox = Sandbox::empty(&format!("assignment-{name}"));
    sandbox.copy_in(&root().join("examples/assignment"), ".");
    sandbox.edit("solution.yml", from, to);
    let script =
        format!("\nput solution.yml as a.yml\ndocker stack deploy -c a.yml notes\nwait 1m\necho > a.yml\n{lines}");
    let screen = sandbox.run("learn notes --student s1 --record s1.rec", &script).stdout;
    (sandbox, screen)
}

#[test]
#[ignore = "slow"]
fn the_example_assignment_reports_the_deployed_file_and_each_trial() {
    let changes = [
        ("services:", "# <b>\nservices:", json!(4), None),
        ("replicas: 3", "replicas: 1", json!(3), Some(1)),
        ("node.hostname == w3", "", json!(3), Some(2)),
        ("      placement:", "      restart_policy: { condition: on-failure }\n      placement:", json!(3), Some(3)),
        ("rollback", "pause", json!(3), Some(4)),
        ("services:", "service:", Value::Null, None),
        ("    ports:", "    command: python -m http.server 3000\n    ports:", Value::Null, None),
        ("node.hostname == w3", "node.labels.disk == ssd", Value::Null, None),
    ];
    for (index, (from, to, passed, failed)) in changes.into_iter().enumerate() {
        let (sandbox, screen) = hand_in(&index.to_string(), from, to, "");
        let grade = graded(&sandbox, "s1.rec --report report");
        let trials = &grade["trials"][0];
        assert_eq!((&trials["passed"], grade["state"] == "passed"), (&passed, passed == 4), "{to}: {screen}");
        let first_failure = trials["results"].as_array().unwrap().iter().find(|row| row["passed"] == false);
        assert_eq!(first_failure.and_then(|row| row["number"].as_u64()), failed);
        assert_eq!(trials["files"][0]["content"], sandbox.read("solution.yml"));
        assert_eq!(trials["obstacles"].to_string().contains("no suitable node"), to.contains("ssd"), "{trials}");
        let page = sandbox.read("report/student-s1-notes.html");
        assert!(page.contains("POSTGRES_PASSWORD: example") && !page.contains("# <b>"));
    }
}

#[test]
#[ignore = "slow"]
fn looking_at_a_trial_or_asking_for_a_withheld_solution_leaves_no_trace() {
    let lines = "trial 2\ntrial 4\ndocker service ls\nkill w1\nundo\nfork\nseek 0s\nwhy\nexit\nsolution\ntrial\n";
    let (looking, screen) = hand_in("looking", "rollback", "pause", lines);
    let (other, _) = hand_in("not-looking", "rollback", "pause", "");
    assert!(screen.lines().any(|line| line.contains("replicated") && line.contains("school/notes:2")), "{screen}");
    assert_eq!(looking.read("s1.rec"), other.read("s1.rec"));
    other.ok("check lessons", "");
}

#[test]
#[ignore = "slow"]
fn a_service_that_only_an_earlier_file_had_does_not_count() {
    let web = "{ image: 'school/notes:1', ports: ['8080:3000'], deploy: { replicas: 3, update_config: { failure_action: rollback } } }";
    let lines = format!(
        "echo \"services: {{ web: {web}, dbadmin: {{ image: nginx }} }}\" | docker stack deploy -c - notes\nwait 2m\n"
    );
    let (sandbox, _) = hand_in("leftover", "rollback", "pause", &lines);
    let grade = graded(&sandbox, "s1.rec");
    assert!(grade["state"] == "open" && grade["trials"][0]["superseded"] == true, "{grade}");
    assert_eq!(grade["trials"][0]["files"][0]["name"], "a.yml", "the trials must not run on the later file");
}

#[test]
#[ignore = "slow"]
fn why_traces_a_fault_of_a_trial_without_replaying_the_students_lab() {
    let (_, screen) = hand_in("events", "node.hostname == w3", "", "trial 2\necho ====\nwhy notes_db.1 --events\n");
    assert!(screen.split_once("====").unwrap().1.contains("kill w"), "{screen}");
}

/// The solution of lesson 21 with one key deleted, changed or added.
fn mutations() -> Vec<String> {
    let lesson = std::fs::read_to_string(root().join("lessons/21-production-stack/lesson.toml")).unwrap();
    let solution = lesson.split("EOF").nth(1).unwrap().trim_start_matches(['\'', '\n']);
    let solution = solution.replace("external: true", "file: pw.txt");
    let lines = Vec::from_iter(solution.lines());
    let depths = Vec::from_iter(lines.iter().map(|line| line.len() - line.trim_start().len()));
    let mut files = vec![solution.clone()];
    for start in 0..lines.len() {
        let end = (start + 1..lines.len()).find(|next| depths[*next] <= depths[start]).unwrap_or(lines.len());
        files.push([&lines[..start], &lines[end..]].concat().join("\n"));
    }
    let changes = [
        ("replicas: 3", "replicas: 1|replicas: 2|replicas: 6|mode: global"),
        ("8080:80", "8080:8080|80:80"),
        ("curl -f localhost", "exit 0|curl localhost|curl -f localhost:8000"),
        ("interval: 5s", "interval: 1s|interval: 1m"),
        ("start_period: 15s", "start_period: 1s|start_period: 2m"),
        ("start-first", "stop-first"),
        ("rollback", "pause|continue|rollback\n        parallelism: 0|rollback\n        max_failure_ratio: 1"),
        ("postgres:16", "postgres:17|postgres:18"),
        ("data:/var", "/var|/tmp:/var"),
        ("postgresql/data", "postgresql|mysql|postgresql/data:ro"),
        ("node.hostname == w1", "node.hostname == w3|node.hostname != w1|node.role == worker|node.role == manager"),
        (
            "      placement:",
            "      replicas: 2\n      placement:|      update_config: { order: start-first }\n      placement:",
        ),
        ("\n  data:", "\n  data: { driver_opts: { type: tmpfs, device: tmpfs } }"),
        (
            "deploy:",
            "deploy:\n      restart_policy: { condition: on-failure }|deploy:\n      restart_policy: { condition: none }",
        ),
        (
            "deploy:",
            "deploy:\n      restart_policy: { max_attempts: 1 }|deploy:\n      restart_policy: { max_attempts: 3 }",
        ),
    ];
    for (old, alternatives) in changes {
        for (at, _) in solution.match_indices(old) {
            files.extend(
                alternatives.split('|').map(|new| [&solution[..at], new, &solution[at + old.len()..]].concat()),
            );
        }
    }
    files
}

#[test]
#[ignore = "slow"]
fn every_failed_trial_opens_at_its_harm_and_why_names_who_suffered() {
    let mut mistakes = Vec::new();
    let mut opened = 0;
    let questions = String::from_iter((2..=9).map(|it| format!("trial {it}\nwhy\n")));
    for (index, file) in sample(mutations().into_iter().enumerate().rev(), 29) {
        let sandbox = cases(&format!("harm-{index}"));
        sandbox.write("stack.yml", &file);
        sandbox.edit("21-start.txt", "echo tiger", "docker stack rm shop; wait 30s; echo lion");
        let screen = deploy(&sandbox, "stack.yml", &questions);
        let pattern = compiled(r"Trial (\d): (.*?)returns to your lab\. (.*?)(Evidence:|In a challenge)");
        for found in pattern.captures_iter(&screen) {
            let (account, cause) = (&found[2], &found[3]);
            println!("file {index}, trial {}: {cause}", &found[1]);
            let expected = match &found[1] {
                "2" if account.contains("`proxy`") => "shop_proxy",
                "3" | "6" | "7" => "shop_db",
                "4" | "5" => "shop_",
                _ => "shop_app",
            };
            // Only the answer to a question without a subject starts with the verdicts.
            if !cause.contains(expected) || cause.starts_with("Services:") {
                mistakes.push(format!("file {index}: {}", &found[0]));
            }
            opened += 1;
        }
    }
    assert!(mistakes.is_empty() && opened > 0, "{}", mistakes.join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn a_trial_traces_its_own_failure_and_not_an_earlier_loss() {
    let sandbox = cases("period");
    let solution = mutations().swap_remove(0);
    sandbox.write(
        "weak.yml",
        &solution.replace("test: curl -f localhost", "test: [NONE]").replace("data:/var/lib/postgresql", "data:"),
    );
    let lines = "trial 8\nwhy\nwhy request\nssh w1 docker volume ls\necho @@\ntrial 3\nwhy";
    let screen = deploy(&sandbox, "weak.yml", lines);
    let (release, loss) = screen.split_once("@@").unwrap();
    assert_eq!(release.matches("got traffic before").count(), 2, "{release}");
    assert!(release.contains("shop_data") && !release.contains("database") && !release.contains("forces"), "{release}");
    assert!(loss.contains("shop_db") && !loss.contains("w2"), "{loss}");
}

/// The task allows an outage while the database's node is away, and asks only `app` to survive a bad release.
fn is_forbidden(kind: &str, outcome: &Value) -> bool {
    let effect = outcome["effect"].as_str().unwrap();
    let culprit = outcome["cause"].as_str().or(outcome["service"].as_str()).unwrap();
    let is_allowed = match kind {
        "node-loss" | "drain" => culprit == "db",
        "broken-update" => culprit != "app",
        _ => false,
    };
    effect.starts_with("data-") || (["stays-down", "keeps-failing", "does-not-start"].contains(&effect) && !is_allowed)
}

#[test]
#[ignore = "slow"]
fn the_final_lesson_passes_no_file_in_which_the_drill_finds_forbidden_harm() {
    let mut mistakes = Vec::new();
    for (index, file) in sample(mutations().into_iter().enumerate(), 100) {
        let sandbox = cases(&format!("mutation-{index}"));
        sandbox.write("stack.yml", &file);
        sandbox.edit("21-start.txt", "echo tiger", "docker stack rm shop; wait 30s; echo lion");
        let has_passed = deploy(&sandbox, "stack.yml", "goal").contains("passed every test");
        println!("file {index}: {}", if has_passed { "passed" } else { "failed" });
        assert!(has_passed || index > 0);
        if !has_passed {
            continue;
        }
        sandbox.write("pw.txt", "lion");
        sandbox.copy_in(&root().join("lessons/21-production-stack/proxy.conf"), "proxy.conf");
        sandbox.copy_in(&root().join("tests/cases/drill-results/cluster.toml"), "cluster.toml");
        let output = sandbox.run("drill stack.yml --cluster cluster.toml --seeds 1..1 --json -", "");
        let report: Value = output.stdout.parse().expect(&output.stderr);
        for (kind, outcomes) in report["results"].as_object().unwrap() {
            let forbidden = outcomes.as_array().unwrap().iter().filter(|outcome| is_forbidden(kind, outcome));
            mistakes.extend(forbidden.map(|outcome| format!("file {index}, {kind}: {outcome}")));
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn the_image_command_delays_the_first_connection_of_a_pulled_or_built_image() {
    for build in ["true", "echo FROM nginx > Dockerfile; docker build -q -t app:1 ."] {
        let request = "curl -so /dev/null localhost; echo status $?";
        let script = format!(
            "{build}; image app:1 listens_after=30s; docker run -d -p 80:80 app:1; wait 20s; {request}; wait 20s; {request}"
        );
        let output = Sandbox::empty("trials-listens-after").ok("shell", &script);
        let served = output.lines().filter_map(|line| line.strip_prefix("status ")).map(|status| status == "0");
        assert_eq!(Vec::from_iter(served), [false, true], "{output}");
    }
}
