//! Measures conformance with seeds that were not chosen to fit the recordings, and checks the figures in README.md.
//!
//! With `--nocapture`, the test prints the table of docs/fidelity.md.

use super::player::Player;
use super::tally::{Tally, Verdict};
use super::{RECORDINGS, recording};
use crate::support::{compiled, root};

/// Fixed in advance, and different from every seed in `RECORDINGS` and `draws.txt`.
const SEEDS: [u64; 3] = [1001, 1002, 1003];

/// The shares of exact, loose, late and different outputs, in tenths of a percent.
type Shares = [usize; 4];

/// Prints one row of the table and returns its shares.
fn print_row<'a>(name: &str, tallies: impl Iterator<Item = &'a Tally> + Clone) -> Shares {
    let total: usize = tallies.clone().map(Tally::total).sum();
    let shares = [Verdict::Exact, Verdict::Loose, Verdict::Late, Verdict::Different].map(|verdict| {
        let count: usize = tallies.clone().map(|tally| tally.count(verdict)).sum();
        (1000 * count + total / 2) / total
    });
    let cells = shares.map(|share| format!("{}.{} %", share / 10, share % 10));
    println!("| {name} | {total} | {} |", cells.join(" | "));
    shares
}

/// Reads the first table row of README.md that holds four percentages.
fn published_shares() -> Shares {
    let readme = std::fs::read_to_string(root().join("README.md")).unwrap();
    let row = compiled(&r"\| (\d+\.\d) % ".repeat(4)).captures(&readme).expect("README.md quotes four percentages");
    row.extract().1.map(|percent| percent.replace('.', "").parse().unwrap())
}

#[test]
fn the_published_shares_add_up() {
    let shares = published_shares();
    // Rounding moves each share by at most 0.05 %.
    assert!((998..=1002).contains(&shares.iter().sum::<usize>()), "{shares:?}");
}

#[test]
#[ignore = "takes minutes; .ci/run runs it"]
fn conformance_with_unsearched_seeds() {
    println!("| Recording | Outputs | Exact | Loose | Late | Different |\n| --- | --- | --- | --- | --- | --- |");
    let mut results = Vec::new();
    for session in RECORDINGS {
        let items = recording::read(session.recording);
        let tallies = SEEDS.map(|seed| {
            let mut player = Player::new(session, seed, &items);
            while !player.is_done() {
                player.step();
            }
            player.tally
        });
        print_row(session.name, tallies.iter());
        results.push(tallies);
    }
    for (index, seed) in SEEDS.iter().enumerate() {
        print_row(&format!("All, seed {seed}"), results.iter().map(|tallies| &tallies[index]));
    }
    let [exact, _, _, different] = print_row("All", results.iter().flatten());
    let [min_exact, _, _, max_different] = published_shares();
    assert!(exact >= min_exact, "{exact} per 1000 outputs match exactly, but README.md claims {min_exact}");
    assert!(different <= max_different, "{different} per 1000 outputs differ, but README.md claims {max_different}");
}
