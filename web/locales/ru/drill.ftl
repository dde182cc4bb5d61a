## Drill

drill_about = Проверка развёртывает ваш стек в модели кластера, вызывает отказы и сообщает, что перестало работать. Файлы никуда не отправляются. Отчёт составляется на английском языке.
drill_file = Файл стека
drill_placeholder = Вставьте сюда файл стека или перетащите его на страницу вместе с файлами, на которые он ссылается.
drill_example = Взять пример
drill_run = Проверить
drill_options = Параметры
drill_other_files = Другие файлы: { $files }
drill_variables = Переменные окружения, по одной ИМЯ=ЗНАЧЕНИЕ в строке
drill_seeds = Число seed на эксперимент
drill_report = Отчёт
drill_experiments = Что входит в проверку
drill_tries_nodes = Отказ, вывод из работы (drain) и перезагрузка узлов
drill_tries_quorum = Отказ лидера и потеря кворума
drill_tries_updates = Последовательное обновление и обновление до неисправного образа
drill_tries_fixes = Повтор экспериментов с каждым предложенным исправлением
drill_preparing = Стек развёртывается…
drill_running = Идут эксперименты…
drill_verifying = Проверяются исправления…
drill_runs = Прогонов: { $done } из { $total }
drill_outdated = После этого отчёта входные данные изменились. Запустите проверку снова.
drill_patch = Скачать патч с исправлениями
drill_json = Скачать JSON
drill_error = Ошибка
drill_warning = Предупреждение
drill_fix_verified = Проверенное исправление:
drill_fix_unverified = Непроверенное исправление:
drill_advice = Совет:
drill_manual = Примените его вручную: { $reason }.
drill_show = Посмотреть на схеме
drill_ignored = Игнорируемые замечания
drill_measurements = Измерения
drill_assumptions = Допущения
drill_cancelled = Проверка отменена, отчёта нет.
bad_stack = Этот стек нельзя проверить.
bad_variable = Каждая переменная окружения записывается как ИМЯ=ЗНАЧЕНИЕ. Проверьте строку с этим номером:
several_stacks = Перетаскивайте по одному файлу стека. Найдены:
