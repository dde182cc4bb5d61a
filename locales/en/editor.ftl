### The editor, the pager, scenario captions, the Cluster view's notices and the start menu's groups.

## Editor commands

editor_usage = usage: { $program } [+LINE] FILE
editor_cannot_open = cannot edit { $file }: { $reason }
editor_is_folder = it is a directory
editor_no_folder = the directory does not exist; create it with `mkdir -p { $folder }`
editor_not_modelled = the contents of this file are not modelled
editor_too_large = the editor's limit is { $limit } bytes
editor_too_many_lines = the editor's limit is { $limit } lines
editor_not_open = no file is open
editor_no_copy = cannot create a temporary file for the editor: { $reason }
editor_failed = `{ $editor }` failed ({ $reason }), so the file is unchanged; set EDITOR before starting swarmlab to use another editor
editor_copy_kept = the file was not saved ({ $reason }); your text is in { $copy }

## Editor pane

editor_modified = (modified)
editor_new_file = New file. Ctrl-O saves, Ctrl-X exits.
editor_saved = Saved { $file }
editor_not_saved = Not saved: { $reason }
editor_how_to_exit = Ctrl-X exits. This editor has nano's keys.
editor_no_errors = No Compose errors found
editor_error_at = Line { $line }: { $message }
editor_ask_save = Save changes? Y: yes  N: no  ^C: cancel
editor_ask_rename = Not written: the name cannot be changed here.  Enter: back
editor_ask_write = Enter: write { $file }  ^C: cancel
editor_ask_search = Search:
editor_ask_search_again = Search [{ $query }]:
editor_ask_line = Go to line:
editor_bad_line = Expected a line number
editor_key_exit = Exit
editor_key_save = Save
editor_key_help = Help
editor_key_task = Task
editor_task_title = Task and editor keys
editor_key_error = Go to error
editor_key_search = Search
editor_key_cut = Cut
editor_key_paste = Paste
editor_key_undo = Undo
editor_help_title = Editor keys
editor_help =
    Ctrl-O, Enter   Save (also Ctrl-S)
    Ctrl-X          Exit
    Ctrl-T          Go to the error
    Ctrl-F, Ctrl-W  Search; Alt-W repeats
    Ctrl-_, Alt-G   Go to a line
    Ctrl-K, Alt-6   Cut or copy the line
    Ctrl-U          Paste
    Ctrl-Z, Alt-U   Undo; Alt-E redoes
    Ctrl-A, Ctrl-E  Start or end of line
    Ctrl-Y, Ctrl-V  Previous or next page
    Tab             Two spaces in YAML

## Pager

pager_position = { $first }-{ $last } of { $total }
pager_keys = PgDn: more  /TEXT: search  Enter: close
pager_keys_detour = Up, Down, End: scroll
pager_keys_lesson = PgDn: more  /TEXT: search
pager_keys_found = PgDn: more  / Enter: next match
pager_keys_short = PgDn  /TEXT
search_no_match = No match for "{ $query }"

## Scenarios

caption_step = Step { $number } of { $total }: { $name }

## Cluster view

cluster_requests_waiting = { $count } waiting
cluster_partition = Partition { $sides }
cluster_blocked = Blocked ports: { $ports }
cluster_degraded = Degraded links: { $links }
cluster_removed = removed
cluster_removed_status = not in the node list
cluster_surplus = { $service } { $counts }: { $count } old { $count ->
        [one] task is
       *[other] tasks are
    } still reported as Running
cluster_surplus_short = { $counts } includes { $count } old { $count ->
        [one] task
       *[other] tasks
    }

## Other views

scheduler_nodes_at = as of { $time }
detail_key_events = e: events
detail_key_summary = e: summary

## Start menu

menu_group_continue = Your lesson
menu_group_watch = Watch (press 1, 2 or 3)
menu_group_try = Try
menu_group_learn = Learn
menu_group_more = More
menu_story_node = Kill a node
menu_story_quorum = Lose the quorum
menu_story_rollback = Update, then roll back
menu_saved_work = Saved work
menu_about_lessons = Type real commands, and the lesson checks each step.
menu_about_incidents = Something is broken. Find the cause and repair it.
menu_about_saved = Your attempts and labs, and the recordings in this folder.
menu_about_scenarios = Scripted runs that you can pause, rewind and change.
menu_list_keys = Enter: open  Esc: back  /: search  Tab: next group  q: quit
menu_group_lessons = Lessons
menu_group_recordings = Recordings
menu_group_scenarios = Scenarios
menu_keys = Enter: open  /: search  Tab: next group  q: quit
menu_keys_short = Enter: open  /: search  q: quit
menu_search = Search:
editor_stays_open = The editor stays open, because its text is not saved
