//! Code that exists only for programs and stored files from earlier releases.
//!
//! Other modules refer to this one only to re-export a released path, or to convert a released type at a public entry
//! point. The promises that it keeps are listed in docs/compatibility.md.

pub(crate) mod shell;
