//! Seeded random keys, commands and mouse clicks for the terminal UI, shared by its fuzz test and its benchmark.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use swarmlab::internals::engine::{Duration, Seed, Stream};
use swarmlab::internals::tui::{Lab, keymap};

/// Keys that are not printable characters.
pub const NAMED_KEYS: [&str; 21] = [
    "enter",
    "esc",
    "tab",
    "up",
    "down",
    "left",
    "right",
    "end",
    "home",
    "pageup",
    "pagedown",
    "f1",
    "shift-tab",
    "shift-left",
    "shift-right",
    "ctrl-r",
    "ctrl-u",
    "ctrl-s",
    "ctrl-c",
    "esc",
    "space",
];

/// Complete commands, which random characters would rarely form.
pub const COMMANDS: [&str; 14] = [
    "docker ps",
    "kill w1",
    "boot w1",
    "seek 5s",
    "look raft",
    "docker service scale -d web=3",
    "docker service scale web=9",
    "fork",
    "open http://w2:8080/ --times 3",
    "partition m1 m2 | m3 w1",
    "heal",
    "seek branch-1",
    "undo",
    "wait 3s",
];

/// A source of random input.
pub struct RandomInput {
    rng: Stream,
}

impl RandomInput {
    /// The same seed produces the same input.
    pub fn new(seed: u64) -> Self {
        Self { rng: Seed(seed).stream("keys", &0) }
    }

    /// Returns a random number below `limit`.
    pub fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.rng.below(limit as u64)).expect("the value fits")
    }

    /// Sends one key or command, then advances time unless the simulation is paused.
    pub fn send_to(&mut self, lab: &mut Lab) {
        let key = match self.below(8) {
            0..=3 => keymap::key(NAMED_KEYS[self.below(NAMED_KEYS.len())]).expect("a valid key name"),
            7 if self.below(4) == 0 => {
                lab.enter(COMMANDS[self.below(COMMANDS.len())]);
                return;
            }
            _ => {
                let letter = char::from(b' ' + u8::try_from(self.below(95)).expect("an ASCII offset"));
                KeyEvent::new(KeyCode::Char(letter), KeyModifiers::NONE)
            }
        };
        lab.key(&key);
        if self.below(64) == 0 {
            let (column, row) = (self.below(130) as u16, self.below(45) as u16);
            let kind = MouseEventKind::Down(MouseButton::Left);
            lab.mouse(&MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE });
        }
        if lab.speed() > 0 {
            lab.pass(Duration::from_millis(200));
        }
    }
}
