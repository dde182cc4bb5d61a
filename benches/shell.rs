//! Shell command latency: `cargo bench --bench shell`.
//!
//! Measures from Enter to output: parsing, running the client, its round trips to the simulated daemon, and formatting
//! the table. The budget is 5 ms of real time on a cluster of 100 nodes and 1,000 tasks, so that an interactive user
//! notices no delay.

use divan::Bencher;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::world::WorldConfig;

fn main() {
    divan::main();
}

/// Returns a session and its terminal: 3 managers and 97 workers, one minute after creating ten services with 1,000
/// tasks in total.
fn cluster() -> (Session, TerminalId) {
    let mut config = WorldConfig::swarm(1, 3, 97);
    config.catalogue = built_in_images();
    let mut session = Session::new(&config);
    let terminal = session.open(session.world().hosts()[0].id, None);
    let create = |number| format!("docker service create --detach --name s{number} --replicas 100 nginx\n");
    session.type_lines(terminal, &(0..10).map(create).collect::<String>()).expect("they are of the shell's grammar");
    session.run(Time::ZERO + Duration::from_secs(60), |_| true);
    let _ = session.take_output(terminal);
    let output = enter(&mut session, terminal, "docker service ls");
    assert_eq!(output.matches("100/100").count(), 10, "{output}");
    (session, terminal)
}

/// Runs a command line until the prompt returns, and returns its output.
fn enter(session: &mut Session, terminal: TerminalId, line: &str) -> String {
    session.type_lines(terminal, line).expect("it is of the shell's grammar");
    let until = session.world().now() + Duration::from_minutes(1);
    assert_eq!(session.run_terminal(terminal, until), Stop::Idle);
    session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
}

/// Runs one command line on the cluster. The latency budget applies to `docker service ls`.
#[divan::bench(args = ["docker service ls", "docker node ls", "docker service ps s0"], sample_count = 100, sample_size = 1)]
fn from_enter_to_output(bencher: Bencher<'_, '_>, line: &str) {
    let (session, terminal) = cluster();
    bencher.with_inputs(|| session.clone()).bench_local_refs(|session| enter(session, terminal, line));
}
