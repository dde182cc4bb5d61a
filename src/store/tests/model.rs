//! A model of a student who opens a lesson by every route, works, rewinds and loses windows, on a disk that fills up.
//!
//! The model remembers what the student was told is saved. After every step, that must still be true, and the
//! one file to hand in for each lesson must have the best result.

use super::*;
use crate::engine::{Seed, Stream, Time};
use crate::lesson::{InputResult, Phase};
use crate::session::{Input, Stop};

const FILE: &str = "/home/s1.rec";
const MAX_WINDOWS: usize = 2;
const STEPS: usize = 50;
const SEEDS: u64 = 6;
const ALL_SEEDS: u64 = 40;

/// A rule of release dde44de, which the model puts back to show that it notices.
#[derive(Clone, Copy, Debug, PartialEq)]
enum OldRule {
    /// Only a command line with `--record` writes the file.
    ForgetsFile,
    /// A window writes its state to the file, whatever that holds.
    LastWindowWins,
    /// A branch replaces the stored attempt.
    DropsBranch,
    /// A command that was running keeps the prompt.
    ResumesCommand,
    /// The work is called saved, although a write has failed.
    IgnoresFailure,
}

/// Something that a sequence may include.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Hazard {
    /// The student starts the lesson again.
    Retake,
    /// The student tries to branch from the lesson's setup.
    EarlyBranch,
    DeletedFile,
    DamagedFile,
    DamagedEntry,
    /// The student goes on to the next lesson, and names the same file in `--record` and `save`.
    NextLesson,
}

const HAZARDS: [Hazard; 6] = [
    Hazard::Retake,
    Hazard::EarlyBranch,
    Hazard::DeletedFile,
    Hazard::DamagedFile,
    Hazard::DamagedEntry,
    Hazard::NextLesson,
];

struct Window {
    lesson: &'static str,
    timeline: Timeline,
    presenter: LessonPresenter,
    autosave: Autosave,
}

struct Model {
    random: Stream,
    old_rule: Option<OldRule>,
    hazards: Vec<Hazard>,
    school: Rc<School>,
    disk: Rc<MemoryDisk>,
    store: Store,
    windows: Vec<Window>,
    /// For each lesson, the best result that was reported as saved.
    best: BTreeMap<&'static str, Score>,
    /// For each lesson, the file that was last named, unless it has been destroyed since.
    named: BTreeMap<&'static str, PathBuf>,
    /// The texts of the entries that the model has damaged.
    damaged: Vec<String>,
    /// The lines of each state that was reported as saved.
    saved_lines: Vec<Vec<String>>,
    /// The lines of each file's content, which is parsed once.
    parsed: BTreeMap<Vec<u8>, Vec<String>>,
    log: Vec<String>,
}

/// What the student and the lesson have typed.
fn lines(recording: &Recording) -> Vec<String> {
    let typed = |input: &Input| if let Input::Typed { text, .. } = input { Some(text.clone()) } else { None };
    recording.inputs.iter().filter_map(|entry| typed(&entry.input)).collect()
}

impl Model {
    fn new(seed: u64, school: &Rc<School>, hazards: &[Hazard], old_rule: Option<OldRule>) -> Self {
        let disk = Rc::new(MemoryDisk::default());
        Self {
            random: Seed(seed).stream("store", &0),
            old_rule,
            school: school.clone(),
            store: store_on(&disk, school),
            disk,
            windows: Vec::new(),
            hazards: hazards.to_vec(),
            best: BTreeMap::new(),
            named: BTreeMap::new(),
            damaged: Vec::new(),
            saved_lines: Vec::new(),
            parsed: BTreeMap::new(),
            log: Vec::new(),
        }
    }

    fn pick(&mut self, count: usize) -> usize {
        self.random.below(count as u64) as usize
    }

    fn entries(&self, lesson: &str) -> Vec<Entry> {
        self.store.entries(Some(&Group::Attempts(lesson.to_owned())))
    }

    /// The grade of a recording, if it is one of this lesson.
    fn grade(&self, lesson: &str, text: &str) -> Option<Score> {
        if text.contains(&format!("note lesson: {lesson} revision")) { self.school.grade(text) } else { None }
    }

