//! The conditions of `test` and `[`, as evaluated by the lab's shell.

/// Evaluates a condition. `test_path` tests a path: `d` for a directory, `f` for a file, `s` for a non-empty file, `e`
/// for any.
///
/// # Errors
///
/// Fails if the words are not a valid condition.
pub fn holds(words: &[&str], test_path: &dyn Fn(char, &str) -> bool) -> Result<bool, String> {
    crate::shell::condition::holds(words, test_path)
}
