//! Key bindings. One table drives both key handling and the key help.
//!
//! Users can rebind actions with [`Keymap::with`]. While the prompt has the focus, only keys that the line editor does
//! not handle (such as Esc, F1 and Ctrl-L) trigger actions. Keys in the Russian layout act like the Latin keys in the
//! same position.

use super::canvas::Direction;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::messages::Messages;
use super::view::SCHEDULER;
use std::collections::BTreeMap;

/// What a key does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Switches to the view with this index.
    View(usize),
    /// Moves the focus to the other pane.
    NextPane,
    /// Maximises the focused pane, or restores it.
    Zoom(bool),
    /// Moves the selection.
    Move(Direction),
    /// Opens the details of the selected item.
    Open,
    /// Closes the current mode or clears the selection.
    Back,
    /// Focuses the prompt.
    Prompt,
    /// Shows the key help.
    Help,
    /// Pauses or resumes time.
    Pause,
    /// Decreases the simulation speed.
    Slower,
    /// Increases the simulation speed.
    Faster,
    /// Steps back one event.
    StepBack,
    /// Steps forward one event.
    StepOn,
    /// Seeks to the previous key event.
    TurnBack,
    /// Seeks to the next key event.
    TurnOn,
    /// Seeks back ten seconds.
    Earlier,
    /// Seeks forward ten seconds.
    Later,
    /// Returns to the present.
    Now,
    /// Seeks to the time of the selected item.
    Go,
    /// Undoes the last change.
    Undo,
    /// Starts a new branch at the viewed time.
    Fork,
    /// Shows another branch beside the current one.
    Compare,
    /// Runs the two sides of a comparison over many seeds.
    Seeds,
    /// Bookmarks the viewed time.
    Mark,
    /// Seeks to the cause of the selected item.
    Cause,
    /// Opens the fault menu.
    Faults,
    /// Starts or stops traffic.
    Traffic,
    /// Searches for an item by name.
    Find,
    /// Selects the next match.
    FindNext,
    /// Selects the previous match.
    FindPrevious,
    /// Edits the filter.
    Filter,
    /// Copies what is selected.
    Copy,
    /// Toggles mouse capture.
    Mouse,
    /// Saves a screenshot.
    Picture,
    /// Redraws the screen.
    Redraw,
    /// Suspends the process.
    Suspend,
    /// Quits.
    Quit,
}

impl Action {
    /// Whether it neither shows the actual state nor rewinds.
    pub(super) fn is_allowed_in_incident(self) -> bool {
        use Action::{
            Back, Faster, Help, Mouse, NextPane, Pause, Picture, Prompt, Quit, Redraw, Slower, Suspend, Zoom,
        };
        matches!(
            self,
            NextPane
                | Zoom(_)
                | Back
                | Prompt
                | Help
                | Pause
                | Slower
                | Faster
                | Mouse
                | Picture
                | Redraw
                | Suspend
                | Quit
        )
    }
}

/// A section of the key help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// General keys.
    Everywhere,
    /// Navigation and actions on the selection.
    Move,
    /// Time controls.
    Time,
}

