//! Arithmetic expansion, `$((..))`, as evaluated by the lab's shell.

/// Evaluates an expression. `value` returns the text of a variable, empty if it is unset.
///
/// # Errors
///
/// Returns Bash's error message, without the expression.
///
/// ```
/// use swarmlab::swarm::daemon::arithmetic::evaluate;
///
/// let value = |name: &str| if name == "i" { "4".to_owned() } else { String::new() };
/// assert_eq!(evaluate("i + 1", &value), Ok(5));
/// assert_eq!(evaluate("(2 + 3) * $i % 7 == 6 && nothing == 0", &value), Ok(1));
/// assert_eq!(evaluate("1 / 0", &value), Err("division by 0".into()));
/// ```
pub fn evaluate(text: &str, value: &dyn Fn(&str) -> String) -> Result<i64, String> {
    crate::shell::arithmetic::evaluate(text, value)
}
