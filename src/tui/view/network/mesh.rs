//! Draws the path of a request: the client, the node that it entered, the virtual IP and the backends.

use crate::i18n::{Text, t};
use crate::observe::diagram::mesh::{Backend, BackendState, Mesh, Progress, Request, backend_name};
use crate::observe::reach::place_text;
use crate::swarm::network::path::RequestSource;
use crate::swarm::world::DaemonState;
use crate::tui::canvas::{Canvas, columns, fitting};
use crate::tui::table::{below, indented, row};
use crate::tui::text::{round, wrap_line};
use crate::tui::theme::{StyleRole, Theme};
use crate::tui::view::ViewContext;
use crate::tui::view::cluster::overlay::{Spans, count_spans, draw_spans};
use ratatui::layout::Rect;

/// The columns that the backends need to stand beside the boxes. With fewer, they stand below a line of names.
const BACKENDS_WIDTH: u16 = 38;

/// The height of a box with two lines.
const BOX_ROWS: u16 = 4;

/// From this width, the arrows are longer.
const ROOMY: u16 = 100;

/// A box on the way to the backends.
struct Stop {
    heading: String,
    lines: [String; 2],
}

impl Stop {
    fn new(cx: &ViewContext<'_>, heading: &Text, lines: [String; 2]) -> Self {
        Self { heading: cx.words.render(heading), lines }
    }

    fn width(&self) -> u16 {
        self.lines.iter().chain([&self.heading]).map(|line| columns(line)).max().unwrap_or(0).saturating_add(2)
    }
}

pub(super) struct Picture<'a> {
    cx: &'a ViewContext<'a>,
    request: &'a Request,
    /// Another request, which has failed shortly before the drawn one.
    failure: Option<Request>,
    is_selected: bool,
    mesh: Mesh,
    stops: Vec<Stop>,
}

fn stops(cx: &ViewContext<'_>, request: &Request, mesh: &Mesh) -> Vec<Stop> {
    let env = &cx.world.env;
    let client = match request.from {
        RequestSource::Outside => [t!(mesh_outside), Text::default()],
        RequestSource::Host(_) => [place_text(cx.world, request.from), Text::default()],
        RequestSource::Container(own) => [backend_name(cx.world, own), t!(mesh_on, host = env.name(own.host))],
    };
    let mut stops = vec![Stop::new(cx, &t!(mesh_client), client.map(|text| cx.words.render(&text)))];
    if let Some((host, port)) = mesh.entry {
        stops.push(Stop::new(cx, &t!(mesh_node), [env.name(host).to_string(), format!(":{port}")]));
    }
    if let Some(vip) = &mesh.vip {
        stops.push(Stop::new(cx, &t!(mesh_vip), [vip.address.to_string(), vip.service.to_string()]));
    } else if request.trace.as_ref().is_some_and(|trace| trace.entry.is_some()) {
        // That node no longer has the load balancer, although others may.
        let address = if mesh.entry.is_some() { "VIP".to_owned() } else { request.to.to_string() };
        stops.push(Stop::new(cx, &t!(mesh_vip), [address, String::new()]));
    }
    if stops.len() == 1 {
        stops.push(Stop::new(cx, &t!(mesh_address), [request.to.to_string(), String::new()]));
    }
    stops
}

impl<'a> Picture<'a> {
    pub fn new(cx: &'a ViewContext<'a>, request: &'a Request, is_selected: bool) -> Self {
        let mesh = Mesh::of(cx.world, request);
        let is_explained = is_selected || (request.progress != Progress::Served && request.trace.is_some());
        let failure = if is_explained { None } else { Request::recent_failure(cx.world) };
        Self { cx, request, failure, is_selected, stops: stops(cx, request, &mesh), mesh }
    }

    /// The height of a pane of this width that shows everything.
    pub fn rows(&self, width: u16) -> u16 {
        let width = width.saturating_sub(3);
        let backends = self.mesh.backends.len();
        let body = if self.has_boxes(width) {
            backends.max(BOX_ROWS.into())
        } else {
            backends + usize::from(self.mesh.vip.is_some())
        };
        u16::try_from(3 + body + self.explanation(width).len()).unwrap_or(u16::MAX)
    }

