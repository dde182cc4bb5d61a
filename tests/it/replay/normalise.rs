//! Normalises output for comparison by masking what varies between runs: IDs, times, ages, addresses and keys.

use crate::support::cluster::cells;
use regex::Regex;
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::thread::LocalKey;

/// The capacity of a cache. Polling mostly produces text that was already normalised.
const CACHE_CAPACITY: usize = 20_000;

/// A thread's results of a function, by input.
pub type Cache<T> = RefCell<BTreeMap<String, T>>;

/// Returns `compute(text)`, from `cache` if possible.
pub fn cached<T: Clone>(cache: &'static LocalKey<Cache<T>>, text: &str, compute: fn(&str) -> T) -> T {
    cache.with_borrow_mut(|cache| {
        if let Some(result) = cache.get(text) {
            return result.clone();
        }
        if cache.len() == CACHE_CAPACITY {
            cache.clear();
        }
        let result = compute(text);
        cache.insert(text.to_owned(), result.clone());
        result
    })
}

/// Compiles a pattern with ASCII word boundaries. Unicode ones select a much slower engine for text that has a `…`.
fn compile(pattern: &str) -> Regex {
    Regex::new(&pattern.replace(r"\b", r"(?-u:\b)")).expect("a pattern")
}

static PATTERNS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    [
        (r"SWMTKN-1-[0-9a-z]{49,50}-[0-9a-z]{24,25}", "<token>"),
        (r"SWMKEY-1-[0-9A-Za-z+/]+", "<key>"),
        (r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", "<certificate>"),
        (r"\b[0-9A-Za-z+/]{60,}={0,2}", "<base64>"),
        (r"\b[0-9a-f]{64}\b", "<hex>"),
        (r"\b[0-9a-z]{25}\b", "<id>"),
        (r"\b(?:[0-9a-f]{2}:){5}[0-9a-f]{2}\b", "<mac>"),
        (r"\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)", "<time>"),
        (r"\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)? \+0000 (?i:utc)", "<time>"),
        (r"\b(?:[Aa]bout an?|[Ll]ess than a|\d+) (?:second|minute|hour|day|week|month|year)s?(?: ago)?", "<age>"),
        // The host's DNS server, and ephemeral ports.
        (r"\b10\.(?:255\.255\.53|90\.0\.1)(:53\b|\)\])", "<server>$1"),
        (r"(\b\d+\.\d+\.\d+\.\d+):(?:3[2-9]|[45]\d|60)\d{3}\b", "$1:<port>"),
        (r"\b(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) [ \d]\d \d\d:\d\d\b", "<date>"),
        (r"\b\d\d:\d\d:\d\d\b", "<clock>"),
        // Interface indexes.
        (r"(?m)^\d+: (\w+)@if\d+:", "<number>: $1@if<number>:"),
        (r"(?m)^\d+: (eth\d) ", "<number>: $1 "),
        // Round-trip times.
        (r"(time|min/avg/max) ?= ?[\d./]+ ms", "$1=<short>"),
        // The socket path of the recording setup.
        (r"/var/lib/lab/\w+/docker\.sock", "/var/run/docker.sock"),
        (r#""Index": ?\d+"#, "\"Index\": <version>"),
        (r" {2,}", "  "),
        (r"(?m) +$", ""),
    ]
    .into_iter()
    .map(|(pattern, word)| (compile(pattern), word))
    .collect()
});

/// A generated container name, such as `eager_turing`.
static GENERATED_NAME: LazyLock<Regex> = LazyLock::new(|| compile(r"\b[a-z]{3,}_[a-z]{3,}\b"));

/// Real words that match the pattern of generated names.
const NOT_GENERATED: [&str; 13] = [
    "docker_gwbridge",
    "exec_create",
    "exec_die",
    "exec_start",
    "health_status",
    "graceful_stop",
    "preferred_lft",
    "rollback_completed",
    "rollback_paused",
    "rollback_started",
    "under_score",
    "valid_lft",
    "vxlanid_list",
];

