//! Autolock: the unlock key and the encryption of a manager's keys on disk (raft-and-security.md §1.8, §5.6).
//!
//! The unlock key (KEK) is stored in the cluster object. Each manager uses it to encrypt its TLS key and its Raft log
//! key (DEK). It re-encrypts them when it *applies* a change, so a manager that was down needs its old key, if any, at
//! the next start. Encryption is simulated by recording and comparing the key.

use super::der;
use std::fmt;

const PREFIX: &str = "SWMKEY-1-";

/// A 32-byte autolock key.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct UnlockKey(pub [u8; 32]);

impl UnlockKey {
    /// Builds a key from two big-endian words.
    pub fn from_words(words: [u128; 2]) -> Self {
        let mut bytes = [0; 32];
        for (chunk, word) in bytes.as_chunks_mut().0.iter_mut().zip(words) {
            *chunk = word.to_be_bytes();
        }
        Self(bytes)
    }

    /// Parses the `SWMKEY-1-...` form.
    pub fn parse(text: &str) -> Result<Self, UnlockError> {
        let bytes = text.strip_prefix(PREFIX).and_then(der::decode_base64).ok_or(UnlockError::Malformed)?;
        Ok(Self(bytes.try_into().map_err(|_| UnlockError::Malformed)?))
    }
}

impl fmt::Display for UnlockKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}", der::base64(&self.0, false))
    }
}

impl fmt::Debug for UnlockKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// Why `swarm unlock` fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnlockError {
    /// The swarm is not locked.
    #[error("swarm is not locked")]
    NotLocked,
    /// The key is well formed but incorrect.
    #[error("swarm could not be unlocked: invalid key provided")]
    WrongKey,
    /// The input is not an unlock key.
    #[error("invalid key string")]
    Malformed,
}

impl UnlockError {
    /// The HTTP status code of the response.
    pub fn status(self) -> u16 {
        match self {
            UnlockError::NotLocked => 409,
            UnlockError::WrongKey => 401,
            UnlockError::Malformed => 400,
        }
    }
}

/// The key encryption key (KEK), with the version of the cluster object that it came from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Kek {
    /// Version index of the cluster object.
    pub version: u64,
    /// The unlock key, or `None` if autolock is off.
    pub key: Option<UnlockKey>,
}

/// The rotation state of the data encryption key (DEK) of a manager's Raft log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum DekState {
    /// No rotation is in progress.
    #[default]
    Settled = 0,
    /// Autolock was enabled, and the DEK must be replaced because it was stored unencrypted.
    NeedsRotation = 1,
    /// New entries use the new key. Old files are deleted once a snapshot covers `until`.
    Pending {
        /// The index that the snapshot must reach.
        until: u64,
    } = 2,
}

/// The keys on a node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct DiskKeys {
    kek: Kek,
    /// The rotation state of the Raft log key.
    pub dek: DekState,
    /// Number of DEK rotations so far.
    pub dek_generation: u32,
}

impl DiskKeys {
    /// The keys of a new node. A manager's are encrypted with the cluster's KEK; a worker's are not.
    pub fn new(manager: bool, kek: Kek) -> Self {
        let kek = if manager { kek } else { Kek { key: None, ..kek } };
        Self { kek, ..Self::default() }
    }

    /// Whether the keys are encrypted, so that the daemon must be unlocked after a restart.
    pub fn is_locked(&self) -> bool {
        self.kek.key.is_some()
    }

    /// The version of the KEK in use.
    #[cfg(test)]
    pub fn version(&self) -> u64 {
        self.kek.version
    }

    /// Adopts `kek` if it is newer, and returns whether the key changed. Only enabling autolock also rotates the DEK.
    pub fn apply(&mut self, kek: Kek) -> bool {
        if kek.version <= self.kek.version {
            return false;
        }
        let before = self.kek.key;
        self.kek = kek;
        if before.is_none() && kek.key.is_some() && self.dek == DekState::Settled {
            self.dek = DekState::NeedsRotation;
        }
        before != kek.key
    }

    /// Decrypts the keys after the node is demoted to a worker.
    pub fn demoted(&mut self) {
        self.kek.key = None;
        self.dek = DekState::Settled;
    }

    /// Starts a requested DEK rotation, and returns whether a snapshot is needed to finish it. The snapshot is taken at
    /// the applied index, or at the next one if that already has a snapshot.
    pub fn wants_snapshot(&mut self, applied: u64, snapshot: u64) -> bool {
        if self.dek == DekState::NeedsRotation {
            let until = if snapshot >= applied { applied + 1 } else { applied };
            self.dek = DekState::Pending { until };
            self.dek_generation += 1;
        }
        matches!(self.dek, DekState::Pending { until } if applied >= until)
    }

