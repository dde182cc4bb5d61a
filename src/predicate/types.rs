//! The static types of expressions.

use crate::observe::{self, Object};

/// The static type of an expression.
#[derive(Clone, Debug)]
pub(super) enum Type {
    Any,
    Null,
    Bool,
    Number,
    Text,
    List(Box<Type>),
    /// The type of both keys and values: `Text` for labels, `Any` for a map literal.
    Map(Box<Type>),
    Object(&'static Object),
    ObjectList(&'static Object, bool),
}

impl Type {
    pub(super) fn of(kind: observe::Kind) -> Self {
        match kind {
            observe::Kind::Bool => Self::Bool,
            observe::Kind::Int | observe::Kind::Double => Self::Number,
            observe::Kind::Text => Self::Text,
            observe::Kind::IntOrNull => Self::Any,
            observe::Kind::Labels => Self::Map(Box::new(Self::Text)),
            observe::Kind::Object(object) => Self::Object(object),
            observe::Kind::List(object) => Self::ObjectList(object, false),
            observe::Kind::Named(object) => Self::ObjectList(object, true),
        }
    }

    /// The type's name with an article, for error messages.
    pub(super) fn noun(&self) -> String {
        match self {
            Self::Any => "a value".into(),
            Self::Null => "null".into(),
            Self::Bool => "a bool".into(),
            Self::Number => "a number".into(),
            Self::Text => "a string".into(),
            Self::List(_) => "a list".into(),
            Self::Map(_) => "a map".into(),
            Self::Object(object) => with_article(object.name),
            Self::ObjectList(object, _) => format!("a list of {}s", object.name),
        }
    }

    /// Whether values of the two types can be compared for equality.
    pub(super) fn comparable(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Any, _) | (_, Self::Any) | (Self::Null, _) | (_, Self::Null) => true,
            (Self::List(_) | Self::ObjectList(..), Self::List(_) | Self::ObjectList(..)) => true,
            (a, b) => std::mem::discriminant(a) == std::mem::discriminant(b),
        }
    }
}

pub(super) fn with_article(name: &str) -> String {
    // This object is a singleton, so use its root's name.
    if name == "consensus" {
        return "`raft`".into();
    }
    let article = if name.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    format!("{article} {name}")
}
