//! Snapshots of shell sessions, for comparison with tests/recordings/docker-29 and cli.md.

use crate::support::transcript::Transcript;
use swarmlab::internals::engine::Duration;

#[test]
fn service_lifecycle() {
    let mut lab = Transcript::swarm(1, 2);
    lab.lines(
        "docker node ls
         docker service create --name timecheck --replicas 1 diamol/ch12-timecheck:1.0
         docker service ls
         docker service ps timecheck
         docker service scale timecheck=3
         docker service ps timecheck
         docker service inspect --pretty timecheck
         docker service inspect timecheck
         docker service scale --detach timecheck=2
         wait 15s
         docker service ps timecheck
         docker service logs --tail 1 timecheck
         docker service create --name timecheck nginx
         docker service scale nosuch=2
         docker service scale timecheck=-1
         docker service rm nosuch
         docker service rm timecheck
         docker service ls
         docker service ps timecheck
         wait 15s
         docker ps -a",
    );
    lab.assert_snapshot("shell_life_of_a_service");
}

/// Recording docker-29/01: `docker rm -f` of a task's container.
#[test]
fn a_crash_and_its_replacement() {
    let mut lab = Transcript::swarm(1, 0);
    lab.lines(
        "docker service create --name timecheck --replicas 1 diamol/ch12-timecheck:1.0
         docker ps
         wait 6s
         docker container rm -f $(docker container ls --last 1 -q)
         docker service ps timecheck
         wait 300ms
         docker service ls
         docker service ps timecheck
         wait 4s
         docker service ps timecheck
         wait 2s
         docker service ps timecheck
         docker ps -a
         crash timecheck.1 exit 3
         wait 7s
         docker service ps --no-trunc timecheck
         docker service ps -f desired-state=running timecheck
         docker service ps -q timecheck",
    );
    lab.assert_snapshot("shell_crash");
}

/// Recording docker-29/02: a worker's daemon is killed and restarted under a service with ten replicas.
#[test]
fn a_worker_dies_and_comes_back() {
    let mut lab = Transcript::swarm(3, 2);
    lab.lines(
        "docker service create --name timecheck --replicas 10 diamol/ch12-timecheck:1.0
         docker service ls
         docker service ps timecheck
         docker node ps w1
         kill w1 daemon
         docker node ls
         docker service ls
         on w1
         docker ps
         on m1
         wait 16s
         docker node ls
         docker service ps timecheck
         docker node inspect --pretty w1
         docker node inspect w1 --format '{{json .Status}}'
         wait 6s
         docker service ps timecheck
         docker service ls
         docker node ps w1
         boot w1
         wait 3s
         docker node ls
         docker service ps timecheck
         docker service ls
         wait 30s
         docker service ps -f desired-state=running timecheck
         docker node ps w1
         on w1
         docker ps -a",
    );
    lab.assert_snapshot("shell_worker_killed");
}

/// Recording docker-29/02: a node is drained and reactivated.
#[test]
fn drain_and_active() {
    let mut lab = Transcript::swarm(1, 2);
    lab.lines(
        "docker service create --name timecheck --replicas 6 --detach diamol/ch12-timecheck:1.0
         wait 15s
         docker node update --availability drain w2
         docker node ls
         docker node ps w2
         docker service ls
         wait 12s
         docker node ps w2
         docker service ps timecheck
         on w2
         docker ps -a
         on m1
         docker node update --availability active w2
         wait 10s
         docker node ls
         docker service ps -f desired-state=running timecheck
         docker node update --availability nosuch w2
         docker node update --availability drain nosuch
         docker node inspect w1 w2 --format '{{.Description.Hostname}} {{.Spec.Availability}} {{.Status.State}}'",
    );
    lab.assert_snapshot("shell_drain");
}