    fn has_boxes(&self, width: u16) -> bool {
        let boxes: usize = self.stops.iter().map(|stop| usize::from(stop.width()) + 2).sum();
        boxes + usize::from(BACKENDS_WIDTH) <= width.into()
    }

    fn style(&self) -> StyleRole {
        if self.request.progress == Progress::Served { StyleRole::Focus } else { StyleRole::Bad }
    }

    /// The lines that say where a request went on to, and where and why one failed.
    fn explanation(&self, width: u16) -> Vec<(String, StyleRole)> {
        let mut sentences = Vec::new();
        if self.request.progress == Progress::Served {
            sentences.extend(self.call_of(self.request).map(|text| (text, StyleRole::Focus)));
        }
        let failed = self.failure.as_ref().unwrap_or(self.request);
        if failed.progress != Progress::Served {
            let reason =
                self.call_of(failed).unwrap_or_else(|| failed.reason.as_ref().unwrap_or(&failed.outcome).clone());
            let text = if self.failure.is_some() { t!(mesh_other_failure, reason) } else { t!(mesh_failure, reason) };
            sentences.push((text, StyleRole::Bad));
        }
        let mut lines = Vec::new();
        for (text, style) in sentences {
            let wrapped = wrap_line(&self.cx.words.render(&text), width.max(1).into());
            lines.extend(wrapped.into_iter().map(|line| (line, style)));
        }
        lines
    }

    /// Describes the call that a request's server has made, if both succeeded or neither did.
    fn call_of(&self, request: &Request) -> Option<Text> {
        let world = self.cx.world;
        let call = request.last_call(world)?;
        let is_served = call.progress == Progress::Served;
        if is_served != (request.progress == Progress::Served) {
            return None;
        }
        let result = match call.backend {
            Some(at) if is_served => {
                t!(mesh_answered_by, name = backend_name(world, at), host = world.env.name(at.host))
            }
            _ => call.reason.unwrap_or(call.outcome),
        };
        Some(t!(mesh_call, server = backend_name(world, request.backend?), to = call.to.to_string(), result))
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let labels = self.cx.words;
        let time = self.cx.time(self.request.trace.as_ref().map_or(self.request.at, |trace| trace.begun));
        let mut outcome = format!(" {}", labels.render(&self.request.outcome));
        let mut title = t!(mesh_last_request, time);
        if let Some(trace) = &self.request.trace {
            outcome += &format!(", {}", round(trace.took));
            if self.is_selected {
                title = t!(mesh_request, number = trace.number, time);
            }
        }
        let title =
            fitting([labels.render(&title), format!("{time}:")], area.width.saturating_sub(columns(&outcome) + 5));
        let inside = indented(canvas.pane(area, &[(&title, StyleRole::Strong), (&outcome, self.style())], false));
        if inside.is_empty() {
            return;
        }
        let mut explanation = self.explanation(inside.width);
        explanation.truncate(inside.height.saturating_sub(3).into());
        let body = Rect { height: inside.height - explanation.len() as u16, ..inside };
        for (number, (line, style)) in (body.height..).zip(&explanation) {
            canvas.row(inside, number, &[(line, *style)]);
        }
        let has_boxes = self.has_boxes(body.width) && body.height > BOX_ROWS;
        let x = if has_boxes { self.draw_boxes(canvas, body) } else { self.draw_names(canvas, body) };
        let heading_rows = 1 + u16::from(!has_boxes && self.mesh.vip.is_some());
        let list = Rect { x, width: body.right().saturating_sub(x), ..below(body, heading_rows) };
        self.draw_backends(canvas, list, has_boxes);
        if let count @ 1.. = self.mesh.backends.len().saturating_sub(list.height.into()) {
            canvas.footnote(area, &canvas.hidden_note(&count.to_string(), area.width.saturating_sub(4)));
        }
    }

