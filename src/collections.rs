//! Ordered collections and sorting that compile to little code, and a cache built on them.
//!
//! The standard B-tree and sort are instantiated anew for every element type and every comparison, and the crate has
//! hundreds of those. These replacements behave the same and are for internal use: public items keep the standard types.
//! Crates with the same aim keep one flat vector, which makes filling a map of 100,000 tasks quadratic.

mod map;
mod memo;
mod set;
mod sort;
#[cfg(test)]
mod tests;

pub(crate) use map::SortedMap;
pub(crate) use memo::{LONGEST_TEXT, Memo};
pub(crate) use set::SortedSet;
pub(crate) use sort::Sort;
