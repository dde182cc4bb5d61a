//! What a Russian student reads: the lab's own errors, and the glossary's terms in the interface.

use super::straying::Student;
use super::*;
use crate::support::{ProcessOutput, compiled, sample};
use crate::tui::live::Ui;
use serde_json::{Value, json};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::session::shell::check_syntax;
use swarmlab::internals::session::shell::verb::{VerbDoc, table};

/// Mistakes in a value, a condition or the shell's syntax, which cannot be derived from the help.
const OTHER_MISTAKES: [&str; 14] = [
    "wait until servces",
    "wait until raft.quorum = true",
    "wait until nodes > 2",
    "policy mine = node.cpuu",
    "queue mine = task.cpu +",
    "link m1 m2 los=5%",
    "load http://m1/ rate=fast for=1s",
    "image nginx cpu=much",
    "put nothing as f",
    "save nothing as f",
    "port=0; block m1 $port",
    "bash -c 'wait 30'",
    "docker ps &",
    "hosts | grep m1",
];

/// Without code and names, English is left as a sentence or as a label.
fn is_english(line: &str) -> bool {
    let text = compiled("`[^`]*`").replace_all(line, "_");
    let text = text.trim_start().trim_start_matches("swarmlab: ");
    !compiled("[а-я]").is_match(text) || compiled(r"\b[a-z]+ [a-z]+\b|^(help|column|line)\b|\bor\b").is_match(text)
}

/// The lines of an output that are the lab's own words about `typed`. The quoted line and its mark are not.
fn own_lines<'a>(output: impl IntoIterator<Item = &'a str>, typed: &str) -> Vec<String> {
    let mut own = Vec::new();
    let mut is_own = false;
    for line in output {
        is_own = line.starts_with("swarmlab: ") || (is_own && line.starts_with("  "));
        let is_excerpt = typed.contains(line.trim()) || line.trim().chars().all(|mark| mark == '^');
        if is_own && !is_excerpt {
            // An error that is found while the line runs ends with that line.
            own.push(line.trim_end_matches(typed).to_owned());
        }
    }
    own
}

fn mistakes_in(command: &VerbDoc) -> Vec<String> {
    let name = command.name;
    // Each command has its own word, so that `seek` does not find what `mark` has made.
    let word = format!("{name}_ъ");
    let mut lines = vec![format!("{} {word}", command.example), format!("{name} {word}"), format!("{name}x")];
    if check_syntax(name).is_err() {
        lines.push(name.to_owned());
    }
    lines
}

/// Types a line, and returns what the lab has said about it.
fn complaints(ui: &mut Ui, line: &str) -> Vec<String> {
    ui.press("ctrl-l");
    let mut update = ui.input(json!({ "run": line }));
    while update["panes"]["prompt"]["busy"] == true {
        update = ui.watch(1);
    }
    let output = update["panes"]["output"].as_array().unwrap();
    own_lines(output.iter().map(|row| row[0].as_str().unwrap()), line)
}

/// Opens a lesson in Russian, at its first step that takes commands.
fn lesson_at_work(number: usize) -> Ui {
    let source = json!({ "lesson": { "name": number.to_string(), "student": "s1", "random": 0 } });
    let mut ui = Ui::open(source, "ru", (400, 50));
    ui.input(json!({ "graphical": true }));
    let mut update = Value::Null;
    for line in ["next", "a", "3", "a", "3", "a", "3"] {
        if complaints(&mut ui, "wait").len() == 2 {
            return ui;
        }
        update = ui.input(json!({ "run": line }));
    }
    panic!("lesson {number} takes no commands: {update}");
}

#[test]
#[ignore = "slow"]
fn no_mistyped_lab_command_gets_an_english_answer_in_any_lesson() {
    let lessons = course().lessons.len();
    for number in 1..=lessons {
        let mut ui = lesson_at_work(number);
        // By default, the lessons share the commands.
        let commands = table().iter().cycle().skip(number).take(table().len());
        for command in sample(commands, 7) {
            let said: Vec<String> = mistakes_in(command).iter().flat_map(|line| complaints(&mut ui, line)).collect();
            assert!(!said.is_empty(), "lesson {number} has no error for `{}`", command.name);
            assert!(!said.iter().any(|line| is_english(line)), "lesson {number}: {said:#?}");
        }
    }
}

#[test]
fn errors_in_values_conditions_and_syntax_are_translated() {
    for locale in ["en", "ru"] {
        let mut ui = Ui::open(json!("sandbox"), locale, (400, 50));
        ui.input(json!({ "graphical": true }));
        for line in OTHER_MISTAKES {
            let said = complaints(&mut ui, line);
            assert!(!said.is_empty(), "{line}");
            assert!(said.iter().all(|line| is_english(line) == (locale == "en")), "{said:#?}");
        }
    }
}

#[test]
fn the_shell_explains_mistyped_lines_in_its_language() {
    let home = scratch_folder("mistyped");
    let lines = std::fs::read_to_string(root().join("tests/cases/classroom/mistyped.txt")).unwrap();
    for line in lines.lines().chain(["docker node info"]) {
        let [english, russian] = ["en", "ru"].map(|language| {
            let mut command = program(&["shell", "--hints", "-c", line]);
            command.env("SWARMLAB_LANG", language).env("HOME", &home).env("XDG_DATA_HOME", &home);
            ProcessOutput::from(command.output().unwrap())
        });
        let said = own_lines(russian.stderr.lines(), line);
        assert!(!said.is_empty() && !said.iter().any(|line| is_english(line)), "{}", russian.stderr);
        assert_eq!(said.len(), own_lines(english.stderr.lines(), line).len(), "{line}");
        assert_eq!(russian.status, english.status, "{line}");
        if line.starts_with("docker") {
            assert_eq!(russian.stderr.lines().next(), english.stderr.lines().next());
        }
    }
}

