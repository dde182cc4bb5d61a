//! Works out who handed in each file, from its path and the roster, and who handed in nothing.

use super::attempt::lacks_personal_seed;
use super::roster::{Roster, Student, normalized, participant_id};
use super::{Attempt, Grade, Outcome};
use crate::i18n::{Locale, Text, t};
use crate::lesson::student::{is_named_after, name_parts};
use regex::Regex;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// How Moodle, Blackboard and Canvas name a downloaded submission or its folder.
static LMS_NAMES: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    [
        r"^(?<name>.+?)_+(?<participant>\d+)_assignsubmission_",
        r"^.+_(?<name>[^_]+)_attempt_\d{4}(-\d\d){5}",
        r"^(?<name>[^_]+)_((LATE|late)_)?(?<id>\d+)_\d{5,}_.",
    ]
    .map(|pattern| Regex::new(pattern).expect("a valid pattern"))
});

/// Canvas's pattern on a site whose file numbers are still short. A student may name a file like that too, so it counts
/// only if the name and the id belong to one student.
static SHORT_CANVAS_NAME: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"^(?<name>[^_]+)_((LATE|late)_)?(?<id>\d+)_\d+_.").expect("a valid pattern"));

/// A name that says what a file or folder holds, and not whose it is.
static GENERIC_NAME: LazyLock<Regex> = LazyLock::new(|| {
    let words = "lessons?|labs?|incidents?|attempts?|submissions?|recordings?|assignments?|homework|hw|solutions?|work|last|\
                 final|swarmlab|урок|лаба|задание";
    Regex::new(&format!(r"(?i)^(({words})([\W\d_]+|$))+$")).expect("a valid pattern")
});

/// Where a file was found.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Origin {
    pub path: String,
    /// The folders that may be a student's, outermost first.
    #[serde(skip)]
    pub folders: Vec<String>,
    /// The file name without its extensions.
    #[serde(skip)]
    pub stem: String,
}

/// A file that is not graded.
#[derive(Debug, Serialize)]
pub(crate) struct Skipped {
    #[serde(flatten)]
    pub origin: Origin,
    pub reason: String,
}

/// The student that an LMS has put in a path.
struct Uploader {
    name: String,
    /// The LMS's own id for them, as a roster would have it.
    id: Option<String>,
}

impl Origin {
    fn uploader(&self) -> Option<Uploader> {
        let found = self.folders.iter().chain([&self.stem]);
        let found = found.into_iter().find_map(|name| LMS_NAMES.iter().find_map(|pattern| pattern.captures(name)))?;
        let participant = found.name("participant").map(|number| participant_id(number.as_str()));
        let id = participant.or_else(|| Some(found.name("id")?.as_str().to_owned()));
        Some(Uploader { name: found["name"].trim().to_owned(), id })
    }

    /// Moodle numbers the participants anew for each assignment, and skips a row with another assignment's number.
    pub(crate) fn worksheet_warning(&self, roster: &Roster) -> Option<Text> {
        let id = self.uploader()?.id?;
        let is_absent = roster.is_worksheet() && roster.find_by_lms_id(&id).is_none();
        is_absent.then(|| t!(grade_other_worksheet, path = self.path))
    }

    /// The student on the roster who handed this in. A folder is better evidence than the file name, which students choose.
    fn student<'r>(&self, roster: &'r Roster, owner: Option<&str>) -> Option<&'r Student> {
        if let Some(Uploader { name, id }) = self.uploader() {
            return id.and_then(|id| roster.find_by_lms_id(&id)).or_else(|| roster.find(&name));
        }
        if let Some(found) = SHORT_CANVAS_NAME.captures(&self.stem)
            && let Some(student) = roster.find_by_lms_id(&found["id"])
            && student.has_name(&found["name"])
        {
            return Some(student);
        }
        let by_folder = self.folders.iter().rev().find_map(|folder| {
            // GitHub Classroom names a repository ASSIGNMENT-USERNAME.
            let mut endings = folder.match_indices(['-', '_']).map(|(at, _)| &folder[at + 1..]);
            roster.find(folder).or_else(|| endings.find_map(|name| roster.find(name).filter(|_| is_distinctive(name))))
        });
        let by_owner = || roster.find(owner.filter(|owner| is_named_after(&self.stem, owner))?);
        let by_part = || {
            let parts = name_parts(&self.stem).into_iter().filter(|part| is_distinctive(part));
            parts.filter_map(|part| Some((part.len(), roster.find(part)?))).max_by_key(|(length, _)| *length)
        };
        by_folder.or_else(|| roster.find(&self.stem)).or_else(by_owner).or_else(|| Some(by_part()?.1))
    }

    /// The student's folder, if the file's own name does not say whose it is.
    fn folder_of_student(&self, attempt: &Attempt) -> Option<String> {
        let is_generic = |name: &str| match &*attempt.grade.lesson {
            "" => GENERIC_NAME.is_match(name),
            lesson => GENERIC_NAME.is_match(&name.replace(lesson, "lesson")),
        };
        // `gh classroom clone` puts ASSIGNMENT-USERNAME into ASSIGNMENT-submissions.
        let cloned = self.folders.windows(2).find_map(|pair| {
            pair[1].strip_prefix(pair[0].strip_suffix("submissions").filter(|slug| slug.ends_with('-'))?)
        });
        let is_owners = |name: &str| attempt.owner.as_ref().is_some_and(|owner| is_named_after(name, owner));
        let is_anonymous = is_generic(&self.stem) && !is_owners(&self.stem);
        let folders = self.folders.iter().rev().map(String::as_str);
        let mut folders = folders.filter(|folder| is_owners(folder) || (is_anonymous && !is_generic(folder)));
        cloned.or_else(|| folders.next().filter(|_| !is_owners(&self.stem))).map(|name| name.trim().to_owned())
    }
}