static ID: LazyLock<Regex> =
    LazyLock::new(|| compile(r"\b(?:[0-9a-f]{64}|[0-9a-z]{50}|[0-9a-z]{49}|[0-9a-z]{25}|[0-9a-f]{12}|[0-9a-z]{12})\b"));

/// Distinguishes a short ID from a twelve-letter word.
fn is_id(word: &str) -> bool {
    word.len() != 12 || word.bytes().any(|byte| byte.is_ascii_digit())
}

/// The IDs in a text, in order.
pub fn ids(text: &str) -> Vec<&str> {
    ID.find_iter(text).map(|found| found.as_str()).filter(|word| is_id(word)).collect()
}

/// Replaces random and time-dependent values with placeholders.
pub fn mask(text: &str) -> String {
    thread_local! {
        static CACHE: Cache<String> = const { RefCell::new(BTreeMap::new()) };
    }
    cached(&CACHE, text, mask_uncached)
}

fn mask_uncached(text: &str) -> String {
    let mut masked = text.replace('\r', "");
    for (pattern, placeholder) in PATTERNS.iter() {
        masked = pattern.replace_all(&masked, *placeholder).into_owned();
    }
    let mask_name = |found: &regex::Captures| {
        if NOT_GENERATED.contains(&&found[0]) { found[0].to_owned() } else { "<name>".to_owned() }
    };
    masked = GENERATED_NAME.replace_all(&masked, mask_name).into_owned();
    let short = |found: &regex::Captures| if is_id(&found[0]) { "<id>".to_owned() } else { found[0].to_owned() };
    ID.replace_all(&masked, short).trim_end().to_owned()
}

/// An output reduced for loose comparison: its normalised lines and the ages in them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LooseOutput {
    /// Sorted, unless Docker defines their order.
    pub lines: Vec<String>,
    /// The ages in each line, as ranges of seconds. Sorted, because the order of rows may be random.
    pub ages: Vec<Vec<(i64, i64)>>,
}

/// The permitted difference between ages in seconds, plus a tenth of the age.
const AGE_TOLERANCE: i64 = 3;

impl LooseOutput {
    /// Whether the ages are close.
    pub fn ages_match(&self, other: &Self) -> bool {
        let near = |(a, b): (&(i64, i64), &(i64, i64))| {
            let slack = AGE_TOLERANCE + a.0.min(b.0) / 10;
            a.0 - slack < b.1 && b.0 - slack < a.1
        };
        self.ages.len() == other.ages.len()
            && self.ages.iter().zip(&other.ages).all(|(a, b)| a.len() == b.len() && a.iter().zip(b).all(near))
    }
}

/// The ages in a text, as ranges of seconds.
fn ages(text: &str) -> Vec<(i64, i64)> {
    static AGE: LazyLock<Regex> =
        LazyLock::new(|| compile(r"\b([Aa]bout an?|[Ll]ess than a|\d+) (second|minute|hour|day|week|month|year)s?\b"));
    let seconds = |unit: &str| match unit {
        "second" => 1,
        "minute" => 60,
        "hour" => 3_600,
        "day" => 86_400,
        "week" => 604_800,
        "month" => 2_592_000,
        _ => 31_536_000,
    };
    let age = |found: regex::Captures| {
        let unit = seconds(&found[2]);
        match &found[1] {
            count if count.starts_with(|c: char| c.is_ascii_digit()) => {
                let count: i64 = count.parse().unwrap_or_default();
                (count * unit, (count + 1) * unit)
            }
            "Less than a" | "less than a" => (0, unit),
            _ => (unit, 2 * unit),
        }
    };
    AGE.captures_iter(text).map(age).collect()
}

fn mask_json(value: &Value) -> Value {
    match value {
        Value::String(text) => mask(text).into(),
        Value::Array(all) => all.iter().map(mask_json).collect(),
        Value::Object(all) => {
            let entry = |(key, value): (&String, &Value)| match key.as_str() {
                "Index" => (key.clone(), Value::from("<version>")),
                _ => (mask(key), mask_json(value)),
            };
            let mut entries: Vec<_> = all.iter().map(entry).collect();
            // The order of keys that are IDs is random.
            if entries.iter().any(|(key, _)| key.starts_with('<')) {
                entries.sort_by(|a, b| (&a.0, a.1.to_string()).cmp(&(&b.0, b.1.to_string())));
            }
            entries.into_iter().map(|(key, value)| Value::Array(vec![key.into(), value])).collect()
        }
        other => other.clone(),
    }
}

