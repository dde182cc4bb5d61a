//! `load ... &`, its list and `load stop`.

use super::{run, serving, totals};
use crate::support::run_program;
use swarmlab::Lab;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::report::RunReport;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::shell::check_syntax;
use swarmlab::internals::session::{Recording, Session, Timeline};

fn web() -> Lab {
    serving("listen=80", "--replicas 2")
}

fn running(lab: &Lab) -> usize {
    lab.session().world().env.requests.loads.len()
}

#[test]
fn returns_at_once_and_reports_at_its_end() {
    let mut lab = web();
    let start = lab.now();
    run(&mut lab, "load m1 rate=10/s for=5s &");
    assert_eq!((lab.now(), running(&lab)), (start, 1));
    assert!(run(&mut lab, "wait 10s").contains("50 requests, 50 succeeded"));
    assert_eq!((totals(&lab).total, running(&lab)), (50, 0));
}

#[test]
fn without_a_duration_it_runs_until_it_is_stopped() {
    for arrivals in ["fixed", "poisson"] {
        let mut lab = web();
        run(&mut lab, &format!("load m1 rate=2/s arrivals={arrivals} & load m1/a?b&c rate=1/m&\nwait 10m"));
        assert_eq!(run(&mut lab, "load").lines().count(), 3);
        run(&mut lab, "kill %2");
        assert_eq!(running(&lab), 1);
        run(&mut lab, "load stop");
        let sent = totals(&lab).total;
        assert!((1_100..1_320).contains(&sent), "{sent}");
        run(&mut lab, "wait 1m");
        assert_eq!((totals(&lab).total, running(&lab)), (sent, 0));
    }
}

#[test]
fn stopping_counts_the_requests_in_flight_and_fails_with_them() {
    let mut lab = web();
    run(&mut lab, "block m1 80; load m1 rate=10/s &\nwait 950ms");
    assert!(run(&mut lab, "load stop; echo status $?").contains("status 1"));
    assert_eq!((totals(&lab).total, totals(&lab).failed), (10, 10));
}

#[test]
fn mistakes_start_and_stop_nothing() {
    for line in ["load &", "load m1 &", "load m1 rate=1..9/s &", "load stop web", "load m1 rate=1/s && ls", "ls &"] {
        assert!(check_syntax(line).is_err(), "{line}");
    }
    let mut lab = web();
    for line in ["load stop", "load nowhere rate=1/s &", "load m1 rate=99999/s &"] {
        assert!(lab.run(line).is_err(), "{line}");
    }
    run(&mut lab, "load m1 rate=1/s &");
    assert!(lab.run("load stop 1 2").is_err());
    assert_eq!(running(&lab), 1);
    assert!(lab.run("for i in $(seq 40); do load m1 rate=1/m & done").is_err());
    assert_eq!(running(&lab), 32);
}

#[test]
fn servers_log_its_requests_while_it_runs() {
    let mut lab = Lab::new(1, 0);
    run(&mut lab, "docker service create -q --name web -p 80:80 nginx\nload m1 rate=5/s &\nwait 3500ms");
    let count = |lab: &mut Lab, line| run(lab, line).matches("GET /").count();
    assert!(count(&mut lab, "docker service logs web") >= 10);
    assert!(count(&mut lab, "timeout 3 docker service logs -f --tail 0 web; true") >= 10);
}

#[test]
#[ignore = "slow"]
fn its_lists_stay_short_while_its_totals_stay_exact() {
    let mut lab = serving("listen=80 exits=1 after=3s", "--detach");
    run(&mut lab, "load m1 rate=1/s &\nwait 20m");
    let load = lab.session().world().env.requests.loads().last().unwrap();
    assert!(load.gaps().len() <= 21 && load.by().count() <= 30, "{} {}", load.gaps().len(), load.by().count());
    assert!(totals(&lab).outages.len() > 100);
    assert_eq!((load.failed(), load.served() + load.failed()), (totals(&lab).failed, totals(&lab).total));
}

#[test]
fn it_replays_rewinds_and_undoes() {
    let mut lab = web();
    run(&mut lab, "load m1 rate=10/s &");
    run(&mut lab, "wait 20s");
    let recording = Recording::parse(&lab.session().recording().to_text()).unwrap();
    let (mut timeline, _) = Timeline::replay(&recording).unwrap();
    assert_eq!(timeline.present().fingerprint(), lab.session().fingerprint());
    let total = |session: &Session| session.world().requests().total;
    timeline.seek(lab.now() - Duration::from_millis(10_050)).unwrap();
    assert_eq!(total(timeline.session()), 100);
    timeline.seek_present();
    assert_eq!(timeline.undo().unwrap().0, "load m1 rate=10/s &");
    timeline.run(Time::ZERO + Duration::from_minutes(2));
    assert_eq!(total(timeline.present()), 0);
}

#[test]
fn a_student_cannot_stop_the_traffic_of_a_lesson() {
    let mut session = Session::clone(web().session());
    let host = session.terminals()[0].host;
    let (teacher, student) = (session.open(host, None), session.open(host, None));
    for line in ["note lesson: next", "load m1 rate=1/s &"] {
        session.type_lines(teacher, line).unwrap();
    }
    for line in ["load stop", "load stop 1"] {
        session.type_lines(student, line).unwrap();
        assert_eq!((session.terminal(student).status, session.world().env.requests.loads.len()), (1, 1));
    }
}

#[test]
fn a_script_reports_its_loads_before_it_ends() {
    let script = "docker service create -q --name web -p 80:80 nginx\nload m1 rate=3/s for=10s &\nload m1 rate=1/m &";
    let output = run_program(&["shell", "-c", script]);
    let stdout = &output.stdout;
    assert!(stdout.contains("30 requests, 30 succeeded") && stdout.contains("1 request, 1 succeeded"), "{stdout}");
    assert_eq!(output.status, Some(0));
}

#[test]
fn a_scenario_gets_the_summary_and_warns_about_empty_checks() {
    let outcome = |at: &str, line: &str, check: &str| {
        let text = format!(
            "format = 1\nname = 'x'\nduration = '30s'\n[cluster]\nmanagers = 1\n\
             [[step]]\nat = '0s'\nrun = 'docker service create -d --name web -p 80:80 nginx'\n\
             [[step]]\nat = '{at}'\nrun = '{line}'\n[[output]]\nstep = 2\n{check}\n"
        );
        let plan = Scenario::parse("x.toml", &text).unwrap();
        let outcome = plan.run(&RunOptions::default());
        let report: serde_json::Value = serde_json::from_str(&RunReport::new(&plan, &[], &outcome).to_json()).unwrap();
        (outcome.outputs[0].is_empty(), report["warnings"].as_array().unwrap().len())
    };
    assert_eq!(outcome("15s", "load m1 rate=2/s for=5s &", "contains = '10 succeeded'"), (true, 0));
    assert_eq!(outcome("15s", "load m1 rate=2/s &", "contains = 'succeeded'"), (false, 0));
    assert_eq!(outcome("15s", "load m1:81 rate=2/s for=5s &", "status = 0"), (true, 1));
    assert_eq!(outcome("30s", "load m1 rate=2/s &", "contains = '[1]'"), (true, 1));
    assert_eq!(outcome("15s", "load stop 3", "matches = '.'"), (true, 1));
}
