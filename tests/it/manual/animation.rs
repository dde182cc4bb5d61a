//! An outside tool makes the README's animation from a cast, so the two can drift apart.

use crate::support::{compiled, root};
use std::collections::BTreeSet;

fn words(text: &str, markup: &str) -> BTreeSet<String> {
    let plain = compiled(markup).replace_all(text, " ").into_owned();
    compiled("[0-9A-Za-z]+").find_iter(&plain).map(|word| word.as_str().to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn the_animation_is_small_and_has_the_words_of_its_cast() {
    let svg = std::fs::read_to_string(root().join("images/lost-quorum.svg")).unwrap();
    let cast = std::fs::read_to_string(root().join("images/lost-quorum.cast")).unwrap();
    let events = cast.lines().skip(1).map(|line| serde_json::from_str::<(f64, String, String)>(line).unwrap());
    let output: String = events.map(|(_, _, text)| text).collect();
    assert_eq!(words(&svg, "<style>[^<]*|<[^>]*>|&[#0-9a-z]+;"), words(&output, r"\x1b\[[0-9;?]*[a-zA-Z]"));
    assert!(svg.len() < 1_000_000 && !output.to_lowercase().contains("past"));
}
