//! The nginx commands that do not start a server: `nginx -t` and `nginx -s reload`.

use super::CommandOutput;
use super::process::Step;
use super::programs::basename;
use crate::i18n::t;
use crate::swarm::proxy::{LoadError, Report, nginx};

impl Step<'_, '_> {
    /// Checks the configuration, as both commands do first. Returns `None` for any other command.
    pub(super) fn control_nginx(&mut self, argv: &[String]) -> Option<CommandOutput> {
        let container = self.container();
        let reloads = argv.windows(2).any(|pair| pair == ["-s", "reload"]);
        let tests = argv.iter().any(|word| matches!(word.as_str(), "-t" | "-tq" | "-qt"));
        if basename(&argv[0]) != "nginx" || container.contents.name != "nginx" || !(reloads || tests) {
            return None;
        }
        self.machine.read_files.set(true);
        let (path, mut report) = (nginx::main_file(argv), Report::default());
        let rules = self.machine.files.cx.engine.rules;
        let loaded =
            self.machine.files.for_proxy().load_nginx(&path, Some(self.machine.files.cx.network), rules, &mut report);
        if tests && matches!(loaded, Ok(Some(_))) {
            self.progress.assumptions.push(t!(proxy_test_partial));
            self.progress.assumptions.append(&mut report.assumptions);
        }
        // The result depends on DNS if the configuration names a backend.
        let is_fixed = matches!(loaded, Ok(None | Some(nginx::Loaded { proxy: None, .. })));
        self.machine.volatile.set(self.machine.volatile.get() || !is_fixed);
        let test_result = |result: &str| format!("nginx: configuration file {path} test {result}\n");
        Some(match loaded {
            Err(LoadError::Fatal(error)) => {
                let summary = if tests { test_result("failed") } else { String::new() };
                CommandOutput::failed(1, format!("nginx: [emerg] {}\n{summary}", error.message))
            }
            Err(LoadError::NotUnderstood(reason)) if tests => {
                self.progress.assumptions.push(container.not_forwarding(&reason));
                CommandOutput::failed(0, test_result("is successful"))
            }
            _ if tests && argv.iter().any(|word| matches!(word.as_str(), "-q" | "-tq" | "-qt")) => {
                CommandOutput::default()
            }
            _ if tests => {
                let syntax = format!("nginx: the configuration file {path} syntax is ok\n");
                CommandOutput::failed(0, syntax + &test_result("is successful"))
            }
            _ if !container.program.own => CommandOutput::failed(
                1,
                "nginx: [error] open() \"/run/nginx.pid\" failed (2: No such file or directory)\n",
            ),
            _ => {
                self.progress.reload = true;
                CommandOutput::failed(
                    0,
                    nginx::log_line(self.machine.files.wall_clock(), "notice", "signal process started\n"),
                )
            }
        })
    }
}
