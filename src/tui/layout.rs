//! Divides the screen among the panes.
//!
//! A lesson and a presentation divide a screen of one size in one way, so that nothing moves between their steps.
//! Elsewhere, every pane first gets its least size. The remaining rows go to an incident's report, the last output, the
//! view and the timeline, in that order. Output covers the view from below, and gets the whole screen if it needs more.

use super::lab::Focus;
use super::table::below;
use crate::lesson::PAGE;
use ratatui::layout::Rect;

/// The minimum terminal size.
pub const SMALLEST: (u16, u16) = (40, 12);

/// Below this width, a lesson is stacked under the view instead of standing beside it.
pub(super) const NARROW_WIDTH: u16 = 60;

/// Below this height, the pane without the focus is kept as small as possible.
const SHORT_HEIGHT: u16 = 18;

/// From this width, Docker's tables fit in half of a tall screen, so the console stands beside the view.
const DOUBLE_WIDTH: u16 = 200;

/// The rows of a view that output leaves uncovered, unless it takes the whole screen.
const UNCOVERED_ROWS: u16 = 7;

/// The rows of one page of a lesson's text.
const INSTRUCTION_ROWS: u16 = PAGE.1 as u16 + 2;

/// The rows of a view that stands above that page.
const STACKED_VIEW_ROWS: u16 = 8;

/// The rows that an incident's report gets before the last output, even if that is more than its share.
const REPORT_ROWS: u16 = 9;

/// The rows of the tabs, the banner's verdicts and the footer.
const CHROME_ROWS: u16 = 3;

/// The rows that a tall screen keeps for the banner's cause and for notices.
const CAUSE_ROWS: u16 = 2;

/// The rows that a long caption leaves to the view on a tiny screen.
const MIN_UPPER_ROWS: u16 = 5;

/// From this height, the prompt's size does not depend on the focus.
pub(super) const TALL_HEIGHT: u16 = 30;

/// The height that a pane asks for, including its border.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Rows {
    pub least: u16,
    pub preferred: u16,
}

impl Rows {
    pub fn new(least: usize, preferred: usize) -> Self {
        let rows = |count: usize| u16::try_from(count).unwrap_or(u16::MAX);
        Self { least: rows(least), preferred: rows(preferred.max(least)) }
    }

    pub fn exactly(rows: u16) -> Self {
        Self { least: rows, preferred: rows }
    }
}

/// What shares the screen with the console.
#[derive(Clone, Copy, Debug)]
pub(super) enum Content {
    View,
    /// The view, above a slide in the console's place.
    Slide,
    /// The view and an instruction.
    Lesson,
    /// An incident's report, without the view.
    Report(Rows),
}

/// What the panes ask for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Needs {
    pub header: u16,
    pub content: Content,
    pub console: Rows,
    pub view: Rows,
    /// It gets one of the two sizes, and nothing in between.
    pub timeline: Rows,
    pub focus: Focus,
    /// The focused pane fills the screen.
    pub zoomed: bool,
}

/// The area of each pane. They cover the screen, and a hidden one is empty.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Layout {
    pub header: Rect,
    pub view: Rect,
    pub instruction: Rect,
    pub console: Rect,
    pub timeline: Rect,
    pub footer: Rect,
}

pub(super) fn is_tall(screen: Rect) -> bool {
    screen.height >= TALL_HEIGHT && screen.width >= NARROW_WIDTH
}

fn has_two_columns(screen: Rect) -> bool {
    is_tall(screen) && screen.width >= DOUBLE_WIDTH
}

/// The width of the console, and of the other panes together.
pub(super) fn column_width(screen: Rect) -> u16 {
    if has_two_columns(screen) { screen.width / 2 } else { screen.width }
}

/// The width of a lesson's instruction. It leaves nothing of a narrow screen, where the view stands above it.
pub(super) fn instruction_width(screen: Rect) -> u16 {
    match column_width(screen) {
        width @ ..NARROW_WIDTH => width,
        width @ ..80 => (width * 2 / 5).max(30),
        width => (width / 5 * 2).clamp(PAGE.0 as u16 + 2, 60),
    }
}

/// The rows of a console without any output to show.
pub(super) fn least_console_rows(screen: Rect, focus: Focus) -> u16 {
    match (focus, screen.height) {
        (Focus::View, ..SHORT_HEIGHT) => 1,
        (Focus::Prompt, ..SHORT_HEIGHT) => 4,
        (Focus::View, ..TALL_HEIGHT) => 5,
        _ => 7,
    }
}

/// The rows of an idle console below a view. On a medium screen, the prompt gives a row to the lane of live traffic,
/// because the hosts keep their height.
pub(super) fn idle_console_rows(screen: Rect, focus: Focus, timeline: Rows) -> u16 {
    let rows = least_console_rows(screen, focus);
    match (focus, screen.height) {
        (Focus::Prompt, SHORT_HEIGHT..TALL_HEIGHT) => rows - timeline.least.min(1),
        _ => rows,
    }
}

/// The rows that no pane has yet.
struct Budget(u16);