/// An action's name in the settings file, the action, and its default keys.
type ActionEntry = (&'static str, Action, &'static [&'static str]);

/// Related actions that share one row of the key help.
pub struct Binding {
    /// The section of the help.
    pub group: Group,
    /// The actions.
    pub actions: &'static [ActionEntry],
    /// Returns the description of the actions.
    pub about: fn(&Messages) -> &'static str,
}

const fn binding(group: Group, actions: &'static [ActionEntry], about: fn(&Messages) -> &'static str) -> Binding {
    Binding { group, actions, about }
}

/// How the key help abbreviates the four arrow keys.
pub(super) const ARROWS: &str = "arrows";

/// The default key bindings.
pub const KEYS: &[Binding] = &[
    binding(
        Group::Everywhere,
        &[
            ("cluster", Action::View(0), &["1"]),
            ("raft", Action::View(1), &["2"]),
            ("network", Action::View(2), &["3"]),
            ("time", Action::View(3), &["4"]),
            ("scheduler", Action::View(SCHEDULER), &["5"]),
        ],
        |m| m.key_views,
    ),
    binding(Group::Everywhere, &[("prompt", Action::Prompt, &["i", ":"])], |m| m.key_prompt),
    binding(Group::Everywhere, &[("next-pane", Action::NextPane, &["tab", "shift-tab"])], |m| m.key_next_pane),
    binding(Group::Everywhere, &[("back", Action::Back, &["esc"])], |m| m.key_back),
    binding(
        Group::Everywhere,
        &[("larger", Action::Zoom(true), &["+"]), ("smaller", Action::Zoom(false), &["_", "-"])],
        |m| m.key_zoom,
    ),
    binding(Group::Everywhere, &[("help", Action::Help, &["?", "f1"])], |m| m.key_help),
    binding(Group::Everywhere, &[("picture", Action::Picture, &["ctrl-s"])], |m| m.key_picture),
    binding(Group::Everywhere, &[("mouse", Action::Mouse, &["M"])], |m| m.key_mouse),
    binding(Group::Everywhere, &[("redraw", Action::Redraw, &["ctrl-l"])], |m| m.key_redraw),
    binding(Group::Everywhere, &[("suspend", Action::Suspend, &["ctrl-z"])], |m| m.key_suspend),
    binding(Group::Everywhere, &[("quit", Action::Quit, &["q"])], |m| m.key_quit),
    binding(
        Group::Move,
        &[
            ("left", Action::Move(Direction::Left), &["h", "left"]),
            ("down", Action::Move(Direction::Down), &["j", "down"]),
            ("up", Action::Move(Direction::Up), &["k", "up"]),
            ("right", Action::Move(Direction::Right), &["l", "right"]),
        ],
        |m| m.key_move,
    ),
    binding(
        Group::Move,
        &[("first", Action::Move(Direction::First), &["g", "home"]), ("last", Action::Move(Direction::Last), &["G"])],
        |m| m.key_ends,
    ),
    binding(
        Group::Move,
        &[
            ("page-up", Action::Move(Direction::PageUp), &["pageup", "ctrl-u"]),
            ("page-down", Action::Move(Direction::PageDown), &["pagedown", "ctrl-d"]),
        ],
        |m| m.key_pages,
    ),
    binding(Group::Move, &[("open", Action::Open, &["enter"])], |m| m.key_open),
    binding(Group::Move, &[("cause", Action::Cause, &["c"])], |m| m.key_cause),
    binding(Group::Move, &[("go", Action::Go, &["t"])], |m| m.key_go),
    binding(Group::Move, &[("faults", Action::Faults, &["f"]), ("traffic", Action::Traffic, &["T"])], |m| m.key_fault),
    binding(
        Group::Move,
        &[
            ("find", Action::Find, &["/"]),
            ("find-next", Action::FindNext, &["n"]),
            ("find-previous", Action::FindPrevious, &["N"]),
        ],
        |m| m.key_find,
    ),
    binding(Group::Move, &[("filter", Action::Filter, &["&"])], |m| m.key_filter),
    binding(Group::Move, &[("copy", Action::Copy, &["y"])], |m| m.key_copy),
    binding(Group::Time, &[("pause", Action::Pause, &["space"])], |m| m.key_pause),
    binding(Group::Time, &[("slower", Action::Slower, &["["]), ("faster", Action::Faster, &["]"])], |m| m.key_speed),
    binding(Group::Time, &[("step-back", Action::StepBack, &[","]), ("step-on", Action::StepOn, &["."])], |m| {
        m.key_step
    }),
    binding(Group::Time, &[("turn-back", Action::TurnBack, &["<"]), ("turn-on", Action::TurnOn, &[">"])], |m| {
        m.key_turn
    }),
    binding(
        Group::Time,
        &[("earlier", Action::Earlier, &["{", "shift-left"]), ("later", Action::Later, &["}", "shift-right"])],
        |m| m.key_far,
    ),
    binding(Group::Time, &[("now", Action::Now, &["end"])], |m| m.key_now),
    binding(Group::Time, &[("undo", Action::Undo, &["u"])], |m| m.key_undo),
    binding(Group::Time, &[("fork", Action::Fork, &["F"])], |m| m.key_fork),
    binding(Group::Time, &[("compare", Action::Compare, &["="]), ("seeds", Action::Seeds, &["S"])], |m| m.key_compare),
    binding(Group::Time, &[("mark", Action::Mark, &["m"])], |m| m.key_mark),
];

/// The Markdown reference page of the keys and their names in the settings file.
pub fn documentation(messages: &Messages) -> String {
    let mut out = String::from(
        "# Terminal UI keys\n\nThese keys work while a view has the focus. `Esc` leaves the prompt and `i` returns to it.\n\n",
    );
    out += "| Key | Action | Name in `config.toml` |\n| --- | --- | --- |\n";
    for binding in KEYS {
        let names: Vec<String> = binding.actions.iter().map(|(name, ..)| format!("`{name}`")).collect();
        let keys = Keymap::default().shown(binding).replace('|', "\\|");
        out += &format!("| `{keys}` | {} | {} |\n", (binding.about)(messages), names.join(" "));
    }
    out
}

/// A user's key bindings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keymap {
    /// The keys of each action, in the order of the table.
    keys: Vec<(Action, Vec<String>)>,
}

impl Default for Keymap {
    fn default() -> Self {
        let entry = |(_, action, keys): &ActionEntry| (*action, keys.iter().map(|key| (*key).to_owned()).collect());
        Self { keys: KEYS.iter().flat_map(|binding| binding.actions).map(entry).collect() }
    }
}

impl Keymap {
    /// The default bindings with `changes` applied.
    ///
    /// # Errors
    ///
    /// Reports every unknown action, unknown key and conflicting binding.
    pub fn with(changes: &BTreeMap<String, Vec<String>>) -> Result<Self, Vec<String>> {
        let (mut map, mut problems) = (Self::default(), Vec::new());
        let table: Vec<&ActionEntry> = KEYS.iter().flat_map(|binding| binding.actions).collect();
        // A stored configuration may predate these actions, and use their keys for something else.
        let later = [Action::View(SCHEDULER), Action::Traffic, Action::Seeds];
        for (_, keys) in map.keys.iter_mut().filter(|(action, _)| later.contains(action)) {
            keys.retain(|key| !changes.values().flatten().any(|taken| taken == key));
        }
        for (action_name, keys) in changes {
            let Some(index) = table.iter().position(|(entry, ..)| entry == action_name) else {
                let near = crate::observe::nearest(action_name, table.iter().map(|(entry, ..)| *entry));
                let hint = near.map_or_else(String::new, |near| format!("; did you mean {near}?"));
                problems.push(format!("keys: unknown action `{action_name}`{hint}"));
                continue;
            };
            for name in keys {
                if key(name).and_then(|key| self::name(&key)).as_ref() != Some(name) {
                    problems.push(format!(
                        "keys.{action_name}: unknown key {name:?}; use a name such as x, X, ctrl-x, f2, enter or pageup"
                    ));
                }
            }
            map.keys[index].1.clone_from(keys);
        }
        let mut seen: BTreeMap<&str, &str> = BTreeMap::new();
        for ((action_name, ..), (_, keys)) in table.iter().zip(&map.keys) {
            for key in keys {
                if let Some(other) = seen.insert(key, action_name) {
                    problems.push(format!("keys: {key} is bound to both {other} and {action_name}"));
                }
            }
        }
        if problems.is_empty() { Ok(map) } else { Err(problems) }
    }

    /// The action bound to a key.
    pub fn action(&self, key: &KeyEvent) -> Option<Action> {
        let name = name(key)?;
        self.keys.iter().find(|(_, keys)| keys.contains(&name)).map(|(action, _)| *action)
    }

    /// The display name of an action's first key.
    pub fn key_of(&self, action: Action) -> String {
        let keys = self.keys.iter().find(|(entry, _)| *entry == action).and_then(|(_, keys)| keys.first());
        keys.map_or_else(String::new, |key| display_name(key))
    }

    /// The keys of a help row: the first key of each action, then as many alternatives as fit.
    pub fn shown(&self, binding: &Binding) -> String {
        const ROOM: usize = 12;
        let keys: Vec<&Vec<String>> = binding
            .actions
            .iter()
            .filter_map(|(_, action, _)| self.keys.iter().find(|(entry, _)| entry == action).map(|(_, keys)| keys))
            .collect();
        let mut text = String::new();
        for index in 0..keys.iter().map(|keys| keys.len()).max().unwrap_or(0) {
            let column: Vec<&str> = keys.iter().filter_map(|keys| keys.get(index)).map(String::as_str).collect();
            let column = if column == ["left", "down", "up", "right"] {
                ARROWS.to_owned()
            } else {
                let keys: Vec<String> = column.into_iter().map(display_name).collect();
                let single = keys.len() > 2
                    && keys.iter().all(|key| key.len() == 1 && key.bytes().all(|letter| letter.is_ascii_lowercase()));
                keys.join(if single { "" } else { " " })
            };
            if index > 0 && text.chars().count() + 1 + column.chars().count() > ROOM {
                break;
            }
            let gap = if text.is_empty() { "" } else { " " };
            text += &format!("{gap}{column}");
        }
        text
    }
}

/// The display name of a key, such as `Ctrl-S` or `PgUp`.
fn display_name(name: &str) -> String {
    if name.chars().count() == 1 {
        return name.to_owned();
    }
    let name = name.replace("pageup", "pgUp").replace("pagedown", "pgDn");
    let part = |part: &str| {
        let mut letters = part.chars();
        letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
    };
    name.split('-').map(part).collect::<Vec<String>>().join("-")
}

/// A key's name in the binding table, or `None` if it cannot be bound.
pub fn name(key: &KeyEvent) -> Option<String> {
    let plain = match key.code {
        KeyCode::Char(' ') => "space".to_owned(),
        KeyCode::Char(letter) => latin(letter).to_string(),
        KeyCode::F(number) => format!("f{number}"),
        KeyCode::BackTab => return Some("shift-tab".to_owned()),
        KeyCode::Enter => "enter".to_owned(),
        KeyCode::Esc => "esc".to_owned(),
        KeyCode::Tab => "tab".to_owned(),
        KeyCode::Left => "left".to_owned(),
        KeyCode::Right => "right".to_owned(),
        KeyCode::Up => "up".to_owned(),
        KeyCode::Down => "down".to_owned(),
        KeyCode::Home => "home".to_owned(),
        KeyCode::End => "end".to_owned(),
        KeyCode::PageUp => "pageup".to_owned(),
        KeyCode::PageDown => "pagedown".to_owned(),
        _ => return None,
    };
    let shifted = key.modifiers.contains(KeyModifiers::SHIFT) && !matches!(key.code, KeyCode::Char(_));
    Some(if key.modifiers.contains(KeyModifiers::CONTROL) {
        format!("ctrl-{}", plain.to_lowercase())
    } else if shifted {
        format!("shift-{plain}")
    } else {
        plain
    })
}

/// Parses a key name.
pub fn key(name: &str) -> Option<KeyEvent> {
    const NAMED: [(&str, KeyCode); 12] = [
        ("space", KeyCode::Char(' ')),
        ("enter", KeyCode::Enter),
        ("esc", KeyCode::Esc),
        ("tab", KeyCode::Tab),
        ("left", KeyCode::Left),
        ("right", KeyCode::Right),
        ("up", KeyCode::Up),
        ("down", KeyCode::Down),
        ("home", KeyCode::Home),
        ("end", KeyCode::End),
        ("pageup", KeyCode::PageUp),
        ("pagedown", KeyCode::PageDown),
    ];
    if name == "shift-tab" {
        return Some(KeyEvent::new(KeyCode::BackTab, KeyModifiers::SHIFT));
    }
    let (plain, modifiers) = match (name.strip_prefix("ctrl-"), name.strip_prefix("shift-")) {
        (Some(plain), _) => (plain, KeyModifiers::CONTROL),
        (_, Some(plain)) => (plain, KeyModifiers::SHIFT),
        _ => (name, KeyModifiers::NONE),
    };
    let named = NAMED.iter().find(|(candidate, _)| *candidate == plain).map(|(_, code)| *code);
    let function = || plain.strip_prefix('f')?.parse().ok().filter(|number| (1..=12).contains(number)).map(KeyCode::F);
    let mut letters = plain.chars();
    let letter = letters.next().filter(|_| letters.next().is_none()).map(KeyCode::Char);
    named.or(letter).or_else(function).map(|code| KeyEvent::new(code, modifiers))
}

/// Maps a Russian letter to the Latin character on the same key.
pub(super) fn latin(letter: char) -> char {
    const RUSSIAN: &str = "йцукенгшщзхъфывапролджэячсмитьбюёЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮЁ";
    const LATIN: &str = "qwertyuiop[]asdfghjkl;'zxcvbnm,.`QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>~";
    let index = RUSSIAN.chars().position(|candidate| candidate == letter);
    index.and_then(|index| LATIN.chars().nth(index)).unwrap_or(letter)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changes(bindings: &[(&str, &[&str])]) -> BTreeMap<String, Vec<String>> {
        let keys = |keys: &[&str]| keys.iter().map(|key| (*key).to_owned()).collect();
        bindings.iter().map(|(action, bindings)| ((*action).to_owned(), keys(bindings))).collect()
    }

    #[test]
    fn default_bindings_do_not_conflict() {
        assert_eq!(Keymap::with(&BTreeMap::new()), Ok(Keymap::default()));
    }

    #[test]
    fn key_names_round_trip() {
        let map = Keymap::default();
        for (_, action, keys) in KEYS.iter().flat_map(|binding| binding.actions) {
            for key_name in *keys {
                let key = key(key_name).expect("the name of a key");
                assert_eq!((name(&key).as_deref(), map.action(&key)), (Some(*key_name), Some(*action)));
            }
        }
    }

    #[test]
    fn custom_bindings_are_used_and_shown() {
        let map = Keymap::with(&changes(&[("pause", &["p", "f5"]), ("fork", &["space"])])).expect("they are free");
        assert_eq!(map.action(&key("p").expect("a key")), Some(Action::Pause));
        assert_eq!(map.action(&key("space").expect("a key")), Some(Action::Fork));
        assert_eq!(map.action(&key("F").expect("a key")), None);
        let pause = KEYS.iter().find(|binding| binding.actions[0].1 == Action::Pause).expect("it is there");
        assert_eq!(map.shown(pause), "p F5");
    }

    #[test]
    fn all_binding_errors_are_reported() {
        let invalid = changes(&[("pause", &["q"]), ("forc", &["F"]), ("mark", &["hyper-x"])]);
        let problems = Keymap::with(&invalid).expect_err("three things are wrong");
        assert_eq!(problems.len(), 3, "{problems:?}");
        let all = problems.join("\n");
        assert!(all.contains("q is bound to both quit and pause"), "{all}");
        assert!(all.contains("did you mean fork?") && all.contains("unknown key \"hyper-x\""), "{all}");
    }

    #[test]
    fn keys_work_on_a_russian_keyboard() {
        let map = Keymap::default();
        let action = |letter| map.action(&KeyEvent::new(KeyCode::Char(letter), KeyModifiers::NONE));
        assert_eq!(action('ш'), Some(Action::Prompt));
        assert_eq!(action('Ж'), Some(Action::Prompt));
        assert_eq!(action('й'), Some(Action::Quit));
        assert_eq!(action('П'), action('G'));
    }
}
