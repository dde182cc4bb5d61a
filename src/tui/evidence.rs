//! Plays a lesson in the terminal UI, and checks that each step's evidence is on the screen when the step is done.

#[cfg(test)]
mod tests;

use super::config::Config;
use super::messages::Messages;
use super::{Lab, export};
use crate::engine::Duration;
use crate::lesson::{LessonPresenter, Phase, Problem, Step};
use crate::session::Timeline;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The terminals for which lessons are written.
pub(crate) const SIZES: [(u16, u16); 2] = [(80, 24), (120, 35)];

/// Virtual time between two looks at the prompt.
const TICK: Duration = Duration::from_millis(500);

/// The time after which a command counts as hanging.
const COMMAND_TIMEOUT: Duration = Duration::from_minutes(30);

/// Plays a lesson from its start, and reports each step whose evidence is not visible in a terminal of this size.
pub(crate) fn check(timeline: Timeline, presenter: LessonPresenter, (width, height): (u16, u16)) -> Vec<Problem> {
    let lesson = presenter.guide.flow.lesson.clone();
    let locale = presenter.locale();
    let mut lab = Lab::new(timeline, Config { words: Messages::for_locale(locale), ..Config::default() }, Vec::new());
    lab.teach(presenter);
    lab.resize(width, height);
    let mut problems = Vec::new();
    for step in &lesson.steps {
        let is_done = play(&mut lab, step, &mut |_| {});
        let mut buffer = Buffer::empty(lab.size);
        lab.show(&mut buffer);
        let problem = |fault: String| {
            let message = format!("{fault} at {width}x{height} in language `{}`", locale.code());
            Problem::new(step.span, message)
                .label("in this step")
                .help(format!("the screen is:\n{}", export::text(&buffer)))
        };
        if !is_done {
            problems.push(problem(format!("the commands of `{}` do not complete it in the terminal UI", step.id)));
            break;
        }
        let hidden = hidden_evidence(&lab, &buffer);
        if !hidden.is_empty() {
            problems.push(problem(format!("the evidence {hidden:?} of `{}` is not visible", step.id)));
        }
    }
    problems
}

fn phase(lab: &Lab) -> Option<Phase> {
    lab.lesson().map(|presenter| presenter.position().1)
}

/// Enters the next step and types its suggestions, and then its solution if they do not suffice. Returns whether the
/// step is done. `watch` is called whenever a student would read the screen before that.
fn play(lab: &mut Lab, step: &Step, watch: &mut dyn FnMut(&mut Lab)) -> bool {
    lab.enter("next");
    watch(lab);
    while let Some(Phase::Prediction(_)) = phase(lab)
        && let Some(lesson) = &mut lab.lesson
    {
        lesson.answer(&mut lab.timeline, 0);
    }
    if phase(lab) == Some(Phase::Ready) {
        lab.enter("next");
    }
    for lines in [&step.suggested, &step.solution].into_iter().filter(|lines| !lines.is_empty()) {
        for line in lines {
            let text = lab.lesson().map(|presenter| presenter.guide.text(&lab.timeline, line)).unwrap_or_default();
            // A student stops typing once the lesson says that the step is done.
            if phase(lab) == Some(Phase::Task) || lab.wants_line() {
                watch(lab);
                lab.enter(&text);
                wait(lab, COMMAND_TIMEOUT, |lab| lab.is_command_running() && !lab.wants_line());
                watch(lab);
            }
        }
        wait(lab, step.within, |lab| phase(lab) == Some(Phase::Task));
    }
    phase(lab) == Some(Phase::Done)
}

fn wait(lab: &mut Lab, limit: Duration, condition: impl Fn(&Lab) -> bool) {
    for _ in 0..=limit.as_nanos() / TICK.as_nanos() {
        if !condition(lab) {
            return;
        }
        lab.pass(TICK);
    }
}

/// What the step has printed must be in the console, and anything else in the view. The lesson's own text does not count.
fn hidden_evidence(lab: &Lab, buffer: &Buffer) -> Vec<String> {
    let layout = lab.layout(buffer.area).unwrap_or_default();
    // Spaces and borders are left out, so that a text may wrap.
    let border = lab.theme.glyphs.border[1];
    let letters = |text: &str| text.replace(border, "").replace(char::is_whitespace, "");
    let content = |area: Rect| letters(&area.positions().map(|position| buffer[position].symbol()).collect::<String>());
    let mut evidence = lab.lesson().map(LessonPresenter::evidence).unwrap_or_default();
    evidence.retain(|text| {
        let pane = if lab.console.evidence().contains(text) { layout.console } else { layout.view };
        text.trim().is_empty() || !content(pane).contains(&letters(text))
    });
    evidence
}
