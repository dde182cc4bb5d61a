//! Generates the detours of a step: things that students do instead of, or before, following its solution.
//!
//! The basic detours include waiting, mistyping the solution, removing or rescaling a service, and replacing the swarm.
//! The others, such as a misspelt image, a second swarm or a repaired fault, fail a lesson only in a strict course.

use crate::docker::{canonical_arguments, command_named};
use crate::lesson::keep::{Inventory, Kind};
use crate::lesson::rehearsal::{Player, changes_something};
use crate::lesson::{Line, Step, seat};
use crate::observe::{View, WorldView};
use crate::session::keyboard::is_fault_line;
use crate::swarm::world::DaemonState;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of services that the detours of one step remove or rescale.
const MAX_SERVICES: usize = 4;

/// Maximum number of hosts on which the detours of one step start a swarm.
const MAX_FREE_HOSTS: usize = 2;

/// How many replicas a detour adds to a service.
const EXTRA_REPLICAS: u64 = 3;

/// Ends every fault of the lab.
const REPAIR: &str = "heal all";

/// The courses in which a flaw is an error. Each release keeps passing the courses that the one before it passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// Those with `detours = "error"` or `"strict"`.
    Basic,
    /// Those with `detours = "strict"`.
    Strict,
    /// The same, and only in lessons with `guidance = "fading"`.
    Fading,
}

/// Lines that a simulated student types before following the solution.
pub(super) struct Detour {
    pub lines: Vec<Line>,
    /// The lines are typed before the step is entered.
    pub is_early: bool,
    pub scope: Scope,
}

impl Detour {
    fn new(lines: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let lines = lines.into_iter().filter_map(|line| Line::parse(line.as_ref()).ok()).collect();
        Self { lines, is_early: false, scope: Scope::Basic }
    }

    fn advisory(lines: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        Self { scope: Scope::Strict, ..Self::new(lines) }
    }
}

/// The detours of a step that `player` has begun. `before` is the state in which the previous step ended.
pub(super) fn detours(step: &Step, before: &Player, player: &Player) -> Vec<Detour> {
    let solution: Vec<&str> = step.solution.iter().map(Line::source).collect();
    let mut all = vec![Detour::new(["wait 10s"]), Detour::new(["wait 2m"])];
    if solution.len() > 1 {
        all.push(Detour::new(solution.iter().flat_map(|line| ["wait 30s", *line]).skip(1)));
    }
    let attached: Vec<String> = solution.iter().map(|line| without_detach(line)).collect();
    if attached != solution {
        all.push(Detour::new(attached));
    }
    all.extend(with_typo(&step.solution).map(Detour::new));
    all.extend(on_another_host(step, player).map(Detour::new));
    all.extend(damage(player));
    all.extend(damage(before).into_iter().map(|detour| Detour { is_early: true, ..detour }));
    if step.solution.iter().any(Line::only_waits) {
        all.push(Detour::advisory(step.solution.iter().filter(|line| !line.only_waits()).map(Line::source)));
    }
    all.extend(with_misspelt_image(&solution).map(Detour::advisory));
    all.extend(second_swarms(player).into_iter().map(Detour::advisory));
    all
}

/// The detours after which a student may need the lesson's advice: repairing the step's own fault, and correcting an update
/// with a second one.
pub(super) fn corrections(step: &Step) -> Vec<Detour> {
    let solution: Vec<&str> = step.solution.iter().map(Line::source).collect();
    let mut all = Vec::new();
    if step.fault.is_some() {
        all.push(Detour::advisory([REPAIR]));
    }
    for (at, line) in solution.iter().enumerate() {
        let before = &solution[..at];
        let filled = step.solution[at].filled_with("x");
        if is_fault_line(&filled) && !filled.starts_with("heal") && !filled.starts_with("boot") {
            all.push(Detour::advisory(before.iter().chain([line, &REPAIR])));
        }
        if line.starts_with("docker service update ") {
            let misspelt = with_misspelt_image(&[line]).and_then(|mut lines| lines.pop());
            for mistake in misspelt.into_iter().chain(without_last_option(line)) {
                all.push(Detour::advisory(before.iter().copied().chain([mistake.as_str(), *line])));
            }
        }
    }
    all
}

/// An update without its last option, if that has a plain value and is not the only one with a value.
fn without_last_option(line: &str) -> Option<String> {
    if line.contains(['\'', '"', '@', '$', '\n']) {
        return None;
    }
    let mut words: Vec<&str> = line.split_whitespace().collect();
    // The last word is the service.
    let has_value = |at: &usize| words[*at].starts_with("--") && !words[at + 1].starts_with('-');
    let options: Vec<usize> = (0..words.len().saturating_sub(2)).filter(has_value).collect();
    let [_, .., last] = options[..] else { return None };
    words.drain(last..last + 2);
    Some(words.join(" "))
}

/// Repeats what each of the `earlier` steps has taught, before the next one is entered.
pub(super) fn repetitions(earlier: &[Arc<Step>]) -> Vec<Detour> {
    let mut solutions = BTreeSet::new();
    for step in earlier.iter().filter(|step| step.solution.iter().any(changes_something)) {
        solutions.insert(step.solution.iter().map(Line::source).collect::<Vec<_>>());
    }
    solutions.into_iter().map(|lines| Detour { is_early: true, scope: Scope::Fading, ..Detour::new(lines) }).collect()
}

