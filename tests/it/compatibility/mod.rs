//! The promises of docs/compatibility.md: released files, flags and Rust paths keep working.

mod client_by_hand;
mod released_api;
mod stored_files;
