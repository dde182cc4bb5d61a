//! Keyed randomness: every draw is derived from a seed, a purpose and a stable owner.
//!
//! A [`Stream`] is a stateful generator (ChaCha8, 300 bytes). A [`Key`] is stateless and counter-based, which suits
//! objects that exist in thousands. Both produce only integers. They are meant for reproducibility, not for
//! cryptography.

use std::fmt;
use std::hash::{Hash, Hasher};

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};

use super::distribution::Distribution;
use super::fingerprint::Fingerprint;
use super::time::Duration;

/// The seed from which all randomness of a run is derived.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Seed(pub u64);

impl fmt::Display for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Seed {
    /// Derives the key for `purpose` and `owner`.
    ///
    /// `purpose` names the component that draws (`"link"`, `"raft election"`). `owner` must not depend on the run's
    /// history. Use a host's index and boot, the two ends of a link, or a service's name, slot and attempt; never a
    /// random id or a creation counter.
    pub fn key(self, purpose: &'static str, owner: &(impl Hash + ?Sized)) -> Key {
        let mut hasher = KeyHasher { a: Fingerprint::from_start(self.0), b: Fingerprint::from_start(!mix(self.0)) };
        hasher.write(purpose.as_bytes());
        owner.hash(&mut hasher);
        let (a, b) = (hasher.a.as_u64(), hasher.b.as_u64());
        Key([mix(a), mix(b), mix(a.wrapping_add(GOLDEN_RATIO)), mix(b.wrapping_add(GOLDEN_RATIO))])
    }

    /// Derives the stream for `purpose` and `owner`; see [`Seed::key`].
    pub fn stream(self, purpose: &'static str, owner: &(impl Hash + ?Sized)) -> Stream {
        self.key(purpose, owner).stream()
    }
}

/// Two independent 64-bit hashes, so that collisions are unlikely even among a million owners.
struct KeyHasher {
    a: Fingerprint,
    b: Fingerprint,
}

macro_rules! forward_writes {
    ($($write:ident: $int:ty),*) => {
        $(#[inline]
        fn $write(&mut self, n: $int) {
            self.a.$write(n);
            self.b.$write(n);
        })*
    };
}

impl Hasher for KeyHasher {
    fn finish(&self) -> u64 {
        self.a.finish()
    }

    fn write(&mut self, bytes: &[u8]) {
        self.a.write(bytes);
        self.b.write(bytes);
    }

    forward_writes!(write_u8: u8, write_u16: u16, write_u32: u32, write_u64: u64, write_u128: u128, write_usize: usize,
          write_i8: i8, write_i16: i16, write_i32: i32, write_i64: i64, write_i128: i128, write_isize: isize);
}

