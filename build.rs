//! Checks the Fluent catalogues in `locales/` and generates the tables that `src/i18n.rs` includes.

#[path = "build/wording.rs"]
mod wording;

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
// See "Shared features" in Cargo.toml.
use syn as _;

/// The messages of one locale, by id.
type Signatures = BTreeMap<String, Signature>;

struct Signature {
    arguments: BTreeSet<String>,
    /// The text with `{}` for each argument.
    pattern: String,
    /// Defined in a `*-labels.ftl` file, whose texts are also generated as constants for the public API.
    constant: bool,
}

fn main() {
    // Only the folders that the library embeds: a change in one recompiles it. `include_dir!` does not notice added files.
    for folder in ["incidents", "locales"] {
        println!("cargo::rerun-if-changed={folder}");
    }
    let (_, english) = read_locale(Path::new("locales/en"));
    let mut code = String::new();
    let mut locales = Vec::new();
    for folder in &catalogue_folders() {
        let (source, signatures) = read_locale(folder);
        for (id, Signature { arguments, .. }) in &signatures {
            let Some(known) = english.get(id) else {
                println!("cargo::error={}: message `{id}` is not in locales/en", folder.display());
                continue;
            };
            for argument in arguments.difference(&known.arguments) {
                println!("cargo::error={}: message `{id}` has no argument ${argument}", folder.display());
            }
        }
        let name = folder.file_name().unwrap_or_default().to_string_lossy().into_owned();
        code += &format!("({name:?}, {source:?}),\n");
        locales.push((name, signatures));
    }
    let names: Vec<&String> = locales.iter().map(|(name, _)| name).collect();
    // A `const` would be copied into every code generation unit that reads it.
    let count = locales.len();
    code =
        format!("const LOCALE_COUNT: usize = {count};\nstatic SOURCES: [(&str, &str); LOCALE_COUNT] = [\n{code}];\n");
    code += &format!("pub(crate) mod locale_index {{\npub const CODES: &[&str] = &{names:?};\n");
    let index = names.iter().position(|name| *name == "en").expect("locales/en exists");
    code += &format!("pub const EN: usize = {index};\n");
    code += "}\n#[allow(non_camel_case_types)]\npub(crate) mod signature {\n";
    for (id, signature @ Signature { arguments, .. }) in &english {
        if signature.constant {
            let texts: Vec<_> = locales.iter().map(|(_, all)| &all.get(id).unwrap_or(signature).pattern).collect();
            code += &format!("impl r#{id} {{ pub const PATTERNS: [&str; {}] = {texts:?}; }}\n", texts.len());
        }
        // A message that is used only as a constant never reads its arguments.
        let allow = if signature.constant { "#[allow(dead_code)]" } else { "" };
        let fields: String = arguments.iter().map(|name| format!("{allow} pub r#{name}: (),")).collect();
        code += &format!("pub struct r#{id} {{ {fields} }}\n");
    }
    // `signature` reports the messages that nothing builds.
    code += "}\n#[allow(dead_code, non_upper_case_globals)]\npub(crate) mod id {\n";
    for id in english.keys() {
        code += &format!("pub const r#{id}: super::MessageId = super::MessageId({id:?});\n");
    }
    code += &format!("}}\nconst IDS: &[&str] = &{:?};\n", Vec::from_iter(english.keys()));
    let out = PathBuf::from(std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    std::fs::write(out.join("messages.rs"), code).expect("OUT_DIR is writable");
    std::fs::write(out.join("phrases"), wording::phrases()).expect("OUT_DIR is writable");
}

/// The folder of each language.
fn catalogue_folders() -> Vec<PathBuf> {
    let mut folders = entries(Path::new("locales"));
    folders.retain(|path| path.is_dir());
    folders
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let listing = std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut paths: Vec<PathBuf> = listing.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

/// Returns the concatenated files of one locale and the signatures of their messages.
fn read_locale(folder: &Path) -> (String, Signatures) {
    let (mut source, mut signatures) = (String::new(), Signatures::new());
    for path in entries(folder).iter().filter(|path| path.extension().is_some_and(|extension| extension == "ftl")) {
        let text = std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let text = text.trim_start_matches('\u{feff}');
        let resource = fluent_syntax::parser::parse(text).unwrap_or_else(|(resource, errors)| {
            for error in errors {
                let line = text.bytes().take(error.pos.start).filter(|byte| *byte == b'\n').count() + 1;
                println!("cargo::error={}:{line}: {error}", path.display());
            }
            resource
        });
        for entry in &resource.body {
            let Entry::Message(message) = entry else { continue };
            let mut arguments = BTreeSet::new();
            if let Some(pattern) = &message.value {
                pattern_variables(pattern, &mut arguments);
            }
            // A comment line `# $name: ..` declares an argument that only other locales use.
            let comment = message.comment.iter().flat_map(|comment| &comment.content);
            arguments.extend(comment.filter_map(|line| Some(line.strip_prefix('$')?.split_once(':')?.0.to_owned())));
            let pattern = message.value.as_ref().map(positional).unwrap_or_default();
            let constant = path.to_string_lossy().ends_with("-labels.ftl");
            if signatures.insert(message.id.name.to_owned(), Signature { arguments, pattern, constant }).is_some() {
                println!("cargo::error={}: message `{}` is defined twice", path.display(), message.id.name);
            }
        }
        source += text;
        source.push('\n');
    }
    (source, signatures)
}

fn pattern_variables(pattern: &Pattern<&str>, found: &mut BTreeSet<String>) {
    for element in &pattern.elements {
        let PatternElement::Placeable { expression } = element else { continue };
        let (Expression::Inline(inline) | Expression::Select { selector: inline, .. }) = expression;
        if let InlineExpression::VariableReference { id } = inline {
            found.insert(id.name.to_owned());
        }
        if let Expression::Select { variants, .. } = expression {
            variants.iter().for_each(|variant| pattern_variables(&variant.value, found));
        }
    }
}

/// Flattens a pattern: an argument becomes `{}`, and a selector becomes its default variant.
fn positional(pattern: &Pattern<&str>) -> String {
    let part = |element: &PatternElement<&str>| match element {
        PatternElement::TextElement { value } => (*value).to_owned(),
        PatternElement::Placeable { expression } => match expression {
            Expression::Inline(InlineExpression::StringLiteral { value }) => {
                fluent_syntax::unicode::unescape_unicode_to_string(value).into_owned()
            }
            Expression::Inline(_) => "{}".to_owned(),
            Expression::Select { variants, .. } => {
                variants.iter().filter(|variant| variant.default).map(|variant| positional(&variant.value)).collect()
            }
        },
    };
    pattern.elements.iter().map(part).collect()
}