impl Budget {
    /// Grows a pane towards a height.
    fn grow(&mut self, pane: &mut u16, height: u16) {
        let granted = height.saturating_sub(*pane).min(self.0);
        *pane += granted;
        self.0 -= granted;
    }

    /// Grows a pane to a height, or not at all.
    fn grow_fully(&mut self, pane: &mut u16, height: u16) {
        if height.saturating_sub(*pane) <= self.0 {
            self.grow(pane, height);
        }
    }
}

/// The heights of the view or the report, of the console and of the timeline.
fn heights(screen: Rect, total: u16, needs: &Needs) -> [u16; 3] {
    let is_short = screen.height < TALL_HEIGHT;
    let uncovered = needs.view.least.min(UNCOVERED_ROWS);
    let hides_view = needs.console.preferred > needs.console.least.max(total.saturating_sub(uncovered));
    let report = match needs.content {
        Content::Report(rows) => Some(rows),
        _ if hides_view => return [0, total, 0],
        _ => None,
    };
    let mut budget = Budget(total);
    let [mut upper, mut console, mut timeline] = [0; 3];

    budget.grow(&mut console, needs.console.least);
    budget.grow(&mut upper, report.map_or(uncovered, |rows| rows.least));
    if let Some(report) = report {
        budget.grow(&mut upper, report.preferred.min(REPORT_ROWS.max(total / 5 * 2)));
        budget.grow(&mut console, needs.console.preferred);
        if screen.width < NARROW_WIDTH {
            budget.grow(&mut upper, report.preferred);
        }
        return [upper, console + budget.0, 0];
    }
    budget.grow(&mut console, needs.console.preferred);
    let above_prompt = total.saturating_sub(least_console_rows(screen, needs.focus));
    budget.grow(&mut upper, needs.view.least.min(above_prompt));
    budget.grow_fully(&mut timeline, needs.timeline.least);
    budget.grow(&mut upper, needs.view.preferred);
    budget.grow_fully(&mut timeline, needs.timeline.preferred);
    if needs.focus == Focus::Prompt || !is_short {
        budget.grow(&mut console, total / 3);
    }
    [upper + budget.0, console, timeline]
}

/// The height of the view in a lesson or a presentation, below a banner of one row.
fn steady_upper_rows(screen: Rect) -> u16 {
    let total = screen.height.saturating_sub(CHROME_ROWS);
    let share = total - (u32::from(total) * 9 / 20) as u16;
    let stacked = if screen.width < NARROW_WIDTH { STACKED_VIEW_ROWS } else { 0 };
    share.max(INSTRUCTION_ROWS + stacked).min(total.saturating_sub(least_console_rows(screen, Focus::Prompt)))
}

/// The rows that the view has throughout a lesson or a presentation, whatever the banner says.
pub(super) fn steady_view_rows(screen: Rect) -> u16 {
    steady_upper_rows(screen) - if screen.height >= TALL_HEIGHT { CAUSE_ROWS } else { 0 }
}

/// The rows that the view has outside a lesson or a presentation while no output covers it. A tiny screen has no such
/// height, because the focus decides.
pub(super) fn usual_view_rows(screen: Rect, header: u16) -> Option<u16> {
    let total = screen.height.saturating_sub(header + 1);
    (screen.height >= SHORT_HEIGHT).then(|| total - least_console_rows(screen, Focus::Prompt).max(total / 3))
}

/// The height of a lesson's console or of a slide. Only a tiny screen lets the focus or the caption change it.
fn steady_console_rows(screen: Rect, body_rows: u16, needs: &Needs) -> u16 {
    if screen.height < SHORT_HEIGHT {
        return needs.console.least.min(body_rows - MIN_UPPER_ROWS);
    }
    let total = screen.height - CHROME_ROWS;
    let rows = match needs.content {
        // The banner gives no cause above a slide, and the slide asks for the rows of its tallest stop.
        Content::Slide => needs.console.preferred.min(total - steady_view_rows(screen)),
        _ => total - steady_upper_rows(screen),
    };
    rows.max(needs.console.least).min(body_rows - MIN_UPPER_ROWS)
}

/// Splits an area into the view and the instruction. If only one fits, the focus decides.
fn split_upper(screen: Rect, area: Rect, needs: &Needs) -> (Rect, Rect) {
    let none = Rect { height: 0, ..area };
    match needs.content {
        Content::Report(_) => (none, area),
        Content::View | Content::Slide => (area, none),
        Content::Lesson if needs.zoomed => (area, none),
        Content::Lesson if screen.width < NARROW_WIDTH => match area.height.saturating_sub(INSTRUCTION_ROWS) {
            height if height >= needs.view.least => (Rect { height, ..area }, below(area, height)),
            _ if needs.focus == Focus::View => (area, none),
            _ => (none, area),
        },
        Content::Lesson => {
            let width = instruction_width(screen);
            (Rect { width: area.width - width, ..area }, Rect { x: area.right() - width, width, ..area })
        }
    }
}