/// Reduces an output for loose comparison. Also ignores task placement, row order and intermediate progress lines.
pub fn loose_output(text: &str) -> LooseOutput {
    if let Ok(value) = serde_json::from_str::<Value>(text) {
        return LooseOutput { lines: vec![mask_json(&value).to_string()], ages: Vec::new() };
    }
    let lines: Vec<&str> = text.lines().collect();
    if lines.iter().any(|line| line.starts_with("Usage:  docker")) {
        return LooseOutput { lines: lines.iter().filter_map(|line| help_item(line)).collect(), ages: Vec::new() };
    }
    if lines.iter().any(|line| line.starts_with("overall progress:") || line.starts_with("verify:")) {
        return LooseOutput { lines: progress(&lines), ages: Vec::new() };
    }
    let mut rest = &lines[..];
    let mut output = LooseOutput::default();
    if HEADERS.iter().any(|header| text.starts_with(header)) {
        let end = lines.iter().position(|line| line.is_empty()).unwrap_or(lines.len());
        output = table(&lines[..end]);
        rest = &lines[end..];
    }
    let rest: Vec<&str> = rest.iter().copied().filter(|line| !describes_host(line)).collect();
    output.ages.extend(rest.iter().map(|line| ages(line)).filter(|ages| !ages.is_empty()));
    output.ages.sort();
    let mut normalised: Vec<String> = mask(&rest.join("\n")).lines().map(mask_placement).collect();
    // Lists of tasks, containers and runtimes are unordered.
    if normalised.iter().all(|line| line.contains(".<slot>")) {
        normalised.sort();
    }
    for line in normalised.iter_mut().filter(|line| line.trim_start().starts_with("Runtimes:")) {
        let mut words: Vec<&str> = line.split_whitespace().collect();
        words.sort_unstable();
        *line = words.join(" ");
    }
    output.lines.extend(normalised);
    output
}

/// The first titles of tables that are compared by column.
const HEADERS: [&str; 5] = ["ID ", "CONTAINER ID ", "NETWORK ID ", "NAME ", "DRIVER "];

/// Reduces a table to its cell values, and whether its spacing and row order are correct.
fn table(lines: &[&str]) -> LooseOutput {
    let rows = cells(lines);
    let header = &rows[0];
    let column = |name: &str| header.iter().position(|title| title == name);
    let mut normalised = vec![format!("{}; well spaced: {}", header.join(" | "), well_spaced(lines, header))];
    let nodes = column("MANAGER STATUS").is_some();
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    let mut row_ages = Vec::new();
    for row in &rows[1..] {
        let cell = |(name, cell): (&String, &String)| match name.as_str() {
            // Leadership is random, but the `*` that marks the queried node is not.
            "ID" if nodes && cell.ends_with('*') => "<id> *".to_owned(),
            "HOSTNAME" if nodes => cell.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned(),
            "ID" | "CONTAINER ID" | "NETWORK ID" => "<id>".to_owned(),
            "NODE" if !cell.is_empty() => "<node>".to_owned(),
            "NAME" | "NAMES" => mask_slot(cell),
            _ => mask(cell),
        };
        let text = header.iter().zip(row).map(cell).collect::<Vec<_>>().join(" | ");
        let ages = row.iter().flat_map(|cell| ages(cell)).collect::<Vec<_>>();
        if !ages.is_empty() {
            row_ages.push(ages);
        }
        // History rows stay with their slot's current task.
        let history = column("NAME").is_some_and(|name| row[name].starts_with("\\_ "));
        match groups.last_mut().filter(|_| history) {
            Some(group) => group.1.push(text),
            None => groups.push((text, Vec::new())),
        }
    }
    if column("NODE").is_some() || nodes || column("NAMES").is_some() {
        normalised.push(format!("in order: {}", in_order(&rows)));
        if let Some((node, name)) = column("NODE").zip(column("NAME")) {
            normalised.push(spread(
                rows[1..].iter().filter(|row| !row[name].starts_with('\\')).map(|row| row[node].as_str()),
            ));
        }
        groups.sort();
    }
    normalised.extend(groups.into_iter().flat_map(|(first, history)| std::iter::once(first).chain(history)));
    LooseOutput { lines: normalised, ages: row_ages }
}

