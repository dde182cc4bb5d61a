//! The trait for typed keys of the store's tables.

/// A typed row index.
pub trait Key: Copy + Eq + Ord {
    /// Converts the key to a row index.
    fn index(self) -> usize;
    /// Converts a row index to a key.
    fn from_index(index: usize) -> Self;
}
