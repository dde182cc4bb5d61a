//! The `docker` client: commands, flags, output and stacks.

mod events;
mod local_objects;
mod service_flags;
mod services;
mod stack;
mod tutorials;
mod usage;
