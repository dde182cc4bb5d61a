//! The trials on copies of the lab, which decide the command that an answer suggests and what it promises ("Tried on a
//! copy"). A repair that does not work, does harm or takes too long to find is corrected here.
//!
//! `repair` is the entry point. It lets `search` combine the commands of `candidate`, which `trial` runs and `harm` judges.

mod candidate;
mod checking;
pub(super) mod forecast;
mod harm;
pub(super) mod plan;
mod reading;
pub(super) mod repair;
mod roster;
mod search;
mod trial;
