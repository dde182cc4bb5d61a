//! `docker exec`.

use super::*;
use swarmlab::internals::engine::Duration;

#[test]
fn options_work_or_are_reported() {
    let mut lab = with_container("alpine sleep 1d");
    assert_eq!(run(&mut lab, "docker exec app ps -o pid,comm | head -2"), "PID   COMMAND\n    1 sleep\n");
    for command in
        ["ps -o rss", "ping -t 1 localhost", "wget -c localhost", "nc -e sh -lp 1", "ip addr add 1.2.3.4", "tar x"]
    {
        let output = run(&mut lab, &format!("! docker exec app sh -c '{command} 2>/dev/null' 2>&1"));
        assert!(output.contains("not modelled"), "{command}: {output}");
    }
}

#[test]
fn files_have_owners_and_modes() {
    let mut lab = with_container("alpine sh -c 'echo a >/tmp/a; chmod 600 /tmp/a; sleep 1d'");
    for command in ["cat /tmp/a", "touch /etc/b"] {
        assert!(run(&mut lab, &format!("! docker exec -u 1000 app {command} 2>&1")).contains("Permission denied"));
    }
    assert_eq!(run(&mut lab, "docker exec -u 1000 app sh -c 'cd /tmp; echo b >b; chmod 600 b; cat b'"), "b\n");
}

#[test]
fn background_jobs_outlive_the_command() {
    let mut lab = with_container("alpine sleep 1d");
    run(&mut lab, "docker exec app sh -c '(sleep 5; touch /late) >/dev/null 2>&1 &'");
    assert!(!run(&mut lab, "docker exec app ls /").contains("late"));
    assert!(run(&mut lab, "wait 6s; docker exec app ls /").contains("late"));
}

#[test]
fn output_arrives_while_the_command_runs() {
    let mut lab = crate::support::cluster::TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run -q -d --name app alpine sleep 1d");
    assert_eq!(
        lab.run("m1", "docker exec app sh -c 'for i in 1 2 3 4; do echo $i; sleep 0.4; done'").stdout,
        "1\n2\n3\n4\n"
    );
    lab.begin("m1", "docker exec -it app ping localhost");
    lab.pass(Duration::from_secs(5));
    lab.session.interrupt(lab.terminal("m1"));
    let result = lab.wait_for_exit("m1", Duration::from_secs(5)).unwrap();
    assert_eq!((result.stdout.matches("seq=").count(), result.status), (5, 130));
    assert_eq!(lab.run("m1", "wait 5s; docker exec app pidof ping").status, 1);
}

#[test]
fn an_interactive_shell_keeps_functions_and_export_scope() {
    let mut lab = crate::support::cluster::TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run -q -d --name app alpine sleep 1d");
    lab.begin("m1", "docker exec -it app sh");
    for line in ["f() { echo $A; }; A=1", "f; sh -c 'echo [$A]'", "exit"] {
        lab.answer("m1", line);
    }
    assert_eq!(lab.wait_for_exit("m1", Duration::from_secs(5)).unwrap().stdout, "/ # / # 1\n[]\n/ # ");
}
