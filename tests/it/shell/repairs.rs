//! `link` for hosts and groups, the list of faults in force, and `heal all`.

use crate::support::sandbox::Sandbox;
use crate::support::{cases, root};
use std::collections::BTreeSet;
use swarmlab::Lab;
use swarmlab::internals::engine::{Duration, Seed};
use swarmlab::internals::net::HostId;
use swarmlab::internals::swarm::world::DaemonState;

/// The repairs in a list of faults.
fn repairs(output: &str) -> BTreeSet<String> {
    let entries = output.lines().filter(|line| line.starts_with("  "));
    entries.filter_map(|line| Some(line.rsplit_once("   ")?.1.to_owned())).collect()
}

fn listed(lab: &mut Lab) -> BTreeSet<String> {
    repairs(&lab.run("look").unwrap())
}

fn changed_links(lab: &Lab) -> String {
    let env = &lab.session().world().env;
    let links = env.net.own_links().filter(|(a, b, _)| a < b);
    Vec::from_iter(links.map(|(a, b, _)| format!("{}-{}", env.name(a), env.name(b)))).join(" ")
}

#[test]
fn link_takes_a_host_or_groups_and_ok_restores_them() {
    let mut lab = Lab::new(3, 1);
    for (ends, links) in [
        ("w1", "m1-w1 m2-w1 m3-w1"),
        ("leader", "m1-m2 m1-m3 m1-w1"),
        ("m1 w1 | m2 m3", "m1-m2 m1-m3 m2-w1 m3-w1"),
        ("m1|m2|m3", "m1-m2 m1-m3 m2-m3"),
        ("m1 w1", "m1-w1"),
    ] {
        lab.run(&format!("link {ends} latency=80ms loss=3% mtu=1400")).unwrap();
        assert_eq!((changed_links(&lab).as_str(), listed(&mut lab).len()), (links, 1), "{ends}");
        lab.run(&format!("link {ends} down; link {ends} ok")).unwrap();
        assert_eq!((changed_links(&lab).as_str(), listed(&mut lab).len()), ("", 0), "{ends}");
    }
    for line in
        ["link m1 | m2 w9 loss=5%", "link m1 | m1 loss=5%", "link m1 | loss=5%", "link m1 m2 m3 loss=5%", "link m1"]
    {
        assert!(lab.run(line).is_err(), "{line}");
        assert_eq!(changed_links(&lab), "");
    }
}

/// Each fault, and the repair that `look` names. `A` and `B` are hosts that no other fault has.
const FAULTS: [(&str, &str); 21] = [
    ("kill A", "boot A"),
    ("stop A", "boot A"),
    ("kill A daemon", "boot A daemon"),
    ("stop A daemon", "boot A daemon"),
    ("pause A", "resume A"),
    ("link A B down", "link A B up"),
    ("cut B -> A", "link B A up"),
    ("link A B flap=3s", "link A B flap=off"),
    ("link A B loss=100%", "link A B ok"),
    ("link A B jitter=1s duplicate=5%", "link A B ok"),
    ("link A B mtu=1400", "link A B ok"),
    ("link A latency=300ms", "link A ok"),
    ("on A; sudo ip link set eth0 down; on m1", "heal A"),
    ("block A 7946", "unblock A 7946"),
    ("block A 4789 out", "unblock A 4789"),
    ("disk A full", "disk A ok"),
    ("disk A exhausted", "disk A ok"),
    ("disk A slow=20ms", "disk A ok"),
    ("clock A +200d", "clock A ok"),
    ("clock A drift=500ppm", "clock A ok"),
    ("registry down for A", "registry up for A"),
];
const GLOBAL_FAULTS: [(&str, &str); 3] =
    [("registry down", "registry up"), ("registry slow=5s", "registry up"), ("partition m1", "heal")];

