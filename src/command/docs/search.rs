//! Finds the pages of the manual that mention a word or a phrase.

use super::Page;
use std::cmp::Reverse;

/// The endings that are dropped from the words of a query, so that `proxies` also finds "proxy".
const ENDINGS: [&str; 5] = ["ies", "ing", "es", "s", "y"];

/// The shortest stem that may remain. A shorter one would begin too many unrelated words.
const MIN_STEM: usize = 4;

/// The stems of some words. A text mentions them where consecutive words begin with them, in either case.
pub(super) struct Query {
    stems: Vec<String>,
}

pub(super) struct Match {
    pub page: Page,
    /// The section to read. `None` stands for the start of the page.
    pub heading: Option<&'static str>,
    relevance: Relevance,
}

/// How well a page matches. Earlier fields weigh more.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Relevance {
    /// The query is the page's name, one of its subcommands, the start of its title or the whole of a heading.
    is_subject: bool,
    in_title: bool,
    in_heading: bool,
    is_for_users: bool,
    mentions: usize,
}

/// A part of a page, from a heading to the next one of any level.
struct Section {
    heading: Option<&'static str>,
    mentions: usize,
}

impl Query {
    pub fn new(text: &str) -> Self {
        Self { stems: words(text).iter().map(|word| stem(word).to_owned()).collect() }
    }

    /// The pages that mention the whole query, best first.
    pub fn mentions(&self) -> Vec<Match> {
        ranked(Page::all().filter_map(|page| self.find_in(page)).collect())
    }

    /// The pages that have any word of the query in their title, best first.
    pub fn similar_titles(&self) -> Vec<Match> {
        let parts: Vec<Self> = self.stems.iter().map(|stem| Self { stems: vec![stem.clone()] }).collect();
        let mut matches = Vec::new();
        for page in Page::all() {
            let in_title = parts.iter().filter(|part| part.count(page.title()) > 0).count();
            if in_title > 0 {
                let is_subject = parts.iter().any(|part| part.is_all_of(page.name()));
                let is_for_users = page.is_for_users();
                let relevance = Relevance { is_subject, is_for_users, mentions: in_title, ..Relevance::default() };
                matches.push(Match { page, heading: None, relevance });
            }
        }
        ranked(matches)
    }

    fn find_in(&self, page: Page) -> Option<Match> {
        let sections = self.sections(page);
        let best = sections.iter().filter(|section| section.mentions > 0).min_by_key(|section| {
            let is_subject = section.heading.is_some_and(|heading| self.is_all_of(heading));
            Reverse((is_subject, section.mentions))
        })?;
        let headings: Vec<&str> = sections.iter().filter_map(|section| section.heading).collect();
        let mut subjects = headings.iter().chain(page.aliases()).copied().chain([page.name()]);
        let relevance = Relevance {
            is_subject: self.begins(&words(page.title())) || subjects.any(|subject| self.is_all_of(subject)),
            in_title: self.count(page.title()) > 0,
            in_heading: headings.iter().any(|heading| self.count(heading) > 0),
            is_for_users: page.is_for_users(),
            mentions: sections.iter().map(|section| section.mentions).sum(),
        };
        Some(Match { page, heading: best.heading, relevance })
    }

    fn sections(&self, page: Page) -> Vec<Section> {
        // A line with a single `#` is the title, or a comment in an example.
        let parts = page.text.split("\n##").enumerate();
        let sections = parts.map(|(index, text)| {
            let first_line = text.lines().next().unwrap_or_default();
            let heading = (index > 0).then(|| first_line.trim_start_matches(['#', ' ']));
            Section { heading, mentions: self.count(text) }
        });
        sections.collect()
    }

    fn count(&self, text: &str) -> usize {
        if self.stems.is_empty() {
            return 0;
        }
        words(text).windows(self.stems.len()).filter(|phrase| self.begins(phrase)).count()
    }

    fn is_all_of(&self, text: &str) -> bool {
        let phrase = words(text);
        phrase.len() == self.stems.len() && self.begins(&phrase)
    }

    fn begins(&self, phrase: &[String]) -> bool {
        phrase.len() >= self.stems.len() && phrase.iter().zip(&self.stems).all(|(word, stem)| word.starts_with(stem))
    }
}

fn ranked(mut matches: Vec<Match>) -> Vec<Match> {
    matches.sort_by_key(|found| (Reverse(found.relevance), found.page.name()));
    matches
}

fn words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

fn stem(word: &str) -> &str {
    let mut stems = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending));
    stems.find(|stem| stem.len() >= MIN_STEM).unwrap_or(word)
}
