//! Parses the files of applications and causes, collecting all problems.

use super::catalogue::{Application, Cause, Check, Checks, Definition, Test};
use super::template::{CLUSTER_VARIABLES, Phrase, Variables, placeholders, replace};
use super::{MAX_TOPIC_LENGTH, is_topic};
use crate::i18n::Locale;
use crate::lesson::read::{check_format, parse_file};
use crate::lesson::{FileErrors, Problem};
use crate::observe::nearest;
use crate::predicate::Condition;
use crate::scenario::read::{File, Table};
use crate::scenario::text::SpannedText;
use crate::session::shell::check_syntax;
use std::collections::{BTreeMap, BTreeSet};

const MAX_REVISION: i64 = 1_000_000;
/// The key that repeats a check, and the placeholder for its values.
const EACH: &str = "each";

/// `causes` lists the ids of all causes.
pub(super) fn application(
    path: &str,
    text: &str,
    is_local: bool,
    causes: &[String],
) -> Result<Definition<Application>, FileErrors> {
    parse_file(path, text, |file, top| {
        let variants: Vec<Variables> = top.tables("variants").into_iter().map(variant).collect();
        let variants = if variants.is_empty() { vec![Variables::new()] } else { variants };
        // A placeholder is usable only if every variant defines it.
        let names = variants[0].keys().filter(|name| variants.iter().all(|variant| variant.contains_key(*name)));
        let known = names.map(String::as_str).chain(CLUSTER_VARIABLES).map(str::to_owned).collect();
        let mut reader = Reader { file, known, used: BTreeSet::new() };
        let mut description = Phrase::default();
        for (locale, table) in languages(top) {
            description.0.insert(locale, reader.text(&table, "description"));
            table.done();
        }
        let content = Application {
            services: reader.required_list(top, "services", Reader::template),
            setup: reader.required_list(top, "setup", Reader::command),
            causes: reader.ids(top, "causes", causes),
            exclusive: top.bool("exclusive").unwrap_or(false),
            checks: reader.checks(top),
            description,
            variants,
        };
        reader.definition(path, top, is_local, content)
    })
}

/// `known` lists the placeholders of the cluster and of all applications, and `applications` their ids.
pub(super) fn cause(
    path: &str,
    text: &str,
    is_local: bool,
    known: &[&str],
    applications: &[String],
) -> Result<Definition<Cause>, FileErrors> {
    parse_file(path, text, |file, top| {
        let known = known.iter().map(|name| (*name).to_owned()).collect();
        let mut reader = Reader { file, known, used: BTreeSet::new() };
        let choose = reader.choices(top);
        let mut cause = Cause {
            id: id_of(path),
            topic: reader.text(top, "topic"),
            lesson: top.text("lesson").map(|lesson| lesson.text).unwrap_or_default(),
            applications: reader.ids(top, "applications", applications),
            uses: reader.list(top, "uses", Reader::template),
            infrastructure: top.bool("infrastructure").unwrap_or(false),
            inject: reader.required_list(top, "inject", Reader::command),
            evidence: reader.required_list(top, "evidence", Reader::command),
            shows: reader.text(top, "shows"),
            solution: reader.required_list(top, "solution", Reader::command),
            redeploy: reader.list(top, "redeploy", Reader::command),
            wrong: reader.list(top, "wrong", Reader::command),
            checks: reader.checks(top),
            choose,
            ..Cause::default()
        };
        if top.has("topic") && !is_topic(&cause.topic) {
            let problem = Problem::new(top.span_of("topic"), format!("invalid topic {:?}", cause.topic));
            file.problem(problem.help(format!("use up to {MAX_TOPIC_LENGTH} lowercase letters and hyphens")));
        }
        languages(top).into_iter().for_each(|(locale, table)| reader.cause_text(&mut cause, locale, table));
        reader.used.retain(|name| !cause.choose.contains_key(name));
        reader.definition(path, top, is_local, cause)
    })
}

pub(super) fn id_of(path: &str) -> String {
    path.rsplit('/').next().and_then(|name| name.split('.').next()).unwrap_or_default().to_owned()
}

