//! What the Cluster view draws over the hosts: requests, network faults, CPU use, volumes and the reasons of failures.

use super::cell::Cell;
use super::{FEW_HOSTS, Panel};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::diagram::{ProblemKind, VolumeState, VolumeTag};
use crate::observe::faults::PoorLinks;
use crate::observe::topology::side_name;
use crate::swarm::requests::activity::Counts;
use crate::swarm::world::Host;
use crate::tui::canvas::{Canvas, columns, fitting};
use crate::tui::pane::timeline::format_seconds;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;

/// Text in several styles.
pub(in crate::tui::view) type Spans = Vec<(String, StyleRole)>;

/// Maximum number of hosts that are named for one side of a partition.
const MAX_NAMES: usize = 6;

/// Maximum number of links that are listed.
const MAX_LINKS: usize = 16;

/// Maximum number of lines about failed and pending tasks and volumes.
const MAX_PROBLEMS: usize = 3;

/// A view of this height, or with more than [`FEW_HOSTS`], has a line for every kind of problem.
const TALL: u16 = 20;

/// The cells of a CPU bar.
const BAR: i64 = 5;

pub(in crate::tui::view) fn width(spans: &Spans) -> u16 {
    spans.iter().map(|(text, _)| columns(text)).sum()
}

/// Draws spans from column `x`, and returns the next column.
pub(in crate::tui::view) fn draw_spans(
    canvas: &mut Canvas<'_>,
    x: u16,
    line: Rect,
    spans: &[(String, StyleRole)],
) -> u16 {
    spans.iter().fold(x, |x, (text, role)| canvas.text(x, line.y, line.right(), text, *role))
}

/// The counts as ` ✓12 ✗3`, without zeros.
pub(in crate::tui::view) fn count_spans(theme: Theme, counts: Counts) -> Spans {
    let short = |count: u64| if count < 10_000 { count.to_string() } else { format!("{}k", count / 1_000) };
    let parts =
        [(theme.glyphs.done, counts.served, StyleRole::Good), (theme.glyphs.down, counts.failed, StyleRole::Bad)];
    let parts = parts.into_iter().filter(|(_, count, _)| *count > 0);
    parts.map(|(glyph, count, role)| (format!(" {glyph}{}", short(count)), role)).collect()
}

/// The failed requests that were routed to containers of a host that are no longer shown. A bare number would
/// need a legend, so it is empty without `room` for words. The total below the hosts includes them.
pub(super) fn failures_elsewhere(cx: &Panel<'_>, theme: Theme, host: HostId, shown: &[Cell], room: u16) -> Spans {
    let activity = &cx.world.env.requests().traffic.activity;
    if !activity.is_current(cx.world.now()) || cx.filter.is_some() {
        return Spans::new();
    }
    let on_host = activity.backends.iter().filter(|(endpoint, _)| endpoint.host == host);
    let failed: u64 = on_host.map(|(_, counts)| counts.failed).sum();
    let failed = failed.saturating_sub(shown.iter().map(|cell| cell.chip.failed).sum());
    let mut spans = count_spans(theme, Counts { failed, ..Counts::default() });
    if let Some((count, _)) = spans.first_mut() {
        let labelled = format!("{count} {} ", cx.words.render(&t!(screen_failed_requests, count = failed)));
        *count = fitting([labelled, String::new()], room);
    }
    spans
}

/// A host's CPU use against the limit that binds, with a bar if that fits in `room`.
pub(super) fn meter(cx: &Panel<'_>, theme: Theme, host: &Host, room: u16) -> Option<(String, StyleRole)> {
    let meter = cx.inventory.meter(host)?;
    let filled = (meter.percent * BAR + 50) / 100;
    let bar: String = (0..BAR).map(|cell| theme.glyphs.bar[usize::from(cell >= filled)]).collect();
    let text = &meter.text;
    let shortest = if meter.is_of_limit { text.clone() } else { format!("CPU {}%", meter.percent) };
    let variants = [format!("CPU {bar} {text}"), format!("CPU {text}"), shortest];
    Some((fitting(variants, room), if meter.saturated { StyleRole::Bad } else { StyleRole::Quiet }))
}

/// A volume's name and state, in as much detail as fits.
pub(super) fn volume_label(cx: &Panel<'_>, volume: &VolumeTag, room: u16) -> String {
    let named = |text: &str| cx.words.render(&t!(picture_volume, text));
    let brief = if volume.short.is_empty() { &volume.name } else { &volume.short };
    let with_state =
        [named(&volume.text), cx.words.render(&t!(picture_volume_short, text = volume.text)), named(brief)];
    match volume.state {
        VolumeState::LeftBehind | VolumeState::Replacement => fitting(with_state, room),
        _ => fitting([named(&volume.text), named(&volume.name)], room),
    }
}

