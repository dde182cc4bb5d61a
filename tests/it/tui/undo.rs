//! `undo` reverts the last line that wrote something.

use super::views::{run, swarm};
use crate::support::{program, scratch_folder};
use swarmlab::internals::tui::Lab;
use swarmlab::internals::tui::config::Config;

const EARLIER: &str = "docker network create -d overlay keep-me";

/// For each line, what `undo` reverts after [`EARLIER`] and that line.
fn undone<const N: usize>(lines: [&str; N]) -> [String; N] {
    let mut start = swarm();
    run(&mut start, "docker run -d --name site -p 80:80 -v data:/data nginx; echo a > f", 20);
    run(&mut start, "echo 'services: {a: {image: nginx}}' > s.yml", 1);
    run(&mut start, EARLIER, 1);
    lines.map(|line| {
        let mut lab = Lab::new(start.timeline().clone(), Config::default(), Vec::new());
        run(&mut lab, line, 15);
        lab.timeline_mut().undo().unwrap().0
    })
}

#[test]
#[ignore = "slow"]
fn a_line_that_wrote_is_reverted_alone() {
    let lines = [
        "docker exec $(docker ps -q) rm /usr/share/nginx/html/index.html; echo \"status $?\"",
        "docker exec site sh -c 'sleep 3; touch /data/a; exit 1'",
        "docker exec site kill 1",
        "env TAG=1 docker stack deploy -c s.yml s",
        "sed -Ei s/a/b/ f",
        "curl -o page http://m1/",
        "wget http://m1/",
        "false > g",
        "mkdir d",
        "export TAG=2",
        "docker volume create logs",
        "docker secret create s f",
        "docker tag nginx mine",
        "docker cp f site:/f",
        "docker -H ssh://w1 pull redis",
        "ssh w1 touch f",
        "sudo ufw allow 22",
        "sudo systemctl stop docker",
        "policy binpack",
        "load http://m1/ rate=1/s &",
    ];
    assert_eq!(undone(lines), lines);
}

#[test]
fn a_line_that_wrote_nothing_is_skipped() {
    let lines = [
        "docker exec site ls /data",
        "docker exec site rm /missing",
        "X=service; docker $X ls",
        "docker -H ssh://w1 ps",
        "ssh w1 docker ps",
        "bash -c 'docker node ls'",
        "docker ps -q | xargs docker inspect",
        "docker service rm missing; echo $?",
        "docker container prune -f",
        "docker logs site; docker stats --no-stream; docker info",
        "cd /tmp",
        "rm -f missing",
        "sudo ufw status",
        "ip addr",
        "policy",
    ];
    for (line, undone) in lines.iter().zip(undone(lines)) {
        assert_eq!(undone, EARLIER, "{line}");
    }
}

#[test]
fn a_proposal_that_may_still_commit_is_a_change() {
    let mut lab = swarm();
    lab.enter("partition m1 | m2 m3");
    run(&mut lab, EARLIER, 60);
    assert_eq!(lab.timeline_mut().undo().unwrap().0, EARLIER);
}

#[test]
fn the_setup_of_a_resumed_lesson_cannot_be_undone() {
    let source = serde_json::json!({ "lesson": { "name": "node-failure", "random": 0 } });
    let recording = super::live::Ui::open(source, "en", (80, 24)).recording();
    assert!(swarmlab::internals::session::Timeline::replay(&recording).unwrap().0.undo().is_err());
}

#[test]
#[ignore = "slow"]
fn plain_mode_undoes_a_line_of_a_recording() {
    let folder = scratch_folder("undo-plain");
    let output = |args: &[&str], input: &str| {
        std::fs::write(folder.join("input"), input).unwrap();
        let stdin = std::fs::File::open(folder.join("input")).unwrap();
        let output = program(args).current_dir(&folder).stdin(stdin).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    output(&["shell", "--record", "a.rec"], "kill w1\n");
    assert!(!output(&["play", "a.rec", "--plain"], "undo\nhosts\n").contains(" off "));
    assert!(output(&["play", "a.rec", "--plain"], "undo\nseek branch-1\nhosts\n").contains(" off "));
}
