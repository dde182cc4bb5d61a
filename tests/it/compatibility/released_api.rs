//! Every released public path still resolves, and released structs and enums keep their fields and variants.
//!
//! The compiler does the checking: an error in `items` means that a change would break programs written against a
//! release. Restore the path, for example with a hidden re-export. `tests/released-api/generate.py` adds a release.
//!
//! Not checked: signatures, field types, trait implementations, generic methods and the members of generic types.
#![allow(dead_code, deprecated, unused_imports)]
#![allow(clippy::all, reason = "generated code")]

/// The names can be imported from a module or enum.
macro_rules! imports {
    ($($parent:ident)::+: $($name:ident)+) => {
        const _: () = {
            use $($parent)::+::{$($name as _),+};
        };
    };
}

/// The names are functions, methods, constants or constructors of a module or type.
macro_rules! values {
    ($($parent:ident)::+: $($name:ident)+) => {
        const _: () = {
            use $($parent)::+ as Parent;
            fn check() {
                $(let _ = Parent::$name;)+
            }
        };
    };
}

/// A struct has at least these public fields.
macro_rules! fields {
    ($($path:ident)::+: $($field:tt)+) => {
        const _: () = {
            fn check($($path)::+ { $($field: _,)+ .. }: &$($path)::+) {}
        };
    };
}

/// A struct has exactly these fields, so callers can still construct and destructure it.
macro_rules! all_fields {
    ($($path:ident)::+: $($field:tt)+) => {
        const _: () = {
            fn check($($path)::+ { $($field: _),+ }: &$($path)::+) {}
        };
    };
}

/// An enum has exactly these variants with exactly these fields, and each variant can be imported.
macro_rules! all_variants {
    ($($path:ident)::+: $($variant:ident $(($($field:tt),+))?)+) => {
        const _: () = {
            use $($path)::+::{self as Enum, $($variant as _),+};
            fn check(value: &Enum) {
                match value {
                    $(Enum::$variant { $($($field: _),+)? } => {})+
                }
            }
        };
    };
}

/// Members that cannot be named without type arguments. They are listed so that `.ci/released-api` knows them as released.
macro_rules! unchecked {
    ($($path:ident)::+: $($name:tt)+) => {};
}

/// The test hooks of the `mutants` feature, which the generated list does not cover.
#[cfg(feature = "mutants")]
fn reseeding_hooks() {
    use swarmlab::swarm::{agent::Agent, dispatcher::Dispatcher, orchestrator::Orchestrators, scheduler::Scheduler};
    let _ = (Agent::redraw, Dispatcher::redraw, Orchestrators::redraw_slots, Scheduler::redraw);
    let _ = (Agent::reseed, Dispatcher::reseed, Orchestrators::reshuffle_slots, Scheduler::set_ties);
}

#[rustfmt::skip]
mod items;
