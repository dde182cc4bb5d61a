//! Asks the panes for their sizes, and draws each in its area.

use super::{Focus, Lab};
use crate::confidential::ConfidentialValues;
use crate::i18n::{Text, t};
use crate::tui::canvas::{Canvas, DrawResult};
use crate::tui::export;
use crate::tui::keymap::Action;
use crate::tui::layout::{self, Content, Layout, Needs, Rows};
use crate::tui::pane::header::{Header, banner::Banner};
use crate::tui::pane::slide::SlideView;
use crate::tui::pane::{captions, console, editor, story, timeline};
use crate::tui::table::{below, indented};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use crate::tui::view::{self, CLUSTER, TIME};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// Minimum width for showing a lesson beside the editor. Below it, the help shows the lesson's text.
const LESSON_WIDTH: u16 = 110;

impl Lab {
    pub(super) fn console_context(&self) -> console::Context {
        console::Context {
            labels: self.labels,
            is_focused: self.focus == Focus::Prompt,
            is_busy: self.is_command_running(),
            reads_input: self.wants_line(),
            in_lesson: self.lesson.is_some(),
            is_on_detour: self.is_on_detour(),
        }
    }

    /// Whether the student has a challenge to solve, so that the banner must not give its cause away.
    pub(in crate::tui) fn hides_cause(&self) -> bool {
        self.lesson().is_some_and(|presenter| presenter.guide.flow.is_in_challenge())
    }

