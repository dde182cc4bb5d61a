//! Arithmetic expansion: C's operators on 64-bit integers that wrap around, as in bash.

use super::limits::SYNTAX_DEPTH;
use super::text::{name_length, skip_subscript};

/// Maximum number of operands in one evaluation. Variables that refer to each other can multiply them.
const MAX_OPERANDS: usize = 10_000;

/// The variables of an expression.
pub(super) trait Variables {
    fn load(&mut self, name: &str) -> Result<String, String>;
    fn store(&mut self, name: &str, value: i64) -> Result<(), String>;
}

impl Variables for &dyn Fn(&str) -> String {
    fn load(&mut self, name: &str) -> Result<String, String> {
        Ok(self(name))
    }

    fn store(&mut self, name: &str, _: i64) -> Result<(), String> {
        Err(format!("{name}: readonly variable"))
    }
}

/// Evaluates an expression that assigns nothing. `$NAME` and `${NAME}` mean the same as `NAME`.
pub(crate) fn evaluate(text: &str, mut value: &dyn Fn(&str) -> String) -> Result<i64, String> {
    evaluate_with(&text.replace(['$', '{', '}'], ""), &mut value)
}

pub(super) fn evaluate_with(text: &str, variables: &mut dyn Variables) -> Result<i64, String> {
    Evaluator { rest: text.trim(), variables, depth: 0, operands: &mut 0, skipping: false }.whole()
}

/// Binary operators with their precedence. Longer ones precede their prefixes.
#[rustfmt::skip]
const OPERATORS: [(&str, u8); 19] = [
    ("||", 1), ("&&", 2), ("==", 6), ("!=", 6), ("<=", 7), (">=", 7), ("<<", 8), (">>", 8), ("**", 11),
    ("|", 3), ("^", 4), ("&", 5), ("<", 7), (">", 7), ("+", 9), ("-", 9), ("*", 10), ("/", 10), ("%", 10),
];

type Value = Result<i64, String>;

struct Evaluator<'a> {
    rest: &'a str,
    variables: &'a mut dyn Variables,
    depth: usize,
    operands: &'a mut usize,
    /// Inside the branch of `&&`, `||` or `?:` that is not taken.
    skipping: bool,
}

impl<'a> Evaluator<'a> {
    fn eat(&mut self, token: &str) -> bool {
        self.rest.strip_prefix(token).map(|rest| self.rest = rest.trim_start()).is_some()
    }

