shell_not_modelled = `{ $feature }` is not modelled; see `swarmlab docs shell`
shell_expansion_limit = command aborted: it expands to more than { $limit } bytes
shell_variable_limit = command aborted: shell variables and functions would exceed { $limit } bytes
shell_tool_limit = { $name }: cannot process more than { $limit } bytes at once
shell_process_limit = a shell cannot run more than { $limit } processes at once
shell_crlf = { $path } has CRLF line endings, which were read as LF; a real shell would keep each CR
shell_no_keyboard = `read` from the keyboard is not modelled; use a pipe or a redirection
shell_work_limit = command aborted: it exceeded the limit on work done while no time passes
shell_shared_file = { $path } is open for writing twice; separate file offsets are not modelled, so all output is appended

## The prompt

prompt_time_runs = Virtual time runs while you type; `wait 30s` skips ahead.
prompt_how_to_leave = (To leave the lab, press Ctrl-C again or Ctrl-D, or type `exit`.)
prompt_answer_first = Answer the question first. The other lines run after it.
prompt_fork_question = You are viewing the past ({ $now }). Start a new branch from here?
prompt_forked = The previous timeline is saved as { $kept }
prompt_no_input_in_past = commands cannot read input while you view the past
prompt_long_line = the line exceeds the limit of { $limit } bytes
prompt_endless_loop = Ctrl-C after { $limit } of virtual time: the loop does not end by itself
prompt_endless_command = Ctrl-C after { $limit } of virtual time: the command does not end by itself
prompt_still_simulating = (Still simulating, now at { $now }. Press Ctrl-C to stop waiting.)
prompt_time_limit = the virtual time limit of { $limit } has been reached

## Files of `put` and `save`

file_read_failed = read failed: { $error }
file_not_dropped = cannot be read: drop the file on the page first, and give `put` its name
file_not_found = no such file or directory
