//! Reads the hosts of a `[[cluster.host]]` from a CSV file, such as the node list that comes with a trace.

use super::distribution::Unit;
use super::sheet::{self, CellError, Layout, Notes, Row, Sheet};
use super::{GPU, ReadFile};
use crate::engine::limits::HOSTS;
use crate::scenario::HostSpec;
use crate::scenario::problem::Problem;
use crate::scenario::read::{File, Table};
use crate::swarm::object::Generic;
use crate::swarm::world::{HOST_NAME_RULE, is_host_name};
use std::collections::BTreeSet;
use toml::Value;

const COLUMNS: [&str; 5] = ["name", "cpus", "memory", "gpus", "note"];

/// The hosts of one file.
#[derive(Clone, Debug)]
pub(in crate::scenario) struct HostFile {
    pub(in crate::scenario) hosts: Vec<HostSpec>,
    pub(in crate::scenario) notes: Notes,
}

/// The keys of a `[[cluster.host]]` that describe its file.
pub(in crate::scenario) struct HostKeys {
    layout: Layout,
    /// The columns that become node labels.
    labels: Vec<String>,
}

impl HostKeys {
    pub(in crate::scenario) fn read(file: &File, table: &Table) -> Self {
        let labels: Vec<String> = table.list_of_texts("label_columns").into_iter().map(|it| it.text).collect();
        let conflicts: &[&str] =
            if table.value("file").is_some() { &["name", "count", "address"] } else { &["label_columns"] };
        for key in conflicts.iter().filter(|key| table.has(key)) {
            let verb = if table.has("file") { "cannot be combined with" } else { "needs" };
            file.problem(Problem::new(table.span_of(key), format!("`{key}` {verb} `file`")).help("remove it"));
        }
        Self { layout: Layout::read(file, table, "file", &COLUMNS), labels }
    }

    /// One host for each row. `template` has the values that the row lacks.
    pub(in crate::scenario) fn load(
        self,
        file: &File,
        table: &Table,
        read: ReadFile,
        template: &HostSpec,
        others: &[HostSpec],
    ) -> Option<HostFile> {
        let headers: Vec<String> = self.labels.iter().map(|label| label.to_lowercase()).collect();
        let sheet = Sheet::open(file, table.text("file")?, read, self.layout, &["name"], &headers)?;
        if let Some(row) = sheet.rows().nth(HOSTS) {
            sheet.report(file, &CellError::of_file(row.line, format!("at most {HOSTS} hosts are simulated")));
            return None;
        }
        let mut names: BTreeSet<String> = others.iter().map(|host| host.name.clone()).collect();
        let (mut hosts, mut errors) = (Vec::new(), Vec::new());
        for row in sheet.rows() {
            match host(&row, template, &self.labels) {
                Ok(host) if names.insert(host.name.clone()) => hosts.push(host),
                Ok(host) => errors.push(row.error("name", &format!("duplicate host name `{}`", host.name))),
                Err(error) => errors.push(error),
            }
        }
        let notes = sheet.finish(file, table, errors, hosts.is_empty())?;
        Some(HostFile { hosts, notes })
    }
}

fn host(row: &Row, template: &HostSpec, labels: &[String]) -> Result<HostSpec, CellError> {
    row.check_width()?;
    let name = row.cell("name").ok_or_else(|| row.missing("name"))?;
    if !is_host_name(name) {
        return Err(row.error("name", &format!("invalid host name {name:?}; {HOST_NAME_RULE}")));
    }
    let capacity = |column, unit| match row.quantity(column, unit)? {
        Some(0) => Err(row.error(column, "a host needs more than 0")),
        None if row.sheet.has(column) => Err(row.missing(column)),
        amount => Ok(amount),
    };
    let mut host = HostSpec {
        name: name.to_owned(),
        nano_cpus: capacity("cpus", Unit::Millicores)?.map(|it| it * 1_000_000).or(template.nano_cpus),
        memory: capacity("memory", Unit::Mebibytes)?.map(|it| it << 20).or(template.memory),
        ..template.clone()
    };
    if row.sheet.has("gpus") {
        host.generic.retain(|(Generic::Discrete { kind, .. } | Generic::Named { kind, .. })| &**kind != GPU);
        let amount = row.gpus()?;
        host.generic.extend((amount > 0).then(|| Generic::Discrete { kind: GPU.into(), amount }));
    }
    let cells = labels.iter().filter_map(|label| Some((label.clone(), row.extra(&label.to_lowercase())?.to_owned())));
    host.labels.extend(cells);
    Ok(host)
}

impl HostFile {
    /// One table for each host, so that a scenario no longer needs the file. `entry` is the table that names the file.
    pub(in crate::scenario) fn to_tables(&self, entry: &toml::Table) -> Vec<Value> {
        let table = |host: &HostSpec| {
            let mut table = entry.clone();
            table.retain(|key, _| !sheet::KEYS.contains(&key) && !["file", "label_columns", "zones"].contains(&key));
            let generic = host.generic.iter().map(|resource| match resource {
                Generic::Discrete { kind, amount } => format!("{kind}={amount}"),
                Generic::Named { kind, name } => format!("{kind}={name}"),
            });
            let values = [
                ("name", Some(host.name.as_str().into())),
                ("cpus", host.nano_cpus.map(|it| format!("{}.{:09}", it / 1_000_000_000, it % 1_000_000_000).into())),
                ("memory", host.memory.map(|bytes| bytes.to_string().into())),
                ("generic_resources", (!host.generic.is_empty()).then(|| generic.collect::<Vec<_>>().into())),
                ("labels", (!host.labels.is_empty()).then(|| host.labels.clone().into())),
            ];
            for (key, value) in values {
                table.remove(key);
                table.extend(value.map(|value: Value| (key.to_owned(), value)));
            }
            Value::Table(table)
        };
        self.hosts.iter().map(table).collect()
    }
}
