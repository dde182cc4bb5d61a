//! The responses of `GET /system/df` and `POST /images/prune`.

use serde::Serialize;

/// The disk usage of one host.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct DiskUsage {
    pub image_usage: Usage,
    pub container_usage: Usage,
    pub volume_usage: Usage,
    /// Always zero, because builds are not cached.
    pub build_cache_usage: Usage,
    pub volumes: Vec<VolumeUsage>,
}

/// The disk usage of one kind of object, in bytes.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Usage {
    pub active_count: usize,
    pub total_count: usize,
    pub reclaimable: i64,
    pub total_size: i64,
}

/// Sums up objects, given the size of each and whether it is in use.
impl FromIterator<(i64, bool)> for Usage {
    fn from_iter<I: IntoIterator<Item = (i64, bool)>>(objects: I) -> Self {
        objects.into_iter().fold(Self::default(), |sum, (size, is_active)| Self {
            active_count: sum.active_count + usize::from(is_active),
            total_count: sum.total_count + 1,
            reclaimable: sum.reclaimable + if is_active { 0 } else { size },
            total_size: sum.total_size + size,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct VolumeUsage {
    pub name: String,
    /// The number of containers that mount the volume.
    pub ref_count: usize,
    pub size: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ImagePruneReport {
    pub images_deleted: Vec<ImageDeletion>,
    pub space_reclaimed: i64,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum ImageDeletion {
    /// A name was removed.
    Untagged(String),
    /// The image with this ID was removed.
    Deleted(String),
}
