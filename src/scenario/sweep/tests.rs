//! Tests of seed ranges, shards and distributions.

use super::*;

#[test]
fn seed_ranges_are_parsed() {
    let range = |first, last| Ok(Seeds { first, last });
    assert_eq!(Seeds::parse("1..200"), range(1, 200));
    assert_eq!(Seeds::parse("1..=200"), range(1, 200));
    assert_eq!(Seeds::parse("7"), range(7, 7));
    assert_eq!(Seeds::parse("7..7").map(Seeds::count), Ok(1));
    for (text, message) in [
        ("", "invalid seed \"\"; use a range such as 1..200"),
        ("1-200", "invalid seed \"1-200\"; use a range such as 1..200"),
        ("1..", "invalid seed \"\"; use a range such as 1..200"),
        ("9..3", "the first seed (9) must not be greater than the last (3)"),
        ("0..1000000", "more than 1000000 seeds; split the range into several sweeps"),
        ("0..18446744073709551615", "more than 1000000 seeds; split the range into several sweeps"),
    ] {
        assert_eq!(Seeds::parse(text).unwrap_err(), message, "{text}");
    }
}

#[test]
fn shards_partition_the_seeds() {
    let seeds = Seeds { first: 10, last: 20 };
    let mut all: Vec<u64> = Vec::new();
    for shard in ["1/3", "2/3", "3/3"] {
        all.extend(Shard::parse(shard).unwrap().seeds(seeds));
    }
    assert_eq!(Shard::parse("2/3").unwrap().seeds(seeds), [11, 14, 17, 20]);
    all.sort_unstable();
    assert_eq!(all, (10..=20).collect::<Vec<_>>());
    for bad in ["", "3", "0/3", "4/3", "1/0", "a/b"] {
        assert!(Shard::parse(bad).is_err(), "{bad}");
    }
}

#[test]
fn distributions() {
    assert_eq!(Distribution::default().percentile(50), None);
    let took = |tenths: i64| Measured::Took { from: Time::ZERO, took: Duration::from_millis(tenths * 100) };
    let measured: Vec<Measured> = (1..=100).map(took).chain([Measured::NotReached { from: Time::ZERO }]).collect();
    let distribution = Distribution::of(measured.iter().rev());
    assert_eq!((distribution.count(), distribution.not_reached, distribution.not_begun), (100, 1, 0));
    for percent in [5, 50, 95, 99, 100] {
        let exact = f64::from(percent) * 1e8;
        let value = distribution.percentile(percent).map_or(0.0, |value| value.as_nanos() as f64);
        assert!((value - exact).abs() <= exact * 0.001, "{percent}: {value}");
    }
    assert_eq!(distribution.percentile(100), Some(Duration::from_secs(10)), "never more than the longest");
    assert_eq!(distribution.percentile(0), Some(Duration::from_millis(100)));
}
