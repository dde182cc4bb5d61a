# The `autoscale` command.

autoscale_help = Масштабировать сервис по загрузке CPU (нет в Swarm)
autoscale_help_details =
    Каждые 15s число реплик становится ceil(реплики × загрузка / цель), как в
    Horizontal Pod Autoscaler из Kubernetes. Работает через API, нужен кворум.
      min=, max=  границы числа реплик (min по умолчанию 1)
      cpu=        целевая средняя загрузка: доля от --reserve-cpu, например 60%,
    {"              "}или миллиядра, например 250m (по умолчанию 80%)
      tolerance=  допустимое отклонение от цели (по умолчанию 10%)
      window=     сколько ждать перед уменьшением числа реплик (по умолчанию 5m)
autoscale_rule = Автоскейлер для { $service } (нет в Swarm): min={ $min } max={ $max } cpu={ $target } window={ $window }
autoscale_of_reservation = За 100% принят резерв задачи: { $cpus } CPU.
autoscale_unreserved = У сервиса нет --reserve-cpu, поэтому за 100% принят --limit-cpu, а без него одно ядро: { $cpus } CPU.
autoscale_none = Автоскейлеры не запущены. В Swarm их нет; см. `help autoscale`.
autoscale_stopped = Автоскейлер для { $service } остановлен. Число реплик остаётся прежним.
autoscale_not_running = автоскейлер для { $service } не запущен; запустите его: `autoscale { $service } max=10`
autoscale_no_leader = не удалось запустить автоскейлер: в кластере нет лидера
autoscale_no_service = нет такого сервиса: { $service }
autoscale_not_replicated = автомасштабирование работает только в режиме replicated, а у { $service } режим { $mode }
autoscale_measured = В { $at }: загрузка CPU { $usage }, реплик { $current }, рекомендуется { $recommended }
autoscale_no_measurement = Измерений пока нет: задача должна проработать целый период синхронизации, 15s
autoscale_paused = Приостановлен: у сервиса 0 реплик или режим не replicated
autoscale_no_response = Масштабирование невозможно: менеджер не ответил
autoscale_api_error = Масштабирование невозможно: { $error }
autoscale_last_change = Последнее изменение: с { $from } до { $to } в { $at }
