## Types in CEL, the language of conditions, scores and sort keys

cel_object = объект `{ $name }`
cel_value = значение
cel_bool = логическое значение
cel_number = число
cel_string = строка
cel_list = список
cel_map = словарь
cel_objects = список объектов `{ $name }`

## Errors in an expression

cel_use = используйте { $form }
cel_use_fields = используйте поля { $names }
cel_invalid_arguments = неподходящие аргументы функции `{ $name }`
cel_too_long = длина выражения — { $bytes } Б, а предел — { $limit }
cel_empty = выражение пустое
cel_empty_help = например: raft.quorum
cel_too_many_operators = операторов, точек и скобок в выражении — { $operators }, а предел — { $limit }
cel_invalid = недопустимое выражение CEL
cel_assignment = оператора `=` нет
cel_assignment_help = для сравнения используйте `==`
cel_unfinished = выражение не закончено
cel_unfinished_help = не хватает значения или закрывающей скобки
cel_reserved = `{ $word }` — зарезервированное слово CEL
cel_reserved_help = выбор по условию записывается так: CONDITION ? A : B
cel_invalid_literal = значение записано неверно или слишком велико
cel_unterminated_string = кавычка не закрыта
cel_unterminated_string_help = закройте её в той же строке
cel_example = нужно выражение CEL, например services["web"].running == 6 && raft.quorum
cel_too_deep = слишком глубокая вложенность выражения
cel_too_deep_help = допустимо не больше 60 уровней
cel_not_condition = условие должно быть истинным или ложным, а это { $found }
cel_compare_help = добавьте сравнение, например `==`
cel_reads_cluster = здесь нельзя читать состояние кластера
cel_not_number = нужно число, а это { $found }
cel_not_measure = значение должно быть числом, а это { $found }
cel_not_measure_help = длину списка даёт .size(), а условие превращает в число `CONDITION ? 1 : 0`
cel_one_of = доступны: { $names }
cel_message_type = типы сообщений, такие как `{ $name }`, не поддерживаются
cel_bytes = байтовые строки не поддерживаются
cel_bytes_help = используйте обычную строку: "..."
cel_bare_truth = после `truth` нужно поле
cel_bare_truth_help = используйте truth.hosts или truth.containers
cel_unknown_name = неизвестное имя `{ $name }`
cel_no_field = { $owner } не содержит поля `{ $field }`
cel_select_field_help = выберите элемент по имени: ["NAME"].{ $field } — или используйте .exists(x, x.{ $field } ...)
cel_exists_help = используйте .exists(x, x.{ $field } ...) или .filter(x, ...)
cel_select_help = выберите элемент по имени: ["{ $field }"]
cel_call_help = при вызове функции нужны скобки: .size()
cel_cannot_negate = после минуса нужно число, а это { $found }
cel_has_arguments = `has` принимает ровно одно поле
cel_not_bool = нужно логическое значение, а это { $found }
cel_not_collection = нужен список или словарь, а это { $found }
cel_invalid_index = { $index } — неподходящий индекс, потому что перед скобкой { $collection }
cel_index_help = используйте [0] или .filter(x, ...)
cel_cannot_compare = сравнение невозможно: слева { $left }, а справа { $right }
cel_unquote_help = уберите кавычки вокруг числа
cel_quote_help = возьмите значение в кавычки
cel_in_operand = после `in` нужен список или словарь, а это { $found }
cel_in_help = например: `"web" in services` или `x in [..]`
cel_invalid_operands = оператор неприменим: слева { $left }, а справа { $right }
cel_macro_arguments = `{ $name }` принимает имя переменной и выражение
cel_macro_variable = первый аргумент `{ $name }` должен быть именем переменной
cel_macros_too_deep = глубина вложенности макросов больше 8
cel_only_in_lessons = функция `{ $name }` доступна только в шагах урока
cel_only_in_policies = функция `{ $name }` доступна только в политиках планирования
cel_unsupported_function = функция CEL `{ $name }` не поддерживается
cel_subset_help = поддерживаемые функции перечислены в `swarmlab docs conditions`
cel_unknown_function = неизвестная функция `{ $name }`
cel_load_scope = функция `load` доступна только в проверках и измерениях сценария
cel_load_scope_help = итоги всех нагрузок даёт `requests`
cel_wrong_form = функция `{ $name }` вызвана неверно
cel_matches_arguments = `matches` принимает строку и шаблон
cel_computed_pattern = шаблон `matches` должен быть строкой в кавычках
cel_invalid_pattern = недопустимое регулярное выражение
cel_before_scope = функция `before` доступна только в шагах урока и в периодах
cel_before_scope_help = в сценарии используйте её в `always` или `eventually`: она даёт значение на момент `from`
cel_before_arguments = `before` принимает ровно один аргумент
cel_before_object = в сценарии `before` не может хранить объект или читать переменную внешнего макроса
cel_before_object_help = укажите объект и его поле, например before(services["web"].live)
cel_score_example = оценка — это выражение CEL, например node.cpu - node.cpu_reserved
cel_score_length = оценка должна быть числом или списком чисел длиной от 1 до { $limit }
cel_no_resource_kind = для `{ $field }` нужно указать вид ресурса
cel_no_resource_kind_help = используйте { $owner }.{ $field }.gpu или { $owner }.{ $field }["NVIDIA-GPU"]
cel_counted_key = этот ключ не может зависеть от числа задач
cel_counted_key_help = используйте имя или метку, например node.services[task.labels.near]
cel_score_macro = в оценке нельзя перебирать список или словарь
cel_score_macro_help = наличие метки проверяет has(node.labels.KEY)
cel_sort_key_example = ключ сортировки — это выражение CEL с полями `task`, например task.cpu * task.lifetime
cel_sort_key_macro = в ключе сортировки нельзя перебирать список или словарь
cel_sort_key_macro_help = наличие метки проверяет has(task.labels.KEY)
cel_sort_key_length = ключ сортировки должен быть числом или списком чисел длиной от 1 до { $limit }
cel_invalid_query = неподходящие аргументы функции
cel_not_one_of = вместо { $found } нужно одно из значений { $allowed }
