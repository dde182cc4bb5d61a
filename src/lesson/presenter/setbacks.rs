//! Explains the mistakes that Docker's own output leaves unclear: a change between two steps, a second swarm, a command
//! that comes too early, and one that never ends.

use super::LessonPresenter;
use super::advice::way_back;
use crate::docker::command_named;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::Phase;
use crate::lesson::rehearsal::Player;
use crate::observe::View;
use crate::session::{Input, Stop, Timeline};

/// The pauses after which a refused command is tried again.
const PAUSES: [Duration; 2] = [Duration::from_secs(10), Duration::from_minutes(2)];

/// The docker commands that wait for a service to converge.
const WAITING_COMMANDS: [&str; 5] =
    ["service create", "service update", "service scale", "service rollback", "stack deploy"];

/// How long a command waits for its service before the lesson looks for a reason.
const STALL: Duration = Duration::from_secs(15);

/// A command that would still be waiting after this long is taken not to end.
const FOREVER: Duration = Duration::from_minutes(5);

impl LessonPresenter {
    /// Names what the next step needs and has been lost, with the way back. The lesson does not go on while there is any.
    pub(super) fn early_loss(&self, timeline: &Timeline) -> Option<String> {
        let losses = self.guide.flow.early_losses(timeline.present());
        if losses.is_empty() {
            return None;
        }
        let advice = if self.is_demonstration() { t!(lesson_off_script) } else { t!(lesson_early_loss) };
        Some(format!("{}\n", self.message(Text::join(losses.into_iter().chain([advice]), " "))))
    }

    /// Whether the student must take a change back before the next step.
    pub(crate) fn is_blocked(&self) -> bool {
        self.presented_loss.is_some()
    }

    /// Names a swarm that the lesson does not ask for, and says how to dissolve it.
    pub(super) fn second_swarm(&self, timeline: &Timeline) -> Option<String> {
        let (flow, world) = (&self.guide.flow, timeline.present().world());
        let own = flow.own_swarms();
        let text = match own.stray_managers(world).first() {
            Some(manager) => {
                let hosts =
                    Text::join(own.strays(world).into_iter().map(|host| world.host(host).name.to_string()), ", ");
                t!(lesson_second_swarm, host = manager.name.to_string(), hosts)
            }
            None => {
                // A challenge may accept any host.
                let (host, wanted) =
                    own.wrong_founder(world).filter(|_| flow.step().is_some_and(|it| !it.challenge))?;
                t!(lesson_wrong_founder, host, wanted)
            }
        };
        Some(text.render(self.locale))
    }

    /// Responds to a `docker swarm init` outside a step. `seen` is the number of commands that have had their response.
    pub(super) fn second_swarm_between_steps(&self, timeline: &Timeline, seen: usize) -> Option<String> {
        let session = timeline.present();
        session.done_since(seen.min(session.done())).iter().find(|command| command.is("docker swarm init"))?;
        Some(format!("{}\n", self.wrapped(&self.second_swarm(timeline)?)))
    }

    /// Says so if a command of the step's fault has failed, and the solution no longer works.
    pub(super) fn failed_setup(&mut self, timeline: &Timeline) -> Option<String> {
        let commands = timeline.present().done_since(self.guide.flow.evaluator()?.start().done());
        commands.iter().find(|command| command.terminal == self.guide.teacher && !command.succeeded())?;
        let outlook = self.reconsider(timeline);
        // No way of the student's has begun yet.
        let way_back = way_back(&outlook)?;
        Some(format!("{}\n\n", self.message(Text::join([t!(lesson_setup_failed), way_back], " "))))
    }

    /// Says how long to wait, if the student's last line failed and would succeed after a pause.
    pub(super) fn came_too_early(&self, timeline: &Timeline) -> Option<Text> {
        let (session, learner) = (timeline.present(), self.guide.learner);
        let (index, line) =
            session.inputs().iter().enumerate().rev().find_map(|(index, entry)| match &entry.input {
                Input::Typed { terminal, text } if *terminal == learner => Some((index, text)),
                _ => None,
            })?;
        if !session.had_no_effect(index) {
            return None;
        }
        let pause = PAUSES.into_iter().find(|pause| {
            let mut player = Player::branch(&self.guide, timeline);
            player.guide.work(&mut player.timeline, timeline.now() + *pause);
            if player.phase() != Phase::Task {
                return false;
            }
            player.type_line(line);
            player.phase() != Phase::Broken && player.timeline.present().terminal(learner).status == 0
        })?;
        Some(t!(lesson_too_early, seconds = pause.as_secs()))
    }

    /// Responds, once, to a docker command that waits for a service whose tasks cannot run.
    pub(super) fn stalled_command(&mut self, timeline: &Timeline) -> Option<String> {
        let (session, learner) = (timeline.present(), self.guide.learner);
        let command = session.running_commands().find(|command| command.terminal == learner)?;
        let is_due = timeline.now() >= command.started() + STALL && self.stall_checked != Some(session.done());
        let name = command.words.get(1..).and_then(command_named).map_or("", |(name, _)| name);
        let waits = WAITING_COMMANDS.contains(&name);
        if !is_due || !waits || self.guide.flow.phase() != Phase::Task {
            return None;
        }
        let tasks = self.guide.flow.view(session).tasks()?;
        let is_named = |service: &str| {
            let mut names = command.words.iter().flat_map(|word| word.split('='));
            names.any(|name| service.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('_')))
        };
        let task = tasks.iter().rfind(|task| !task.error.is_empty() && is_named(&task.service))?;
        self.stall_checked = Some(session.done());
        let mut player = Player::branch(&self.guide, timeline);
        if player.guide.run_terminal(&mut player.timeline, learner, timeline.now() + FOREVER) != Stop::Reached {
            return None;
        }
        let (name, error) = (task.service.to_string(), task.error.to_string());
        Some(format!("{}\n\n{}\n", self.message(t!(lesson_stalled, name)), self.wrapped(&error)))
    }

    /// Whether the student has run a command in this step.
    pub(super) fn has_begun(&self, timeline: &Timeline) -> bool {
        let (session, learner) = (timeline.present(), self.guide.learner);
        let since = self.guide.flow.evaluator().map_or(session.done(), |evaluator| evaluator.start().done());
        session.done_since(since).iter().any(|command| command.terminal == learner)
    }
}
