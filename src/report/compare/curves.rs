//! A column as curves over the first varied key, with confidence intervals: as text, and as data for an SVG image.

use super::chart::{Chart, number, value, variant_name};
use crate::scenario::compare::{Axis, Estimate, Summary};
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

/// One for each curve. A chart with more curves is shown only as a table.
const MARKERS: [char; 8] = ['●', '○', '■', '□', '▲', '△', '◆', '◇'];
/// The height of a text plot in lines, and its largest width in columns.
const ROWS: usize = 11;
const MAX_COLUMNS: usize = 100;
/// The width that a text plot is spread to.
const COLUMNS: usize = 60;
/// Means that differ by more than this factor get a logarithmic scale.
const MAX_LINEAR_RATIO: f64 = 30.0;
/// The size of the SVG plot area, without its labels.
const WIDTH: f64 = 780.0;
const HEIGHT: f64 = 240.0;
/// The width of a character of a tick label in the SVG image.
const CHARACTER_WIDTH: f64 = 8.0;

/// The vertical axis.
struct Scale {
    low: f64,
    high: f64,
    is_logarithmic: bool,
}

fn interval(estimate: Estimate) -> (f64, f64) {
    estimate.interval().unwrap_or((estimate.mean, estimate.mean))
}

impl Scale {
    fn of(estimates: &[Estimate]) -> Self {
        let means = || estimates.iter().map(|estimate| estimate.mean);
        let (least, most) = (means().fold(f64::INFINITY, f64::min), means().fold(0.0, f64::max));
        let high = estimates.iter().map(|estimate| interval(*estimate).1).fold(0.0, f64::max);
        let is_logarithmic = least > 0.0 && most > least * MAX_LINEAR_RATIO;
        let low = match least {
            _ if is_logarithmic => least,
            0.0.. => 0.0,
            _ => estimates.iter().map(|estimate| interval(*estimate).0).fold(0.0, f64::min),
        };
        Self { low, high: if high > low { high } else { low + 1.0 }, is_logarithmic }
    }

    /// From 0 at the top to 1 at the bottom.
    fn depth(&self, value: f64) -> f64 {
        let (Self { low, high, .. }, value) = (self, value.clamp(self.low, self.high));
        if self.is_logarithmic { (high / value).ln() / (high / low).ln() } else { (high - value) / (high - low) }
    }

    fn label(&self, depth: f64) -> String {
        let Self { low, high, .. } = self;
        let mean = if self.is_logarithmic { high * (low / high).powf(depth) } else { high - (high - low) * depth };
        number(Estimate { count: 1, mean, margin: None })
    }
}

pub(super) struct Curves<'a> {
    chart: &'a Chart<'a>,
    axis: &'a Axis,
    series: usize,
    scale: Scale,
}

impl<'a> Curves<'a> {
    /// `None` if nothing is varied, if there are no values, or if there are too many curves to tell apart.
    pub(super) fn of(chart: &'a Chart<'a>) -> Option<Self> {
        let (axis, series) = (chart.comparison.grid.axes.first()?, chart.comparison.series());
        let estimates: Vec<Estimate> = chart.rows.iter().filter_map(|row| row.value).collect();
        (series <= MARKERS.len() && !estimates.is_empty()).then(|| Self {
            chart,
            axis,
            series,
            scale: Scale::of(&estimates),
        })
    }

    /// The points of one curve, by the index of the key's value. A gap has no estimate.
    fn points(&self, series: usize) -> impl Iterator<Item = (usize, &Summary)> {
        self.chart.rows.iter().skip(series).step_by(self.series).enumerate()
    }

    fn name(&self, series: usize) -> String {
        variant_name(self.chart.comparison, series, 1)
    }

