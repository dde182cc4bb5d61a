//! Tests of the store on a disk in memory, with a short course.

mod model;

use super::files::Disk;
use super::history::continues;
use super::*;
use crate::engine::Duration;
use crate::i18n::Locale;
use crate::lesson::{Attempt, Course, LessonPresenter, Sources};
use crate::net::HostId;
use crate::session::{Session, Timeline};
use crate::swarm::world::WorldConfig;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

const LESSON: &str = "two";
/// The lesson after it, which has the same steps.
const NEXT_LESSON: &str = "more";
const SETUP_SECONDS: usize = 30;

const LESSON_FILE: &str = r#"
format = 1
id = "two"
revision = 1
minutes = 1
commands = ["docker run"]
on = "h1"
settle = "30s"

[cluster]
hosts = 1
managers = 0
workers = 0

[[step]]
id = "a"
do = ["docker run -d -l job=a nginx:1.25"]
check = 'truth.containers.filter(c, c.running).size() >= 1'

[[step]]
id = "b"
do = ["docker run -d -l job=b nginx:1.25"]
check = 'truth.containers.filter(c, c.running).size() >= 2'
"#;

const TEXT_FILE: &str = r#"
title = "Two"
goal = "Run two."
intro = "None run."
recap = ["One.", "Two."]
step.a = { title = "A", text = "Run a.", hints = ["Run."], missing = ["Run a."], done = "Runs." }
step.b = { title = "B", text = "Run b.", hints = ["Run."], missing = ["Run b."], done = "Runs." }
"#;

#[derive(Default)]
struct MemoryDisk {
    files: RefCell<BTreeMap<PathBuf, Vec<u8>>>,
    /// Writes below this folder fail.
    full: Cell<Option<&'static str>>,
    /// The number of changes that happen before the process is killed. Later ones are dropped.
    changes_left: Cell<Option<u64>>,
    clock: Cell<u64>,
}

impl MemoryDisk {
    fn is_alive(&self) -> bool {
        self.changes_left.replace(self.changes_left.get().map(|left| left.saturating_sub(1))) != Some(0)
    }

    fn text(&self, path: &Path) -> String {
        String::from_utf8(self.read(path).unwrap()).unwrap()
    }
}

impl Disk for MemoryDisk {
    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        Ok(self.files.borrow().get(path).cloned().unwrap_or_default())
    }

    fn write(&self, path: &Path, content: &[u8], _: bool) -> io::Result<()> {
        if self.full.get().is_some_and(|folder| path.starts_with(folder)) {
            return Err(io::ErrorKind::StorageFull.into());
        }
        if self.is_alive() {
            self.files.borrow_mut().insert(path.to_owned(), content.to_vec());
        }
        Ok(())
    }

    fn remove(&self, path: &Path) {
        if self.is_alive() {
            self.files.borrow_mut().remove(path);
        }
    }

    fn exists(&self, path: &Path) -> bool {
        self.files.borrow().keys().any(|file| file.starts_with(path))
    }

    fn list(&self, folder: &Path) -> Vec<String> {
        let files = self.files.borrow();
        let inside = files.keys().filter(|path| path.parent() == Some(folder));
        inside.map(|path| path.file_name().unwrap().display().to_string()).collect()
    }

    fn revision(&self, path: &Path) -> Option<files::Revision> {
        let files = self.files.borrow();
        let mut digest = crate::engine::Fingerprint::new();
        digest.fold_hash(files.get(path)?);
        Some((0, digest.as_u64().into()))
    }

    fn modified(&self, _: &Path) -> u64 {
        0
    }

    fn now(&self) -> u64 {
        self.clock.replace(self.clock.get() + 10)
    }

    fn working_folder(&self) -> PathBuf {
        "/home".into()
    }

    fn lock(&self, _: &Path) -> Option<Box<dyn Any>> {
        None
    }
}

/// The course, and the grader's results so far.
struct School {
    course: Course,
    sources: Sources,
    grades: RefCell<BTreeMap<String, Option<Score>>>,
}

impl School {
    fn new() -> Rc<Self> {
        let next = LESSON_FILE.replace(LESSON, NEXT_LESSON);
        let files = [
            ("course.toml", "format = 1\n[[lesson]]\nid = \"two\"\n[[lesson]]\nid = \"more\"\n"),
            ("01-two/lesson.toml", LESSON_FILE),
            ("01-two/en.toml", TEXT_FILE),
            ("02-more/lesson.toml", next.as_str()),
            ("02-more/en.toml", TEXT_FILE),
        ];
        let sources: Sources = files.into_iter().map(|(path, text)| (path.into(), text.into())).collect();
        let (course, errors) = Course::read("lessons", &sources);
        assert!(course.lessons[0].lesson.is_some(), "{}", errors[0].render());
        Rc::new(Self { course, sources, grades: RefCell::default() })
    }

    fn grade(&self, text: &str) -> Option<Score> {
        let course: &Course = &self.course;
        let mut grades = self.grades.borrow_mut();
        *grades.entry(text.to_owned()).or_insert_with(|| Score::of_recording(course, &self.sources, text))
    }

    /// Resumes a recording, or starts the lesson as s1.
    fn open(&self, lesson: &str, recording: Option<&Recording>) -> (Timeline, LessonPresenter) {
        let (_, entry) = self.course.find(lesson).unwrap();
        let locale = Locale::ENGLISH;
        let attempt = match recording {
            Some(recording) => Attempt::reopen(recording, entry, &self.sources, locale).unwrap(),
            None => Attempt::start(entry.lesson.as_ref().unwrap(), Some(seed(lesson)), Some("s1"), None).unwrap(),
        };
        let words = entry.text(locale).unwrap().clone();
        (attempt.timeline, LessonPresenter::new(attempt.guide, words, locale, 1))
    }
}

