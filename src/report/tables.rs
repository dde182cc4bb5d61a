//! The table of tasks and the time series as CSV. Times are in seconds, and an unknown value is an empty cell.

use crate::engine::Time;
use crate::markup::csv::{defused, to_csv};
use crate::observe::reservations::{Amounts, Resource};
use crate::scenario::tables::{SeriesRow, Tables, TaskRow};

/// A cell for a user's text. A negative number stays a number.
pub(crate) fn text_cell(text: &str) -> String {
    if text.parse::<f64>().is_ok() { text.to_owned() } else { defused(text) }
}

fn seconds(time: Option<Time>) -> String {
    time.map_or_else(String::new, |time| (time.nanos() as f64 / 1e9).to_string())
}

fn column(resource: &Resource) -> String {
    match resource {
        Resource::Cpu => "cpus".into(),
        Resource::Memory => "memory_mib".into(),
        Resource::Generic(kind) => format!("generic.{kind}"),
    }
}

/// The headers of the table of tasks and of the time series. `run` has the columns that tell the runs apart.
pub(crate) fn headers(run: &[String], resources: &[Resource]) -> [String; 2] {
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    let amounts = |resource| ["capacity", "reserved", "pending"].map(|part| format!("{}_{part}", column(resource)));
    let tasks = [
        names(&["task", "service", "slot", "arrival"]),
        resources.iter().map(column).collect(),
        names(&["node", "assigned", "start", "end", "outcome"]),
    ];
    let series = [
        names(&["time", "tasks_assigned", "tasks_pending"]),
        resources.iter().flat_map(amounts).collect(),
        names(&["requests", "failed_requests"]),
    ];
    [tasks, series].map(|columns| to_csv([[run.to_vec(), columns.concat()].concat()]))
}

/// The rows below [`headers`], each starting with the cells of `run`.
pub(crate) fn rows(run: &[String], resources: &[Resource], tables: &Tables) -> [String; 2] {
    let run: Vec<String> = run.iter().map(|cell| text_cell(cell)).collect();
    let task = |task: &TaskRow| {
        let (request, (node, assigned)) = (Amounts::requested_by(&task.spec), task.node.clone().unzip());
        let mut row = run.clone();
        row.extend([task.id.text(), text_cell(&task.service), task.slot.to_string(), seconds(Some(task.arrival))]);
        row.extend(resources.iter().map(|resource| request.get(resource).to_string()));
        row.push(text_cell(&node.unwrap_or_default()));
        row.extend([assigned, task.start, task.end].map(seconds));
        row.push(task.outcome.into());
        row
    };
    let moment = |moment: &SeriesRow| {
        let amounts = [&moment.total.capacity, &moment.total.reserved, &moment.pending];
        let mut row = run.clone();
        row.extend([seconds(Some(moment.time)), moment.total.tasks.to_string(), moment.pending_tasks.to_string()]);
        row.extend(resources.iter().flat_map(|resource| amounts.map(|amounts| amounts.get(resource).to_string())));
        row.extend(moment.requests.map(|count| count.to_string()));
        row
    };
    [to_csv(tables.tasks.iter().map(task)), to_csv(tables.series.iter().map(moment))]
}
