//! Runs one job per seed on a pool of threads, with a progress bar and Ctrl-C handling.
//!
//! Results are delivered in the order of the seeds, so nothing downstream depends on the number of threads.

mod progress;

pub use progress::Progress;
use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge, ParallelIterator};
use signal_hook::{consts::SIGINT, flag};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once, mpsc};

/// The exit status after Ctrl-C.
pub const INTERRUPTED: u8 = 130;
/// Stack size of a worker, equal to the main thread's.
const STACK_BYTES: usize = 8 << 20;
/// More threads finish no sooner, and each holds a simulation in memory.
const MAX_THREADS_PER_CORE: usize = 4;

/// How the progress bar counts a result, or that no more results are wanted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Next {
    Passed,
    Failed,
    Stop,
}

pub struct Workers {
    threads: usize,
    quiet: bool,
    counts_runs: bool,
    interrupted: Arc<AtomicBool>,
}

impl Workers {
    /// From now on, the first Ctrl-C lets the running jobs finish and the second one ends the program.
    pub fn new(jobs: Option<NonZeroU16>, quiet: bool) -> Self {
        let interrupted = Arc::new(AtomicBool::new(false));
        // If registration fails, Ctrl-C keeps its default effect.
        let _ = flag::register_conditional_shutdown(SIGINT, i32::from(INTERRUPTED), Arc::clone(&interrupted));
        let _ = flag::register(SIGINT, Arc::clone(&interrupted));
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            threads: jobs.map_or(cores, |jobs| usize::from(jobs.get()).min(MAX_THREADS_PER_CORE * cores)),
            quiet,
            counts_runs: false,
            interrupted,
        }
    }

    /// Makes the progress bar count runs that neither pass nor fail, instead of seeds.
    pub fn counting_runs(self) -> Self {
        Self { counts_runs: true, ..self }
    }

    pub fn interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }

    /// Calls `work` for each seed, and passes its result or its panic message to `collect` on the calling thread.
    pub fn run<T: Send>(
        &self,
        label: &str,
        seeds: &[u64],
        work: &(dyn Fn(u64) -> T + Sync),
        collect: &mut dyn FnMut(u64, Result<T, String>) -> Next,
    ) -> Result<(), String> {
        let pool = ThreadPoolBuilder::new().num_threads(self.threads.min(seeds.len().max(1))).stack_size(STACK_BYTES);
        let pool = pool.build().map_err(|error| format!("cannot start a worker thread: {error}"))?;
        pool.in_place_scope(|scope| {
            let (sender, receiver) = mpsc::channel();
            // The bridge starts the seeds in order, so few results wait. Once the receiver is gone, no more start.
            let jobs = seeds.iter().enumerate().take_while(|_| !self.interrupted()).par_bridge();
            scope.spawn(move |_| {
                _ = jobs.try_for_each(|(index, &seed)| sender.send((index, catch_panic(|| work(seed)))));
            });
            let mut progress = Progress::new(label, seeds.len(), self.quiet, self.counts_runs);
            let (mut waiting, mut delivered) = (BTreeMap::new(), 0);
            for (index, result) in receiver {
                waiting.insert(index, result);
                while let Some(result) = waiting.remove(&delivered) {
                    match collect(seeds[delivered], result) {
                        Next::Stop => return Ok(()),
                        next => progress.advance(next == Next::Failed),
                    }
                    delivered += 1;
                }
            }
            Ok(())
        })
    }
}

thread_local! {
    /// `Some` while `catch_panic` runs on this thread.
    static PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Returns the message and location of a panic instead of printing them.
pub fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let default = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if PANIC.with_borrow(Option::is_none) {
                return default(info);
            }
            let payload = info.payload();
            let message = payload.downcast_ref::<&str>().copied();
            let message = message.or_else(|| payload.downcast_ref::<String>().map(String::as_str));
            let location = info.location().map_or_else(String::new, |at| format!(", at {}:{}", at.file(), at.line()));
            PANIC.set(Some(format!("{}{location}", message.unwrap_or("no panic message"))));
        }));
    });
    let outer = PANIC.replace(Some(String::new()));
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    let message = PANIC.replace(outer);
    result.map_err(|_| message.unwrap_or_default())
}

/// Runs `work` on a thread with a worker's stack.
pub fn with_large_stack<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work);
        thread.expect("the system can start a thread").join().unwrap_or_else(|payload| panic::resume_unwind(payload))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_arrive_in_order_and_a_panic_affects_only_its_seed() {
        let mut results = Vec::new();
        let work = |seed| assert!(seed != 2, "slot {seed} is empty");
        let mut collect = |seed, result| {
            results.push((seed, result));
            if seed == 3 { Next::Stop } else { Next::Passed }
        };
        Workers::new(NonZeroU16::new(3), true).run("", &[1, 2, 3, 4], &work, &mut collect).unwrap();
        let [(1, Ok(())), (2, Err(panic)), (3, Ok(()))] = &results[..] else { panic!("{results:?}") };
        assert!(panic.starts_with(&format!("slot 2 is empty, at {}:", file!())), "{panic}");
    }
}
