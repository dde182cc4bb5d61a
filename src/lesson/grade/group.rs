//! Compares the recordings of a class: finds copies, duplicates and identical histories, and numbers each student's attempts.

use super::Attempt;
use super::activity::TypedLine;
use crate::i18n::{Locale, Text, t};
use crate::lesson::student::is_named_after;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of other students that a remark names.
const NAMED_STUDENTS: usize = 5;

/// Minimum number of commands for which an unfinished history is compared.
const MIN_HISTORY: usize = 5;

impl Attempt {
    /// Groups a class's attempts by student and lesson, numbers them, and marks the best, the duplicates and identical
    /// histories. With `personal`, a copy of a student's recording under an unrelated file name is refused.
    pub fn group_localized(mut attempts: Vec<Self>, personal: bool, locale: Locale) -> Vec<Self> {
        if personal {
            refuse_copies(&mut attempts);
        } else {
            attribute_numbered_copies(&mut attempts);
        }
        let mut groups: Vec<Vec<Self>> = Vec::new();
        for attempt in attempts {
            let key = (attempt.student(), &attempt.grade.lesson);
            match groups.iter_mut().find(|group| (group[0].student(), &group[0].grade.lesson) == key) {
                Some(group) => group.push(attempt),
                None => groups.push(vec![attempt]),
            }
        }
        groups.iter_mut().for_each(|group| number(group, locale));
        let mut attempts = groups.concat();
        mark_identical_histories(&mut attempts, locale);
        attempts
    }

    /// The student for whom the attempt counts. Several file names can stand for one student.
    pub(super) fn student(&self) -> &str {
        self.author.as_deref().unwrap_or(&self.grade.student)
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = &TypedLine> {
        self.activity.iter().flat_map(|activity| &activity.lines)
    }

    pub(super) fn is_same_run(&self, other: &Self) -> bool {
        self.grade.fingerprint.is_some()
            && (&self.grade.lesson, self.grade.fingerprint) == (&other.grade.lesson, other.grade.fingerprint)
            && self.request_digest == other.request_digest
    }
}

/// Refuses a recording if another with the same run has a better claim to be its student's own.
fn refuse_copies(attempts: &mut [Attempt]) {
    let claim = |attempt: &Attempt| (attempt.is_own, is_named_after(&attempt.file, &attempt.grade.student));
    let is_copy = |attempt: &Attempt| {
        let is_rival = |other: &Attempt| attempt.submitter.is_none() || other.submitter != attempt.submitter;
        let mut others = attempts.iter().filter(|other| other.is_same_run(attempt) && is_rival(other));
        !attempt.is_own && others.any(|other| claim(other) > claim(attempt))
    };
    let copies: Vec<bool> = attempts.iter().map(is_copy).collect();
    for (attempt, _) in attempts.iter_mut().zip(copies).filter(|(_, is_copy)| *is_copy) {
        let name = attempt.submitter.clone().unwrap_or_else(|| attempt.file.clone());
        let owner = std::mem::replace(&mut attempt.grade.student, name);
        attempt.refuse(format!("a copy of a file recorded by {owner}"));
    }
}

/// Counts `ann (1)` and `ann - Copy` for the student of `ann`, if they hold the same run.
fn attribute_numbered_copies(attempts: &mut [Attempt]) {
    let is_copy_suffix = |suffix: &str| {
        let mut words = suffix.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
        suffix.starts_with([' ', '(']) && words.all(|word| ["copy", "копия"].contains(&word.to_lowercase().as_str()))
    };
    for index in 0..attempts.len() {
        let copy = &attempts[index];
        let originals = attempts.iter().filter(|original| {
            copy.file.strip_prefix(&original.file).is_some_and(is_copy_suffix)
                && original.submitter == copy.submitter
                && original.is_same_run(copy)
        });
        if let Some(original) = originals.min_by_key(|original| original.file.len()) {
            attempts[index].author = Some(original.student().to_owned());
        }
    }
}

/// Numbers one student's attempts at one lesson. A duplicate shares the number of its original.
fn number(group: &mut [Attempt], locale: Locale) {
    // Shorter names first: s1, s1-2, s1-10.
    group.sort_by_key(|attempt| (attempt.file.len(), attempt.file.clone()));
    let mut count = 0;
    for index in 0..group.len() {
        let (earlier, rest) = group.split_at_mut(index);
        let attempt = &mut rest[0];
        match earlier.iter().find(|original| original.is_same_run(attempt)) {
            Some(original) => {
                (attempt.number, attempt.duplicate_of) = (original.number, Some(original.file.clone()));
                attempt.remarks.push(t!(grade_duplicate, file = original.file).render(locale));
            }
            None => {
                count += 1;
                attempt.number = count;
            }
        }
    }
    let counted = (0..group.len()).filter(|index| group[*index].duplicate_of.is_none());
    let best = counted.max_by_key(|index| (group[*index].score(), group[*index].owner.is_some()));
    group.iter_mut().enumerate().for_each(|(index, attempt)| attempt.best = Some(index) == best);
}

fn mark_identical_histories(attempts: &mut [Attempt], locale: Locale) {
    let mut by_history: BTreeMap<(String, Vec<String>), Vec<usize>> = BTreeMap::new();
    // Unfinished histories that are short, or only follow the lesson's suggestions, match by chance.
    let is_comparable = |attempt: &Attempt| {
        let is_complete = attempt.grade.steps.iter().all(|step| step.done);
        let is_distinctive = attempt.lines().count() >= MIN_HISTORY && attempt.lines().any(|line| !line.is_given);
        attempt.duplicate_of.is_none() && attempt.lines().next().is_some() && (is_complete || is_distinctive)
    };
    for (index, attempt) in attempts.iter().enumerate().filter(|(_, attempt)| is_comparable(attempt)) {
        let history = attempt.lines().map(|line| line.text.split_whitespace().collect::<Vec<_>>().join(" "));
        by_history.entry((attempt.grade.lesson.clone(), history.collect())).or_default().push(index);
    }
    for indices in by_history.into_values() {
        let students: BTreeSet<String> = indices.iter().map(|index| attempts[*index].student().to_owned()).collect();
        for index in indices.into_iter().filter(|_| students.len() > 1) {
            let attempt = &mut attempts[index];
            attempt.same_history = students.iter().filter(|other| *other != attempt.student()).cloned().collect();
            let remark = attempt.history_remark().render(locale);
            attempt.remarks.push(remark);
        }
    }
}

impl Attempt {
    /// Whether another student has the same history, and it has more than the lesson shows to everyone.
    pub(super) fn shares_own_commands(&self) -> bool {
        !self.same_history.is_empty() && self.lines().any(|line| !line.is_given)
    }

    /// Names the students with the same history, and says how much of it the lesson does not show.
    pub(super) fn history_remark(&self) -> Text {
        let named = Text::join(self.same_history.iter().take(NAMED_STUDENTS), ", ");
        let students = match self.same_history.len().saturating_sub(NAMED_STUDENTS) {
            0 => named,
            count => t!(grade_and_more, named, count),
        };
        let (total, own) = (self.lines().count(), self.lines().filter(|line| !line.is_given).count());
        t!(grade_same_history, students, total, own)
    }
}
