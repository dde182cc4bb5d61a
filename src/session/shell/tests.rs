//! Tests of the shell grammar and of error positions.

#![allow(deprecated, reason = "the released tree is tested too")]

use super::*;
use crate::observe::tests::settings;

/// Renders a syntax tree compactly.
fn compact(list: &List) -> String {
    let word = |word: &Word| -> String {
        word.pieces
            .iter()
            .map(|piece| {
                let text = match &piece.kind {
                    PieceKind::Text(text) => text.replace('\n', "⏎"),
                    PieceKind::Variable(name) => format!("${{{name}}}"),
                    PieceKind::Status => "${?}".to_string(),
                    PieceKind::Sum(text) => format!("$(({text}))"),
                    PieceKind::Substitution(list) => format!("$({})", compact(list)),
                };
                if piece.quoted && matches!(piece.kind, PieceKind::Text(_)) { format!("'{text}'") } else { text }
            })
            .collect()
    };
    let command = |command: &Command| match command {
        Command::Verb(verb) => format!("<{}>", verb.text),
        Command::Compound(compound) => {
            let inside: Vec<String> = compound.kind.lists().into_iter().map(compact).collect();
            let words: Vec<String> = compound.head.words.iter().map(word).collect();
            let name = match &compound.kind {
                CompoundKind::Group(_) => "group".to_owned(),
                CompoundKind::If { .. } => "if".to_owned(),
                CompoundKind::Loop { until, .. } => (if *until { "until" } else { "while" }).to_owned(),
                CompoundKind::For { name, .. } => format!("for {name}={}", words.join(",")),
            };
            format!("{name}{{{}}}{}", inside.join(" / "), ">".repeat(compound.head.redirects.len()))
        }
        Command::Simple(simple) => {
            let mut parts: Vec<String> =
                simple.assignments.iter().map(|set| format!("{}={}", set.name, word(&set.value))).collect();
            parts.extend(simple.words.iter().map(word));
            parts.extend(simple.redirects.iter().map(|redirect| match &redirect.kind {
                RedirectKind::Out(file) => format!(">{}", word(file)),
                RedirectKind::Append(file) => format!(">>{}", word(file)),
                RedirectKind::In(file) => format!("<{}", word(file)),
                RedirectKind::Here(body) => format!("<<{}", word(body)),
                RedirectKind::ErrToOut => "2>&1".to_string(),
                RedirectKind::OutToErr => ">&2".to_string(),
                RedirectKind::Err(file) => format!("2>{}", word(file)),
                RedirectKind::ErrAppend(file) => format!("2>>{}", word(file)),
                RedirectKind::Both(file) => format!("&>{}", word(file)),
            }));
            format!("[{}]", parts.join(" "))
        }
    };
    let pipeline = |line: &Pipeline| {
        let marks = [(line.not, "!"), (line.timed, "time ")].map(|(is, mark)| if is { mark } else { "" });
        marks.concat() + &line.commands.iter().map(command).collect::<Vec<_>>().join("|")
    };
    let chain = |chain: &AndOr| {
        let mut out = pipeline(&chain.first);
        for (connective, next) in &chain.rest {
            out += if *connective == Connective::And { "&&" } else { "||" };
            out += &pipeline(next);
        }
        out
    };
    list.items.iter().map(chain).collect::<Vec<_>>().join("; ")
}

fn tree(source: &str) -> String {
    compact(&parse(source, Dialect::Lab).unwrap_or_else(|error| panic!("{}", error.render(source))))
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
        ("f() (kill $1)", "group{group{<kill $1>}}"),
        ("case a in b) c ${d:-$(e)};; esac", "if{ / [c ${d:-$(e)}$([e])]}"),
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
        let error = parse(source, Dialect::Lab).expect_err(source);
        rendered += &error.render(source);
        if error.incomplete {
            rendered += "  (more may follow)\n";
        }
    }
    settings().bind(|| insta::assert_snapshot!("shell_wrong_texts", rendered));
}

#[test]
fn limits_are_reported_as_errors() {
    let deep = "$(".repeat(MAX_SHELL_DEPTH + 1);
    assert!(parse(&deep, Dialect::Lab).unwrap_err().message.contains("more than 32"));
    let long = "a".repeat(MAX_SHELL_BYTES + 1);
    assert!(parse(&long, Dialect::Lab).unwrap_err().message.contains("input is too long"));
}

/// Asserts that every span is valid and covers the right text.
fn check_spans(source: &str, list: &List) {
    let inside = |span: Span| source.get(span.start..span.end).expect("a span on character boundaries");
    for item in &list.items {
        inside(item.span);
        for pipeline in std::iter::once(&item.first).chain(item.rest.iter().map(|(_, next)| next)) {
            for command in &pipeline.commands {
                inside(command.span());
                let simple = match command {
                    Command::Simple(simple) => simple,
                    Command::Compound(compound) => {
                        compound.kind.lists().into_iter().for_each(|list| check_spans(source, list));
                        &compound.head
                    }
                    Command::Verb(_) => continue,
                };
                for piece in simple.words.iter().flat_map(|word| &word.pieces) {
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
    }
}

proptest::proptest! {
    #[test]
    fn arbitrary_text_never_panics(source in "(?s).{0,80}") {
        match parse(&source, Dialect::Lab) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }

    #[test]
    fn shell_metacharacters_never_panic(source in "[ab $(){}`'\"\\\\|&;<>#=?E2é\n\t-]{0,40}") {
        match parse(&source, Dialect::Lab) {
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
        match parse(&source, Dialect::Lab) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }

    #[test]
    fn here_documents_never_panic(source in "(cat )?<<-?'?E'?[ ;|a$(\n]{0,6}\n[aE$()`\\\\\n\t]{0,20}\nE\n?[a)\n]{0,5}") {
        match parse(&source, Dialect::Lab) {
            Ok(list) => check_spans(&source, &list),
            Err(error) => { error.render(&source); }
        }
    }
}
