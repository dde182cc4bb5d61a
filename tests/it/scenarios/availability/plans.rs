//! Overrides, numeric measures, thresholds and `sometimes`.

use super::{file, plan};
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::{Measured, Observations, Override, Scenario, ScenarioErrors, SweepRule};

fn overridden(settings: &[&str]) -> Result<Scenario, ScenarioErrors> {
    let overrides: Vec<Override> = settings.iter().map(|setting| setting.parse().unwrap()).collect();
    let text = file("[[step]]\nname = 'list'\nat = '1s'\nrun = 'hosts'");
    Scenario::parse_with("test.toml", &text, &overrides, &|_| unreachable!())
}

#[test]
fn overrides_change_keys_and_keep_line_numbers() {
    let settings = ["cluster.workers=5", "step.list.at=30s", "step.1.on=w5", "images.\"a:1.2\".listen=[81]"];
    let plan = overridden(&settings).unwrap();
    assert_eq!((plan.steps[0].at.as_secs(), &*plan.steps[0].on, &plan.lines.steps[..]), (30, "w5", &[5][..]));
    assert!(plan.images.contains_key("a:1.2"));
    let reread = Scenario::parse("test.toml", &plan.document().to_string()).unwrap();
    assert_eq!((&reread.cluster, &reread.images, &reread.steps), (&plan.cluster, &plan.images, &plan.steps));
}

#[test]
fn an_override_takes_a_file_name_with_a_dot_and_the_command_true() {
    let plan = overridden(&["files.stack.yml=x.yml", "step.1.run=true"]).unwrap();
    assert_eq!(plan.document()["files"]["stack.yml"].as_str(), Some("x.yml"));
    assert_eq!(plan.document()["step"][0]["run"].as_str(), Some("true"));
}

#[test]
fn an_invalid_count_of_hosts_is_the_only_problem() {
    let errors = overridden(&["cluster.managers=100", "step.1.on=m1"]).unwrap_err();
    let culprits = Vec::from_iter(errors.problems.iter().map(|it| &errors.source[it.span.0..it.span.1]));
    assert_eq!(culprits, ["100"]);
}

#[test]
fn a_no_break_space_is_named() {
    for text in ["format\u{a0}= 1", "format =\u{a0}1", "\u{a0}format = 1", "format = 1\u{a0}", "name = 'a'\u{a0}"] {
        let errors = Scenario::parse("test.toml", text).unwrap_err();
        assert!(errors.problems[0].message.contains("U+00A0"), "{text:?}: {errors}");
    }
}

#[test]
fn an_error_in_an_override_points_at_it() {
    for (setting, culprit) in [
        ("cluster.wrokers=5", "cluster.wrokers"),
        ("cluster.workers=many", "many"),
        ("step.2.at=1s", "step.2.at"),
        ("name.x=1", "name.x"),
        ("chaos.faults=['kill', 'é']", "'é'"),
    ] {
        let errors = overridden(&["seed=1", setting]).unwrap_err();
        let (start, end) = errors.problems[0].span;
        assert_eq!(&errors.source[start..end], culprit);
    }
    assert!(["seed", "=1", "a..b=1", "\"a=1"].iter().all(|text| text.parse::<Override>().is_err()));
}

#[test]
fn invalid_keys_are_reported_where_they_are() {
    let threshold = |keys| format!("measure = [{{ name = 'm', value = '1' }}]\nthreshold = [{{ {keys} }}]");
    for (rest, culprit) in [
        (&*threshold("measure = 'x', statistic = 'max', at_most = 1"), "'x'"),
        (&threshold("measure = 'm', statistic = 'p101', at_most = 1"), "'p101'"),
        (&threshold("measure = 'm', statistic = 'max', at_most = nan"), "nan"),
        (&threshold("measure = 'm', statistic = 'max', at_most = 1, at_least = 2"), "2"),
        ("measure = [{ name = 'm', value = 'raft.quorum' }]", "raft.quorum"),
        ("chaos.label = 'zone'", "'zone'"),
        ("step = [{ at = '1s', run = 'wait until load(\"a\").total > 0' }]", "load(\"a\")"),
    ] {
        let errors = Scenario::parse("test.toml", &file(rest)).unwrap_err();
        let (start, end) = errors.problems[0].span;
        assert_eq!(&errors.source[start..end], culprit);
    }
}

#[test]
fn numeric_measures_summarise_their_period() {
    let mut text = "step = [{ at = '20s', run = 'kill w1' }, { at = '50s', run = 'kill w2' }]\n".to_owned();
    for of in ["end", "min", "max", "mean"] {
        text += &format!("[[measure]]\nname = '{of}'\nof = '{of}'\nfrom = '10s'\nwithin = '25s'\n");
        text += "value = 'truth.hosts.filter(h, h.up).size()'\n";
    }
    text += "[[measure]]\nname = 'unknown'\nvalue = 'requests.success_rate'";
    let values = plan(&text).run(&RunOptions::default()).observations.values;
    assert_eq!(values, [Some(2.0), Some(2.0), Some(3.0), Some(2.4), None]);
}

#[test]
fn sometimes_needs_one_run_and_setup_precedes_the_steps() {
    let mut plan = plan(
        "step = [{ at = '0s', run = 'resume w1; test $? = 0 && kill w2' }]
[[expect]]\nsometimes = 'truth.hosts.exists(h, !h.up)'\n[[expect]]\nalways = 'true'",
    );
    assert_eq!((&plan.lines.sometimes[..], &plan.lines.expectations[..]), (&[6][..], &[8][..]));
    let missed = plan.run(&RunOptions::default()).observations;
    plan.setup.push("pause w1".into());
    let reached = plan.run(&RunOptions::default()).observations;
    assert_eq!(plan.sweep_rules()[0].check(&[(&[], &missed)]).passed, Some(false));
    assert_eq!(plan.sweep_rules()[0].check(&[(&[], &missed), (&[], &reached)]).passed, Some(true));
}

#[test]
fn thresholds_use_exact_ranks_and_count_unfinished_runs() {
    let took = |seconds| [Measured::Took { from: Time::ZERO, took: Duration::from_secs(seconds) }];
    let unfinished = [Measured::NotReached { from: Time::ZERO }];
    let measured: Vec<_> = (1..100).rev().map(took).chain([unfinished, [Measured::NotBegun]]).collect();
    let mut observations = Observations::default();
    observations.values.push(Some(0.1));
    let runs: Vec<_> = measured.iter().map(|measured| (&measured[..], &observations)).collect();
    for (measure, statistic, limit, passed) in [
        ("time", "p99", "at_most = '99s'", true),
        ("time", "p99", "at_most = '98s'", false),
        ("time", "p99.1", "at_most = '1h'", false),
        ("time", "mean", "at_most = '1h'", false),
        ("time", "min", "at_least = '2s'", false),
        ("time", "median", "at_least = '50s', at_most = '50s'", true),
        ("number", "mean", "at_least = 0.1, at_most = 0.1", true),
    ] {
        let plan = plan(&format!(
            "measure = [{{ name = 'time', until = 'true' }}, {{ name = 'number', value = '1' }}]
threshold = [{{ measure = '{measure}', statistic = '{statistic}', {limit} }}]"
        ));
        let rule: SweepRule = serde_json::from_str(&serde_json::to_string(&plan.sweep_rules()[0]).unwrap()).unwrap();
        assert_eq!(rule.check(&runs).passed, Some(passed), "{:?}", rule.check(&runs));
        assert_eq!(rule.check(&[]).passed, None);
    }
}
