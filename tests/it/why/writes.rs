//! Refused votes, overwritten entries and the fate of a write, compared with the members' own state.

use super::harness::WhyHarness;
use super::pattern::find;
use crate::support::random_input::RandomInput;
use crate::support::{cases, root};
use std::collections::BTreeSet;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::entries;
use swarmlab::internals::observe::why::Explanation;
use swarmlab::internals::raft::{Entry, EntryKind, NONE, Role, VoteRefusal};
use swarmlab::internals::swarm::manager::steps::{RaftStep, RefusedVote};
use swarmlab::internals::swarm::store::{Change, Proposal, ProposalKind};
use swarmlab::internals::swarm::world::World;
use swarmlab::internals::swarm::world::record::TraceEvent;

const FATES: [&str; 8] =
    ["never_proposed", "waiting", "uncommitted", "superseded", "overwritten", "lost", "discarded", "committed"];

fn states(answer: &Explanation, message: &str) -> bool {
    answer.facts().iter().any(|fact| find(fact, message).is_some())
}

fn fate(lab: &WhyHarness) -> &'static str {
    let answer = lab.untraced().session.diagnose("last").unwrap();
    let fate = FATES.into_iter().find(|fate| states(&answer, &format!("cause_write_{fate}")));
    fate.unwrap_or_else(|| panic!("no fate: {answer}"))
}

fn advice(answer: &Explanation, number: usize) -> String {
    answer.facts().into_iter().filter(|fact| fact.kind == "next").nth(number).unwrap().arguments[0].1.clone()
}

#[test]
fn a_write_in_a_minority_is_overwritten_unless_the_network_heals_in_time() {
    let mut start = WhyHarness::swarm(0, 5, 0);
    start.run("docker service create -q --name web nginx; partition m1 m2 | m3 m4 m5");
    for (prefix, expected, replicas) in [("", "overwritten", "1/1"), ("timeout 3", "committed", "7/7")] {
        let mut lab = start.clone();
        lab.run(&format!("{prefix} docker service scale -d web=7\nheal; wait 2m"));
        assert_eq!(fate(&lab), expected);
        assert!(!lab.run("why last").contains("--help"));
        assert!(lab.run("docker service ls").contains(replicas));
    }
}

#[test]
fn a_write_that_a_daemon_has_yet_to_serve_waits_until_it_is_served_or_lost() {
    let start = WhyHarness::swarm(0, 3, 0);
    let cases = [
        ("pause m3", "resume m3", "committed"),
        ("pause m3", "kill m3", "never_proposed"),
        ("kill m3; partition m3; boot m3", "heal", "committed"),
        ("kill m3; partition m3; boot m3", "kill m3", "never_proposed"),
    ];
    for (before, after, expected) in cases {
        let mut lab = start.clone();
        lab.run(&format!("{before}; on m3; timeout 3 docker network create -d overlay late"));
        assert_eq!(fate(&lab), "waiting", "{before}");
        lab.run(&format!("on m1; {after}; wait 1m"));
        assert_eq!(fate(&lab), expected, "{before}; {after}");
        assert_eq!(in_logs(lab.session.world(), "late").1, expected == "committed");
    }
}

fn creates(entry: &Entry<std::sync::Arc<Proposal>>, name: &str) -> bool {
    let EntryKind::Normal(proposal) = &entry.kind else { return false };
    let ProposalKind::Changes(changes) = &proposal.kind;
    changes.iter().any(|(change, _)| matches!(change, Change::Network(network) if &**network.name() == name))
}

/// Whether any log has the entry that creates a network, and whether any member has committed it.
fn in_logs(world: &World, name: &str) -> (bool, bool) {
    let (mut is_stored, mut is_committed) = (false, false);
    for host in world.hosts() {
        let Some(entry) = entries::log(host).and_then(|log| log.iter_from(1).find(|it| creates(it, name))) else {
            continue;
        };
        is_stored = true;
        is_committed |= entries::entry_state(host, entry.index).unwrap().1 != entries::EntryState::Written;
    }
    (is_stored, is_committed)
}

