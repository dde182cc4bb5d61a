//! Natural sort order for names: runs of digits compare as numbers, so `w2` sorts before `w10`.
//!
//! The simulator uses it only to break ties that are random in SwarmKit (docs/reference/scenario-format.md).

use std::cmp::Ordering;

/// Compares two names in natural order. Names that differ only in leading zeros are compared bytewise.
pub(super) fn natural_cmp(a: &str, b: &str) -> Ordering {
    let (mut left, mut right) = (a.as_bytes(), b.as_bytes());
    // The names of queued jobs mostly differ only in a final number with as many digits.
    let common = left.iter().zip(right).take_while(|(x, y)| x == y).count();
    if left.len() == right.len() && left[common..].iter().chain(&right[common..]).all(u8::is_ascii_digit) {
        return left.get(common).cmp(&right.get(common));
    }
    loop {
        let (Some(&x), Some(&y)) = (left.first(), right.first()) else {
            return left.len().cmp(&right.len()).then_with(|| a.cmp(b));
        };
        if x.is_ascii_digit() && y.is_ascii_digit() {
            let (m, n) = (take_number(&mut left), take_number(&mut right));
            // Without leading zeros the longer number is the greater one.
            match m.len().cmp(&n.len()).then_with(|| m.cmp(n)) {
                Ordering::Equal => {}
                unequal => return unequal,
            }
        } else if x == y {
            (left, right) = (&left[1..], &right[1..]);
        } else {
            return x.cmp(&y);
        }
    }
}

/// Consumes the leading digits and returns them without leading zeros.
fn take_number<'a>(text: &mut &'a [u8]) -> &'a [u8] {
    let digits = text.iter().take_while(|b| b.is_ascii_digit()).count();
    let (number, rest) = text.split_at(digits);
    *text = rest;
    let zeros = number.iter().take_while(|&&b| b == b'0').count();
    &number[zeros..]
}

#[cfg(test)]
mod tests {
    use super::natural_cmp;
    use proptest::prelude::*;

    #[test]
    fn digit_runs_compare_numerically() {
        let mut names = ["w10", "w2", "m1", "w1", "w02", "w", "10", "9", "w2b", ""];
        names.sort_by(|a, b| natural_cmp(a, b));
        assert_eq!(names, ["", "9", "10", "m1", "w", "w1", "w02", "w2", "w2b", "w10"]);
    }

    proptest! {
        #[test]
        fn it_is_a_total_order(a in "[a01 2]{0,6}", b in "[a01 2]{0,6}", c in "[a01 2]{0,6}") {
            prop_assert_eq!(natural_cmp(&a, &b), natural_cmp(&b, &a).reverse());
            prop_assert_eq!(natural_cmp(&a, &b).is_eq(), a == b);
            if natural_cmp(&a, &b).is_lt() && natural_cmp(&b, &c).is_lt() {
                prop_assert!(natural_cmp(&a, &c).is_lt());
            }
        }
    }
}
