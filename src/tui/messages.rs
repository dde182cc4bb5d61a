//! The UI's locale and its fixed labels, compiled from `locales/*/tui-labels.ftl`.
//!
//! Messages with arguments, and all new messages, are built with `t!` and displayed with `Messages::render`.

use crate::i18n::{Locale, Text, locale_index, signature};
use std::sync::LazyLock;

/// Declares `Messages` and its constructor from a list of `field = message id`.
macro_rules! labels {
    (@type) => { &'static str };
    (@type $type:ty) => { $type };
    (@value $index:ident [$($item:tt),*]) => { [$(labels!(@value $index $item)),*] };
    (@value $index:ident ($command:literal, $id:ident)) => { ($command, labels!(@value $index $id)) };
    (@value $index:ident $id:ident) => { signature::$id::PATTERNS[$index] };
    ($($field:ident $(: $type:ty)? = $ids:tt,)*) => {
        /// The labels of one locale. `{}` stands for an argument.
        #[derive(Debug, PartialEq, Eq)]
        pub struct Messages {
            locale: Locale,
            $(
                #[doc = concat!("The text of `", stringify!($ids), "`.")]
                pub $field: labels!(@type $($type)?),
            )*
        }

        const fn compile(locale: Locale, index: usize) -> Messages {
            Messages { locale, $($field: labels!(@value index $ids),)* }
        }
    };
}

labels! {
    cluster = ui_tab_cluster,
    raft = ui_tab_raft,
    network = ui_tab_network,
    time = ui_tab_time,
    runs = ui_clock_running,
    paused = ui_clock_paused,
    past = ui_clock_past,
    command_runs = ui_clock_command,
    waits_for_command = ui_line_queued,
    seed = ui_seed,
    leader = ui_leader,
    no_leader = ui_no_leader,
    event = ui_event_counter,
    how_to_leave = ui_confirm_quit,
    too_small = ui_too_small,
    leads = ui_leader,
    no_power = ui_power_off,
    no_daemon = ui_daemon_down,
    frozen = ui_daemon_paused,
    believed = ui_reported,
    nothing_believed = ui_state_unavailable,
    truly_on = ui_host_up,
    no_node = ui_not_in_swarm,
    more_tasks = ui_and_more,
    each_cell = ui_node_map_legend,
    no_label = ui_no_label,
    tasks_of = ui_node_task_count,
    truly_runs = ui_still_running,
    not_truly = ui_not_running,
    services = ui_services,
    no_services = ui_no_services,
    service_columns: [&'static str; 7] = [
        ui_column_name, ui_column_mode, ui_column_replicas, ui_column_actual, ui_column_image, ui_column_ports,
        ui_column_update
    ],
    prompt = ui_prompt,
    to_keys = ui_leave_prompt,
    ask_fork = ui_confirm_fork,
    yes = ui_confirm_key,
    forked = ui_forked,
    nothing_before = ui_no_earlier_event,
    the_present = ui_at_present,
    no_cause = ui_no_cause,
    cause = ui_caused_by,
    undone = ui_undone,
    marked = ui_marked,
    faults = ui_faults,
    faults_keys = ui_faults_keys,
    fault_about: [&'static str; 19] = [
        ui_fault_kill, ui_fault_boot, ui_fault_kill_daemon, ui_fault_stop, ui_fault_pause, ui_fault_resume,
        ui_fault_partition, ui_fault_cut, ui_fault_heal, ui_fault_latency, ui_fault_loss, ui_fault_block,
        ui_fault_clock, ui_fault_disk_full, ui_fault_disk_slow, ui_fault_crash, diagram_bad_connection,
        diagram_link_reset, diagram_heal_all
    ],
    text_keys = ui_dialog_keys,
    more_lines = ui_more_lines,
    find = ui_find,
    not_found = ui_not_found,
    written = ui_saved,
    welcome = ui_menu_title,
    choose = ui_menu_keys,
    sandbox = ui_menu_swarm,
    machines = ui_menu_hosts,
    last_lab = ui_menu_last_session,
    resume = ui_kind_resume,
    new = ui_kind_new,
    recording = ui_kind_recording,
    scenario = ui_kind_scenario,
    about = ui_menu_about,
    lesson = ui_kind_lesson,
    beside = ui_comparing,
    alone = ui_comparison_closed,
    no_branch = ui_no_branch,
    this_world = ui_current_branch,
    compared = ui_differences,
    side_a = ui_side_a,
    side_b = ui_side_b,
    same = ui_identical_items,
    all_same = ui_no_differences,
    in_term = ui_term,
    hosts_up = ui_hosts_up,
    runs_of = ui_replica_counts,
    truly_run = ui_actual_count,
    filter = ui_filter,
    filter_help = ui_filter_help,
    filter_off = ui_filter_cleared,
    copied = ui_copied,
    nothing_selected = ui_nothing_selected,
    no_moment = ui_no_events_for_item,
    mouse_on = ui_mouse_on,
    mouse_off = ui_mouse_off,
    menu = ui_completions,
    hands = ui_audience_votes,
    task_facts = ui_task_details,
    nowhere = ui_unassigned,
    node_facts = ui_node_details,
    labels = ui_node_labels,
    host_facts = ui_host_details,
    is_well = ui_host_up,
    service_facts = ui_service_details,
    because_of = ui_caused_by,
    led_to = ui_effects,
    more_events = ui_and_more,
    forgotten = ui_event_expired,
    members = ui_managers,
    no_members = ui_no_managers,
    quorum = ui_quorum_short,
    no_quorum = ui_quorum_lost_short,
    member_columns: [&'static str; 7] = [
        ui_column_name, ui_column_role, ui_column_term, ui_column_vote, ui_column_commit, ui_column_applied,
        ui_column_timeout
    ],
    roles: [&'static str; 4] = [
        ui_leader, ui_candidate, ui_follower, ui_down
    ],
    heartbeats = ui_heartbeat,
    why_leads = ui_leader_elected,
    nobody_else = ui_no_other_voters,
    always_led = ui_leader_stable,
    no_majority = ui_election_impossible,
    asks_for_votes = ui_election_running,
    waits_to_ask = ui_election_pending,
    log = ui_raft_log,
    log_legend = ui_raft_log_legend,
    match_next = ui_match_next,
    entry_about = ui_log_entry,
    flight = ui_in_flight,
    how_many = ui_message_count,
    nothing_flies = ui_none_in_flight,
    requests = ui_requests,
    no_requests = ui_no_requests,
    hops = ui_request_path,
    no_hops = ui_no_request_path,
    tries = ui_attempts,
    still_waits = ui_request_pending,
    answered = ui_responses,
    nobody_answered = ui_no_responses,
    names = ui_dns,
    names_from = ui_dns_from,
    no_names = ui_no_running_tasks,
    wires = ui_links,
    all_wires = ui_all_links_up,
    cut = ui_link_down,
    cut_one_way = ui_link_down_one_way,
    port_closed = ui_port_blocked,
    lanes: [&'static str; 5] = [
        ui_lane_faults, ui_leader, ui_lane_running, ui_lane_updates, ui_lane_requests
    ],
    events = ui_events,
    events_of = ui_event_count,
    no_events = ui_no_events,
    because = ui_causes,
    first_cause = ui_no_recorded_cause,
    typed_here = ui_entered_at_prompt,
    help = ui_help,
    groups: [&'static str; 5] = [
        ui_group_general, ui_group_selection, ui_group_time, ui_group_prompt, ui_group_symbols
    ],
    to_type: [(&'static str, &'static str); 3] =
        [("docker ..", ui_type_docker), ("help", ui_type_help), ("save x.toml", ui_type_save)],
    signs: [&'static str; 5] = [
        ui_symbols_node, ui_symbols_running, ui_symbols_starting, ui_symbols_failed, ui_symbols_ended
    ],
    key_views = ui_key_views,
    key_next_pane = ui_key_next_pane,
    key_move = ui_key_move,
    key_ends = ui_key_ends,
    key_open = ui_key_open,
    hint_open = ui_hint_open,
    key_back = ui_key_back,
    key_prompt = ui_key_prompt,
    key_help = ui_key_help,
    key_pause = ui_key_pause,
    hint_pause = ui_hint_pause,
    hint_run = ui_hint_resume,
    key_speed = ui_key_speed,
    key_step = ui_key_step,
    hint_step = ui_hint_step,
    key_turn = ui_key_key_event,
    key_now = ui_key_now,
    key_undo = ui_key_undo,
    key_fork = ui_key_fork,
    key_mark = ui_key_mark,
    key_cause = ui_key_cause,
    key_fault = live_keys_help,
    key_find = ui_key_find,
    key_picture = ui_key_screenshot,
    key_redraw = ui_key_redraw,
    key_suspend = ui_key_suspend,
    key_zoom = ui_key_zoom,
    key_mouse = ui_key_mouse,
    key_pages = ui_key_pages,
    key_go = ui_key_go,
    key_filter = ui_key_filter,
    key_copy = ui_key_copy,
    key_far = ui_key_skip,
    key_compare = seeds_keys_help,
    key_quit = ui_key_quit,
}

/// The English labels.
pub const ENGLISH: Messages = compile(Locale::ENGLISH, locale_index::EN);

static LOCALES: LazyLock<Vec<Messages>> = LazyLock::new(|| {
    let labels = |locale: Locale| {
        let index = locale_index::CODES.iter().position(|code| *code == locale.code())?;
        Some(compile(locale, index))
    };
    Locale::all().filter_map(labels).collect()
});

impl Messages {
    /// The labels of any locale in `locales/`.
    pub fn for_locale(locale: Locale) -> &'static Self {
        LOCALES.iter().find(|labels| labels.locale == locale).unwrap_or(&ENGLISH)
    }

    /// The locale in which a UI with these labels shows all other text.
    pub fn locale(&self) -> Locale {
        self.locale
    }

    /// Renders a message in the locale of these labels.
    pub(crate) fn render(&self, text: &Text) -> String {
        text.render(self.locale())
    }
}
