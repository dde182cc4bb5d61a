### Редактор, просмотр вывода, подписи сценариев, сообщения вкладки «Кластер» и группы стартового меню.

editor_usage = использование: { $program } [+СТРОКА] ФАЙЛ
editor_cannot_open = не удалось открыть { $file }: { $reason }
editor_is_folder = это каталог
editor_no_folder = каталог не существует; создайте его командой `mkdir -p { $folder }`
editor_not_modelled = содержимое этого файла не моделируется
editor_too_large = предел редактора в байтах: { $limit }
editor_too_many_lines = предел редактора в строках: { $limit }
editor_not_open = файл не открыт
editor_no_copy = не удалось создать временный файл для редактора: { $reason }
editor_failed = ошибка `{ $editor }` ({ $reason }), файл не изменён; чтобы выбрать другой редактор, задайте EDITOR перед запуском swarmlab
editor_copy_kept = файл не сохранён ({ $reason }); ваш текст остался в { $copy }

editor_modified = (изменён)
editor_new_file = Новый файл. Ctrl-O: сохранить, Ctrl-X: выйти.
editor_saved = Файл { $file } сохранён
editor_not_saved = Не сохранено: { $reason }
editor_how_to_exit = Выход: Ctrl-X. Клавиши те же, что в nano.
editor_no_errors = Ошибок Compose не найдено
editor_error_at = Строка { $line }: { $message }
editor_ask_save = Сохранить? Y: да  N: нет  ^C: отмена
editor_ask_rename = Не записано: имя здесь изменить нельзя.  Enter: назад
editor_ask_write = Enter: записать { $file }  ^C: отмена
editor_ask_search = Поиск:
editor_ask_search_again = Поиск [{ $query }]:
editor_ask_line = Номер строки:
editor_bad_line = Нужен номер строки
editor_key_exit = Выход
editor_key_save = Сохранить
editor_key_help = Справка
editor_key_task = Условие
editor_task_title = Условие и клавиши редактора
editor_key_error = К ошибке
editor_key_search = Поиск
editor_key_cut = Вырезать
editor_key_paste = Вставить
editor_key_undo = Отмена
editor_help_title = Клавиши редактора
editor_help =
    Ctrl-O, Enter   Сохранить (или Ctrl-S)
    Ctrl-X          Выйти
    Ctrl-T          Перейти к ошибке
    Ctrl-F, Ctrl-W  Найти; Alt-W: найти далее
    Ctrl-_, Alt-G   Перейти к строке
    Ctrl-K, Alt-6   Вырезать или скопировать строку
    Ctrl-U          Вставить
    Ctrl-Z, Alt-U   Отменить; Alt-E: повторить
    Ctrl-A, Ctrl-E  В начало или конец строки
    Ctrl-Y, Ctrl-V  На страницу вверх или вниз
    Tab             Два пробела в YAML

pager_position = { $first }-{ $last } из { $total }
pager_keys = PgDn: дальше  /ТЕКСТ: поиск  Enter: закрыть
pager_keys_detour = Up, Down, End: листать
pager_keys_lesson = PgDn: дальше  /ТЕКСТ: поиск
pager_keys_found = PgDn: дальше  / Enter: найти далее
pager_keys_short = PgDn  /ТЕКСТ
search_no_match = Не найдено: «{ $query }»

caption_step = Шаг { $number } из { $total }: { $name }

cluster_requests_waiting = ждут ответа { $count }
cluster_partition = Разделение сети { $sides }
cluster_blocked = Закрытые порты: { $ports }
cluster_degraded = Ухудшенные каналы: { $links }
cluster_removed = удалён
cluster_removed_status = нет в списке узлов
cluster_surplus = { $service } { $counts }: старых задач, которые ещё числятся Running: { $count }
cluster_surplus_short = { $counts }: из них старых задач { $count }

scheduler_nodes_at = на момент { $time }
detail_key_events = e: события
detail_key_summary = e: кратко

menu_group_continue = Ваш урок
menu_group_watch = Посмотреть (нажмите 1, 2 или 3)
menu_group_try = Попробовать
menu_group_learn = Учиться
menu_group_more = Ещё
menu_story_node = Отказ узла
menu_story_quorum = Потеря кворума
menu_story_rollback = Обновление и откат
menu_saved_work = Сохранённая работа
menu_about_lessons = Вводите настоящие команды, а урок проверит каждый шаг.
menu_about_incidents = Что-то сломалось. Найдите причину и устраните её.
menu_about_saved = Ваши попытки и сеансы, а также записи в этой папке.
menu_about_scenarios = Готовые прогоны, которые можно остановить, отмотать и изменить.
menu_list_keys = Enter: открыть  Esc: назад  /: поиск  Tab: следующая группа  q: выход
menu_group_lessons = Уроки
menu_group_recordings = Записи
menu_group_scenarios = Сценарии
menu_keys = Enter: открыть  /: поиск  Tab: следующая группа  q: выход
menu_keys_short = Enter: открыть  /: поиск  q: выход
menu_search = Поиск:
editor_stays_open = Редактор остаётся открытым: текст не сохранён