/// A short number in a name is more likely that of a lesson or an attempt than a student's id.
fn is_distinctive(part: &str) -> bool {
    part.len() > 4 || part.contains(char::is_alphabetic)
}

/// Decides for whom each attempt counts.
pub(crate) struct Class<'a> {
    pub roster: Option<&'a Roster>,
    pub personal: bool,
    pub locale: Locale,
}

impl Class<'_> {
    /// Names and groups the attempts, and adds a row for each student on the roster who has none.
    pub(crate) fn collate(&self, files: Vec<(Origin, Attempt)>, skipped: &[Skipped]) -> Vec<Attempt> {
        let uploaders: Vec<Uploader> = files.iter().filter_map(|(origin, _)| origin.uploader()).collect();
        let mut owners = files.iter().filter_map(|(_, attempt)| attempt.owner.as_deref());
        let has_ids = self.roster.is_some_and(|roster| {
            roster.students.iter().any(|student| student.has_login) || owners.any(|id| roster.find_owner(id).is_some())
        });
        let identify = |(origin, attempt): (Origin, Attempt)| self.identify(&origin, attempt, &uploaders, has_ids);
        let mut attempts: Vec<Attempt> = files.into_iter().map(identify).collect();
        self.compare_submitters(&mut attempts);
        unify_spellings(&mut attempts);
        let mut attempts = Attempt::group_localized(attempts, self.personal, self.locale);
        let Some(roster) = self.roster else { return attempts };
        let is_absent = |student: &&Student| attempts.iter().all(|attempt| attempt.student() != student.id);
        let missing = roster.students.iter().filter(is_absent).map(|student| {
            let own =
                skipped.iter().filter(|file| file.origin.student(roster, None).is_some_and(|it| it.id == student.id));
            let remarks = own.map(|file| t!(grade_skipped_file, path = file.origin.path, reason = file.reason));
            Attempt::missing(&student.id, remarks.map(|remark| remark.render(self.locale)).collect())
        });
        let missing: Vec<Attempt> = missing.collect();
        attempts.extend(missing);
        attempts
    }

    /// Why a recording with the id `owner` cannot count for the student who handed it in.
    fn reason_to_refuse(&self, student: &Student, owner: &str, has_ids: bool) -> Option<String> {
        match self.roster?.find_owner(owner) {
            Some(other) if other.id == student.id => None,
            Some(other) => Some(format!("recorded by {}, but handed in by {}", other.id, student.id)),
            None if !self.personal || !has_ids || student.ids.contains(&normalized(owner)) => None,
            None => Some(format!(
                "recorded by {owner}, but handed in by {}; if both are one student, add that id to the roster",
                student.id
            )),
        }
    }

    /// `has_ids` says that the roster has the ids with which students record, so that any other id is someone else's.
    fn identify(&self, origin: &Origin, mut attempt: Attempt, uploaders: &[Uploader], has_ids: bool) -> Attempt {
        let owner = attempt.owner.as_ref().map(|owner| owner.trim().to_owned());
        let listed = self.roster.and_then(|roster| origin.student(roster, owner.as_deref()));
        let listed_owner = self.roster.zip(owner.as_ref()).and_then(|(roster, owner)| roster.find(owner));
        let uploader = origin.uploader().map(|Uploader { name, id }| {
            let has_namesake = uploaders.iter().any(|other| other.name == name && other.id != id);
            id.filter(|_| has_namesake).map_or(name.clone(), |id| format!("{name} ({id})"))
        });
        let submitter = listed.map(|student| student.id.clone()).or(uploader);
        attempt.submitter = submitter.or_else(|| origin.folder_of_student(&attempt));
        attempt.path.clone_from(&origin.path);
        attempt.has_listed_id = self.roster.zip(owner.as_ref()).is_some_and(|(it, id)| it.find_owner(id).is_some());
        attempt.is_own = match (listed.zip(listed_owner), attempt.submitter.as_ref().zip(owner.as_ref())) {
            (Some((listed, owner)), _) => listed.id == owner.id,
            (None, names) => names.is_some_and(|(submitter, owner)| is_named_after(submitter, owner)),
        };
        // The grader saw only the file name.
        if let Some((stored, _)) = attempt.owner.as_ref().zip(attempt.submitter.as_ref()) {
            let remark = t!(grade_recorded_by, student = stored).render(self.locale);
            attempt.remarks.retain(|other| *other != remark);
            attempt.remarks.extend((!attempt.is_own).then_some(remark));
        }
        if attempt.grade.outcome == lacks_personal_seed(&attempt.file) {
            let unnamed = if GENERIC_NAME.is_match(&attempt.file) { "ID" } else { attempt.file.as_str() };
            attempt.grade.outcome = lacks_personal_seed(attempt.submitter.as_deref().unwrap_or(unnamed));
        }
        if let Some((listed, owner)) = listed.zip(owner.as_deref())
            && let Some(reason) = self.reason_to_refuse(listed, owner, has_ids)
        {
            attempt.refuse(reason);
        }
        let student = match (listed, listed_owner) {
            (Some(student), _) | (None, Some(student)) => Some(student.id.clone()),
            (None, None) => owner.filter(|_| self.personal || attempt.is_own).or(attempt.submitter.clone()),
        };
        if let Some(student) = student {
            (attempt.grade.student, attempt.author) = (student, None);
        }
        if self.roster.is_some() && listed.or(listed_owner).is_none() {
            attempt.remarks.push(t!(grade_not_on_roster).render(self.locale));
        }
        attempt
    }

    /// Handles a personal recording that several students have handed in, when nothing says whose it is.
    fn compare_submitters(&self, attempts: &mut [Attempt]) {
        let all = attempts.to_vec();
        for attempt in attempts.iter_mut().filter(|attempt| attempt.owner.is_some() && attempt.submitter.is_some()) {
            let same = || all.iter().filter(|other| other.is_same_run(attempt));
            let other = same().find(|other| other.submitter.is_some() && other.submitter != attempt.submitter);
            let Some(other) = other.filter(|_| !same().any(|it| it.is_own)) else { continue };
            let student = other.submitter.clone().unwrap_or_default();
            if self.personal && other.grade.student != attempt.grade.student {
                attempt.refuse(format!("also handed in by {student}; add the ids of `--student` to the roster"));
            } else {
                attempt.remarks.push(t!(grade_also_handed_in, student).render(self.locale));
            }
        }
    }
}

