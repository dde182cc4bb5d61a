//! Benchmarks of the simulation engine: `cargo bench --bench engine`. Performance is measured here, never by timed
//! assertions in tests.

use divan::Bencher;
use divan::counter::ItemsCount;
use swarmlab::internals::engine::{
    Checkpoints, Duration, EventId, Fingerprint, Kernel, Limits, Origin, QueueKind, Replay, Seed, Time, Trace,
};
use swarmlab::internals::net::{HostId, LinkSpec, Net};

fn main() {
    divan::main();
}

/// A 16-byte event, the size of a small model event.
#[derive(Clone, Copy, Hash)]
struct Event {
    kind: u32,
    owner: u32,
    value: u64,
}

/// A fast random number generator, so that the benchmarks measure the kernel rather than the generator.
#[derive(Clone)]
struct SplitMix64(u64);

impl SplitMix64 {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let n = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let n = (n ^ (n >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        n ^ (n >> 31)
    }

    /// A delay distributed uniformly up to about two seconds.
    fn uniform_delay(&mut self) -> Duration {
        Duration::from_nanos((self.next() >> 33) as i64)
    }

    /// A delay typical of a swarm: 80 % network hops of 0.3 to 1.3 ms, 15 % one second, 5 % five seconds.
    fn swarm_delay(&mut self) -> Duration {
        let n = self.next();
        match n % 100 {
            0..80 => Duration::from_nanos(300_000 + ((n >> 44) as i64)),
            80..95 => Duration::from_secs(1),
            _ => Duration::from_secs(5),
        }
    }
}

fn filled_kernel(
    kind: QueueKind,
    pending: usize,
    delay: fn(&mut SplitMix64) -> Duration,
) -> (Kernel<Event>, SplitMix64) {
    let (mut kernel, mut rng) = (Kernel::new(Time::ZERO, kind, Limits::default()), SplitMix64(1));
    for i in 0..pending {
        kernel.schedule_in(delay(&mut rng), Event { kind: 1, owner: i as u32, value: i as u64 });
    }
    // Warm up until the queue reaches its steady state.
    hold(&mut kernel, &mut rng, delay, 2 * pending);
    (kernel, rng)
}

fn hold(kernel: &mut Kernel<Event>, rng: &mut SplitMix64, delay: fn(&mut SplitMix64) -> Duration, events: usize) {
    for _ in 0..events {
        let scheduled = kernel.pop().expect("the number of pending events is constant");
        kernel.schedule_in(delay(rng), scheduled.event);
    }
}

const BATCH: usize = 100_000;

fn bench_hold(bencher: Bencher, kind: QueueKind, pending: usize, delay: fn(&mut SplitMix64) -> Duration) {
    let (mut kernel, mut rng) = filled_kernel(kind, pending, delay);
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| hold(&mut kernel, &mut rng, delay, BATCH));
}

const PENDING: [usize; 4] = [1_000, 2_500, 100_000, 1_000_000];

#[divan::bench(args = PENDING)]
fn hold_even_heap(bencher: Bencher, pending: usize) {
    bench_hold(bencher, QueueKind::Heap, pending, SplitMix64::uniform_delay);
}

#[divan::bench(args = PENDING)]
fn hold_even_wheel(bencher: Bencher, pending: usize) {
    bench_hold(bencher, QueueKind::Wheel, pending, SplitMix64::uniform_delay);
}

#[divan::bench(args = PENDING)]
fn hold_swarm_heap(bencher: Bencher, pending: usize) {
    bench_hold(bencher, QueueKind::Heap, pending, SplitMix64::swarm_delay);
}

#[divan::bench(args = PENDING)]
fn hold_swarm_wheel(bencher: Bencher, pending: usize) {
    bench_hold(bencher, QueueKind::Wheel, pending, SplitMix64::swarm_delay);
}

/// Checks the stop conditions before each event, as a session does.
#[divan::bench(args = [QueueKind::Heap, QueueKind::Wheel])]
fn hold_swarm_2500_looking_ahead(bencher: Bencher, kind: QueueKind) {
    let (mut kernel, mut rng) = filled_kernel(kind, 2_500, SplitMix64::swarm_delay);
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| {
        for _ in 0..BATCH {
            assert!(kernel.next_time().is_some_and(|at| at < Time::MAX) && kernel.limit_reached().is_none());
            hold(&mut kernel, &mut rng, SplitMix64::swarm_delay, 1);
        }
    });
}

#[divan::bench(args = [QueueKind::Heap, QueueKind::Wheel])]
fn clone_kernel_with_2500_pending(bencher: Bencher, kind: QueueKind) {
    let (kernel, _) = filled_kernel(kind, 2_500, SplitMix64::swarm_delay);
    bencher.bench_local(|| kernel.clone());
}

