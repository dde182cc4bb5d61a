//! The parameter grid of an experiment: every combination of the values of `--vary`.

use crate::scenario::{MAX_GRID_KEYS, MAX_GRID_POINTS, Override};
use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// Keys that cannot affect the results of a comparison, with the reasons.
const INERT_KEYS: [(&str, &str); 6] = [
    ("seed", "a comparison takes its seeds from --seeds"),
    ("name", "it does not affect a run"),
    ("about", "it does not affect a run"),
    ("format", "it does not affect a run"),
    ("strict", "it does not affect a run"),
    ("threshold", "a comparison does not evaluate thresholds"),
];

/// One key with the values to try, parsed from `KEY=A,B,C`. The key is that of an [`Override`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Axis {
    /// The key, as written.
    pub key: String,
    /// Its values, as written.
    pub values: Vec<String>,
}

impl FromStr for Axis {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let setting: Override =
            text.parse().map_err(|_| "expected KEY=A,B,C, such as rate=50,100,200 or cluster.workers=3,5")?;
        let values = split_values(setting.value())?;
        if values.len() < 2 {
            return Err("give at least two values, separated by commas; --set changes a key to one value".into());
        }
        if values.len() > MAX_GRID_POINTS {
            return Err(format!("more than {MAX_GRID_POINTS} values"));
        }
        for (index, value) in values.iter().enumerate() {
            if value.is_empty() {
                return Err(format!("value {} is empty; remove its comma, or write \"\"", index + 1));
            }
            if values[..index].contains(value) {
                return Err(format!("the value {value} is repeated"));
            }
        }
        Ok(Self { key: setting.key().trim().to_owned(), values })
    }
}

/// Splits at the commas outside quotes and brackets, so that `uniform(1, 2)` is one value.
fn split_values(text: &str) -> Result<Vec<String>, String> {
    let (mut values, mut start, mut depth, mut quote) = (Vec::new(), 0, 0usize, None);
    for (at, c) in text.char_indices() {
        match (quote, c) {
            (Some(open), _) => quote = Some(open).filter(|open| *open != c),
            (None, '"' | '\'') => quote = Some(c),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth = depth.saturating_sub(1),
            (None, ',') if depth == 0 => {
                values.push(text[start..at].trim().to_owned());
                start = at + 1;
            }
            (None, _) => {}
        }
    }
    if depth > 0 || quote.is_some() {
        return Err(format!("value {} has an unclosed quote or bracket", values.len() + 1));
    }
    values.push(text[start..].trim().to_owned());
    Ok(values)
}

/// Every combination of the values of some keys. Without keys, it has a single point.
///
/// Points are numbered so that the last key changes fastest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grid {
    pub(crate) axes: Vec<Axis>,
}

impl Grid {
    /// `fixed` are the overrides that apply to every point.
    ///
    /// # Errors
    ///
    /// Fails if the grid is too large, or if a key is repeated, is also in `fixed` or cannot affect a run.
    pub fn new(axes: Vec<Axis>, fixed: &[Override]) -> Result<Self, String> {
        if axes.len() > MAX_GRID_KEYS {
            return Err(format!("{} keys are varied; at most {MAX_GRID_KEYS} are allowed", axes.len()));
        }
        let points = axes.iter().fold(1usize, |points, axis| points.saturating_mul(axis.values.len()));
        if !(1..=MAX_GRID_POINTS).contains(&points) {
            return Err(format!("--vary gives {points} combinations; at most {MAX_GRID_POINTS} are allowed"));
        }
        let mut earlier = fixed.to_vec();
        for Axis { key, .. } in &axes {
            let setting: Override = format!("{key}=").parse()?;
            if let Some((_, reason)) = INERT_KEYS.iter().find(|(inert, _)| *inert == setting.path()[0]) {
                return Err(format!("`{key}` cannot be varied: {reason}"));
            }
            if earlier.iter().any(|other| other.has_key_of(&setting)) {
                return Err(format!("`{key}` is given twice; keep one --vary or --set for it"));
            }
            earlier.push(setting);
        }
        Ok(Self { axes })
    }

    /// The number of points.
    pub fn size(&self) -> usize {
        self.axes.iter().map(|axis| axis.values.len()).product()
    }

    /// The overrides that turn a scenario into the one for this point.
    pub fn overrides(&self, point: usize) -> Vec<Override> {
        let setting = |(key, value)| Some(format!("{key}={value}").parse::<Override>().ok()?.varied());
        self.settings(point).filter_map(setting).collect()
    }

    /// Each key with its value at a point.
    pub(crate) fn settings(&self, point: usize) -> impl Iterator<Item = (&str, &str)> {
        let axes = self.axes.iter().enumerate();
        axes.map(move |(index, axis)| (axis.key.as_str(), axis.values[self.coordinate(point, index)].as_str()))
    }

    /// The index of the value that a key has at a point.
    pub(crate) fn coordinate(&self, point: usize, axis: usize) -> usize {
        point / self.stride(axis) % self.axes[axis].values.len()
    }

    /// The distance between points that differ only by one step of a key.
    pub(crate) fn stride(&self, axis: usize) -> usize {
        self.axes[axis + 1..].iter().map(|axis| axis.values.len()).product()
    }
}
