//! The event list and the HTML report agree on what is a failure and what is a repair.

use crate::support::compiled;
use crate::support::sandbox::Sandbox;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::swarm::world::record::TraceEvent;
use swarmlab::internals::tui::events::{Kind, kind_of};

/// Commands in the order in which they run, each with its kind in the event list and its class in the report.
const COMMANDS: &[(&str, Kind, Option<&str>)] = &[
    ("clock w1 +1h", Kind::Fault, Some("warn")),
    ("clock w1 -30m", Kind::Fault, Some("warn")),
    ("clock w1 drift=50000ppm", Kind::Fault, Some("warn")),
    ("clock w1 ok", Kind::Repair, Some("good")),
    ("clock w1 +2h", Kind::Fault, Some("warn")),
    ("clock w1 -2h", Kind::Repair, Some("good")),
    ("registry slow=3s", Kind::Fault, Some("warn")),
    ("registry slow=0s", Kind::Repair, Some("good")),
    ("registry down", Kind::Fault, Some("warn")),
    ("registry up", Kind::Repair, Some("good")),
    ("disk w1 slow=1s", Kind::Fault, Some("warn")),
    ("disk w1 full", Kind::Fault, Some("bad")),
    ("disk w1 ok", Kind::Repair, Some("good")),
    ("link m1 w1 loss=5%", Kind::Fault, Some("warn")),
    ("link m1 w1 ok", Kind::Repair, Some("good")),
    ("image app exits=1", Kind::Other, None),
    ("stop m1 daemon", Kind::Fault, Some("bad")),
    ("backup m1 as one", Kind::Other, None),
    ("restore m1 from one", Kind::Repair, Some("good")),
    ("boot m1", Kind::Repair, Some("good")),
];

fn scenario() -> String {
    let script = Vec::from_iter(COMMANDS.iter().map(|(command, ..)| *command)).join("; wait 1s; ");
    // A definition of an image that nothing uses would fail the run.
    let script = format!("{script}; wait 5s; docker service create -d app");
    format!(
        "format = 1\nname = 'roles'\nduration = '30s'\ncluster = {{ managers = 1, workers = 1 }}\nstep = [{{ at = '1s', run = '{script}' }}]\n"
    )
}

#[test]
fn the_event_list_tells_repairs_from_failures() {
    let run = Scenario::parse("roles.toml", &scenario()).unwrap().run(&RunOptions::default());
    let mut listed = Vec::new();
    for record in run.session.world().env.trace.iter() {
        if let TraceEvent::Fault { text, .. } = &record.what {
            listed.push((&**text, kind_of(&record.what).unwrap()));
        }
    }
    listed.dedup();
    assert_eq!(listed, Vec::from_iter(COMMANDS.iter().map(|(command, kind, _)| (*command, *kind))));
}

#[test]
fn the_report_tells_repairs_from_failures() {
    let sandbox = Sandbox::empty("fault-roles");
    sandbox.write("roles.toml", &scenario());
    sandbox.ok("run roles.toml --report roles.html", "");
    let report = sandbox.read("roles.html");
    for (command, _, class) in COMMANDS {
        let bar = compiled(&format!(r#"<svg class="(\w+)"[^>]*><title>[^<]*: {}</title>"#, regex::escape(command)));
        assert_eq!(bar.captures(&report).map(|found| found.get(1).unwrap().as_str()), *class, "{command}");
    }
}