    /// Opens a lesson by a random route. Every attempt is begun with `--record`, and the other routes resume one.
    fn open(&mut self) -> Result<(), String> {
        let file = Path::new(FILE);
        let may_go_on = self.hazards.contains(&Hazard::NextLesson) && self.named.contains_key(LESSON);
        let lesson = if may_go_on && self.pick(2) == 0 { NEXT_LESSON } else { LESSON };
        let (damaged, entries): (Vec<_>, Vec<_>) =
            self.entries(lesson).into_iter().partition(|entry| self.damaged.contains(&entry.text));
        let plain = Wanted { lesson, ..Wanted::default() };
        let recorded = Wanted { student: Some("s1"), file: Some(file), ..plain };
        let entry = self.pick(entries.len().max(1));
        let route = ["--record", "--record --anew", "the menu", "--student", "--attempt", "play"][self.pick(6)];
        let mut opened = match (route, Recording::parse(&self.disk.text(file))) {
            ("--record --anew", _) => self.store.open_attempt(&Wanted { anew: true, ..recorded }),
            ("the menu", _) => self.store.open_attempt(&plain),
            ("--student", _) => self.store.open_attempt(&Wanted { file: None, ..recorded }),
            ("--attempt", _) => self.store.open_attempt(&Wanted { entry: entries.get(entry), ..plain }),
            ("play", Ok(it)) if self.grade(lesson, &self.disk.text(file)).is_some() => {
                Opened { autosave: self.store.open_recording(&it, file), recording: Some(it) }
            }
            _ => self.store.open_attempt(&recorded),
        };
        if !route.starts_with("--record") && (opened.recording.is_none() || !opened.autosave.is_attempt()) {
            opened = self.store.open_attempt(&recorded);
        } else if !route.starts_with("--record") && self.old_rule == Some(OldRule::ForgetsFile) {
            opened.autosave.file = None;
        }
        if opened.recording.is_none() && !entries.is_empty() && !self.hazards.contains(&Hazard::Retake) {
            opened = self.store.open_attempt(&Wanted { entry: entries.first(), ..plain });
        }
        self.log.push(format!("open {lesson} by {route}"));
        let notices: String = opened.autosave.take_notices().into_iter().map(|it| it.text().to_string()).collect();
        // `play` opens one file, and does not choose among the entries.
        if route != "play"
            && let Some(entry) = damaged.iter().find(|entry| !notices.contains(&entry.name))
        {
            return Err(format!("{} is damaged, and the student is not told", entry.name));
        }
        let (mut timeline, mut presenter) = self.school.open(lesson, opened.recording.as_ref());
        let mut autosave = opened.autosave;
        if self.old_rule != Some(OldRule::ResumesCommand) {
            autosave.reopen(&mut timeline, Some(&mut presenter));
        }
        if !timeline.present().is_idle(presenter.guide.learner) {
            return Err("the lesson reopens without a prompt".into());
        }
        self.windows.push(Window { lesson, timeline, presenter, autosave });
        self.save(self.windows.len() - 1, Autosave::update);
        Ok(())
    }

    /// Saves as a front end does, and notes what the student is told.
    fn save(&mut self, index: usize, save: fn(&mut Autosave, &Session, Option<&LessonPresenter>) -> bool) {
        let Window { lesson, timeline, presenter, autosave } = &mut self.windows[index];
        let is_work = save(autosave, timeline.present(), Some(presenter));
        if let (Some(OldRule::LastWindowWins), Some(file)) = (self.old_rule, autosave.file()) {
            let _ = self.disk.write(file, timeline.recording().to_text().as_bytes(), false);
        }
        if let (Some(OldRule::DropsBranch), Some(slot)) = (self.old_rule, &autosave.slot) {
            slot.kept.iter().for_each(|name| slot.backend.remove(name));
        }
        let is_told_saved = autosave.failure().is_none() || self.old_rule == Some(OldRule::IgnoresFailure);
        // A process that has been killed says nothing more.
        if is_told_saved && !autosave.is_empty() && self.disk.changes_left.get().is_none() {
            let score = presenter.score(autosave.points);
            let best = self.best.entry(*lesson).or_insert(score);
            *best = score.max(*best);
            if is_work && let Some(file) = autosave.file() {
                self.named.insert(*lesson, file.to_owned());
            }
            self.saved_lines.push(lines(&timeline.recording()));
        }
    }

    /// Types a line as line mode does. A command runs for at most a minute.
    fn type_line(&mut self, index: usize, line: &str) {
        self.log.push(format!("window {index}: {line:?}"));
        let Window { timeline, presenter, .. } = &mut self.windows[index];
        if presenter.handle_line(timeline, line) == InputResult::Lab {
            let _ = presenter.guide.enter(timeline, presenter.guide.learner, line);
            self.save(index, Autosave::update);
            let Window { timeline, presenter, .. } = &mut self.windows[index];
            let (learner, until) = (presenter.guide.learner, timeline.now() + Duration::from_minutes(1));
            while presenter.guide.run_terminal(timeline, learner, until) == Stop::Reached && timeline.now() < until {}
            presenter.after(timeline);
        }
        self.save(index, Autosave::update);
    }

