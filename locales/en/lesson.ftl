## The lesson pane. A footer has room for 38 columns.

lesson_number = Lesson { $number }
lesson_minutes = { $minutes } min
lesson_step = Step { $number } of { $count }
lesson_begin = Press Enter to start.
lesson_continue = Press Enter to continue.
lesson_more = Press Enter for more.
lesson_key_first_page = first page
lesson_key_uncover = back to the lesson
lesson_commands = Type: hint goal task solution again
lesson_release = Press Enter to trigger this event. You can inspect the cluster first.
lesson_help = Lesson commands: `hint` gives a hint, `goal` lists what is left to do, `task` shows the instructions and rules, `solution` shows a solution, `again` restarts the step and reverts its changes to files, `recover` brings those files back, `back` returns to the previous step and `undo` reverts your last change. Enter advances time. Ctrl-D saves and quits.
lesson_hint = Hint { $number } of { $count }
lesson_no_hint = There are no more hints. Type `solution` to see a solution.
lesson_solution = Solution:
lesson_challenge = Challenge: `solution` counts as assisted.
lesson_done = Done.
lesson_failed = This attempt failed. Type `again` to restart the step, or `undo` to revert your last change.
lesson_off_script = The cluster has left the script. PageDown returns to it.
lesson_early_loss = The lesson cannot continue from there. Type `undo` to revert your last change, or `again` to revert everything since the last completed step.
lesson_restarted = Step restarted.
lesson_time_advanced = Time advanced by { $seconds } s.
lesson_past = You are viewing an earlier moment. Type `seek now` to return to the lesson.
lesson_layout = Your keyboard is in the Russian layout. Did you mean
lesson_changed = This lesson has changed since you started it, so it restarts from the beginning.
lesson_recap = Summary:
lesson_complete = Lesson { $number } is complete. Press Ctrl-D to quit, then run `{ $command }` for the next lesson.
lesson_complete_enter = Lesson { $number } is complete. Press Enter for the next lesson, or Ctrl-D to quit.
lesson_complete_last = Lesson { $number } is complete. This was the last lesson. Press Ctrl-D to quit.

## Predictions

lesson_choose = Type the letter of your prediction.
lesson_confidence = How confident are you? Type 1 (guessing), 2 (fairly sure) or 3 (certain).
lesson_predict_first = Make your prediction first. Until then, you can run only read-only commands.
lesson_no_option = There is no option with that letter.
lesson_prediction = Your prediction
lesson_prediction_correct = Your prediction (correct)
lesson_prediction_incorrect = Your prediction (incorrect)
lesson_result = Result

## Presenting

lesson_votes = Votes: { $tally }
lesson_vote_keys = Backspace: undo  Enter: submit
lesson_vote_help = Press a letter to add one vote, or type a total after it, such as b12.
lesson_answer = Answer: { $letter }. { $explanation }
lesson_confirm_quit = Press the same key again to end the presentation.

## The `goal` command

lesson_todo = Still to do:
lesson_todo_footer = Press Enter to advance time. Type `task` for the instructions, or `again` to restart the step.
lesson_todo_stable = All conditions are met and must now stay stable briefly. Press Enter to advance time.
lesson_todo_run = run `{ $command }`
lesson_todo_fail = run `{ $command }` and see it fail
lesson_todo_output = run `{ $command }` and see "{ $text }" in its output
lesson_todo_error = run `{ $command }` and see it fail with "{ $text }"
lesson_todo_repeat = run `{ $command }` again (it counts only after the rest of the task)
lesson_todo_retry = run `{ $command }` successfully
lesson_todo_wait = wait ({ $passed } of { $wanted } s elapsed)
lesson_must_equal = must be { $value }
lesson_must_differ = must not be { $value }
lesson_must_exist = must exist
lesson_must_exceed = must be more than { $value }
lesson_must_be_at_least = must be at least { $value }
lesson_must_be_at_most = must be at most { $value }
lesson_must_contain = must contain { $value }
lesson_must_be_empty = must be none
lesson_field_availability = availability
lesson_field_commit = commit index
lesson_field_constraints = constraints
lesson_field_driver = driver
lesson_field_image = image
lesson_field_leader = leader
lesson_field_members = number of managers
lesson_field_mode = mode
lesson_field_quorum = quorum
lesson_field_reachability = manager status
lesson_field_replicas = desired replicas
lesson_field_running = running tasks
lesson_field_spread = task count difference between nodes
lesson_field_status = status
lesson_field_term = term
lesson_field_update_state = update state
lesson_field_vip = virtual IP

