//! Resumable loops. A rerun of a command body skips finished iterations, so a command with n arguments takes time
//! linear in n.

use super::{Context, Finish, OnInterrupt, Stop};
use crate::swarm::api::Request;
use std::any::Any;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// The result of an iteration. The bounds preserve the auto traits of [`crate::docker::Client`].
pub trait Saved: Any + Debug + Send + Sync + RefUnwindSafe {}

impl<T: Any + Debug + Send + Sync + RefUnwindSafe> Saved for T {}

/// A loop's finished iterations, and the state of the [`Context`] after the last of them.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    /// A `Vec` with one result per iteration.
    results: Arc<dyn Saved>,
    next: usize,
    now: i64,
    outputs: usize,
    interrupt: Option<OnInterrupt>,
}

impl Context<'_> {
    /// Runs `body` for each item and returns the results. `body` also gets the results so far.
    ///
    /// A rerun skips the finished iterations, so `body` may affect only the context and its result. It must not follow a
    /// stream, because the client drops the earlier parts of a stream from the history.
    pub fn map<I, T: Saved + Clone>(
        &mut self,
        items: &[I],
        mut body: impl FnMut(&mut Context, &I, &[T]) -> Result<T, Stop>,
    ) -> Result<Arc<Vec<T>>, Stop> {
        // Hide the other checkpoints from nested loops, which restart with the outer iteration.
        let (mut later, earlier) = (std::mem::take(&mut self.resumable), std::mem::take(&mut self.checkpoints));
        let mut results: Arc<Vec<T>> = Arc::default();
        if let Some(checkpoint) = later.pop_front() {
            let saved: Arc<dyn Any + Send + Sync> = checkpoint.results;
            results = saved.downcast().expect("every run of a body reaches the same loops");
            (self.next, self.now, self.interrupt) = (checkpoint.next, checkpoint.now, checkpoint.interrupt);
            self.skipped_outputs = checkpoint.outputs;
            self.output.clear();
        }
        let (checkpoint, outcome) = loop {
            let (next, now, interrupt) = (self.next, self.now, self.interrupt.clone());
            let outputs = self.skipped_outputs + self.output.len();
            let outcome = match items.get(results.len()).map(|item| body(self, item, &results)) {
                Some(Ok(result)) => {
                    Arc::make_mut(&mut results).push(result);
                    continue;
                }
                Some(Err(stop)) => Err(stop),
                None => Ok(results.clone()),
            };
            break (Checkpoint { results, next, now, outputs, interrupt }, outcome);
        };
        (self.resumable, self.checkpoints) = (later, earlier);
        self.checkpoints.push_back(checkpoint);
        outcome
    }

    /// Runs `body` until it has finished once. Later runs of the command reuse its result, as for [`Self::map`].
    pub fn once<T: Saved>(&mut self, mut body: impl FnMut(&mut Context) -> Result<T, Stop>) -> Result<Arc<T>, Stop> {
        let results = self.map(&[()], |context, (), _| body(context).map(Arc::new))?;
        Ok(results[0].clone())
    }

    /// Like [`Self::map`] over the arguments, with the values and the error messages separated.
    pub fn each_argument<T: Saved + Clone>(
        &mut self,
        mut body: impl FnMut(&mut Context, &str) -> Result<Result<T, String>, Stop>,
    ) -> Result<(Vec<T>, Vec<String>), Stop> {
        let results = self.map(self.arguments(), |context, argument, _| body(context, argument))?;
        let errors = results.iter().filter_map(|result| result.as_ref().err().cloned()).collect();
        Ok((results.iter().flatten().cloned().collect(), errors))
    }

    /// Sends a request for each argument, and prints the arguments whose request succeeds.
    pub fn send_each(&mut self, request: impl Fn(String) -> Request) -> Result<Finish, Stop> {
        let (_, errors) = self.each_argument(|context, name| {
            let result = context.order(&request(name.to_owned()))?;
            Ok(result.map(|()| context.out(format!("{name}\n"))).map_err(|error| error.text))
        })?;
        Finish::with(errors)
    }
}

#[cfg(test)]
mod tests {
    use super::super::{CommandInput, RecordedInput};
    use super::*;
    use crate::docker::invocation::{Resolved, resolve};
    use crate::docker::testing::{NOW, cluster, serve, words};
    use crate::docker::{Action, Client, Environment};
    use crate::swarm::api::Response;

    #[test]
    fn a_rerun_repeats_only_the_unfinished_iteration() {
        let Resolved::Run(invocation) = resolve(&words("info")) else { panic!("`info` is a command") };
        let (environment, items) = (Environment::default(), Vec::from_iter(0..100));
        let (mut history, mut checkpoints, mut iterations) = (Vec::new(), Default::default(), 0);
        let results = loop {
            let mut context = Context::new(&environment, &invocation, &history, 0, checkpoints);
            let results = context.map(&items, |context, item, earlier: &[i64]| {
                iterations += 1;
                context.map(&[(), ()], |context, _, _| Ok(context.order(&Request::Info)?.is_ok()))?;
                assert_eq!(earlier.len(), *item);
                Ok(context.now())
            });
            checkpoints = context.checkpoints;
            match results {
                Ok(results) => break results,
                Err(_) => history.push(RecordedInput {
                    at: history.len() as i64,
                    input: CommandInput::Answer(Ok(Response::Created(String::new()))),
                }),
            }
        };
        assert_eq!(*results, Vec::from_iter((1..200).step_by(2)));
        assert_eq!(iterations, 300, "each iteration starts once, and once more after each of its two responses");
    }

    #[test]
    fn a_clone_in_the_middle_of_a_loop_prints_the_same() {
        let step = |client: &mut Client, effects: &[Action]| match effects.last() {
            Some(Action::Call { request, call }) => serve(client, *request, call, NOW, cluster),
            _ => effects.to_vec(),
        };
        let line = "node inspect --format {{.Description.Hostname}} node1 missing node2 node3";
        let (mut client, mut effects) = Client::spawn(&words(line), None, Environment::default(), NOW);
        while !client.is_done() {
            let cloned = step(&mut client.clone(), &effects);
            effects = step(&mut client, &effects);
            assert_eq!(format!("{cloned:?}"), format!("{effects:?}"));
        }
        assert!(matches!(&effects[0], Action::Stdout(text) if text == "node1\nnode2\nnode3\n"), "{effects:?}");
    }
}
