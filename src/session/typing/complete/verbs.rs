//! Completion for the lab's verbs, derived from their usage forms, such as `HOST HOST down|up`.

use super::Session;
use crate::docker::{Completion, Objects};
use crate::net::HostId;
use crate::observe::{View, WorldView};
use crate::predicate::{order, score};
use crate::session::shell::verb::{self, VerbDoc};

impl Session {
    /// The completions after a verb's `words`. Verbs act on the simulator, so they offer the actual hosts and tasks
    /// rather than those that a daemon reports.
    pub(super) fn verb_words(&self, host: HostId, doc: &VerbDoc, words: &[String]) -> Vec<Completion> {
        let mut found: Vec<Completion> = Vec::new();
        for form in doc.forms {
            let tokens: Vec<&str> = form.split(' ').filter(|token| !token.is_empty()).collect();
            let mut next = Vec::new();
            next_tokens(&tokens, words, &mut next);
            for completion in next.into_iter().flat_map(|token| self.complete_token(host, token)) {
                let given = words.contains(&completion.word) || words.iter().any(|w| is_setting(w, &completion.word));
                if !given && !found.iter().any(|existing| existing.word == completion.word) {
                    found.push(completion);
                }
            }
        }
        found
    }

    /// The completions for one token of a usage form.
    fn complete_token(&self, host: HostId, token: &str) -> Vec<Completion> {
        let plain = token.trim_matches(['[', ']', '.']);
        if plain == "|" || plain == "->" {
            return vec![Completion::new(plain, "")];
        }
        let view = WorldView(&self.world);
        let fixed = |words: &[(&str, &str)]| words.iter().map(|(word, about)| Completion::new(*word, *about)).collect();
        let hosts = || view.hosts().iter().map(host_completion).collect::<Vec<_>>();
        let tasks = || {
            let containers = view.containers();
            let running = containers.iter().filter(|container| container.running && !container.task.is_empty());
            running.map(|c| Completion::new(&*c.task, format!("task on {}, {}", c.node, c.image))).collect::<Vec<_>>()
        };
        let services = || {
            let services = view.services().unwrap_or_default();
            let line = |service: &crate::observe::Service| {
                Completion::new(&*service.name, format!("service, {}", service.image))
            };
            services.iter().map(line).collect::<Vec<_>>()
        };
        match plain {
            "HOST" => hosts(),
            "TASK" => tasks(),
            "SERVICE" => services(),
            "SUBJECT" => {
                let mut all = vec![
                    Completion::new("leader", "the current Raft leader"),
                    Completion::new("quorum", "the managers' quorum"),
                    Completion::new("last", "the last failed command"),
                    Completion::new("request", "the last request"),
                ];
                all.extend(services().into_iter().chain(tasks()).chain(hosts()));
                let kinds = [Objects::Stacks, Objects::Networks, Objects::Volumes, Objects::Secrets, Objects::Configs];
                all.extend(kinds.into_iter().flat_map(|kind| self.names(host, kind)));
                all
            }
            "SCORE" => score::variables().map(|name| Completion::new(name, "")).collect(),
            "SORT_KEY" => order::variables().map(|name| Completion::new(name, "")).collect(),
            "IMAGE" => self.names(host, Objects::Images),
            "MARK" => {
                let marks =
                    self.marks.iter().map(|mark| Completion::new(&*mark.name, format!("marked at {}", mark.at.at)));
                std::iter::once(Completion::new("now", "the present")).chain(marks).collect()
            }
            "VERB" => verb::table().iter().map(|doc| Completion::new(doc.name, doc.about)).collect(),
            "KEY[=VALUE" => {
                let cpu_keys = crate::swarm::cpu::CpuProfile::default().fields().map(|(key, _)| key);
                verb::IMAGE_KEYS.into_iter().chain(cpu_keys).map(|key| Completion::new(key, "")).collect()
            }
            "PORT" => fixed(&[
                ("2377", "cluster management and Raft"),
                ("4789", "overlay network traffic (VXLAN)"),
                ("7946", "node discovery (gossip)"),
            ]),
            "DURATION" => fixed(&[("10s", ""), ("30s", ""), ("1m", ""), ("5m", "")]),
            "STATUS" => fixed(&[("0", "success"), ("1", "failure"), ("137", "killed (SIGKILL)")]),
            _ => {
                // Lowercase words are literals, as is the key of `latency=DURATION`.
                let literal = |word: &str| match word.split_once('=') {
                    Some((key, _)) if !key.is_empty() => Some(format!("{key}=")),
                    _ => word.starts_with(|c: char| c.is_ascii_lowercase()).then(|| word.to_owned()),
                };
                let words = plain.split('|').filter(|word| !word.contains("://")).filter_map(literal);
                words.map(|word| Completion::new(word, "")).collect()
            }
        }
    }
}

fn host_completion(host: &crate::observe::Host) -> Completion {
    let state = match (host.up, host.daemon, host.paused) {
        (false, ..) => "host, powered off",
        (_, false, _) => "host, Docker daemon stopped",
        (_, _, true) => "host, Docker daemon paused",
        _ if host.manager => "host, manager",
        _ => "host",
    };
    Completion::new(&*host.name, state)
}

/// Whether `word` already sets the option offered as `key=`.
fn is_setting(word: &str, offered: &str) -> bool {
    offered.ends_with('=') && word.starts_with(offered)
}

/// Collects the tokens of a usage form that can follow `words`. Bracketed tokens are optional.
fn next_tokens<'a>(tokens: &[&'a str], words: &[String], next: &mut Vec<&'a str>) {
    let Some((token, rest)) = tokens.split_first() else { return };
    if token.starts_with('[') {
        next_tokens(&tokens[group_len(tokens)..], words, next);
    }
    match words.split_first() {
        None => next.push(token),
        Some((word, others)) if accepts(token, word) => {
            next_tokens(rest, others, next);
            if token.contains("..") {
                next_tokens(tokens, others, next);
            }
        }
        Some(_) => {}
    }
}

/// Number of tokens in the bracketed group that starts at the first token.
fn group_len(tokens: &[&str]) -> usize {
    let mut depth = 0_usize;
    for (index, token) in tokens.iter().enumerate() {
        depth = (depth + token.matches('[').count()).saturating_sub(token.matches(']').count());
        if depth == 0 {
            return index + 1;
        }
    }
    tokens.len()
}

/// Whether a word matches a token. Lowercase tokens match only themselves.
fn accepts(token: &str, word: &str) -> bool {
    let plain = token.trim_matches(['[', ']', '.']);
    if plain == "|" || plain == "->" || word == "|" || word == "->" {
        return plain == word;
    }
    plain.split('|').any(|form| match form.split_once('=') {
        Some((key, _)) => word.starts_with(key) && word[key.len()..].starts_with('='),
        None => form == word || form.starts_with(|c: char| !c.is_ascii_lowercase()),
    })
}
