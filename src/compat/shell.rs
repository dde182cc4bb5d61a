//! The shell's released syntax tree and the functions that work on it.
//!
//! The interpreter and the rest of the library use the tree of `crate::shell::syntax`.

mod detached;
pub mod expand;
pub mod filter;
pub mod syntax;

use crate::session::shell::verb::{self, LabCommand, SchedulingCommand, Verb};
use crate::session::shell::{LAB, join_lines, lab_command};
use crate::session::{Session, TerminalId, is_read_only_program};
use crate::shell::syntax::{self as full, Kind, Mode};
use crate::shell::{self, Grammar, ShellError};
use crate::swarm::scheduler::Strategy;
use std::sync::Arc;
use syntax::{
    AndOr, Assignment, Command, Compound, CompoundKind, Connective, List, Piece, PieceKind, Pipeline, Redirect,
    RedirectKind, SimpleCommand, VerbCommand, Word,
};

/// The set of commands that [`parse`] accepts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dialect {
    /// The lab's prompt and scripts: programs and lab commands.
    #[default]
    Lab,
    /// A shell inside a container: programs only.
    Container,
}

/// Parses one or more lines.
///
/// ```
/// # #![allow(deprecated)]
/// use swarmlab::session::shell::{Command, Dialect, parse};
///
/// let list = parse("docker service ls | grep web; kill w1", Dialect::Lab).unwrap();
/// assert_eq!(list.items.len(), 2);
/// assert!(matches!(list.items[1].first.commands[0], Command::Verb(_)));
/// ```
#[deprecated(note = "use `check_syntax`; this tree only approximates the grammar")]
pub fn parse(source: &str, dialect: Dialect) -> Result<List, ShellError> {
    let list = shell::parse(source, if dialect == Dialect::Lab { LAB } else { Grammar::default() })?;
    Ok(Arc::unwrap_or_clone(released_list(source, &list)))
}

/// Converts `list`, which was parsed from `source`.
pub(crate) fn released_list(source: &str, list: &full::List) -> Arc<List> {
    Outline(source).list(list)
}

/// Whether a script leaves the world unchanged, apart from letting time pass.
#[deprecated(note = "use `is_reading_line`")]
pub fn is_reading(list: &List) -> bool {
    use RedirectKind::{Append, Both, Err, ErrAppend, Out};
    let writes_file = |redirect: &Redirect| match &redirect.kind {
        Out(file) | Append(file) | Err(file) | ErrAppend(file) | Both(file) => file.literal() != Some("/dev/null"),
        _ => false,
    };
    let has_no_side_effect = |command: &SimpleCommand| {
        !command.redirects.iter().any(writes_file) && expand::substitutions(command).iter().all(|list| is_reading(list))
    };
    list.commands().into_iter().all(|command| match command {
        Command::Simple(command) => {
            has_no_side_effect(command)
                && is_read_only_program(&command.words.iter().map(Word::literal).collect::<Vec<_>>())
        }
        Command::Compound(compound) => has_no_side_effect(&compound.head),
        Command::Verb(command) => command.verb.is_read_only(),
    })
}

impl Session {
    /// Submits lines that `shell::parse` has accepted. Only `text` is used.
    #[deprecated(note = "use `type_lines`")]
    pub fn begin(&mut self, id: TerminalId, text: &str, _parsed: Arc<List>) {
        self.submit(id, text);
    }
}

/// Parses one lab command.
pub fn parse_verb(line: &str) -> Result<Verb, ShellError> {
    Ok(released_verb(verb::parse_with_one_name(line)?))
}

/// [`Verb`] cannot gain variants, so a scheduling command that it cannot express becomes `Policy(None)`.
fn released_verb(command: LabCommand) -> Verb {
    match command {
        LabCommand::Verb(verb) | LabCommand::Request(verb, _) | LabCommand::Image(verb, _) => verb,
        LabCommand::Each(mut verbs) => verbs.swap_remove(0).0,
        LabCommand::Ssh(host) => Verb::On { host },
        LabCommand::DiskExhausted(host) => Verb::Disk { host, state: verb::DiskState::Full },
        LabCommand::HealAll => Verb::Heal { hosts: vec!["all".into()] },
        LabCommand::Links(..) | LabCommand::ClockOk(_) => Verb::Look { what: None },
        LabCommand::Heartbeats(_) | LabCommand::Export { .. } | LabCommand::Background(_) => Verb::Look { what: None },
        LabCommand::Scheduling(SchedulingCommand::Policy(Some(Strategy::Docker(policy)))) => Verb::Policy(Some(policy)),
        LabCommand::Scheduling(_) | LabCommand::Autoscale(_) => Verb::Policy(None),
    }
}

/// Converts the interpreter's syntax tree of this source to the released one.
struct Outline<'a>(&'a str);

