//! The plainest stories, enumerated: a fault of a host, a partition, two faults or a broken update, and then `why`.
//!
//! `SWARMLAB_WHY_SHARE=K/N` runs every Nth story from the Kth on. `1/1` runs all, as a full run does.

use super::harness::WhyHarness;
use super::pattern::find;
use crate::support::{compiled, full_run, root, snapshot_settings};
use std::collections::BTreeMap;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::observe::why::{Explanation, Fact};

const DELAYS: [&str; 6] = ["5s", "15s", "30s", "1m", "3m", "10m"];
const MAX_ROWS: usize = 12;
const SETUP: &str = "image crash exits=1 after=2s listens_after=0s; image late exits=1 after=20s listens_after=0s
    docker service create -q --name web --replicas 4 -p 8080:80 nginx:1.25";

const KILL: &str = "kill $HOST";
const KILL_DAEMON: &str = "kill $HOST daemon";
const PAUSE: &str = "pause $HOST";
const PARTITION: &str = "partition $HOST | $REST";
const FAULTS: [&str; 8] = [
    KILL,
    KILL_DAEMON,
    PAUSE,
    PARTITION,
    "stop $HOST",
    "stop $HOST daemon",
    "ssh $HOST ip link set eth0 down",
    "disk $HOST full",
];
const FAULT_PAIRS: [[&str; 2]; 4] = [[KILL, KILL], [KILL, PARTITION], [PARTITION, KILL_DAEMON], [KILL_DAEMON, PAUSE]];
/// m1 is the leader.
const HOST_PAIRS: [[&str; 2]; 5] = [["m1", "m2"], ["m2", "m3"], ["m1", "w1"], ["m2", "w1"], ["w1", "w2"]];
const UPDATES: [&str; 11] = [
    "--image nginx:nope",
    "--constraint-add node.labels.zone==a",
    "--image crash",
    "--image late",
    "--image redis:7",
    "--entrypoint /missing",
    "--user nobody-here",
    "--health-cmd false --health-interval 2s",
    "--reserve-memory 900G",
    "--mount-add type=bind,src=/srv/missing,dst=/srv",
    "--publish-rm 80 --publish-add 8080:81",
];

fn hosts(lab: &WhyHarness) -> Vec<&str> {
    lab.session.world().hosts().iter().map(|host| &*host.name).collect()
}

/// The line for a fault, if the cluster has the host.
fn inject(fault: &str, host: &str, hosts: &[&str]) -> Option<String> {
    let rest: Vec<&str> = hosts.iter().copied().filter(|other| *other != host).collect();
    hosts.contains(&host).then(|| fault.replace("$HOST", host).replace("$REST", &rest.join(" ")))
}

/// The causes of each story.
fn plots(hosts: &[&str]) -> Vec<Vec<String>> {
    let updates = UPDATES.map(|flags| Some(format!("docker service update -d {flags} web")));
    let mut plots = Vec::new();
    for fault in FAULTS {
        plots.extend(["m1", "m2", "w1"].map(|host| vec![inject(fault, host, hosts)]));
    }
    plots.extend(updates.clone().map(|update| vec![update]));
    for [first, second] in FAULT_PAIRS {
        plots.extend(HOST_PAIRS.map(|[one, other]| vec![inject(first, one, hosts), inject(second, other, hosts)]));
    }
    for update in &updates[..2] {
        plots.push(vec![update.clone(), inject(PARTITION, "m1", hosts)]);
        plots.push(vec![update.clone(), inject(KILL, "w1", hosts)]);
    }
    plots.into_iter().filter_map(|plot| plot.into_iter().collect()).collect()
}

/// The K and N of the stories to run. The usual N is a prime, so that the sample varies in every respect.
fn share() -> (usize, usize) {
    let usual = if full_run() { "1/1" } else { "1/97" };
    let share = std::env::var_os("SWARMLAB_WHY_SHARE").unwrap_or_else(|| usual.into());
    let (first, step) = share.to_str().and_then(|share| share.split_once('/')).expect("K/N");
    (first.parse().unwrap(), step.parse().unwrap())
}

