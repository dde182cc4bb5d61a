//! Tests of the shell grammar and of error positions.

use super::*;
use crate::observe::tests::settings;
use crate::shell::syntax::{Chain, Command, Kind, List, Mode, PieceKind, Pipeline, Redirect, Word};
use std::sync::Arc;

fn parse(source: &str) -> Result<Arc<List>, ShellError> {
    Ok(parse_script(source)?)
}

/// Renders a syntax tree compactly.
fn compact(list: &List) -> String {
    let chain = |chain: &Arc<Chain>| chain.pipelines.iter().map(|it| compact_pipeline(it)).collect::<String>();
    list.items.iter().map(chain).collect::<Vec<_>>().join("; ")
}

fn compact_pipeline(pipeline: &Pipeline) -> String {
    let marks = [
        (pipeline.needs_success == Some(true), "&&"),
        (pipeline.needs_success == Some(false), "||"),
        (pipeline.negated, "!"),
        (pipeline.timed, "time "),
    ];
    let commands: Vec<String> = pipeline.commands.iter().map(|command| compact_command(command)).collect();
    marks.map(|(is_set, mark)| if is_set { mark } else { "" }).concat() + &commands.join("|")
}

fn compact_command(command: &Command) -> String {
    let words: Vec<String> = command.words.iter().map(compact_word).collect();
    let name = match &command.kind {
        Kind::Raw => return format!("<{}>", join_lines(&command.text)),
        Kind::Simple | Kind::Arithmetic | Kind::Conditional(_) => {
            let assignments = command.assignments.iter();
            let assignments =
                assignments.map(|set| format!("{}={}", set.name, set.words().map(compact_word).collect::<String>()));
            let parts = assignments.chain(words).chain(command.redirects.iter().map(compact_redirect));
            return format!("[{}]", parts.collect::<Vec<_>>().join(" "));
        }
        Kind::Function { name, body } => return format!("{name}(){}", compact_command(body)),
        Kind::Group(_) => "group".to_owned(),
        Kind::Subshell(_) => "subshell".to_owned(),
        Kind::If { .. } => "if".to_owned(),
        Kind::Case(_) => format!("case {}", words.join(",")),
        Kind::Loop { until: true, .. } => "until".to_owned(),
        Kind::Loop { until: false, .. } => "while".to_owned(),
        Kind::For { name, .. } => format!("for {name}={}", words.join(",")),
    };
    let inside: Vec<String> = command.lists().into_iter().map(|list| compact(list)).collect();
    format!("{name}{{{}}}{}", inside.join(" / "), ">".repeat(command.redirects.len()))
}

fn compact_redirect(redirect: &Redirect) -> String {
    let operator = match redirect.mode {
        Mode::Read => "<",
        Mode::Here => "<<",
        Mode::Duplicate => ">&",
        Mode::Write { both: true, .. } => "&>",
        Mode::Write { append: true, .. } => ">>",
        Mode::Write { append: false, .. } => ">",
    };
    format!("{}{operator}{}", if redirect.fd == 2 { "2" } else { "" }, compact_word(&redirect.target))
}

fn compact_word(word: &Word) -> String {
    let pieces = word.pieces.iter().map(|piece| match &piece.kind {
        PieceKind::Text(text) if piece.quoted => format!("'{}'", text.replace('\n', "⏎")),
        PieceKind::Text(text) => text.clone(),
        PieceKind::Parameter(name, None) => format!("${{{name}}}"),
        PieceKind::Parameter(name, Some(modifier)) => {
            format!("${{{name}{}{}}}", modifier.operator, modifier.words().map(compact_word).collect::<String>())
        }
        PieceKind::Arithmetic(sum) => format!("$(({}))", sum.display()),
        PieceKind::Substitution(list) => format!("$({})", compact(list)),
    });
    pieces.collect()
}

