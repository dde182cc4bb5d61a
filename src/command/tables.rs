//! `--tasks` and `--series` of `run` and `compare`: collects the rows of all runs and writes the two files.

use crate::args::TableArgs;
use crate::engine::Duration;
use crate::observe::reservations::Resource;
use crate::report::tables::{headers, rows};
use crate::scenario::tables::{Tables, default_interval, resources, resources_with};
use crate::scenario::{MAX_SERIES_ROWS, MAX_TABLE_BYTES, Scenario};
use crate::swarm::world::WorldConfig;

/// What is recorded of each run.
pub struct TableRequest<'a> {
    args: &'a TableArgs,
    resources: Vec<Resource>,
}

/// The text of the table of tasks and of the time series. `None` once it has exceeded the limit.
pub struct TableFiles([Option<String>; 2]);

impl<'a> TableRequest<'a> {
    /// Fails if a time series would have too many rows.
    pub fn new(args: &'a TableArgs, plans: &[Scenario]) -> Result<Self, String> {
        let longest = plans.iter().map(|plan| plan.duration).max().unwrap_or_default();
        Self::checked(args, resources(plans), longest)
    }

    /// Like [`Self::new`], for runs that have no plan.
    pub fn of_cluster(args: &'a TableArgs, start: &WorldConfig, duration: Duration) -> Result<Self, String> {
        Self::checked(args, resources_with(start.hosts.iter().flat_map(|host| &host.generic)), duration)
    }

    fn checked(args: &'a TableArgs, resources: Vec<Resource>, longest: Duration) -> Result<Self, String> {
        match args.series_every {
            Some(every) if every <= Duration::ZERO || longest.as_nanos() / every.as_nanos() > MAX_SERIES_ROWS => Err(
                format!("--series-every {every}: a run can have at most {MAX_SERIES_ROWS} rows; use a longer interval"),
            ),
            _ => Ok(Self { args, resources }),
        }
    }

    /// The recorder for one run, if any table was requested.
    pub fn recorder(&self, duration: Duration) -> Option<Tables> {
        let TableArgs { tasks, series, series_every } = self.args;
        let every = series.as_ref().map(|_| series_every.unwrap_or_else(|| default_interval(duration)));
        tasks.as_ref().or(series.as_ref()).map(|_| Tables::new(every))
    }

    /// The rows of a finished run, each starting with the cells of `run`.
    pub fn rows(&self, run: &[String], mut tables: Tables) -> [String; 2] {
        tables.finish();
        if self.args.tasks.is_none() {
            tables.tasks.clear();
        }
        rows(run, &self.resources, &tables)
    }

    /// Files without rows. `run` has the columns that tell the runs apart.
    pub fn files(&self, run: &[String]) -> TableFiles {
        TableFiles(headers(run, &self.resources).map(Some))
    }

    /// Writes the requested files, or prints why it cannot.
    pub fn write(&self, files: &TableFiles) -> bool {
        let requested =
            self.args.paths().into_iter().zip(&files.0).filter_map(|(path, text)| Some((path.as_ref()?, text)));
        let failures = requested.filter(|(path, text)| match text {
            Some(text) => !super::write(path, text),
            None => {
                errln!(
                    "{}: the table exceeds {} MiB; use fewer seeds, or --shard",
                    path.display(),
                    MAX_TABLE_BYTES >> 20
                );
                true
            }
        });
        failures.count() == 0
    }
}

impl TableFiles {
    pub fn append(&mut self, rows: [String; 2]) {
        for (file, rows) in self.0.iter_mut().zip(rows) {
            *file = file.take().filter(|text| text.len() + rows.len() <= MAX_TABLE_BYTES).map(|text| text + &rows);
        }
    }
}
