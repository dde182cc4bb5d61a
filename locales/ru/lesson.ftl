## The lesson pane. A footer has room for 38 columns.

lesson_number = Урок { $number }
lesson_minutes = { $minutes } мин
lesson_step = Шаг { $number } из { $count }
lesson_begin = Enter — начать.
lesson_continue = Enter — дальше.
lesson_more = Enter — следующая страница.
lesson_key_first_page = к началу
lesson_key_uncover = вернуться к уроку
lesson_commands = Команды: hint goal task solution again
lesson_release = Нажмите Enter, чтобы это произошло. Сначала можно осмотреть кластер.
lesson_help = Команды урока: `hint` — подсказка, `goal` — что осталось сделать, `task` — условие и запреты, `solution` — решение, `again` — начать шаг заново с прежними файлами, `recover` — вернуть отменённые изменения файлов, `back` — вернуться к предыдущему шагу, `undo` — отменить последнее изменение. Enter — подождать. Ctrl-D — сохранить и выйти.
lesson_hint = Подсказка { $number } из { $count }
lesson_no_hint = Других подсказок нет. Решение покажет `solution`.
lesson_solution = Решение:
lesson_challenge = Решите самостоятельно. За `solution` снимаются баллы.
lesson_done = Готово.
lesson_failed = Попытка не удалась. `again` — начать шаг заново, `undo` — отменить последнее изменение.
lesson_off_script = Кластер вышел за рамки сценария. PageDown возвращает к нему.
lesson_early_loss = Из этого состояния урок продолжить нельзя. `undo` отменит последнее изменение, а `again` — всё, что сделано после последнего завершённого шага.
lesson_restarted = Шаг начат заново.
lesson_time_advanced = Прошло { $seconds } с.
lesson_past = Вы просматриваете прошлое. `seek now` вернёт к уроку.
lesson_layout = Похоже, включена русская раскладка. Возможно, это
lesson_changed = Урок изменился с тех пор, как вы его начали, поэтому он начинается заново.
lesson_recap = Итоги:
lesson_complete = Урок { $number } пройден. Ctrl-D — выйти. Следующий урок: `{ $command }`.
lesson_complete_enter = Урок { $number } пройден. Enter — следующий урок, Ctrl-D — выйти.
lesson_complete_last = Урок { $number } пройден, это был последний. Ctrl-D — выйти.

## Predictions

lesson_choose = Ваш прогноз? Введите букву ответа.
lesson_confidence = Насколько вы уверены? 1 — наугад, 2 — не совсем, 3 — полностью.
lesson_predict_first = Сначала сделайте прогноз. До этого доступны только команды просмотра.
lesson_no_option = Ответа с такой буквой нет.
lesson_prediction = Ваш прогноз
lesson_prediction_correct = Ваш прогноз (верный)
lesson_prediction_incorrect = Ваш прогноз (неверный)
lesson_result = Результат

## Presenting

lesson_votes = Голоса: { $tally }
lesson_vote_keys = Backspace — отмена, Enter — дальше
lesson_vote_help = Буква добавляет один голос. Число после буквы задаёт итог, например b12.
lesson_answer = Ответ: { $letter }. { $explanation }
lesson_confirm_quit = Нажмите ту же клавишу ещё раз, чтобы завершить показ.

## The `goal` command

lesson_todo = Осталось сделать:
lesson_todo_footer = Enter — подождать. `task` — показать условие, `again` — начать шаг заново.
lesson_todo_stable = Всё сделано, но результат должен немного продержаться. Enter — подождать.
lesson_todo_run = выполнить `{ $command }`
lesson_todo_fail = выполнить `{ $command }` и получить ошибку
lesson_todo_output = выполнить `{ $command }` и увидеть в выводе «{ $text }»
lesson_todo_error = выполнить `{ $command }` и получить ошибку «{ $text }»
lesson_todo_repeat = повторить `{ $command }` (команда засчитывается только после остальной части шага)
lesson_todo_retry = выполнить `{ $command }` без ошибки
lesson_todo_wait = подождать (прошло { $passed } с из { $wanted })
lesson_must_equal = нужно { $value }
lesson_must_differ = нужно значение, отличное от { $value }
lesson_must_exist = нужно любое значение
lesson_must_exceed = нужно больше { $value }
lesson_must_be_at_least = нужно не меньше { $value }
lesson_must_be_at_most = нужно не больше { $value }
lesson_must_contain = значение должно содержать { $value }
lesson_must_be_empty = должно быть пусто
lesson_field_availability = доступность
lesson_field_commit = индекс фиксации
lesson_field_constraints = ограничения
lesson_field_driver = драйвер
lesson_field_image = образ
lesson_field_leader = лидер
lesson_field_members = число менеджеров
lesson_field_mode = режим
lesson_field_quorum = кворум
lesson_field_reachability = статус менеджера
lesson_field_replicas = число реплик
lesson_field_running = работающие задачи
lesson_field_spread = разница в числе задач между узлами
lesson_field_status = состояние
lesson_field_term = term
lesson_field_update_state = состояние обновления
lesson_field_vip = виртуальный IP-адрес