#[divan::bench]
fn trace_push(bencher: Bencher) {
    let mut trace = Trace::new(65_536, |event: &Event| event.kind == 0);
    let mut id = 0;
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| {
        for _ in 0..BATCH {
            id += 1;
            let origin = Origin { event: EventId(id), cause: EventId(id - 1), landmark: EventId::ROOT, at: Time::ZERO };
            trace.push(origin, Event { kind: (id % 50) as u32, owner: 7, value: id });
        }
    });
}

#[divan::bench]
fn clone_trace(bencher: Bencher) {
    let mut trace = Trace::new(65_536, |event: &Event| event.kind == 0);
    for id in 1..1_000_000 {
        let origin = Origin { event: EventId(id), cause: EventId(id - 1), landmark: EventId::ROOT, at: Time::ZERO };
        trace.push(origin, Event { kind: (id % 50) as u32, owner: 7, value: id });
    }
    bencher.bench_local(|| trace.clone());
}

#[divan::bench]
fn stream_draw(bencher: Bencher) {
    let mut stream = Seed(1).stream("bench", &1u16);
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| (0..BATCH).fold(0, |sum, _| sum ^ stream.next_u64()));
}

#[divan::bench]
fn key_draw(bencher: Bencher) {
    let key = Seed(1).key("bench", &1u16);
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| (0..BATCH as u64).fold(0, |sum, i| sum ^ key.at(sum ^ i)));
}

#[divan::bench]
fn key_of_a_link(bencher: Bencher) {
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| {
        (0..BATCH).fold(0, |sum, i| sum ^ Seed(1).key("link", &(HostId(i as u16), HostId(sum as u16))).at(0))
    });
}

#[divan::bench]
fn fingerprint_fold(bencher: Bencher) {
    let mut fingerprint = Fingerprint::new();
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| {
        (0..BATCH as u64).for_each(|i| fingerprint.fold(i));
        fingerprint
    });
}

/// A network of 105 hosts with traffic between all pairs.
fn warmed_up_network() -> Net {
    let spec =
        LinkSpec { latency: Duration::from_millis(1), jitter: Duration::from_micros(200), ..LinkSpec::default() };
    let mut net = Net::new(Seed(1), 105, spec);
    send(&mut net, &mut SplitMix64(2), 200_000);
    net
}

fn send(net: &mut Net, rng: &mut SplitMix64, packets: usize) {
    for _ in 0..packets {
        let n = rng.next();
        let (a, b) = (HostId((n % 105) as u16), HostId((n >> 32) as u16 % 105));
        divan::black_box(net.segment(Time::ZERO, a, b, 2377));
    }
}

#[divan::bench]
fn net_send(bencher: Bencher) {
    let (mut net, mut rng) = (warmed_up_network(), SplitMix64(3));
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| send(&mut net, &mut rng, BATCH));
}

#[divan::bench]
fn net_send_during_a_partition(bencher: Bencher) {
    let (mut net, mut rng) = (warmed_up_network(), SplitMix64(3));
    net.partition(&[(0..10).map(HostId).collect(), (10..20).map(HostId).collect()]);
    bencher.counter(ItemsCount::new(BATCH)).bench_local(|| send(&mut net, &mut rng, BATCH));
}

#[divan::bench]
fn clone_net(bencher: Bencher) {
    let net = warmed_up_network();
    bencher.bench_local(|| net.clone());
}

/// A minimal model with 2,500 pending events, for measuring the cost of stepping back from a checkpoint.
#[derive(Clone)]
struct ToyModel(Kernel<Event>, SplitMix64);

impl Replay for ToyModel {
    fn step(&mut self) -> bool {
        hold(&mut self.0, &mut self.1, SplitMix64::swarm_delay, 1);
        true
    }
    fn number(&self) -> u64 {
        self.0.handled()
    }
    fn now(&self) -> Time {
        self.0.now()
    }
    fn weight(&self) -> usize {
        self.0.weight()
    }
}

#[divan::bench]
fn step_back(bencher: Bencher) {
    let (kernel, rng) = filled_kernel(QueueKind::default(), 2_500, SplitMix64::swarm_delay);
    let (mut world, mut checkpoints) = (ToyModel(kernel, rng), Checkpoints::new(64 << 20, 4_096));
    for _ in 0..1_000_000 {
        checkpoints.offer(&world);
        world.step();
    }
    bencher.bench_local(|| checkpoints.seek(world.number() - 1));
}
