//! What `why` says about partitions and bad links, against real writes and requests.

use super::harness::WhyHarness;
use super::outcomes::{argument, seeds};
use super::pattern::find;
use swarmlab::internals::engine::Seed;
use swarmlab::internals::observe::why::Fact;

const WEB: &str = "docker service create -q --name web --replicas 6 -p 8080:80 nginx";

fn stated<'a>(facts: &'a [Fact], kind: &str) -> Option<&'a Fact> {
    facts.iter().find_map(|fact| find(fact, kind))
}

fn all_stated<'a>(facts: &'a [Fact], kind: &str) -> Vec<&'a Fact> {
    facts.iter().flat_map(|fact| if fact.kind == kind { vec![fact] } else { all_stated(&fact.parts, kind) }).collect()
}

fn writes(lab: &WhyHarness, host: &str) -> bool {
    let mut copy = lab.clone();
    copy.run(&format!("on {host}; echo x | docker config create probe -"));
    copy.status() == 0
}

/// The host to which an answer sends its reader.
fn redirection(answer: &str) -> Option<String> {
    let words = Vec::from_iter(answer.split_whitespace()).join(" ");
    Some(words.split_once("`on ")?.1.split_once('`')?.0.to_owned())
}

#[test]
fn the_sides_their_managers_and_the_working_prompt_are_named() {
    let mut lab = WhyHarness::swarm(1, 5, 2);
    lab.run("partition m1 m2 w1 | m3 m4 m5 w2; wait 1m");
    let facts = lab.session.diagnose("quorum").unwrap().facts();
    let sides = all_stated(&facts, "partition_side");
    let sides = sides.iter().map(|side| ["side", "hosts", "managers", "quorum"].map(|name| argument(side, name)));
    let expected = [["A", "m1, m2 and w1", "2", "false"], ["B", "m3, m4, m5 and w2", "3", "true"]];
    assert_eq!(Vec::from_iter(sides), expected);
    assert!(!writes(&lab, "m1"));
    assert!(writes(&lab, argument(stated(&facts, "prompt_on_minority").unwrap(), "manager")));
}

#[test]
fn a_side_with_most_managers_and_no_quorum_has_a_reason() {
    let mut lab = WhyHarness::swarm(1, 3, 2);
    lab.run("partition m1 w1 | m2 m3 w2; wait 1s");
    assert!(stated(&lab.assessment().facts(), "partition_side_disconnected").is_none());
    lab.run("link m2 m3 loss=90%; wait 1m");
    assert!(stated(&lab.assessment().facts(), "partition_side_disconnected").is_some());
}

#[test]
#[ignore = "slow"]
fn a_write_succeeds_exactly_where_why_says_that_it_will() {
    for seed in 1..=seeds().min(100) {
        let mut random = Seed(seed).stream("partition", &0u8);
        let mut lab = WhyHarness::swarm(seed, 2 + random.below(4) as usize, 1 + random.below(2) as usize);
        let mut hosts = Vec::from_iter(lab.session.world().hosts().iter().map(|host| host.name.to_string()));
        random.shuffle(&mut hosts);
        let count = 2 + random.below(2) as usize;
        let mut groups = vec![Vec::new(); count];
        for (index, host) in hosts.iter().enumerate() {
            groups[if index < count { index } else { random.below(count as u64) as usize }].push(host.as_str());
        }
        let line = Vec::from_iter(groups.iter().map(|group| group.join(" "))).join(" | ");
        let prompt = &hosts[random.below(hosts.len() as u64) as usize];
        lab.run(&format!("partition {line}; wait 2m; on {prompt}"));
        let answer = lab.run("why");
        let facts = lab.assessment().facts();
        let sides = all_stated(&facts, "partition_side");
        assert!(sides.len() >= count, "{line}\n{answer}");
        let majority = sides.iter().find(|side| argument(side, "quorum") == "true").map(|side| argument(side, "hosts"));
        let group = majority.and_then(|names| groups.iter().find(|group| group.contains(&&names[..2])));
        for host in hosts.iter().filter(|host| host.starts_with('m')) {
            let is_promised = group.is_some_and(|group| group.contains(&host.as_str()));
            assert_eq!(writes(&lab, host), is_promised, "{host} after {line}\n{answer}");
        }
        let other = redirection(&answer);
        assert_eq!(writes(&lab, prompt), majority.is_some() && other.is_none(), "{prompt} after {line}\n{answer}");
        assert!(other.is_none_or(|host| writes(&lab, &host)), "{line}\n{answer}");
    }
}

