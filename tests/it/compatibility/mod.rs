//! The promise of docs/compatibility.md: what a release has stored keeps opening.

mod stored_files;
