# Команды в контейнерах: ограничения, допущения и неудачные проверки работоспособности.

container_program_not_modelled = '{ $program }' внутри контейнера пока не моделируется
container_option_not_modelled = `{ $program } { $option }` не моделируется
container_remote_volume = том { $volume } на файловом сервере пока не моделируется
container_ping_needs_count = для ping на хосте нужно число пакетов: добавьте -c N
container_nc_listen_on_host = `nc -l` на хосте не моделируется: запустите команду в контейнере
container_nc_reply_not_modelled = сервер на порту { $port } принял соединение, но его ответ не моделируется
container_output_limit = команда прервана: её вывод превышает предел в { $limit } МиБ
container_loop_aborted = цикл прерван по пределу работы (не более { $limit } итераций без паузы): добавьте sleep
container_loop_suspended = цикл приостановлен по пределу работы (не более { $limit } итераций без паузы): добавьте sleep. Контейнер продолжает работать
container_loop_slowed = быстрый цикл в { $image } замедлен до { $rate } пауз или сетевых команд в секунду
container_notice = в { $image }: { $notice }
container_no_internet = имя { $name } не разрешается, так как интернет не моделируется
container_ping_assumed = { $name } находится вне лаборатории; предполагается, что он отвечает на ping
container_port_assumed = предполагается, что { $image } слушает порт { $port }, так как к нему подключается проверка работоспособности
container_daemon_assumed = `{ $program }` в { $image } не моделируется: предполагается, что программа работает и ни на что не влияет
container_install_assumed = `{ $program }` в { $image } не моделируется: далее предполагается, что в контейнере есть любая программа
container_success_assumed = `{ $program }` в { $image } не моделируется: предполагается успешное завершение без вывода и последствий
container_server_assumed = `{ $program }` в { $image } не моделируется: предполагается, что это сервер образа
container_check_assumed = проверка работоспособности `{ $test }` в { $image } зависит от того, что не моделируется, и считается успешной
why_health_check_failed = и так как проверка работоспособности `{ $test }` завершилась с кодом { $status }
why_health_check_output = и так как проверка работоспособности `{ $test }` не прошла: { $output }
why_health_check_timeout = и так как проверка работоспособности `{ $test }` превысила тайм-аут { $timeout }
why_health_check_own_name = и так как проверка работоспособности `{ $test }` обращается к своему же сервису: имя { $name } не разрешается, пока нет ни одной работоспособной задачи
container_file_assumed_missing = файлы образа { $image } не моделируются: предполагается, что { $path } не существует
container_script_replaced = скрипт запуска в { $image } зависит от того, что не моделируется, поэтому вместо его сервера работает заглушка; остальная часть скрипта не проверена
container_script_assumed = скрипт в { $image } не нашёл { $path }, хотя в настоящем образе этот путь может быть: предполагается, что он запускает сервер образа
