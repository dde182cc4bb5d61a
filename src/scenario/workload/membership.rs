//! The names of the workloads, and the workload that a service belongs to.

use super::{Source, Workload};
use crate::engine::Seed;
use crate::scenario::read::Table;
use std::collections::BTreeMap;

/// The `name` of a `[[workload]]`, or else its trace file.
pub(super) fn name(table: &Table) -> String {
    let name = table.text("name").or_else(|| table.text("trace"));
    name.map(|name| name.text.to_string()).unwrap_or_default()
}

impl Workload {
    /// In the order of the file. Two can be equal.
    pub(in crate::scenario) fn names(&self) -> &[String] {
        &self.names
    }

    /// The position of the workload that creates each service, by the service's name.
    pub(in crate::scenario) fn membership(&self, seed: Seed) -> BTreeMap<String, usize> {
        let mut members = BTreeMap::new();
        for (index, section) in self.sections.iter().enumerate() {
            match &section.source {
                Source::Generated(generator) => {
                    members.extend(generator.draw(seed, section.window).map(|arrival| (arrival.name, index)));
                }
                Source::Trace(arrivals, _) => members.extend(arrivals.iter().map(|it| (it.name.clone(), index))),
            }
        }
        members
    }
}
