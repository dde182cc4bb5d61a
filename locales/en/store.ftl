## Opening an attempt or a lab

store_resumes_student = Resuming the attempt of { $student }.
store_id_from_file = You work as { $student }, because { $file } has that id.
store_needs_id = This attempt belongs to { $student }. If that is you, add `--student` and your id, and take the number from `--list`.
store_work_with_ids = Work that was saved with a student id is kept, and opens only with that id.
store_other_ids = Work is also saved under other ids ({ $ids }), and opens only with its id.
store_new_id = No work is saved here under the id { $student } yet. If you expected some, check the spelling: work under other ids ({ $ids }) is kept.
store_recorded_in = This attempt is recorded in { $file }.
store_resumes_finished = This attempt is already finished. To start a new one, add `--anew`.
store_completed_before = You have finished this before, and that attempt is kept. The start menu and `--list` show it.
store_completed_before_in_browser = You have finished this before, and that attempt is kept under "Saved labs" on the start page. This is a new one.
store_interrupted = `{ $line }` was still running when this session was saved, and has been interrupted.
store_editor_closed = The editor of `{ $line }` was open when this session was saved, and has been closed. The file is as you last saved it.
store_still_running = `{ $line }` was running when this session was saved, and could not be interrupted.

## Saving

store_other_window = Another window has changed this work. Both versions are kept, and `--list` shows them.
store_keeps_better = { $file } keeps your better result ({ $result }) until this version equals it.
store_write_failed = write failed: { $error }
store_cannot_write = { $error }, while writing { $file }
store_holds_better = holds a better result ({ $points } of { $most } points) and was not replaced; choose another name
store_bad_progress = { $file }: progress is not saved until this file is fixed or removed: { $problem }
store_file_not_saved = { $file } is not saved: { $reason }
store_only_in_file = Work is saved only in the file of `--record`, not in the data folder: { $reason }
store_editor_unsaved = Wrote { $file } on the simulated host, but the lab is not saved
store_kept = An earlier version is kept as { $file }. `--list` shows it.
store_kept_several = { $count } earlier versions are kept, the last as { $file }. `--list` shows them.
store_lab_kept = An earlier version of this lab is saved too. `swarmlab play --list` shows it.
store_other_file = { $old } holds other work and is left unchanged. This session is recorded in { $new }.
store_holds_other_attempt = holds an attempt ({ $lesson }) with another lesson, student or seed, and was not replaced; choose another name
store_damaged = Saved work is damaged: { $entry }.
store_damaged_score = It had { $points } of { $most } points.
store_damaged_replaced = The file to hand in, { $file }, is used instead.
store_backup = { $file }: previous content saved as { $backup }

## Handing in

store_submit = The file to hand in is { $file }
store_submit_better = Result in the file: { $result }. It is from your best version, not from this one.
store_submit_result = Result in the file: { $result }.
store_result = Result: { $result }.
store_submit_unaided = Hand in { $file } too. It holds a version with more challenges solved unaided.
store_passed_over_unaided = { $entry } has more challenges solved unaided. To hand it in too, find its number for `--attempt` with `--list`.
store_saved_present = Saved { $file }: { $result }.
store_saved_better = Saved { $file }: { $result }. It holds your best version, not this one.
store_submit_save = To get a file to hand in, type `save { $file }`.
store_submit_failed = Do not hand in { $file }: it could not be written. Free some space, or type `save` and another path.
store_submit_download = To hand in this attempt, download its recording.
store_attempt_saved = The attempt is saved. To resume, run `{ $command }`.
store_attempt_empty = The attempt is empty. To start again, run `{ $command }`.
store_attempt_not_saved = Not saved: your latest work could not be written, and is lost.
store_file_out_of_date = Do not hand in { $file }: it could not be written. To get an up-to-date file, run `{ $command }`.
store_superseded = Another window has saved newer work on this exercise. It was left unchanged.
store_complete_export =
    The attempt is saved in { $file }
    To get a file to hand in, run `{ $command }`.

## Listing and exporting attempts

store_result_passed = passed, { $points } of { $most }
store_result_failed = not passed, { $points } of { $most }
store_result_open = in progress, { $points } of { $most }
store_points = { $points } of { $most } points
store_with_trials = { $result }; { $passed } of { $total } trials passed
store_age_now = just now
store_age_minutes = { $minutes } min ago
store_age_hours = { $hours } h ago
store_age_days = { $days } days ago
store_column_lesson = LESSON
store_column_student = STUDENT
store_column_result = RESULT
store_column_saved = SAVED
store_column_file = FILE TO HAND IN
store_column_versions = OTHER VERSIONS
store_file_stale = none ({ $file } lacks this result)
store_file_better = { $file } (better: { $result })
store_versions_with_latest = { $numbers } (latest: { $result })
store_latest_result = latest: { $result }
store_result_ungraded = cannot be graded here
store_passed_over = { $entry } was not used: its replay does not earn the listed result ({ $result }).
store_passed_over_without_id = { $entry } has a better result ({ $result }), but was made without a student id. `--list` shows its number for `--attempt`.
store_list_usage =
    To open one, run `{ $command } --attempt N`.
    To get a file to hand in, run `{ $command } --attempt N --export FILE`.
store_no_attempts = There are no such saved attempts. An attempt has a student id only if it was started with one.
store_several_students = Several students have attempts here. Add `--student ID`, or choose one with `--list` and `--attempt N`.
store_exported = Exported { $lesson } ({ $attempt }) to { $file }

## The start menu

menu_course_start = Start the course: lesson { $number }, { $title }
menu_course_continue = Continue the course: lesson { $number }, { $title }
menu_student_enter = Continue the course with your student id
menu_student_is = Student: { $student }
menu_student_change = choose to change the id
menu_student_new = no saved work under this id; choose to change it
menu_student_work = Work of { $student }
menu_student_work_about = opens once you type that id
menu_group_attempts = Saved attempts
menu_group_labs = Saved labs
menu_saved_lab = Lab
menu_damaged = damaged: { $file }
menu_damaged_count = { $count } damaged
store_without_id = Warning: this attempt has no student id, so your instructor may refuse it.
store_practice = This attempt is practice, because it does not have your personal seed. Do not hand it in.
store_student_practising = { $student }, practice
store_result_partial = { $points } of { $most } points, because its later steps do not replay in this version of the lesson
play_is_attempt = { $file } is an attempt, and `play` takes --record and --share only for labs; to continue it, add `--record { $file }` to the `swarmlab { $command }` command that began it
play_changes_elsewhere = Your changes are not in { $file }. They are saved in { $saved }.
play_changes_not_recorded =
    Your changes are in the data folder, and not in { $file }.
    To add them to that file, run this before you start another lab:
      swarmlab play { $saved } --record { $file }{ $shares }
play_displaced =
    This was a new lab. To continue the earlier one instead, run:
      swarmlab play { $backup } --record { $file }{ $shares }
