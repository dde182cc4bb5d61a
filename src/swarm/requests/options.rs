//! Command-line options of the programs in a container. An option that a program does not list is reported, never ignored.

use super::CommandOutput;
use crate::engine::Duration;

/// Parsed arguments.
#[derive(Default)]
pub(crate) struct Options<'a> {
    parsed: Vec<(char, &'a str)>,
    pub operands: Vec<&'a str>,
}

impl<'a> Options<'a> {
    /// `short` is a `getopt` string. `long` maps each long option to one of its letters.
    pub fn parse(program: &str, args: &[&'a str], short: &str, long: &[(&str, char)]) -> Result<Self, CommandOutput> {
        let takes_value = |letter: char| short.split_once(letter).map(|(_, rest)| rest.starts_with(':'));
        let missing =
            |letter: char| CommandOutput::failed(1, format!("{program}: option requires an argument: {letter}\n"));
        let mut options = Self::default();
        let mut words = args.iter().copied();
        while let Some(word) = words.next() {
            if word == "--" {
                options.operands.extend(words.by_ref());
            } else if let Some(name) = word.strip_prefix("--") {
                let (name, value) = name.split_once('=').map_or((name, None), |(name, value)| (name, Some(value)));
                let option = long.iter().find(|(option, _)| *option == name);
                let letter = option.ok_or_else(|| CommandOutput::unsupported(program, word))?.1;
                let value = if takes_value(letter) == Some(true) { value.or_else(|| words.next()) } else { Some("") };
                options.parsed.push((letter, value.ok_or_else(|| missing(letter))?));
            } else if word.len() > 1 && word.starts_with('-') {
                for (at, letter) in word.char_indices().skip(1) {
                    match takes_value(letter).filter(|_| letter.is_ascii_alphanumeric()) {
                        None => return Err(CommandOutput::unsupported(program, &format!("-{letter}"))),
                        Some(false) => options.parsed.push((letter, "")),
                        Some(true) => {
                            let value = Some(&word[at + 1..]).filter(|rest| !rest.is_empty()).or_else(|| words.next());
                            options.parsed.push((letter, value.ok_or_else(|| missing(letter))?));
                            break;
                        }
                    }
                }
            } else {
                options.operands.push(word);
            }
        }
        Ok(options)
    }

    pub fn has(&self, letter: char) -> bool {
        self.value(letter).is_some()
    }

    pub fn values(&self, letter: char) -> impl Iterator<Item = &'a str> {
        self.parsed.iter().filter(move |(given, _)| *given == letter).map(|(_, value)| *value)
    }

    pub fn value(&self, letter: char) -> Option<&'a str> {
        self.values(letter).last()
    }

    /// A number of seconds. Zero counts as not given.
    pub fn seconds(&self, program: &str, letter: char) -> Result<Option<Duration>, CommandOutput> {
        let Some(text) = self.value(letter) else { return Ok(None) };
        let valid = Duration::ZERO..=Duration::from_hours(24 * 365);
        let time = Duration::parse(&format!("{text}s")).ok().filter(|time| valid.contains(time));
        Ok(Some(time.ok_or_else(|| invalid_number(program, text))?).filter(|time| *time > Duration::ZERO))
    }

    pub fn number(&self, program: &str, letter: char) -> Result<Option<u32>, CommandOutput> {
        self.value(letter).map(|text| text.parse().map_err(|_| invalid_number(program, text))).transpose()
    }
}

fn invalid_number(program: &str, text: &str) -> CommandOutput {
    CommandOutput::failed(1, format!("{program}: invalid number '{text}'\n"))
}
