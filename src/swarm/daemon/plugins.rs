//! Managed plugins. An enabled plugin is reported to the managers, and the scheduler then places tasks that need it.

use super::engine::disk::DiskWrite;
use super::images::with_tag;
use super::registry::digest;
use super::{Daemon, Output};
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::api::ApiError;
use crate::swarm::api::distribution::PluginSummary;
use crate::swarm::object::{Plugin, PluginKind};
use std::sync::Arc;

/// A plugin on a host.
#[derive(Clone, Debug)]
pub(crate) struct InstalledPlugin {
    plugin: Plugin,
    enabled: bool,
}

impl Daemon<'_> {
    /// Installs a plugin, initially disabled. Adds the download time to `elapsed`.
    pub fn plugin_install(&mut self, reference: &str, name: &str, elapsed: &mut Duration) -> Result<(), ApiError> {
        let name = with_tag(name);
        if self.engine.plugins.iter().any(|installed| *installed.plugin.name == name) {
            return Err(ApiError::new(409, format!("plugin {name} already exists")));
        }
        self.base_image(reference, elapsed).map_err(|reason| ApiError::new(404, reason))?;
        let is_log_driver =
            reference.split(['/', '-', '_', ':']).any(|word| matches!(word, "log" | "logging" | "loki"));
        self.outputs.push(Output::Assume(if is_log_driver {
            t!(images_log_plugin, name)
        } else {
            t!(images_volume_plugin, name)
        }));
        let kind = if is_log_driver { PluginKind::Log } else { PluginKind::Volume };
        self.engine.check_space(DiskWrite::Download, self.cx.disk_full)?;
        self.engine.plugins.push(InstalledPlugin { plugin: Plugin { kind, name: name.into() }, enabled: false });
        Ok(())
    }

    /// Enables or disables a plugin, or removes it if `state` is `None`.
    pub fn plugin_change(&mut self, name: &str, state: Option<bool>, force: bool) -> Result<(), ApiError> {
        let plugins = &mut self.engine.plugins;
        let matches_name =
            |installed: &str| installed == with_tag(name) || (name.len() >= 4 && digest(installed).starts_with(name));
        let index = plugins.iter().position(|installed| matches_name(&installed.plugin.name));
        let index = index.ok_or_else(|| ApiError::new(404, format!("plugin \"{name}\" not found")))?;
        let InstalledPlugin { plugin: Plugin { name, .. }, enabled } = plugins[index].clone();
        let conflict = |reason| Err(ApiError::new(409, format!("plugin {name} is {reason}")));
        match state {
            Some(state) if state == enabled => {
                return conflict(if state { "already enabled" } else { "already disabled" });
            }
            None | Some(false) if !force && self.engine.volumes.uses_driver(&name) => return conflict("in use"),
            None if enabled && !force => return conflict("enabled"),
            None => drop(plugins.remove(index)),
            Some(state) => plugins[index].enabled = state,
        }
        let enabled = plugins.iter().filter(|installed| installed.enabled).map(|installed| &installed.plugin);
        let all = Plugin::of_every_engine().iter().chain(enabled).cloned().collect();
        Arc::make_mut(self.description).plugins = Some(all);
        self.outputs.push(Output::Describe);
        Ok(())
    }

    pub(crate) fn plugin_list(&self) -> Vec<PluginSummary> {
        let summary = |installed: &InstalledPlugin| PluginSummary {
            id: digest(&installed.plugin.name),
            name: installed.plugin.name.to_string(),
            enabled: installed.enabled,
        };
        self.engine.plugins.iter().map(summary).collect()
    }
}