## Translations of the lesson commands, separated by commas. The English commands always work.

lesson_alias_next = next
lesson_alias_task = task
lesson_alias_again = again
lesson_alias_hint = hint
lesson_alias_help = ?
lesson_alias_solution = solution
lesson_alias_goal = goal

## The lesson list

lesson_list = Lessons
lesson_list_built_in = Built-in lessons (open one with `swarmlab learn ID`)
lesson_list_usage = Run `swarmlab learn NUMBER` to open a lesson.
lesson_list_prompt = Press Enter to open "{ $title }", or type a lesson number.
lesson_unknown = There is no lesson { $name }. Type a number from the list, or press Ctrl-D to quit.
lesson_state_started = in progress
lesson_state_assisted = completed with help
lesson_state_done = completed
lesson_state_outdated = since updated
lesson_saved = Lesson { $number } is saved. To resume, run `{ $command }`.

## Placeholders written by `swarmlab lesson new`

lesson_draft_title = Lesson title
lesson_draft_goal = State what the student will learn.
lesson_draft_intro = Describe the cluster and introduce the concept.
lesson_draft_recap = Key point { $number }.
lesson_draft_step = Step title
lesson_draft_text = Say what to do and what to look for.
lesson_draft_fault = Describe the event that is about to happen.
lesson_draft_hint = Name the command or flag to use.
lesson_draft_done = Explain the result.

## Help, results and the student id

lesson_recall = Type `solution` for the commands. It is free.
lesson_now_assisted = This step now counts as assisted.
lesson_hint_has_answer = The next hint shows the answer. If you open it, the challenge does not count as solved unaided.
lesson_no_hint_in_challenge = There are no more hints. `solution` shows the answer, and the challenge then counts as assisted.
lesson_steps_completed = Steps completed: { $done } of { $steps }.
lesson_unaided = Challenges solved unaided: { $unaided } of { $total }.
lesson_student_about = Work that you hand in needs your student id, which cannot be added later.
lesson_student_prompt = Type your id, or only press Enter to practise:
lesson_student_saved_prompt = Type your student id, or only press Enter for the work without an id:
lesson_not_in_swarm = `{ $name }` is a lab feature that Swarm does not have, so this lesson does not allow it; use Docker's commands
lesson_practice = This attempt is practice: you cannot add a student id later.
lesson_retake = You saw the answer to this challenge in another attempt, so it does not count as solved unaided.
lesson_grade_retake = Retake: the answer to a challenge had been shown in another attempt, and its mark was kept.
lesson_prediction_graded = Graded question: only a right first answer earns its points.
lesson_prediction_answered = You have answered this graded question before, and your first answer counts.
lesson_first_answers_wrong = Graded questions with a wrong first answer: { $count }.
lesson_challenge_presented = Challenge: Page Down leads to the solution.
recover_reverted = Reverted files: { $files }. To get them back, type `recover` before you leave the lesson.
recover_done = Recovered files: { $files }.
recover_done_with_backups = Recovered files: { $files }. Your newer text is now in: { $backups }
recover_nothing = No files have been reverted since you opened this lesson. Files that were reverted earlier are in the older saved versions of this attempt. In a terminal, `swarmlab learn --list` lists them, and `--attempt N` continues one.