/// Whether each column has Docker's width: the longest cell plus three, and at least ten.
fn well_spaced(lines: &[&str], titles: &[String]) -> bool {
    let mut from = 0;
    titles[1..].iter().all(|title| {
        let Some((next, _)) =
            lines[0].match_indices(title.as_str()).find(|&(at, _)| at > from && lines[0][..at].ends_with("  "))
        else {
            return false;
        };
        let cell =
            |line: &&str| line.chars().skip(from).take(next - from).collect::<String>().trim_end().chars().count();
        let widest = lines.iter().map(cell).max().unwrap_or_default();
        let width = next - std::mem::replace(&mut from, next);
        width == (widest + 3).max(10)
    })
}

/// The sorted task counts per node, and the kinds of node that have tasks.
fn spread<'a>(nodes: impl Iterator<Item = &'a str>) -> String {
    let mut per_node: BTreeMap<&str, usize> = BTreeMap::new();
    nodes.filter(|node| !node.is_empty()).for_each(|node| *per_node.entry(node).or_default() += 1);
    let mut counts: Vec<usize> = per_node.values().copied().collect();
    counts.sort_unstable();
    let mut kinds: Vec<&str> =
        per_node.keys().map(|name| name.trim_end_matches(|c: char| c.is_ascii_digit())).collect();
    kinds.dedup();
    if counts.iter().sum::<usize>() == 1 {
        kinds.clear();
    }
    format!("spread: {counts:?} over {kinds:?}")
}

/// Whether the rows are in natural name order, or newest first if there is no name column.
fn in_order(rows: &[Vec<String>]) -> bool {
    let name_column = rows[0].iter().position(|title| title == "HOSTNAME" || title == "NAME");
    let natural = |text: &str| {
        let text = text.trim_start_matches("\\_ ");
        let digits = text.len() - text.trim_end_matches(|c: char| c.is_ascii_digit()).len();
        let (name, number) = text.split_at(text.len() - digits);
        (name.to_owned(), number.parse::<u64>().unwrap_or_default())
    };
    match name_column {
        Some(name_column) => rows[1..].is_sorted_by_key(|row| natural(&row[name_column])),
        None => rows[1..].is_sorted_by_key(|row| ages(&row.join(" ")).first().map(|age| age.0)),
    }
}

/// Normalises progress output, whose lines depend on when the client polled.
fn progress(lines: &[&str]) -> Vec<String> {
    let mut normalised: Vec<String> = lines.iter().map(|line| mask_progress_slot(&mask(line))).collect();
    // Intermediate counts may or may not have been observed.
    let is_intermediate = |line: &String| {
        let counts = line.strip_prefix("overall progress: ").and_then(|rest| rest.split_once(" out of "));
        counts.is_some_and(|(done, total)| done != "0" && !total.starts_with(&format!("{done} ")))
    };
    if normalised.iter().any(|line| line.ends_with(" converged")) {
        normalised.retain(|line| !is_intermediate(line));
    }
    normalised.sort();
    normalised.dedup();
    normalised
}

/// Masks the slot number of a progress line.
fn mask_progress_slot(line: &str) -> String {
    static SLOT: LazyLock<Regex> = LazyLock::new(|| compile(r"^\d+/(\d+): +"));
    SLOT.replace(line, "<slot>/$1: ").into_owned()
}

/// Reduces a help line to its usage, heading, command or flag, because swarmlab has its own descriptions.
fn help_item(line: &str) -> Option<String> {
    static NAMES: LazyLock<Regex> = LazyLock::new(|| {
        compile(r"^(?:Usage:.*|[A-Z][A-Za-z ]+:|  [a-z][a-z-]+ | {2,6}(?:-\w, )?--[a-z-]+(?: [a-z-]+)?)")
    });
    NAMES.find(line).map(|found| found.as_str().trim().to_owned())
}