impl Outline<'_> {
    fn list(&self, list: &full::List) -> Arc<List> {
        let chain = |chain: &Arc<full::Chain>| {
            let rest = chain.pipelines[1..].iter().map(|next| {
                (if next.needs_success == Some(true) { Connective::And } else { Connective::Or }, self.pipeline(next))
            });
            AndOr { first: self.pipeline(&chain.pipelines[0]), rest: rest.collect(), span: chain.span }
        };
        Arc::new(List { items: list.items.iter().map(chain).collect(), span: list.span })
    }

    fn pipeline(&self, pipeline: &full::Pipeline) -> Pipeline {
        let commands = pipeline.commands.iter().map(|command| self.command(command)).collect();
        Pipeline { commands, not: pipeline.negated, timed: pipeline.timed, span: pipeline.span }
    }

    fn command(&self, command: &full::Command) -> Command {
        let span = command.span;
        let literal = |text: &str| self.word(&full::Word::of(full::PieceKind::Text(text.into()), span));
        let assignment = |set: &full::Assignment| {
            let pieces = set.words().flat_map(|word| self.word(word).pieces).collect();
            let mut value = Word { pieces, span: set.words().last().map_or(set.span, |word| word.span) };
            if set.append {
                value
                    .pieces
                    .insert(0, Piece { kind: PieceKind::Variable(set.name.clone()), quoted: true, span: set.span });
            }
            Assignment { name: set.name.clone(), value, span: set.span }
        };
        let mut head = SimpleCommand {
            assignments: command.assignments.iter().chain(&command.declared_arrays).map(assignment).collect(),
            words: command.words.iter().map(|word| self.word(word)).collect(),
            redirects: command.redirects.iter().filter_map(|redirect| self.redirect(redirect)).collect(),
            span,
        };
        let kind = match &command.kind {
            Kind::Simple => return Command::Simple(head),
            Kind::Raw => {
                let text = join_lines(&command.text);
                let Some(parsed) = lab_command(command) else {
                    head.words = text.split_whitespace().map(literal).collect();
                    return Command::Simple(head);
                };
                let mut verb = released_verb(parsed);
                if let Verb::WaitUntil { at, .. } = &mut verb {
                    *at = at.shifted(span.start);
                }
                return Command::Verb(VerbCommand { verb, text, span });
            }
            Kind::Arithmetic | Kind::Conditional(_) => {
                head.words.insert(0, literal(if matches!(command.kind, Kind::Arithmetic) { "let" } else { "[[" }));
                return Command::Simple(head);
            }
            Kind::Group(list) | Kind::Subshell(list) => CompoundKind::Group(self.list(list)),
            Kind::If { arms, otherwise } => CompoundKind::If {
                arms: arms.iter().map(|(test, body)| (self.list(test), self.list(body))).collect(),
                otherwise: otherwise.as_ref().map(|list| self.list(list)),
            },
            Kind::Case(arms) => CompoundKind::If {
                arms: arms.iter().map(|(_, body)| (Arc::default(), self.list(body))).collect(),
                otherwise: None,
            },
            Kind::Loop { until, test, body, .. } => {
                CompoundKind::Loop { until: *until, test: self.list(test), body: self.list(body) }
            }
            Kind::For { name, body } => CompoundKind::For { name: name.clone(), body: self.list(body) },
            Kind::Function { name, body } => {
                head.words.push(literal(name));
                let first = Pipeline { commands: vec![self.command(body)], not: false, timed: false, span };
                CompoundKind::Group(Arc::new(List { items: vec![AndOr { first, rest: Vec::new(), span }], span }))
            }
        };
        Command::Compound(Arc::new(Compound { kind, head }))
    }

    fn redirect(&self, redirect: &full::Redirect) -> Option<Redirect> {
        let word = self.word(&redirect.target);
        let kind = match (redirect.mode, redirect.fd, redirect.target.literal()) {
            (Mode::Read, ..) => RedirectKind::In(word),
            (Mode::Here, ..) => RedirectKind::Here(word),
            (Mode::Duplicate, 2, Some("1")) => RedirectKind::ErrToOut,
            (Mode::Duplicate, 1, Some("2")) => RedirectKind::OutToErr,
            (Mode::Duplicate, _, Some(target)) if target == "-" || target.parse::<u8>().is_ok() => return None,
            (Mode::Duplicate | Mode::Write { both: true, .. }, ..) => RedirectKind::Both(word),
            (Mode::Write { append: false, .. }, 1, _) => RedirectKind::Out(word),
            (Mode::Write { append: true, .. }, 1, _) => RedirectKind::Append(word),
            (Mode::Write { append: false, .. }, ..) => RedirectKind::Err(word),
            (Mode::Write { append: true, .. }, ..) => RedirectKind::ErrAppend(word),
        };
        Some(Redirect { kind, span: redirect.span })
    }

    fn word(&self, word: &full::Word) -> Word {
        let mut pieces = Vec::new();
        for full::Piece { kind, quoted, span } in &word.pieces {
            let (kind, operands): (_, Vec<&full::Word>) = match kind {
                full::PieceKind::Text(text) => (PieceKind::Text(text.clone()), Vec::new()),
                full::PieceKind::Parameter(name, None) if name == "?" => (PieceKind::Status, Vec::new()),
                full::PieceKind::Parameter(name, None) => (PieceKind::Variable(name.clone()), Vec::new()),
                full::PieceKind::Parameter(_, Some(modifier)) => {
                    (PieceKind::Variable(self.0[span.start + 2..span.end - 1].to_owned()), modifier.words().collect())
                }
                full::PieceKind::Substitution(list) => (PieceKind::Substitution(self.list(list)), Vec::new()),
                full::PieceKind::Arithmetic(sum) => {
                    (PieceKind::Sum(self.0[sum.span.start..sum.span.end].to_owned()), vec![&**sum])
                }
            };
            pieces.push(Piece { kind, quoted: *quoted, span: *span });
            let nested = operands.iter().flat_map(|operand| self.word(operand).pieces);
            pieces.extend(nested.filter(|piece| matches!(piece.kind, PieceKind::Substitution(_))));
        }
        Word { pieces, span: word.span }
    }
}