/// Gives ids that differ only in case or in surrounding spaces one spelling: the lowercase one, if it occurs.
fn unify_spellings(attempts: &mut [Attempt]) {
    let mut spellings: BTreeMap<String, String> = BTreeMap::new();
    for id in attempts.iter().map(|attempt| attempt.student().trim()) {
        let spelling = spellings.entry(normalized(id)).or_default();
        *spelling = id.max(spelling.as_str()).to_owned();
    }
    for attempt in attempts {
        for id in attempt.author.iter_mut().chain([&mut attempt.grade.student]) {
            *id = spellings.get(&normalized(id)).cloned().unwrap_or_else(|| id.trim().to_owned());
        }
    }
}

impl Attempt {
    /// Warns if a student on the roster has handed in the attempt with an id that is not exactly one of theirs. A missing id
    /// matters only in a class that `uses_ids`.
    pub(crate) fn id_warning(&self, roster: &Roster, uses_ids: bool) -> Option<Text> {
        let student = &roster.find(self.student())?.id;
        let Some(owner) = self.owner.as_deref() else {
            let counts = self.best && self.grade.points > 0;
            return (uses_ids && counts).then(|| t!(grade_without_id, path = self.path, student));
        };
        let is_own = roster.find(owner).is_some_and(|listed| listed.id == *student);
        (!is_own).then(|| t!(grade_other_id, path = self.path, student, owner))
    }

    /// The row of a student who has handed in no recording.
    fn missing(student: &str, remarks: Vec<String>) -> Self {
        let attempt = Self::from(Grade::ungraded(student, "", Outcome::Open));
        Self { is_missing: true, file: String::new(), number: 0, best: false, remarks, ..attempt }
    }
}
