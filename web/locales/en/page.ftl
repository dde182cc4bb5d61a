language_name = English

## Start page

loading = Loading the simulator…
headline = Learn Docker Swarm by breaking it
introduction = Run docker commands on a simulated cluster. Crash nodes, partition the network, and rewind time to see why it happened. Everything runs in your browser, with nothing to install.
card_course = Take the course
card_course_about = Guided lessons, from your first service to disaster recovery.
card_quorum = Watch quorum loss
card_quorum_about = Two of three managers fail. See what stops and what keeps running.
card_sandbox = Open a sandbox
card_sandbox_about = Three managers, three workers and a prompt. Bring your own stack file.
card_drill = Test your stack file
card_drill_about = Rehearse failures and updates, and get fixes that were verified.
card_incident = Handle an incident
card_incident_about = Find and repair a hidden fault with the tools of a real cluster.
card_policies = Compare policies
card_policies_about = Run one workload under two scheduling policies, side by side.
saved_labs = Saved labs
saved_branch = { $title }, branch from { $time }
saved_passed = Passed
saved_finished = Finished
saved_open = In progress
saved_points = { $points } of { $most } points
saved_unaided = { $unaided } of { $total } unaided
saved_trials = { $passed } of { $total } trials passed
saved_versions = Other versions: { $count }
saved_damaged = Damaged: { $title }
saved_unreadable = This saved lab cannot be read.
eviction = This browser may delete saved labs. Download the work that you need to keep.
delete_version_confirm = Delete this version of "{ $title }"? This cannot be undone.
delete_versions_confirm = Delete all { $count } versions of "{ $title }"? This cannot be undone.
delete = Delete
delete_confirm = Delete the saved lab "{ $title }"? This cannot be undone.
saved_new_id = No work is saved under the id { $id } in this browser yet. If you expected some, check the spelling: the work under other ids is kept below.
saved_of_student = Work of { $id }
saved_needs_id = Saved attempts: { $count }. They open once you type this id.
saved_without_id = Attempts without an id
course = Course
course_progress = { $done } of { $count } completed
remove_course = Use the built-in course
open_folder = Open a course folder
lesson_new = { $minutes } min
lesson_started = In progress
lesson_assisted = Completed with a solution shown
lesson_done = Completed
incidents = Incidents
incident_level = Level { $level }
incident_about = { $level ->
        [one] One hidden fault
       *[other] { $level } hidden faults
    }
incident_practise = Random
scenarios = Scenarios
project = Rehearse your own project
project_about = Name your machines, and then drop the project's folder on the lab. A folder with a Vagrantfile can be shared at /vagrant.
project_hosts = Hosts, as NAME or NAME=ADDRESS, with commas between them
project_start = Start these hosts
manual = Manual
manual_project = Worked example
manual_install = Install swarmlab
manual_learning = Guide for students
manual_teaching = Guide for instructors
footer = Drop a stack file, scenario, recording or course folder on this page to open it. Your files stay on this device.
offline = Available offline.
licences = Licences

## Lab

title_sandbox = Sandbox
title_machines = Hosts without a swarm
title_policies = Scheduling policies
title_recording = Shared lab
title_lesson = Lesson { $name }
title_scenario = Scenario { $name }
title_finding = Experiment { $experiment }, seed { $seed }
menu = Menu
mode_diagram = Diagram
mode_terminal = Terminal
present = Present
theme_light = Light theme
theme_dark = Dark theme
play = Play
pause = Pause
slower = Slower
faster = Faster
speed = { $speed }×
smaller = Smaller font
larger = Larger font
reader = Screen reader mode
language = Language
open_files = Open file
download = Download
share = Share
restart = Restart the lesson
restart_confirm = Restart the lesson? This attempt stays among your saved labs.
unsaved = Not saved
unsaved_warning = Not saved: the browser refuses to store this lab. Download it before you close the tab.
terminal_help = Lab terminal. Press F6 to move to the toolbar.
busy = Working…
stop = Stop
drop = Drop a stack file, scenario, recording or course folder

## Dialogs

close = Close
cancel = Cancel
continue = Continue
student_id = Student id
student_is = Student: { $id }
student_enter = Enter your student id
student_none = No student id
student_about = If you will hand in your work, enter your id before you start. It gives you a personal variant of each lesson, and cannot be added to an attempt later.
student_skip = Practise without an id
student_type = Type your id
student_owner_about = This is the work of { $id }. If that is you, type the id. Otherwise, type your own to go to your own work.
resume_with_id = Continue with your student id
student_practising = { $id }, practice
share_title = Share this lab
share_about = Anyone with the link gets a copy of this lab, including every command that you typed.
share_confidential = The link contains files or commands that may be confidential: { $files }
share_files = The link contains these imported files: { $files }. Check them for passwords and keys.
share_input = The link contains files copied with `put`, or input that you gave to commands. Check it for passwords and keys.
share_student = The link contains your student id and your answers.
share_create = Create the link anyway
share_link = Link
share_length = Characters: { $count }
share_copy = Copy link
copied = Copied
copy_failed = The browser denied clipboard access. Select the text and copy it.

