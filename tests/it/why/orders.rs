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

/// The first word of a sentence, or of the clause after its purpose or condition, if an object follows it.
fn opening(sentence: &str) -> Option<String> {
    let object = r"(?:it|them|the|a|an|that|its|another|both|some|first)\b|`docker|--";
    let pattern = compiled(&format!(r"^(?:(?:To|If|Once|For) [^,]*, )?([A-Za-z]+) (?:{object})"));
    Some(pattern.captures(sentence)?[1].to_lowercase())
}

/// The verbs with which the sentences of advice begin.
fn verbs(catalogue: &BTreeMap<String, String>) -> BTreeSet<String> {
    let advice = catalogue.iter().filter(|(id, _)| id.starts_with("next_"));
    let mut verbs: BTreeSet<String> = advice.flat_map(|(_, text)| text.split(". ")).filter_map(opening).collect();
    verbs.retain(|word| !matches!(word.as_str(), "for" | "if" | "in" | "once" | "only") && !word.ends_with("ing"));
    verbs
}

/// The sentences of a message that begin with one of these verbs, or offer a Docker command.
/// A question to `why` changes nothing.
fn orders<'t>(text: &'t str, verbs: &BTreeSet<String>) -> Vec<&'t str> {
    let offer = compiled(r"\b(?:one|it|them|the \w+) with `docker |(?:, r|^R)un `docker ");
    let is_order =
        |sentence: &&str| opening(sentence).is_some_and(|word| verbs.contains(&word)) || offer.is_match(sentence);
    text.split(". ").filter(is_order).filter(|sentence| !sentence.contains("`why")).collect()
}

#[test]
fn no_message_of_why_but_advice_gives_an_order() {
    let catalogue = catalogue();
    let verbs = verbs(&catalogue);
    for order in [
        "It is Ready. Run `docker swarm leave` on it.",
        "To start over, leave first.",
        "Demote it first.",
        "Rerun the job with `docker service update --force web`.",
    ] {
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