    /// Does what the lesson asks for next.
    fn work(&mut self, index: usize) {
        let flow = &self.windows[index].presenter.guide.flow;
        match (flow.phase(), flow.step()) {
            (Phase::Task, Some(step)) => {
                let line = format!("docker run -d -l job={} nginx:1.25", step.id);
                self.type_line(index, &line);
            }
            (Phase::Broken, _) => self.type_line(index, "again"),
            _ => self.type_line(index, ""),
        }
    }

    /// Rewinds to a random moment of the lesson, and continues from there.
    fn branch(&mut self, index: usize) {
        let first = if self.hazards.contains(&Hazard::EarlyBranch) { 0 } else { SETUP_SECONDS };
        let last = (self.windows[index].timeline.now() - Time::ZERO).as_secs() as usize;
        let seconds = first + self.pick(last - first + 1);
        self.log.push(format!("window {index}: branch at {seconds}s"));
        let Window { timeline, presenter, .. } = &mut self.windows[index];
        timeline.seek(Time::ZERO + Duration::from_secs(seconds as i64)).unwrap();
        timeline.fork_at(presenter.guide.learner);
        presenter.guide.look(timeline);
        self.type_line(index, "echo branched");
    }

    /// Destroys one of the two copies of the result in the file, or tries to save another lesson over it.
    fn endanger_file(&mut self, index: usize) {
        let file = Path::new(FILE);
        let text = self.disk.text(file);
        let Some(entry) = self.entries(LESSON).into_iter().find(|entry| entry.text == text) else { return };
        if self.damaged.contains(&text) || self.hazards.is_empty() {
            return;
        }
        let choice = self.pick(self.hazards.len());
        let lost_bytes = text.len() / 2 + self.pick(text.len() / 4);
        let truncate = |path: &Path| {
            let mut files = self.disk.files.borrow_mut();
            let content = files.get_mut(path).unwrap();
            content.truncate(content.len() - lost_bytes);
        };
        match self.hazards[choice] {
            Hazard::DeletedFile => {
                self.disk.remove(file);
                self.named.remove(LESSON);
            }
            Hazard::DamagedFile => {
                truncate(file);
                self.named.remove(LESSON);
            }
            Hazard::DamagedEntry => {
                truncate(Path::new(&self.store.location(&entry)));
                self.damaged.push(text[..text.len() - lost_bytes].to_owned());
            }
            Hazard::NextLesson if self.windows[index].lesson == NEXT_LESSON => {
                let recording = self.windows[index].timeline.recording();
                let _ = self.store.files.as_ref().unwrap().save(file, &recording, &recording.to_text());
            }
            _ => return,
        }
        self.log.push(format!("{:?}", self.hazards[choice]));
    }

    fn step(&mut self) -> Result<(), String> {
        if self.windows.is_empty() || (self.windows.len() < MAX_WINDOWS && self.pick(6) == 0) {
            return self.open();
        }
        let index = self.pick(self.windows.len());
        match self.pick(25) {
            0..=6 => self.work(index),
            7 | 8 => (0..5).for_each(|_| self.work(index)),
            9 => self.type_line(index, "echo aside"),
            10 => self.type_line(index, "solution"),
            11 => {
                let line = ["undo", "again", "back"][self.pick(3)];
                self.type_line(index, line);
            }
            12 | 13 => self.branch(index),
            14 | 15 => {
                self.log.push(format!("window {index}: Ctrl-D"));
                self.save(index, Autosave::checkpoint);
                self.windows.remove(index);
            }
            16 => {
                self.type_line(index, "wait 20m");
                self.log.push(format!("window {index}: closed"));
                self.windows.remove(index);
            }
            17 => {
                let changes = self.random.below(4);
                self.log.push(format!("window {index}: killed after {changes} writes"));
                self.disk.changes_left.set(Some(changes));
                if self.pick(2) == 0 {
                    self.work(index)
                } else {
                    self.branch(index)
                }
                self.disk.changes_left.set(None);
                self.windows.remove(index);
            }
            18..=22 => self.endanger_file(index),
            _ => {
                let folder = ["/", "/data", "/home"][self.pick(3)];
                self.disk.full.set(self.disk.full.get().is_none().then_some(folder));
                self.log.push(format!("full: {:?}", self.disk.full.get()));
            }
        }
        Ok(())
    }

