//! A set of short byte strings of one length, which is asked about every position of a text.

/// Bits of the filter for each key. One in this many questions about other keys needs a search.
const FILTER_BITS: usize = 32;

/// `N` is at most 8. A key takes about 12 bytes, whereas an automaton takes hundreds for each byte of its patterns.
#[derive(Default)]
pub(super) struct KeySet<const N: usize> {
    /// Sorted.
    keys: Vec<u64>,
    /// A Bloom filter with one hash function.
    filter: Vec<u64>,
}

fn number<const N: usize>(key: &[u8; N]) -> u64 {
    let mut bytes = [0; 8];
    bytes[..N].copy_from_slice(key);
    u64::from_le_bytes(bytes)
}

/// The word and the bit of a filter with this many words.
fn place(key: u64, words: usize) -> (usize, u64) {
    let hash = (key ^ (key >> 29)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    ((((hash >> 32) * words as u64) >> 32) as usize, 1 << ((hash >> 26) % 64))
}

impl<const N: usize> KeySet<N> {
    pub fn contains(&self, key: &[u8; N]) -> bool {
        let key = number(key);
        let (word, bit) = place(key, self.filter.len());
        self.filter.get(word).is_some_and(|word| word & bit != 0) && self.keys.binary_search(&key).is_ok()
    }

    /// The filter keeps their bits, which only costs a search.
    pub fn remove(&mut self, removed: &Self) {
        self.keys.retain(|key| removed.keys.binary_search(key).is_err());
    }
}

impl<'a, const N: usize> FromIterator<&'a [u8; N]> for KeySet<N> {
    fn from_iter<I: IntoIterator<Item = &'a [u8; N]>>(keys: I) -> Self {
        let mut keys = Vec::from_iter(keys.into_iter().map(number));
        keys.sort_unstable();
        keys.dedup();
        let mut filter = vec![0; (keys.len() * FILTER_BITS).div_ceil(64)];
        for key in &keys {
            let (word, bit) = place(*key, filter.len());
            filter[word] |= bit;
        }
        Self { keys, filter }
    }
}
