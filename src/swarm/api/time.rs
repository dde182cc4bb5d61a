//! Conversions between virtual time and the Engine API's timestamps (RFC 3339 in UTC, with up to nine fractional
//! digits).
//!
//! Shared by the client and the daemon; never reads a clock. Like Go's `time.RFC3339Nano`, formatting drops trailing
//! zeros from the fraction.

use chrono::format::StrftimeItems;
use chrono::{DateTime, SecondsFormat, Utc};

/// Seconds from 1970 to virtual time 0, which is 2026-01-05T09:00:00Z.
pub const EPOCH_UNIX_SECONDS: i64 = 1_767_603_600;

const NANOS: i64 = 1_000_000_000;

fn calendar(nanos: i64) -> DateTime<Utc> {
    let (seconds, fraction) = (EPOCH_UNIX_SECONDS + nanos.div_euclid(NANOS), nanos.rem_euclid(NANOS));
    DateTime::from_timestamp(seconds, fraction as u32).expect("virtual time spans only centuries")
}

/// Formats nanoseconds of virtual time, such as `2026-01-05T09:00:00.5Z`.
pub fn rfc3339(nanos: i64) -> String {
    let mut text = rfc3339_fixed(nanos);
    text.truncate(text.trim_end_matches('Z').trim_end_matches('0').trim_end_matches('.').len());
    text + "Z"
}

/// Like [`rfc3339`], but always with nine fractional digits, as in `docker logs -t` and `docker events`.
pub fn rfc3339_fixed(nanos: i64) -> String {
    calendar(nanos).to_rfc3339_opts(SecondsFormat::Nanos, true)
}

/// Formats like Go's `Time.String`: `2026-01-05 09:00:00.5 +0000 UTC`.
pub fn go_string(nanos: i64) -> String {
    rfc3339(nanos).replace('T', " ").replace('Z', " +0000 UTC")
}

/// Formats like Go's `time.RFC1123`: `Mon, 05 Jan 2026 09:00:00 UTC`.
pub fn rfc1123(nanos: i64) -> String {
    date(nanos, "%a, %d %b %Y %T %Z")
}

/// Formats with a `strftime` pattern, like `date +FORMAT`. Unknown conversions are copied unchanged.
pub fn date(nanos: i64, format: &str) -> String {
    // chrono's name for GNU's `%N` is `%f`.
    let format = Vec::from_iter(format.split("%%").map(|part| part.replace("%N", "%f"))).join("%%");
    let mut text = String::new();
    // It fails only on a conversion that is meant for parsing, and the text then ends there.
    let _ = calendar(nanos).format_with_items(StrftimeItems::new_lenient(&format)).write_to(&mut text);
    text
}

/// Parses RFC 3339, including offsets such as `+02:00`, into nanoseconds of virtual time.
pub fn parse_rfc3339(text: &str) -> Option<i64> {
    let time = DateTime::parse_from_rfc3339(text).ok()?;
    let fraction = i64::from(time.timestamp_subsec_nanos());
    // Go also rejects a leap second, and a space or a lower-case letter as a separator.
    from_unix(time.timestamp(), fraction).filter(|_| fraction < NANOS && !text.contains([' ', 't', 'z']))
}

/// Parses a duration before `now`, a Unix timestamp, or an RFC 3339 time whose trailing parts may be omitted (moby
/// `daemon/internal/timestamp`).
pub(crate) fn parse_timestamp(text: &str, now: i64) -> Result<i64, String> {
    let failed = |reason: &str| format!("failed to parse value as time or duration: {reason}");
    if text.trim().is_empty() {
        return Err(failed("value is empty"));
    }
    if let Some(age) = crate::engine::Duration::parse(text).ok().filter(|_| text != "0") {
        return Ok(now.saturating_sub(age.as_nanos()));
    }
    let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
    if let Some(seconds) = seconds.parse::<i64>().ok().filter(|_| fraction.bytes().all(|b| b.is_ascii_digit())) {
        let nanos = format!("{fraction:0<9.9}").parse().unwrap_or_default();
        return Ok(from_unix(seconds, nanos).unwrap_or(if seconds < EPOCH_UNIX_SECONDS { i64::MIN } else { i64::MAX }));
    }
    let zone_start = text.char_indices().skip(10).find(|(_, c)| matches!(c, 'Z' | '+' | '-')).map(|(at, _)| at);
    let (local, zone) = zone_start.map_or((text, "Z"), |at| text.split_at(at));
    let mut forms = ["", ":00", ":00:00", "T00:00:00"].iter().map(|omitted| format!("{local}{omitted}{zone}"));
    forms
        .find_map(|form| parse_rfc3339(&form))
        .ok_or_else(|| failed(&format!("invalid seconds {seconds:?}: invalid syntax")))
}

/// Converts a Unix time to nanoseconds of virtual time, or `None` on overflow (about 290 years).
pub fn from_unix(seconds: i64, nanos: i64) -> Option<i64> {
    seconds.checked_sub(EPOCH_UNIX_SECONDS)?.checked_mul(NANOS)?.checked_add(nanos)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn virtual_time_zero_is_the_epoch() {
        assert_eq!(rfc3339(0), "2026-01-05T09:00:00Z");
        assert_eq!(rfc3339(1), "2026-01-05T09:00:00.000000001Z");
        assert_eq!(rfc3339(500_000_000), "2026-01-05T09:00:00.5Z");
        assert_eq!(rfc3339(-NANOS), "2026-01-05T08:59:59Z");
        assert_eq!(rfc3339_fixed(500_000_000), "2026-01-05T09:00:00.500000000Z");
        assert_eq!(rfc1123(500_000_000), "Mon, 05 Jan 2026 09:00:00 UTC");
        assert_eq!(rfc1123(-10 * 3600 * NANOS), "Sun, 04 Jan 2026 23:00:00 UTC");
        assert_eq!(date(1, "%a %b %e %H:%M:%S %Z %Y"), "Mon Jan  5 09:00:00 UTC 2026");
        assert_eq!(date(61 * NANOS, "%F %T %s %j%%%Q"), "2026-01-05 09:01:01 1767603661 005%%Q");
        assert_eq!(date(5, "%N %%N %c|%z %"), "000000005 %N Mon Jan  5 09:00:00 2026|+0000 %");
        assert_eq!(rfc3339(10 * NANOS), "2026-01-05T09:00:10Z");
        assert_eq!(go_string(1), "2026-01-05 09:00:00.000000001 +0000 UTC");
    }

    #[test]
    fn rfc3339_round_trips() {
        for nanos in [0, 1, -1, 123_456_789_012_345, -123_456_789_012_345, 59 * 86_400 * NANOS + 7] {
            assert_eq!(parse_rfc3339(&rfc3339(nanos)), Some(nanos));
            assert_eq!(parse_rfc3339(&rfc3339_fixed(nanos)), Some(nanos));
        }
        assert_eq!(parse_rfc3339("2026-01-05T11:00:00+02:00"), Some(0));
        for bad in ["", "2026-01-05", "2026-13-05T09:00:00Z", "2026-01-05T09:00:00", "2026-01-05T09:00:00.Z", "x"] {
            assert_eq!(parse_rfc3339(bad), None, "{bad}");
        }
        for rejected_by_go in ["2026-02-31T00:00:00Z", "2026-06-30T23:59:60Z", "2026-01-05 09:00:00Z"] {
            assert_eq!(parse_rfc3339(rejected_by_go), None, "{rejected_by_go}");
        }
        assert!(parse_timestamp("2026-02-31", 0).is_err() && parse_timestamp("2028-02-29", 0).is_ok());
    }
}
