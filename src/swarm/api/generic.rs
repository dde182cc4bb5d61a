//! The Engine API's generic resources (moby `api/types/swarm/task.go`), and their command-line syntax (SwarmKit's
//! `api/genericresource`).

use serde::Serialize;
use std::collections::BTreeMap;

/// A user-defined node resource. Reservations are always discrete.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct GenericResource {
    /// Set for a named resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub named_resource_spec: Option<NamedResource>,
    /// Set for a discrete resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub discrete_resource_spec: Option<DiscreteResource>,
}

/// A single identifiable resource, such as `GPU=UUID1`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct NamedResource {
    /// The user-defined resource type.
    pub kind: String,
    /// The name of this instance.
    pub value: String,
}

/// A count of interchangeable resources, such as `SSD=3`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct DiscreteResource {
    /// The user-defined resource type.
    pub kind: String,
    /// The count.
    pub value: i64,
}

impl GenericResource {
    /// Parses `KIND=VALUE` terms, as used by `--generic-resource` and the daemon's `--node-generic-resource`. A single
    /// integer for a kind is a count; other values are names. The result is sorted by kind, whereas Docker's order is
    /// random.
    ///
    /// # Errors
    ///
    /// Returns SwarmKit's message for a malformed, negative or mixed term.
    pub fn parse<'a>(terms: impl IntoIterator<Item = &'a str>) -> Result<Vec<Self>, String> {
        let failed = |text: String| Err(format!("could not parse GenericResource: {text}"));
        let mut kinds: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for term in terms {
            match term.split('=').collect::<Vec<_>>()[..] {
                [kind, value] => kinds.entry(kind.trim()).or_default().push(value.trim()),
                _ => return failed(format!("incorrect term {term}, missing '=' or malformed expression")),
            }
        }
        let mut resources = Vec::new();
        for (kind, values) in kinds {
            match (&values[..], values.iter().any(|value| value.parse::<i64>().is_ok())) {
                ([value], true) => match value.parse() {
                    Ok(amount) if amount >= 0 => resources.push(Self::discrete(kind, amount)),
                    _ => return failed(format!("cannot ask for negative resource {kind}")),
                },
                (_, false) => resources.extend(values.iter().map(|name| Self::named(kind, name))),
                _ => {
                    let values = values.join(" ");
                    return failed(format!("mixed discrete and named resources in expression '{kind}=[{values}]'"));
                }
            }
        }
        Ok(resources)
    }

    /// Creates a discrete resource.
    pub fn discrete(kind: &str, value: i64) -> Self {
        let discrete_resource_spec = Some(DiscreteResource { kind: kind.to_owned(), value });
        Self { named_resource_spec: None, discrete_resource_spec }
    }

    /// Creates a named resource.
    pub fn named(kind: &str, value: &str) -> Self {
        let named_resource_spec = Some(NamedResource { kind: kind.to_owned(), value: value.to_owned() });
        Self { named_resource_spec, discrete_resource_spec: None }
    }
}

#[cfg(test)]
mod tests {
    use super::GenericResource;

    #[test]
    fn terms_are_amounts_or_names() {
        let read = |terms: &[&str]| GenericResource::parse(terms.iter().copied());
        let (gpu, ssd) = (|name| GenericResource::named("GPU", name), GenericResource::discrete("SSD", 3));
        assert_eq!(read(&["SSD=3", "GPU = b", "GPU=a"]), Ok(vec![gpu("b"), gpu("a"), ssd]));
        assert_eq!(read(&["GPU=a,b"]), Ok(vec![gpu("a,b")]), "commas are nothing to the daemon");
        let assert_rejected = |terms: &[&str], text: &str| {
            assert_eq!(read(terms).unwrap_err(), format!("could not parse GenericResource: {text}"));
        };
        assert_rejected(&["GPU"], "incorrect term GPU, missing '=' or malformed expression");
        assert_rejected(&["GPU=a=b"], "incorrect term GPU=a=b, missing '=' or malformed expression");
        assert_rejected(&["GPU=-1"], "cannot ask for negative resource GPU");
        assert_rejected(&["GPU=a", "GPU=1"], "mixed discrete and named resources in expression 'GPU=[a 1]'");
        assert_rejected(&["GPU=1", "GPU=2"], "mixed discrete and named resources in expression 'GPU=[1 2]'");
    }
}
