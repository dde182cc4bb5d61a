//! Terminal UI benchmarks: rendering a large cluster, and time travel.
//!
//! One-off measurements follow them: the slowest frame under random input, the binary's time to first frame, and its
//! CPU usage while paused. `cargo bench --bench screens -- figures` runs only those.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a bench measures real time")]

#[path = "../tests/it/support/random_input.rs"]
mod random_input;

use divan::Bencher;
use portable_pty::{CommandBuilder, PtySize, native_pty_system};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::cell::RefCell;
use std::io::{Read, Write};
use std::time::{Duration as RealDuration, Instant};
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::Lab;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::Action;

fn main() {
    divan::main();
    let args: Vec<String> = std::env::args().skip(1).collect();
    let filters: Vec<&String> = args.iter().filter(|word| !word.starts_with("--")).collect();
    if filters.is_empty() || filters.iter().any(|word| *word == "figures") {
        slowest_frame();
        measure_binary();
    }
}

/// Prints the slowest and mean frame time over 100,000 random key presses in a small swarm.
fn slowest_frame() {
    const KEYS: usize = 100_000;
    let mut config = WorldConfig::swarm(0, 3, 3);
    config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    let (mut fuzzer, mut slowest, mut total) =
        (random_input::RandomInput::new(7), RealDuration::ZERO, RealDuration::ZERO);
    let area = Rect { x: 0, y: 0, width: 120, height: 40 };
    lab.resize(area.width, area.height);
    for _ in 0..KEYS {
        fuzzer.send_to(&mut lab);
        let start = Instant::now();
        lab.show(&mut Buffer::empty(area));
        slowest = slowest.max(start.elapsed());
        total += start.elapsed();
    }
    let mean = total / u32::try_from(KEYS).expect("it is small");
    println!("{KEYS} random keys: the slowest frame took {slowest:.1?}, the mean one {mean:.1?}");
}

/// Runs the binary in a pseudo-terminal, and prints its time to first frame and its CPU usage while paused.
fn measure_binary() {
    let size = PtySize { rows: 40, cols: 120, pixel_width: 0, pixel_height: 0 };
    let pair = native_pty_system().openpty(size).expect("there is a terminal");
    let mut command = CommandBuilder::new(env!("CARGO_BIN_EXE_swarmlab"));
    command.cwd(env!("CARGO_MANIFEST_DIR"));
    command.env("TERM", "xterm");
    command.env("LC_ALL", "C.UTF-8");
    let (mut reader, mut writer) =
        (pair.master.try_clone_reader().expect("it has a screen"), pair.master.take_writer().expect("it has keys"));
    let start = Instant::now();
    let mut child = pair.slave.spawn_command(command).expect("the program starts");
    let (mut seen, mut buffer) = (Vec::new(), [0; 65_536]);
    let mut read_until = |needle: &[u8]| {
        while !seen.windows(needle.len()).any(|bytes| bytes == needle) {
            let count = reader.read(&mut buffer).expect("the program draws");
            seen.extend_from_slice(&buffer[..count]);
        }
        seen.clear();
    };
    read_until(b"swarmlab");
    println!("from the start of the program to its first frame: {:.1?}", start.elapsed());
    let start = Instant::now();
    writer.write_all(b"\r").expect("the terminal is there");
    read_until(b"Cluster");
    println!("from Enter to the first frame of a new swarm: {:.1?}", start.elapsed());
    writer.write_all(b"\x1b").expect("the terminal is there");
    std::thread::sleep(RealDuration::from_millis(300));
    writer.write_all(b" ").expect("the terminal is there");
    read_until(b"PAUSED");
    // Drain the output, or the program would block on writing to the terminal.
    std::thread::spawn(move || while reader.read(&mut buffer).is_ok_and(|count| count > 0) {});
    if let Some(before) = child.process_id().and_then(cpu_ticks) {
        const SECONDS: u64 = 5;
        std::thread::sleep(RealDuration::from_secs(SECONDS));
        let after = child.process_id().and_then(cpu_ticks).expect("it still runs");
        // A tick is a hundredth of a second.
        println!("paused, it takes {:.1} % of a processor", (after - before) as f64 / SECONDS as f64);
    }
    let _ = child.kill();
}

/// Returns the CPU time of a process in clock ticks, or `None` without a Linux-style `/proc`.
fn cpu_ticks(process: u32) -> Option<u64> {
    let text = std::fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    let fields: Vec<&str> = text.rsplit_once(')')?.1.split_whitespace().collect();
    Some(fields.get(11)?.parse::<u64>().ok()? + fields.get(12)?.parse::<u64>().ok()?)
}

