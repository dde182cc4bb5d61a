//! Draws the overlay networks as trees: each network, its services with their virtual IPs, and their tasks.

use super::Section;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::observe::diagram::{Discovery, Inventory, OverlayDetail, OverlayMember};
use crate::tui::canvas::columns;
use crate::tui::table::{indented, row};
use crate::tui::theme::{StyleRole, Theme};
use crate::tui::view::ViewContext;
use crate::tui::view::cluster::overlay::{Spans, draw_spans, width};

/// The tasks of one service that are named.
const MAX_TASKS: usize = 12;

/// The section for a pane of this width.
pub(super) fn section<'a>(cx: &ViewContext<'_>, theme: Theme, pane_width: u16) -> Section<'a> {
    let assessments = cx.assessments();
    let overlays = Inventory::of(cx.world, cx.diagram_options(&assessments)).overlays(OverlayDetail::Routes(Time::MAX));
    let room = pane_width.saturating_sub(3);
    let mut lines: Vec<Spans> = Vec::new();
    for network in &overlays.networks {
        lines.push(vec![(format!("{} ", network.name), StyleRole::Key), (network.subnets.join(" "), StyleRole::Quiet)]);
        lines.extend(tree(cx, theme, &network.members, room));
    }
    if !overlays.detached.is_empty() {
        lines.push(vec![(cx.words.render(&t!(mesh_detached)), StyleRole::Quiet)]);
        lines.extend(tree(cx, theme, &overlays.detached, room));
    }
    let title = t!(mesh_overlays).interned(cx.words.locale());
    Section::new(title, lines.len(), move |canvas, area| {
        let inside = indented(canvas.pane(area, &[(title, StyleRole::Plain)], false));
        let inside = canvas.fit_list(inside, lines.len());
        for (number, spans) in (0..inside.height).zip(&lines) {
            draw_spans(canvas, inside.x, row(inside, number), spans);
        }
    })
}

fn tree(cx: &ViewContext<'_>, theme: Theme, members: &[OverlayMember], room: u16) -> Vec<Spans> {
    let [thin, vertical, .., bottom] = theme.glyphs.border;
    let mut lines = Vec::new();
    for (number, member) in (1..).zip(members) {
        let (branch, trunk) = if number == members.len() { (bottom, " ") } else { (theme.glyphs.branch, vertical) };
        let name =
            if member.service.is_empty() { cx.words.render(&t!(ui_unmanaged)) } else { member.service.to_string() };
        let mut line = vec![(format!("{branch}{thin} "), StyleRole::Line), (name, StyleRole::Strong)];
        line.extend(member.ports.iter().map(|port| (format!(" :{port}"), StyleRole::Plain)));
        match &member.discovery {
            Some(Discovery::Vip(address)) => line.push((format!(" VIP {address}"), StyleRole::Good)),
            Some(Discovery::Dnsrr) => line.push((" dnsrr".to_owned(), StyleRole::Good)),
            None => {}
        }
        let named = member.containers.iter().take(MAX_TASKS);
        let mut tasks: Vec<Text> = named.map(|task| t!(request_backend, name = task.name, host = task.host)).collect();
        if let count @ 1.. = member.containers.len() - tasks.len() {
            tasks.push(t!(ui_and_more, count));
        }
        for task in &tasks {
            let text = format!("  {}", cx.words.render(task));
            if width(&line).saturating_add(columns(&text)) > room {
                lines.push(std::mem::replace(&mut line, vec![(format!("{trunk}  "), StyleRole::Line)]));
            }
            line.push((text, StyleRole::Plain));
        }
        lines.push(line);
    }
    lines
}
