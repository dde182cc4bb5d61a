//! Reads `[policy]`: a built-in policy or a CEL score, the queue order and the rebalancer.

use super::problem::Problem;
use super::read::{File, Table};
use super::text::SpannedText;
use crate::session::scheduling::{blocking_order, check_name, named_order, order_of, score_line, unknown_order};
use crate::session::shell::verb::parse_command;
use crate::swarm::scheduler::{Policy, QueueOrder};

/// The initial policy, and the lab commands to run at time 0.
pub(super) fn read(file: &File, top: &Table) -> (Policy, Vec<String>) {
    let Some(table) = top.table("policy") else { return Default::default() };
    let (name, score, rebalance) = (table.text("placement"), table.text("score"), table.text("rebalance"));
    let queue = queue_line(&table);
    let policy = name.as_ref().and_then(|name| Policy::named(&name.text)).filter(Policy::is_from_docker);
    let placement = match (name, score) {
        (name, Some(score)) => Some(custom(name, &score)),
        (Some(name), None) => policy.is_none().then(|| built_in(name)),
        (None, None) => {
            if !table.has("rebalance") && !table.has("score") && !table.has("queue") && !table.has("blocking") {
                table.missing("placement", "placement = \"spread\"");
            }
            None
        }
    };
    let lines = placement.into_iter().chain(queue).chain(rebalance.as_ref().map(rebalancer));
    let lines = lines.filter_map(|line| line.map_err(|problem| file.problem(problem)).ok()).collect();
    table.done();
    (policy.unwrap_or_default(), lines)
}

fn built_in(name: SpannedText) -> Result<String, Problem> {
    if Policy::named(name.text.as_str()).is_some() {
        return Ok(format!("policy {}", name.text));
    }
    let help = format!(
        "use one of {}, or add a `score`; only \"swarm\" matches Docker Swarm",
        Policy::built_in_names().join(", ")
    );
    Err(Problem::new(name.span, format!("unknown placement policy {:?}", name.text)).label("not recognised").help(help))
}

fn custom(name: Option<SpannedText>, score: &SpannedText) -> Result<String, Problem> {
    if let Some(name) = &name {
        check_name(&name.text).map_err(|message| Problem::new(name.range(0, name.text.len()), message.to_string()))?;
    }
    score_line(name.as_ref().map_or("custom", |name| &name.text), &score.text).map_err(|error| {
        let problem = Problem::new(score.range(error.span.0, error.span.1), error.message).label("in this score");
        problem.help(error.help.unwrap_or_else(|| "`swarmlab docs lab` describes scores".into()))
    })
}

/// The lab command for `queue` and `blocking`, if either is set.
fn queue_line(table: &Table) -> Option<Result<String, Problem>> {
    let order = table.text("queue").as_ref().map(queue_order);
    if table.bool("blocking") != Some(true) {
        return order.map(|order| Ok(order?.command()));
    }
    Some(order.unwrap_or(Ok(QueueOrder::Off)).and_then(|order| match blocking_order(order) {
        Ok(order) => Ok(order.command()),
        Err(message) => {
            Err(Problem::new(table.span_of("blocking"), message.to_string()).help("set queue = \"first-come\""))
        }
    }))
}

/// Reads the name of a built-in order, or a sort key.
fn queue_order(order: &SpannedText) -> Result<QueueOrder, Problem> {
    if let Some(order) = named_order(&order.text) {
        return Ok(order);
    }
    if order.text.chars().all(|c| c.is_alphabetic() || "-_ ".contains(c)) {
        let problem = Problem::new(order.range(0, order.text.len()), unknown_order(&order.text).to_string());
        return Err(problem.label("not recognised").help("or write a sort key, such as \"task.cpu * task.lifetime\""));
    }
    order_of(&order.text).map_err(|error| {
        let problem = Problem::new(order.range(error.span.0, error.span.1), error.message).label("in this sort key");
        problem.help(error.help.unwrap_or_else(|| "`swarmlab docs lab` describes sort keys".into()))
    })
}

fn rebalancer(arguments: &SpannedText) -> Result<String, Problem> {
    const COMMAND: &str = "rebalance ";
    let line = COMMAND.to_owned() + &arguments.text.replace(['\n', '\r'], " ");
    parse_command(&line).map(|_| line).map_err(|error| {
        let [start, end] = [error.span.start, error.span.end].map(|at| at.saturating_sub(COMMAND.len()));
        Problem::new(arguments.range(start, end), error.message.to_string())
            .help("use \"off\", \"on-join\" or \"every=30s budget=2\"")
    })
}
