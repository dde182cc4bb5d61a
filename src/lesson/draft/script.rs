//! Turns a recorded session into a list of commands for one terminal.

use crate::lesson::saved_file;
use crate::observe::{View, WorldView};
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::{EditRequest, Input, Recording, Session, TerminalId};
use crate::swarm::daemon::image::{familiar, repository};
use std::collections::BTreeSet;

/// The commands of a session.
#[derive(Default)]
pub(super) struct Script {
    /// Commands that write the files with which the session began.
    pub prelude: Vec<String>,
    pub commands: Vec<String>,
    /// The repositories of the images that containers ran.
    pub repositories: BTreeSet<String>,
}

impl Script {
    /// Replays the recording. Fails if it is damaged.
    pub fn of(recording: &Recording) -> Result<Self, String> {
        let (mut script, mut commands_seen) = (Self::default(), 0);
        let replayed = Session::replay_and(recording, |session| {
            session.discard_output();
            if std::mem::replace(&mut commands_seen, session.done()) != session.done() {
                script.add_repositories(session);
            }
        });
        let session = replayed.map_err(|error| error.to_string())?.session;
        script.add_repositories(&session);

        let mut hosts = Vec::new();
        let mut current = session.world().hosts().first().map(|host| host.name.to_string()).unwrap_or_default();
        for (index, entry) in session.inputs().iter().enumerate() {
            match &entry.input {
                Input::Open { host, .. } => hosts.push(session.world().host(*host).name.to_string()),
                Input::Put { path, content } => script.prelude.extend(saved_file::of_import(path, content)),
                Input::Typed { terminal, text } => {
                    let host = &mut hosts[terminal.0];
                    for command in commands_of(&session, index, *terminal, text) {
                        let parsed = only_lab_command(&command);
                        let destination = parsed.as_ref().and_then(LabCommand::destination);
                        if let Some(to) = destination.filter(|to| session.world().host_named(to).is_some()) {
                            to.clone_into(host);
                            continue;
                        }
                        match parsed {
                            Some(
                                LabCommand::Note { .. }
                                | LabCommand::Mark { .. }
                                | LabCommand::Save { .. }
                                | LabCommand::Help { .. },
                            ) => {}
                            Some(_) => script.commands.push(command),
                            None if matches!(command.as_str(), "exit" | "clear") => {}
                            None => {
                                if *host != current {
                                    current.clone_from(host);
                                    script.commands.push(format!("on {host}"));
                                }
                                script.commands.push(command);
                            }
                        }
                    }
                }
                Input::Resize { .. } | Input::Interrupt { .. } | Input::LocalFile { .. } => {}
            }
        }
        Ok(script)
    }

    fn add_repositories(&mut self, session: &Session) {
        let containers = WorldView(session.world()).containers();
        self.repositories.extend(containers.iter().map(|container| repository(familiar(&container.image)).to_owned()));
    }
}

/// The lab command, if the text is exactly one.
pub(super) fn only_lab_command(text: &str) -> Option<LabCommand> {
    match parse_script(text).ok()?.commands()[..] {
        [command] => lab_command(command),
        _ => None,
    }
}

/// The commands of the input with this index. Those that edit or upload a file become here-documents.
fn commands_of(session: &Session, index: usize, terminal: TerminalId, text: &str) -> Vec<String> {
    let later = session.inputs().iter().enumerate().skip(index + 1);
    let replies = later
        .take_while(|(_, entry)| !matches!(&entry.input, Input::Typed { terminal: at, .. } if *at == terminal))
        .filter_map(|(index, entry)| match &entry.input {
            Input::LocalFile { terminal: at, content } if *at == terminal => Some((index, content)),
            _ => None,
        });
    let (mut saves, uploads): (Vec<_>, Vec<_>) = replies.partition(|(index, _)| session.saved_file(*index).is_some());
    let mut uploads = uploads.into_iter().map(|(_, content)| content.as_ref().ok());
    let mut commands = Vec::new();
    for command in split(text) {
        if let Some(LabCommand::Put { path, .. }) = only_lab_command(command) {
            let written = uploads.next().flatten().and_then(|content| saved_file::command(&path, content));
            commands.push(written.unwrap_or_else(|| command.to_owned()));
        } else if command.split_whitespace().find(|word| *word != "sudo").is_some_and(EditRequest::is_editor)
            && !saves.is_empty()
        {
            // Only the last of the consecutive saves of a file matters.
            let path = session.saved_file(saves[0].0);
            let count = saves.iter().take_while(|(index, _)| session.saved_file(*index) == path).count();
            commands
                .extend(saves.drain(..count).next_back().and_then(|(index, _)| saved_file::of_input(session, index)));
        } else {
            commands.push(command.to_owned());
        }
    }
    commands
}

/// Splits a line at its top-level semicolons and line breaks, so that one mistake does not cost the other commands.
fn split(text: &str) -> Vec<&str> {
    match parse_script(text) {
        // The span of a command includes neither its here-document nor a trailing `&`.
        Ok(list) if !text.contains("<<") && !list.items.iter().any(|chain| chain.background) => {
            list.items.iter().filter_map(|chain| text.get(chain.span.start..chain.span.end)).map(str::trim).collect()
        }
        _ => vec![text.trim()],
    }
}
