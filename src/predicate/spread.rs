//! `spread()`: how unevenly a service's tasks are placed.

use super::evaluate::{Evaluator, Result};
use super::select::element_of;
use super::syntax::Node;
use super::value::Value;
use crate::observe::{ObjectRef, Root, live};
use std::collections::BTreeMap;

impl Evaluator<'_> {
    pub(super) fn spread(&mut self, site: &Node, name: &str) -> Result<Value> {
        if let Value::StoredService(_) = element_of(&self.root(Root::Services)?, &Value::Text(name.into()))? {
            return Err(live::NO_LEADER.into());
        }
        let mut scanned = Vec::new();
        let mut elements: Vec<&(ObjectRef, usize)> = Vec::new();
        if let Some(index) = self.index {
            index.at(site).for_each(|(_, groups)| elements.extend(groups.iter()));
        } else {
            for list in [Root::Tasks, Root::Nodes] {
                if let Value::ObjectList(list_objects) = self.root(list)? {
                    scanned.extend((0..list_objects.len()).filter_map(|at| Some((list_objects.at(at)?, 1))));
                }
            }
            elements.extend(&scanned);
        }
        self.step(elements.len() as u64)?;
        let mut counts: BTreeMap<&str, i64> = BTreeMap::new();
        // In reverse, the nodes come before the tasks.
        for (element, size) in elements.into_iter().rev() {
            match element {
                ObjectRef::Node(list, at) if &*list[*at].status == "ready" && &*list[*at].availability == "active" => {
                    counts.insert(&list[*at].name, 0);
                }
                ObjectRef::Task(list, at) => {
                    let task = &list[*at];
                    let runs = &*task.service == name && &*task.state == "running" && &*task.desired == "running";
                    if runs && let Some(count) = counts.get_mut(&*task.node) {
                        *count += *size as i64;
                    }
                }
                _ => {}
            }
        }
        match (counts.values().max(), counts.values().min()) {
            (Some(most), Some(fewest)) => Ok(Value::Int(most - fewest)),
            _ => Err("no node is ready and active".into()),
        }
    }
}
