//! Tests of `why`. They assert on the facts of an explanation; snapshots cover wording and layout.

mod addresses;
mod assessment;
mod chains;
mod focus;
mod harness;
mod images;
mod inventory;
mod jobs;
mod locales;
mod managers;
mod nodes;
mod outcomes;
mod partitions;
mod pattern;
mod placement;
mod repairs;
mod requests;
mod rules;
mod services;
mod soundness;
mod stories;
mod subjects;
mod sufficiency;
mod tasks;
mod updates;
mod verdicts;
