//! The rules of `why`, tested with the cases in `tests/cases/why/`.
//!
//! A case starts with `== MANAGERS+WORKERS TITLE`, or `== HOSTS TITLE` for hosts without a swarm. Its other lines are
//! commands, except for these:
//!
//! | Line | Checks |
//! | --- | --- |
//! | `? SUBJECT: RULE.. [~ TEXT]` | The first three lines after the verdicts and the change state these causes and contain the text. The suggested command succeeds on the first host and on the last. |
//! | `! SUBJECT: RULE` | The rule is quiet. |
//! | `+ SUBJECT: MESSAGE [~ TEXT]` | The answer has this message and the text anywhere. |
//! | `?> TEXT`, `?> !TEXT` | The command suggested for the last `?` contains the text, or does not. |
//! | `?! WARNING [~ TEXT]` | The answer to the last `?` has this warning, named without `caution_`, with the text in an argument. |
//! | `= LEVEL` | The assessment has this level. |
//! | `: STATE..` | The verdicts state these, named without `verdict_`. |
//! | `& LINE` | Nothing. The line runs in the background. |
//! | `fix` | The command suggested for the last `?` repairs the cause: a minute later, its last rule is quiet. |
//!
//! Every `?` also runs the suggested command on a copy, which must lose nothing that a warning has not announced.
//! A command that only looks must have a label, and must not repeat the question.
//!
//! A `*` after the number of workers gives the last host a rare architecture and the engine label `disk=ssd`.
//! A `%` there gives every link 1 % loss.
//!
//! A rule is named by its message, without `cause_`. The subject `-` is the whole cluster.

use super::harness::WhyHarness;
use super::inventory::{Asset, inventory};
use super::pattern::find;
use crate::support::{compiled, full_run, module_source, root};
use std::collections::BTreeSet;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::why::{Explanation, Fact};
use swarmlab::internals::session::{is_known_line, is_read_only_line};
use swarmlab::internals::swarm::world::WorldConfig;

fn states(facts: &[Fact], rule: &str) -> bool {
    facts.iter().any(|fact| fact.kind.strip_prefix("cause_").unwrap_or(fact.kind) == rule || states(&fact.parts, rule))
}

fn suggestion(answer: &Explanation) -> String {
    let Some(next) = answer.facts().into_iter().find(|fact| fact.kind == "next") else {
        assert!(states(&answer.facts(), "assessment_no_fault"), "only a healthy swarm needs no command:\n{answer}");
        return "true".to_owned();
    };
    next.arguments[0].1.clone()
}

/// Whether a suggested line neither changes anything nor waits.
pub fn only_looks(line: &str) -> bool {
    let remote = line.strip_prefix("ssh ").and_then(|rest| rest.split_once(' '));
    let command = remote.map_or(line, |(_, command)| command).replace(['\'', '\\'], "");
    let is_read_only = is_known_line(&command) && is_read_only_line(&command);
    matches!(&*command, "ip addr" | "docker plugin ls") || (is_read_only && !command.starts_with("wait"))
}

/// A command that only looks must follow a label that says so, and one that repairs must not.
fn check_labels(answer: &Explanation) -> Result<(), String> {
    let text = answer.to_string();
    let commands = answer.facts().into_iter().filter(|fact| fact.kind == "next");
    for command in commands.map(|fact| fact.arguments[0].1.clone()) {
        let before = text.split(&format!("\n    {command}\n")).next().unwrap_or_default();
        let before = Vec::from_iter(before.split_whitespace()).join(" ");
        let announces_query =
            compiled(r"(To (see|review|list)|Show|List|Check that|or look at) [^.:]*:$").is_match(&before);
        let is_repeated = before.ends_with("Run it on a manager:");
        if announces_query != only_looks(&command) && !is_repeated {
            return Err(format!("`{command}` has the wrong label:\n{text}"));
        }
    }
    Ok(())
}

fn ask(lab: &WhyHarness, subject: &str) -> Result<Explanation, String> {
    lab.session.diagnose(subject.trim_start_matches('-')).map_err(|error| error.to_string())
}

