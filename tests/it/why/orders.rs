//! Only advice gives orders, because only advice passes the check for data.

use crate::support::{compiled, module_source, root};
use std::collections::{BTreeMap, BTreeSet};

/// The English messages by their ids.
fn catalogue() -> BTreeMap<String, String> {
    let files = std::fs::read_dir(root().join("locales/en")).unwrap();
    let english: String = files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()).collect();
    let message = compiled(r"(?m)^(\w+) =(.*(?:\n[ }].*)*)");
    message.captures_iter(&english).map(|found| (found[1].to_owned(), found[2].trim().to_owned())).collect()
}

/// The first word of each sentence, and of the clause after a purpose or a condition, each with the rest of its sentence.
fn openings(text: &str) -> Vec<(String, &str)> {
    let opening = compiled(r"^(?:(?:To|If|Once|For) [^,]*, )?([A-Za-z]+) ");
    text.split(". ").filter_map(|sentence| Some((opening.captures(sentence)?[1].to_lowercase(), sentence))).collect()
}

/// The sentences of a message that start with one of these verbs, or offer a Docker command. A question to `why` changes
/// nothing, and nor does what the user is told not to do.
fn orders<'t>(text: &'t str, verbs: &BTreeSet<String>) -> Vec<&'t str> {
    let offer = compiled(r"\b(?:with|run) `docker ");
    let commands =
        openings(text).into_iter().filter(|(word, sentence)| verbs.contains(word) || offer.is_match(sentence));
    let commands = commands.map(|(_, sentence)| sentence);
    commands.filter(|sentence| !sentence.contains("`why") && !sentence.starts_with("Do not ")).collect()
}

/// The verbs with which advice begins: the opening words that an object follows.
fn verbs(catalogue: &BTreeMap<String, String>) -> BTreeSet<String> {
    let advice = catalogue.iter().filter(|(id, _)| id.starts_with("next_"));
    let order = compiled(
        r"^(?:(?:To|If|Once|For) [^,]*, )?[A-Za-z]+ (?:it|them|the|a|an|that|its|another|both|some|with|`|--)",
    );
    let openings = advice.flat_map(|(_, text)| openings(text)).filter(|(_, sentence)| order.is_match(sentence));
    let mut verbs: BTreeSet<String> = openings.map(|(word, _)| word).collect();
    verbs.retain(|word| !matches!(word.as_str(), "if" | "once" | "for" | "only" | "or") && !word.ends_with("ing"));
    verbs
}

#[test]
fn no_message_of_why_but_advice_gives_an_order() {
    let catalogue = catalogue();
    let verbs = verbs(&catalogue);
    for order in ["It is Ready. Run `docker swarm leave` on it.", "To start over, leave first.", "Demote it first."] {
        assert_eq!(orders(order, &verbs).len(), 1, "{order}");
    }
    let source = module_source("src/observe/why");
    let stated: BTreeSet<&str> =
        compiled(r"t!\(\s*(\w+)").captures_iter(&source).filter_map(|found| Some(found.get(1)?.as_str())).collect();
    assert!(stated.len() > 500, "the pattern no longer finds the messages");
    let mut found = Vec::new();
    // A warning belongs to the advice before it, and the frame of an answer only quotes a command that it is given.
    for id in stated.iter().filter(|id| ["next_", "caution_", "answer_"].iter().all(|start| !id.starts_with(start))) {
        let text = catalogue.get(*id).map_or("", String::as_str);
        found.extend(orders(text, &verbs).into_iter().map(|order| format!("{id}: {order}")));
    }
    assert!(found.is_empty(), "these belong in a message `next_...`, as `Advice`:\n{}", found.join("\n"));
}
