//! A folder as the content of one input.
//!
//! After a header, each entry is a line `LENGTH PATH` and that many bytes. A folder with withheld files has another
//! header and needs recording format 3. The line of such a file is `LENGTH:SIZE:REASON:FORM PATH`, where `LENGTH` is `-`
//! if the content is absent. With a third header, which needs format 4, a line `- PATH` also removes a path.

use super::manifest::Outcome;
use crate::session::{Entry, Input};
use crate::swarm::filesystem::tree::dir_prefix;
use std::sync::Arc;

const HEADER: &[u8] = b"\0swarmlab folder\n";
const WITHHOLDING_HEADER: &[u8] = b"\0swarmlab folder with withheld files\n";
const REMOVING_HEADER: &[u8] = b"\0swarmlab folder with removed files\n";

/// What the lab knows about a withheld file's content without reading it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    Text,
    /// It starts with `#!`, but lacks the execute permission.
    Script,
    /// It starts with `#!`.
    Executable,
    /// Only the Docker client gets the content.
    StandIn,
}

impl Form {
    const ALL: [Self; 4] = [Self::Text, Self::Script, Self::Executable, Self::StandIn];

    /// Recordings store these words, so they must not change.
    fn word(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Script => "script",
            Self::Executable => "executable",
            Self::StandIn => "stand-in",
        }
    }
}

/// All that a recording reveals of an unread file, besides its path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Withheld {
    pub size: u64,
    pub reason: Outcome,
    pub form: Form,
}

impl Withheld {
    /// For a confidential text with the permissions that it would get as an ordinary file.
    pub(crate) fn confidential(content: &[u8]) -> Self {
        let form = if content.starts_with(b"#!") { Form::Executable } else { Form::Text };
        Self { size: content.len() as u64, reason: Outcome::Confidential, form }
    }

    fn parse(text: &str) -> Option<Self> {
        let (size, rest) = text.split_once(':')?;
        let (reason, form) = rest.split_once(':')?;
        Some(Self {
            size: size.parse::<u32>().ok()?.into(),
            reason: Outcome::from_word(reason)?,
            form: Form::ALL.into_iter().find(|known| known.word() == form)?,
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Member<'a> {
    /// It is relative and has no line break. That of a folder ends in `/`.
    pub path: &'a str,
    /// Only a withheld file and a removal lack it.
    pub content: Option<&'a [u8]>,
    pub withheld: Option<Withheld>,
}

impl<'a> Member<'a> {
    pub(crate) fn new(path: &'a str, content: &'a [u8], withheld: Option<&Withheld>) -> Self {
        Self { path, content: Some(content), withheld: withheld.copied() }
    }

    /// Its path if the folder is imported as `folder`.
    pub(crate) fn path_in(&self, folder: &str) -> String {
        if folder == "." { self.path.to_owned() } else { dir_prefix(folder) + self.path }
    }

    /// Whether this is the member `earlier`, which may have been read since.
    fn covers(self, earlier: Self) -> bool {
        let (Some(new), Some(old)) = (self.withheld, earlier.withheld) else { return self == earlier };
        let reason = if new.reason == Outcome::Needed { old.reason } else { new.reason };
        self.path == earlier.path
            && Withheld { reason, ..new } == old
            && (earlier.content.is_none() || self.content == earlier.content)
    }

    pub(crate) fn is_removal(&self) -> bool {
        self.content.is_none() && self.withheld.is_none()
    }
}

pub(crate) fn pack(members: &[Member<'_>]) -> Vec<u8> {
    let header = if members.iter().any(Member::is_removal) {
        REMOVING_HEADER
    } else if members.iter().any(|member| member.withheld.is_some()) {
        WITHHOLDING_HEADER
    } else {
        HEADER
    };
    let mut packed = header.to_vec();
    for member in members {
        let mut fields = member.content.map_or_else(|| "-".to_owned(), |content| content.len().to_string());
        if let Some(Withheld { size, reason, form }) = member.withheld {
            fields += &format!(":{size}:{}:{}", reason.word(), form.word());
        }
        packed.extend_from_slice(format!("{fields} {}\n", member.path).as_bytes());
        packed.extend_from_slice(member.content.unwrap_or_default());
    }
    packed
}

pub(crate) fn has_removals(packed: &[u8]) -> bool {
    packed.starts_with(REMOVING_HEADER)
}

/// The members of a packed folder; `None` for an ordinary file.
pub(crate) fn unpack(packed: &[u8]) -> Option<Vec<Member<'_>>> {
    let withholding = packed.strip_prefix(WITHHOLDING_HEADER).or(packed.strip_prefix(REMOVING_HEADER));
    let mut rest = withholding.or(packed.strip_prefix(HEADER))?;
    let mut members = Vec::new();
    while !rest.is_empty() {
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        let (mut length, path) = str::from_utf8(&rest[..end]).ok()?.split_once(' ')?;
        rest = &rest[end + 1..];
        let mut member = Member { path, content: None, withheld: None };
        if withholding.is_some()
            && let Some((first, others)) = length.split_once(':')
        {
            length = first;
            member.withheld = Some(Withheld::parse(others)?);
        }
        if length != "-" || (member.withheld.is_none() && !has_removals(packed)) {
            let (content, after) = rest.split_at_checked(length.parse().ok()?)?;
            member.content = Some(content);
            rest = after;
        }
        members.push(member);
    }
    Some(members)
}

impl Entry {
    /// The packed folder that this input imports, if that can have withheld files.
    pub(crate) fn withholding_folder(&self) -> Option<&[u8]> {
        let (Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. }) = &self.input else {
            return None;
        };
        (content.starts_with(WITHHOLDING_HEADER) || has_removals(content)).then_some(&**content)
    }

    /// This input with the content of only those withheld files for which `kept` gives the reason to store.
    pub(crate) fn redacted(&self, kept: impl Fn(&str) -> Option<Outcome>) -> Self {
        let Some(mut members) = self.withholding_folder().and_then(unpack) else { return self.clone() };
        for Member { path, content, withheld } in &mut members {
            match (withheld, kept(path)) {
                (Some(withheld), Some(reason)) => withheld.reason = reason,
                (Some(_), None) => *content = None,
                (None, _) => {}
            }
        }
        self.with_content(pack(&members).into())
    }

    pub(in crate::session) fn with_content(&self, new: Arc<[u8]>) -> Self {
        let mut entry = self.clone();
        if let Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. } = &mut entry.input {
            *content = new;
        }
        entry
    }

    /// Whether this is the input `earlier`, perhaps with the content of files that have been read since.
    pub(crate) fn covers(&self, earlier: &Self) -> bool {
        let Some(old) = earlier.withholding_folder().and_then(unpack) else {
            return self == earlier || self.fills_placeholder_of(earlier);
        };
        let Some(new) = self.withholding_folder().and_then(unpack) else { return false };
        self.with_content(Arc::default()) == earlier.with_content(Arc::default())
            && new.len() == old.len()
            && new.into_iter().zip(old).all(|(new, old)| new.covers(old))
    }
}
