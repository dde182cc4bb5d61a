//! Replaces a start-up script with a stand-in for its server, if a limit of the simulator has kept it from starting one.
//!
//! The script runs for as long as it can, because it may still reach the real command line of its server.
//! A script that fails before it needs anything unmodelled has a real mistake, and gets no stand-in. Neither does a
//! job, or a standalone container that runs anything but the default command of a built image, because those may
//! be meant to end.

use super::process::{Role, Step};
use crate::i18n::t;
use crate::shell::{Environment, Flavor, Shell};

/// After this many loop conditions that could not be evaluated, the script is taken to wait forever.
const MAX_UNDECIDED_TESTS: u8 = 3;

/// How far a script has departed from its real run, from least to most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fidelity {
    #[default]
    Exact,
    /// It read the output of a program that was only assumed to succeed.
    MissingOutput,
    /// One of its commands was refused as not modelled.
    SkippedCommand,
}

/// The limits that a script has met.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct StartUp {
    fidelity: Fidelity,
    undecided_tests: u8,
    /// It has received a signal, which explains its end.
    pub was_signalled: bool,
}

impl Step<'_, '_> {
    pub(super) fn record_unsupported(&mut self, fidelity: Fidelity) {
        if !self.is_starting_server() || !self.machine.files.cx.engine.rules.start_up_scripts_run {
            return;
        }
        let start_up = &mut self.process.start_up;
        start_up.fidelity = start_up.fidelity.max(fidelity);
        if self.process.shell.is_in_loop_test() {
            start_up.undecided_tests = start_up.undecided_tests.saturating_add(1);
            // The count must go on, so the loop may not be skipped as a cycle.
            self.machine.volatile.set(true);
        }
    }

    /// Whether this is a valid script that is meant to keep running, and has not started a server yet.
    fn is_starting_server(&self) -> bool {
        let container = self.container();
        let is_long_running = match container.task() {
            Some(task) => task.job_iteration.is_none(),
            None => container.contents.built && container.spec().command.is_empty() && container.spec().args.is_empty(),
        };
        let has_served = container.runtime.serving_since.is_some() || self.progress.server.is_some();
        self.exec.role == Role::Main && is_long_running && !has_served && !self.process.shell.had_syntax_error()
    }

    pub(super) fn recover_from_endless_wait(&mut self) {
        if self.process.start_up.undecided_tests >= MAX_UNDECIDED_TESTS && self.is_starting_server() {
            self.progress.assumptions.push(t!(container_script_replaced, image = self.image()));
            self.start_stand_in();
        }
    }

    /// Handles the end of a script. Returns whether a stand-in has taken over.
    pub(super) fn recover_from_exit(&mut self, status: i32) -> bool {
        let may_be_our_limit = match self.process.start_up.fidelity {
            _ if self.process.start_up.was_signalled => false,
            Fidelity::Exact => false,
            Fidelity::MissingOutput => status != 0,
            Fidelity::SkippedCommand => status != 0 || self.container().contents.built,
        };
        if may_be_our_limit && self.is_starting_server() {
            self.progress.assumptions.push(t!(container_script_replaced, image = self.image()));
            self.start_stand_in();
            return true;
        }
        status != 0 && !self.process.shell.had_syntax_error() && self.recover_from_unknown_file()
    }

    /// Reports a failure on a file that the real image may have. A task's start-up script is then assumed to have started
    /// the image's server; returns whether that happened.
    fn recover_from_unknown_file(&mut self) -> bool {
        let Some(path) = self.machine.unknown_path.take() else { return false };
        let may_be_written = self.container().contents.skipped_run && self.container().contents.may_differ(&path);
        let rules = self.machine.files.cx.engine.rules;
        if self.exec.role == Role::HealthCheck && may_be_written && rules.checks_allow_for_skipped_run {
            self.process.unmodelled = true;
            return false;
        }
        let container = self.container();
        let image = self.image();
        let wrote_stderr = self.progress.output.iter().any(|(stderr, _)| *stderr);
        let service =
            container.task().is_some_and(|task| task.job_iteration.is_none()) && !container.behaviour.is_shell();
        if self.exec.role != Role::Main || !service || !wrote_stderr {
            self.progress.assumptions.push(t!(container_file_assumed_missing, image, path));
            return false;
        }
        self.progress.assumptions.push(t!(container_script_assumed, image, path));
        self.start_stand_in();
        true
    }

    fn start_stand_in(&mut self) {
        self.progress.server = Some((self.exec.request.command.clone(), true));
        self.process.jobs.clear();
        self.process.shell = Shell::new(Flavor::Busybox, Environment::default());
        self.process.shell.start_command(&["sleep".into(), "infinity".into()]);
    }
}
