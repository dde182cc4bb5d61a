//! A container's create request, with the parts that the released [`ContainerCreate`] has no field for.

use super::{ContainerCreate, Labels, MountRequest};

#[derive(Clone, Debug)]
pub struct CreateCall {
    pub config: ContainerCreate,
    /// The options of `HostConfig.Tmpfs` by target. A tmpfs without options has no entry.
    pub tmpfs: Labels,
}

impl CreateCall {
    /// Adds a tmpfs for each target and its comma-separated options.
    pub(crate) fn new<'a>(mut config: ContainerCreate, tmpfs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        let mut all_options = Labels::new();
        for (target, options) in tmpfs {
            let read_only = options.split(',').rfind(|option| matches!(*option, "ro" | "rw")) == Some("ro");
            let (kind, target) = ("tmpfs".to_owned(), target.to_owned());
            if !options.is_empty() {
                all_options.insert(target.clone(), options.to_owned());
            }
            config.mounts.push(MountRequest { kind, target, read_only, ..MountRequest::default() });
        }
        Self { config, tmpfs: all_options }
    }
}

/// Splits the `TARGET[:OPTIONS]` of `--tmpfs`.
pub(crate) fn split_tmpfs(text: &str) -> (&str, &str) {
    text.split_once(':').unwrap_or((text, ""))
}