/// The state of a member's Raft, just after the event in which it decided.
fn check_refusal(world: &World, refused: &RefusedVote) -> &'static str {
    let raft = |host: HostId| &world.host(host).manager.as_ref().unwrap().raft;
    let id = |host: HostId| world.host(host).disk.raft.as_ref().unwrap().member;
    let voter = raft(refused.voter);
    let (name, agrees) = match refused.reason {
        VoteRefusal::StaleTerm(term) => ("stale", refused.term < term && term <= voter.term()),
        VoteRefusal::Lease(leader) => {
            ("lease", voter.term() < refused.term && voter.leader() == id(leader) && voter.election_elapsed() < 10)
        }
        VoteRefusal::AlreadyVoted(chosen) => {
            ("voted", chosen != refused.candidate && (voter.term(), voter.vote()) == (refused.term, id(chosen)))
        }
        VoteRefusal::KnowsLeader(leader) => {
            ("leader", (voter.term(), voter.vote(), voter.leader()) == (refused.term, NONE, id(leader)))
        }
        VoteRefusal::OlderLog { candidate, voter: own } => {
            let asking = world.host(refused.candidate).manager.as_ref().map(|manager| &manager.raft);
            let asking = asking.filter(|raft| raft.role() == Role::Candidate && raft.term() == refused.term);
            let is_quoted = asking.is_none_or(|raft| (raft.last_term(), raft.last_index()) == candidate);
            ("log", candidate < own && own == (voter.last_term(), voter.last_index()) && is_quoted)
        }
    };
    assert!(agrees, "{refused:?} at {}", world.now());
    name
}

/// Runs a line, and checks what is said about each of its events. Adds the kinds of refusals to `seen`.
fn run_checked(lab: &mut WhyHarness, line: &str, seen: &mut BTreeSet<&'static str>) -> i32 {
    let terminal = lab.session.open(HostId(0), None);
    lab.session.type_lines(terminal, line).unwrap();
    let mut mark = lab.session.world().env.trace.mark();
    while !lab.session.is_idle(terminal) && lab.session.step() {
        let world = lab.session.world();
        for record in world.env.trace.since(std::mem::replace(&mut mark, world.env.trace.mark())) {
            match &record.what {
                TraceEvent::VoteRefused(refused) => _ = seen.insert(check_refusal(world, refused)),
                TraceEvent::Overwritten(overwrite) => {
                    let entry = &overwrite.entry;
                    assert!(!entries::log(world.host(overwrite.member)).unwrap().matches(entry.index, entry.term));
                    // The allocator's entry for a network follows only a committed creation.
                    let name = overwrite.command.as_ref().and_then(|command| command.split(' ').next_back());
                    assert!(name.is_none_or(|name| creates(entry, name)), "{overwrite:?}");
                }
                _ => {}
            }
        }
        if let Some((host, RaftStep::Voted { candidate, term })) = world.env.latest_raft_step.at(world.now())
            && let (Some(voter), Some(candidate)) = (&world.host(host).manager, &world.host(*candidate).disk.raft)
        {
            assert_eq!((voter.raft.term(), voter.raft.vote()), (*term, candidate.member));
        }
    }
    assert_eq!(lab.session.broken(), None);
    lab.session.terminal(terminal).status
}

/// A command that succeeds, so that `why last` is still about the write.
fn random_fault(random: &mut RandomInput, lab: &WhyHarness) -> String {
    let hosts = lab.session.world().hosts();
    let managers = hosts.len();
    let [a, b] = [(); 2].map(|()| 1 + random.below(managers));
    match random.below(7) {
        0 | 1 if a != b && managers > 3 => format!("partition m{a} m{b}"),
        0..=2 => format!("partition m{a}"),
        3 if a != b => format!("cut m{a} -> m{b}"),
        3 | 4 if hosts[a - 1].manager.is_some() => format!("kill m{a}"),
        5 => "heal all".to_owned(),
        _ => format!("wait {}s", 1 + random.below(25)),
    }
}

