## Types in CEL, the language of conditions, scores and sort keys

cel_object = { $article } { $name }
cel_value = a value
cel_bool = a bool
cel_number = a number
cel_string = a string
cel_list = a list
cel_map = a map
cel_objects = a list of { $name }s

## Errors in an expression

cel_use = use { $form }
cel_use_fields = use the fields of { $names }
cel_invalid_arguments = invalid arguments for `{ $name }`
cel_too_long = the condition has { $bytes } bytes; at most { $limit } are allowed
cel_empty = the condition is empty
cel_empty_help = for example: raft.quorum
cel_too_many_operators = the condition has { $operators } operators, dots and brackets; at most { $limit } are allowed
cel_invalid = invalid CEL expression
cel_assignment = `=` is not an operator
cel_assignment_help = use `==` to compare
cel_unfinished = unexpected end of condition
cel_unfinished_help = a value or a closing bracket is missing
cel_reserved = `{ $word }` is a reserved word in CEL
cel_reserved_help = use a conditional as CONDITION ? A : B
cel_invalid_literal = invalid or out-of-range literal
cel_unterminated_string = unterminated string
cel_unterminated_string_help = add the closing quote on the same line
cel_example = expected a CEL expression, such as services["web"].running == 6 && raft.quorum
cel_too_deep = the condition is nested too deeply
cel_too_deep_help = use at most 60 levels of nesting
cel_not_condition = the condition must be a bool, but it is { $found }
cel_compare_help = compare it with a value, for example with `==`
cel_reads_cluster = a score cannot read the state of the cluster
cel_not_number = expected a number, found { $found }
cel_not_measure = the value must be a number, but it is { $found }
cel_not_measure_help = count a list with .size(), or convert a condition with `CONDITION ? 1 : 0`
cel_one_of = expected one of: { $names }
cel_message_type = message types such as `{ $name }` are not supported
cel_bytes = bytes literals are not supported
cel_bytes_help = use a string: "..."
cel_bare_truth = `truth` must be followed by a field
cel_bare_truth_help = use truth.hosts or truth.containers
cel_unknown_name = unknown name `{ $name }`
cel_no_field = { $owner } has no field `{ $field }`
cel_select_field_help = select one by name with ["NAME"].{ $field }, or use .exists(x, x.{ $field } ...)
cel_exists_help = use .exists(x, x.{ $field } ...) or .filter(x, ...)
cel_select_help = select one by name: ["{ $field }"]
cel_call_help = a function call needs parentheses: .size()
cel_cannot_negate = cannot negate { $found }
cel_has_arguments = `has` takes exactly one field selection
cel_not_bool = expected a bool, found { $found }
cel_not_collection = expected a list or a map, found { $found }
cel_invalid_index = { $collection } cannot be indexed by { $index }
cel_index_help = use [0], or use .filter(x, ...)
cel_cannot_compare = cannot compare { $left } with { $right }
cel_unquote_help = remove the quotes around the number
cel_quote_help = put the value in quotes
cel_in_operand = `in` requires a list or a map, found { $found }
cel_in_help = use "web" in services, or x in [..]
cel_invalid_operands = cannot apply this operator to { $left } and { $right }
cel_macro_arguments = `{ $name }` takes a variable name and an expression
cel_macro_variable = the first argument of `{ $name }` must be a variable name
cel_macros_too_deep = macros are nested more than 8 levels deep
cel_only_in_lessons = `{ $name }` is only available in lesson steps
cel_only_in_policies = `{ $name }` is only available in scheduling policies
cel_unsupported_function = the CEL function `{ $name }` is not supported
cel_subset_help = `swarmlab docs conditions` lists the supported subset
cel_unknown_function = unknown function `{ $name }`
cel_load_scope = `load` is only available in a scenario's expectations and measures
cel_load_scope_help = use `requests` for the totals of all loads
cel_wrong_form = `{ $name }` is called in the wrong form
cel_matches_arguments = `matches` takes a string and a pattern
cel_computed_pattern = the pattern of `matches` must be a string literal
cel_invalid_pattern = invalid regular expression
cel_before_scope = `before` is only available in lesson steps and in periods
cel_before_scope_help = in a scenario, use it in `always` or `eventually`, where it gives the value at `from`
cel_before_arguments = `before` takes exactly one argument
cel_before_object = in a scenario, `before` cannot keep an object, or read the variable of a macro around it
cel_before_object_help = name the object and its field, as in before(services["web"].live)
cel_score_example = a score is a CEL expression, such as node.cpu - node.cpu_reserved
cel_score_length = a score must be a number, or a list of 1 to { $limit } numbers
cel_no_resource_kind = `{ $field }` needs the kind of resource
cel_no_resource_kind_help = use { $owner }.{ $field }.gpu or { $owner }.{ $field }["NVIDIA-GPU"]
cel_counted_key = this key cannot depend on a task count
cel_counted_key_help = use a name or a label, as in node.services[task.labels.near]
cel_score_macro = a score cannot iterate over a list or map
cel_score_macro_help = test for a label with has(node.labels.KEY)
cel_sort_key_example = a sort key is a CEL expression over `task`, such as task.cpu * task.lifetime
cel_sort_key_macro = a sort key cannot iterate over a list or map
cel_sort_key_macro_help = test for a label with has(task.labels.KEY)
cel_sort_key_length = a sort key must be a number, or a list of 1 to { $limit } numbers
cel_invalid_query = invalid arguments for this function
cel_not_one_of = expected one of { $allowed }, found { $found }
