//! The speed at which virtual time passes while a user watches a command.
//!
//! A pace is a pure function of the elapsed real time, which the caller measures. It never affects the simulation's
//! events.

use crate::engine::Duration;
use std::fmt;

/// A playback speed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// Starts at 10x real time and accelerates during a long command.
    #[default]
    Auto,
    /// A constant speed, in thousandths of real time.
    Steady(u32),
    /// As fast as possible.
    Instant,
}

/// Virtual time that passes without delay. Most commands finish within it.
const INSTANT_TIME: Duration = Duration::from_millis(200);

/// The initial speed of [`Pace::Auto`], the real time for which it is kept, and the interval at which it then doubles.
const INITIAL_SPEED: i64 = 10;
const INITIAL_PHASE: Duration = Duration::from_secs(3);
const DOUBLING_INTERVAL: Duration = Duration::from_millis(1_500);
/// Maximum number of times that the speed doubles.
const MAX_DOUBLINGS: u32 = 10;

impl Pace {
    /// Parses `10x`, `0.5x`, `instant` or `auto`.
    ///
    /// # Errors
    ///
    /// Returns a message that lists the valid forms.
    pub fn parse(text: &str) -> Result<Self, String> {
        match text {
            "auto" => return Ok(Self::Auto),
            "instant" => return Ok(Self::Instant),
            _ => {}
        }
        let (integer, fraction) =
            text.strip_suffix('x').map_or(("", ""), |number| number.split_once('.').unwrap_or((number, "")));
        let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let speed = (digits(integer) && digits(fraction) && fraction.len() <= 3)
            .then(|| format!("{integer}{fraction:0<3}").parse::<u32>().ok())
            .flatten();
        match speed {
            Some(speed) if (100..=10_000_000).contains(&speed) => Ok(Self::Steady(speed)),
            _ => Err("expected a speed from 0.1x to 10000x (such as 10x), `instant` or `auto`".into()),
        }
    }

    /// The speed, in thousandths of real time, that [`Pace::Auto`] has reached when this much virtual time has passed.
    pub(crate) fn auto_speed(passed: Duration) -> u32 {
        // Each doubling also doubles the time that has passed.
        let phases = passed.as_nanos() / (INITIAL_PHASE.as_nanos() * INITIAL_SPEED);
        let doublings = phases.checked_ilog2().map_or(0, |log| log + 1);
        (INITIAL_SPEED as u32 * 1_000) << doublings.min(MAX_DOUBLINGS)
    }

    /// The virtual time that corresponds to `elapsed` real time, or `None` if there is no pacing. Streaming commands
    /// such as `docker events` do not `accelerate`.
    pub fn passed(self, elapsed: Duration, accelerate: bool) -> Option<Duration> {
        let elapsed = elapsed.as_nanos();
        let passed = match self {
            Self::Instant => return None,
            Self::Steady(speed) => elapsed.saturating_mul(i64::from(speed)) / 1_000,
            Self::Auto if !accelerate => elapsed.saturating_mul(INITIAL_SPEED),
            Self::Auto => {
                let (mut left, mut speed, mut length, mut passed) =
                    (elapsed, INITIAL_SPEED, INITIAL_PHASE.as_nanos(), 0_i64);
                for _ in 0..MAX_DOUBLINGS {
                    let part = left.min(length);
                    passed = passed.saturating_add(part.saturating_mul(speed));
                    (left, speed, length) = (left - part, speed * 2, DOUBLING_INTERVAL.as_nanos());
                }
                passed.saturating_add(left.saturating_mul(speed))
            }
        };
        Some(INSTANT_TIME + Duration::from_nanos(passed))
    }
}

impl fmt::Display for Pace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Auto => f.write_str("auto"),
            Self::Instant => f.write_str("instant"),
            Self::Steady(speed) => match speed % 1_000 {
                0 => write!(f, "{}x", speed / 1_000),
                part => write!(f, "{}.{part:03}x", speed / 1_000),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_paces() {
        assert_eq!(Pace::parse("10x"), Ok(Pace::Steady(10_000)));
        assert_eq!(Pace::parse("0.5x"), Ok(Pace::Steady(500)));
        assert_eq!(Pace::parse("instant"), Ok(Pace::Instant));
        for wrong in ["", "x", "10", "0x", "-1x", "1.2345x", "99999x", ".x", "fast", "1e3x"] {
            assert!(Pace::parse(wrong).is_err(), "{wrong}");
        }
        assert_eq!(Pace::Steady(500).to_string(), "0.500x");
    }

    #[test]
    fn auto_pace_accelerates() {
        let passed = |millis| Pace::Auto.passed(Duration::from_millis(millis), true).expect("it is paced");
        // An attached create takes about seven seconds of virtual time, a long update minutes.
        assert!(passed(700) >= Duration::from_secs(7));
        assert!(passed(9_000) >= Duration::from_minutes(5));
        assert!(passed(15_000) >= Duration::from_minutes(30));
        assert!(passed(20) < Duration::from_millis(500), "one can see it move");
        assert!(passed(i64::MAX / 1_000_000) > Duration::ZERO);
    }

    #[test]
    fn streaming_commands_do_not_accelerate() {
        let passed = Pace::Auto.passed(Duration::from_minutes(1), false);
        assert_eq!(passed, Some(INSTANT_TIME + Duration::from_minutes(10)));
        assert_eq!(Pace::Instant.passed(Duration::ZERO, true), None);
    }
}