#[test]
#[ignore = "slow"]
fn every_reason_and_every_fate_agrees_with_the_logs() {
    let (mut refusals, mut fates) = (BTreeSet::new(), BTreeSet::new());
    let seeds = if crate::support::full_run() { 200 } else { cases(24) };
    for seed in 0..u64::from(seeds) {
        let managers = [3, 5][seed as usize % 2];
        let (mut lab, mut random) = (WhyHarness::swarm(seed, managers, 0), RandomInput::new(seed));
        let mut verdicts = Vec::new();
        for round in 0..4 {
            let name = format!("n{round}");
            // Each round starts by cutting off or stopping a manager, often the one that gets the write.
            let host = lab.session.world().hosts().iter().find(|it| it.manager.as_ref().is_some_and(|it| it.leads()));
            let host = host.filter(|_| random.below(3) > 0).map_or(1 + random.below(managers), |it| it.id.index() + 1);
            let first = if random.below(2) == 0 { format!("partition m{host}") } else { "true".to_owned() };
            let line = format!("{first}; {}", random_fault(&mut random, &lab));
            run_checked(&mut lab, &line, &mut refusals);
            if lab.session.world().hosts()[host - 1].manager.is_none() {
                continue;
            }
            let timeout = [1, 3, 60][random.below(3)];
            let write = format!("on m{host}; timeout {timeout} docker network create -d overlay {name}");
            if run_checked(&mut lab, &write, &mut refusals) == 0 {
                verdicts.push((name, true));
                continue;
            }
            for _ in 0..4 {
                let (fate, logs) = (fate(&lab), in_logs(lab.session.world(), &name));
                let expected = match fate {
                    "committed" => (true, true),
                    "uncommitted" | "superseded" => (true, false),
                    _ => (false, false),
                };
                // A power cut may lose a commit index, but not the entry.
                assert!(
                    logs == expected || (fate, logs) == ("committed", (true, false)),
                    "seed {seed}: {fate}, {logs:?}"
                );
                fates.insert(fate);
                if !matches!(fate, "waiting" | "uncommitted") {
                    verdicts.push((name.clone(), fate == "committed"));
                }
                let line = format!("{}; wait {}s", random_fault(&mut random, &lab), 1 + random.below(30));
                run_checked(&mut lab, &line, &mut refusals);
            }
        }
        run_checked(&mut lab, "heal all; wait 5m", &mut refusals);
        for (name, exists) in verdicts {
            assert_eq!(in_logs(lab.session.world(), &name), (exists, exists), "seed {seed}: {name}");
        }
    }
    let usual = ["never_proposed", "uncommitted", "superseded", "overwritten", "committed"];
    assert!(usual.iter().all(|fate| fates.contains(fate)), "{fates:?}");
    assert!(["lease", "voted", "log"].iter().all(|reason| refusals.contains(reason)), "{refusals:?}");
}

#[test]
#[ignore = "slow"]
fn a_forced_cluster_names_what_it_lacks_and_how_to_get_it_back() {
    let script = std::fs::read_to_string(root().join("tests/cases/lecture/stale-survivor.lab")).unwrap();
    let (before, after) = script.split_once("docker swarm init").unwrap();
    let mut start = WhyHarness::swarm(0, 5, 0);
    start.run(before);
    // With two of them gone for good, the old cluster has no majority.
    for loss in ["", "partition m4 m5; boot m4 m5; for h in m4 m5; do ssh $h docker swarm leave --force; done"] {
        let mut lab = start.clone();
        lab.run(loss);
        lab.run(&format!("docker swarm init{}", after.split_once("why").unwrap().0));
        let answer = lab.session.diagnose("").unwrap();
        assert!(states(&answer, "caution_erases_logs") && answer.to_string().contains("service billing"), "{answer}");
        for rescue in [advice(&answer, 1), advice(&lab.session.diagnose("billing").unwrap(), 0)] {
            let output = lab.clone().run(&rescue);
            assert!(output.contains("\"Name\": \"billing\""), "{rescue}\n{output}");
        }
        let mut other = lab.clone();
        other.run("docker service create -d --name stuck --constraint node.labels.disk==ssd nginx:1.27; wait 20s");
        let aside = other.session.diagnose("stuck").unwrap();
        assert!(states(&aside, "answer_fault") && states(&aside, "caution_erases_logs"), "{aside}");
        lab.run("docker service create -d --name billing nginx:1.27");
        assert!(!states(&lab.session.diagnose("").unwrap(), "caution_erases_logs"));
    }
}

#[test]
#[ignore = "slow"]
fn an_election_behind_a_partition_is_not_blamed_on_the_other_side() {
    for seed in 0..u64::from(cases(6)) {
        for (managers, minority) in [(3, "m1"), (5, "m1 m2")] {
            let mut lab = WhyHarness::swarm(seed, managers, 0);
            lab.run(&format!("wait 8s; partition {minority}"));
            lab.pass(Duration::from_secs(40));
            let facts = lab.session.explain("leader").unwrap().facts();
            let chain = facts.iter().filter(|fact| matches!(fact.kind, "link" | "because"));
            let kinds = Vec::from_iter(chain.flat_map(|fact| ["stepped_down", "fault"].map(|kind| find(fact, kind))));
            let kinds = BTreeSet::from_iter(kinds.into_iter().flatten().map(|fact| fact.kind));
            assert_eq!(kinds, BTreeSet::from(["fault"]), "seed {seed}, {managers} managers");
        }
    }
}