/// The first of several volumes that share a line, and the number of the others.
pub(super) fn volumes_label(cx: &Panel<'_>, volumes: &[VolumeTag], room: u16) -> String {
    let [first, others @ ..] = volumes else { return String::new() };
    if others.is_empty() {
        return volume_label(cx, first, room);
    }
    let more = format!(" +{}", others.len());
    let named = volume_label(cx, first, room.saturating_sub(columns(&more))) + &more;
    fitting([named, cx.words.render(&t!(screen_volumes, count = volumes.len()))], room)
}

pub(super) fn volume_style(volume: &VolumeTag) -> StyleRole {
    match volume.state {
        VolumeState::LeftBehind => StyleRole::Bad,
        VolumeState::Replacement => StyleRole::Waiting,
        VolumeState::InUse | VolumeState::Remote => StyleRole::Quiet,
        VolumeState::Unused => StyleRole::Ghost,
    }
}

/// A host's side of the partition, the hosts that it cannot send to, and its blocked ports. Empty if it has none.
pub(super) fn badge(cx: &Panel<'_>, theme: Theme, host: HostId) -> String {
    let topology = &cx.inventory.topology;
    let (net, wall) = (&cx.world.env.net, theme.glyphs.wall);
    let side = topology.side_of(host).map(side_name);
    let cuts = topology.cuts[topology.cuts.partition_point(|(from, _)| *from < host)..].iter();
    let cuts = cuts.take_while(|(from, _)| *from == host).take(MAX_NAMES);
    let cuts = cuts.map(|(_, to)| format!("{}{}", theme.glyphs.arrows[0], cx.world.env.name(*to)));
    let ports = net.blocked().chain(net.blocked_out()).filter(|(other, _)| *other == host);
    let mut parts: Vec<String> =
        side.into_iter().chain(cuts).chain(ports.map(|(_, port)| format!(":{port}"))).collect();
    parts.dedup();
    if parts.is_empty() { String::new() } else { format!("{wall}{}", parts.join(",")) }
}

/// One line that names every fault, or `None` if the network is healthy.
fn network_faults(cx: &Panel<'_>, theme: Theme, room: u16) -> Option<Spans> {
    let topology = &cx.inventory.topology;
    let (net, name) = (&cx.world.env.net, |host: &HostId| cx.world.env.name(*host).to_string());
    let side = |(number, hosts): (usize, &Vec<HostId>)| {
        let names: Vec<String> = hosts.iter().take(MAX_NAMES).map(name).collect();
        let more = hosts.len() - names.len();
        format!(
            "{}: {}{}",
            side_name(number),
            names.join(" "),
            if more > 0 { format!(" +{more}") } else { String::new() }
        )
    };
    let sides = topology.sides.iter().enumerate().take(MAX_LINKS).map(side).collect::<Vec<_>>().join(" | ");
    let [right, left] = theme.glyphs.arrows;
    let link = |(from, to): &(HostId, HostId)| match topology.cuts.binary_search(&(*to, *from)) {
        Ok(_) => (from < to).then(|| format!("{}{left}{right}{}", name(from), name(to))),
        Err(_) => Some(format!("{}{right}{}", name(from), name(to))),
    };
    let links = topology.cuts.iter().filter_map(link).take(MAX_LINKS).collect::<Vec<_>>().join(", ");
    let ports = net.blocked().chain(net.blocked_out()).take(MAX_LINKS);
    let mut ports: Vec<String> = ports.map(|(host, port)| format!("{}:{port}", name(&host))).collect();
    ports.dedup();
    let ports = ports.join(", ");
    let degraded = net.own_links().filter(|(a, b, _)| a < b && !net.is_severed(*a, *b)).take(MAX_LINKS);
    let degraded = degraded.map(|(a, b, _)| format!("{}-{}", name(&a), name(&b))).collect::<Vec<_>>().join(", ");
    let parts = [
        (&sides, t!(cluster_partition, sides)),
        (&links, t!(ui_links_down, links)),
        (&ports, t!(cluster_blocked, ports)),
        (&degraded, t!(cluster_degraded, links = degraded)),
    ];
    let (short, long): (Vec<&str>, Vec<Text>) =
        parts.into_iter().filter(|(list, _)| !list.is_empty()).map(|(list, text)| (list.as_str(), text)).unzip();
    let mut fullest = long.clone();
    let poor = PoorLinks::all(cx.world);
    if !degraded.is_empty() && !poor.is_empty() {
        fullest.pop();
        fullest.extend(poor.iter().take(MAX_LINKS).map(|links| links.description(cx.world)));
    }
    let [fullest, long] = [fullest, long].map(|parts| cx.words.render(&Text::join(parts, "; ")));
    let text = fitting([fullest, long, short.join("; ")], room.saturating_sub(2));
    (!short.is_empty()).then(|| vec![(format!("{} {text}", theme.glyphs.wall), StyleRole::Bad)])
}

