//! The end of a report agrees with its verdict, and names the cause of a failure.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root, sample};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

const WEB: &str = r#"
format = 1
name = "web"
duration = "50s"
cluster = { managers = 3, workers = 2 }
step = [
  { at = "0s", run = "docker service create -d --name web --replicas 5 -p 80:80 nginx" },
  { at = "10s", run = "kill w1" },
]
"#;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("last-screen-{name}"));
    sandbox.copy_in(&root().join("tests/cases/last-screen"), ".");
    sandbox
}

/// The last paragraph of a report, on one line.
fn closing(text: &str) -> String {
    let (_, paragraph) = text.rsplit_once("\n\n").unwrap();
    assert!(paragraph.lines().count() <= 12, "{paragraph}");
    Vec::from_iter(paragraph.split_whitespace()).join(" ")
}

fn meets(value: f64, operator: &str, bound: f64) -> bool {
    let order = value.total_cmp(&bound);
    match operator {
        "==" => order.is_eq(),
        "!=" => order.is_ne(),
        "<" => order.is_lt(),
        "<=" => order.is_le(),
        ">" => order.is_gt(),
        _ => order.is_ge(),
    }
}

/// For each number in the passed rows of a sweep's table, whether it meets the bound beside it.
fn shown_margins(text: &str) -> Vec<bool> {
    let cells = compiled(r"  (-?[0-9.]+) +(==|!=|<=|>=|<|>) (-?[0-9.]+)");
    let mut has_passed = false;
    let mut margins = Vec::new();
    for line in text.lines().skip_while(|line| !line.starts_with("  result")).take_while(|line| !line.is_empty()) {
        if !line.starts_with("   ") {
            has_passed = line.starts_with("  passed");
        }
        if has_passed && let Some(found) = cells.captures(line) {
            margins.push(meets(found[1].parse().unwrap(), &found[2], found[3].parse().unwrap()));
        }
    }
    margins
}

#[test]
#[ignore = "slow"]
fn equal_terms_are_no_margin_of_a_check_that_allows_them() {
    let text = cases("terms").ok("sweep one-leader-per-term.toml --seeds 1..2 --report r.html", "");
    assert!(text.contains("no term has two leaders") && !text.contains("!="), "{text}");
}

fn draw_condition(random: &mut ChaCha8Rng, depth: u32, values: &[&str]) -> String {
    let form = if depth == 0 { 0 } else { random.random_range(0..8) };
    if form == 0 {
        let operator = ["==", "!=", "<", "<=", ">", ">="].choose(random).unwrap();
        return format!("{} {operator} {}", values.choose(random).unwrap(), random.random_range(0..8));
    }
    let elements = [values, &["t.slot"]].concat();
    let inner = draw_condition(random, depth - 1, if form >= 6 { &elements } else { values });
    match form {
        1 | 2 => format!("({inner} || {})", draw_condition(random, depth - 1, values)),
        3 => format!("({inner} && {})", draw_condition(random, depth - 1, values)),
        4 => format!("!({inner})"),
        5 => format!("(raft.quorum ? {inner} : {})", draw_condition(random, depth - 1, values)),
        6 => format!("tasks.all(t, {inner})"),
        _ => format!("tasks.exists(t, {inner})"),
    }
}

#[test]
#[ignore = "slow"]
fn every_margin_of_a_passed_row_meets_its_bound() {
    let sandbox = Sandbox::empty("last-screen-margins");
    let values = ["services[\"web\"].live", "services[\"web\"].running", "raft.term", "tasks.size()"];
    let mut missed_alternatives = 0;
    for seed in sample(0..20, 10) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut scenario = WEB.to_owned();
        for index in 0..60 {
            let condition = draw_condition(&mut random, 1 + index % 3, &values);
            let period = ["from = '8s'\nalways", "at = '20s'\ncheck"].choose(&mut random).unwrap();
            scenario += &format!("[[expect]]\nname = 'c{index}'\n{period} = '{condition}'\n");
        }
        sandbox.write("drawn.toml", &scenario);
        let result = sandbox.run("sweep drawn.toml --seeds 1..2 --json r.json", "");
        let shown = shown_margins(&result.stdout);
        assert!(!shown.contains(&false), "seed {seed}: {}", result.stdout);

        // The table hides only alternatives, and the other values meet their bounds without its help.
        let report: Value = sandbox.read("r.json").parse().unwrap_or_else(|_| panic!("{}", result.stderr));
        let passed = report["checks"].as_array().unwrap().iter().filter(|check| check["verdict"] == "held");
        let mut required = 0;
        for value in passed.flat_map(|check| check["values"].as_array().unwrap()) {
            let operator = value["operator"].as_str().unwrap();
            let is_met = meets(value["worst"].as_f64().unwrap(), operator, value["bound"].as_f64().unwrap());
            if value["alternative"] == true {
                missed_alternatives += usize::from(!is_met);
            } else {
                assert!(is_met, "seed {seed}: {value}");
                required += 1;
            }
        }
        assert_eq!(shown.len(), required, "seed {seed}: {}", result.stdout);
    }
    assert!(missed_alternatives > 0);
}

