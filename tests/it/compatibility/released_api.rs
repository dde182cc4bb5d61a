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

#[rustfmt::skip]
mod items;