    /// Records a snapshot at `index`. Returns true if it completes a DEK rotation, so that older files can be deleted.
    pub fn snapshot_taken(&mut self, index: u64) -> bool {
        match self.dek {
            DekState::Pending { until } if index >= until => {
                self.dek = DekState::Settled;
                true
            }
            _ => false,
        }
    }

    /// Checks the key given to `docker swarm unlock`.
    pub fn unlock(&self, text: &str) -> Result<(), UnlockError> {
        let Some(expected) = self.kek.key else { return Err(UnlockError::NotLocked) };
        if UnlockKey::parse(text)? == expected { Ok(()) } else { Err(UnlockError::WrongKey) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn key(number: u64) -> UnlockKey {
        UnlockKey::from_words([u128::from(number) << 64, !0])
    }

    fn kek(version: u64, number: Option<u64>) -> Kek {
        Kek { version, key: number.map(key) }
    }

    #[test]
    fn keys_round_trip_through_text() {
        let text = key(0).to_string();
        assert_eq!(text.len(), 52);
        assert!(text.starts_with("SWMKEY-1-"));
        assert_eq!(UnlockKey::parse(&text), Ok(key(0)));
        let short = text[..51].to_owned();
        for bad in ["", "foo", "SWMKEY-1-", "SWMKEY-2-AAAA", "SWMTKN-1-x", &short, &format!("{text}A")] {
            assert_eq!(UnlockKey::parse(bad), Err(UnlockError::Malformed), "{bad}");
        }
    }

    #[test]
    fn unlock_errors_match_docker() {
        let mut keys = DiskKeys::new(true, Kek::default());
        assert_eq!(keys.unlock("whatever"), Err(UnlockError::NotLocked));
        keys.apply(kek(5, Some(0)));
        assert_eq!(keys.unlock("whatever"), Err(UnlockError::Malformed));
        assert_eq!(keys.unlock(&key(1).to_string()), Err(UnlockError::WrongKey));
        assert_eq!(keys.unlock(&key(0).to_string()), Ok(()));
        let texts = [UnlockError::NotLocked, UnlockError::WrongKey, UnlockError::Malformed]
            .map(|error| format!("{} {error}", error.status()));
        assert_eq!(
            texts,
            [
                "409 swarm is not locked",
                "401 swarm could not be unlocked: invalid key provided",
                "400 invalid key string"
            ]
        );
    }

    #[test]
    fn a_manager_that_missed_a_rotation_needs_the_old_key() {
        let mut keys = DiskKeys::new(true, kek(3, Some(0)));
        // The key was rotated at version 9 while the manager was down. It unlocks with the old key, then catches up.
        assert_eq!(keys.unlock(&key(1).to_string()), Err(UnlockError::WrongKey));
        assert_eq!(keys.unlock(&key(0).to_string()), Ok(()));
        assert!(keys.apply(kek(9, Some(1))));
        assert_eq!(keys.unlock(&key(0).to_string()), Err(UnlockError::WrongKey));
        assert_eq!(keys.unlock(&key(1).to_string()), Ok(()));
    }

    #[test]
    fn only_enabling_autolock_rotates_the_dek() {
        let mut keys = DiskKeys::new(true, Kek::default());
        keys.apply(kek(2, None));
        assert!(!keys.wants_snapshot(10, 4));
        keys.apply(kek(7, Some(0)));
        assert!(!keys.wants_snapshot(10, 10), "there is a snapshot here already");
        assert!(!keys.snapshot_taken(10));
        assert!(keys.wants_snapshot(11, 10));
        assert!(keys.snapshot_taken(11));
        keys.apply(kek(8, Some(1)));
        keys.apply(kek(9, None));
        assert!(!keys.wants_snapshot(12, 11));
        keys.apply(kek(10, Some(2)));
        assert!(keys.wants_snapshot(12, 11));
        assert_eq!(keys.dek_generation, 2);
    }

    #[test]
    fn workers_are_never_locked() {
        assert!(DiskKeys::new(true, kek(3, Some(0))).is_locked());
        let mut worker = DiskKeys::new(false, kek(3, Some(0)));
        assert!(!worker.is_locked());
        // Demotion unlocks the keys even though the cluster still has autolock enabled.
        worker.apply(kek(4, Some(0)));
        worker.demoted();
        assert!(!worker.is_locked());
    }

    proptest! {
        /// The newest version wins in any order of application.
        #[test]
        fn the_newest_version_wins(objects in prop::collection::vec((1u64..20, prop::option::of(0u64..4)), 0..20)) {
            let mut keys = DiskKeys::default();
            for (version, number) in &objects {
                // Derive the key from the version, so that equal versions agree.
                keys.apply(kek(*version, number.map(|_| *version).filter(|version| version % 3 != 0)));
                prop_assert!(keys.version() >= *version);
            }
            prop_assert_eq!(keys.version(), objects.iter().map(|(version, _)| *version).max().unwrap_or(0));
        }
    }
}