/// Whether a line of `docker info` describes the host rather than Docker.
fn describes_host(line: &str) -> bool {
    const HOST_FIELDS: [&str; 10] = [
        "Cgroup Driver:",
        "Cgroup Version:",
        "cgroupns",
        "Kernel Version:",
        "Operating System:",
        "ID:",
        "Docker Root Dir:",
        "UserlandProxyPath:",
        "WARNING: Support for cgroup v1",
        "Images:",
    ];
    HOST_FIELDS.iter().any(|start| line.trim_start().starts_with(start))
}

/// Masks the slot and node in a line about a task.
fn mask_placement(line: &str) -> String {
    static NODE: LazyLock<Regex> = LazyLock::new(|| compile(r"\b(?:manager|worker)\d\b"));
    static TASK: LazyLock<Regex> = LazyLock::new(|| compile(r"^(<name>|[a-z][a-z0-9_-]*)\.\d+ "));
    if TASK.is_match(line) {
        let line = TASK.replace(line, "$1.<slot> ");
        return NODE.replace_all(&line, "<node>").into_owned();
    }
    mask_slot(line)
}

/// Masks the slot in a task name.
fn mask_slot(text: &str) -> String {
    static SLOT: LazyLock<Regex> = LazyLock::new(|| compile(r"(<name>|\b[a-z][a-z0-9_-]*)\.\d+(\.<id>|$)"));
    SLOT.replace_all(&mask(text), "$1.<slot>$2").into_owned()
}

/// Maps recorded IDs to simulated ones, learned from the outputs of the same commands.
#[derive(Clone, Debug, Default)]
pub struct IdMap {
    simulated: BTreeMap<String, String>,
}

impl IdMap {
    /// Pairs up the IDs in the recorded and simulated outputs of a command.
    pub fn learn(&mut self, recorded: &str, simulated: &str) {
        let (recorded, simulated) = (ids(recorded), ids(simulated));
        if recorded.len() == simulated.len() {
            for (recorded, simulated) in recorded.into_iter().zip(simulated) {
                if recorded.len() == simulated.len() || recorded.len() >= 49 {
                    self.simulated.entry(recorded.to_owned()).or_insert_with(|| simulated.to_owned());
                }
            }
        }
    }

    /// Whether each ID in the simulated text stands for the same object as its counterpart in the recorded text.
    pub fn same_objects(&self, recorded: &str, simulated: &str) -> bool {
        let expected = ids(recorded).into_iter().map(|id| self.simulated.get(id).map(String::as_str));
        expected.eq(ids(simulated).into_iter().map(Some))
    }

    /// Replaces the recorded IDs in a command with simulated ones. Prefixes and deliberate typos are preserved.
    pub fn translate(&self, line: &str) -> String {
        let simulated = |found: &regex::Captures| {
            let word = &found[0];
            let exact = self.simulated.get(word).cloned();
            let by_prefix = || {
                let (_, simulated) =
                    self.simulated.range(word.to_owned()..).next().filter(|(id, _)| id.starts_with(word))?;
                simulated.get(..word.len()).map(str::to_owned)
            };
            let mistyped = || {
                self.simulated.iter().find_map(|(recorded, simulated)| {
                    let differ = |(a, b): (char, char)| a != b;
                    let near = recorded.len() == word.len()
                        && recorded.chars().zip(word.chars()).filter(|&p| differ(p)).count() <= 2;
                    near.then(|| {
                        let pairs = recorded.chars().zip(word.chars()).zip(simulated.chars());
                        pairs
                            .map(|((recorded, typed), simulated)| {
                                if recorded == typed {
                                    simulated
                                } else if simulated == 'a' {
                                    'b'
                                } else {
                                    'a'
                                }
                            })
                            .collect()
                    })
                })
            };
            exact.or_else(by_prefix).or_else(mistyped).unwrap_or_else(|| word.to_owned())
        };
        ID.replace_all(line, simulated).into_owned()
    }
}
