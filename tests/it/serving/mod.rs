//! Whether clients are served: the verdict, conditions, summaries and drills against plain requests.

mod checks;
mod drills;
mod oracle;
mod stacks;