    /// The arrow into the stop of this index. Without a backend, the request has ended at the first stop after the client.
    fn arrow(&self, theme: Theme, index: usize, length: usize) -> (String, StyleRole) {
        let thick = theme.glyphs.double_border[0].repeat(length - 1);
        match index {
            _ if self.request.backend.is_some() => (thick + theme.glyphs.flow[0], StyleRole::Focus),
            1 => (thick + theme.glyphs.down, StyleRole::Bad),
            _ => (theme.glyphs.border[0].repeat(length), StyleRole::Ghost),
        }
    }

    /// Draws the stops below their headings, and returns the column of the backends' trunk.
    fn draw_boxes(&self, canvas: &mut Canvas<'_>, area: Rect) -> u16 {
        let gap = if area.width >= ROOMY && self.has_boxes(area.width - 12) { 6 } else { 2 };
        let mut x = area.x;
        for (index, stop) in self.stops.iter().enumerate() {
            let mut style = StyleRole::Focus;
            if index > 0 {
                let arrow;
                (arrow, style) = self.arrow(canvas.theme, index, gap);
                x = canvas.text(x, area.y + 2, area.right(), &arrow, style);
            }
            canvas.text(x + 1, area.y, area.right(), &stop.heading, StyleRole::Quiet);
            let inside =
                canvas.frame(Rect { x, y: area.y + 1, width: stop.width(), height: BOX_ROWS }, &[], style, false);
            canvas.centred(row(inside, 0), &stop.lines[0], StyleRole::Strong);
            canvas.centred(row(inside, 1), &stop.lines[1], StyleRole::Plain);
            x += stop.width();
        }
        if self.mesh.backends.is_empty() {
            return x;
        }
        let (line, style) = match self.request.backend {
            Some(_) => (canvas.theme.glyphs.double_border[0], StyleRole::Focus),
            None => (canvas.theme.glyphs.border[0], StyleRole::Ghost),
        };
        x = canvas.text(x, area.y + 2, area.right(), &line.repeat(gap / 2), style);
        let heading =
            self.mesh.vip.as_ref().map_or(t!(mesh_backends), |vip| t!(mesh_backends_on, network = vip.network));
        canvas.text(x + 4, area.y, area.right(), &self.cx.words.render(&heading), StyleRole::Quiet);
        x
    }

    /// Draws the stops in one line, with the virtual IP in a second, and returns the column of the backends' trunk.
    fn draw_names(&self, canvas: &mut Canvas<'_>, area: Rect) -> u16 {
        let mut spans = Spans::new();
        for (index, Stop { lines: [first, second], .. }) in self.stops.iter().enumerate() {
            if index > 0 {
                let (arrow, style) = self.arrow(canvas.theme, index, 2);
                spans.push((format!(" {arrow} "), style));
            }
            if let Some(vip) = &self.mesh.vip
                && index + 1 == self.stops.len()
            {
                canvas.row(area, 1, &[(&format!("VIP {first} {second} ({})", vip.network), StyleRole::Strong)]);
                break;
            }
            let name = if index == 0 { first.clone() } else { format!("{first}{second}") };
            spans.push((name, StyleRole::Strong));
        }
        draw_spans(canvas, area.x, area, &spans);
        area.x
    }

    fn is_chosen(&self, backend: &Backend) -> bool {
        self.request.backend == Some(backend.endpoint)
    }

    /// The backends for this many rows. The chosen one and the dead ones are the last to be left out.
    fn shown_backends(&self, rows: u16) -> Vec<&Backend> {
        let mut shown: Vec<(usize, &Backend)> = self.mesh.backends.iter().enumerate().collect();
        shown.sort_by_key(|(_, backend)| (!self.is_chosen(backend), backend.state != BackendState::Dead));
        shown.truncate(rows.into());
        shown.sort_by_key(|(index, _)| *index);
        shown.into_iter().map(|(_, backend)| backend).collect()
    }

