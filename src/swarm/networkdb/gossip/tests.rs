//! Gossip tests: individual rules, measurements from real swarms, random schedules, and comparisons of the two
//! fidelities with each other and with epidemic theory.

mod convergence;
mod fidelity;
mod measure;
mod properties;
mod recorded;
mod rules;
