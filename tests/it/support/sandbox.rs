//! Runs the program in a scratch folder with its own data and configuration folders.

use crate::support::{ProcessOutput, program, root};
use serde_json::Value;
use std::path::{Path, PathBuf};

pub struct Sandbox(pub PathBuf);

impl Sandbox {
    pub fn empty(name: &str) -> Self {
        Self(crate::support::scratch_folder(name))
    }

    /// A copy of the files that release 0.1.0 stored.
    pub fn with_fixtures(name: &str) -> Self {
        let sandbox = Self::empty(name);
        sandbox.copy_in(&root().join("tests/compat/d94f01a"), ".");
        sandbox
    }

    pub fn copy_in(&self, from: &Path, to: &str) {
        if from.is_file() {
            return self.write_bytes(to, &std::fs::read(from).unwrap());
        }
        for entry in std::fs::read_dir(from).unwrap().flatten() {
            self.copy_in(&entry.path(), &format!("{to}/{}", entry.file_name().display()));
        }
    }

    pub fn read(&self, file: &str) -> String {
        std::fs::read_to_string(self.0.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
    }

    pub fn write(&self, file: &str, text: &str) {
        self.write_bytes(file, text.as_bytes());
    }

    fn write_bytes(&self, file: &str, bytes: &[u8]) {
        let path = self.0.join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, bytes).unwrap();
    }

    pub fn edit(&self, file: &str, from: &str, to: &str) {
        let text = self.read(file);
        assert!(text.contains(from), "{file} lacks {from}");
        self.write(file, &text.replace(from, to));
    }

    /// Runs a command line whose arguments contain no spaces.
    pub fn run(&self, line: &str, stdin: &str) -> ProcessOutput {
        self.run_with(&line.split_whitespace().collect::<Vec<_>>(), stdin)
    }

    pub fn run_with(&self, arguments: &[&str], stdin: &str) -> ProcessOutput {
        self.run_with_env(arguments, &[], stdin)
    }

    pub fn run_with_env(&self, arguments: &[&str], variables: &[(&str, &str)], stdin: &str) -> ProcessOutput {
        self.write(".stdin", stdin);
        let mut command = program(arguments);
        command.envs(variables.iter().copied());
        command.current_dir(&self.0).env("HOME", &self.0).env("SWARMLAB_LANG", "en");
        command.env("XDG_DATA_HOME", self.0.join("data")).env("XDG_CONFIG_HOME", self.0.join("config"));
        command.env("APPDATA", self.0.join("data"));
        command.stdin(std::fs::File::open(self.0.join(".stdin")).unwrap()).output().unwrap().into()
    }

    /// Like `run`, and requires success. Returns stdout.
    pub fn ok(&self, line: &str, stdin: &str) -> String {
        let result = self.run(line, stdin);
        assert_eq!(result.status, Some(0), "{line}\n{}{}", result.stdout, result.stderr);
        result.stdout
    }

    pub fn grades(&self, arguments: &str) -> Vec<Value> {
        let result = self.run(&format!("grade {arguments} --json -"), "");
        let json: Value = serde_json::from_str(&result.stdout).unwrap_or_else(|_| panic!("{}", result.stderr));
        json["grades"].as_array().unwrap().clone()
    }
}
