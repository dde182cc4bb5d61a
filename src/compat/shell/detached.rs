//! A system without a host, on which the public `expand` and `filter` functions run the shell's code.

use super::filter::ReadFile;
use crate::shell::{Lookup, Metadata, NOT_FOUND, System, absolute};
use std::sync::Arc;

/// Its only files are those that the arguments name. The working directory is the root.
pub(super) struct Detached<'a> {
    pub arguments: &'a [String],
    pub files: ReadFile<'a>,
    /// The name, the append flag and the text of each write.
    pub written: Vec<(String, bool, String)>,
}

const READ_ONLY: &str = "Read-only file system";

impl Detached<'_> {
    /// A path as the caller wrote it.
    fn name(&self, path: &str) -> String {
        let argument = self.arguments.iter().find(|argument| absolute("/", argument) == path);
        argument.map_or(&path[1..], String::as_str).to_owned()
    }
}

impl System for Detached<'_> {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        let is_file = self.read(path).is_ok();
        let is_parent = self.arguments.iter().any(|argument| absolute(argument, "..") == path);
        (is_file || is_parent).then_some(Metadata { is_dir: !is_file || path == "/", ..Metadata::default() })
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        (self.files)(&self.name(path)).map(|text| text.into_bytes().into()).ok_or_else(|| NOT_FOUND.to_owned())
    }

    fn list(&self, _: &str) -> Vec<String> {
        Vec::new()
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        self.written.push((self.name(path), append, String::from_utf8_lossy(content).into_owned()));
        Ok(())
    }

    fn create_dir(&mut self, _: &str) -> Result<(), String> {
        Err(READ_ONLY.into())
    }

    fn remove(&mut self, _: &str) -> Result<(), String> {
        Err(READ_ONLY.into())
    }

    fn set_mode(&mut self, _: &str, _: u32) -> Result<(), String> {
        Err(READ_ONLY.into())
    }

    fn hostname(&self) -> String {
        String::new()
    }

    fn addresses(&self) -> String {
        String::new()
    }

    fn user(&self) -> (String, u32) {
        ("root".into(), 0)
    }

    fn now(&self) -> i64 {
        0
    }

    fn format_time(&self, nanos: i64, format: &str) -> String {
        crate::swarm::api::time::date(nanos, format)
    }

    fn random(&mut self) -> u64 {
        0
    }

    fn lookup(&self, _: &[String]) -> Lookup {
        Lookup::Default
    }
}