fn run_suggestion(lab: &mut WhyHarness, answer: &Explanation) -> Result<(), String> {
    let command = suggestion(answer);
    let output = lab.run(&command);
    match lab.status() {
        0 => Ok(()),
        status => Err(format!("`{command}` exits with {status}:\n{output}")),
    }
}

/// The warnings of an answer's first step. Only a remark on an empty volume follows the command.
fn warnings(answer: &Explanation) -> Vec<Fact> {
    let facts = answer.facts();
    let command = facts.iter().position(|fact| fact.kind == "next").unwrap_or(facts.len());
    let warnings = facts.iter().enumerate().filter_map(|(index, fact)| {
        let warning = find(fact, "answer_warning")?.parts.first()?;
        (index < command || (index == command + 1 && warning.kind == "caution_added_volume")).then(|| warning.clone())
    });
    warnings.collect()
}

fn has_warning(answer: &Explanation, expected: &str) -> bool {
    let (id, text) = expected.split_once(" ~ ").unwrap_or((expected, ""));
    let mut alike = warnings(answer).into_iter().filter(|warning| warning.kind == format!("caution_{id}"));
    alike.any(|warning| warning.arguments.iter().any(|(_, value)| value.contains(text)))
}

/// Runs the suggested command on a copy, and fails if that loses something without a warning.
fn check_safe(lab: &WhyHarness, answer: &Explanation) -> Result<(), String> {
    let before = inventory(lab.session.world(), &BTreeSet::new());
    let mut copy = lab.clone();
    copy.run(&suggestion(answer));
    copy.pass(Duration::from_minutes(1));
    let (after, warnings) = (inventory(copy.session.world(), &before), warnings(answer));
    let is_announced = |asset: &&Asset| warnings.iter().any(|warning| asset.is_announced_by(warning.kind));
    let mut lost: Vec<&Asset> = before.difference(&after).filter(|asset| !is_announced(asset)).collect();
    if !lost.is_empty() {
        // The fault itself may lose it.
        let mut control = lab.clone();
        control.pass(copy.session.world().now() - lab.session.world().now());
        let without = inventory(control.session.world(), &before);
        lost.retain(|asset| without.contains(asset));
    }
    if lost.is_empty() { Ok(()) } else { Err(format!("the command loses {lost:#?}:\n{answer}")) }
}

fn check_answer(lab: &WhyHarness, subject: &str, expected: &str) -> Result<Explanation, String> {
    let (rules, phrase) = expected.split_once(" ~ ").unwrap_or((expected, ""));
    let answer = ask(lab, subject)?;
    let text = answer.to_string();
    if std::env::var_os("SWARMLAB_WHY_SHOW").is_some() {
        println!("$ why {subject}\n{text}");
    }
    let cause = first_paragraph(&answer);
    let facts = answer.facts();
    let opening = &facts[..=preamble(&answer)];
    let is_stated = rules.split(' ').all(|rule| states(opening, rule));
    if !is_stated || cause.len() > 3 || !cause.join(" ").contains(phrase) {
        return Err(format!("the first three lines do not state it:\n{text}"));
    }
    for locale in Locale::all().filter(|locale| *locale != Locale::ENGLISH) {
        assert_ne!(answer.render(locale), text);
    }
    let overview = lab.assessment();
    if first_paragraph(&overview).len() > 3 {
        return Err(format!("the assessment needs more than three lines:\n{overview}"));
    }
    if suggestion(&answer) == format!("why {}", subject.trim_start_matches('-')).trim_end() {
        return Err(format!("the answer repeats the question:\n{text}"));
    }
    check_labels(&answer)?;
    check_safe(lab, &answer)?;
    run_suggestion(&mut lab.clone(), &answer)?;
    if lab.session.world().hosts().len() == 1 {
        return Ok(answer);
    }
    let mut elsewhere = lab.clone();
    let last = lab.session.world().hosts().last().expect("there are hosts").name.clone();
    elsewhere.run(&format!("on {last}"));
    let remote = ask(&elsewhere, subject)?;
    run_suggestion(&mut elsewhere, &remote)?;
    Ok(answer)
}

