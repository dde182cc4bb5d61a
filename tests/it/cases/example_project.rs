//! Typical mistakes in `examples/library`: each must fail as on Docker, and `why` must name it first.

use super::assert_has;
use crate::support::run_program;

const HOSTS: &str = "manager01=192.168.56.10,worker01=192.168.56.11,worker02=192.168.56.12";

const DEPLOY: &str = "bash scripts/provision.sh
docker service create -q --name registry -p 5000:5000 --constraint node.role==manager registry:2
docker build -t 127.0.0.1:5000/library-api:1.0 api
docker push 127.0.0.1:5000/library-api:1.0
docker stack deploy -c stack.yml library
wait 80s
docker stack ps --no-trunc library
curl -s -o /dev/null -w 'status %{http_code}\\n' http://192.168.56.10/";

const ENDLESS_WAIT: &str =
    "echo 'until nc -z $DB_HOST 5432 2>/dev/null; do sleep 1; done; exec python app.py' > api/start.sh";
const NO_WAIT: &str = "echo 'exec python app.py' > api/start.sh";
const NAT_ADDRESS: &str = "sed -i s/192.168.56.10/10.0.2.15/ scripts/manager.sh";

/// Runs `script` in the project. `symptom` must be in its output, and `cause` in the first finding of `question`.
#[track_caller]
fn check_script(script: &str, question: &str, symptom: &str, cause: &str) {
    let script = format!("cd /vagrant\n{script}\necho ANSWER\n{question}");
    let result = run_program(&["shell", "--hosts", HOSTS, "--share", "examples/library", "-c", &script]);
    let (output, answer) = result.stdout.split_once("ANSWER\n").expect(&result.stderr);
    assert_has(&format!("{output}{}", result.stderr), symptom);
    let first = answer.split_whitespace().take_while(|word| !["Evidence:", "Next:"].contains(word));
    assert_has(&first.collect::<Vec<_>>().join(" "), cause);
}

#[track_caller]
fn check(edit: &str, symptom: &str, cause: &str) {
    check_script(&format!("{edit}\n{DEPLOY}"), "why", symptom, cause);
}

fn database_host(name: &str) -> String {
    format!("sed -i 's/DB_HOST: db/DB_HOST: {name}/' stack.yml")
}

#[test]
fn correct_projects_are_healthy() {
    check("", "status 200", "Healthy");
    check(&format!("{NO_WAIT}; {}", database_host("db.example.com")), "status 200", "Healthy");
}

#[test]
#[ignore = "slow"]
fn an_image_that_was_not_pushed() {
    check_script(&DEPLOY.replace("docker push", "true"), "why", "Rejected", "exists only on manager01");
}

#[test]
#[ignore = "slow"]
fn a_wrong_tag() {
    check("sed -i s/api:1.0/api:1.1/ stack.yml", "Rejected", "has no tag 1.1");
}

#[test]
fn a_wrong_proxy_port() {
    check("sed -i s/8087/8078/ nginx.conf", "status 502", "library_api listens on 8087, but requests go to port 8078");
}

#[test]
#[ignore = "slow"]
fn a_missing_network() {
    let edit = |kept: &str| format!("sed -i 's/front, back/{kept}/' stack.yml");
    check(&edit("back"), "status 000", "library_proxy and library_api share no network");
    check(&edit("front"), "non-zero exit (1)", "library_api and library_db share no network");
    check(&format!("{ENDLESS_WAIT}; {}", edit("front")), "status 502", "library_api and library_db share no network");
}

#[test]
#[ignore = "slow"]
fn a_wrong_database_host() {
    for (name, cause) in [("postgres", "is named postgres"), ("localhost", "localhost is that container itself")] {
        let edit = database_host(name);
        check(&edit, "non-zero exit (1)", cause);
        check(&format!("{ENDLESS_WAIT}; {edit}"), "status 502", cause);
        check(&format!("{NO_WAIT}; {edit}"), "status 200", "DB_HOST");
    }
}

#[test]
fn a_failed_connection_is_not_blamed_for_a_later_exit() {
    let script = "echo 'nc -z cache 1; nc -z cache 1; nc -z db 5432; sleep 20; echo no licence; exit 3' > api/start.sh";
    check(script, "non-zero exit (3)", "no licence");
}

#[test]
#[ignore = "slow"]
fn a_wrong_advertised_address() {
    let cause = "manager01 advertises the address 10.0.2.15";
    let timeout = "Timeout was reached before node joined";
    for question in ["why", "why worker01", "why last"] {
        check_script(&format!("{NAT_ADDRESS}\nbash scripts/provision.sh"), question, timeout, cause);
    }
    check(NAT_ADDRESS, "no suitable node", cause);
    let join_directly = "echo 'sed s/10.0.2.15/192.168.56.10/ /vagrant/join.sh | bash' > scripts/worker.sh";
    check(&format!("{NAT_ADDRESS}; {join_directly}"), "connection refused", cause);
}
