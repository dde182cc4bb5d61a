//! The promises of docs/compatibility.md: released files, flags and Rust paths keep working.

mod stored_files;