/// The number of facts before the cause: the verdicts, and the change that it began with.
fn preamble(answer: &Explanation) -> usize {
    let precedes = |part: &Fact| part.kind == "verdict" || part.kind.starts_with("change_");
    answer.facts().iter().take_while(|fact| fact.parts.iter().any(precedes)).count()
}

/// The lines of the cause.
fn first_paragraph(answer: &Explanation) -> Vec<String> {
    let text = answer.to_string();
    let lines: Vec<&str> = text.lines().collect();
    // The two verdicts are one fact.
    let skipped = preamble(answer) + usize::from(states(&answer.facts()[..1], "verdict"));
    let cause = lines.chunk_by(|_, next| next.starts_with(' ')).nth(skipped).unwrap();
    cause.iter().map(|line| line.trim().to_owned()).collect()
}

fn check_that(answer: &Explanation, holds: impl Fn(&Explanation) -> bool) -> Result<(), String> {
    if holds(answer) { Ok(()) } else { Err(answer.to_string()) }
}

fn check_quiet(lab: &WhyHarness, subject: &str, rule: &str) -> Result<(), String> {
    match ask(lab, subject) {
        Ok(answer) if states(&answer.facts(), rule) => Err(format!("{rule} is not quiet:\n{answer}")),
        _ => Ok(()),
    }
}

fn cluster(case: &str) -> WhyHarness {
    let size = case.split(' ').next().expect("a title");
    match size.split_once('+') {
        Some((managers, workers)) => {
            let mut config =
                WorldConfig::swarm(0, managers.parse().unwrap(), workers.trim_end_matches(['*', '%']).parse().unwrap());
            if let Some(host) = config.hosts.last_mut().filter(|_| workers.ends_with('*')) {
                host.arch = "s390x".into();
                host.engine_labels.insert("disk".into(), "ssd".into());
            }
            if workers.ends_with('%') {
                config.link.loss_per_million = 10_000;
            }
            WhyHarness::new(config)
        }
        None => WhyHarness::machines(size.parse().unwrap()),
    }
}

fn run_case(case: &str) -> Result<(), String> {
    let (mut lab, mut last) = (cluster(case), ("", ""));
    let mut answer = Explanation::default();
    for line in case.lines().skip(1).filter(|line| !line.is_empty()) {
        let question = line.get(2..).and_then(|rest| rest.split_once(": "));
        let result = match (&line[..2], question) {
            ("? ", Some((subject, expected))) => {
                let rule = expected.split(" ~ ").next().and_then(|rules| rules.rsplit(' ').next());
                last = (subject, rule.unwrap_or_default());
                check_answer(&lab, subject, expected).map(|checked| answer = checked)
            }
            ("! ", Some((subject, rule))) => check_quiet(&lab, subject, rule),
            ("+ ", Some((subject, expected))) => check_that(&ask(&lab, subject)?, |answer| {
                let (id, text) = expected.split_once(" ~ ").unwrap_or((expected, ""));
                states(&answer.facts(), id) && answer.to_string().contains(text)
            }),
            ("?>", _) => check_that(&answer, |answer| {
                let (text, command) = (line[2..].trim(), suggestion(answer).replace('\'', ""));
                command.contains(text.trim_start_matches('!')) != text.starts_with('!')
            }),
            ("?!", _) => check_that(&answer, |answer| has_warning(answer, &line[3..])),
            ("= ", _) => check_that(&lab.assessment(), |answer| {
                states(&answer.facts()[..1], &format!("assessment_{}", &line[2..]))
            }),
            (": ", _) => check_that(&lab.assessment(), |answer| {
                line[2..].split(' ').all(|state| states(&answer.facts()[..1], &format!("verdict_{state}")))
            }),
            ("& ", _) => {
                lab.spawn(&line[2..]);
                Ok(())
            }
            _ if line == "fix" => run_suggestion(&mut lab, &answer).and_then(|()| {
                lab.run("wait 1m");
                // These two subjects describe the past.
                check_quiet(&lab, if matches!(last.0, "last" | "request") { "-" } else { last.0 }, last.1)
            }),
            _ => {
                lab.run(line);
                Ok(())
            }
        };
        result.map_err(|problem| format!("{line}\n{problem}"))?;
    }
    Ok(())
}

