//! The lab's own output is translated for display only.

use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::{EnterOutcome, Session, TerminalId, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;

const TERMINAL: TerminalId = TerminalId(0);

fn lab(language: &str) -> Timeline {
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(1, 1, 1)));
    timeline.open(HostId(0), Some(80));
    timeline.set_locale(Locale::find(language).unwrap());
    timeline
}

fn enter(timeline: &mut Timeline, line: &str) -> String {
    let until = timeline.now() + Duration::from_minutes(1);
    let chunks = match timeline.enter(TERMINAL, line).unwrap() {
        EnterOutcome::Output(text) => return text,
        EnterOutcome::Aside { mut session, terminal } => {
            session.run_terminal(terminal, until);
            session.take_output(terminal)
        }
        _ => {
            timeline.run_terminal(TERMINAL, until);
            timeline.take_output(TERMINAL)
        }
    };
    chunks.into_iter().map(|chunk| chunk.text).collect()
}

#[test]
fn the_locale_does_not_reach_pipes_files_or_recordings() {
    let (mut english, mut russian) = (lab("en"), lab("ru"));
    for line in ["{ look; } | head -2", "{ look; } | tee f; cat f", "{ look; } | grep actual", "{ look; } > g; cat g"] {
        assert_eq!(enter(&mut russian, line), enter(&mut english, line));
    }
    for line in ["look", "help", "boot m1", "why leader"] {
        assert_ne!(enter(&mut russian, line), enter(&mut english, line));
    }
    assert_eq!(russian.present().done_since(0), english.present().done_since(0));
    assert_eq!(russian.recording().to_text(), english.recording().to_text());
    english.set_locale(russian.locale());
    assert!(english.scrollback(TERMINAL).eq(russian.scrollback(TERMINAL)));
}

#[test]
fn the_locale_survives_time_travel() {
    let mut lab = lab("ru");
    for line in ["wait 5s", "seek 1s", "fork"] {
        enter(&mut lab, line);
        assert!(enter(&mut lab, "look").contains("кворум есть"), "after {line}");
    }
}

#[test]
fn help_lists_lesson_commands_first_only_in_a_lesson() {
    let mut lab = lab("en");
    for in_lesson in [false, true] {
        lab.set_in_lesson(in_lesson);
        let help = enter(&mut lab, "help");
        assert!(help.lines().all(|line| line.len() <= 80), "{help}");
        let position = |name: &str| help.find(&format!("\n  {name} ")).unwrap();
        for name in ["hint", "goal", "task", "solution", "again"] {
            assert_eq!(position(name) < position("wait"), in_lesson);
            assert!(enter(&mut lab, &format!("help {name}")).starts_with(name));
        }
    }
}

#[test]
fn hostname_prints_the_address_on_request() {
    let mut lab = lab("en");
    let address = lab.present().world().host(HostId(0)).interface;
    assert_eq!(enter(&mut lab, "hostname; hostname -I; hostname -i"), format!("m1\n{address}\n{address}\n"));
}
