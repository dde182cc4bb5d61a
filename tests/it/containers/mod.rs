//! Containers and images on a single engine.

mod commands;
mod images;
mod standalone;