/// Runs a case with a mount added to every service, and checks only what the suggested commands destroy.
fn run_with_data(case: &str, mount: &str) -> Result<(), String> {
    let (mut lab, mut last) = (cluster(case), "");
    for line in case.lines().skip(1).filter(|line| !line.is_empty()) {
        match line.split_once(' ').unwrap_or((line, "")) {
            ("?", question) => {
                last = question.split(": ").next().unwrap_or_default();
                if let Ok(answer) = ask(&lab, last) {
                    check_safe(&lab, &answer).map_err(|problem| format!("{line}\n{problem}"))?;
                }
            }
            ("!" | "+" | "?>" | "?!" | "=" | ":", _) => {}
            ("&", line) => lab.spawn(line),
            ("fix", _) => {
                let command = ask(&lab, last).map(|answer| suggestion(&answer)).unwrap_or_default();
                lab.run(&format!("{command}\nwait 1m"));
            }
            _ => drop(lab.run(&line.replace("service create ", &format!("service create --mount {mount} ")))),
        }
    }
    Ok(())
}

fn cases(topic: &str) -> String {
    std::fs::read_to_string(root().join(format!("tests/cases/why/{topic}.cases"))).expect("the file exists")
}

fn run_topic(topic: &str) {
    let text = cases(topic);
    let failed = |case: &str| Some(format!("== {}\n{}", case.lines().next()?, run_case(case).err()?));
    let failures: Vec<String> = text.split("\n== ").skip(1).filter_map(failed).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

macro_rules! topics {
    ($($(#[$attribute:meta])? $topic:ident),*) => {
        const TOPICS: &[&str] = &[$(stringify!($topic)),*];
        $(#[test]
        $(#[$attribute])?
        fn $topic() {
            run_topic(stringify!($topic));
        })*
    };
}
topics!(
    verdicts,
    #[ignore = "slow"]
    trials,
    #[ignore = "slow"]
    changes,
    #[ignore = "slow"]
    assessment,
    #[ignore = "slow"]
    advice,
    #[ignore = "slow"]
    data,
    #[ignore = "slow"]
    placement,
    #[ignore = "slow"]
    images,
    #[ignore = "slow"]
    containers,
    #[ignore = "slow"]
    updates,
    #[ignore = "slow"]
    combined,
    #[ignore = "slow"]
    waiting,
    #[ignore = "slow"]
    storage,
    #[ignore = "slow"]
    stacks,
    #[ignore = "slow"]
    networks,
    #[ignore = "slow"]
    nodes,
    #[ignore = "slow"]
    commands
);

#[test]
#[ignore = "slow"]
fn no_command_loses_the_data_of_a_service_without_a_warning() {
    let text: String = TOPICS.iter().map(|topic| cases(topic)).collect();
    let repairs = text.split("\n== ").filter(|case| case.contains("service create ") && case.contains("\nfix"));
    let mounts = ["dst=/state", "src=state-{{.Service.Name}},dst=/state"];
    let runs = repairs.flat_map(|case| mounts.map(|mount| (case, mount))).step_by(if full_run() { 1 } else { 9 });
    let failed = |(case, mount): (&str, &str)| {
        Some(format!("== {}\n{}", case.lines().next()?, run_with_data(case, mount).err()?))
    };
    let failures: Vec<String> = runs.filter_map(failed).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_inventory_shows_what_a_harmful_command_loses() {
    let mut lab = WhyHarness::swarm(0, 3, 0);
    lab.run(
        "docker service create -q --name db --constraint node.hostname==m1 --mount src=data,dst=/state nginx
        docker exec $(docker ps -q) touch /state/row; echo x | docker secret create key -",
    );
    let before = inventory(lab.session.world(), &BTreeSet::new());
    let lost = |line: &str| {
        let mut copy = lab.clone();
        copy.run(&format!("{line}; wait 30s"));
        format!("{:?}", before.difference(&inventory(copy.session.world(), &before)).collect::<Vec<_>>())
    };
    assert_eq!(lost("docker service update -d --force db"), "[]");
    for (line, kinds) in [
        ("docker node update --availability drain m1", &["Mount"][..]),
        ("docker service rm db; wait 20s; docker volume rm data", &["service", "Volume", "File"]),
        ("docker secret rm key", &["secret"]),
        ("ssh m3 docker swarm leave --force", &["Margin"]),
    ] {
        let lost = lost(line);
        assert!(kinds.iter().all(|kind| lost.contains(kind)), "{line}: {lost}");
    }
}

/// A `?` checks what its command destroys, so this keeps a rule from being added without that check.
#[test]
fn every_cause_and_warning_has_a_case() {
    let text: String = TOPICS.iter().map(|topic| cases(topic)).collect();
    let asked =
        text.lines().filter_map(|line| line.strip_prefix("? ").or(line.strip_prefix("?! "))?.split(" ~ ").next());
    let mut tested: BTreeSet<&str> = asked.flat_map(|line| line.split(' ')).collect();
    let settings = super::focus::settings();
    tested.extend(settings.keys().map(String::as_str));
    // These have no command: one is an error, and the other stands for a request that has not ended.
    tested.extend(["never_created", "answer_no_response_yet"]);
    // Its command is `why`, and an answer about its service replaces it. `jobs.rs` has a queue that is long enough.
    tested.insert("pending_unexamined");
    let modules = ["base", "rules", "assessment", "trials", "answer"];
    let source = modules.map(|module| module_source(format!("src/observe/why/{module}"))).concat();
    let message = compiled(r"Finding::\w+\(\s*t!\(\s*(?:cause_|why_)?(\w+)|t!\(\s*(?:cause|caution)_(\w+)");
    let stated = message.captures_iter(&source).filter_map(|found| Some(found.get(1).or(found.get(2))?.as_str()));
    let stated: BTreeSet<&str> = stated.collect();
    assert!(stated.len() > 200, "the pattern no longer finds the rules");
    assert_eq!(stated.difference(&tested).collect::<Vec<_>>(), [&""; 0]);
}

#[test]
fn a_service_that_was_never_created_is_an_error_with_its_cause() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    lab.run("docker service create -d --name one -p 80:80 nginx; docker service create -d --name two -p 80:80 nginx");
    let output = lab.run("why two");
    assert_eq!(lab.status(), 1);
    assert!(output.contains("Port 80 is already published by one"), "{output}");
}

#[test]
fn ctrl_c_at_a_waiting_command_is_explained_although_it_exits_with_0() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    let terminal = lab.session.open(HostId(0), None);
    lab.session
        .type_lines(terminal, "docker service create -q --name once --restart-condition none alpine true")
        .unwrap();
    lab.pass(Duration::from_secs(30));
    assert!(states(&ask(&lab, "-").unwrap().facts(), "assessment_no_fault"));
    lab.session.interrupt(terminal);
    assert_eq!(lab.session.terminal(terminal).status, 0);
    for subject in ["-", "last"] {
        let answer = ask(&lab, subject).unwrap();
        assert!(states(&answer.facts(), "awaits_replica") && answer.to_string().contains("for once."), "{answer}");
    }
}

#[test]
fn events_follow_on_request() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    lab.run("docker service create -d --name db postgres:16; wait 20s");
    let events = lab.session.why("db").unwrap();
    for line in ["why db --events", "why --events db", "S=db; why $S --events"] {
        assert_eq!(lab.run(line), events);
    }
    assert_eq!(lab.run("why db"), lab.session.diagnose("db").unwrap().to_string());
    assert_eq!(lab.run("why"), lab.session.diagnose("").unwrap().to_string());
    assert!(lab.session.diagnose("db").unwrap().facts().iter().any(|fact| fact.kind == "quote"));
}