/// Runs a swarm of the given size for `minutes`, kills a worker, and runs for `minutes` again.
fn timeline(nodes: usize, tasks: usize, minutes: i64) -> Timeline {
    let mut config = WorldConfig::swarm(1, 3, nodes - 3);
    config.catalogue = built_in_images();
    let mut timeline = Timeline::new(Session::new(&config));
    let terminal = timeline.open(timeline.session().world().hosts()[0].id, None);
    let line = format!(
        "docker service create -d --name web --replicas {tasks} nginx; wait {minutes}m; kill w1; wait {minutes}m"
    );
    timeline.enter(terminal, &line).expect("it is a line");
    timeline.run(Time::ZERO + Duration::from_minutes(2 * minutes));
    timeline
}

/// Nodes, tasks, columns, rows and view index.
const FRAMES: [(usize, usize, u16, u16, usize); 5] = [
    (100, 1_000, 120, 40, 0),
    (100, 1_000, 120, 40, 1),
    (100, 1_000, 120, 40, 2),
    (100, 1_000, 120, 40, 3),
    (1_000, 20_000, 200, 60, 0),
];

/// Renders one frame. Target: under 2 ms with 1,000 tasks, under 8 ms with 20,000.
#[divan::bench(args = FRAMES)]
fn frame(bencher: Bencher, (nodes, tasks, width, height, view): (usize, usize, u16, u16, usize)) {
    let mut lab = Lab::new(timeline(nodes, tasks, 1), Config::default(), Vec::new());
    lab.act(Action::View(view));
    lab.resize(width, height);
    let area = Rect { x: 0, y: 0, width, height };
    bencher.with_inputs(|| Buffer::empty(area)).bench_refs(|buffer| lab.draw(buffer));
}

/// Creates a sandbox and renders its first frame. Target: under 100 ms.
#[divan::bench]
fn first_frame(bencher: Bencher) {
    let area = Rect { x: 0, y: 0, width: 120, height: 40 };
    bencher.bench(|| {
        let mut config = WorldConfig::swarm(0, 3, 3);
        config.catalogue = built_in_images();
        let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
        lab.resize(area.width, area.height);
        let mut buffer = Buffer::empty(area);
        lab.show(&mut buffer);
        buffer
    });
}

#[divan::bench]
fn snapshot_after_a_change(bencher: Bencher) {
    let timeline = timeline(100, 1_000, 1);
    bencher.bench(|| swarmlab::internals::tui::snapshot::ClusterSnapshot::of(timeline.session()));
}

/// Assesses 100 nodes with 1,000 tasks, as a banner does after each change. Target: under 2 ms.
#[divan::bench(args = ["true", "docker service update -d --force --update-parallelism 0 web; wait 1s"])]
fn assessment(bencher: Bencher, line: &str) {
    let mut timeline = timeline(100, 1_000, 1);
    let terminal = timeline.open(timeline.session().world().hosts()[0].id, None);
    timeline.enter(terminal, line).expect("it is a line");
    timeline.run(timeline.session().world().now() + Duration::from_secs(2));
    // Like a banner, a session without a trace runs no trials.
    let mut session = timeline.session().clone();
    session.keep_trace(false);
    bencher.bench(|| session.diagnose(""));
}

/// Steps back one event in a ten-minute run of 100 nodes. Target: under 5 ms.
#[divan::bench]
fn one_event_back(bencher: Bencher) {
    let mut timeline = timeline(100, 1_000, 5);
    timeline.seek(Time::ZERO + Duration::from_minutes(7)).expect("it was there");
    timeline.step_back().expect("it was there");
    let timeline = RefCell::new(timeline);
    bencher.bench_local(|| timeline.borrow_mut().step_back());
}

/// Seeks within a ten-minute run of 100 nodes. Target: under 50 ms.
#[divan::bench(sample_count = 50)]
fn seek_anywhere(bencher: Bencher) {
    let (timeline, second) = (RefCell::new(timeline(100, 1_000, 5)), RefCell::new(0));
    bencher.bench_local(|| {
        let to = (*second.borrow() + 217) % 600;
        *second.borrow_mut() = to;
        timeline.borrow_mut().seek(Time::ZERO + Duration::from_secs(to))
    });
}