/// Checks the selected stories that have at most this many causes, each with its lab and its number of causes.
fn check_stories(max_causes: usize, mut check: impl FnMut(WhyHarness, usize) -> Result<(), String>) {
    let (first, step) = share();
    let mut number = 0;
    let mut count = 0;
    let mut failures = 0;
    for (managers, seed) in [3, 1, 5].into_iter().flat_map(|managers| (0..3).map(move |seed| (managers, seed))) {
        let mut start = WhyHarness::swarm(seed, managers, 2);
        start.run(SETUP);
        assert!(start.run("docker node inspect -f '{{.ManagerStatus.Leader}}' m1").contains("true"));
        for plot in plots(&hosts(&start)).into_iter().filter(|plot| plot.len() <= max_causes) {
            for delay in DELAYS {
                number += 1;
                if number % step != first % step {
                    continue;
                }
                count += 1;
                let script = format!("{}; wait {delay}", plot.join("; "));
                let mut lab = start.clone();
                lab.run(&script);
                if let Err(problem) = check(lab, plot.len()) {
                    println!("== --managers {managers} --workers 2 --seed {seed}: {script}\n{problem}");
                    failures += 1;
                }
            }
        }
    }
    println!("{count} of {number} stories, {failures} failures");
    assert!(count > 0 && failures == 0);
}

fn states(answer: &Explanation, kind: &'static str) -> bool {
    answer.facts().iter().any(|fact| find(fact, kind).is_some())
}

/// Types each advised command until `why` has none. Each cause may take one answer, and Swarm one more to settle.
fn follow(mut lab: WhyHarness, causes: usize) -> Result<(), String> {
    let mut transcript = String::new();
    for _ in 0..causes + 2 {
        let answer = lab.session.diagnose("").unwrap();
        transcript += &format!("$ why\n{answer}");
        if states(&answer, "trial_worse") || states(&answer, "trial_failed") {
            return Err(format!("{transcript}It advises against a repair."));
        }
        let Some(next) = answer.facts().into_iter().find(|fact| fact.kind == "next") else {
            let is_quiet = states(&answer, "assessment_no_fault") && answer.facts().len() == 2;
            return if is_quiet { check_restored(lab).map_err(|state| transcript + &state) } else { Err(transcript) };
        };
        transcript += &lab.run(&next.arguments[0].1);
        if lab.status() != 0 {
            return Err(format!("{transcript}The command failed."));
        }
        lab.run("wait 4m");
    }
    Err(format!("{transcript}It still reports something."))
}

/// Asks Docker and the clients, and not `why`.
fn check_restored(mut lab: WhyHarness) -> Result<(), String> {
    let count = hosts(&lab).len();
    let names = hosts(&lab).join(" ");
    let state = lab.run(&format!(
        "docker node ls; docker service ls
        for h in {names}; do for i in 1 2 3 4; do curl -s -m 2 -o /dev/null -w 'status %{{http_code}} ' $h:8080; done; done"
    ));
    let has_nodes = state.matches(" Ready ").count() == count && !state.contains("Unreachable");
    let is_served = state.contains(" 4/4 ") && state.matches("status 200").count() == 4 * count;
    if has_nodes && is_served { Ok(()) } else { Err(state) }
}

#[test]
#[ignore = "slow"]
fn following_why_restores_every_node_and_client() {
    check_stories(2, follow);
}

/// The rows that an answer takes at 80 columns, apart from its warnings.
fn rows(text: &str) -> usize {
    let text = compiled(r"(?m)^  (Warning|Внимание): .*\n(    .*\n)*").replace_all(text, "").into_owned();
    super::combined::rows(&text)
}

/// Names the sentences of an answer after the verdicts. Answers that differ only in their arguments have one form.
fn form(answer: &Explanation) -> String {
    let sentences = answer.facts().into_iter().skip(1).flat_map(|fact| fact.parts);
    let kinds =
        sentences.map(|Fact { kind, .. }| kind).filter(|kind| !matches!(*kind, "answer_next" | "answer_details"));
    format!("== {}\n", kinds.collect::<Vec<_>>().join(" "))
}

#[test]
#[ignore = "slow"]
fn the_answers_for_one_cause_are_short_and_have_known_forms() {
    let is_whole = share() == (1, 1);
    let known = std::fs::read_to_string(root().join("snapshots/why_forms.snap")).unwrap_or_default();
    let mut forms = BTreeMap::new();
    check_stories(1, |lab, _| {
        let answer = lab.session.diagnose("").unwrap();
        let texts: Vec<String> = Locale::all().map(|locale| answer.render(locale)).collect();
        let form = form(&answer);
        let is_first = !forms.contains_key(&form);
        forms.entry(form.clone()).or_insert_with(|| texts.join("\n"));
        if texts.iter().any(|text| rows(text) > MAX_ROWS) {
            return Err(format!("{}It is too long.", texts.concat()));
        }
        if is_first && !is_whole && !known.contains(&form) {
            return Err(format!("{answer}The snapshot lacks this form."));
        }
        Ok(())
    });
    if is_whole {
        let text: Vec<String> = forms.into_iter().map(|(form, example)| form + &example).collect();
        snapshot_settings().bind(|| insta::assert_snapshot!("why_forms", text.join("\n")));
    }
}
