//! The subset of Go's `text/template` used by `--format` and service templates: fields, pipelines, `if`/`else`/`end`,
//! `range`, `with`, variables, literals, trim markers, and the functions in `functions`.
//!
//! cli.md §4.3. Not supported: `define`, `template`, `block`, `break`, `continue`, and methods other than `.Label
//! "key"` and those of timestamps. Values are JSON tagged with Go type names (`typed`, `types`).

pub mod expand;
mod functions;
mod literal;
mod parse;
mod printf;
mod typed;
mod types;

use parse::{Command, Node, Pipeline, SourcePosition, Term};
use serde_json::Value;
use typed::Typed;

/// A parsed template.
#[derive(Clone, Debug)]
pub struct Template {
    nodes: Vec<Node>,
    /// Whether `$` may be used. Binding it copies the whole value.
    has_variables: bool,
}

impl Template {
    /// Parses a template. The error is Go's text after `template parsing error: `.
    pub fn parse(text: &str) -> Result<Template, String> {
        parse::parse(text, functions::exists).map(|nodes| Template { nodes, has_variables: text.contains('$') })
    }

    /// Executes the template on `value`, whose Go type is `kind`. A type not listed in `types`, such as a list row, has
    /// the fields of its JSON. The error is Go's text after `template parsing error: `.
    pub fn execute(&self, value: &Value, kind: &'static str) -> Result<String, String> {
        let (text, result) = self.execute_partial(value, kind);
        result.map(|()| text)
    }

    /// Like [`Self::execute`], but also returns the output produced before an error.
    pub fn execute_partial(&self, value: &Value, kind: &'static str) -> (String, Result<(), String>) {
        let dot = Typed::new(value.clone(), kind);
        let variables = if self.has_variables { vec![("$".into(), dot.clone())] } else { Vec::new() };
        let mut executor =
            Executor { steps: 0, call: &functions::call, strict: false, out: String::with_capacity(128), variables };
        let result = executor.nodes(&self.nodes, &dot);
        (executor.out, result)
    }

    /// Fast path for list rows: appends the output if the template only prints string fields and tests boolean fields,
    /// as the default tables do. Otherwise appends nothing and returns false, and [`Self::execute`] is needed.
    pub(crate) fn substitute(&self, row: &[(&str, Value)], out: &mut String) -> bool {
        let start = out.len();
        let succeeded = substitute(&self.nodes, row, out, start + MAX_BYTES).is_some();
        out.truncate(if succeeded { out.len() } else { start });
        succeeded
    }

    /// Executes like `docker inspect`: on the typed object, then, if that fails, on its raw JSON, whose error is
    /// returned.
    pub fn inspect(&self, value: &Value, kind: &'static str) -> Result<String, String> {
        self.execute(value, kind).or_else(|_| self.execute(value, typed::RAW))
    }
}

fn substitute(nodes: &[Node], row: &[(&str, Value)], out: &mut String, limit: usize) -> Option<()> {
    let field = |pipeline: &Pipeline| {
        let ([], [command]) = (&pipeline.variables[..], &pipeline.commands[..]) else { return None };
        let [Term::Field(names, _)] = &command.terms[..] else { return None };
        let [name] = &names[..] else { return None };
        row.iter().rfind(|(key, _)| key == name).map(|(_, value)| value)
    };
    for node in nodes {
        match node {
            Node::Text(text) => out.push_str(text),
            Node::Action(pipeline) => out.push_str(field(pipeline)?.as_str()?),
            Node::If { pipeline, then, otherwise } => {
                substitute(if field(pipeline)?.as_bool()? { then } else { otherwise }, row, out, limit)?
            }
            Node::With { .. } | Node::Range { .. } => return None,
        }
        (out.len() <= limit).then_some(())?;
    }
    Some(())
}

/// The error for a feature of Go templates that is not implemented.
fn unsupported(feature: &str) -> String {
    format!("{feature} is not in swarmlab's subset of templates")
}

/// Maximum size of the output and of any string. A loop can double a string in each round.
const MAX_BYTES: usize = 2 << 20;
/// Maximum work for one execution: a step is a block entered, or 64 bytes returned by a function.
const MAX_STEPS: usize = 1_000_000;

fn check_size(bytes: usize) -> Result<(), String> {
    if bytes > MAX_BYTES { Err(format!("swarmlab: a template may produce at most {MAX_BYTES} bytes")) } else { Ok(()) }
}