/// The totals of the current requests with the time at which they began, followed by the latest outcomes.
fn requests(cx: &Panel<'_>, theme: Theme, room: u16) -> Option<Spans> {
    let (table, now) = (cx.world.env.requests(), cx.world.now());
    // A request that takes this long is waiting for a retransmission or a response that may never come.
    let begun = table.open.values().filter(|open| !open.connection.unlisted).map(|open| open.connection.begun);
    let late = begun.filter(|begun| now - *begun >= Duration::from_secs(1));
    let waiting = || late.clone().min().map(|first| (first, Counts::default()));
    let (since, counts) = table.traffic.activity.current(now).or_else(waiting)?;
    let (Counts { served, failed, .. }, late) = (counts, late.count());
    if served + failed == 0 && late == 0 {
        return None;
    }
    let time = format_seconds((since - Time::ZERO).as_secs());
    let mut spans = vec![(cx.words.render(&t!(picture_requests, time, served, failed)), StyleRole::Strong)];
    if late > 0 {
        spans.push((format!(", {}", cx.words.render(&t!(cluster_requests_waiting, count = late))), StyleRole::Waiting));
    }
    if width(&spans) > room {
        spans = vec![(cx.words.render(&t!(picture_since, time)), StyleRole::Strong)];
        spans.extend(count_spans(theme, counts));
        spans.extend((late > 0).then(|| (format!(" {}{late}", theme.glyphs.more), StyleRole::Waiting)));
    }
    let label = format!("  {} ", cx.words.render(&t!(picture_latest)));
    let latest: Vec<bool> =
        counts.latest().rev().take(room.saturating_sub(width(&spans) + columns(&label)).into()).collect();
    spans.extend((!latest.is_empty()).then_some((label, StyleRole::Quiet)));
    spans.extend(latest.into_iter().rev().map(|has_failed| match has_failed {
        false => (theme.glyphs.done.to_owned(), StyleRole::Good),
        true => (theme.glyphs.down.to_owned(), StyleRole::Bad),
    }));
    Some(spans)
}

/// Explains a replica count such as `4/3`.
fn surplus(cx: &Panel<'_>, room: u16) -> Option<Spans> {
    let mut counts = cx.services.iter().flatten().filter_map(|service| Some((&service.name, service.replicas?)));
    let (service, (running, desired)) = counts.find(|(_, (running, desired))| running > desired)?;
    let (counts, count) = (format!("{running}/{desired}"), running - desired);
    let variants = [t!(cluster_surplus, service, counts, count), t!(cluster_surplus_short, counts, count)];
    Some(vec![(fitting(variants.map(|text| cx.words.render(&text)), room), StyleRole::Waiting)])
}

/// The lines below the hosts, most important first. Pending tasks have no host, so their reason is only here.
pub(super) fn notices(cx: &Panel<'_>, theme: Theme, area: Rect) -> Vec<Spans> {
    let room = area.width.saturating_sub(1);
    // A few hosts show their own failures and volumes, and need the rows.
    let is_brief = area.height < TALL && cx.hosts.len() <= FEW_HOSTS;
    let services = cx.services.iter().flatten();
    let problems = services.flat_map(|service| service.problems.iter().map(move |problem| (&service.name, problem)));
    let problems = problems.filter(|(_, problem)| !is_brief || problem.kind == ProblemKind::Pending);
    let problems = problems.take(MAX_PROBLEMS).map(|(service, problem)| {
        let style = if problem.kind == ProblemKind::Pending { StyleRole::Waiting } else { StyleRole::Bad };
        vec![(format!("{service}  "), StyleRole::Strong), (problem.text.clone(), style)]
    });
    let first = [network_faults(cx, theme, room), requests(cx, theme, room)];
    first.into_iter().flatten().chain(problems).chain(surplus(cx, room)).collect()
}