fn variant(table: Table) -> Variables {
    let value = |name: String| {
        let value = table.value(&name)?.get_ref().as_str()?.to_owned();
        Some((name, value))
    };
    table.names().into_iter().filter_map(value).collect()
}

/// The table of each language. One is enough.
fn languages<'t, 'a>(top: &Table<'t, 'a>) -> Vec<(Locale, Table<'t, 'a>)> {
    if !Locale::all().any(|locale| top.has(locale.code())) {
        top.missing("en", "[en], or the text in another language");
    }
    Locale::all().filter_map(|locale| Some((locale, top.table(locale.code())?))).collect()
}

struct Reader<'f, 'a> {
    file: &'f File<'a>,
    /// The placeholders that may be used.
    known: BTreeSet<String>,
    used: BTreeSet<String>,
}

impl Reader<'_, '_> {
    fn definition<T>(self, path: &str, top: &Table, is_local: bool, content: T) -> Definition<T> {
        check_format(self.file, top);
        let id = id_of(path);
        if id.is_empty() || !id.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-') {
            let problem = Problem::new((0, 0), format!("invalid id {id:?}"));
            self.file.problem(problem.help("name the file with lowercase letters, digits and hyphens"));
        }
        if !top.has("since") {
            top.missing("since", "since = N, where N is higher than in any file that students have used");
        }
        let revision = |key, min| top.number(key, min, MAX_REVISION).and_then(|number| u32::try_from(number).ok());
        let since = revision("since", 1).unwrap_or(1);
        Definition { id, is_local, since, until: revision("until", i64::from(since) + 1), needs: self.used, content }
    }

    /// Reports the unknown placeholders of a text.
    fn template(&mut self, text: &SpannedText) {
        for (name, range) in placeholders(&text.text) {
            self.used.insert(name.to_owned());
            if !self.known.contains(name) {
                let names = || self.known.iter().map(String::as_str);
                let help = match nearest(name, names()) {
                    Some(near) => format!("did you mean `%{near}%`?"),
                    None => format!("use one of: {}", names().collect::<Vec<_>>().join(", ")),
                };
                let problem =
                    Problem::new(text.range(range.start, range.end), format!("unknown placeholder `%{name}%`"));
                self.file.problem(problem.label("not defined").help(help));
            }
        }
    }

    fn command(&mut self, text: &SpannedText) {
        self.template(text);
        // A lab command with placeholders can be checked only once they are filled.
        if let (true, Err(error)) = (placeholders(&text.text).is_empty(), check_syntax(&text.text)) {
            self.file.problem(Problem::new(text.span, error.to_string()).label("in this command"));
        }
    }

    fn condition(&mut self, text: &SpannedText) {
        self.template(text);
        if let Err(error) = Condition::parse(&replace(&text.text, |_| Some("1"))) {
            self.file.problem(Problem::new(text.span, error.message).label("in this condition"));
        }
    }

    /// Reads a required text.
    fn text(&mut self, table: &Table, key: &'static str) -> String {
        if !table.has(key) {
            table.missing(key, &format!("{key} = \"..\""));
        }
        table.text(key).inspect(|text| self.template(text)).map(|text| text.text).unwrap_or_default()
    }

    fn list(&mut self, table: &Table, key: &'static str, check: fn(&mut Self, &SpannedText)) -> Vec<String> {
        table.list_of_texts(key).into_iter().inspect(|text| check(self, text)).map(|text| text.text).collect()
    }

    fn required_list(&mut self, table: &Table, key: &'static str, check: fn(&mut Self, &SpannedText)) -> Vec<String> {
        let list = self.list(table, key, check);
        if list.is_empty() {
            table.missing(key, &format!("{key} = [\"..\"]"));
        }
        list
    }

    /// Reads a list of the ids of other files.
    fn ids(&self, table: &Table, key: &'static str, known: &[String]) -> Vec<String> {
        let ids = table.list_of_texts(key);
        for id in ids.iter().filter(|id| !known.contains(&id.text)) {
            let help = match nearest(&id.text, known.iter().map(String::as_str)) {
                Some(near) => format!("did you mean `{near}`?"),
                None => format!("use the name of a file in incidents/{key}/, without `.toml`"),
            };
            self.file.problem(Problem::new(id.span, format!("unknown id {:?}", id.text)).help(help));
        }
        ids.into_iter().map(|id| id.text).collect()
    }

    /// Reads `choose = { service = ["%api%", "%worker%"] }`, and makes its names known.
    fn choices(&mut self, top: &Table) -> BTreeMap<String, Vec<String>> {
        let mut choices = BTreeMap::new();
        for (name, span, value) in top.entries("choose") {
            let items = value.get_ref().as_array().into_iter().flat_map(|array| array.iter());
            let values: Option<Vec<String>> = items.map(|item| Some(item.get_ref().as_str()?.to_owned())).collect();
            match values.filter(|values| !values.is_empty()) {
                Some(values) => {
                    values.iter().for_each(|value| self.template(&SpannedText::new("", span, value)));
                    choices.insert(name, values);
                }
                None => {
                    self.file.problem(Problem::new(span, format!("`{name}` must be a list of one or more strings")))
                }
            }
        }
        self.known.extend(choices.keys().cloned());
        choices
    }

    fn cause_text(&mut self, cause: &mut Cause, locale: Locale, table: Table) {
        let name = self.text(&table, "name");
        if !placeholders(&name).is_empty() {
            let problem = Problem::new(table.span_of("name"), "a name cannot have placeholders");
            self.file
                .problem(problem.help("students choose among all names, so each must be the same in every incident"));
        }
        cause.name.0.insert(locale, name);
        cause.explanation.0.insert(locale, self.text(&table, "explanation"));
        let hints = self.required_list(&table, "hints", Self::template);
        if cause.hints.is_empty() {
            cause.hints.resize(hints.len(), Phrase::default());
        } else if cause.hints.len() != hints.len() {
            let message = format!("expected {} hints, as in the other language", cause.hints.len());
            self.file.problem(Problem::new(table.span_of("hints"), message));
        }
        for (hint, text) in cause.hints.iter_mut().zip(hints) {
            hint.0.insert(locale, text);
        }
        table.done();
    }

    fn checks(&mut self, top: &Table) -> Checks {
        let mut read =
            |key| top.tables(key).into_iter().flat_map(|table| self.repeated_check(table)).collect::<Vec<_>>();
        Checks { symptoms: read("symptom"), requirements: read("require") }
    }

    /// Reads a check, and repeats it for every value in `each`.
    fn repeated_check(&mut self, table: Table) -> Vec<Check> {
        if !table.has(EACH) {
            return self.check(table).into_iter().collect();
        }
        let values = self.required_list(&table, EACH, Self::template);
        let is_new = self.known.insert(EACH.to_owned());
        let check = self.check(table);
        if is_new {
            self.known.remove(EACH);
            self.used.remove(EACH);
        }
        let repeat = |value| Some(check.as_ref()?.filled(&Variables::from([(EACH.to_owned(), value)])));
        values.into_iter().filter_map(repeat).collect()
    }

    fn check(&mut self, table: Table) -> Option<Check> {
        let test = match (table.text("holds"), table.text("run")) {
            (Some(condition), None) => {
                self.condition(&condition);
                Some(Test::Holds(condition.text))
            }
            (None, Some(command)) => {
                self.command(&command);
                Some(Test::Run(command.text))
            }
            _ => {
                self.file.problem(Problem::new(table.span, "expected either `holds` or `run`").label("in this table"));
                None
            }
        };
        let mut text = Phrase::default();
        for locale in Locale::all().filter(|locale| table.has(locale.code())) {
            text.0.insert(locale, self.text(&table, locale.code()));
        }
        if text.0.is_empty() {
            table.missing("en", "en = \"..\", or the text in another language");
        }
        let group = table.text("group").map(|group| group.text);
        table.done();
        Some(Check { test: test?, group, text })
    }
}