    /// Draws a branch to each backend. The path joins the trunk in the second row if it is `beside` the boxes, and
    /// otherwise from above.
    fn draw_backends(&self, canvas: &mut Canvas<'_>, area: Rect, beside: bool) {
        let theme = canvas.theme;
        let shown = self.shown_backends(area.height);
        let is_single = beside && shown.len() == 1;
        let area = below(area, is_single.into());
        let joint = usize::from(beside && !is_single);
        let chosen = shown.iter().position(|backend| self.is_chosen(backend));
        let names: Vec<String> = shown.iter().map(|backend| self.label(backend)).collect();
        let name_width = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
        let [thin, _, top, _, _, bottom] = theme.glyphs.border;
        let thick = theme.glyphs.double_border[0];
        for (index, (backend, name)) in shown.iter().zip(names).enumerate() {
            let is_last = index + 1 == shown.len();
            let trunk = match index {
                _ if is_single => thick,
                0 if beside => top,
                1 if beside && is_last => theme.glyphs.tick,
                1 if beside => theme.glyphs.crossing,
                _ if is_last => bottom,
                _ => theme.glyphs.branch,
            };
            let is_on_path = chosen.is_some_and(|end| (joint.min(end)..=joint.max(end)).contains(&index));
            let has_failed = self.failure.as_ref().is_some_and(|other| other.backend == Some(backend.endpoint));
            let branch = if self.is_chosen(backend) {
                let is_served = self.request.progress == Progress::Served;
                (format!("{thick}{}", if is_served { theme.glyphs.flow[0] } else { theme.glyphs.down }), self.style())
            } else if has_failed {
                (format!("{thin}{}", theme.glyphs.down), StyleRole::Bad)
            } else if matches!(backend.state, BackendState::Removed | BackendState::Unlisted) {
                (theme.glyphs.none.repeat(2), StyleRole::Ghost)
            } else {
                (thin.repeat(2), StyleRole::Ghost)
            };
            let style = match backend.state {
                BackendState::Dead => StyleRole::Bad,
                _ if self.is_chosen(backend) => self.style(),
                BackendState::Removed => StyleRole::Ghost,
                _ => StyleRole::Plain,
            };
            let trunk = (trunk.to_owned(), if is_on_path { StyleRole::Focus } else { StyleRole::Ghost });
            let mut spans = vec![trunk, branch, (format!(" {name:name_width$}"), style)];
            spans.extend(count_spans(theme, backend.counts));
            let line = row(area, index as u16);
            let x = draw_spans(canvas, line.x, line, &spans) + 1;
            let (forms, style) = self.remark(backend);
            let remark = fitting(forms.iter().map(|form| self.cx.words.render(form)), line.right().saturating_sub(x));
            canvas.text(x, line.y, line.right(), &remark, style);
        }
    }

    fn label(&self, backend: &Backend) -> String {
        self.cx.words.render(&t!(
            request_backend,
            name = backend.name,
            host = self.cx.world.env.name(backend.endpoint.host)
        ))
    }

    /// What is notable about a backend, from the longest wording to the shortest.
    fn remark(&self, backend: &Backend) -> (Vec<Text>, StyleRole) {
        let host = self.cx.world.host(backend.endpoint.host);
        match backend.state {
            BackendState::Dead if host.daemon == DaemonState::Off => {
                (vec![t!(mesh_dead_host, host = host.name), t!(mesh_dead), t!(mesh_dead_short)], StyleRole::Bad)
            }
            BackendState::Dead => (vec![t!(mesh_dead), t!(mesh_dead_short)], StyleRole::Bad),
            BackendState::Stopping => (vec![t!(screen_task_stopping, count = 1)], StyleRole::Waiting),
            BackendState::Unlisted => (vec![t!(mesh_unlisted)], StyleRole::Waiting),
            BackendState::Removed => (vec![t!(mesh_removed)], StyleRole::Ghost),
            BackendState::Running if !self.is_chosen(backend) => (Vec::new(), StyleRole::Plain),
            BackendState::Running if self.request.progress == Progress::Served => {
                (vec![t!(mesh_answered)], self.style())
            }
            BackendState::Running => (vec![self.request.outcome.clone(), Text::default()], self.style()),
        }
    }
}
