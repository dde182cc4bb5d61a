//! Start-up scripts: `/dev/tcp`, and the stand-in for a script that the shell cannot finish.

use super::*;

const REPLACED: &str = "a stand-in runs as its server";

/// Runs a script as the command of the service `api`, beside a database. Returns whether its first task keeps running.
fn keeps_running(lab: &mut TestCluster, shell: &str, script: &str) -> bool {
    run(lab, &format!("cat > start.sh <<'END'\n#!/bin/{shell}\n{script}\nEND"));
    run(lab, r#"chmod +x start.sh; printf 'FROM debian\nRUN make\nCOPY start.sh /\nCMD ["/start.sh"]\n' > Dockerfile"#);
    run(lab, "docker build -q -t api:1 . && docker network create -d overlay net");
    run(lab, "docker service create -q --name db --network net redis");
    run(lab, "docker service create -d --name api --network net api:1; wait 30s");
    let states = run(lab, "docker service ps api --format '{{.CurrentState}}'");
    states.starts_with("Running") && states.lines().count() == 1
}

#[test]
fn the_field_case_with_arrays_runs_without_a_stand_in() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    assert!(run(lab, include_str!("../../../cases/field/start-script-arrays.lab")).contains("api 1/1\n"));
    assert!(!assumed(lab, REPLACED));
}

#[test]
fn dev_tcp_connects_only_to_an_open_port() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, "docker run -d -p 80:80 --name web nginx; wait 5s");
    for shell in ["bash", "docker exec web bash"] {
        for probe in ["echo >", ": <", "<", "exec 3<>", "cat < /dev/null >", "{ true; } >"] {
            run(lab, &format!("{shell} -c '{probe}/dev/tcp/127.0.0.1/80'"));
            fails(lab, &format!("{shell} -c '{probe}/dev/tcp/127.0.0.1/81'"), 1, "connect: Connection refused");
        }
        fails(lab, &format!("{shell} -c ': > /dev/tcp/absent/80'"), 1, "absent: Name or service not known");
        fails(lab, &format!("{shell} -c 'cat < /dev/tcp/127.0.0.1/80'"), 2, "not modelled");
        fails(lab, &format!("{shell} -c 'echo GET > /dev/tcp/127.0.0.1/80'"), 0, "not modelled");
    }
    fails(lab, "docker exec web sh -c ': > /dev/tcp/127.0.0.1/80'", 1, "nonexistent");
}

#[test]
fn waiting_for_a_port_times_out_on_a_wrong_address() {
    for (address, succeeds) in [("db/6379", true), ("db/6380", false), ("database/6379", false)] {
        let lab = &mut TestCluster::swarm(1, 1, 0);
        let script = format!(
            "readlink -f $(type -p timeout)\ntimeout 5 bash -c 'until : > /dev/tcp/{address}; do sleep 1; done' &\n\
             wait $! && exec server"
        );
        assert_eq!(keeps_running(lab, "bash", &script), succeeds, "{address}");
        assert!(!assumed(lab, REPLACED), "{address}");
    }
}

#[test]
#[ignore = "slow"]
fn unsupported_features_get_a_note_and_a_stand_in() {
    for line in [
        "while read a; do :; done < <(echo a)",
        "exec > >(tee log)",
        "declare -A m=([a]=1)",
        "echo ${HOME@Q} ${!HO*} $[1 + (2)]",
        "case a in a) : ;& b) : ;;& esac",
        "select a in b; do break; done",
        "coproc c { cat; }",
        "exec 200> lock {fd}> other 3<> third",
        "shopt -s extglob\nls !(a|b)",
        "[[ a == @(a|b) ]]",
        r"echo `echo \`date\``",
        "until date -d yesterday; do sleep 1; done",
        "until status-tool | grep -q up; do sleep 1; done",
        "test -n \"$(find /etc)\"",
    ] {
        let lab = &mut TestCluster::swarm(1, 1, 0);
        assert!(keeps_running(lab, "bash", &format!("set -e\n{line}\nexec server")), "{line}");
        assert!(assumed(lab, REPLACED), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn a_script_that_the_real_shell_rejects_still_fails() {
    for (shell, line) in [
        ("bash", "if true; then"),
        ("bash", "cat <(echo a)\nif true; then"),
        ("bash", "cat <(if)"),
        ("bash", "a=(1 2"),
        ("bash", "ls !(a)"),
        ("bash", "echo ${a b}"),
        ("bash", ": ${PASSWORD:?}\ncat <(echo a)"),
        ("bash", "unused() { cat <(echo a); }\nexit 1"),
        ("bash", "umask 027; ulimit -n 4096; exit 1"),
        ("sh", "a=(1 2)"),
    ] {
        let lab = &mut TestCluster::swarm(1, 1, 0);
        assert!(!keeps_running(lab, shell, &format!("set -e\n{line}\nexec server")), "{line}");
        assert!(!assumed(lab, REPLACED), "{line}");
    }
}

#[test]
fn a_one_off_command_gets_no_stand_in() {
    fails(&mut TestCluster::swarm(1, 1, 0), "docker run --rm nginx bash -c 'cat <(true)'", 2, "not modelled");
}

#[test]
fn a_script_on_a_host_can_wait_for_its_own_jobs() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, r"printf '#!/bin/bash\ntimeout 2 sleep 9 &\nwait $!\necho $?\n$1 &\n' > s");
    assert_eq!(run(lab, "bash s true"), "124\n");
    for job in ["sleep 9", "docker events"] {
        fails(lab, &format!("bash s '{job}'"), 0, "not modelled");
        run(lab, "docker ps");
    }
}

#[test]
fn an_image_cannot_copy_the_output_of_a_build_that_never_ran() {
    let lab = &mut TestCluster::swarm(1, 1, 0);
    run(lab, r"printf 'FROM alpine\nCOPY target/*.jar optional* di[r]/* /\n' > Dockerfile");
    fails(lab, "docker build .", 1, "lstat /target: no such file or directory");
    run(lab, "mkdir target; touch target/a.jar; docker build .");
}