fn assert_sound(lab: &mut Lab) {
    lab.run("wait 10s").unwrap();
    assert_eq!(listed(lab), BTreeSet::new());
    let world = lab.session().world();
    for host in world.hosts() {
        assert!(host.daemon == DaemonState::Running && !host.is_paused() && !host.disk.full);
        assert_eq!((host.wall(world.now()), host.disk.latency), (world.now(), world.env.settings.disk_latency));
        assert!(world.env.net.passable(host.id, HostId(0), 4789));
    }
    assert!(world.env.net.cuts().is_empty() && world.env.net.blocked().count() == 0 && changed_links(lab).is_empty());
    assert!(!world.env.registry.is_down() && world.env.registry.lost().count() == 0);
}

#[test]
#[ignore = "slow"]
fn look_lists_exactly_the_faults_in_force_and_none_after_heal_all() {
    for seed in 0..u64::from(cases(60)) {
        let mut random = Seed(seed).stream("faults", &0u8);
        let mut lab = Lab::with_seed(3, 6, seed);
        let mut faults = FAULTS;
        random.shuffle(&mut faults);
        let global = GLOBAL_FAULTS[random.below(3) as usize];
        let hosts = [("m2", "w1"), ("m3", "w2"), ("w3", "w4"), ("w5", "w6")];
        let mut expected = BTreeSet::new();
        for ((fault, repair), (a, b)) in faults.into_iter().zip(hosts).chain([(global, ("", ""))]) {
            let [fault, repair] = [fault, repair].map(|line| line.replace('A', a).replace('B', b));
            lab.run(&format!("{fault}; wait {}s", random.below(5))).unwrap();
            if repair != global.1 && random.chance(1, 4) {
                lab.run(&repair).unwrap();
            } else {
                expected.insert(repair);
            }
            assert_eq!(listed(&mut lab), expected, "seed {seed}: {fault}");
        }
        lab.run("heal all").unwrap();
        assert_sound(&mut lab);
    }
}

#[test]
#[ignore = "slow"]
fn heal_all_repairs_faults_that_overlap() {
    for seed in 0..u64::from(cases(60)) {
        let mut random = Seed(seed).stream("overlapping faults", &0u8);
        let mut lab = Lab::with_seed(2, 2, seed);
        let all = [&FAULTS[..], &GLOBAL_FAULTS].concat();
        for _ in 0..12 {
            let mut hosts = ["m2", "w1", "w2"];
            random.shuffle(&mut hosts);
            let fault = all[random.below(all.len() as u64) as usize].0.replace('A', hosts[0]).replace('B', hosts[1]);
            // A host that is off refuses some faults.
            _ = lab.run(&fault);
            lab.run("on m1; wait 1s").unwrap();
        }
        lab.run("heal all").unwrap();
        assert_sound(&mut lab);
    }
}

#[test]
fn plain_heal_keeps_its_effect_and_names_what_remains() {
    for (fault, repair) in [
        ("link m1 m2 latency=300ms", "link m1 m2 ok"),
        ("link m1 w1 flap=20s", "link m1 w1 flap=off"),
        ("block w1 7946; partition m2", "unblock w1 7946"),
    ] {
        let mut lab = Lab::new(2, 1);
        let expected = BTreeSet::from([repair.to_owned()]);
        assert_eq!(repairs(&lab.run(&format!("{fault}; heal")).unwrap()), expected);
        assert_eq!(listed(&mut lab), expected);
    }
}

#[test]
fn a_port_is_closed_while_ufw_or_a_fault_closes_it_and_only_the_fault_is_listed() {
    let mut lab = Lab::new(1, 1);
    lab.run("on w1; sudo ufw default allow; sudo ufw --force enable").unwrap();
    let mut random = Seed(1).stream("ports", &0u8);
    let (mut is_denied, mut is_blocked) = (false, false);
    let commands =
        ["ufw deny 4789", "ufw allow 4789", "block w1 4789", "heal all", "unblock", "unblock w1", "unblock w1 4789"];
    for _ in 0..100 {
        let command = commands[random.below(commands.len() as u64) as usize];
        assert_eq!(lab.run(command).is_ok(), is_blocked || !command.starts_with("unblock w1"), "{command}");
        if command.starts_with("ufw") {
            is_denied = command.contains("deny");
        } else {
            is_blocked = command.starts_with("block");
        }
        assert_eq!(lab.session().world().env.net.passable(HostId(0), HostId(1), 4789), !is_denied && !is_blocked);
        assert_eq!(listed(&mut lab).len(), usize::from(is_blocked), "{command}");
    }
}

