//! What the Cluster view draws over the hosts: requests, partitions, cut links and blocked ports.

use super::{Cell, ViewContext};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::topology::{Topology, side_name};
use crate::swarm::requests::activity::Counts;
use crate::tui::canvas::{Canvas, columns, fitting};
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;
use std::collections::BTreeMap;

/// Text in several styles.
pub(super) type Spans = Vec<(String, StyleRole)>;

/// Maximum number of hosts that are named for one side of a partition.
const MAX_NAMES: usize = 6;

/// Maximum number of links that are listed.
const MAX_LINKS: usize = 16;

/// Number of recent outcomes in the line of requests.
const RECENT: u64 = 20;

pub(super) fn width(spans: &Spans) -> u16 {
    spans.iter().map(|(text, _)| columns(text)).sum()
}

/// Draws spans from column `x`, and returns the next column.
pub(super) fn draw_spans(canvas: &mut Canvas<'_>, x: u16, line: Rect, spans: &[(String, StyleRole)]) -> u16 {
    spans.iter().fold(x, |x, (text, role)| canvas.text(x, line.y, line.right(), text, *role))
}

/// The counts as ` ✓12 ✗3`, without zeros.
pub(super) fn count_spans(theme: Theme, counts: Counts) -> Spans {
    let short = |count: u64| if count < 10_000 { count.to_string() } else { format!("{}k", count / 1_000) };
    let parts =
        [(theme.glyphs.done, counts.served, StyleRole::Good), (theme.glyphs.down, counts.failed, StyleRole::Bad)];
    let parts = parts.into_iter().filter(|(_, count, _)| *count > 0);
    parts.map(|(glyph, count, role)| (format!(" {glyph}{}", short(count)), role)).collect()
}

/// The requests at each container of a host, by task ID and by container ID.
pub(super) fn traffic_on(cx: &ViewContext<'_>, host: &str) -> BTreeMap<String, Counts> {
    let activity = &cx.world.env.requests().traffic.activity;
    let mut counts = BTreeMap::new();
    let Some(host) = cx.world.host_named(host).filter(|_| activity.is_current(cx.world.now())) else { return counts };
    for (endpoint, count) in activity.backends.iter().filter(|(endpoint, _)| endpoint.host == host) {
        if let Some(container) = cx.world.host(host).engine.containers.get(&endpoint.container) {
            counts.insert(container.id.text().to_string(), *count);
            counts.extend(container.task().map(|task| (task.id.text().to_string(), *count)));
        }
    }
    counts
}

/// The failed requests that were routed to containers of a host that are no longer shown.
pub(super) fn failures_elsewhere(cx: &ViewContext<'_>, theme: Theme, host: &str, shown: &[Cell]) -> Spans {
    let (activity, host) = (&cx.world.env.requests().traffic.activity, cx.world.host_named(host));
    if !activity.is_current(cx.world.now()) || cx.filter.is_some() {
        return Spans::new();
    }
    let on_host = activity.backends.iter().filter(|(endpoint, _)| Some(endpoint.host) == host);
    let failed: u64 = on_host.map(|(_, counts)| counts.failed).sum();
    let failed = failed.saturating_sub(shown.iter().map(|cell| cell.requests.failed).sum());
    count_spans(theme, Counts { failed, ..Counts::default() })
}

/// The network faults in force.
pub(super) struct NetworkFaults(Topology);

impl NetworkFaults {
    pub fn of(cx: &ViewContext<'_>) -> Self {
        Self(Topology::of(cx.world))
    }

    /// A host's side of the partition, the hosts that it cannot send to, and its blocked ports. Empty if it has none.
    pub fn badge(&self, cx: &ViewContext<'_>, theme: Theme, host: &str) -> String {
        let Some(host) = cx.world.host_named(host) else { return String::new() };
        let (net, wall) = (&cx.world.env.net, theme.symbols().wall);
        let side = self.0.side_of(host).map(side_name);
        let cuts = self.0.cuts[self.0.cuts.partition_point(|(from, _)| *from < host)..].iter();
        let cuts = cuts.take_while(|(from, _)| *from == host).take(MAX_NAMES);
        let cuts = cuts.map(|(_, to)| format!("{}{}", theme.glyphs.arrows[0], cx.world.env.name(*to)));
        let ports = net.blocked().chain(net.blocked_out()).filter(|(other, _)| *other == host);
        let mut parts: Vec<String> =
            side.into_iter().chain(cuts).chain(ports.map(|(_, port)| format!(":{port}"))).collect();
        parts.dedup();
        if parts.is_empty() { String::new() } else { format!("{wall}{}", parts.join(",")) }
    }