    /// A result that was never reported may have been saved too, so a grade may be higher than `best`.
    fn check_handing_in(&self, lesson: &str, best: Score) -> Result<(), String> {
        let grade = |file: &Path| self.grade(lesson, &self.disk.text(file));
        if let Some(file) = self.named.get(lesson)
            && grade(file) < Some(best)
        {
            return Err(format!("{lesson} was saved with {best:?}, but {} grades {:?}", file.display(), grade(file)));
        }
        let home = Path::new("/home");
        let mut files = self.disk.list(home);
        files.retain(|name| name.ends_with(".rec") && grade(&home.join(name)).is_some());
        if files.len() > 1 {
            return Err(format!("{lesson} has several files to hand in: {files:?}"));
        }
        let entries = self.entries(lesson);
        let exported = self.store.best(&entries).ok().and_then(|entry| self.grade(lesson, &entry.text));
        if !entries.is_empty() && exported < Some(best) {
            return Err(format!("{lesson} was saved with {best:?}, but its export grades {exported:?}"));
        }
        Ok(())
    }

    fn check(&mut self) -> Result<(), String> {
        for (lesson, best) in &self.best {
            self.check_handing_in(lesson, *best)?;
        }
        let mut entries = self.store.entries(None);
        entries.retain(|entry| !self.damaged.contains(&entry.text));
        if let Some(entry) = entries.iter().find(|entry| entry.summary.score > self.school.grade(&entry.text)) {
            return Err(format!(
                "{} is listed with {:?}, which is more than its grade",
                entry.name, entry.summary.score
            ));
        }
        let contents = self.disk.files.borrow();
        for content in contents.values() {
            let recording = || Recording::parse(str::from_utf8(content).unwrap());
            self.parsed.entry(content.clone()).or_insert_with(|| recording().as_ref().map(lines).unwrap_or_default());
        }
        let kept: Vec<_> = contents.values().map(|content| &self.parsed[content]).collect();
        self.saved_lines.dedup();
        match self.saved_lines.iter().find(|saved| !kept.iter().any(|lines| lines.starts_with(saved))) {
            Some(lost) => Err(format!("this work was saved, and is gone: {lost:?}")),
            None => Ok(()),
        }
    }
}

/// Runs one random sequence. Returns the best result that was saved, or the violation with the steps that led to it.
fn run(seed: u64, school: &Rc<School>, hazards: &[Hazard], old_rule: Option<OldRule>) -> Result<Option<Score>, String> {
    let mut model = Model::new(seed, school, hazards, old_rule);
    let outcome = (0..STEPS).try_for_each(|_| model.step().and_then(|()| model.check()));
    outcome
        .map(|()| model.best.values().copied().max())
        .map_err(|problem| format!("seed {seed}: {problem}\n{}", model.log.join("\n")))
}

#[test]
#[ignore = "slow"]
fn work_that_was_reported_as_saved_is_never_lost() {
    let (school, seeds) =
        (School::new(), if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { ALL_SEEDS } else { SEEDS });
    let results =
        (0..seeds).map(|seed| run(seed, &school, &HAZARDS, None).unwrap_or_else(|problem| panic!("{problem}")));
    let passed = results.flatten().filter(|best| best.passed).count() as u64;
    assert!(passed * 2 > seeds, "only {passed} of {seeds} sequences complete the lesson");
}

/// A hazard occurs more often when it is the only one.
#[test]
#[ignore = "slow"]
fn the_file_to_hand_in_withstands_each_hazard() {
    let school = School::new();
    let seeds = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { SEEDS } else { 1 };
    let violation = |hazards: &[Hazard]| {
        let problem = (0..seeds).find_map(|seed| run(seed, &school, hazards, None).err())?;
        Some(format!("{hazards:?}: {problem}"))
    };
    let violations: Vec<String> = HAZARDS.chunks(1).chain([&HAZARDS[..0]]).filter_map(violation).collect();
    assert!(violations.is_empty(), "{}", violations.join("\n\n"));
}

#[test]
#[ignore = "slow"]
fn each_rule_of_dde44de_violates_the_property() {
    use OldRule::*;
    let school = School::new();
    let step = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 1 } else { 4 };
    for rule in [ForgetsFile, LastWindowWins, DropsBranch, ResumesCommand, IgnoresFailure].into_iter().step_by(step) {
        let violation = (0..ALL_SEEDS).find_map(|seed| run(seed, &school, &[Hazard::Retake], Some(rule)).err());
        println!("{rule:?}: {}", violation.unwrap_or_else(|| panic!("the model does not notice {rule:?}")));
    }
}
