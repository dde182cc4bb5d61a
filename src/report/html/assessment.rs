//! The assessment of each swarm at one moment of a run.

use crate::observe::assessment::{Assessment, Level, Tone, Verdict};
use crate::session::Session;
use serde_json::{Value, json};

/// Maximum number of findings that are listed for a swarm.
const MAX_FINDINGS: usize = 8;

fn verdict(verdict: &Verdict) -> Value {
    let class = match verdict.tone {
        Tone::Neutral => "muted",
        Tone::Good => "good",
        Tone::Busy => "accent",
        Tone::Warning => "warn",
        Tone::Bad => "bad",
    };
    json!({ "class": class, "text": verdict.text().to_string() })
}

pub(super) fn of(session: &Session, moment: &str) -> Vec<Value> {
    let swarms = session.assess();
    let describe = |swarm: &Assessment| {
        let sentence = swarm.sentence();
        let others: Vec<String> =
            swarm.findings().filter(|text| *text != sentence).map(|text| text.to_string()).collect();
        json!({
            "moment": format!("{moment} ({})", session.world().now()),
            "swarm": (swarms.len() > 1).then(|| swarm.name.to_string()),
            "level": swarm.level.as_str(),
            "verdicts": swarm.verdicts().map(verdict),
            "sentence": (swarm.level > Level::Healthy).then(|| sentence.to_string()),
            "findings": &others[..others.len().min(MAX_FINDINGS)],
            "omitted": others.len().saturating_sub(MAX_FINDINGS),
        })
    };
    swarms.iter().map(describe).collect()
}
