//! The expressions of `test` and `[`, and the operators that `[[` shares with them.

use super::environment::split_subscript;
use super::limits::SYNTAX_DEPTH;
use super::tools::is_device;
use super::{Environment, System, absolute};

pub(super) fn is_unary(word: &str) -> bool {
    matches!(word.as_bytes(), [b'-', letter] if b"abcdefghknoprstuvwxzGLNORS".contains(letter))
}

pub(super) fn is_binary(word: &str) -> bool {
    ["=", "==", "!=", "<", ">", "-eq", "-ne", "-lt", "-le", "-gt", "-ge", "-nt", "-ot", "-ef"].contains(&word)
}

/// `-v`. Returns `None` for a subscript that has not been evaluated.
fn is_set(reference: &str, env: &Environment) -> Option<bool> {
    let Some((name, subscript)) = split_subscript(reference) else { return Some(env.get(reference).is_some()) };
    let array = env.array(name).ok()?;
    match subscript {
        "@" | "*" => Some(array.count() > 0),
        _ => Some(array.element(env.index(name, subscript).ok()?).is_some()),
    }
}

/// Evaluates a unary operator. Returns `None` if it is not modelled.
pub(super) fn unary(operator: char, operand: &str, env: &Environment, system: &dyn System) -> Option<bool> {
    match operator {
        'n' => return Some(!operand.is_empty()),
        'z' => return Some(operand.is_empty()),
        'v' => return is_set(operand, env),
        'o' => return { env.options }.named(operand).copied(),
        't' | 'G' | 'N' | 'O' | 'R' | 'S' => return None,
        _ => {}
    }
    let path = absolute(&env.dir, operand);
    if is_device(&path) {
        return Some("acerw".contains(operator));
    }
    let Some(file) = system.metadata(&path).filter(|_| !operand.is_empty()) else { return Some(false) };
    let permits = |bit: u32| match system.user().1 {
        0 => bit != 1 || file.mode & 0o111 != 0,
        user => file.mode & (if user == file.owner.0 { bit << 6 } else { bit }) != 0,
    };
    Some(match operator {
        'a' | 'e' => true,
        'd' => file.is_dir,
        'f' => !file.is_dir,
        's' => file.is_dir || file.size > 0,
        'r' => file.is_dir || system.read_stored(&path).is_ok(),
        'w' => system.is_writable(&path, &file),
        'x' => file.is_dir || permits(1),
        'u' => file.mode & 0o4000 != 0,
        'g' => file.mode & 0o2000 != 0,
        'k' => file.mode & 0o1000 != 0,
        _ => false,
    })
}

/// Whether the operator compares two files, which is not modelled.
pub(super) fn compares_files(operator: &str) -> bool {
    matches!(operator, "-nt" | "-ot" | "-ef")
}

pub(super) fn binary(left: &str, operator: &str, right: &str) -> Result<bool, String> {
    let number = |text: &str| text.trim().parse::<i64>().map_err(|_| format!("{text}: integer expression expected"));
    let order = if operator.starts_with('-') { number(left)?.cmp(&number(right)?) } else { left.cmp(right) };
    satisfies(order, operator).ok_or_else(|| format!("{operator}: binary operator expected"))
}

/// Applies a comparison operator to an ordering.
pub(super) fn satisfies(order: std::cmp::Ordering, operator: &str) -> Option<bool> {
    Some(match operator {
        "=" | "==" | "-eq" => order.is_eq(),
        "!=" | "-ne" => order.is_ne(),
        "<" | "-lt" => order.is_lt(),
        ">" | "-gt" => order.is_gt(),
        "<=" | "-le" => order.is_le(),
        ">=" | "-ge" => order.is_ge(),
        _ => return None,
    })
}

/// Evaluates the arguments of `test`. `check` evaluates the unary operators other than `-n` and `-z`.
pub(crate) fn holds(words: &[&str], check: &dyn Fn(char, &str) -> bool) -> Result<bool, String> {
    // POSIX decides by the number of arguments, up to four.
    Ok(match words {
        [] => false,
        [text] => !text.is_empty(),
        [left, operator, right] if is_binary(operator) => binary(left, operator, right)?,
        [left, "-a", right] => !left.is_empty() && !right.is_empty(),
        [left, "-o", right] => !left.is_empty() || !right.is_empty(),
        ["!", rest @ ..] if rest.len() <= 3 => !holds(rest, check)?,
        ["-n", text] => !text.is_empty(),
        ["-z", text] => text.is_empty(),
        [operator, operand] if is_unary(operator) => check(operator.as_bytes()[1].into(), operand),
        [first, _] => return Err(format!("{first}: unary operator expected")),
        ["(", inner @ .., ")"] if inner.len() <= 2 => holds(inner, check)?,
        [_, operator, _] => return Err(format!("{operator}: binary operator expected")),
        _ => match alternatives(words, check, 0)? {
            (value, []) => value,
            _ => return Err("too many arguments".into()),
        },
    })
}

/// A value and the arguments after it.
type Partial<'a> = Result<(bool, &'a [&'a str]), String>;

fn alternatives<'a>(mut words: &'a [&'a str], check: &dyn Fn(char, &str) -> bool, depth: usize) -> Partial<'a> {
    let (mut any, mut all) = (false, true);
    loop {
        let (value, rest) = term(words, check, depth)?;
        all &= value;
        match rest {
            ["-a", rest @ ..] => words = rest,
            ["-o", rest @ ..] => (any, all, words) = (any || all, true, rest),
            _ => return Ok((any || all, rest)),
        }
    }
}

fn term<'a>(words: &'a [&'a str], check: &dyn Fn(char, &str) -> bool, depth: usize) -> Partial<'a> {
    let length = match words {
        _ if depth > SYNTAX_DEPTH => return Err("expression recursion level exceeded".into()),
        [] => return Err("argument expected".into()),
        ["!", rest @ ..] => return term(rest, check, depth + 1).map(|(value, rest)| (!value, rest)),
        ["(", rest @ ..] => {
            let (value, rest) = alternatives(rest, check, depth + 1)?;
            return Ok((value, rest.strip_prefix(&[")"]).ok_or("`)' expected")?));
        }
        [_, operator, _, ..] if is_binary(operator) => 3,
        [operator, _, ..] if is_unary(operator) => 2,
        _ => 1,
    };
    Ok((holds(&words[..length], check)?, &words[length..]))
}