/// Two of three managers lose power and the leader survives (recording 03, raft-and-security.md §4.2). The seed is 1
/// because with seed 0 a worker picks the dead manager five times in a row and is marked Down, which is valid but
/// untypical.
#[test]
fn quorum_lost_and_regained() {
    let mut lab = Transcript::seeded(1, 3, 2);
    lab.lines(
        "docker service create --name timecheck --replicas 5 --detach diamol/ch12-timecheck:1.0
         wait 15s
         docker node ls
         kill m2
         kill m3
         docker node ls
         wait 1s
         docker node ls
         wait 7s
         docker node ls",
    );
    // The leader steps down after one to two election timeouts. The next call then hangs for 20 s.
    let mut successes = 0;
    let (status, took, text) = loop {
        lab.line("wait 1s");
        let result = lab.line("docker node ls");
        if result.0 != 0 || successes > 15 {
            break result;
        }
        successes += 1;
    };
    let deadline_error =
        "Error response from daemon: rpc error: code = DeadlineExceeded desc = context deadline exceeded";
    assert_eq!((status, text.as_str()), (1, format!("2> {deadline_error}\n").as_str()));
    assert!(took >= Duration::from_secs(20) && took <= Duration::from_millis(20_100), "{took:?}");
    let no_leader_error = "Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible \
                that too few managers are online. Make sure more than half of the managers are online.";
    let (status, took, text) = lab.line("docker service ls");
    assert_eq!((status, text.as_str()), (1, format!("2> {no_leader_error}\n").as_str()));
    assert!(took < Duration::from_millis(100), "{took:?}");
    lab.lines(
        "docker node ls
         docker service ps timecheck
         docker service inspect timecheck
         docker service create -d --name x diamol/ch12-timecheck:1.0
         docker service update -d --force timecheck
         docker service scale timecheck=3
         docker service rollback timecheck
         docker service rm timecheck
         docker node ps
         docker node inspect self
         docker node update --availability drain w1
         docker swarm join-token worker
         docker swarm leave
         docker swarm init
         docker ps --format '{{.Names}} {{.Status}}'
         docker info 2>/dev/null | sed -n '/Swarm/,/Runtimes/p'
         on w1
         docker info 2>/dev/null | sed -n '/Swarm/,/Runtimes/p'
         docker node ls
         docker rm -f $(docker ps -q | head -1)
         on m1
         wait 30s
         boot m2
         wait 1m
         docker node ls
         docker service ls
         wait 10s
         docker service ps timecheck
         wait 30s
         docker node ls
         docker service ps -f desired-state=running timecheck
         docker service ls",
    );
    lab.assert_snapshot("shell_quorum_lost");
}

/// Recording docker-29/03: the leader is killed, and the other two managers elect a new one.
#[test]
fn a_leader_is_replaced() {
    let mut lab = Transcript::swarm(3, 2);
    lab.lines(
        "docker service create --name timecheck --replicas 10 --detach diamol/ch12-timecheck:1.0
         wait 15s
         on m2
         kill m1 daemon
         docker node ls
         docker node ls
         docker service ls
         wait 11s
         docker node ls
         wait 25s
         docker node ls
         docker service ps timecheck
         docker node inspect --pretty m1
         on m1
         docker node ls
         boot m1
         on m2
         wait 10s
         docker node ls
         docker service ps -f desired-state=running timecheck",
    );
    lab.assert_snapshot("shell_leader_killed");
}

/// Recording docker-29/04: updates, pauses and rollbacks.
#[test]
fn updates_and_rollbacks() {
    let mut lab = Transcript::swarm(1, 2);
    lab.lines(
        "docker service create --name timecheck --replicas 4 --detach diamol/ch12-timecheck:1.0
         wait 15s
         docker service update --image diamol/ch12-timecheck:2.0 --update-parallelism 2 --update-delay 3s --detach timecheck
         docker service inspect timecheck --format '{{json .UpdateStatus}}'
         wait 1s
         docker service ps timecheck
         wait 30s
         docker service ps timecheck
         docker service inspect --pretty timecheck
         docker service rollback timecheck
         docker service inspect timecheck --format '{{.UpdateStatus.State}} {{.UpdateStatus.Message}} {{.Spec.TaskTemplate.ContainerSpec.Image}}'
         docker service update --image swarmlab/exits-at-once timecheck
         docker service ps timecheck
         docker service inspect --pretty timecheck
         docker service rollback --detach timecheck
         wait 30s
         docker service inspect timecheck --format '{{.UpdateStatus.State}} {{.UpdateStatus.Message}}'
         docker service ps -f desired-state=running timecheck
         docker service update --image swarmlab/exits-at-once --update-failure-action rollback timecheck
         docker service inspect timecheck --format '{{.UpdateStatus.State}}'
         docker service rollback timecheck
         docker service rollback nosuch
         docker service update --force --update-order start-first --update-parallelism 1 timecheck
         docker service ps timecheck",
    );
    lab.assert_snapshot("shell_updates");
}

/// Pipes, substitution, lists, files and exit statuses.
#[test]
fn shell_features_work_with_docker_commands() {
    let mut lab = Transcript::swarm(1, 1);
    lab.lines(
        "docker service create --name web --replicas 2 nginx | tail -1
         docker service ps web --format '{{.Name}} {{.Node}}' | sort
         docker rm -f $(docker ps --last 1 -q)
         docker ps -q | wc -l; docker service ls --format '{{.Name}} {{.Replicas}}'
         docker service ls -q > ids.txt && cat ids.txt | wc -c
         docker node inspect nosuch || echo 'no such node'
         docker node inspect nosuch && echo never
         ID=$(docker service ls -q); docker service inspect $ID --format '{{.Spec.Name}}'
         echo \"$(docker node ls -q | wc -l) nodes\" 'and $HOME'
         docker node ls --nosuch
         docker nosuch
         nosuch
         hosts
         kill w9
         boot w1
         on w9",
    );
    lab.assert_snapshot("shell_around_docker");
}

#[test]
fn tasks_of_a_killed_worker_are_replaced() {
    let mut lab = Transcript::swarm(3, 3);
    lab.lines(
        "docker service create --name web --replicas 10 --detach nginx
         wait 30s
         docker service ps web
         kill w1
         wait 40s
         docker service ps web
         docker node ls",
    );
    lab.assert_snapshot("shell_worker_powered_off");
}
