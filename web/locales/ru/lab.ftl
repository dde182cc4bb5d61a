## Console

console = Консоль
console_output = Вывод команд
console_enlarge = Развернуть консоль
prompt = Команда
prompt_placeholder = Введите команду или help
prompt_busy = Команда выполняется. Ctrl-C прервёт её.
prompt_help = Enter выполняет команду, Tab дополняет её, стрелка вверх показывает прежние команды. F6 переводит фокус на панель инструментов.
prompt_run = Выполнить
prompt_interrupt = Прервать
completions = Варианты дополнения
fork_title = Изменить прошлое?
fork_about = Вы смотрите на более ранний момент. Эта команда начнёт отсюда новую ветку. Прежняя ветка останется среди сохранённых работ на главной странице.
fork_confirm = Начать ветку

## Lesson panel

lesson_progress = Выполненные шаги
return_to_lesson = Вернуться в настоящее
run_command = Выполнить команду
insert_command = Вставить в командную строку
confidence = Насколько вы уверены?
confidence_1 = Наугад
confidence_2 = Скорее да
confidence_3 = Точно
goals = Цели
goal_met = Выполнено
goal_open = Не выполнено
diagnosis = Диагноз
diagnosis_chosen = выбрано
action_check = Проверить сервис
action_submit = Сдать
action_start = Начать
action_trigger = Запустить событие
action_continue = Продолжить
action_next = Следующий урок
action_wait = Ждать 10 с
action_hint = Подсказка
action_solution = Решение
action_again = Заново
action_undo = Отменить

## Editor

editor = Редактор
editor_modified = Изменён
editor_save = Сохранить
editor_save_close = Сохранить и закрыть
editor_close = Закрыть редактор
editor_ask = Сохранить изменения в { $path }?
editor_leave = В редакторе есть несохранённые изменения. Уйти и отбросить их?
download_attempt = Скачать файл для сдачи
editor_discard = Не сохранять
editor_passed = Ошибок Compose не найдено
editor_error_at = Строка { $line }: { $message }
editor_keys = Ctrl-S: сохранить · Ctrl-X: закрыть · Esc, Tab: выйти из текста