    /// The values of the key are evenly spaced, and the curves are one column apart so that no point hides another.
    pub(super) fn to_text(&self) -> Option<String> {
        let values = &self.axis.values;
        let widest = values.iter().map(|value| value.width()).max()?;
        let step = (COLUMNS / values.len()).max(widest.max(self.series) + 1);
        let canvas_width = step * values.len();
        if canvas_width > MAX_COLUMNS {
            return None;
        }
        let mut canvas = vec![vec![' '; canvas_width]; ROWS];
        let row = |depth: f64| (depth * (ROWS - 1) as f64).round() as usize;
        let points = |series| {
            let place = move |(index, row): (usize, &Summary)| Some((index * step + series, row.value?));
            self.points(series).map(place).collect::<Vec<_>>()
        };
        for pair in (0..self.series).map(points).collect::<Vec<_>>().iter().flat_map(|points| points.windows(2)) {
            let [Some((left, from)), Some((right, to))] = *pair else { continue };
            let (from, to) = (self.scale.depth(from.mean), self.scale.depth(to.mean));
            for column in (left..right).step_by(2) {
                canvas[row(from + (to - from) * (column - left) as f64 / step as f64)][column] = '·';
            }
        }
        for (series, marker) in MARKERS.into_iter().enumerate().take(self.series) {
            for (column, estimate) in points(series).into_iter().flatten() {
                let (low, high) = interval(estimate);
                let (top, bottom) = (row(self.scale.depth(high)), row(self.scale.depth(low)));
                canvas[top..=bottom].iter_mut().for_each(|line| line[column] = '│');
                canvas[row(self.scale.depth(estimate.mean))][column] = marker;
            }
        }
        let label = |row: usize| row.is_multiple_of(ROWS / 2).then(|| self.scale.label(row as f64 / (ROWS - 1) as f64));
        let margin = (0..ROWS).filter_map(label).map(|label| label.len()).max()? + 2;
        let mut lines = Vec::new();
        for (index, line) in canvas.into_iter().enumerate() {
            let (label, edge) = label(index).map_or((String::new(), '│'), |label| (label, '┤'));
            lines.push(format!("{label:>margin$} {edge} {}", String::from_iter(line)));
        }
        let ticks = format!("┬{}", "─".repeat(step - 1)).repeat(values.len());
        lines.push(format!("{:margin$} └─{ticks}", ""));
        let labels: String = values.iter().map(|value| value.clone() + &" ".repeat(step - value.width())).collect();
        lines.push(format!("{:margin$}   {labels}{}", "", self.axis.key));
        let mut legend = Vec::new();
        if self.series > 1 {
            legend.extend((0..self.series).map(|series| format!("{} {}", MARKERS[series], self.name(series))));
        }
        legend.extend(self.scale.is_logarithmic.then(|| "(logarithmic scale)".to_owned()));
        let per_line = if legend.join("   ").width() <= canvas_width { legend.len().max(1) } else { 1 };
        lines.extend(legend.chunks(per_line).map(|entries| format!("{:margin$}   {}", "", entries.join("   "))));
        Some(lines.iter().map(|line| format!("{}\n", line.trim_end())).collect())
    }

    /// From 0 to 1. Ascending numbers with the same unit are to scale, and other values are evenly spaced.
    fn positions(&self) -> Vec<f64> {
        let values = &self.axis.values;
        let unit = values[0].trim_start_matches(|c: char| c.is_ascii_digit() || "-.".contains(c));
        let parse = |value: &String| value.strip_suffix(unit)?.parse::<f64>().ok().filter(|number| number.is_finite());
        let numbers = (values.iter().map(parse).collect::<Option<Vec<_>>>())
            .filter(|numbers| numbers.is_sorted_by(|a, b| a < b))
            .unwrap_or_else(|| (0..values.len()).map(|index| index as f64).collect());
        let range = (numbers[numbers.len() - 1] - numbers[0]).max(f64::MIN_POSITIVE);
        numbers.iter().map(|number| (number - numbers[0]) / range).collect()
    }

    /// The context of the SVG image in page.html.
    pub(super) fn to_context(&self) -> Value {
        let positions = self.positions();
        let pixels = |length: f64| format!("{length:.1}");
        let y = |value: f64| pixels(HEIGHT * self.scale.depth(value));
        let curve = |series: usize| {
            let (mut path, mut pen, mut points) = (String::new(), 'M', Vec::new());
            for (index, row) in self.points(series) {
                let Some(estimate) = row.value else {
                    pen = 'M';
                    continue;
                };
                // A small offset keeps the intervals of different curves apart.
                let x = pixels(WIDTH * positions[index] + 4.0 * (series as f64 - (self.series - 1) as f64 / 2.0));
                path += &format!("{}{x} {}", std::mem::replace(&mut pen, 'L'), y(estimate.mean));
                let (low, high) = interval(estimate);
                let name = variant_name(self.chart.comparison, row.variant, 0);
                points.push(json!({
                    "x": x, "y": y(estimate.mean), "low": y(low), "high": y(high),
                    "title": format!("{name}: {} {}", value(row), self.chart.verdict(row)).trim_end(),
                }));
            }
            json!({"name": self.name(series), "marker": MARKERS[series], "path": path, "points": points})
        };
        let mut free_from = f64::NEG_INFINITY;
        let x_ticks = self.axis.values.iter().zip(&positions).filter_map(|(value, position)| {
            let (x, half) = (WIDTH * position, CHARACTER_WIDTH * (value.width() + 1) as f64 / 2.0);
            (x - half >= free_from).then(|| {
                free_from = x + half;
                json!({"x": pixels(x), "text": value})
            })
        });
        let x_ticks: Value = x_ticks.collect();
        let y_tick = |depth: f64| json!({"y": pixels(HEIGHT * depth), "text": self.scale.label(depth)});
        json!({
            "key": self.axis.key, "logarithmic": self.scale.is_logarithmic, "x_ticks": x_ticks,
            "y_ticks": Value::from([0.0, 0.25, 0.5, 0.75, 1.0].map(y_tick)),
            "series": (0..self.series).map(curve).collect::<Value>(),
        })
    }
}
