//! `why request`: the path of each packet of a request, and of the upstream requests that its server made.

use super::request::{failure_explanation, unresolved_name_explanation};
use crate::i18n::t;
use crate::observe::reach::{outcome_text, place_text, readable};
use crate::observe::why::base::explanation::{Error, Explanation, Line};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::{RequestTrace, Target, World};

/// Maximum depth of nested requests that is shown.
const MAX_DEPTH: usize = 4;

/// Explains the request with this number, or the last one that a user made.
pub(crate) fn explain_request(world: &World, number: Option<&str>) -> Result<Explanation, Error> {
    let number = number.map(|text| text.trim_start_matches('#').parse::<u64>());
    let number = number.transpose().map_err(|_| Error(t!(why_request_bad_number)))?;
    match (world.env.requests().request_trace(number, world.now()), number) {
        (Some(request), _) => Ok(Explanation { lines: lines(world, &request, 0) }),
        (None, Some(number)) => Err(Error(t!(why_request_not_found, number))),
        (None, None) => Err(Error(t!(why_no_requests))),
    }
}

fn lines(world: &World, request: &RequestTrace, depth: usize) -> Vec<Line> {
    let RequestTrace { number, from, to, begun, tries, parts, outcome, took, .. } = request;
    let (from, duration) = (place_text(world, *from), readable(*took));
    let result = match outcome {
        Some(outcome) => t!(why_request_finished, outcome = outcome_text(outcome), duration),
        None => t!(why_request_waiting, duration),
    };
    let mut out = vec![Line::Heading(t!(why_request, number, from, to = to.to_string(), time = begun, result))];
    let paths = world.env.requests().paths(*number);
    let mut previous = None;
    for (at, path) in tries.iter().zip(paths) {
        let attempt = match (at == begun, to) {
            (true, Target::Name(_)) => t!(why_attempt_dns),
            (true, _) => t!(why_attempt_first),
            (false, _) => t!(why_attempt_retry, duration = *at - *begun),
        };
        out.push(Line::Blank);
        if previous.replace(path) == Some(path) {
            out.push(Line::Heading(t!(why_attempt_same, attempt)));
        } else {
            let rows = path.iter().map(|step| vec![step.location.clone(), step.description.clone()]);
            out.extend([Line::Heading(t!(why_attempt, attempt)), Line::Path(rows.collect())]);
        }
    }
    let last_cause = paths.last().and_then(|path| path.iter().rev().find_map(|step| step.cause));
    let drop_cause = tries.last().copied().zip(last_cause);
    let cause = match (to, drop_cause) {
        (Target::Name(name), _) => unresolved_name_explanation(world, name, *begun),
        (_, Some((at, drop_cause))) => failure_explanation(world, drop_cause, at),
        _ => Explanation::default(),
    };
    out.push(Line::Indented(cause.lines));
    if matches!(outcome, Some(Outcome::NoRoute)) {
        out.push(Line::Detail(t!(why_arp_timeout)));
    }
    let server =
        paths.last().and_then(|path| path.last()).map_or_else(|| t!(why_the_server), |step| step.location.clone());
    for (url, number) in parts.iter().filter(|_| depth < MAX_DEPTH) {
        let nested = match world.env.requests().request_trace(Some(*number), world.now()) {
            Some(request) => Line::Indented(lines(world, &request, depth + 1)),
            None => Line::Detail(t!(why_request_expired, number)),
        };
        out.extend([Line::Blank, Line::Heading(t!(why_upstream_request, server, url)), nested]);
    }
    out
}
