//! `docker service ps`, and the task table shared with `node ps` and `stack ps`. cli.md §9.

use crate::docker::format::{self, pretty};
use crate::docker::lookup::{NameResolver, task_filters};
use crate::docker::rows::{self, Listing, is_table, row};
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::time::parse_rfc3339;
use crate::swarm::api::{Filters, Task};
use std::collections::BTreeMap;

const LISTING: Listing = Listing {
    go_type: "*task.taskContext",
    headers: &[
        ("ID", "ID"),
        ("Name", "NAME"),
        ("Image", "IMAGE"),
        ("Node", "NODE"),
        ("DesiredState", "DESIRED STATE"),
        ("CurrentState", "CURRENT STATE"),
        ("Error", "ERROR"),
        ("Ports", "PORTS"),
    ],
    table: "{{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.CurrentState}}\t{{.Error}}\t{{.Ports}}",
    quiet: "{{.ID}}",
    raw: &[
        ("id", "ID"),
        ("name", "Name"),
        ("image", "Image"),
        ("node", "Node"),
        ("desired_state", "DesiredState"),
        ("current_state", "CurrentState"),
        ("error", "Error"),
        ("ports", "Ports"),
    ],
};

/// Lists the tasks of services.
pub fn ps(context: &mut Context) -> Result<Finish, Stop> {
    let (services, errors) = resolve_services(context)?;
    if services.is_empty() {
        return Finish::with(errors);
    }
    let mut filters = task_filters(context)?;
    for id in services {
        filters.add("service", &id);
    }
    let tasks = context.tasks(filters)??;
    let no_trunc = context.flags.is_set("no-trunc") || context.flags.is_set("quiet");
    print(context, tasks.iter(), no_trunc)?;
    Finish::with(errors)
}

/// Resolves the arguments to service IDs. Also returns an error message for each missing service.
fn resolve_services(context: &mut Context) -> Result<(Vec<String>, Vec<String>), Stop> {
    let (mut by_id, mut by_name) = (Filters::default(), Filters::default());
    for name in context.arguments() {
        by_id.add("id", name);
        by_name.add("name", name);
    }
    let by_id = context.services(by_id, false)??;
    let by_name = context.services(by_name, false)??;
    let (mut found, mut errors) = (Vec::new(), Vec::new());
    for name in context.arguments() {
        let exact = by_id.iter().find(|service| service.id == *name);
        let exact = exact.or_else(|| by_name.iter().find(|service| service.spec.name == *name));
        let mut prefixed = by_id.iter().filter(|service| service.id.starts_with(name.as_str()));
        match (exact, prefixed.next(), prefixed.next()) {
            (Some(service), _, _) | (None, Some(service), None) => found.push(service.id.clone()),
            (None, Some(_), Some(_)) => {
                return Err(Stop::Failed(format!("multiple services found with provided prefix: {name}")));
            }
            (None, None, _) => errors.push(format!("no such service: {name}")),
        }
    }
    Ok((found, errors))
}

/// Prints tasks grouped by slot, newest first.
///
/// Names are resolved in a separate first pass, which is cheap to rerun for each response.
pub fn print<'a>(context: &mut Context, tasks: impl IntoIterator<Item = &'a Task>, no_trunc: bool) -> Result<(), Stop> {
    let mut names = NameResolver::new(context.flags.is_set("no-resolve"));
    let mut task_rows: Vec<TaskRow> = Vec::new();
    for task in tasks {
        let service = names.service(context, &task.service_id)?;
        let node = names.node(context, &task.node_id)?;
        task_rows.push(TaskRow { task, name: service, node, created: 0 });
    }
    for row in &mut task_rows {
        let task = row.task;
        let slot = if task.slot == 0 { task.node_id.clone() } else { task.slot.to_string() };
        row.name = format!("{}.{slot}", row.name);
        row.created = parse_rfc3339(&task.created_at).unwrap_or(i64::MIN);
    }
    task_rows.sort_by(|a, b| format::natural_cmp(&a.name, &b.name).then(b.created.cmp(&a.created)));
    let indent = if is_table(context.flags.text("format").unwrap_or("")) { " \\_ " } else { "" };
    // Keyed by task ID, as in Docker: a task listed twice shows its last name in both rows.
    let mut display_names: BTreeMap<&str, String> = BTreeMap::new();
    let mut previous = "";
    for TaskRow { task, name, .. } in &task_rows {
        let same = *name == previous;
        display_names.insert(&task.id, if same { format!("{indent}{name}") } else { name.clone() });
        previous = name;
    }
    let rows: Vec<_> = task_rows
        .iter()
        .map(|TaskRow { task, node, .. }| {
            row([
                ("ID", (if no_trunc { task.id.as_str() } else { format::truncate_id(&task.id) }).into()),
                ("Name", display_names.get(task.id.as_str()).cloned().unwrap_or_default().into()),
                ("Image", image(task, no_trunc).into()),
                ("Node", node.as_str().into()),
                ("DesiredState", pretty(&task.desired_state).into()),
                ("CurrentState", state(context, task).into()),
                ("Error", error(task, no_trunc).into()),
                ("Ports", ports(task).into()),
            ])
        })
        .collect();
    rows::print(context, &LISTING, &rows, context.flags.is_set("quiet"))
}

struct TaskRow<'a> {
    task: &'a Task,
    name: String,
    node: String,
    created: i64,
}

fn image(task: &Task, no_trunc: bool) -> String {
    let image = &task.spec.container_spec.image;
    if no_trunc { image.clone() } else { format::image_cell(image) }
}

fn state(context: &Context, task: &Task) -> String {
    let age = context.clock().saturating_sub(task.status.timestamp_nanos);
    format!("{} {} ago", pretty(&task.status.state), format::human_duration(age).to_lowercase())
}

fn error(task: &Task, no_trunc: bool) -> String {
    match task.status.err.as_str() {
        "" => String::new(),
        text if no_trunc => format!("\"{text}\""),
        text => format!("\"{}\"", format::ellipsis(text, 30)),
    }
}

fn ports(task: &Task) -> String {
    let ports = task.status.port_status.ports.iter();
    ports.map(|p| format!("*:{}->{}/{}", p.published_port, p.target_port, p.protocol)).collect::<Vec<_>>().join(",")
}
