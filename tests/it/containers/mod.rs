//! Containers and images on a single engine.

mod commands;
mod images;
mod mounts;
mod permissions;
mod standalone;
mod validation;
