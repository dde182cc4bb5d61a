//! `docker plugin install`, `ls`, `enable`, `disable` and `rm`.

use super::distribution::{image_name, prompt, run_operation};
use crate::docker::format::truncate_id;
use crate::docker::rows::{self, Listing, row};
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::Request;
use crate::swarm::api::Response;
use crate::swarm::api::distribution::Operation;

const LISTING: Listing = Listing {
    go_type: "*plugin.pluginContext",
    headers: &[("ID", "ID"), ("Name", "NAME"), ("Description", "DESCRIPTION"), ("Enabled", "ENABLED")],
    table: "{{.ID}}\t{{.Name}}\t{{.Description}}\t{{.Enabled}}",
    quiet: "{{.ID}}",
    raw: &[("plugin_id", "ID"), ("name", "Name"), ("description", "Description"), ("enabled", "Enabled")],
};

pub fn install(context: &mut Context) -> Result<Finish, Stop> {
    let (flags, reference) = (context.flags, &context.arguments()[0]);
    let name = image_name(flags.text("alias").unwrap_or(reference))?;
    let question = format!(
        "Plugin \"{reference}\" is requesting the following privileges:\n - network: [host]\nDo you grant the above permissions? [y/N] "
    );
    if !flags.is_set("grant-all-permissions") && !prompt(context, &question)?.eq_ignore_ascii_case("y") {
        return Err(Stop::Failed(format!("permission denied while installing plugin {reference}")));
    }
    run_operation(context, Operation::PluginInstall(image_name(reference)?, name.clone()))?;
    if !flags.is_set("disable") {
        run_operation(context, Operation::PluginChange(name, Some(true), false))?;
    }
    context.out(format!("Installed plugin {reference}\n"));
    Ok(Finish::default())
}

pub fn ls(context: &mut Context) -> Result<Finish, Stop> {
    let flags = context.flags;
    let mut rows = Vec::new();
    let plugins = context.expect(&Request::Distribution(Operation::PluginList), |response| match response {
        Response::Plugins(plugins) => Some(plugins),
        _ => None,
    })??;
    for plugin in plugins.iter() {
        let id = if flags.is_set("no-trunc") { &plugin.id } else { truncate_id(&plugin.id) };
        rows.push(row([
            ("ID", id.into()),
            ("Name", plugin.name.as_str().into()),
            ("Description", "".into()),
            ("Enabled", plugin.enabled.into()),
        ]));
    }
    rows::print(context, &LISTING, &rows, flags.is_set("quiet"))?;
    Ok(Finish::default())
}

/// Enables, disables or removes plugins, depending on the command.
pub fn change(context: &mut Context) -> Result<Finish, Stop> {
    let path = context.command.path;
    let (state, force) = ((path != "plugin rm").then_some(path == "plugin enable"), context.flags.is_set("force"));
    let (_, errors) = context.each_argument(|context, name| {
        let result = context.distribute(Operation::PluginChange(name.to_owned(), state, force))?;
        Ok(result.map(|_| context.out(format!("{name}\n"))).map_err(|error| error.text))
    })?;
    Finish::with(errors)
}
