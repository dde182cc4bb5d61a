//! The `autoscale` command, against the worked examples of Kubernetes' Horizontal Pod Autoscaler.

use swarmlab::Lab;

/// A swarm whose service `web` reserves 0.2 CPU per task, and whose tasks each use `cores` all the time.
fn busy(managers: usize, replicas: u32, cores: f64) -> Lab {
    let mut lab = Lab::new(managers, 3);
    lab.run(&format!("image busy cpu_idle={cores}")).unwrap();
    lab.run(&format!("docker service create -q --name web --replicas {replicas} --reserve-cpu 0.2 busy")).unwrap();
    lab
}

#[track_caller]
fn assert_replicas_after(lab: &mut Lab, lines: &str, replicas: u32) {
    lab.run(lines).unwrap();
    if let Err(error) = lab.check(&format!("services['web'].replicas == {replicas}")) {
        panic!("{lines}: {error}\n{}", lab.run("autoscale").unwrap());
    }
}

/// "Algorithm details" in Horizontal Pod Autoscaling.
#[test]
fn a_use_of_200m_doubles_the_replicas_and_one_of_50m_halves_them_if_the_target_is_100m() {
    assert_replicas_after(&mut busy(1, 4, 0.2), "autoscale web max=20 cpu=100m; wait 16s", 8);
    assert_replicas_after(&mut busy(1, 4, 0.05), "autoscale web max=20 cpu=100m window=0s; wait 16s", 2);
}

/// The announcement of configurable tolerance in Kubernetes 1.33.
#[test]
fn fifty_replicas_at_90_percent_become_sixty_if_the_target_is_75_percent() {
    assert_replicas_after(&mut busy(1, 50, 0.18), "autoscale web max=100 cpu=75%; wait 16s", 60);
}

/// The HorizontalPodAutoscaler Walkthrough: 305 % of a request of 200m, with a target of 50 %.
#[test]
fn the_walkthrough_ends_with_seven_replicas_and_returns_to_one() {
    let mut lab = Lab::new(1, 2);
    lab.run("image php cpu=61ms; docker service create -q --name web --reserve-cpu 0.2 -p 80:80 php").unwrap();
    lab.spawn("load http://m1/ rate=10/s for=100s").unwrap();
    // One step adds at most four replicas, or doubles them.
    assert_replicas_after(&mut lab, "wait 1s; autoscale web min=1 max=10 cpu=50%; wait 16s", 5);
    assert_replicas_after(&mut lab, "wait 80s", 7);
    assert_replicas_after(&mut lab, "wait 4m30s", 7);
    assert_replicas_after(&mut lab, "wait 1m", 1);
}

#[test]
fn a_deviation_within_the_tolerance_changes_nothing() {
    // The use is 54 %.
    for (options, replicas) in [("cpu=50%", 10), ("cpu=59%", 10), ("cpu=50% tolerance=5%", 11), ("cpu=61%", 9)] {
        let lines = format!("autoscale web max=20 window=0s {options}; wait 16s");
        assert_replicas_after(&mut busy(1, 10, 0.109), &lines, replicas);
    }
}

#[test]
fn scaling_down_waits_for_the_stabilisation_window() {
    let mut lab = busy(1, 6, 0.01);
    assert_replicas_after(&mut lab, "autoscale web min=2 max=10; wait 4m55s", 6);
    assert_replicas_after(&mut lab, "wait 10s", 2);
}

#[test]
fn the_bounds_apply_at_once_and_zero_replicas_pause_it() {
    let mut lab = busy(1, 1, 0.4);
    assert_replicas_after(&mut lab, "autoscale web min=3 max=4; wait 1s", 3);
    assert_replicas_after(&mut lab, "wait 2m", 4);
    assert_replicas_after(&mut lab, "docker service scale -d web=9; wait 15s", 4);
    assert_replicas_after(&mut lab, "docker service scale -d web=0; wait 1m", 0);
    assert_replicas_after(&mut lab, "autoscale web off; docker service scale -d web=1; wait 1m", 1);
}

#[test]
fn tasks_that_are_not_ready_count_as_idle_when_scaling_up() {
    let mut lab = Lab::new(1, 0);
    lab.run("image busy cpu_idle=3; docker service create -d --name web --replicas 2 --reserve-cpu 3 busy").unwrap();
    // One task uses 100 % and the other does not fit, so the mean is on target.
    assert_replicas_after(&mut lab, "wait 10s; autoscale web max=10 cpu=50%; wait 1m", 2);
}

#[test]
fn tasks_without_a_reading_count_as_busy_when_scaling_down() {
    let mut lab = busy(1, 4, 0.001);
    // The leader has not yet marked w1 Down: (0 + 0 + 0 + 100) / 50 gives two replicas instead of one.
    assert_replicas_after(&mut lab, "autoscale web max=10 cpu=50% window=0s; wait 13s; kill w1; wait 3s", 2);
}

#[test]
fn it_survives_a_manager_but_stops_without_a_quorum() {
    let mut lab = busy(3, 1, 0.2);
    lab.run("autoscale web max=30 cpu=80%").unwrap();
    lab.run("on m3; kill m1; wait 1m30s").unwrap();
    lab.check("services['web'].replicas > 1").unwrap();
    let count = "docker service inspect -f '{{.Spec.Mode.Replicated.Replicas}}' web";
    let before: u32 = lab.run(count).unwrap().trim().parse().unwrap();
    lab.run("kill m2; wait 5m; boot m2; wait until raft.quorum && raft.leader != '' for up to 1m").unwrap();
    lab.check(&format!("services['web'].replicas == {before}")).unwrap();
    lab.eventually(&format!("services['web'].replicas > {before}"), "2m").unwrap();
}

#[test]
fn why_names_the_autoscaler() {
    let mut lab = busy(1, 1, 0.4);
    let explanation = lab.run("autoscale web max=2; wait 30s; why web.2 --events").unwrap();
    assert!(explanation.contains("web=2 # autoscale"), "{explanation}");
}

#[test]
fn invalid_commands_start_nothing() {
    let mut lab = busy(1, 1, 0.4);
    lab.run("docker service create -d --name agent --mode global nginx").unwrap();
    for arguments in [
        "wbe max=3",
        "agent max=3",
        "max=3",
        "web",
        "web off",
        "web 3",
        "web min=2",
        "web min=4 max=3",
        "web min=0 max=3",
        "web max=100001",
        "web max=3 cpu=60",
        "web max=3 cpu=0%",
        "web max=3 window=2h",
        "web max=3 tolerance=100%",
        "web max=3 memory=50%",
    ] {
        assert!(lab.run(&format!("autoscale {arguments}")).is_err(), "{arguments}");
    }
    assert_replicas_after(&mut lab, "wait 1m", 1);
}

#[test]
fn a_script_keeps_its_own_function_of_this_name() {
    let mut lab = busy(1, 1, 0.1);
    assert_replicas_after(&mut lab, "autoscale() { n=$2; docker service scale -d $1=$n; }\nautoscale web 3", 3);
}