/// Starts a swarm on each host that is in none, and either keeps it or leaves it again.
fn second_swarms(player: &Player) -> Vec<Vec<String>> {
    let world = player.timeline.present().world();
    let come_back = format!("on {}", seat::current_host(&player.guide, &player.timeline));
    let free = world.hosts().iter().filter(|host| host.disk.node.is_none() && host.daemon == DaemonState::Running);
    let detours = free.take(MAX_FREE_HOSTS).flat_map(|host| {
        let start = [format!("on {}", host.name), "docker swarm init".to_owned()];
        let ends = [vec![come_back.clone()], vec!["docker swarm leave --force".to_owned(), come_back.clone()]];
        ends.map(|end| start.iter().cloned().chain(end).collect())
    });
    detours.collect()
}

/// The solution up to its first command that names an image, with two letters of that name swapped: `ngnix:1.25`.
fn with_misspelt_image(solution: &[&str]) -> Option<Vec<String>> {
    let (at, image) = solution.iter().enumerate().find_map(|(at, line)| Some((at, image_of(line)?)))?;
    let mut letters: Vec<char> = image.chars().collect();
    let name = &letters[..letters.iter().rposition(|letter| *letter == ':').unwrap_or(letters.len())];
    let can_swap = |pair: &[char]| pair[0] != pair[1] && pair.iter().all(char::is_ascii_lowercase);
    let swapped = name.windows(2).rposition(can_swap)?;
    letters.swap(swapped, swapped + 1);
    let (before, after) = solution[at].rsplit_once(&image)?;
    let misspelt = format!("{before}{}{after}", String::from_iter(letters));
    Some(solution[..at].iter().map(|line| (*line).to_owned()).chain([misspelt]).collect())
}

fn image_of(line: &str) -> Option<String> {
    let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
    let mut arguments = canonical_arguments(&words)?.into_iter();
    match command_named(&words[1..])?.0 {
        "service update" => arguments.find_map(|argument| argument.strip_prefix("--image ").map(str::to_owned)),
        "service create" | "run" | "container run" => arguments.find(|argument| !argument.starts_with("--")),
        _ => None,
    }
}

/// Removes and rescales each service, and replaces the swarm.
fn damage(player: &Player) -> Vec<Detour> {
    let session = player.timeline.present();
    let (view, here) = (WorldView(session.world()), seat::current_host(&player.guide, &player.timeline));
    let raft = view.raft();
    let Some(manager) = raft.members.iter().filter(|member| member.up).max_by_key(|member| member.name == raft.leader)
    else {
        return Vec::new();
    };
    let on_manager = |lines: &[String]| match *manager.name == *here {
        true => Detour::new(lines),
        false => {
            let (go, come_back) = ([format!("on {}", manager.name)], [format!("on {here}")]);
            Detour::new(go.iter().chain(lines).chain(&come_back))
        }
    };
    let mut all = vec![on_manager(&["docker swarm leave --force".into(), "docker swarm init".into()])];
    if !raft.quorum {
        return all;
    }
    for service in view.services().unwrap_or_default().iter().take(MAX_SERVICES) {
        let scale = |replicas: u64| format!("docker service scale --detach {}={replicas}", service.name);
        all.push(on_manager(&[format!("docker service rm {}", service.name)]));
        if &*service.mode == "replicated" {
            let more = scale(service.replicas + EXTRA_REPLICAS);
            all.push(on_manager(std::slice::from_ref(&more)));
            all.push(on_manager(&[more, "wait 20s".into(), scale(service.replicas)]));
        }
    }
    all
}

fn without_detach(line: &str) -> String {
    match line.starts_with("docker ") {
        true => line.split(' ').filter(|word| !["-d", "--detach"].contains(word)).collect::<Vec<_>>().join(" "),
        false => line.to_owned(),
    }
}

/// The solution with two characters swapped in the last word of its main command: `nginx:1.52`, `wbe`.
fn with_typo(solution: &[Line]) -> Option<Vec<String>> {
    let has_plain_end = |line: &Line| line.source().ends_with(|c: char| c.is_ascii_alphanumeric());
    let is_command =
        |line: &Line| has_plain_end(line) && !line.source().contains('\n') && !seat::only_switches_host(line);
    let main = solution.iter().position(|line| is_command(line) && changes_something(line));
    let main = main.or_else(|| solution.iter().rposition(is_command))?;
    let mut lines: Vec<String> = solution.iter().map(|line| line.source().to_owned()).collect();
    let mut characters: Vec<char> = lines[main].chars().collect();
    let can_swap = |pair: &[char]| pair[0] != pair[1] && pair.iter().all(char::is_ascii_alphanumeric);
    let at = characters.windows(2).rposition(can_swap)?;
    characters.swap(at, at + 1);
    lines[main] = characters.into_iter().collect();
    Some(lines)
}

/// The solution without its `on` lines, on a running host that it does not use.
fn on_another_host(step: &Step, player: &Player) -> Option<Vec<String>> {
    let here = seat::current_host(&player.guide, &player.timeline);
    let (switches, commands): (Vec<&Line>, Vec<&Line>) =
        step.solution.iter().partition(|line| seat::only_switches_host(line));
    let used: Vec<String> = switches.iter().map(|line| player.guide.text(&player.timeline, line)).collect();
    let inventory = Inventory::of(player.timeline.present().world());
    let others = inventory.all(Kind::Power).map(|(host, _)| format!("on {host}"));
    let come_back = format!("on {here}");
    let other = others.filter(|switch| !used.contains(switch) && *switch != come_back).last()?;
    let commands = commands.into_iter().map(|line| line.source().to_owned());
    Some([other].into_iter().chain(commands).chain([come_back]).collect())
}
