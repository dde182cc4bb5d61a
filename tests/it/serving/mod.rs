//! Whether clients are served: the verdict, conditions, summaries and drills against plain requests.

mod checks;
mod data;
mod drills;
mod oracle;
mod stacks;
mod statuses;
mod watched;
