//! Parses `open` and `load`.

use super::{Arg, LabCommand, ParseResult, Reader, Span, either};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::session::shell::amount::Rate;
use crate::session::shell::verb::{LoadCommand, LoadOptions, Url};

const LOAD_KEYS: [&str; 9] = ["rate", "for", "host", "from", "expect", "arrivals", "timeout", "retries", "backoff"];
const MAX_RETRIES: u32 = 10;
/// The statuses that a final response can have.
const MIN_STATUS: u16 = 200;
const MAX_STATUS: u16 = 599;
/// The longest `timeout` and `backoff`.
const MAX_CLIENT_WAIT: Duration = Duration::from_minutes(10);

/// Reads `200/s` or `10..200/s`: the highest rate, and the ends of a ramp.
fn rate_or_ramp(text: &str) -> Option<(Rate, Option<(u32, u32)>)> {
    let Some((first, rest)) = text.split_once("..") else { return Some((Rate::parse(text)?, None)) };
    let (last, per) = rest.split_once('/')?;
    let (first, last): (u32, u32) = (first.parse().ok()?, last.parse().ok()?);
    Some((Rate::parse(&format!("{}/{per}", first.max(last)))?, Some((first, last))))
}

impl Reader<'_> {
    pub(super) fn open(&mut self) -> ParseResult<LabCommand> {
        let url = self.url(1)?;
        let (mut times, mut header) = (1, None);
        while let Some(arg) = self.take() {
            let (name, inline) =
                arg.text.split_once('=').map_or((&*arg.text, None), |(name, value)| (name, Some(value)));
            let value = match (name, inline) {
                ("--times" | "--host", Some(text)) => Arg { text: text.to_owned(), span: arg.span },
                ("--times", None) => self.require(t!(argument_number))?,
                ("--host", None) => self.require(t!(argument_host_name))?,
                _ => return Err(self.error(arg.span, t!(argument_unexpected, word = arg.text))),
            };
            match value.text.parse() {
                _ if name == "--host" => header = Some(self.host_word(&value.text, value.span)?),
                Ok(count @ 1..=1_000_000) => times = count,
                _ => {
                    let message = t!(argument_invalid_count, word = value.text);
                    return Err(self.error(value.span, message));
                }
            }
        }
        Ok(LabCommand::Open { url, times, header })
    }

    /// Removes the `&` that ends the line, if there is one. A URL may end in `&` itself.
    pub(super) fn take_ampersand(&mut self) -> bool {
        let count = self.args.len();
        let Some(last) = self.args.last_mut().filter(|last| count > 2 || last.text == "&") else { return false };
        if !self.line[..last.span.end].ends_with('&') || last.text.ends_with("&&") {
            return false;
        }
        last.text.pop();
        last.span.end -= 1;
        self.args.pop_if(|last| last.text.is_empty());
        true
    }

    /// Parses the numbers of `load stop`, or of the shell's `kill %N`.
    pub(super) fn stop_loads(&mut self) -> ParseResult<LabCommand> {
        let mut numbers = Vec::new();
        while let Some(arg) = self.take() {
            let invalid = || self.error(arg.span, t!(argument_not_load, word = arg.text));
            numbers.push(arg.text.trim_start_matches('%').parse().map_err(|_| invalid())?);
        }
        Ok(LabCommand::StopLoads(numbers))
    }

    pub(super) fn load(&mut self, background: bool) -> ParseResult<LabCommand> {
        // With settings, `stop` is the name of a host.
        let has_settings = self.args.iter().any(|arg| arg.text.contains('='));
        match self.peek() {
            None if !background => return Ok(LabCommand::ListLoads),
            Some("stop") if !background && !has_settings => {
                self.take();
                return self.stop_loads();
            }
            _ => {}
        }
        let url = self.url(usize::MAX)?;
        let (mut rate, mut length, mut header, mut from) = (None, None, None, None);
        let mut load = LoadOptions { background, ..LoadOptions::default() };
        while let Some((key, value, span)) = self.setting(&LOAD_KEYS)? {
            let invalid = |expected: Text| self.error(span, t!(argument_invalid_value, key, value, expected));
            let wait = |min: Duration| match self.duration(&value, span, true)? {
                time if (min..=MAX_CLIENT_WAIT).contains(&time) => Ok(time),
                _ => Err(invalid(t!(argument_duration_range, min, limit = MAX_CLIENT_WAIT))),
            };
            match key.as_str() {
                "rate" => {
                    let expected = if value.contains("..") { t!(argument_ramp) } else { t!(argument_rate) };
                    let (highest, ramp) = rate_or_ramp(&value).ok_or_else(|| invalid(expected))?;
                    (rate, load.ramp) = (Some(highest), ramp);
                }
                "from" if url.host.contains(',') => {
                    return Err(self.error(span, t!(argument_from_several)));
                }
                "from" => from = Some(self.host_word(&value, span)?),
                "host" => header = Some(self.host_word(&value, span)?),
                "arrivals" if matches!(&*value, "fixed" | "poisson") => load.poisson = value == "poisson",
                "arrivals" => return Err(invalid(either(&["fixed", "poisson"]))),
                "timeout" => load.timeout = Some(wait(Duration::from_millis(1))?),
                "backoff" => load.backoff = wait(Duration::ZERO)?,
                "expect" => {
                    let status = value.parse().ok().filter(|status| (MIN_STATUS..=MAX_STATUS).contains(status));
                    let expected = t!(argument_number_range, min = MIN_STATUS, max = MAX_STATUS);
                    load.expect = Some(status.ok_or_else(|| invalid(expected))?);
                }
                "retries" => {
                    let retries = value.parse().ok().filter(|retries| *retries <= MAX_RETRIES);
                    load.retries =
                        retries.ok_or_else(|| invalid(t!(argument_number_range, min = 0, max = MAX_RETRIES)))?;
                }
                _ => length = Some(self.duration(&value, span, true)?),
            }
        }
        let end = Span::new(self.line.trim_end().len(), self.line.trim_end().len());
        let Some(rate) = rate else { return Err(self.error(end, t!(argument_no_rate))) };
        load.endless = length.is_none();
        if load.endless && !background {
            return Err(self.error(end, t!(argument_no_length)));
        } else if load.endless && load.ramp.is_some() {
            return Err(self.error(end, t!(argument_endless_ramp)));
        }
        let length = length.unwrap_or_default();
        Ok(LabCommand::Load(LoadCommand { url, rate, length, header, from, options: load }))
    }

    fn url(&mut self, max_hosts: usize) -> ParseResult<Url> {
        let arg = self.require(t!(argument_url))?;
        // The scheme is optional, as in browsers and curl.
        let rest = arg.text.strip_prefix("http://").unwrap_or(&arg.text);
        if rest.contains("://") {
            return Err(self.error(arg.span, t!(argument_not_http, word = arg.text)));
        }
        let (authority, path) = match rest.find('/') {
            Some(at) => (&rest[..at], &rest[at..]),
            None => (rest, "/"),
        };
        let (host, port) = match authority.rsplit_once(':') {
            Some((host, port)) => (host, self.port(&Arg { text: port.to_string(), span: arg.span })?),
            None => (authority, 80),
        };
        let hosts: ParseResult<Vec<_>> =
            host.splitn(max_hosts, ',').map(|name| self.host_word(name, arg.span)).collect();
        let host = hosts?.join(",");
        Ok(Url { host, port, path: path.to_string() })
    }
}
