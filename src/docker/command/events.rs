//! `docker events`: streams the daemon's events. cli.md §5.9.

use super::service_logs::parse_time;
use crate::docker::json;
use crate::docker::script::{Context, Finish, Stop};
use crate::docker::template::Template;
use crate::swarm::api::time::{EPOCH_UNIX_SECONDS, rfc3339_fixed};
use crate::swarm::api::{EventMessage, EventsRequest};
use serde_json::json;

fn time_flag(context: &Context, name: &str) -> Result<Option<i64>, Stop> {
    let Some(text) = context.flags.text(name).filter(|text| !text.is_empty()) else { return Ok(None) };
    parse_time(context, text).map(Some)
}

/// Go type name of an event.
const EVENT_GO_TYPE: &str = "*events.Message";

/// Parses `--format`. Like Docker, validates the template against an empty event first.
fn template(context: &mut Context, text: &str) -> Result<Template, Stop> {
    let template =
        Template::parse(text).and_then(|template| template.execute(&json!({}), EVENT_GO_TYPE).map(|_| template));
    template.map_err(|error| {
        context.err(format!("Error parsing format: {error}\n"));
        Stop::Status(64)
    })
}

/// Streams events until the `--until` time or Ctrl-C.
pub fn events(context: &mut Context) -> Result<Finish, Stop> {
    let format = context.flags.text("format").unwrap_or("").to_owned();
    let template = match format.as_str() {
        "" | "json" => None,
        text => Some(template(context, text)?),
    };
    let mut request = EventsRequest {
        since: time_flag(context, "since")?,
        until: time_flag(context, "until")?,
        after: None,
        filters: context.flags.filters(),
    };
    loop {
        let chunk = context.events(request.clone())??;
        for event in &chunk.events {
            let text = match (&template, format.as_str()) {
                (Some(template), _) => template.execute(&value(event), EVENT_GO_TYPE)?,
                (None, "json") => json::compact(&value(event), true),
                (None, _) => format_event(event),
            };
            context.out(text + "\n");
        }
        if chunk.over {
            return Ok(Finish::default());
        }
        request.after = Some(chunk.last);
    }
}

/// `2026-01-05T09:10:00.223456789Z service update ID (name=web, ...)`
fn format_event(event: &EventMessage) -> String {
    let pairs: Vec<String> = event.attributes.iter().map(|(key, value)| format!("{key}={value}")).collect();
    let attributes = if pairs.is_empty() { String::new() } else { format!(" ({})", pairs.join(", ")) };
    format!("{} {} {} {}{attributes}", rfc3339_fixed(event.at), event.kind, event.action, event.id)
}

/// Converts an event to its API JSON.
pub fn value(event: &EventMessage) -> serde_json::Value {
    let seconds = EPOCH_UNIX_SECONDS + event.at.div_euclid(1_000_000_000);
    let nanos = i128::from(EPOCH_UNIX_SECONDS) * 1_000_000_000 + i128::from(event.at);
    let nanos = i64::try_from(nanos).unwrap_or(i64::MAX);
    let mut object = json!({});
    if event.kind == "container" {
        object["status"] = event.action.as_str().into();
        object["id"] = event.id.as_str().into();
        object["from"] = event.attributes.get("image").cloned().unwrap_or_default().into();
    }
    object["Type"] = event.kind.into();
    object["Action"] = event.action.as_str().into();
    object["Actor"] = json!({ "ID": event.id, "Attributes": event.attributes });
    object["scope"] = event.scope.into();
    object["time"] = seconds.into();
    object["timeNano"] = nanos.into();
    object
}
