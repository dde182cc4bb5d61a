//! The table of services in the Cluster view.

use super::Panel;
use super::cell::service_style;
use crate::i18n::t;
use crate::observe::diagram::ServiceSummary;
use crate::swarm::object::{Mode, Service};
use crate::tui::canvas::{Canvas, Subject, columns};
use crate::tui::layout::Rows;
use crate::tui::table::{below, indented};
use crate::tui::theme::StyleRole;
use crate::tui::view::without_digest;
use ratatui::layout::Rect;

const NAME: usize = 0;
const MODE: usize = 1;
const REPLICAS: usize = 2;
const ACTUAL: usize = 3;
const IMAGE: usize = 4;
const PORTS: usize = 5;
const UPDATE: usize = 6;

/// Spaces between the columns.
const GAP: u16 = 2;

/// The columns in which a shortened image or update is still of use.
const MIN_SHORTENED_WIDTH: u16 = 8;

/// Below this width, the border would take the columns of a usual image name.
const MIN_BORDERED_WIDTH: u16 = 40;

/// The rows of the table without and with its border. An empty table has none.
pub(super) fn rows(cx: &Panel<'_>) -> Rows {
    match &cx.services {
        Some(services) if !services.is_empty() => Rows::new(services.len() + 1, services.len() + 3),
        _ => Rows::default(),
    }
}

pub(super) fn draw(cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let Some(services) = &cx.services else { return };
    if area.height < 2 {
        return;
    }
    // Omit the border if it would hide a service or a column, or inside an outline.
    let has_room = area.height >= rows(cx).preferred && area.width >= MIN_BORDERED_WIDTH;
    let has_border = has_room && cx.hosts.len() == cx.picture.hosts.len();
    let inside = indented(if has_border {
        canvas.pane(area, &[(cx.words.services, StyleRole::Plain)], cx.focused)
    } else {
        area
    });
    let hidden = draw_table(cx, services, canvas, inside);
    if hidden.is_empty() {
        return;
    }
    let note = canvas.hidden_note(&hidden.join(", "), area.width.saturating_sub(4));
    if has_border {
        canvas.footnote(area, &note);
    } else if area.height > rows(cx).least {
        canvas.row(inside, rows(cx).least, &[(&note, StyleRole::Quiet)]);
    } else {
        canvas.text_right(area.right(), area.y, area.x, canvas.theme.glyphs.more, StyleRole::Quiet);
    }
}

/// The running and the desired tasks. Only a leader reports the first number.
fn replicas(cx: &Panel<'_>, service: &ServiceSummary) -> String {
    if let Some((running, desired)) = service.replicas {
        return format!("{running}/{desired}");
    }
    let desired = match service.reported.as_ref().map(|known| &known.spec.mode) {
        Some(Mode::Replicated { replicas }) => replicas.to_string(),
        Some(_) => "?".to_owned(),
        None => return String::new(),
    };
    cx.words.render(&t!(screen_replicas_unknown, desired))
}

/// The cells of a service.
fn cells(cx: &Panel<'_>, service: &ServiceSummary) -> [String; 7] {
    let reported = |cell: fn(&Service) -> String| service.reported.as_deref().map(cell).unwrap_or_default();
    let swarm = service.swarm.filter(|_| cx.is_mixed()).map(|index| cx.inventory.swarms[index].assessment);
    let swarm = swarm.map(|swarm| format!(" ({})", cx.words.render(&swarm.name)));
    let ports = |service: &Service| {
        let ports = service.endpoint.ports.iter().flat_map(|ports| ports.iter());
        ports.map(|port| format!("{}->{}", port.published, port.target)).collect::<Vec<_>>().join(",")
    };
    let update = service.update.as_ref().filter(|update| !update.changes.is_empty());
    [
        format!("{}{}", service.name, swarm.unwrap_or_default()),
        reported(|service| service.spec.mode.as_str().to_owned()),
        replicas(cx, service),
        service.actual.to_string(),
        reported(|service| without_digest(&service.spec.task.image).to_owned()),
        reported(ports),
        match update {
            Some(update) => format!("{}: {}", update.state, update.changes.join(", ")),
            None => reported(|service| service.update_status.as_ref().map_or("", |it| it.state.as_str()).to_owned()),
        },
    ]
}

/// Gives the columns their widths in the order of their importance. One that is empty or does not fit gets none.
fn column_widths(headers: &[&str; 7], rows: &[[String; 7]], width: u16) -> [u16; 7] {
    let mut widths = [0; 7];
    let mut free = width;
    // The image matters most once it may have changed.
    let is_updated = rows.iter().any(|row| !row[UPDATE].is_empty());
    let details = if is_updated { [IMAGE, UPDATE, PORTS] } else { [PORTS, IMAGE, UPDATE] };
    for column in [NAME, REPLICAS, ACTUAL].into_iter().chain(details).chain([MODE]) {
        let content = rows.iter().map(|row| columns(&row[column])).max().unwrap_or(0);
        let wanted = content.max(columns(headers[column]));
        // A shortened number would mislead.
        let may_shorten = matches!(column, NAME | IMAGE | UPDATE) && free >= MIN_SHORTENED_WIDTH;
        if content > 0 && (wanted <= free || may_shorten) {
            widths[column] = wanted.min(free);
            free = free.saturating_sub(widths[column] + GAP);
        }
    }
    widths
}

/// Draws the table, and returns the headers of the columns that did not fit.
fn draw_table(cx: &Panel<'_>, services: &[&ServiceSummary], canvas: &mut Canvas<'_>, area: Rect) -> Vec<&'static str> {
    let headers = &cx.words.service_columns;
    let rows: Vec<[String; 7]> = services.iter().map(|service| cells(cx, service)).collect();
    let widths = column_widths(headers, &rows, area.width);
    let line = |canvas: &mut Canvas<'_>, area: Rect, cells: &[&str; 7], style_of: &dyn Fn(usize) -> StyleRole| {
        let mut x = area.x;
        for (column, cell) in cells.iter().enumerate().filter(|(column, _)| widths[*column] > 0) {
            // The tag is the part of an image name that an update changes.
            let text = match usize::from(columns(cell).saturating_sub(widths[column])) {
                excess @ 1.. if column == IMAGE => {
                    let end: String = cell.chars().skip(excess + 1).collect();
                    format!("{}{}", canvas.theme.glyphs.more, &end[end.find(['/', ':']).unwrap_or(0)..])
                }
                _ => (*cell).to_owned(),
            };
            canvas.text(x, area.y, x + widths[column], &text, style_of(column));
            x += widths[column] + GAP;
        }
    };
    if area.height > 0 {
        line(canvas, area, headers, &|_| StyleRole::Strong);
    }
    let subjects: Vec<Subject> = services.iter().map(|service| Subject::Service(service.name.clone())).collect();
    canvas.list(below(area, 1), &subjects, |canvas, area, number| {
        let service = services[number];
        let (running, desired) = service.replicas.unwrap_or_default();
        line(canvas, area, &rows[number].each_ref().map(String::as_str), &|column| match column {
            REPLICAS if running < desired || service.replicas.is_none() => StyleRole::Waiting,
            ACTUAL if service.replicas.is_some() && service.actual != running => StyleRole::Differs,
            _ => StyleRole::Plain,
        });
        canvas.styled(area.x, area.y, area.right(), &service.name, service_style(cx, canvas.theme, &service.name));
    });
    let has_content = |column: usize| rows.iter().any(|row| !["", "replicated"].contains(&row[column].as_str()));
    (0..headers.len())
        .filter(|column| widths[*column] == 0 && has_content(*column))
        .map(|column| headers[column])
        .collect()
}
