//! Recognises files and folders by their names and contents.

use super::{Listing, split};
use crate::encoding::decode_lossy;
use crate::session::RECORDING_HEAD;

/// The folders of package managers and of other tools that the lab does not run.
const DEPENDENCY_FOLDERS: &str = ".gradle .hg .idea .m2 .svn .terraform .tox .venv .vs .vscode .yarn __MACOSX \
    __pycache__ bower_components node_modules site-packages venv";
/// Where Cargo keeps intermediate files, beside the programs that it has built.
const CARGO_FOLDERS: &str = ".fingerprint build deps incremental";
/// Names that mark a Python or Conda environment or a cache, whatever its folder is called.
const DEPENDENCY_MARKERS: [&str; 3] = ["CACHEDIR.TAG", "conda-meta", "pyvenv.cfg"];
/// Names that mark a `vendor` folder as that of Composer, Bundler or Go.
const VENDOR_MARKERS: [&str; 3] = ["autoload.php", "bundle", "modules.txt"];

const KEY_FOLDERS: &str = ".aws .azure .gnupg .kube .ssh .vagrant";
const KEY_NAMES: &str = "id_dsa id_ecdsa id_ecdsa_sk id_ed25519 id_ed25519_sk id_rsa private_key";
const KEY_EXTENSIONS: &str = "jks key keystore p12 pfx ppk";
/// Text in the private keys of PEM and OpenSSH, SSH2, OpenPGP, PuTTY, age, kubectl and WireGuard.
const KEY_MARKERS: [&str; 7] = [
    "PRIVATE KEY--",
    "PRIVATE KEY --",
    "PRIVATE KEY BLOCK--",
    "PuTTY-User-Key-File-",
    "AGE-SECRET-KEY-1",
    "client-key-data:",
    "\nPrivateKey = ",
];

/// A file is binary if this many of its first bytes include a NUL, as in Git.
const BINARY_PROBE_BYTES: usize = 8_000;
const STAND_IN: &str = "swarmlab stand-in for a file of ";
const PROGRAM_MAGIC: &str = "\x7fELF\0";

/// A file that the lab executes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Stack,
    Script,
    Dockerfile,
}

impl Role {
    /// `content` may be only the start of the file, unless that [is YAML](is_yaml).
    pub(crate) fn of(path: &str, content: &[u8]) -> Option<Self> {
        if is_binary(content) {
            return None;
        }
        let text = decode_lossy(content);
        let name = split(path).1.to_lowercase();
        let interpreter = text.lines().next().and_then(|line| line.strip_prefix("#!")).unwrap_or_default();
        if is_yaml(path) {
            let has_services = text.lines().any(|line| starts_section(line, "services"));
            (has_services || name.contains("stack") || name.contains("compose")).then_some(Self::Stack)
        } else if has_extension(path, "bash sh") || interpreter.split(' ').any(|word| word.ends_with("sh")) {
            Some(Self::Script)
        } else if name.contains("dockerfile") || name.contains("containerfile") {
            Some(Self::Dockerfile)
        } else {
            None
        }
    }
}

fn starts_section(line: &str, key: &str) -> bool {
    line.split_once(':').is_some_and(|(before, _)| before.trim_end().trim_matches(['"', '\'']) == key)
}

/// Whether `word` is among the space-separated words of `list`.
pub(super) fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed.eq_ignore_ascii_case(word))
}

/// The end of a name after its last dot. A leading dot does not count.
pub(super) fn extension(path: &str) -> Option<&str> {
    split(path).1.trim_start_matches('.').rsplit_once('.').map(|(_, extension)| extension)
}

pub(super) fn has_extension(path: &str, list: &str) -> bool {
    extension(path).is_some_and(|extension| is_among(extension, list))
}

pub(crate) fn is_yaml(path: &str) -> bool {
    has_extension(path, "yaml yml")
}

/// Whether a name suggests settings, as opposed to source code or data.
pub(super) fn is_configuration(path: &str) -> bool {
    extension(path).is_none() || has_extension(path, "cfg cnf conf env ini properties template toml yaml yml")
}

pub(super) fn is_binary(content: &[u8]) -> bool {
    let head = &content[..content.len().min(BINARY_PROBE_BYTES)];
    match head {
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => head.chunks(2).any(|unit| unit == [0, 0]),
        _ => head.contains(&0),
    }
}

pub(super) fn is_recording(head: &[u8]) -> bool {
    decode_lossy(head).starts_with(RECORDING_HEAD)
}

pub(super) fn is_dependency_folder(path: &str) -> bool {
    let (parent, name) = split(path);
    let is_in_cargo_profile = parent.contains("target/") && is_among(split(parent).1, "debug release");
    is_among(name, DEPENDENCY_FOLDERS) || (is_in_cargo_profile && is_among(name, CARGO_FOLDERS))
}

pub(super) fn holds_dependencies(folder: &str, listing: &Listing) -> bool {
    // Cargo marks this folder as a cache, but Dockerfiles copy programs from it.
    if split(folder).1 == "target" {
        return false;
    }
    let is_vendored = split(folder).1 == "vendor" && VENDOR_MARKERS.iter().any(|name| listing.contains_key(*name));
    is_vendored || DEPENDENCY_MARKERS.iter().any(|name| listing.contains_key(*name))
}

pub(super) fn is_key_folder(path: &str) -> bool {
    is_among(split(path).1, KEY_FOLDERS)
}

fn has_key_name(path: &str) -> bool {
    is_among(split(path).1, KEY_NAMES) || has_extension(path, KEY_EXTENSIONS)
}

/// Whether a file is named like a private key, or has one anywhere in it.
pub(crate) fn holds_private_key(path: &str, content: &[u8]) -> bool {
    let text = decode_lossy(content);
    has_key_name(original_of(path)) || KEY_MARKERS.iter().any(|marker| text.contains(marker))
}

/// The file of which `NAME~` or `NAME~N` is a backup. Any other path stays as it is.
pub(crate) fn original_of(mut path: &str) -> &str {
    while let Some(original) = path.trim_end_matches(|c: char| c.is_ascii_digit()).strip_suffix('~') {
        path = original;
    }
    path
}

pub(super) fn is_program(head: &[u8]) -> bool {
    head.starts_with(b"\x7fELF") || head.starts_with(b"#!")
}

/// The content that replaces a file. That of a program still marks it as one whose behaviour is unknown.
pub(crate) fn stand_in(head: &[u8], size: u64) -> Vec<u8> {
    let magic = if is_program(head) { PROGRAM_MAGIC } else { "" };
    format!("{magic}{STAND_IN}{size} bytes\n").into_bytes()
}

pub(crate) fn is_stand_in(content: &[u8]) -> bool {
    content.strip_prefix(PROGRAM_MAGIC.as_bytes()).unwrap_or(content).starts_with(STAND_IN.as_bytes())
}
