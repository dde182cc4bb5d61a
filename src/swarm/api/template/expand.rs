//! Templates in services, secrets and configs, as SwarmKit's `template` package expands them.

use super::typed::Typed;
use super::{Executor, functions, parse};
use crate::swarm::api::go::quote;
use crate::swarm::api::{ContainerSpec, Labels};
use serde_json::Value;

/// Functions that only the docker client has.
const CLIENT_FUNCTIONS: [&str; 7] = ["json", "lower", "pad", "split", "title", "truncate", "upper"];
/// Functions that only secrets and configs have.
const PAYLOAD_FUNCTIONS: [&str; 3] = ["config", "env", "secret"];

/// Implements [`PAYLOAD_FUNCTIONS`], given the function's name and its argument.
pub type Lookup<'a> = &'a dyn Fn(&str, &str) -> Result<String, String>;

fn is_spec_function(name: &str) -> bool {
    functions::exists(name) && !CLIENT_FUNCTIONS.contains(&name)
}

fn is_payload_function(name: &str) -> bool {
    is_spec_function(name) || PAYLOAD_FUNCTIONS.contains(&name)
}

/// Expands one template. `context` has the keys `Service`, `Node` and `Task`.
pub fn text(template: &str, context: &Value, lookup: Option<Lookup>) -> Result<String, String> {
    let call = |name: &str, arguments: &[Typed]| -> Result<Typed, String> {
        let text = match (name, arguments, lookup.filter(|_| PAYLOAD_FUNCTIONS.contains(&name))) {
            (_, [argument], Some(lookup)) => lookup(name, &argument.display())?,
            (_, _, Some(_)) => {
                return Err(format!("{}{name}: want 1 got {}", functions::WRONG_ARG_COUNT, arguments.len()));
            }
            // Unlike the client's `join`, this one takes the separator first.
            ("join", [separator, parts @ ..], _) => {
                parts.iter().map(Typed::display).collect::<Vec<_>>().join(&separator.display())
            }
            _ => return functions::call(name, arguments),
        };
        Ok(Value::String(text).into())
    };
    let dot = Typed::new(context.clone(), "*template.Context");
    let mut executor = Executor {
        call: &call,
        strict: true,
        steps: 0,
        out: String::new(),
        variables: vec![("$".into(), dot.clone())],
    };
    let is_function = if lookup.is_some() { is_payload_function } else { is_spec_function };
    // Go's errors contain the name of the template, which is empty only in the client.
    let with_template_name = |error: String| {
        error.replacen("template: :", "template: expansion:", 1).replacen(
            r#"executing """#,
            r#"executing "expansion""#,
            1,
        )
    };
    parse::parse(template, is_function).and_then(|nodes| executor.nodes(&nodes, &dot)).map_err(with_template_name)?;
    Ok(executor.out)
}

/// Whether [`container_spec`] has anything to expand.
pub fn has_templates(spec: &ContainerSpec) -> bool {
    let is_template = |text: &String| text.contains("{{");
    let mut volumes = spec.mounts.iter().filter_map(|mount| mount.volume_options.as_ref());
    is_template(&spec.hostname)
        || spec.env.iter().any(is_template)
        || spec.mounts.iter().any(|mount| is_template(&mount.source) || is_template(&mount.target))
        || volumes.any(|volume| {
            volume.labels.values().any(is_template)
                || volume.driver_config.iter().any(|driver| driver.options.values().any(is_template))
        })
}

/// Expands the environment, the mounts and the hostname. Errors are SwarmKit's.
pub fn container_spec(spec: &ContainerSpec, context: &Value) -> Result<ContainerSpec, String> {
    let expand = |template: &str, description: &str| {
        text(template, context, None).map_err(|error| format!("expanding {description}: {error}"))
    };
    let expand_map = |map: &mut Labels, description: &str| -> Result<(), String> {
        for (key, value) in map {
            *value = expand(
                value,
                &format!("mounts failed: expanding {description}: expanding map entry {}={}", quote(key), quote(value)),
            )?;
        }
        Ok(())
    };
    let mut spec = spec.clone();
    for variable in &mut spec.env {
        if let Some((name, value)) = variable.split_once('=') {
            *variable = format!("{name}={}", expand(value, &format!("env failed: expanding env {}", quote(variable)))?);
        }
    }
    for mount in &mut spec.mounts {
        for (path, description) in [(&mut mount.source, "source"), (&mut mount.target, "target")] {
            *path = expand(path, &format!("mounts failed: expanding mount {description} {}", quote(path)))?;
        }
        if let Some(volume) = &mut mount.volume_options {
            expand_map(&mut volume.labels, "volume labels")?;
            if let Some(driver) = &mut volume.driver_config {
                expand_map(&mut driver.options, "volume driver config")?;
            }
        }
    }
    spec.hostname = expand(&spec.hostname, "hostname failed")?;
    Ok(spec)
}

/// Validates a new spec as the manager does, by expanding it for a placeholder task of a service without labels.
pub fn validate(spec: &ContainerSpec) -> Result<(), String> {
    if !has_templates(spec) {
        return Ok(());
    }
    let context = serde_json::json!({
        "Service": {"ID": "serviceid", "Name": "servicename"},
        "Node": {"ID": "nodeid", "Hostname": "nodeHostname", "Platform": {"Architecture": "architecture", "OS": "os"}},
        "Task": {"ID": "", "Name": "taskname", "Slot": "1"},
    });
    container_spec(spec, &context).map(drop)
}