#[test]
fn heal_all_does_not_hide_a_firewall_that_breaks_the_routing_mesh() {
    let mut lab = Lab::new(1, 2);
    lab.run("on w1; for port in 22 2377 7946; do sudo ufw allow $port; done; sudo ufw --force enable; on m1").unwrap();
    lab.run("docker service create -d --name web --replicas 3 -p 80:80 nginx; wait 25s").unwrap();
    lab.run("kill w2; wait 30s; heal all; wait 2m; load http://m1/ rate=5/s for=2s; true").unwrap();
    lab.check("requests.failed > 0").unwrap();
}

#[test]
fn a_lesson_judges_the_commands_that_heal_all_stands_for() {
    let sandbox = Sandbox::empty("heal-all-lesson");
    sandbox.copy_in(&root().join("tests/attempts/71a8730/lessons"), "lessons");
    sandbox.edit(
        "lessons/01-any-means/lesson.toml",
        r#""goal" in services"#,
        r#"ran("unblock w1") && ran("registry up")"#,
    );
    sandbox.edit("lessons/01-any-means/en.toml", "missing = ", "# ");
    for (student, fault, state) in [("s1", "block w1 80", "passed"), ("s2", "disk w1 slow=1s", "open")] {
        let typed = format!("\n{fault}; registry down\nheal all\nwait 1s\n");
        sandbox.ok(&format!("learn any-means --student {student} --record {student}.rec"), &typed);
        assert_eq!(sandbox.grades(&format!("{student}.rec"))[0]["state"], state);
    }
}

#[test]
#[ignore = "slow"]
fn an_incident_refuses_heal_all() {
    let output = Sandbox::empty("heal-all-incident").run("incident --seed 1", "heal all\necho status $?\n");
    assert!(output.stdout.contains("status 1"), "{}{}", output.stdout, output.stderr);
}

#[test]
fn lab_commands_take_days() {
    let mut lab = Lab::new(1, 0);
    lab.set_timeout("100h").unwrap();
    lab.run("wait 1d; wait 0.5d; wait 1d2h; clock m1 -1d1h").unwrap();
    let world = lab.session().world();
    assert_eq!(lab.now().nanos(), Duration::from_hours(62).as_nanos());
    assert_eq!(world.host(HostId(0)).clock_ahead(lab.now()), Duration::from_hours(-25));
    for line in ["wait d", "wait -1d", "wait 1h1d", "wait 1d-2h", "wait 1d1d", "wait 200000d", "clock m1 +40000d"] {
        assert!(lab.run(line).is_err(), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn the_summary_of_a_load_is_short_and_keeps_its_counts() {
    let mut lab = Lab::new(1, 3);
    lab.run("docker service create -q --name web --replicas 40 -p 80:80 nginx; link m1 w1 flap=5s").unwrap();
    let summary = lab.run("(load http://m1 rate=5/s for=2m) || true").unwrap();
    assert!(summary.lines().count() <= 6 && summary.lines().all(|line| line.chars().count() <= 80), "{summary}");
    let failed = summary.split_whitespace().nth(4).unwrap();
    assert!(failed != "0" && summary.contains(&format!(" {failed} timeout")), "{summary}");
}

#[test]
fn a_rule_of_ufw_is_not_explained_as_a_fault_that_somebody_injected() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker service create -q --name web -p 80:80 --constraint node.hostname==w1 nginx").unwrap();
    lab.run("ssh w1 'sudo ufw default allow; sudo ufw deny 4789; sudo ufw --force enable'; ! open http://m1/").unwrap();
    let answer = lab.run("why request").unwrap();
    assert!(answer.contains("`ufw` on w1") && !answer.contains("block w1"), "{answer}");
}
