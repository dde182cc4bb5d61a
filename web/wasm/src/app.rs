//! The state of the module, and the dispatch of requests.

use crate::content::list_scenarios;
use crate::courses::Courses;
use crate::protocol::{Problem, Request};
use crate::running::Running;
use crate::{drill, open};
use serde_json::{Value, json};
use swarmlab::i18n::Locale;
use swarmlab::lesson::Claim;

#[derive(Default)]
pub struct App {
    locale: Locale,
    courses: Courses,
    running: Option<Running>,
}

impl App {
    pub fn handle(&mut self, request: Request) -> Result<Value, Problem> {
        Ok(match request {
            Request::Locale(code) => {
                self.set_locale(Locale::find(&code).unwrap_or_default());
                Value::Null
            }
            Request::Course(sources) => self.courses.set_custom(sources)?.into(),
            Request::Catalogue => json!({
                "custom": self.courses.has_custom(),
                "lessons": self.courses.list(self.locale),
                "scenarios": list_scenarios(),
            }),
            Request::Open { target, history } => {
                let (lab, warnings) = open::lab(target, history, &self.courses, self.locale)?;
                let recording = lab.timeline().recording();
                let lesson = lab.lesson().and(Claim::of(&recording)).map(|(_, claim)| {
                    let next = self.courses.find(&claim.id, self.locale).and_then(|found| found.next);
                    json!({ "id": claim.id, "student": claim.student(&recording), "next": next })
                });
                let needs_terminal = lab.needs_terminal();
                self.running = Some(Running::new(lab));
                json!({ "lesson": lesson, "warnings": warnings, "needsTerminal": needs_terminal })
            }
            Request::Input(input) => self.running()?.handle(input)?,
            Request::Snapshot => self.running()?.snapshot(),
            Request::Menu(subject) => json!(self.running()?.lab.diagram_menu(&subject)),
            Request::Drill(request) => drill::run(request)?,
            Request::Fingerprint { name, seed } => {
                open::run_scenario(&name, None, seed)?.fingerprint.map(|fingerprint| fingerprint.to_string()).into()
            }
        })
    }

    fn running(&mut self) -> Result<&mut Running, Problem> {
        self.running.as_mut().ok_or_else(|| Problem::new("bad_request", "no lab is open"))
    }

    fn set_locale(&mut self, locale: Locale) {
        self.locale = locale;
        let Some(Running { lab, .. }) = &mut self.running else { return };
        lab.set_locale(locale);
        if let Some(found) = lab.lesson().and_then(|teller| self.courses.find(&teller.guide.flow.lesson.id, locale)) {
            lab.translate_lesson(found.words.clone());
        }
    }
}