## Notices

notices = Notices
dropped = Choose where to use these files. A drill stores nothing, whereas a sandbox is saved in this browser.
open_sandbox = Copy to a sandbox
deploy_stack = Deploy it
drill_stack = Test it in a drill
uploaded = These files are now in the home folder on every host:
upload_notes = To include a file that was left out, drop it by itself.
download_confidential = The downloaded recording contains files or commands that may be confidential:
uploaded_stack = Your files are now in the home folder on every host. To deploy the stack, run:
share_vagrant = Share at /vagrant
share_vagrant_confirm = This replaces the files in /vagrant, including any that you have edited in the lab. Replace them?
upload_in_past = Files cannot be added while you view the past. Run `fork` or return to the present, then try again.
not_run = The lab was closed, so these commands were not run.
other_tab = This lab was changed in another tab. Your work here is saved as a separate copy.
submission = The downloaded file
classmates_attempt = This recording has another student id than yours. From now on, this tab saves your work under that id. To work as yourself, click the id in the toolbar.
download_version = Also download the open version
damaged_labs = These saved labs are damaged and were not used. If you have a downloaded copy, drop it on this page. You can delete them on the start page.
storage_full = Browser storage is full, so your work is not being saved. Download it, or delete saved labs on the start page.
storage_disabled = Browser storage is disabled, so your work is not being saved. Download it before you close this tab.
bad_hosts = This list of hosts is not valid.
bad_link = This link is damaged or incomplete. Check that it was copied in full.
unknown_parameter = The link has an unknown parameter. A valid link ends like #lesson=9 or #scenario=lose-quorum&seed=3&at=45s.
link_too_large = This lab is too large for a link. Share it as a downloaded recording instead.
bad_seed = The seed must be a whole number from 0 to 18446744073709551615.
fixed_seed = Only lessons and scenarios take a seed. Remove it from the link.
bad_time = The time in the link is invalid. Write it like 45s or 2m30s.
time_out_of_range = The time in the link is outside the run, which covers:
unknown_lesson = The course has no such lesson. If it is new, reload the page. Otherwise, choose one from the list, or open its course folder first.
unknown_scenario = There is no built-in scenario with this name. Choose one from the list.
unknown_lab = This lab is not saved in this browser. To open a lab elsewhere, use its Share button.
bad_scenario = The scenario has errors.
bad_incident = The incident cannot be generated.
bad_recording = The recording cannot be opened.
bad_course = The course cannot be used. Open the whole folder, with course.toml and at least one valid lesson.
course_errors = The course was loaded, but some of its files have errors.
lesson_missing = The recording is shown without its lesson, which is missing or has changed. Open its course folder first.
replay_differs = The replay may differ from the original run.
file_too_large = The file is too large. The limit is 64 MiB for a recording, and 1 MiB for any other file.
not_utf8 = The file is not valid UTF-8. Save it with UTF-8 encoding.
no_files = The folder contains no files.
too_many_files = The folder of a scenario or a course may have at most 1,000 files.
several_labs = Open one scenario or recording at a time. These were found:
stopped = The simulation was stopped. Your saved labs are unchanged.
stopped_lab = The command was stopped. The lab is back at its last saved state.
crashed = The simulator ran out of memory or hit a bug, and was restarted. Your saved labs are unchanged.
load_failed = The simulator could not be loaded. Check your connection and that WebAssembly is enabled, then reload.
bad_request = The simulator rejected a request from the page. Reload the page.
unexpected = An unexpected error occurred.

## Demonstrations

start_traffic = Break a swarm under traffic
resume_attempt = Resume: { $title }
title_traffic = A swarm under traffic
presentations = Presentations
demo_node-failure = Node failure
demo_node-failure_about = A worker loses power while clients keep calling, and the swarm replaces its tasks.
demo_quorum-loss = Quorum loss
demo_quorum-loss_about = Two of three managers fail. The service keeps serving, but management stops until one returns.
demo_partition = Network partition
demo_partition_about = The leader is cut off. The majority elects another, and only that side can make changes.
demo_rollback = Update and rollback
demo_rollback_about = An update to a broken image makes requests fail, and a rollback restores the service.
demo_raft = A lecture on Raft
demo_raft_about = Five managers show an election, a commit, a stale leader, an overwritten write, a denied vote and a lost quorum.
