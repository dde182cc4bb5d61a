## Opening an attempt or a lab

store_resumes_student = Продолжается попытка студента { $student }.
store_id_from_file = Вы работаете как { $student }, потому что в { $file } указан этот идентификатор.
store_needs_id = Эта попытка принадлежит студенту { $student }. Если это вы, добавьте `--student` со своим идентификатором и возьмите номер из `--list`.
store_work_with_ids = Работы, сохранённые с идентификатором студента, на месте и открываются только с ним.
store_other_ids = Есть работы и с другими идентификаторами ({ $ids }). Каждая открывается только со своим.
store_new_id = Работ с идентификатором { $student } здесь пока нет. Если они должны быть, проверьте написание: работы с другими идентификаторами ({ $ids }) на месте.
store_recorded_in = Эта попытка записывается в { $file }.
store_resumes_finished = Эта попытка уже завершена. Чтобы начать новую, добавьте `--anew`.
store_completed_before = Вы уже завершали эту работу, и та попытка сохранена. Она есть в начальном меню и в выводе `--list`.
store_completed_before_in_browser = Вы уже завершали эту работу, и та попытка есть в разделе «Сохранённые работы» на главной странице. Это новая попытка.
store_interrupted = Команда `{ $line }` ещё выполнялась, когда сеанс был сохранён. Она прервана.
store_editor_closed = Редактор (`{ $line }`) был открыт, когда сеанс был сохранён. Он закрыт, а файл остался таким, каким вы его сохранили.
store_still_running = Команда `{ $line }` выполнялась, когда сеанс был сохранён. Прервать её не удалось.

## Saving

store_other_window = Эту работу изменили в другом окне. Сохранены обе версии; они есть в выводе `--list`.
store_keeps_better = В файле { $file } остаётся ваш лучший результат ({ $result }), пока эта версия его не повторит.
store_write_failed = ошибка записи: { $error }
store_cannot_write = { $error } при записи файла { $file }
store_holds_better = содержит лучший результат (баллы: { $points } из { $most }) и не заменён; выберите другое имя
store_bad_progress = { $file }: прогресс не сохраняется, пока этот файл не исправлен или не удалён: { $problem }
store_file_not_saved = Файл { $file } не сохранён: { $reason }
store_only_in_file = Работа сохраняется только в файл `--record`, но не в папку данных: { $reason }
store_editor_unsaved = Файл { $file } записан на модельном хосте, но сеанс не сохранён
store_kept = Прежняя версия сохранена как { $file }. Она есть в выводе `--list`.
store_kept_several = Сохранены прежние версии ({ $count }), последняя — как { $file }. Они есть в выводе `--list`.
store_lab_kept = Прежняя версия этой лаборатории тоже сохранена. Её покажет `swarmlab play --list`.
store_other_file = Файл { $old } содержит другую работу и не изменён. Этот сеанс записывается в { $new }.
store_holds_other_attempt = содержит попытку ({ $lesson }) с другим уроком, студентом или seed и не заменён; выберите другое имя
store_damaged = Сохранённая работа повреждена: { $entry }.
store_damaged_score = Баллы в ней: { $points } из { $most }.
store_damaged_replaced = Вместо неё используется файл для сдачи { $file }.
store_backup = { $file }: прежнее содержимое сохранено как { $backup }

## Handing in

store_submit = Файл для сдачи: { $file }
store_submit_better = Результат в файле: { $result }. Это ваша лучшая версия, а не текущая.
store_submit_result = Результат в файле: { $result }.
store_result = Результат: { $result }.
store_submit_unaided = Сдайте также { $file }. В этой версии больше самостоятельных работ решено без помощи.
store_passed_over_unaided = В { $entry } больше самостоятельных работ решено без помощи. Чтобы сдать и эту версию, найдите её номер для `--attempt` с помощью `--list`.
store_saved_present = Файл { $file } сохранён: { $result }.
store_saved_better = Файл { $file } сохранён: { $result }. В нём ваша лучшая версия, а не текущая.
store_submit_save = Чтобы получить файл для сдачи, введите `save { $file }`.
store_submit_failed = Не сдавайте файл { $file }: его не удалось записать. Освободите место или введите `save` с другим путём.
store_submit_download = Чтобы сдать эту попытку, скачайте её запись.
store_attempt_saved = Попытка сохранена. Чтобы продолжить, выполните `{ $command }`.
store_attempt_empty = В этой попытке ничего не сделано. Чтобы начать заново, выполните `{ $command }`.
store_attempt_not_saved = Не сохранено: последние изменения не удалось записать, и они потеряны.
store_file_out_of_date = Не сдавайте файл { $file }: его не удалось записать. Чтобы получить актуальный файл, выполните `{ $command }`.
store_superseded = В другом окне сохранена более новая версия этой работы. Она не изменена.
store_complete_export =
    Попытка сохранена в { $file }
    Чтобы получить файл для сдачи, выполните `{ $command }`.