fn seed(lesson: &str) -> u64 {
    crate::lesson::grade::personal_seed("s1", lesson)
}

fn store_on(disk: &Rc<MemoryDisk>, school: &Rc<School>) -> Store {
    let school = school.clone();
    let files = Files { disk: disk.clone(), grade: Rc::new(move |text| school.grade(text)) };
    Store::new(Ok(Rc::new(DataFolder::new(disk.clone(), "/data".into()))), Some(files))
}

fn sandbox(hosts: u16, lines: &[&str]) -> Session {
    let mut session = Session::new(&WorldConfig::swarm(0, hosts.into(), 0));
    let terminal = session.open(HostId(0), Some(80));
    for line in lines {
        session.type_lines(terminal, line).unwrap();
        session.run_terminal(terminal, session.world().now() + Duration::from_minutes(1));
    }
    session
}

#[test]
fn a_recording_continues_only_what_it_holds() {
    let recording = |lines| sandbox(1, lines).recording();
    let one = recording(&["echo a"]);
    assert!(continues(&recording(&["echo a", "echo b"]), &one));
    assert!(!continues(&one, &recording(&["echo a", "echo b"])));
    assert!(!continues(&recording(&["echo b"]), &one));
    assert!(continues(&recording(&["echo a", "echo b"]), &recording(&["echo a", "exit"])));
    assert!(!continues(&sandbox(2, &["echo a"]).recording(), &one), "the cluster differs");

    let mut later = sandbox(1, &["echo a"]);
    later.run(later.world().now() + Duration::from_secs(5), |_| true);
    assert!(continues(&later.recording(), &one) && !continues(&one, &later.recording()));
    let mut resized = sandbox(1, &["echo a"]);
    resized.resize(resized.terminals()[0].id, Some(40));
    assert!(continues(&recording(&["echo a", "echo b"]), &resized.recording()));
}

#[test]
fn a_new_lab_keeps_the_last_one_even_if_that_is_damaged() {
    let (disk, last) = (Rc::new(MemoryDisk::default()), Path::new("/data/last.rec"));
    let store = store_on(&disk, &School::new());
    disk.write(last, b"cut sho", true).unwrap();
    for line in ["echo first", "echo second"] {
        let mut autosave = store.open_lab(None);
        autosave.update(&sandbox(1, &[]), None);
        autosave.update(&sandbox(1, &[line]), None);
    }
    let commands: Vec<_> = store.entries(None).into_iter().map(|entry| entry.summary.last_command).collect();
    assert_eq!(commands, [Some("echo second".into()), Some("echo first".into()), None]);
    assert_eq!(disk.text(Path::new("/data/last.rec~")), "cut sho");
    assert!(Recording::parse(&disk.text(last)).is_ok(), "the summary is a comment");
}

#[test]
fn returning_to_a_branch_leaves_one_entry_for_each() {
    let store = store_on(&Rc::default(), &School::new());
    let mut autosave = store.open_lab(None);
    for lines in [&[][..], &["echo a"], &["echo b"], &["echo a", "echo c"], &["echo b"]] {
        autosave.update(&sandbox(1, lines), None);
    }
    let commands: Vec<_> = store.entries(None).into_iter().filter_map(|entry| entry.summary.last_command).collect();
    assert_eq!(commands, ["echo b", "echo c"]);
}

#[test]
fn a_file_that_now_holds_other_work_is_left_alone() {
    let (disk, school, file) = (Rc::new(MemoryDisk::default()), School::new(), Path::new("/home/s1.rec"));
    let store = store_on(&disk, &school);
    let mut autosave = store.open_attempt(&Wanted { lesson: LESSON, file: Some(file), ..Wanted::default() }).autosave;
    let (mut timeline, mut presenter) = school.open(LESSON, None);
    autosave.update(timeline.present(), Some(&presenter));
    disk.write(file, b"my essay", false).unwrap();
    presenter.guide.next(&mut timeline);
    autosave.update(timeline.present(), Some(&presenter));
    assert_eq!(disk.text(file), "my essay");
    assert_eq!(store.entries(None)[0].summary.file.as_deref(), Some(Path::new("/home/s1-two.rec")));
    assert_eq!(disk.text(Path::new("/home/s1-two.rec")), timeline.recording().to_text());
}

#[test]
fn an_attempt_that_grows_too_long_to_be_graded_keeps_its_earlier_result() {
    use crate::engine::limits::MAX_GRADED_EVENTS;
    check_earlier_result(MAX_GRADED_EVENTS + 1, true);
    check_earlier_result(MAX_GRADED_EVENTS, false);
}

fn check_earlier_result(events: u64, is_kept: bool) {
    let disk = Rc::new(MemoryDisk::default());
    let school = School::new();
    let store = store_on(&disk, &school);
    let file = Path::new("/home/s1.rec");
    let mut autosave = store.open_attempt(&Wanted { lesson: LESSON, file: Some(file), ..Wanted::default() }).autosave;
    let (timeline, presenter) = school.open(LESSON, None);
    autosave.request_save();
    autosave.update(timeline.present(), Some(&presenter));
    let gradable = disk.text(file);

    let mut recording = timeline.recording();
    recording.end.event = events;
    let summary = Summary::of(&recording);
    let long = autosave::Version::stored(recording.clone(), &recording.to_text(), school.grade(&gradable));
    autosave.file.unwrap().save(&long, decision::Change::Work, Some(&store)).unwrap();
    autosave.slot.unwrap().save(&long, &summary, decision::Change::Work, &mut Vec::new()).unwrap();
    assert_eq!(disk.text(file) == gradable, is_kept);
    assert_eq!(store.entries(None).iter().any(|entry| entry.text == gradable), is_kept);
}