    fn name(&mut self) -> &'a str {
        let name = &self.rest[..name_length(self.rest)];
        self.eat(name);
        name
    }

    /// Evaluates the subscript after `name`, if there is one. Returns `NAME` or `NAME[NUMBER]`.
    fn reference(&mut self, name: &str) -> Result<String, String> {
        if !self.eat("[") {
            return Ok(name.to_owned());
        }
        let index = self.sequence()?;
        if self.eat("]") { Ok(format!("{name}[{index}]")) } else { Err("bad array subscript".into()) }
    }

    fn whole(&mut self) -> Value {
        let value = if self.rest.is_empty() { 0 } else { self.sequence()? };
        if self.rest.is_empty() { Ok(value) } else { Err("syntax error in expression".into()) }
    }

    fn nested(&mut self, skip: bool, parse: &dyn Fn(&mut Self) -> Value) -> Value {
        *self.operands += 1;
        if self.depth > 2 * SYNTAX_DEPTH || *self.operands > MAX_OPERANDS {
            return Err("expression recursion level exceeded".into());
        }
        let outer = (self.depth, self.skipping);
        (self.depth, self.skipping) = (self.depth + 1, self.skipping || skip);
        let value = parse(self);
        (self.depth, self.skipping) = outer;
        value
    }

    fn sequence(&mut self) -> Value {
        loop {
            let value = self.nested(false, &Self::assignment)?;
            if !self.eat(",") {
                return Ok(value);
            }
        }
    }

    fn assignment(&mut self) -> Value {
        const ASSIGNMENTS: [&str; 11] = ["=", "+=", "-=", "*=", "/=", "%=", "<<=", ">>=", "&=", "|=", "^="];
        let start = self.rest;
        let name = self.name();
        let after = skip_subscript(self.rest).trim_start();
        if !name.is_empty()
            && !after.starts_with("==")
            && let Some(token) = ASSIGNMENTS.iter().find(|token| after.starts_with(**token))
        {
            let name = &self.reference(name)?;
            self.eat(token);
            let (old, operator) =
                if *token == "=" { (0, "+") } else { (self.load(name)?, token.trim_end_matches('=')) };
            let right = self.nested(false, &Self::assignment)?;
            return self.store(name, self.apply(old, operator, right)?);
        }
        self.rest = start;
        let test = self.binary(1)?;
        if !self.eat("?") {
            return Ok(test);
        }
        let yes = self.nested(test == 0, &Self::sequence)?;
        if !self.eat(":") {
            return Err("`:' expected for conditional expression".into());
        }
        let no = self.nested(test != 0, &Self::assignment)?;
        Ok(if test != 0 { yes } else { no })
    }

    fn binary(&mut self, lowest: u8) -> Value {
        let mut left = self.unary()?;
        while let Some(&(operator, precedence)) = OPERATORS.iter().find(|(token, _)| self.rest.starts_with(token))
            && precedence >= lowest
        {
            self.eat(operator);
            let skip = (operator == "&&" && left == 0) || (operator == "||" && left != 0);
            let right = self.nested(skip, &|this| this.binary(precedence + u8::from(operator != "**")))?;
            left = self.apply(left, operator, right)?;
        }
        Ok(left)
    }

    fn apply(&self, left: i64, operator: &str, right: i64) -> Value {
        Ok(match operator {
            _ if self.skipping => 0,
            "||" => (left != 0 || right != 0).into(),
            "&&" => (left != 0 && right != 0).into(),
            "==" => (left == right).into(),
            "!=" => (left != right).into(),
            "<=" => (left <= right).into(),
            ">=" => (left >= right).into(),
            "<" => (left < right).into(),
            ">" => (left > right).into(),
            "|" => left | right,
            "^" => left ^ right,
            "&" => left & right,
            "<<" => left.wrapping_shl(right as u32),
            ">>" => left.wrapping_shr(right as u32),
            "+" => left.wrapping_add(right),
            "-" => left.wrapping_sub(right),
            "*" => left.wrapping_mul(right),
            "**" => left.wrapping_pow(u32::try_from(right).map_err(|_| "exponent out of range")?),
            _ if right == 0 => return Err("division by 0".into()),
            "/" => left.wrapping_div(right),
            _ => left.wrapping_rem(right),
        })
    }

    fn increment(&mut self) -> Option<i64> {
        if self.eat("++") { Some(1) } else { self.eat("--").then_some(-1) }
    }

    fn unary(&mut self) -> Value {
        let start = self.rest;
        let (prefix, name) = (self.increment(), self.name());
        if !name.is_empty() {
            let name = &self.reference(name)?;
            let old = self.load(name)?;
            let Some(step) = prefix.or_else(|| self.increment()) else { return Ok(old) };
            let new = self.store(name, old.wrapping_add(step))?;
            return Ok(if prefix.is_some() { new } else { old });
        }
        self.rest = start;
        if let Some(operator) = ["!", "~", "-", "+"].into_iter().find(|token| self.eat(token)) {
            let value = self.nested(false, &Self::unary)?;
            return match operator {
                "!" => Ok((value == 0).into()),
                "~" => Ok(!value),
                _ => self.apply(0, operator, value),
            };
        }
        if self.eat("(") {
            let value = self.sequence()?;
            return if self.eat(")") { Ok(value) } else { Err("missing `)'".into()) };
        }
        let word = &start[..start.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'#').count()];
        if word.is_empty() {
            return Err("syntax error: operand expected".into());
        }
        self.eat(word);
        integer(word).ok_or_else(|| "value too great for base".into())
    }

    fn load(&mut self, name: &str) -> Value {
        if self.skipping {
            return Ok(0);
        }
        let text = self.variables.load(name)?;
        let (variables, operands) = (&mut *self.variables, &mut *self.operands);
        Evaluator { rest: text.trim(), variables, depth: self.depth, operands, skipping: false }.whole()
    }

    fn store(&mut self, name: &str, value: i64) -> Value {
        if !self.skipping {
            self.variables.store(name, value)?;
        }
        Ok(value)
    }
}

/// Parses `12`, `014`, `0xc` or `2#1100`.
pub(super) fn integer(word: &str) -> Option<i64> {
    let (base, digits) = match word.split_once('#') {
        Some((base, digits)) => (base.parse().ok().filter(|base| (2..=36).contains(base))?, digits),
        None if word.starts_with("0x") || word.starts_with("0X") => (16, &word[2..]),
        None => (if word.starts_with('0') { 8 } else { 10 }, word),
    };
    digits.chars().try_fold(0_i64, |sum, c| Some(sum.wrapping_mul(base.into()).wrapping_add(c.to_digit(base)?.into())))
}