## Listing and exporting attempts

store_result_passed = зачтено, { $points } из { $most }
store_result_failed = не зачтено, { $points } из { $most }
store_result_open = начато, { $points } из { $most }
store_points = баллы: { $points } из { $most }
store_with_trials = { $result }; пройдено испытаний: { $passed } из { $total }
store_age_now = только что
store_age_minutes = { $minutes } мин назад
store_age_hours = { $hours } ч назад
store_age_days = { $days } дн. назад
store_column_lesson = УРОК
store_column_student = СТУДЕНТ
store_column_result = РЕЗУЛЬТАТ
store_column_saved = СОХРАНЕНО
store_column_file = ФАЙЛ ДЛЯ СДАЧИ
store_column_versions = ДРУГИЕ ВЕРСИИ
store_file_stale = нет (в { $file } нет этого результата)
store_file_better = { $file } (результат лучше: { $result })
store_versions_with_latest = { $numbers } (последняя: { $result })
store_latest_result = последняя версия: { $result }
store_result_ungraded = здесь оценить не удаётся
store_passed_over = Версия { $entry } не использована: её воспроизведение не даёт указанного результата ({ $result }).
store_passed_over_without_id = В { $entry } результат лучше ({ $result }), но эта попытка сделана без идентификатора студента. Её номер для `--attempt` покажет `--list`.
store_list_usage =
    Чтобы открыть попытку, выполните `{ $command } --attempt N`.
    Чтобы получить файл для сдачи, выполните `{ $command } --attempt N --export FILE`.
store_no_attempts = Таких сохранённых попыток нет. Идентификатор студента есть только у попытки, начатой с ним.
store_several_students = Здесь есть попытки нескольких студентов. Добавьте `--student ID` или выберите попытку с помощью `--list` и `--attempt N`.
store_exported = Попытка { $lesson } ({ $attempt }) записана в { $file }

## The start menu

menu_course_start = Начать курс: урок { $number }, { $title }
menu_course_continue = Продолжить курс: урок { $number }, { $title }
menu_student_enter = Продолжить курс со своим идентификатором
menu_student_is = Студент: { $student }
menu_student_change = выберите, чтобы сменить
menu_student_new = сохранённых работ нет; выберите, чтобы сменить
menu_student_work = Работы студента { $student }
menu_student_work_about = откроются после ввода идентификатора
menu_group_attempts = Сохранённые попытки
menu_group_labs = Сохранённые сеансы
menu_saved_lab = Сеанс
menu_damaged = повреждено: { $file }
menu_damaged_count = повреждено: { $count }
store_without_id = Внимание: у попытки нет идентификатора студента, и её могут не принять.
store_practice = Это тренировка: у попытки не ваш персональный вариант. Не сдавайте её.
store_student_practising = { $student }, тренировка
store_result_partial = баллы: { $points } из { $most }, потому что дальнейшие шаги не воспроизводятся в этой версии урока
play_is_attempt = { $file } — попытка, а `play` принимает --record и --share только для лабораторий; чтобы продолжить её, добавьте `--record { $file }` к команде `swarmlab { $command }`, которой она начата
play_changes_elsewhere = Ваших изменений нет в { $file }. Они сохранены в { $saved }.
play_changes_not_recorded =
    Ваши изменения сохранены в папке данных, а не в { $file }.
    Чтобы добавить их в этот файл, выполните до запуска другой лаборатории:
      swarmlab play { $saved } --record { $file }{ $shares }
play_displaced =
    Это была новая лаборатория. Чтобы продолжить прежнюю, выполните:
      swarmlab play { $backup } --record { $file }{ $shares }