#[test]
#[ignore = "slow"]
fn the_verdict_follows_requests_that_fail_on_a_link() {
    for (setting, has_failures) in
        [("loss=50%", true), ("loss=20%", true), ("latency=800ms", true), ("loss=0.1%", false)]
    {
        let mut lab = WhyHarness::swarm(1, 3, 3);
        let summary = lab.run(&format!("{WEB}; link m1 w1 {setting}; load http://m1:8080 rate=5/s for=60s"));
        assert_eq!(summary.contains(" 0 failed"), !has_failures, "{setting}: {summary}");
        let facts = lab.assessment().facts();
        assert_eq!(stated(&facts, "verdict_partly_serving").is_some(), has_failures, "{setting}");
        assert_eq!(stated(&facts, "cause_requests_fail").is_some(), has_failures, "{setting}");
        assert!(lab.run("why web").contains("link m1 w1 ok"), "{setting}");
        lab.run("link m1 w1 ok; wait 1m");
        assert!(stated(&lab.assessment().facts(), "verdict_serving").is_some(), "{setting}");
    }
}

#[test]
#[ignore = "slow"]
fn links_with_one_fault_are_one_finding_with_only_that_setting() {
    let mut lab = WhyHarness::swarm(1, 3, 3);
    lab.run("link m1 m2 latency=2s; link m1 m3 latency=2s; wait 2m");
    let facts = lab.assessment().facts();
    assert_eq!(all_stated(&facts, "cause_poor_link").len(), 1);
    assert!(stated(&facts, "links_latency").is_some() && stated(&facts, "links_loss").is_none());
}

#[test]
#[ignore = "slow"]
fn a_flapping_link_is_named_whether_it_is_up_or_down() {
    let mut lab = WhyHarness::swarm(1, 3, 3);
    lab.run(&format!("{WEB}; link m1 w1 flap=20s; wait 150s"));
    for _ in 0..2 {
        lab.run("wait 20s");
        let facts = lab.assessment().facts();
        assert!(stated(&facts, "cause_link_flaps").is_some() && stated(&facts, "cause_link_down").is_none());
    }
}

#[test]
#[ignore = "slow"]
fn every_cut_is_named_although_one_command_heals_them_all() {
    let mut lab = WhyHarness::swarm(1, 3, 0);
    lab.run("cut m1 -> m2; cut m1 -> m3; wait 1m");
    let facts = lab.assessment().facts();
    let cuts = ["active_one_way", "cause_link_down"].into_iter().flat_map(|kind| all_stated(&facts, kind));
    let mut ends = Vec::from_iter(cuts.map(|cut| argument(cut, "to")));
    ends.sort();
    assert_eq!(ends, ["m2", "m3"]);
}

#[test]
#[ignore = "slow"]
fn a_slow_leader_is_no_reason_to_force_a_new_cluster() {
    let mut lab = WhyHarness::swarm(1, 3, 0);
    let answer = lab.run("link m1 latency=6s; wait 2m; why");
    assert!(answer.contains("link m1 ok") && !answer.contains("--force-new-cluster"), "{answer}");
}

#[test]
#[ignore = "slow"]
fn a_repair_of_the_quorum_says_when_writes_work_again() {
    let mut lab = WhyHarness::swarm(0, 3, 3);
    lab.run(&format!("{WEB}; link m1 | m2 | m3 loss=60%; wait 1m"));
    let facts = lab.session.diagnose("").unwrap().facts();
    let time = argument(stated(&facts, "trial_control_plane_later").unwrap(), "time");
    lab.run(&format!("link m1 | m2 | m3 ok; wait {time}"));
    assert!(["m1", "m2", "m3"].iter().any(|host| writes(&lab, host)));
}

#[test]
fn a_slow_link_is_named_although_nothing_fails() {
    let mut lab = WhyHarness::swarm(1, 1, 2);
    assert!(lab.run("link w1 latency=200ms; why").contains("link w1 ok"));
}
