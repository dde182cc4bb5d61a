//! The plain ways to name a fault: `leader`, substitutions, a partition of one group, and a host's own power commands.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use swarmlab::Lab;

#[track_caller]
fn assert_off(lab: &Lab, hosts: &[&str]) {
    lab.check(&format!("truth.hosts.all(h, h.up != (h.name in {hosts:?}))")).unwrap();
}

fn last_command(lab: &Lab) -> String {
    lab.session().done_since(0).last().unwrap().words.join(" ")
}

#[test]
fn a_command_runs_and_is_logged_with_its_actual_hosts() {
    for (typed, actual) in [
        ("kill leader", "kill m1"),
        ("kill w1 leader daemon", "kill w1 m1 daemon"),
        ("h=leader; pause $h", "pause m1"),
        ("cut leader->m2", "cut m1->m2"),
        ("link m2 leader loss=5%", "link m2 m1 loss=5%"),
        ("partition leader", "partition m1 | m2 m3 w1 w2"),
        ("partition m2, w1", "partition m2, w1 | m1 m3 w2"),
        ("stop m2 daemon; backup m2 as leader", "backup m2 as leader"),
        ("on w1; ssh leader sudo poweroff", "stop m1"),
        ("kill $(docker node ls -f role=worker --format '{{.Hostname}}')", "kill w1 w2"),
        ("partition $(echo w1; echo w2 | cat)", "partition w1 w2 | m1 m2 m3"),
        ("(stop `echo w1` daemon)", "stop w1 daemon"),
        ("n=2; cut $(echo $(hostname)) -> w$n # $(", "cut m1 -> w2"),
        (r#"kill "$(echo "w1;" | tr -d ";")""#, r#"kill "w1""#),
        ("wait $((2 * 3))s", "wait 6s"),
        ("note $(hostname) is the `leader`", "note $(hostname) is the `leader`"),
    ] {
        let mut lab = Lab::new(3, 2);
        lab.run(typed).unwrap();
        assert_eq!(last_command(&lab), actual);
    }
}

#[test]
fn the_leader_is_the_current_one() {
    let mut lab = Lab::new(5, 0);
    lab.run("kill leader").unwrap();
    assert!(lab.run("kill leader").unwrap_err().to_string().contains("no leader"));
    lab.run("wait until raft.leader != ''; kill leader").unwrap();
    lab.check("raft.leader == '' && truth.hosts.filter(h, !h.up).size() == 2").unwrap();
}

#[test]
fn a_host_or_a_container_named_leader_wins() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker run -d --name leader nginx; kill leader").unwrap();
    assert_off(&lab, &[]);
    let mut lab = Lab::new(1, 1);
    lab.run("ssh w1 'docker swarm leave; sudo hostnamectl set-hostname leader'; kill leader").unwrap();
    assert_off(&lab, &["leader"]);
}

#[test]
fn a_mistake_is_explained_and_stops_no_host() {
    let mut lab = Lab::new(1, 1);
    for (line, advice) in [
        ("kill w4", "m1, w1"),
        ("kill $(true)", "needs a host"),
        ("kill $(echo w1", "unclosed"),
        ("kill '$(hostname)'", "no running task"),
        ("partition m1 w1", "every host"),
        ("partition w4", "no such host"),
        ("reboot w1", "ssh w1 sudo reboot"),
        ("shutdown -h now w1", "ssh w1 sudo poweroff"),
        ("poweroff w4", "ssh HOST"),
        ("shutdown -r +5", "shutdown -r now"),
        ("reboot --help", "not modelled"),
    ] {
        let error = lab.run(line).unwrap_err().to_string();
        assert!(error.contains(advice), "{line}: {error}");
        assert_off(&lab, &[]);
    }
}

#[test]
fn only_a_rebooted_host_returns() {
    for (returns, stays) in
        [("reboot", "poweroff"), ("shutdown -r now", "shutdown -h now"), ("systemctl reboot", "halt")]
    {
        let mut lab = Lab::new(1, 2);
        lab.run(&format!("ssh w1 sudo {returns}; ssh w2 sudo {stays}; wait 29s")).unwrap();
        assert_off(&lab, &["w1", "w2"]);
        lab.eventually("nodes['w1'].status == 'ready'", "10s").unwrap();
        assert_off(&lab, &["w2"]);
    }
}

#[test]
fn a_reboot_does_not_undo_a_later_fault() {
    let mut lab = Lab::new(1, 1);
    lab.run("ssh w1 sudo reboot; boot w1; wait 5s; kill w1; wait 1m").unwrap();
    assert_off(&lab, &["w1"]);
}

#[test]
fn the_log_of_a_scenario_has_each_command_once_with_its_host() {
    let sandbox = Sandbox::empty("fault-names");
    sandbox.copy_in(&root().join("tests/cases/summaries/fault-names.toml"), "s.toml");
    let report = sandbox.ok("run s.toml", "");
    let commands = report.lines().filter_map(|line| Some(line.split_once("  m1$ ")?.1));
    let commands = Vec::from_iter(commands.skip(1).filter(|it| !it.starts_with("for ") && !it.starts_with("n=")));
    let drain = "docker node update --availability drain w2";
    assert_eq!(commands, ["kill w1", "boot w1", drain, "partition m1 | m2 m3 w1 w2", "heal", "kill w1 w2"], "{report}");
    sandbox.edit("s.toml", "partition leader", "partition m4");
    assert!(sandbox.run("check s.toml", "").stderr.contains("no host `m4`"));
}