fn tree(source: &str) -> String {
    compact(&parse(source).unwrap_or_else(|error| panic!("{}", error.render(source))))
}

#[test]
fn parses_grammar_examples() {
    for (source, expected) in [
        ("", ""),
        ("  # nothing\n\n", ""),
        ("docker service ls", "[docker service ls]"),
        ("a; b\nc ;", "[a]; [b]; [c]"),
        ("a | b|c && d || e", "[a]|[b]|[c]&&[d]||[e]"),
        ("a |\n b &&\n\n c", "[a]|[b]&&[c]"),
        ("a \\\n  b", "[a b]"),
        ("a 'x y'\"z $V\"w", "[a 'x yz '${V}w]"),
        ("a \"\" ''", "[a '' '']"),
        ("a b#c #d", "[a b#c]"),
        ("a \\; \\\"", "[a ';' '\"']"),
        ("a \"\\$x \\n \\\"\"", "[a '$x \\n \"']"),
        ("A=1 B='x y' cmd", "[A=1 B='x y' cmd]"),
        ("A=", "[A=]"),
        ("A=$(docker ps -q | head -1)", "[A=$([docker ps -q]|[head -1])]"),
        ("a `b c` \"$(d \"$(e)\")\"", "[a $([b c]) $([d $([e])])]"),
        ("a $? ${N}x $", "[a ${?} ${N}x $]"),
        ("a > f 2>&1 < g 2> h >> i", "[a >f 2>&1 <g 2>h >>i]"),
        ("a>f b2>x", "[a b2 >f >x]"),
        ("cat <<EOF > f\nx $V\n\\$y\nEOF\nb", "[cat <<'x '${V}'⏎$y⏎' >f]; [b]"),
        ("cat <<'E'\n$V `x`\nE", "[cat <<'$V `x`⏎']"),
        ("cat <<-E | b\n\t\tx\n\tE\nc", "[cat <<'x⏎']|[b]; [c]"),
        ("a <<A; b <<B\n1\nA\n2\nB\nc", "[a <<'1⏎']; [b <<'2⏎']; [c]"),
        ("a $(cat <<E\nx\nE\n) y", "[a $([cat <<'x⏎']) y]"),
        ("cat <<E\nE\n", "[cat <<]"),
        (
            "docker ps --format '{{.Names}}' | grep web; kill w1",
            "[docker ps --format '{{.Names}}']|[grep web]; <kill w1>",
        ),
        (
            "docker run -p 80:80 --mount type=bind,src=/a,dst=/b x",
            "[docker run -p 80:80 --mount type=bind,src=/a,dst=/b x]",
        ),
        ("a\r\nb\r\n", "[a]; [b]"),
        ("for i in 1 $X; do a $i; b; done; c", "for i=1,${X}{[a ${i}]; [b]}; [c]"),
        ("for i in 1\ndo\n a\ndone | b > f", "for i=1{[a]}|[b >f]"),
        ("while ! a; do b; done < f 2>> g", "while{![a] / [b]}>>"),
        ("until a; do b; done", "until{[a] / [b]}"),
        ("if a; then b; elif c; then d; else e; fi && f", "if{[a] / [b] / [c] / [d] / [e]}&&[f]"),
        ("{ a; b; } | c", "group{[a]; [b]}|[c]"),
        ("for h in w1 w2; do kill $h; done", "for h=w1,w2{<kill $h>}"),
        ("time a $((1 + (2*3))) \"$((i))\"", "time [a $((1 + (2*3))) $((i))]"),
        ("a <<< b &> f; c >&2 2>> g", "[a <<b'⏎' &>f]; [c >&2 2>>g]"),
        ("f() (kill $1)", "f()subshell{<kill $1>}"),
        ("case a in b) c ${d:-$(e)};; esac", "case a{[c ${d:-$([e])}]}"),
        ("echo for if done", "[echo for if done]"),
        ("echo héllo \"wörld\"", "[echo héllo 'wörld']"),
        ("partition m1 m2 | m3\\\n w1 # so\nhosts", "<partition m1 m2 | m3   w1>; <hosts>"),
    ] {
        assert_eq!(tree(source), expected, "{source}");
    }
}