## Translations of the lesson commands, separated by commas. The English commands always work.

lesson_alias_next = дальше
lesson_alias_task = условие, задание
lesson_alias_again = заново, ещё раз, снова
lesson_alias_hint = подсказка
lesson_alias_help = помощь, справка
lesson_alias_solution = решение
lesson_alias_goal = цель, что дальше

## The lesson list

lesson_list = Уроки
lesson_list_built_in = Встроенные уроки (открываются командой `swarmlab learn ID`)
lesson_list_usage = `swarmlab learn НОМЕР` открывает урок.
lesson_list_prompt = Нажмите Enter, чтобы открыть «{ $title }», или введите номер урока.
lesson_unknown = Урока { $name } нет. Введите номер из списка или нажмите Ctrl-D.
lesson_state_started = начат
lesson_state_assisted = пройден с помощью
lesson_state_done = пройден
lesson_state_outdated = с тех пор изменился
lesson_saved = Урок { $number } сохранён. Чтобы продолжить, выполните `{ $command }`.

## Placeholders written by `swarmlab lesson new`

lesson_draft_title = Название урока
lesson_draft_goal = Напишите, чему научится студент.
lesson_draft_intro = Опишите кластер и введите понятие.
lesson_draft_recap = Вывод { $number }.
lesson_draft_step = Название шага
lesson_draft_text = Напишите, что сделать и на что смотреть.
lesson_draft_fault = Опишите событие, которое сейчас произойдёт.
lesson_draft_hint = Назовите нужную команду или флаг.
lesson_draft_done = Объясните результат.

## Помощь, результаты и идентификатор студента

lesson_recall = Команды покажет `solution`, без штрафа.
lesson_now_assisted = Шаг будет засчитан как выполненный с помощью.
lesson_hint_has_answer = Следующая подсказка содержит ответ. Если открыть её, работа не будет засчитана как выполненная без помощи.
lesson_no_hint_in_challenge = Подсказок больше нет. `solution` покажет ответ, и шаг будет засчитан как выполненный с помощью.
lesson_steps_completed = Выполнено шагов: { $done } из { $steps }.
lesson_unaided = Самостоятельных работ выполнено без помощи: { $unaided } из { $total }.
lesson_student_about = Для сдачи работы нужен ваш идентификатор. Добавить его позже нельзя.
lesson_student_prompt = Введите его или просто нажмите Enter для тренировки:
lesson_student_saved_prompt = Введите свой идентификатор или просто нажмите Enter для работ без него:
lesson_not_in_swarm = `{ $name }` — возможность лаборатории, которой нет в Swarm, поэтому в этом уроке она недоступна; используйте команды Docker
lesson_practice = Это тренировка: идентификатор студента позже добавить нельзя.
lesson_retake = Вы видели ответ к этой самостоятельной работе в другой попытке, поэтому она не считается выполненной без помощи.
lesson_grade_retake = Пересдача: ответ к самостоятельной работе был показан в другой попытке, и отметка об этом сохранена.
lesson_prediction_graded = Вопрос на оценку: баллы даёт только верный первый ответ.
lesson_prediction_answered = Вы уже отвечали на этот вопрос на оценку, и засчитан ваш первый ответ.
lesson_first_answers_wrong = Вопросов на оценку с неверным первым ответом: { $count }.
lesson_challenge_presented = Самостоятельная работа: Page Down ведёт к решению.
recover_reverted = Отменены изменения в файлах: { $files }. Чтобы вернуть их, введите `recover` до выхода из урока.
recover_done = Файлы возвращены: { $files }.
recover_done_with_backups = Файлы возвращены: { $files }. Ваш более новый текст теперь в: { $backups }
recover_nothing = С момента открытия урока изменения в файлах не отменялись. Более ранние файлы есть в прежних сохранённых версиях этой попытки. В терминале их перечисляет `swarmlab learn --list`, а `--attempt N` продолжает одну из них.
