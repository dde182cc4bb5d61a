//! Lost data in `why`, in reports and in conditions. `tests/cases/why/storage.cases` has the ways in which a loss ends.

use super::{assert_has, case_text, lab_after};
use crate::support::ProcessOutput;
use crate::support::sandbox::Sandbox;

const CONDITION: &str = r#"always = 'databases("db").all(d, d in before(databases("db")))'"#;
const MOUNT: &str = "--mount src=data,dst=/var/lib/postgresql/data";

fn run(name: &str, scenario: &str) -> ProcessOutput {
    let sandbox = Sandbox::empty(&format!("lost-data-{name}"));
    sandbox.write("s.toml", scenario);
    sandbox.run("run s.toml --seed 1", "")
}

#[test]
fn why_states_the_loss_before_the_fault_and_after_its_repair() {
    let script = case_text("data/database-starts-empty.lab");
    for script in [script.split("\nwhy").next().unwrap(), &script] {
        let facts = format!("{:?}", lab_after(script, 2, 1).session().diagnose("").unwrap().facts());
        assert!(facts.split_once("cause_").unwrap().1.starts_with("data_lost"), "{facts}");
    }
}

#[test]
fn the_log_and_the_summary_have_a_row_for_each_kind_of_volume() {
    let named = case_text("data/loses-data.toml");
    let anonymous = named.replace(MOUNT, "");
    let missing = anonymous.replace("postgres:17", "grafana/grafana");
    let pinned = named.replace("node.role==worker", "node.hostname==w1");
    for (scenario, rows) in [(named, 1), (anonymous, 1), (missing, 1), (pinned, 0)] {
        let output = run("rows", &scenario).stdout;
        let (log, summary) = output.split_once("What happened:").unwrap();
        assert_eq!([log, summary].map(|part| part.matches("Data lost").count()), [rows; 2], "{output}");
    }
}

#[test]
#[ignore = "slow"]
fn one_condition_says_that_a_database_keeps_its_data() {
    let moves = case_text("data/keeps-data.toml");
    let pinned = moves.replace("node.role==worker", "node.hostname==w1");
    let at_the_fault = pinned.replace("\"50s\"", "\"1m\"");
    for (scenario, status) in [(pinned.replace(MOUNT, ""), 1), (moves, 1), (pinned, 0), (at_the_fault, 0)] {
        let output = run("condition", &scenario);
        assert_eq!(output.status, Some(status), "{}{}", output.stdout, output.stderr);
        if let Some((_, diagnosis)) = output.stdout.split_once("why db:\n") {
            assert_has(diagnosis.lines().next().unwrap(), "its data");
        }
    }
}

#[test]
#[ignore = "slow"]
fn before_does_not_pass_without_an_earlier_value() {
    let pinned = case_text("data/keeps-data.toml").replace("node.role==worker", "node.hostname==w1");
    for (expectation, status) in [
        (r#"always = 'databases("bd") == before(databases("bd"))'"#, 1),
        (r#"always = 'services["db"].live <= before(services["db"].running)'"#, 3),
        (r#"always = 'before(services["db"]).live == services["db"].live'"#, 2),
        ("always = 'services.all(s, s.live == before(s.live))'", 2),
        ("at = '2m'\ncheck = 'time == before(time)'", 2),
    ] {
        let output = run("vacuous", &pinned.replace(&format!("from = \"50s\"\n{CONDITION}"), expectation));
        assert_eq!(output.status, Some(status), "{expectation}\n{}{}", output.stdout, output.stderr);
        assert_has(&(output.stdout + &output.stderr), "before");
    }
}

#[test]
fn a_database_that_cannot_be_followed_is_neither_kept_nor_lost() {
    for server in ["dst=/var/lib/mysql bitnami/mariadb", "dst=/prometheus/data prom/prometheus --config.file=/p.yml"] {
        let script = format!(
            "docker service create -d --name db --mount src=data,{server}\nwait 40s\n\
             docker service update -d --force db\nwait 40s"
        );
        let lab = lab_after(&script, 0, 1);
        let facts = format!("{:?}", lab.session().diagnose("db").unwrap().facts());
        assert!(!facts.contains("cause_data_lost"), "{facts}");
        let replace = "docker service update -d --force db";
        assert_eq!(run("unknown", &keeps_data_after(server, replace)).status, Some(1));
    }
}

#[test]
fn why_says_where_the_files_of_an_anonymous_volume_still_are() {
    let script = format!(
        "docker service create -d --name db -e POSTGRES_PASSWORD=a postgres:17\nwait 40s\n\
         docker service update -d {} db\nwait 40s",
        MOUNT.replace("--mount", "--mount-add")
    );
    let mut lab = lab_after(&script, 0, 1);
    let answer = lab.run("why db").unwrap();
    let folder = answer.split_whitespace().find(|word| word.starts_with("/var/lib/docker/")).expect(&answer);
    lab.run(&format!("sudo cat {folder}/database.id")).unwrap();
}

fn keeps_data_after(server: &str, commands: &str) -> String {
    format!(
        "format = 1\nname = 'a'\nduration = '2m'\ncluster = {{ managers = 1, workers = 0 }}\n\
         [[step]]\nat = '1s'\nrun = 'docker service create -d --name db --mount src=data,{server}'\n\
         [[step]]\nat = '1m'\nrun = '{commands}'\n[[expect]]\nname = 'kept'\nfrom = '50s'\n{CONDITION}"
    )
}

#[test]
fn a_new_volume_of_the_same_name_has_other_data() {
    for (removal, status) in [("true", 0), ("docker volume rm data", 1)] {
        let commands = format!("docker service scale -d db=0; wait 20s; {removal}; docker service scale -d db=1");
        let output = run("recreated", &keeps_data_after("dst=/data minio/minio server /data", &commands));
        assert_eq!(output.status, Some(status), "{}{}", output.stdout, output.stderr);
    }
}