    /// One line that names every fault, or `None` if the network is healthy.
    fn summary(&self, cx: &ViewContext<'_>, theme: Theme, room: u16) -> Option<Spans> {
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
        let sides = self.0.sides.iter().enumerate().take(MAX_LINKS).map(side).collect::<Vec<_>>().join(" | ");
        let [right, left] = theme.glyphs.arrows;
        let link = |(from, to): &(HostId, HostId)| match self.0.cuts.binary_search(&(*to, *from)) {
            Ok(_) => (from < to).then(|| format!("{}{left}{right}{}", name(from), name(to))),
            Err(_) => Some(format!("{}{right}{}", name(from), name(to))),
        };
        let links = self.0.cuts.iter().filter_map(link).take(MAX_LINKS).collect::<Vec<_>>().join(", ");
        let ports = net.blocked().chain(net.blocked_out()).take(MAX_LINKS);
        let mut ports: Vec<String> = ports.map(|(host, port)| format!("{}:{port}", name(&host))).collect();
        ports.dedup();
        let ports = ports.join(", ");
        let degraded = net.own_links().filter(|(a, b, _)| a < b).take(MAX_LINKS);
        let degraded = degraded.map(|(a, b, _)| format!("{}-{}", name(&a), name(&b))).collect::<Vec<_>>().join(", ");
        let parts = [
            (&sides, t!(cluster_partition, sides)),
            (&links, t!(ui_links_down, links)),
            (&ports, t!(cluster_blocked, ports)),
            (&degraded, t!(cluster_degraded, links = degraded)),
        ];
        let (short, long): (Vec<&str>, Vec<Text>) =
            parts.into_iter().filter(|(list, _)| !list.is_empty()).map(|(list, text)| (list.as_str(), text)).unzip();
        let text = fitting([cx.words.render(&Text::join(long, "; ")), short.join("; ")], room.saturating_sub(2));
        (!short.is_empty()).then(|| vec![(format!("{} {text}", theme.symbols().wall), StyleRole::Bad)])
    }
}

/// The totals of the current requests, followed by the latest outcomes.
fn requests(cx: &ViewContext<'_>, theme: Theme, room: u16) -> Option<Spans> {
    let table = cx.world.env.requests();
    let activity = &table.traffic.activity;
    let counts = if activity.is_current(cx.world.now()) { activity.clients } else { Counts::default() };
    // A request that takes this long is waiting for a retransmission or a response that may never come.
    let is_late = |begun| cx.world.now() - begun >= crate::engine::Duration::from_secs(1);
    let late = table.open.values().filter(|open| !open.connection.unlisted && is_late(open.connection.begun)).count();
    let Counts { served, failed, recent } = counts;
    if served + failed == 0 && late == 0 {
        return None;
    }
    let mut spans = vec![(cx.words.render(&t!(cluster_requests, served, failed)), StyleRole::Strong)];
    if late > 0 {
        spans.push((format!(", {}", cx.words.render(&t!(cluster_requests_waiting, count = late))), StyleRole::Waiting));
    }
    if width(&spans) > room {
        spans = vec![(cx.words.requests.to_owned(), StyleRole::Strong)];
        spans.extend(count_spans(theme, counts));
        spans.extend((late > 0).then(|| (format!(" {}{late}", theme.glyphs.more), StyleRole::Waiting)));
    }
    let shown = (served + failed).min(RECENT).min(room.saturating_sub(width(&spans) + 2).into());
    spans.push(("  ".repeat(usize::from(shown > 0)), StyleRole::Plain));
    spans.extend((0..shown).rev().map(|age| match recent >> age & 1 {
        0 => (theme.glyphs.done.to_owned(), StyleRole::Good),
        _ => (theme.glyphs.down.to_owned(), StyleRole::Bad),
    }));
    Some(spans)
}

/// Explains a replica count such as `4/3`.
fn surplus(cx: &ViewContext<'_>, room: u16) -> Option<Spans> {
    let service = cx.picture.services.as_ref()?.iter().find(|service| service.running > service.desired)?;
    let (counts, count) = (format!("{}/{}", service.running, service.desired), service.running - service.desired);
    let variants =
        [t!(cluster_surplus, service = service.name, counts, count), t!(cluster_surplus_short, counts, count)];
    Some(vec![(fitting(variants.map(|text| cx.words.render(&text)), room), StyleRole::Waiting)])
}

/// The lines above the hosts, most important first.
pub(super) fn notices(cx: &ViewContext<'_>, faults: &NetworkFaults, theme: Theme, room: u16) -> Vec<Spans> {
    [faults.summary(cx, theme, room), requests(cx, theme, room), surplus(cx, room)].into_iter().flatten().collect()
}