#[test]
fn a_missed_deadline_is_shown_as_more_than_the_deadline() {
    let sandbox = Sandbox::empty("last-screen-deadline");
    let check = "[[expect]]\nname = 'back'\nfrom = '11s'\nwithin = '6s'\neventually = 'services[\"web\"].live == 5'";
    sandbox.write("late.toml", &format!("{WEB}{check}"));
    let text = sandbox.run("sweep late.toml --seeds 1..1", "").stdout;
    assert!(compiled("FAILED +back +> 6s +<= 6s").is_match(&text), "{text}");
    assert!(compiled("w1 is powered off.* swarmlab run late.toml --seed 1").is_match(&closing(&text)), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_run_a_sweep_and_its_merged_shards_end_with_the_cause() {
    let sandbox = cases("cause");
    let whole = sandbox.run("sweep two-leaders.toml --seeds 1..2", "").stdout;
    for shard in 1..=2 {
        sandbox.run(&format!("sweep two-leaders.toml --seeds 1..2 --shard {shard}/2 --json {shard}.json"), "");
    }
    assert_eq!(sandbox.run("merge 2.json 1.json", "").stdout, whole);
    for text in [whole, sandbox.run("run two-leaders.toml --seed 1", "").stdout] {
        let expected = compiled(r"m. \(term \d\) and m. \(term \d\).* swarmlab run two-leaders.toml --seed 1 FAILED");
        assert!(expected.is_match(&closing(&text)), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn each_kind_of_failure_has_its_own_cause() {
    let sandbox = Sandbox::empty("last-screen-kinds");
    let healthy = WEB.replace("kill w1", "true");
    let later = "[[expect]]\nname = 'later'\nat = '40s'\ncheck = 'raft.term > 99'\n";
    let earlier = "[[expect]]\nname = 'earlier'\nat = '30s'\ncheck = 'services.size() == 7'\n";
    let named = WEB.replace("run = \"kill w1\"", "name = 'says', run = 'kill w1; echo no'");
    let down = "[[measure]]\nname = 'down'\nfrom = '10s'\nuntil = 'nodes[\"w1\"].status == \"down\"'\n";
    for (scenario, expected, unrelated) in [
        (format!("{healthy}{later}{earlier}"), "Cause.*earlier.*services.size", "Cause.*raft"),
        (format!("{named}[[output]]\nstep = 'says'\ncontains = ['yes']"), "Cause.*yes", "powered"),
        (WEB.replace("kill w1", "docker service rm wbe"), "Cause.*wbe not found", "powered"),
        (format!("{WEB}{down}[[threshold]]\nmeasure = 'down'\nstatistic = 'max'\nat_most = '1s'"), "down", "Cause"),
    ] {
        sandbox.write("a.toml", &scenario);
        let result = sandbox.run("sweep a.toml --seeds 1..1 --strict", "");
        assert_eq!(result.status, Some(1), "{scenario}{}", result.stderr);
        let text = closing(&result.stdout);
        assert!(compiled(&format!("{expected}.*swarmlab run a.toml --seed 1")).is_match(&text), "{text}");
        assert!(!compiled(unrelated).is_match(&text), "{text}");
    }
    sandbox.write("a.toml", &healthy);
    assert!(closing(&sandbox.ok("run a.toml", "")).starts_with("PASSED"));
}

#[test]
fn an_image_takes_an_exit_code_and_its_errors_show_a_form_that_works() {
    let sandbox = Sandbox::empty("last-screen-exits");
    let check = "[[expect]]\nat = '9s'\ncheck = 'tasks.exists(t, t.error.contains(\"exit (7)\"))'\n";
    let scenario = |keys: &str| format!("{}{check}[images.nginx]\n{keys}", WEB.replace("50s", "11s"));
    sandbox.write("a.toml", &scenario("exits = 7"));
    sandbox.ok("run a.toml", "");
    for keys in ["exits = 7\nafter = '2s'", "after = '2s'", "exits = '7'", "exits = true", "exits = { after = '2s' }"] {
        sandbox.write("a.toml", &scenario(keys));
        let result = sandbox.run("check a.toml", "");
        assert!(result.status == Some(2) && result.stderr.matches("a.toml:").count() == 1, "{}", result.stderr);
        let example = compiled(r"exits = \{ code.*\}").find(&result.stderr).unwrap().as_str().to_owned();
        sandbox.write("a.toml", &scenario(&example));
        sandbox.ok("check a.toml", "");
    }
    sandbox.write("a.toml", &scenario("exits = 256"));
    assert_eq!(sandbox.run("check a.toml", "").status, Some(2));
}

#[test]
fn the_help_for_a_missing_stack_file_shows_the_key_that_supplies_it() {
    let sandbox = Sandbox::empty("last-screen-files");
    sandbox.write("stack.yml", "services: { app: { image: nginx } }");
    let scenario = WEB.replace("kill w1", "docker stack deploy -d -c stack.yml a").replace("50s", "12s");
    sandbox.write("a.toml", &scenario);
    let text = sandbox.run("run a.toml", "").stdout;
    let key = compiled(r"files = \{.*\}").find(&text).unwrap().as_str().to_owned();
    sandbox.write("a.toml", &format!("{scenario}{key}"));
    assert!(!sandbox.ok("run a.toml", "").contains("Warnings"));
}

/// The cause in the report of each seed that fails.
fn causes(sandbox: &Sandbox, arguments: &str, seeds: impl IntoIterator<Item = u64>) -> Vec<String> {
    let results = seeds.into_iter().map(|seed| sandbox.run(&format!("run {arguments} --seed {seed}"), ""));
    let failed = results.filter(|result| result.status == Some(1));
    failed.map(|result| closing(&result.stdout).split_once("Cause").unwrap().1.to_owned()).collect()
}

#[test]
fn a_failed_step_precedes_its_symptoms() {
    let cause = causes(&cases("failed-step"), "deploy-dies.toml", [0]).remove(0);
    assert!(cause.contains("missing.yml: no such file") && !cause.contains("refused"), "{cause}");
}

#[test]
#[ignore = "slow"]
fn a_lost_quorum_precedes_a_dead_host_unless_that_has_the_data() {
    let sandbox = cases("quorum");
    let stateless = causes(&sandbox, "zone.toml", 1..=6);
    assert!(!stateless.is_empty() && stateless.iter().all(|cause| cause.contains("1 of 3 managers")), "{stateless:#?}");
    let database = "--mount type=volume,src=data,dst=/data -p 80:80 --constraint node.hostname==w1 app:1";
    sandbox.edit("zone.toml", "-p 80:80 nginx", database);
    sandbox.edit(
        "zone.toml",
        "kill m1 m3 w1",
        "ssh w1 'docker exec $(docker ps -q) touch /data/orders'; kill m1 m3 w1",
    );
    sandbox.edit("zone.toml", "http://w1,w2/", "http://w1/");
    let stateful = causes(&sandbox, "zone.toml", 1..=2);
    assert!(stateful.len() == 2 && stateful.iter().all(|cause| cause.contains("w1")), "{stateful:#?}");
}

#[test]
#[ignore = "slow"]
fn the_race_of_the_updater_is_named_with_settings_that_prevent_it() {
    let sandbox = cases("race");
    sandbox.edit("race.toml", "--replicas 2", "--replicas 2 --label swarmlab.update-race=worst");
    let cause = causes(&sandbox, "race.toml", [1]).remove(0);
    let settings =
        Vec::from_iter(compiled(r"--update-\w+ [\w-]+").find_iter(&cause).map(|found| found.as_str().to_owned()));
    assert_eq!(settings.len(), 2, "{cause}");
    for setting in settings {
        sandbox
            .write("safe.toml", &sandbox.read("race.toml").replace("--replicas 2", &format!("--replicas 2 {setting}")));
        assert_eq!(causes(&sandbox, "safe.toml", 1..=2), Vec::<String>::new(), "{setting}");
    }
}