/// Calls the function with this name.
type Functions<'a> = &'a dyn Fn(&str, &[Typed]) -> Result<Typed, String>;

struct Executor<'a> {
    call: Functions<'a>,
    /// Go's `missingkey=error`.
    strict: bool,
    steps: usize,
    out: String,
    variables: Vec<(String, Typed)>,
}

impl Executor<'_> {
    fn nodes(&mut self, nodes: &[Node], dot: &Typed) -> Result<(), String> {
        self.steps += 1;
        if self.steps > MAX_STEPS {
            return Err(format!("swarmlab: a template may take at most {MAX_STEPS} steps"));
        }
        nodes.iter().try_for_each(|node| self.node(node, dot).and_then(|()| check_size(self.out.len())))
    }

    fn node(&mut self, node: &Node, dot: &Typed) -> Result<(), String> {
        match node {
            Node::Text(text) => self.out.push_str(text),
            Node::Action(pipeline) => {
                let value = self.pipeline(pipeline, dot)?;
                match pipeline.variables.first() {
                    Some(name) => self.assign(name, value, pipeline.declares),
                    None => self.out.push_str(&value.display()),
                }
            }
            Node::If { pipeline, then, otherwise } | Node::With { pipeline, then, otherwise } => {
                let scope = self.variables.len();
                let value = self.pipeline(pipeline, dot)?;
                if let Some(name) = pipeline.variables.first() {
                    self.assign(name, value.clone(), true);
                }
                let inner = if matches!(node, Node::With { .. }) { &value } else { dot };
                if value.truth() {
                    self.nodes(then, inner)?
                } else {
                    self.nodes(otherwise, dot)?
                }
                self.variables.truncate(scope);
            }
            Node::Range { pipeline, body, otherwise } => {
                let items = self.pipeline(pipeline, dot)?.items().map_err(|error| pipeline.place.error(&error))?;
                if items.is_empty() {
                    return self.nodes(otherwise, dot);
                }
                for (key, item) in items {
                    let scope = self.variables.len();
                    match pipeline.variables.as_slice() {
                        [] => {}
                        [value] => self.assign(value, item.clone(), true),
                        [index, value, ..] => {
                            self.assign(index, key, true);
                            self.assign(value, item.clone(), true);
                        }
                    }
                    self.nodes(body, &item)?;
                    self.variables.truncate(scope);
                }
            }
        }
        Ok(())
    }

    fn assign(&mut self, name: &str, value: Typed, declares: bool) {
        let existing = self.variables.iter_mut().rev().find(|(existing, _)| existing == name);
        match existing {
            Some((_, slot)) if !declares => *slot = value,
            _ => self.variables.push((name.to_owned(), value)),
        }
    }

    fn pipeline(&mut self, pipeline: &Pipeline, dot: &Typed) -> Result<Typed, String> {
        let mut value = None;
        for command in &pipeline.commands {
            value = Some(self.command(command, dot, value)?);
        }
        Ok(value.unwrap_or_else(|| Value::Null.into()))
    }

    fn command(&mut self, command: &Command, dot: &Typed, last: Option<Typed>) -> Result<Typed, String> {
        let Some((first, rest)) = command.terms.split_first() else { return Ok(Value::Null.into()) };
        if let Term::Function(name, position) = first {
            if name == "and" || name == "or" {
                return self.short_circuit(name, rest, dot, last);
            }
            let mut arguments = Vec::new();
            for term in rest {
                arguments.push(self.term(term, dot)?);
            }
            arguments.extend(last);
            let result = (self.call)(name, &arguments).map_err(|error| position.call_error(name, command, &error))?;
            let bytes = result.value.as_str().map_or(0, str::len);
            self.steps += bytes / 64;
            return check_size(bytes).map(|()| result);
        }
        if let (Term::Field(names, _), [argument]) = (first, rest)
            && names.as_slice() == ["Label"]
        {
            let key = self.term(argument, dot)?.display();
            return Ok(Value::String(if dot.is_row() { label(&dot.value, &key) } else { heading(&key) }).into());
        }
        if let (Term::Field(names, position), [argument]) = (first, rest)
            && let Some(("Format", before)) = names.split_last().map(|(last, before)| (last.as_str(), before))
        {
            let time = fields(dot, before, position)?;
            let layout = self.term(argument, dot)?.display();
            if let Some(text) = time.format_time(&layout) {
                return Ok(Value::String(text).into());
            }
        }
        if let (Some(_), Term::Field(names, position)) = (rest.first(), first) {
            let name = names.last().map_or("", String::as_str);
            return Err(position.error(&format!("{name} has arguments but cannot be invoked as function")));
        }
        self.term(first, dot)
    }

    fn short_circuit(&mut self, name: &str, terms: &[Term], dot: &Typed, last: Option<Typed>) -> Result<Typed, String> {
        let mut value = Typed::from(Value::Null);
        for term in terms {
            value = self.term(term, dot)?;
            if value.truth() == (name == "or") {
                return Ok(value);
            }
        }
        Ok(last.unwrap_or(value))
    }

    fn term(&mut self, term: &Term, dot: &Typed) -> Result<Typed, String> {
        let value = match term {
            Term::Dot => Ok(dot.clone()),
            Term::Literal(value) => Ok(value.clone().into()),
            Term::Field(names, position) => fields(dot, names, position),
            Term::Variable(name, names, position) => {
                let value = self.variables.iter().rev().find(|(variable, _)| variable == name).map(|(_, v)| v.clone());
                fields(&value.unwrap_or_else(|| Value::Null.into()), names, position)
            }
            Term::Parenthesis(pipeline, names, position) => {
                let value = self.pipeline(pipeline, dot)?;
                fields(&value, names, position)
            }
            Term::Function(name, position) => (self.call)(name, &[]).map_err(|error| position.error(&error)),
        }?;
        if let Term::Field(names, position) | Term::Variable(_, names, position) = term
            && self.strict
            && value.kind == typed::NO_VALUE
            && let Some(key) = names.last()
        {
            return Err(position.error(&format!("map has no entry for key {key:?}")));
        }
        Ok(value)
    }
}

