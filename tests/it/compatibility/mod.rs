//! The promises of docs/compatibility.md: released files, flags and Rust paths keep working.

mod released_api;
mod stored_files;
