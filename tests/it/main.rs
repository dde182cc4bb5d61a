//! Integration tests, one module per feature. They form a single binary, so that they link once.
//!
//! `support` holds the shared helpers.

#![cfg_attr(not(target_os = "linux"), allow(dead_code, unused_imports, reason = "some tests need Unix or Linux"))]

#[path = "../api/documented.rs"]
mod api;
mod architecture;
mod cases;
mod cli;
mod compatibility;
mod containers;
mod diagram;
mod docker;
mod drill;
mod drill_advice;
mod incident;
mod lessons;
mod load;
mod manual;
mod network;
mod replay;
mod scenarios;
mod scheduling;
mod serving;
mod shell;
mod support;
mod swarm;
mod tui;
mod why;