/// Types the solutions of each lesson, and reads what its lab commands print.
#[test]
#[ignore = "slow"]
fn the_lab_commands_of_the_solutions_answer_in_russian() {
    let mut english = Vec::new();
    for entry in sample(&course().lessons, 5) {
        let lesson = entry.lesson.as_ref().unwrap();
        let mut student = Student::before(&entry.folder, &lesson.steps[0].id, None);
        for step in &lesson.steps {
            student.begin_step();
            let (mut timeline, mut guide) = (student.timeline.clone(), student.presenter.guide.clone());
            timeline.set_locale(Locale::find("ru").unwrap());
            for line in &step.solution {
                let line = guide.text(&timeline, line);
                let until = timeline.now() + Duration::from_minutes(30);
                guide.enter(&mut timeline, guide.learner, &line).unwrap();
                guide.run_terminal(&mut timeline, guide.learner, until);
                let output = String::from_iter(timeline.take_output(guide.learner).into_iter().map(|chunk| chunk.text));
                let name = line.split(' ').next().unwrap();
                if !table().iter().any(|command| command.name == name) || line.contains("docker") {
                    continue;
                }
                // Below their first row, these two quote Docker's messages and the names of Raft's variables.
                let rows = output.lines().take(if matches!(name, "why" | "look") { 1 } else { usize::MAX });
                let rows = rows.filter(|row| !compiled("[а-яА-Я]|^$").is_match(row));
                english.extend(rows.map(|row| format!("{}, `{line}`: {row}", entry.folder)));
            }
            student.solve();
        }
    }
    assert!(english.is_empty(), "{english:#?}");
}

#[test]
fn pipes_and_recordings_get_errors_in_english() {
    let [english, russian] = ["en", "ru"].map(|code| {
        let mut session = Session::new(&WorldConfig::swarm(1, 1, 1));
        session.set_locale(Locale::find(code).unwrap());
        let terminal = session.open(HostId(0), None);
        let script = "t=30; (wait $t; wait until servces) 2>&1 | grep -c 'did you mean' && kill w1";
        session.type_lines(terminal, script).unwrap();
        session.run_terminal(terminal, Time::ZERO + Duration::from_secs(1));
        assert_eq!(session.take_output(terminal)[0].text, "2\n", "{code}");
        assert_eq!(session.type_lines(terminal, "kill").unwrap_err().message, "`kill` needs a host or a task");
        session.recording().to_text()
    });
    assert_eq!(english, russian);
}

#[test]
fn the_table_of_hosts_is_russian_on_the_screen_and_english_in_a_pipe() {
    let mut session = Session::new(&WorldConfig::swarm(1, 1, 1));
    session.set_locale(Locale::find("ru").unwrap());
    let terminal = session.open(HostId(0), None);
    let [shown, piped] = ["kill w1; hosts", "(hosts) | grep w1"].map(|line| {
        session.type_lines(terminal, line).unwrap();
        session.run_terminal(terminal, Time::ZERO + Duration::from_secs(1));
        String::from_iter(session.take_output(terminal).into_iter().map(|chunk| chunk.text))
    });
    assert!(shown.contains("выкл.") && !compiled("[A-Za-z]{2}").is_match(&shown), "{shown}");
    assert_eq!(piped, "w1           10.90.0.101     off      -         0\n");
}

/// The text of each Russian message file, without IDs, code, arguments and comments.
fn interface_texts() -> Vec<(String, String)> {
    let folders = ["locales/ru", "web/locales/ru"].map(|folder| std::fs::read_dir(root().join(folder)).unwrap());
    let mut texts = Vec::new();
    for file in folders.into_iter().flatten() {
        let path = file.unwrap().path();
        let source = std::fs::read_to_string(&path).unwrap();
        let text = compiled(r"(?m)^#.*|^\w+ =|`[^`\n]*`|\$\w+").replace_all(&source, "_").to_lowercase();
        texts.push((path.display().to_string(), text));
    }
    texts
}

#[test]
fn the_interface_uses_the_terms_of_the_glossary() {
    // A spec is «описание», logs are «журналы», a host «входит в кластер», and a manager is animate.
    let synonyms =
        ["спецификаци*", "лог", "логи", "лога", "логе", "логов", "состоит в swarm", "из swarm", "верните менеджеры"];
    let mut avoided = Vec::from(synonyms.map(str::to_owned));
    for term in course().glossary.values() {
        avoided.extend(term.avoid.iter().cloned());
        // Single words, such as `node` and `Drain`, are also Docker's own.
        let english = term.name[&Locale::ENGLISH].to_lowercase();
        if let Some((first, _)) = english.split_once(' ') {
            avoided.push(format!("{first}-сет*"));
            avoided.push(english);
        }
    }
    let patterns: Vec<String> = avoided.iter().map(|word| regex::escape(word).replace(r"\*", r"\w*")).collect();
    let pattern = compiled(&format!(r"\b({})\b", patterns.join("|")));
    let mut found = Vec::new();
    for (file, text) in interface_texts() {
        found.extend(pattern.find_iter(&text).map(|word| format!("{file}: {}", word.as_str())));
    }
    assert_eq!(found, [""; 0]);
}