/// 2^64 divided by the golden ratio, the increment of SplitMix64.
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// SplitMix64's finalizer: a permutation in which every input bit affects every output bit.
#[inline]
const fn mix(n: u64) -> u64 {
    let n = (n ^ (n >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let n = (n ^ (n >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    n ^ (n >> 31)
}

/// A stateless, counter-based random generator: the same counter always gives the same value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Key([u64; 4]);

impl Key {
    /// The uniformly distributed 64-bit value at `counter`.
    #[inline]
    pub const fn at(&self, counter: u64) -> u64 {
        Self::lane(counter, self.0[0], self.0[1])
    }

    /// The 128-bit value at `counter`. Its low half equals [`Key::at`].
    #[inline]
    pub const fn at_u128(&self, counter: u64) -> u128 {
        (Self::lane(counter, self.0[2], self.0[3]) as u128) << 64 | self.at(counter) as u128
    }

    /// The value at `counter`, scaled to `0..n`. Returns 0 if `n` is 0.
    ///
    /// The bias is less than `n` in 2^64. A stateless draw cannot use rejection sampling as [`Stream::below`] does.
    #[inline]
    pub const fn below(&self, counter: u64, n: u64) -> u64 {
        ((self.at(counter) as u128 * n as u128) >> 64) as u64
    }

    /// A stream seeded with this key.
    pub fn stream(&self) -> Stream {
        let mut bytes = [0; 32];
        for (chunk, word) in bytes.as_chunks_mut().0.iter_mut().zip(self.0) {
            *chunk = word.to_le_bytes();
        }
        Stream(ChaCha8Rng::from_seed(bytes))
    }

    /// Two mixing rounds, each with one key word. With a single round, two keys would give shifted copies of the same
    /// sequence.
    #[inline]
    const fn lane(counter: u64, first: u64, second: u64) -> u64 {
        mix(mix(counter.wrapping_mul(GOLDEN_RATIO).wrapping_add(first)) ^ second)
    }
}

/// A stateful random number generator (ChaCha8, whose output is portable and stable).
#[derive(Clone, Debug)]
pub struct Stream(ChaCha8Rng);

impl Stream {
    /// The next 64 bits.
    #[inline]
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number below `n`, all equally likely (Lemire's method).
    ///
    /// # Panics
    /// If `n` is 0: there is no such number.
    #[inline]
    pub fn below(&mut self, n: u64) -> u64 {
        assert!(n > 0, "no number is below 0");
        let mut product = u128::from(self.next_u64()) * u128::from(n);
        if (product as u64) < n {
            // Reject the 2^64 mod n draws that would bias the result.
            let threshold = n.wrapping_neg() % n;
            while (product as u64) < threshold {
                product = u128::from(self.next_u64()) * u128::from(n);
            }
        }
        (product >> 64) as u64
    }

    /// A uniform duration in `lo..hi`. If the range is empty, returns `lo` without drawing.
    pub fn between(&mut self, lo: Duration, hi: Duration) -> Duration {
        if hi <= lo {
            return lo;
        }
        let width = hi.as_nanos().wrapping_sub(lo.as_nanos()) as u64;
        Duration::from_nanos(lo.as_nanos().wrapping_add(self.below(width) as i64))
    }

    /// Returns true with probability `num / den`, capped at 1. Always consumes a draw.
    ///
    /// # Panics
    /// If `den` is 0.
    pub fn chance(&mut self, num: u64, den: u64) -> bool {
        self.below(den) < num
    }

    /// Skips `count` calls of [`Self::next_u64`] in constant time.
    pub(crate) fn skip(&mut self, count: usize) {
        self.0.set_word_pos(self.0.get_word_pos() + 2 * count as u128);
    }

    /// Draws from a distribution.
    pub(crate) fn sample(&mut self, distribution: &Distribution) -> i64 {
        distribution.draw(&mut self.0)
    }

    /// Shuffles the items uniformly (Fisher-Yates).
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for i in (1..items.len()).rev() {
            items.swap(i, self.below(i as u64 + 1) as usize);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// These values must never change: a seed in a lesson or a bug report must keep reproducing the same run.
    #[test]
    fn golden() {
        let key = Seed(42).key("link", &(3u16, 5u16));
        let mut stream = key.stream();
        assert_eq!([key.at(0), key.at(1), stream.next_u64(), stream.next_u64()], GOLDEN);
        let mut by_name = Seed(0).stream("task", &("web", 1u32, 2u32));
        assert_eq!(by_name.next_u64(), GOLDEN_NAME);
    }
    const GOLDEN: [u64; 4] =
        [3_657_355_727_743_374_867, 18_124_893_805_386_276_767, 4_042_902_465_988_809_283, 17_983_127_128_840_020_289];
    const GOLDEN_NAME: u64 = 3_975_705_762_445_819_218;

    #[test]
    fn streams_are_independent() {
        let first = |extra: bool| {
            let (mut a, mut b) = (Seed(1).stream("raft", &1u16), Seed(1).stream("raft", &2u16));
            if extra {
                a.next_u64();
            }
            b.next_u64()
        };
        assert_eq!(first(false), first(true));
    }

    #[test]
    fn seed_purpose_and_owner_each_matter() {
        let mut all = vec![
            Seed(1).key("a", &1u8).at(0),
            Seed(2).key("a", &1u8).at(0),
            Seed(1).key("b", &1u8).at(0),
            Seed(1).key("a", &2u8).at(0),
            Seed(1).key("a", &1u8).at(1),
            Seed(1).key("a", "1").at(0),
            Seed(1).key("", "a1").at(0),
        ];
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), 7);
    }

    #[test]
    fn draws_are_uniform() {
        let (mut stream, key) = (Seed(7).stream("even", &()), Seed(7).key("even", &()));
        let (mut by_stream, mut by_key) = ([0u32; 10], [0u32; 10]);
        for i in 0..100_000 {
            by_stream[stream.below(10) as usize] += 1;
            by_key[key.below(i, 10) as usize] += 1;
        }
        // The standard deviation is 95: five of them.
        assert!(by_stream.iter().chain(&by_key).all(|n| n.abs_diff(10_000) < 475), "{by_stream:?} {by_key:?}");
        assert_eq!((0..100_000).filter(|_| stream.chance(1, 1)).count(), 100_000);
        assert!((0..100_000).filter(|_| stream.chance(1, 4)).count().abs_diff(25_000) < 685);
        assert!(!stream.chance(0, 5));
    }

    proptest! {
        #[test]
        fn ranges_hold(seed: u64, n in 1u64.., lo: i64, hi: i64) {
            let mut stream = Seed(seed).stream("range", &());
            prop_assert!(stream.below(n) < n);
            let (lo, hi) = (Duration::from_nanos(lo), Duration::from_nanos(hi));
            let d = stream.between(lo, hi);
            prop_assert!(d >= lo && (d < hi || hi <= lo));
        }

        #[test]
        fn shuffle_is_a_permutation(seed: u64, n in 0usize..50) {
            let mut items: Vec<usize> = (0..n).collect();
            Seed(seed).stream("shuffle", &()).shuffle(&mut items);
            items.sort_unstable();
            prop_assert_eq!(items, (0..n).collect::<Vec<_>>());
        }
    }
}