    pub(super) fn header(&self) -> Header<'_> {
        // An incident is repeated by its seed.
        let shows_seed = self.lesson().is_none_or(|presenter| presenter.is_incident());
        let banner = || Banner {
            labels: self.labels,
            assessments: self.view_context().assessments(),
            is_crowded: self.lesson.is_some() || self.tells_stories(),
            is_presented: self.narration.is_presentation(),
            hides_cause: self.hides_cause(),
            sides: self.views.side_assessments(),
        };
        Header {
            labels: self.labels,
            view: self.views.current,
            seed: shows_seed.then(|| self.timeline.present().world().env.seed.to_string()),
            filter: self.view_context().filter.map(|filter| filter.text.as_str()),
            banner: (!self.is_restricted()).then(banner),
        }
    }

    fn story_rows(&self, screen: Rect) -> u16 {
        if self.tells_stories() { story::rows(screen) } else { 0 }
    }

    /// Whether a long help text covers the lesson. Its other output stays in the console, below the instruction.
    pub(super) fn shows_help(&self) -> bool {
        let rows = self.console.help_rows(self.console_context());
        self.lesson.is_some() && !self.is_graphical && rows > usize::from(self.size.height / 3)
    }

    /// The slide, while it takes the console's place.
    fn shown_slide(&self) -> Option<SlideView> {
        if self.shows_slide() { self.slide() } else { None }
    }

    /// The area of each pane, or `None` if the screen is too small.
    pub(in crate::tui) fn layout(&self, screen: Rect) -> Option<Layout> {
        let screen = self.footer.above_warning(self.labels.locale(), screen);
        let slide = self.shown_slide();
        let content = match &self.lesson {
            Some(lesson) if self.is_restricted() => Content::Report(lesson.rows()),
            Some(_) => Content::Lesson,
            None if slide.is_some() => Content::Slide,
            None => Content::View,
        };
        let timeline = self.timeline_rows(screen);
        let idle_rows = match content {
            Content::View => layout::idle_console_rows(screen, self.focus, timeline),
            _ => layout::least_console_rows(screen, self.focus),
        };
        let console = match slide {
            Some(slide) => self.slide_rows(&slide, screen),
            None => self.console.rows(self.console_context(), idle_rows),
        };
        // On a small terminal, two runs and their metrics need the rows of the idle prompt.
        let is_crowded = self.views.shows_rerun() && self.focus == Focus::View && screen.height < layout::TALL_HEIGHT;
        let needs = Needs {
            header: self.header().rows(screen) + self.story_rows(screen),
            content,
            console,
            view: self.view_rows(screen),
            timeline,
            focus: self.focus,
            zoomed: self.zoomed || is_crowded || self.shows_help(),
        };
        layout::divide(screen, &needs)
    }

    /// A slide keeps the height of the tallest stop, except for the empty rows that the view needs. The cluster needs
    /// none, because it chooses a form that fits.
    fn slide_rows(&self, slide: &SlideView, screen: Rect) -> Rows {
        let (slides, locale) = (self.narration.slides(&self.timeline), self.labels.locale());
        let mut preferred = SlideView::tallest(slides, locale, screen.width);
        if self.views.current != CLUSTER {
            let taken = (self.header().rows(screen) + 1).saturating_add(self.view_rows(screen).preferred);
            let spare = screen.height.saturating_sub(taken);
            preferred = preferred.min(spare.max(slide.filled_rows(slides, locale, screen.width)));
        }
        Rows { preferred, ..slide.rows(screen.width) }
    }

    /// The rows from which the cluster's form is chosen, if it has to keep that form.
    fn steady_rows(&self, screen: Rect) -> Option<u16> {
        if self.zoomed || (self.lesson.is_some() && screen.width < layout::NARROW_WIDTH) {
            None
        } else if self.lesson.is_some() || self.narration.is_presentation() {
            Some(layout::steady_view_rows(screen))
        } else if self.view_context().assessments().len() > 1 {
            // Each swarm gets an outline with its own services.
            None
        } else {
            // The hosts may use the row that the prompt gives to the lane of live traffic.
            layout::usual_view_rows(screen, self.header().rows(screen) + self.story_rows(screen).saturating_sub(1))
        }
    }

    fn view_rows(&self, screen: Rect) -> Rows {
        if self.is_restricted() {
            return Rows::default();
        }
        let mut width = layout::column_width(screen);
        if self.lesson.is_some() && width >= layout::NARROW_WIDTH {
            width -= layout::instruction_width(screen);
        }
        let mut rows = view::rows(&self.view_context(), self.views.current, width, screen, self.steady_rows(screen));
        if self.narration.is_on() && !self.shows_slide() {
            rows.least += captions::USUAL_ROWS;
            rows.preferred = rows.preferred.saturating_add(captions::USUAL_ROWS);
        }
        rows
    }

    fn timeline_rows(&self, screen: Rect) -> Rows {
        // The Time view draws its own lanes.
        if self.views.current == TIME
            || self.views.shows_rerun()
            || self.is_restricted()
            || screen.width < layout::NARROW_WIDTH
        {
            return Rows::default();
        }
        let cx = self.view_context();
        // The axis would give away what comes next in a presentation, and matters to a lesson only in the past.
        let has_axis =
            layout::is_tall(screen) && !self.shows_slide() && (self.lesson.is_none() || self.timeline.is_past());
        timeline::rows(&cx, self.views.current == CLUSTER && cx.other.is_none(), has_axis)
    }

    /// The keys that show what the view hides.
    fn reveal_keys(&self) -> Text {
        let key = self.keymap.key_of(Action::Zoom(true));
        match self.focus {
            _ if self.zoomed => t!(screen_scroll_or_enlarge),
            Focus::View => t!(screen_press, key),
            Focus::Prompt => t!(screen_press_two, first = self.keymap.key_of(Action::Back), key),
        }
    }

    /// Draws the whole screen.
    pub fn draw(&self, buffer: &mut Buffer) -> DrawResult {
        let screen = buffer.area;
        let selected = if self.focus == Focus::View { self.views.selected() } else { None };
        let mut canvas = Canvas::new(buffer, self.theme, selected);
        canvas.locale = self.labels.locale();
        canvas.reveal_keys = self.reveal_keys();
        let Some(layout) = self.layout(screen) else {
            draw_too_small(&mut canvas, screen);
            return canvas.drawn();
        };
        self.draw_header(&mut canvas, screen, layout.header);
        match &self.editor {
            Some(open) => self.draw_editor(
                open,
                &mut canvas,
                self.footer.above_warning(self.labels.locale(), screen),
                layout.header.height,
            ),
            None => self.draw_panes(&mut canvas, screen, &layout),
        }
        self.footer.draw_warning(&mut canvas, screen);
        if let Some(popup) = &self.popup {
            popup.draw(&self.popup_context(), &mut canvas, screen);
        }
        canvas.drawn()
    }

    fn draw_header(&self, canvas: &mut Canvas<'_>, screen: Rect, area: Rect) {
        let caption = self.story_caption();
        let mut rows = self.story_rows(self.footer.above_warning(canvas.locale, screen));
        if screen.height < layout::TALL_HEIGHT && caption.as_ref().is_none_or(|caption| caption.button.is_none()) {
            // Until a story begins, the banner keeps the row of its cause.
            rows = rows.min(story::INTRO_ROWS);
        }
        let height = area.height - rows;
        self.header().draw(canvas, Rect { height, ..area });
        if let Some(caption) = caption {
            story::draw(&caption, canvas, below(area, height));
        }
    }

    /// Draws the editor over everything below the header, except a lesson that fits beside it.
    fn draw_editor(&self, open: &editor::Editor, canvas: &mut Canvas<'_>, screen: Rect, header_rows: u16) {
        let mut area = below(screen, header_rows);
        if let Some(lesson) = &self.lesson
            && area.width >= LESSON_WIDTH
            && !self.is_restricted()
        {
            let width = layout::instruction_width(screen);
            area.width -= width;
            lesson.draw(canvas, Rect { x: area.right(), width, ..area });
        }
        open.draw(self.footer.save_warning.is_none(), canvas, area);
    }

    fn draw_panes(&self, canvas: &mut Canvas<'_>, screen: Rect, layout: &Layout) {
        let steady_rows = self.steady_rows(self.footer.above_warning(canvas.locale, screen));
        let cx = self.view_context();
        if let Some(lesson) = &self.lesson
            && !layout.instruction.is_empty()
        {
            lesson.draw(canvas, layout.instruction);
        }
        if !layout.view.is_empty() && !self.is_restricted() {
            // A slide has its own caption.
            let captions =
                if self.shows_slide() { None } else { self.narration.captions(&self.timeline, canvas.locale) };
            let view_rows = self.view_rows(screen).least.saturating_sub(captions::USUAL_ROWS);
            let lines = captions.map_or_else(Vec::new, |pane| pane.lines(canvas, layout.view, view_rows));
            let area = Rect { height: layout.view.height.saturating_sub(lines.len() as u16), ..layout.view };
            self.views.draw(&cx, steady_rows, canvas, area);
            // The hosts keep their size, so what stands below them may have to cover them.
            let rest = below(layout.view, area.height);
            [rest, layout.console, layout.timeline, layout.footer].into_iter().for_each(|pane| canvas.clear(pane));
            for (number, (line, role)) in (0..).zip(&lines) {
                canvas.row(indented(rest), number, &[(line, *role)]);
            }
        }
        match self.shown_slide() {
            _ if layout.console.is_empty() => {}
            Some(slide) => slide.draw(&self.keymap.key_of(Action::Prompt), canvas, layout.console),
            None => {
                let (session, host) = self.timeline.looked_at(self.terminal);
                let prompt = self.timeline.prompt_text(self.terminal);
                self.console.draw(self.console_context(), session.world().host(host), &prompt, canvas, layout.console);
            }
        }
        timeline::draw_below_view(&cx, canvas, indented(layout.timeline));
        self.footer.draw(self.status(layout), canvas, layout.footer);
    }

    /// Catches up with the timeline, draws the screen and clears the redraw flag.
    pub fn show(&mut self, buffer: &mut Buffer) -> DrawResult {
        self.catch_up();
        self.changed = false;
        self.draw(buffer)
    }

    /// Draws a picture for others. The console splits long words, so it is masked before it wraps them. Other panes wrap
    /// only at spaces.
    pub(crate) fn show_masked(&mut self, buffer: &mut Buffer, values: &ConfidentialValues) {
        self.catch_up();
        let unmasked = self.console.mask(values);
        self.draw(buffer);
        self.console.unmask(unmasked);
        export::mask(buffer, values);
    }
}

/// Reports that the terminal is too small.
fn draw_too_small(canvas: &mut Canvas<'_>, area: Rect) {
    let text = t!(ui_too_small, width = area.width, height = area.height).render(canvas.locale);
    for (row, line) in (0..area.height).zip(wrap_line(&text, usize::from(area.width))) {
        canvas.row(area, row, &[(&line, StyleRole::Plain)]);
    }
}
