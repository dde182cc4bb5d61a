//! Finds the stages of a Dockerfile that its target does not need. BuildKit skips them (`allReachableStages` in its
//! frontend/dockerfile/dockerfile2llb/convert.go).

use super::dockerfile::{Instruction, words};
use std::collections::BTreeSet;

/// A stage's name, and the images or stages that it reads. All are in lower case.
struct Node {
    name: String,
    sources: Vec<String>,
}

/// The numbers of the unused stages. An empty `target` is the last stage.
pub(super) fn unused(instructions: &[(usize, Instruction)], globals: &[String], target: &str) -> BTreeSet<usize> {
    let nodes = graph(instructions, globals);
    let named = nodes.iter().position(|node| !target.is_empty() && node.name == target);
    let mut pending = Vec::from_iter(named.or(nodes.len().checked_sub(1)));
    let mut unused: BTreeSet<usize> = (0..nodes.len()).collect();
    while let Some(index) = pending.pop() {
        if !unused.remove(&index) {
            continue;
        }
        for source in &nodes[index].sources {
            pending.extend(nodes[..index].iter().position(|node| node.name == *source).or(source.parse().ok()));
        }
    }
    unused
}

fn graph(instructions: &[(usize, Instruction)], globals: &[String]) -> Vec<Node> {
    let mut nodes: Vec<Node> = Vec::new();
    for (_, instruction) in instructions {
        if instruction.keyword == "FROM" {
            let words = words(&instruction.arguments, globals).unwrap_or_default();
            let name = words.get(2).map(|name| name.to_lowercase()).unwrap_or_default();
            nodes.push(Node { name, sources: Vec::from_iter(words.first().map(|base| base.to_lowercase())) });
        } else if let Some(node) = nodes.last_mut() {
            let mounts = instruction.flags.iter().filter(|(name, _)| name == "mount");
            let options = mounts.flat_map(|(_, options)| options.split(','));
            let mounted = options.filter_map(|option| option.strip_prefix("from="));
            node.sources.extend(mounted.chain(instruction.flag("from")).map(str::to_lowercase));
        }
    }
    nodes
}