/// Splits an area into the view and the timeline, which gets only rows that the view can spare.
fn split_view(area: Rect, needs: &Needs) -> (Rect, Rect) {
    let mut budget = Budget(area.height);
    let [mut view, mut timeline] = [0; 2];
    budget.grow(&mut view, needs.view.least);
    budget.grow_fully(&mut timeline, needs.timeline.least);
    budget.grow(&mut view, needs.view.preferred);
    budget.grow_fully(&mut timeline, needs.timeline.preferred);
    let height = area.height - timeline;
    (Rect { height, ..area }, below(area, height))
}

/// Divides the screen, or returns `None` if it is too small.
pub(super) fn divide(screen: Rect, needs: &Needs) -> Option<Layout> {
    if screen.width < SMALLEST.0 || screen.height < SMALLEST.1 {
        return None;
    }
    let header = Rect { height: needs.header, ..screen };
    let footer = below(screen, screen.height - 1);
    let body = Rect { y: header.bottom(), height: footer.y - header.bottom(), ..screen };
    let is_beside = has_two_columns(screen) && !needs.zoomed && !matches!(needs.content, Content::Slide);
    let is_steady = matches!(needs.content, Content::Lesson | Content::Slide) && !needs.zoomed && !is_beside;
    let [upper_rows, console_rows, timeline_rows] = match needs.focus {
        Focus::View if needs.zoomed => [body.height, 0, 0],
        Focus::Prompt if needs.zoomed => [0, body.height, 0],
        _ if is_beside => [body.height - needs.timeline.preferred, 0, needs.timeline.preferred],
        _ if is_steady => {
            let console = steady_console_rows(screen, body.height, needs);
            [body.height - console, console, 0]
        }
        _ => heights(screen, body.height, needs),
    };
    let mut upper = Rect { height: upper_rows, ..body };
    let mut console = Rect { y: upper.bottom(), height: console_rows, ..body };
    let timeline = Rect { y: console.bottom(), height: timeline_rows, ..body };
    if is_beside {
        upper.width -= column_width(screen);
        console = Rect { x: upper.right(), width: column_width(screen), ..upper };
    }
    let (view, instruction) = split_upper(screen, upper, needs);
    let (view, timeline) = if is_steady { split_view(view, needs) } else { (view, timeline) };
    Some(Layout { header, view, instruction, console, timeline, footer })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn needs(content: Content, output: usize) -> Needs {
        Needs {
            header: 3,
            content,
            console: Rows::new(7, output),
            view: Rows::new(6, 16),
            timeline: Rows::new(0, 5),
            focus: Focus::Prompt,
            zoomed: false,
        }
    }

    #[test]
    fn the_panes_cover_the_screen_without_overlap() {
        let text = Rows::new(5, 30);
        let contents = [Content::View, Content::Slide, Content::Lesson, Content::Report(text)];
        let modes = [(Focus::View, false), (Focus::Prompt, false), (Focus::View, true), (Focus::Prompt, true)];
        for (width, height) in [(40, 12), (59, 50), (60, 18), (80, 24), (120, 40), (201, 30), (1_000, 1_000)] {
            for (content, output) in contents.into_iter().flat_map(|content| [(content, 0), (content, 100_000)]) {
                for (focus, zoomed) in modes {
                    let screen = Rect { x: 0, y: 0, width, height };
                    let it = divide(screen, &Needs { focus, zoomed, ..needs(content, output) }).unwrap();
                    let panes = [it.header, it.view, it.instruction, it.console, it.timeline, it.footer];
                    let overlaps = panes.iter().flat_map(|a| panes.map(|b| a.intersection(b).area()));
                    assert_eq!(panes.iter().map(|pane| pane.intersection(screen).area()).sum::<u32>(), screen.area());
                    assert_eq!(overlaps.sum::<u32>(), screen.area(), "{it:?}");
                }
            }
        }
    }

    #[test]
    fn output_takes_rows_from_the_timeline_and_then_the_view() {
        let rows = |output| heights(Rect::new(0, 0, 120, 38), 34, &needs(Content::View, output));
        assert_eq!([12, 15, 21, 100].map(rows), [[17, 12, 5], [19, 15, 0], [13, 21, 0], [0, 34, 0]]);
    }

    #[test]
    fn nothing_but_the_screen_moves_the_console_of_a_lesson_or_a_slide() {
        for (width, height) in [(50, 40), (60, 18), (80, 24), (100, 30), (120, 35), (199, 60)] {
            for content in [Content::Lesson, Content::Slide] {
                let screen = Rect { x: 0, y: 0, width, height };
                let usual = needs(content, 30);
                let others = [
                    needs(content, 500),
                    Needs { header: 1, ..usual },
                    Needs { view: Rows::new(12, 40), ..usual },
                    Needs { timeline: Rows::new(1, 3), ..usual },
                    Needs { focus: Focus::View, console: Rows::new(5, 30), ..usual },
                ];
                for other in others {
                    assert_eq!(divide(screen, &other).unwrap().console, divide(screen, &usual).unwrap().console);
                }
            }
        }
    }
}
