//! Seeded random keys, commands, time travel and resizes, in every way of opening a lab.

use super::live::Ui;
use crate::support::random_input::{COMMANDS, NAMED_KEYS, RandomInput};
use crate::support::{cases, full_run, program, scratch_folder};
use serde_json::json;

/// Lines that move through time or through a lesson.
const TRAVEL: [&str; 12] =
    ["undo", "undo", "seek 0s", "seek now", "seek now", "fork", "", "", "a", "2", "again", "back"];

fn line(input: &mut RandomInput) -> &'static str {
    let lines = if input.below(2) == 0 { &COMMANDS[..] } else { &TRAVEL[..] };
    lines[input.below(lines.len())]
}

fn seeds() -> std::ops::Range<u64> {
    0..cases(if full_run() { 3 } else { 1 }).into()
}

#[test]
#[ignore = "slow"]
fn no_input_panics_in_the_terminal_ui_or_the_page() {
    let lesson = json!({ "lesson": { "name": "node-failure", "random": 0 } });
    let recorded = |source| json!({ "recording": Ui::open(source, "en", (80, 24)).recording().to_text() });
    let sources = [
        json!("sandbox"),
        json!("traffic"),
        json!("machines"),
        json!("policies"),
        json!({ "lesson": { "name": "incident-1", "random": 1 } }),
        json!({ "scenario": { "name": "kill-node" } }),
        json!({ "scenario": { "name": "demo-partition" } }),
        recorded(json!("traffic")),
        recorded(lesson.clone()),
        lesson,
    ];
    for seed in seeds() {
        let mut input = RandomInput::new(seed);
        for (index, source) in sources.iter().enumerate() {
            println!("seed {seed}, source {index}");
            let mut ui = Ui::open(source.clone(), ["en", "ru"][input.below(2)], (80, 24));
            for _ in 0..if full_run() { 100 } else { 30 } {
                let request = match input.below(10) {
                    0 | 1 => json!({ "key": NAMED_KEYS[input.below(NAMED_KEYS.len())] }),
                    2 => json!({ "text": char::from(b' ' + input.below(95) as u8) }),
                    3 => {
                        ui.press("esc");
                        json!({ "text": char::from(b"12345u+<F="[input.below(10)]) })
                    }
                    4 => json!({ "resize": [35 + input.below(180), 10 + input.below(40)] }),
                    5 => json!({ "graphical": input.below(4) == 0 }),
                    6 => json!({ "tick": 500 }),
                    _ => json!({ "run": line(&mut input) }),
                };
                println!("{request}");
                ui.input(request);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_line_panics_in_plain_mode() {
    for seed in seeds() {
        let folder = scratch_folder(&format!("random-plain-{seed}"));
        let mut input = RandomInput::new(seed);
        // The second `learn` resumes the first.
        for command in [
            "shell --record a.rec",
            "play a.rec --plain",
            "play kill-node --plain",
            "learn 6 --plain --record b.rec",
            "learn 6 --plain",
            "play b.rec --plain",
            "incident --plain --seed 1",
        ] {
            // Without a quorum, the attached command would wait for half an hour.
            let lines: String = (0..30).map(|_| line(&mut input).replace("scale web", "scale -d web") + "\n").collect();
            std::fs::write(folder.join("input"), format!("{lines}seek now\ntrue\n")).unwrap();
            let mut child = program(&command.split(' ').collect::<Vec<_>>());
            child
                .current_dir(&folder)
                .envs(["XDG_DATA_HOME", "APPDATA", "HOME"].map(|name| (name, folder.as_os_str())));
            let output = child.stdin(std::fs::File::open(folder.join("input")).unwrap()).output().unwrap();
            assert!(
                matches!(output.status.code(), Some(0 | 1)),
                "{command}\n{lines}{}",
                String::from_utf8_lossy(&output.stderr)
            );
        }
    }
}
