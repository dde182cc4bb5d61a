//! Responds to a command that misses the step's goal: why it does, what is left to do,
//! and whether the student should restart.

use super::LessonPresenter;
use super::difference::{Difference, Expected, arguments, lab_command, option_after_image};
use crate::i18n::Text;
use crate::lesson::rehearsal::Player;
use crate::lesson::{Phase, seat};
use crate::session::shell::{LabCommand, lab_command as parse_lab_command, parse_script};
use crate::session::{CompletedCommand, Timeline, is_read_only_line, is_read_only_program};
use crate::shell::syntax::List;

impl LessonPresenter {
    /// Responds, once, to the commands that have finished since the last call.
    pub(super) fn miss(&mut self, timeline: &Timeline) -> Option<String> {
        let (session, learner) = (timeline.present(), self.guide.learner);
        if !session.is_idle(learner) {
            return self.stalled_command(timeline);
        }
        let seen = std::mem::replace(&mut self.commands_seen, session.done());
        let flow = &self.guide.flow;
        if flow.phase() != Phase::Task {
            return self.second_swarm_between_steps(timeline, seen);
        }
        let (step, evaluator) = (flow.step()?, flow.evaluator()?);
        let commands = session.done_since(seen.max(evaluator.start().done())).iter();
        let commands = commands.map(|command| &**command).filter(|command| command.terminal == learner);
        let (commands, others): (Vec<&CompletedCommand>, Vec<_>) = commands.partition(|it| is_of_interest(it));
        let has_changed_hosts = others.iter().any(|command| changes_hosts(command));
        let is_still_stuck = !step.challenge && self.was_stuck() && !(commands.is_empty() && others.is_empty());
        if (commands.is_empty() && !has_changed_hosts && !is_still_stuck) || evaluator.lasts_until().is_some() {
            return None;
        }
        let is_challenge = step.challenge;
        let expected = self.expected_commands(timeline);
        let (mut differences, mut has_strayed, mut has_failed) = (Vec::new(), false, false);
        for typed in commands {
            let words: Vec<Option<&str>> = typed.words.iter().map(|word| Some(word.as_str())).collect();
            let (difference, is_query) =
                (Difference::nearest(typed, &expected), typed.words[0] != "docker" || is_read_only_program(&words));
            let has_effect = !is_query && (typed.succeeded() || typed.changed);
            // A challenge suggests nothing, so the student needs a response even to a command of its solution.
            let is_suggested = !step.challenge && difference.as_ref().is_some_and(|difference| difference.size() == 0);
            has_strayed |= has_effect && !is_suggested;
            has_failed |= !is_query && typed.status != 0;
            if is_suggested {
                continue;
            }
            if let Some(reason) = option_after_image(&typed.words) {
                differences.push(reason);
            } else if !step.challenge
                && let Some(difference) = difference
            {
                let reasons = difference.reasons(|| Player::restarted(&self.guide, timeline));
                if !reasons.is_empty() && !difference.is_progress(&Player::branch(&self.guide, timeline)) {
                    differences.extend(reasons);
                }
            }
        }
        differences.dedup_by_key(|text| text.render(self.locale));
        // Each of these has a better way out than restarting the step.
        let has_second_swarm = self.second_swarm(timeline).is_some();
        let too_early = if has_failed && !has_second_swarm { self.came_too_early(timeline) } else { None };
        let may_be_stuck = has_strayed || has_failed || has_changed_hosts || is_still_stuck;
        let mut way_back = None;
        if may_be_stuck && !has_second_swarm && too_early.is_none() {
            let outlook = self.reconsider(timeline);
            way_back = self.setback_of(&outlook);
        }
        if has_failed
            && way_back.is_some()
            && !is_challenge
            && let Some(cause) = session.cause_of_last_error()
        {
            differences.insert(0, cause);
        }
        differences.extend(too_early.or(way_back));
        if differences.is_empty() && !has_strayed && !(has_failed && (has_second_swarm || is_challenge)) {
            return None;
        }
        let goals = self.present_goals(timeline);
        if differences.is_empty() {
            return Some(goals);
        }
        Some(format!("{}\n\n{goals}", self.message(Text::join(differences, " "))))
    }

    fn expected_commands(&self, timeline: &Timeline) -> Vec<Expected> {
        let (flow, mut expected) = (&self.guide.flow, Vec::new());
        let (Some(step), Some(index)) = (flow.step(), flow.step_index()) else { return expected };
        for lines in [&step.suggested, &step.solution] {
            let mut host = seat::expected_host(&flow.lesson, index, lines);
            for line in lines.iter().map(|line| self.interpolate(timeline, line)) {
                let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
                match (lab_command(&words), parse_script(&line)) {
                    (Some(name), _) => {
                        expected.push(Expected { name, text: line.clone(), arguments: arguments(&words), host: None })
                    }
                    (None, Ok(list)) => collect_expected(&list, &mut host, &mut expected),
                    (None, Err(_)) => {}
                }
            }
        }
        expected
    }
}

fn is_of_interest(command: &CompletedCommand) -> bool {
    let is_docker = command.words.first().is_some_and(|program| program == "docker");
    is_docker || (!command.succeeded() && lab_command(&command.words).is_some())
}

/// Whether a command other than Docker's may have changed the lab, as `boot` and `systemctl` do.
fn changes_hosts(command: &CompletedCommand) -> bool {
    command.succeeded() && !is_read_only_line(&command.words.join(" "))
}

fn collect_expected(list: &List, host: &mut Option<String>, expected: &mut Vec<Expected>) {
    for command in list.commands() {
        if let Some(name) = parse_lab_command(command).as_ref().and_then(LabCommand::destination) {
            *host = Some(name.to_owned());
        }
        command.substitutions().into_iter().for_each(|list| collect_expected(list, host, expected));
        if let Some(name) = crate::lesson::course::docker_command(command) {
            let words: Option<Vec<String>> =
                command.literal_words().into_iter().map(|word| word.map(str::to_owned)).collect();
            let arguments = words.and_then(|words| arguments(&words));
            expected.push(Expected { name, text: command.text.to_string(), arguments, host: host.clone() });
        }
    }
}
