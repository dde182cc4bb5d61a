//! The static types of expressions.

use crate::i18n::{Text, t};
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
    pub(super) fn noun(&self) -> Text {
        match self {
            Self::Any => t!(cel_value),
            Self::Null => "null".into(),
            Self::Bool => t!(cel_bool),
            Self::Number => t!(cel_number),
            Self::Text => t!(cel_string),
            Self::List(_) => t!(cel_list),
            Self::Map(_) => t!(cel_map),
            Self::Object(object) => with_article(object.name),
            Self::ObjectList(object, _) => t!(cel_objects, name = object.name),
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

fn with_article(name: &str) -> Text {
    // This object is a singleton, so use its root's name.
    if name == "consensus" {
        return "`raft`".into();
    }
    let article = if name.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    t!(cel_object, article, name)
}
