//! Container commands and entrypoint scripts.

use super::*;

#[test]
fn users_programs_keep_running() {
    for name in ["daemon", "program-mounted", "program-official", "program-path"] {
        let tasks = deploy(name);
        assert!(tasks.starts_with("Running") && tasks.lines().count() == 1, "{name}: {tasks}");
    }
}

#[test]
fn mistakes_stay_visible() {
    let mut lab = Lab::new(1, 0);
    for (arguments, status) in [
        ("alpine nosuch", "127"),
        ("alpine bash", "127"),
        ("alpine ./start.sh", "127"),
        ("alpine sh -ec 'curl x; sleep 1d'", "127"),
        ("alpine sh -c 'if'", "2"),
        ("postgres", "1"),
        ("postgres sh -c 'exec docker-entrypoint.sh postgres'", "1"),
    ] {
        assert_eq!(
            run(&mut lab, &format!("docker run -q {arguments} 2>/dev/null; echo $?")).trim(),
            status,
            "{arguments}"
        );
    }
    run(&mut lab, "echo 'sleep 1d' | docker config create start -");
    let tasks = run(
        &mut lab,
        "docker service create -d --name s --config start alpine /start; wait 5s; docker service ps --no-trunc s",
    );
    assert!(tasks.contains("permission denied"), "{tasks}");
}

#[test]
fn an_entrypoint_waits_for_a_database_and_becomes_the_server() {
    let mut lab = Lab::new(1, 0);
    lab.put_file("/srv/entrypoint.sh", "#!/bin/sh\nset -e\nuntil nc -z db 6379; do sleep 1; done\nexec \"$@\"\n");
    run(&mut lab, "docker network create n");
    let options = "--network n -p 80:80 -v /srv:/x --entrypoint /x/entrypoint.sh";
    run(&mut lab, &format!("docker run -q -d --name app {options} nginx:alpine nginx -g 'daemon off;'; wait 5s"));
    assert!(lab.run("curl localhost").is_err());
    run(&mut lab, "docker run -q -d --name db --network n redis; wait 2s; curl localhost; docker stop app");
    assert_eq!(inspect(&mut lab, ".State.ExitCode"), "0");
}

#[test]
fn unknown_programs_are_assumptions() {
    let mut lab = with_container("-p 80:8000 example/app sh -c './migrate && echo migrated && ./serve'");
    assert!(run(&mut lab, "curl -s localhost; docker logs app").ends_with("migrated\n"));
    assert_assumes(&lab, "`migrate`");
    assert_assumes(&lab, "`serve`");
    run(&mut lab, "docker run postgres psql -h db.example.com -c 'select 1'");
    assert_assumes(&lab, "`psql`");
    assert!(run(&mut lab, "docker run -q alpine sh -c 'apk add curl && curl -s 172.17.0.2:8000'").contains("app from"));
}

#[test]
fn a_repeating_loop_costs_no_events() {
    let plain = idle_events("nginx");
    for script in [
        "while :; do echo a; sleep 1; echo b; sleep 2; done",
        "until [ -f /x ]; do sleep 1; done",
        "while :; do :; done",
    ] {
        assert!(idle_events(&format!("alpine sh -c '{script}'")) < plain + 10, "{script}");
    }
}

/// A counter makes every state different, so the second loop is run step by step.
#[test]
fn skipping_iterations_changes_nothing() {
    let [skipped, stepped] = [":", "i=$((i+1))"].map(|counter| {
        let script = format!("trap \"echo hup\" HUP; until [ -f /stop ]; do {counter}; echo a; sleep 1; cat /f; sleep 0.7; done");
        let mut lab = with_container(&format!("alpine sh -c '{script}'"));
        run(&mut lab, "wait 21s; docker kill -s HUP app; wait 13s; docker exec app sh -c 'echo b >/f'; wait 17s");
        run(&mut lab, "docker pause app; wait 5s; docker unpause app; wait 19s; docker logs -t app 2>&1; docker exec app touch /stop; docker wait app; docker logs -t app")
    });
    assert_eq!(skipped, stepped);
    assert!(skipped.contains(" hup\n") && skipped.contains(" b\n"), "{skipped}");
}

#[test]
#[ignore = "slow"]
fn runaway_scripts_reach_a_limit() {
    for script in ["a=x; while true; do a=$a$a; done", "while true; do echo a; done", "f() { f; }; f"] {
        let mut lab = with_container(&format!("alpine sh -c '{script}'"));
        let log = run(&mut lab, "wait 1m; docker logs --tail 1 app 2>&1");
        assert!(log.starts_with("swarmlab: "), "{script}: {log}");
    }
    let mut lab = with_container("alpine sh -c 'while :; do wget -q nosuch; done'");
    run(&mut lab, "wait 1s");
    assert_assumes(&lab, "slowed down");
}

#[test]
fn an_attached_client_gets_every_line_once() {
    let mut lab = Lab::new(1, 0);
    let expected = run(&mut lab, "seq 1300");
    assert_eq!(
        run(&mut lab, "docker run -q alpine sh -c 'seq 1200; for i in $(seq 1201 1300); do sleep 1; echo $i; done'"),
        expected
    );
}

#[test]
fn process_1_needs_a_handler_or_an_init() {
    for (arguments, code) in [
        ("alpine sh -c 'echo; sleep 1d'", "137"),
        ("--init alpine sh -c 'echo; sleep 1d'", "143"),
        ("alpine sh -c 'trap \"sleep 2; exit 5\" TERM; sleep 1d & wait'", "5"),
        ("nginx sh -c 'exec nginx -g \"daemon off;\"'", "0"),
        ("nginx sh -c 'nginx -g \"daemon off;\"; echo'", "137"),
    ] {
        let mut lab = with_container(arguments);
        run(&mut lab, "docker stop app");
        assert_eq!(inspect(&mut lab, ".State.ExitCode"), code, "{arguments}");
    }
}

#[test]
fn tail_follows_a_file() {
    let mut lab = with_container("alpine sh -c 'echo a >/log; tail -f /log'");
    assert_eq!(run(&mut lab, "wait 5s; docker exec app sh -c 'echo b >>/log'; wait 2s; docker logs app"), "a\nb\n");
}

#[test]
fn a_script_that_needs_unknown_files_is_assumed_to_start_the_server() {
    let mut lab = Lab::new(1, 0);
    run(&mut lab, "docker service create -d -p 80:80 example/app sh -c 'cd /app && ./serve'; wait 10s; curl m1");
    assert_assumes(&lab, "/app,");
    run(&mut lab, "! docker run nginx cat /etc/nginx/mime.types");
    assert_assumes(&lab, "mime.types");
}

#[test]
fn run_passes_input_and_output_through() {
    let mut lab = Lab::new(1, 0);
    assert_eq!(run(&mut lab, "echo 'printf abc' | docker run -qi alpine | docker run -qi alpine wc -c"), "3\n");
}