fn fields(value: &Typed, names: &[String], position: &SourcePosition) -> Result<Typed, String> {
    let Some((first, rest)) = names.split_first() else { return Ok(value.clone()) };
    let found = value.field(first).and_then(|value| rest.iter().try_fold(value, |value, name| value.field(name)));
    found.map_err(|error| position.error(&error))
}

/// The column header for a label: the last component of its key.
fn heading(key: &str) -> String {
    key.rsplit('.').next().unwrap_or(key).replace(['-', '_'], " ")
}

/// The value of one label in a row whose `Labels` are `a=1,b=2`.
fn label(row: &Value, key: &str) -> String {
    let labels = row.get("Labels").and_then(Value::as_str).unwrap_or("");
    let found = labels.split(',').find_map(|pair| pair.split_once('=').filter(|(name, _)| *name == key));
    found.map_or(String::new(), |(_, value)| value.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn run(template: &str) -> Result<String, String> {
        let value = json!({"Name": "web", "N": 3, "On": true, "L": ["a", "b"], "M": {"k": "v"}, "S": {"T": {"U": 1}}});
        Template::parse(template)?.execute(&value, "*x.Context")
    }

    #[test]
    fn substitution_agrees_with_execution_or_declines() {
        let row = [("Name", json!("web")), ("N", json!(3)), ("On", json!(true)), ("Off", json!(false))];
        let object = Value::Object(row.iter().map(|(key, value)| (key.to_string(), value.clone())).collect());
        for (text, is_plain) in [
            ("a {{.Name}} {{- .Name}}", true),
            ("{{if .On}}*{{.Name}}{{else}}-{{end}}{{if .Off}}x{{end}}", true),
            ("{{.Name}} {{.N}}", false),
            ("{{.Name}} {{.Missing}}", false),
            ("{{.Name | upper}}", false),
            ("{{$x := .Name}}", false),
            ("{{if .Name}}x{{end}}", false),
        ] {
            let (template, mut out) = (Template::parse(text).unwrap(), "> ".to_owned());
            assert_eq!(template.substitute(&row, &mut out), is_plain, "{text}");
            let expected = if is_plain { template.execute(&object, "*x.Context").unwrap() } else { String::new() };
            assert_eq!(out, format!("> {expected}"));
        }
    }

    #[test]
    fn documented_features_work() {
        for (template, output) in [
            ("{{.Name}}-{{.N}}", "web-3"),
            ("{{.S.T.U}}", "1"),
            ("{{if .On}}yes{{else}}no{{end}}", "yes"),
            ("{{if eq .N 2}}two{{else if eq .N 3}}three{{else}}many{{end}}", "three"),
            ("{{range .L}}<{{.}}>{{end}}", "<a><b>"),
            ("{{range $i, $x := .L}}{{$i}}={{$x}},{{end}}", "0=a,1=b,"),
            ("{{range $k, $v := .M}}{{$k}}={{$v}}{{end}}", "k=v"),
            ("{{with .M}}{{.k}}{{end}}{{with $.Name}}!{{.}}{{end}}", "v!web"),
            ("{{json .L}} {{.M}} {{.L}}", r#"["a","b"] map[k:v] [a b]"#),
            ("{{.Name | upper}} {{lower \"AB\"}} {{title \"ab cd\"}}", "WEB ab Ab Cd"),
            ("{{join .L \"+\"}} {{split \"a,b\" \",\"}} {{len .L}} {{index .L 1}}", "a+b [a b] 2 b"),
            ("{{truncate .Name 2}} {{pad .Name 1 2}}|", "we  web  |"),
            ("{{printf \"%s=%d %5s|%-5s|%q %v\" .Name .N .Name .Name .Name .On}}", "web=3   web|web  |\"web\" true"),
            ("{{println .Name .N}}", "web 3\n"),
            ("{{print .N 2 .Name \"b\" 3 true}}", "3 2webb3 true"),
            ("{{0x10}} {{'a'}} {{1_000}}", "16 97 1000"),
            (
                "{{if and .On (ne .Name \"x\")}}1{{end}}{{if or (lt .N 1) (gt .N 2)}}2{{end}}{{if not .On}}3{{end}}",
                "12",
            ),
            ("a {{- .N -}} b", "a3b"),
            ("{{/* nothing */}}{{$x := .N}}{{$x}}", "3"),
            ("{{`raw`}} {{\"q\\\"\"}}", "raw q\""),
            (
                "{{js `a<b>'x'&=\\`}} {{urlquery `a b&c/d?é`}}",
                r"a\u003Cb\u003E\'x\'\u0026\u003D\\ a+b%26c%2Fd%3F%C3%A9",
            ),
        ] {
            assert_eq!(run(template).as_deref(), Ok(output), "{template}");
        }
    }

    #[test]
    fn errors_are_those_of_go() {
        let error = |template: &str| run(template).unwrap_err();
        for (template, message) in [
            (
                "{{lt 1 \"a\"}}",
                r#"1:2: executing "" at <lt 1 "a">: error calling lt: incompatible types for comparison"#,
            ),
            (
                "{{eq .Name 1}}",
                r#"1:2: executing "" at <eq .Name 1>: error calling eq: incompatible types for comparison"#,
            ),
            ("{{eq 1}}", r#"1:2: executing "" at <eq 1>: error calling eq: missing argument for comparison"#),
            ("{{upper}}", r#"1:2: executing "" at <upper>: wrong number of args for upper: want 1 got 0"#),
            ("{{range .Name}}{{end}}", r#"1:8: executing "" at <.Name>: range can't iterate over web"#),
            ("{{if}}{{end}}", "1: missing value for if"),
        ] {
            assert_eq!(error(template), format!("template: :{message}"));
        }
        assert_eq!(
            error("{{.Foo}}"),
            r#"template: :1:2: executing "" at <.Foo>: can't evaluate field Foo in type *x.Context"#
        );
        assert_eq!(error("{{.Name"), "template: :1: unclosed action");
        assert_eq!(error("{{foo .}}"), r#"template: :1: function "foo" not defined"#);
        assert_eq!(error("{{if .On}}"), "template: :1: unexpected EOF");
        assert_eq!(error("{{end}}"), "template: :1: unexpected {{end}}");
    }

    /// Each line holds a template and its output in Go. `tests/recordings/go-templates.go` generates the file.
    #[test]
    fn literals_and_printf_match_go() {
        let mut differences = Vec::new();
        for line in include_str!("../../../tests/recordings/go-templates.jsonl").lines() {
            let (template, expected): (String, String) = serde_json::from_str(line).unwrap();
            let actual = run(&template).unwrap_or_else(|error| error);
            if actual != expected {
                differences.push(format!("{template}\n  Go:   {expected:?}\n  ours: {actual:?}"));
            }
        }
        assert!(differences.is_empty(), "{}", differences.join("\n"));
    }

    #[test]
    fn unimplemented_formats_are_rejected() {
        for template in [r#"{{"\xff"}}"#, "{{printf `%p` .L}}", "{{printf `%#v` .M}}", "{{printf `%x` 1.5}}"] {
            assert!(run(template).unwrap_err().ends_with("subset of templates"), "{template}");
        }
    }

    fn inspect(template: &str) -> Result<String, String> {
        let object = json!({
            "ID": "x7", "Version": {"Index": 10}, "CreatedAt": "2026-01-05T09:00:00.013Z",
            "UpdatedAt": "2026-01-05T09:00:00Z",
            "Spec": {
                "Name": "web", "Labels": {"zone": "b"},
                "TaskTemplate": {"ContainerSpec": {"Image": "nginx", "StopGracePeriod": 10_000_000_000_i64}},
                "Mode": {"Replicated": {"Replicas": 3}},
                "UpdateConfig": {"Parallelism": 1, "Delay": 90_000_000_000_i64, "MaxFailureRatio": 0, "Order": "stop-first"},
            },
            "Endpoint": {"Spec": {}},
        });
        Template::parse(template)?.inspect(&object, "swarm.Service")
    }

    #[test]
    fn objects_print_as_go_prints_its_types() {
        for (template, output) in [
            ("{{printf `%+v %T %s` .Version .Version .Version}}", "{Index:10} swarm.Version {%!s(uint64=10)}"),
            ("{{printf `%s %[1]d` .Spec.UpdateConfig.Delay}}", "1m30s 90000000000"),
            ("{{.Version}} {{.Version.Index}}", "{10} 10"),
            ("{{.CreatedAt}}", "2026-01-05 09:00:00.013 +0000 UTC"),
            ("{{.CreatedAt.Year}} {{.CreatedAt.Month}} {{.UpdatedAt.Unix}}", "2026 January 1767603600"),
            (r#"{{.CreatedAt.Format "2006-01-02 15:04:05 Jan 2"}}"#, "2026-01-05 09:00:00 Jan 5"),
            ("{{.Meta}}", "{{10} 2026-01-05 09:00:00.013 +0000 UTC 2026-01-05 09:00:00 +0000 UTC}"),
            ("{{.Spec.Mode.Replicated.Replicas}} {{.Spec.Mode.Global}}", "3 <nil>"),
            ("{{.Spec.UpdateConfig}}", "{1 1m30s  0s 0 stop-first}"),
            ("{{.Spec.UpdateConfig.Delay}} {{json .Spec.UpdateConfig.Delay}}", "1m30s 90000000000"),
            ("{{.Spec.TaskTemplate.ContainerSpec.StopGracePeriod}}", "10s"),
            ("{{.Endpoint}} {{.Endpoint.Ports}} {{json .Endpoint.Ports}}", "{{ []} [] []} [] null"),
            ("{{.Spec.Labels}} {{.Spec.TaskTemplate.ContainerSpec.Labels}}", "map[zone:b] map[]"),
            ("{{json .UpdateStatus}} {{with .PreviousSpec}}x{{else}}none{{end}}", "null none"),
            ("{{.Spec.Labels.zone}}|{{.Spec.Labels.rack}}|{{if .Spec.Labels.rack}}x{{end}}", "b|<no value>|"),
            ("{{index .Spec.Labels \"zone\"}}|{{index .Spec.Labels \"rack\"}}|", "b||"),
            ("{{len .Spec.TaskTemplate.ContainerSpec.Env}} {{range .Endpoint.Ports}}x{{else}}-{{end}}", "0 -"),
        ] {
            assert_eq!(inspect(template).as_deref(), Ok(output), "{template}");
        }
        let mode = inspect("{{.Spec.Mode}}").unwrap();
        assert!(mode.starts_with("{0xc000") && mode.ends_with(" <nil> <nil> <nil>}"), "{mode}");
    }

    #[test]
    fn missing_fields_fall_back_to_raw_json() {
        let error = |template: &str| inspect(template).unwrap_err();
        assert!(error("{{.Spec.Foo}}").ends_with(r#"at <.Spec.Foo>: map has no entry for key "Foo""#));
        assert!(error("{{.UpdateStatus.State}}").ends_with(r#"map has no entry for key "UpdateStatus""#));
        // `info` has no raw JSON fallback.
        let info = json!({"Swarm": {"LocalNodeState": "active"}});
        let execute = |text: &str| Template::parse(text)?.execute(&info, "system.dockerInfo");
        assert_eq!(execute("{{.Swarm.LocalNodeState}} {{.Swarm.Nodes}}").as_deref(), Ok("active 0"));
        assert!(execute("{{.Foo}}").unwrap_err().ends_with("can't evaluate field Foo in type system.dockerInfo"));
        assert!(execute("{{.Swarm.Foo}}").unwrap_err().ends_with("can't evaluate field Foo in type swarm.Info"));
    }
}
