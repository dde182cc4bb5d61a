### What both the terminal UI and the web page draw.

picture_assessment = Assessment
picture_swarms = { $count } separate swarms
picture_no_swarm = Not in a swarm
picture_no_managers = No managers
picture_leader_cut_off = { $leader } remains the leader (term { $term }), but cannot exchange messages with { $peers }.
picture_finding = Finding: { $text }

## Why a task failed. It must fit beside the task's name.

picture_exit = exit { $code }
picture_out_of_memory = out of memory
picture_unhealthy = unhealthy
picture_image_not_found = image not found
picture_pull_failed = pull failed
picture_failed_times = { $reason }, { $count } times
picture_failed_at_least = { $reason }, { $count }+ times

## Beside the name of a service

picture_service_failed = { $count } failed: { $reason }
picture_service_pending = { $count } pending
picture_service_pending_because = { $count } pending: { $reason }
picture_service_volume = volume { $volume } stayed on { $from }; { $to } has a separate one

## Tasks, CPU and volumes

picture_new = new
picture_old = old
picture_queued = { $count } queued
picture_cpu_of_limit = { $percent }% of limit
picture_cpu_of_host = { $percent }% of host
picture_volume = volume { $text }
picture_volume_short = vol { $text }
picture_volume_left_behind = left behind
picture_volume_new = started empty
picture_volume_remote = remote
picture_volume_unused = unused

## Requests

picture_requests = Requests since { $time }: { $served } succeeded, { $failed } failed
picture_since = Since { $time }
picture_latest = latest
