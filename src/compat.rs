//! Backward compatibility with programs and stored files from earlier releases.
//!
//! Other modules refer to this one only to re-export a released path, or to convert a released type at a public entry
//! point. docs/compatibility.md lists the compatibility guarantees.

#![allow(deprecated)]

pub(crate) mod aliases;
pub(crate) mod batch;
pub(crate) mod client;
pub(crate) mod english;
pub(crate) mod menu;
pub(crate) mod phrases;
mod renamed;
pub(crate) mod shell;
mod uncalled;
pub(crate) mod wording;
pub(crate) mod world;