#[test]
fn syntax_errors_show_position_and_cause() {
    let mut rendered = String::new();
    for source in [
        "a 'b",
        "a \"b $(c)",
        "a `b",
        "a $(b",
        "a $(b | )",
        "a ${b",
        "a $((1+1)",
        "a $((1) 2)",
        "a ${b@Q}",
        "a $'x",
        "a &",
        "a & b",
        "a |",
        "a | | b",
        "a &&",
        "|| a",
        "; a",
        "a ;; b",
        "(a",
        "a (b)",
        "a )",
        "a >",
        "kill() { a; }",
        "a 10> f",
        "[[ a",
        "a <<<",
        "a <(b)",
        "a <> f",
        "cat <<EOF\nx\n",
        "cat <<",
        "cat <<$V\nx\n",
        "cat <<E 'x\nE\n'",
        "for i in 1 2; do a",
        "for i in 1 2; a; done",
        "for 1 in 2; do a; done",
        "for i in 1; do done",
        "if a; then b",
        "while a; b; done",
        "done",
        "{ a",
        "case a in",
        "wait $X for up to",
        "a `b \\`c\\``",
        "a $(kill w1)",
        "a \\",
        "ok; é | ; b",
        "line one\nline `two",
    ] {
        let error = parse(source).expect_err(source);
        rendered += &error.render(source);
        if error.incomplete {
            rendered += "  (more may follow)\n";
        }
    }
    settings().bind(|| insta::assert_snapshot!("shell_wrong_texts", rendered));
}

#[test]
fn limits_are_reported_as_errors() {
    let deep = "$(".repeat(crate::shell::limits::SYNTAX_DEPTH + 1);
    assert!(parse(&deep).unwrap_err().message.contains("more than 32"));
    let long = "a".repeat(MAX_SHELL_BYTES + 1);
    assert!(parse(&long).unwrap_err().message.contains("input is too long"));
}

/// Asserts that every span is valid and covers the right text.
fn check_spans(source: &str, list: &List) {
    let inside = |span: Span| source.get(span.start..span.end).expect("a span on character boundaries");
    for item in &list.items {
        inside(item.span);
    }
    for command in list.commands() {
        inside(command.span);
        for piece in command.words.iter().flat_map(|word| &word.pieces) {
            inside(piece.span);
            match &piece.kind {
                PieceKind::Text(text) if !piece.quoted && !inside(piece.span).contains('\\') => {
                    assert_eq!(inside(piece.span), text);
                }
                PieceKind::Substitution(list) => check_spans(source, list),
                _ => {}
            }
        }
    }
}

proptest::proptest! {
    #[test]
    fn arbitrary_text_never_panics(source in "(?s).{0,80}") {
        match parse(&source) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }

    #[test]
    fn shell_metacharacters_never_panic(source in "[ab $(){}`'\"\\\\|&;<>#=?E2é\n\t-]{0,40}") {
        match parse(&source) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }

    #[test]
    fn compound_commands_never_panic(words in proptest::collection::vec(0_usize..19, 0..14)) {
        const WORDS: [&str; 19] = [
            "for", "i", "in", "do", "done", "while", "if", "then", "else", "elif", "fi", "{", "}", ";", "!", "\n", "|", "$((1))", "> f",
        ];
        let source: String = words.into_iter().map(|word| format!("{} ", WORDS[word])).collect();
        match parse(&source) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }

    #[test]
    fn here_documents_never_panic(source in "(cat )?<<-?'?E'?[ ;|a$(\n]{0,6}\n[aE$()`\\\\\n\t]{0,20}\nE\n?[a)\n]{0,5}") {
        match parse(&source) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }
}
