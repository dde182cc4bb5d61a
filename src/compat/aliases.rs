//! The released names of types, functions, constants and modules that have been renamed.
//!
//! Each module here is named after the path at which its names were released, and that module re-exports them all.
//! Each name is hidden here, because rustdoc ignores that attribute on a glob. Renamed methods are in `renamed`.

pub(crate) mod docker {
    #[doc(hidden)]
    pub use crate::docker::{CompletionSet as Offer, PromptKind as Asked, usage_error as refusal};
}

pub(crate) mod engine {
    #[doc(hidden)]
    pub use crate::engine::FiredEvent as Happening;
}

pub(crate) mod lesson {
    #[doc(hidden)]
    pub use crate::lesson::{
        IDLE_ADVANCE as PATIENCE, InputResult as Heard, LessonPresenter as Teller, LessonText as Words,
        NOTE_PREFIX as MARK, OptionText as OptionWords, PredictionOutcome as Resolved,
        PredictionText as PredictionWords, StepEvaluator as Judging, StepText as StepWords,
        is_error_output as is_complaint, parse_lesson as lesson_of,
    };
}

pub(crate) mod lesson_draft {
    #[doc(hidden)]
    pub use crate::lesson::draft::from_recording as of_recording;
}

pub(crate) mod lesson_grade {
    #[doc(hidden)]
    pub use crate::lesson::grade::personal_seed as own_seed;
}

pub(crate) mod lesson_trial {
    #[doc(hidden)]
    pub use crate::lesson::trial::validate as prove;
}

pub(crate) mod net {
    #[doc(hidden)]
    pub use crate::net::DEFAULT_MTU as USUAL_MTU;
}

pub(crate) mod observe {
    #[doc(hidden)]
    pub use crate::observe::{FieldValue as Datum, ObjectList as Things, ObjectRef as Thing, WorldView as Observed};
}

pub(crate) mod observe_decision {
    #[doc(hidden)]
    pub use crate::observe::decision::{PlacementDecision as Made, is_committing as is_made, store_index as stored};
}

pub(crate) mod observe_entries {
    #[doc(hidden)]
    pub use crate::observe::entries::{
        EntryState as Held, details_in_english as told, entry_state as held, summary_in_english as words,
    };
}

pub(crate) mod observe_reach {
    #[doc(hidden)]
    pub use crate::observe::reach::{outcome_in_english as ended, source_in_english as place};
}

pub(crate) mod observe_why {
    #[doc(hidden)]
    pub use crate::observe::why::{
        RejectedNode as Stopped, SchedulingDetails as Found, TaskSelector as Named, UnblockingEvent as Unlocked,
    };
}

pub(crate) mod observe_why_event {
    #[doc(hidden)]
    pub use crate::observe::why::event::direct_effects as led_to;
}

pub(crate) mod predicate {
    #[doc(hidden)]
    pub use crate::predicate::UnmetCondition as Lack;
}

pub(crate) mod report {
    #[doc(hidden)]
    pub use crate::report::{AbortCause as Blame, LogEntry as StoryLine};
}

pub(crate) mod report_sweep {
    #[doc(hidden)]
    pub use crate::report::sweep::SeedSelection as Asked;
}

pub(crate) mod scenario {
    #[doc(hidden)]
    pub use crate::scenario::{EndCondition as Finish, ExpectationOutcome as Judgement, MeasuredInterval as Of};
}

pub(crate) mod scenario_chaos {
    #[doc(hidden)]
    pub use crate::scenario::chaos::TimedCommand as Typed;
}

pub(crate) mod session {
    #[doc(hidden)]
    pub use crate::session::{
        CompletedCommand as Done, EnterOutcome as Entered, FileRequest as Want, ForkOutcome as Forked,
        JournalItem as Shown, is_immediate as is_sudden, is_read_only_line as is_reading_line,
    };
}

pub(crate) mod session_history {
    #[doc(hidden)]
    pub use crate::session::history::MAX_ENTRIES as MOST_ENTRIES;
}

pub(crate) mod session_shell {
    #[doc(hidden)]
    pub use crate::session::shell::{NETWORK_CLIENTS as ASKERS, is_complete as is_whole};
}

pub(crate) mod session_shell_verb {
    #[doc(hidden)]
    pub use crate::session::shell::verb::expand_variables as filled_in;
}

pub(crate) mod swarm_agent {
    #[doc(hidden)]
    pub use crate::swarm::agent::AgentTimer as AgentAlarm;
}

pub(crate) mod swarm_api {
    #[doc(hidden)]
    pub use crate::swarm::api::{AttachChunk as Attached, ExecResult as Executed};
}

pub(crate) mod swarm_ca {
    #[doc(hidden)]
    pub use crate::swarm::ca::{RenewalResult as Renewed, RenewerTimer as RenewerAlarm};
}

pub(crate) mod swarm_ca_renewer {
    #[doc(hidden)]
    pub use crate::swarm::ca::renewer::RenewerTimer as RenewerAlarm;
}

pub(crate) mod swarm_ca_rotation {
    #[doc(hidden)]
    pub use crate::swarm::ca::rotation::CurrentCa as Present;
}

pub(crate) mod swarm_ca_server {
    #[doc(hidden)]
    pub use crate::swarm::ca::server::CaContext as Realm;
}

pub(crate) mod swarm_component {
    #[doc(hidden)]
    pub use crate::swarm::component::{LeaderTimer as Alarm, OrchestratorKind as Kind};
}

pub(crate) mod swarm_daemon {
    #[doc(hidden)]
    pub use crate::swarm::daemon::{
        CallTimer as CallAlarm, ContainerEvent as Happened, EngineContext as Surroundings, EngineTimer as EngineAlarm,
        RoleTimer as RoleAlarm, exec as inside,
    };
}

pub(crate) mod swarm_daemon_engine {
    #[doc(hidden)]
    pub use crate::swarm::daemon::engine::{
        AttachedClient as Attacher, ContainerEvent as Happened, EngineContext as Surroundings,
        EngineEvent as Occurrence, EngineTimer as EngineAlarm, EventNetwork as Wire, EventSubject as Subject,
        RunningExec as Executing, Standalone as Own, access_log as visits, container_subject as to_container,
        filesystem as written, networking as plug, volume_mounts as mounting,
    };
}

pub(crate) mod swarm_daemon_engine_access_log {
    #[doc(hidden)]
    pub use crate::swarm::daemon::engine::access_log::{
        AccessLogEntry as Visit, HttpRequest as Asked, MAX_ACCESS_LOG_ENTRIES as KEPT, StaticResponse as Served,
        default_page_text as itself, has_access_log as writes_visits, health_check_path as page_tested,
        static_response as served,
    };
}

pub(crate) mod swarm_daemon_engine_filesystem {
    #[doc(hidden)]
    pub use crate::swarm::daemon::engine::filesystem::{
        PathLocation as Spot, apply_to_layer as to_layer, is_within as lies_in, volume_path as folder_of,
    };
}

pub(crate) mod swarm_daemon_exec {
    #[doc(hidden)]
    pub use crate::swarm::daemon::exec::{CommandOutput as Left, is_standard_utility as is_usual};
}

pub(crate) mod swarm_daemon_health {
    #[doc(hidden)]
    pub use crate::swarm::daemon::health::ProbeBehaviour as Answers;
}

pub(crate) mod swarm_daemon_mounts {
    #[doc(hidden)]
    pub use crate::swarm::daemon::mounts::{HostFileSystem as Paths, mounts_error as refused};
}

pub(crate) mod swarm_daemon_official {
    #[doc(hidden)]
    pub use crate::swarm::daemon::official::{
        DEFAULT_PAGE_MARKER as ITSELF, OfficialImage as Official, ROOT_DIRECTORIES as FOLDERS,
    };
}

pub(crate) mod swarm_daemon_program {
    #[doc(hidden)]
    pub use crate::swarm::daemon::program::{
        HandledSignals as Handles, NaturalExit as Ending, OutputLine as Said, PredictedRun as Course,
        entrypoint_and_cmd as made_from,
    };
}

pub(crate) mod swarm_daemon_provision {
    #[doc(hidden)]
    pub use crate::swarm::daemon::provision::NetworkInstance as Instance;
}

pub(crate) mod swarm_daemon_volumes {
    #[doc(hidden)]
    pub use crate::swarm::daemon::volumes::{anonymous_name as unnamed, is_anonymous_name as is_unnamed};
}

pub(crate) mod swarm_dispatcher {
    #[doc(hidden)]
    pub use crate::swarm::dispatcher::{
        AttachmentRequest as GuestOrder, CertificateUpdate as CertificateNews, DispatcherError as Refusal,
    };
}

pub(crate) mod swarm_filesystem_tree {
    #[doc(hidden)]
    pub use crate::swarm::filesystem::tree::{dir_prefix as inside, normalize_path as whole, parent_dir as above};
}

pub(crate) mod swarm_logbroker {
    #[doc(hidden)]
    pub use crate::swarm::logbroker::SubscriptionChange as LogOrder;
}

pub(crate) mod swarm_manager {
    #[doc(hidden)]
    pub use crate::swarm::manager::{
        ElectionTimeoutRng as ElectionDraws, ManagerSummary as Outlook, ReplyTarget as ReplyTo, SwarmFailure as Broken,
    };
}

pub(crate) mod swarm_network {
    #[doc(hidden)]
    pub use crate::swarm::network::{NetworkTimer as NetworkAlarm, SandboxEvent as Sandbox};
}

pub(crate) mod swarm_network_connection {
    #[doc(hidden)]
    pub use crate::swarm::network::connection::{
        ARP_TIMEOUT as NO_ROUTE, ConnectStep as Next, HttpPage as Page, RequestTimeouts as Patience,
    };
}

pub(crate) mod swarm_network_path {
    #[doc(hidden)]
    pub use crate::swarm::network::path::{
        DropCause as Trouble, IpvsEntry as Entry, MtuBottleneck as Narrow, PacketOutcome as Fate, PacketWalk as Walk,
        RequestSource as Place,
    };
}

pub(crate) mod swarm_networkdb_gossip {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::gossip::{
        GossipEvent as News, GossipOutput as Out, MemberState as Standing, MemberUpdate as Rumour,
        MembershipState as Known,
    };
}

pub(crate) mod swarm_networkdb_gossip_cluster {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::gossip::cluster::ClusterNetwork as Wires;
}

pub(crate) mod swarm_networkdb_gossip_plane {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::gossip::plane::GossipContext as Around;
}

pub(crate) mod swarm_networkdb_gossip_timing {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::gossip::timing::{
        ENTRY_REAP_TIME as ENTRY_MEMORY, LEAVE_TIMEOUT as FAREWELL, MAX_HEALTH_SCORE as WORST_HEALTH,
        MEMBER_UPDATE_BYTES as RUMOUR_BYTES, NODE_REAP_TIME as NODE_MEMORY, PROPAGATION_WINDOW as TELLING,
        PUSH_PULL_INTERVAL as EXCHANGE_INTERVAL, PUSH_PULL_SCALE_THRESHOLD as EXCHANGE_SCALE,
        SUSPICION_MAX_FACTOR as SUSPICION_STRETCH,
    };
}

pub(crate) mod swarm_networkdb_record {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::record::EndpointRecord as Served;
}

pub(crate) mod swarm_networkdb_view {
    #[doc(hidden)]
    pub use crate::swarm::networkdb::view::NetworkView as Known;
}

pub(crate) mod swarm_object {
    #[doc(hidden)]
    pub use crate::swarm::object::{ContainerAttachment as Guest, TaskReferences as Uses};
}

pub(crate) mod swarm_orchestrator {
    #[doc(hidden)]
    pub use crate::swarm::orchestrator::DelayedStartStatus as Waits;
}

pub(crate) mod swarm_store {
    #[doc(hidden)]
    pub use crate::swarm::store::ChangeReason as Why;
}

pub(crate) mod swarm_world {
    #[doc(hidden)]
    pub use crate::swarm::world::{
        ChangeCounters as Changes, ClientEvent as Told, InvariantViolation as Violation, RequestOrigin as Asker,
        RequestTable as Asking, RequestTrace as Story, WorldConfig as DataCentre,
    };
}

pub(crate) mod swarm_world_check {
    #[doc(hidden)]
    pub use crate::swarm::world::check::InvariantViolation as Violation;
}

pub(crate) mod swarm_world_load {
    #[doc(hidden)]
    pub use crate::swarm::world::load::{LoadParameters as Clients, Outage as Gap};
}

pub(crate) mod swarm_world_record {
    #[doc(hidden)]
    pub use crate::swarm::world::record::TraceEvent as What;
}

pub(crate) mod tui {
    #[doc(hidden)]
    pub use crate::tui::{
        MenuEntries as Shelf, TerminalAction as Wish, branch as other, history as chronicle, snapshot as picture,
    };
}

pub(crate) mod tui_branch {
    #[doc(hidden)]
    pub use crate::tui::branch::ComparedBranch as Other;
}

pub(crate) mod tui_canvas {
    #[doc(hidden)]
    pub use crate::tui::canvas::{Direction as Way, DrawResult as Drawn, nearest_item as towards};
}

pub(crate) mod tui_events {
    #[doc(hidden)]
    pub use crate::tui::events::describe_record as told;
}

pub(crate) mod tui_export {
    #[doc(hidden)]
    pub use crate::tui::export::asciicast as film;
}

pub(crate) mod tui_history {
    #[doc(hidden)]
    pub use crate::tui::history::{EventHistory as Chronicle, HistoryEntry as Happened, TaskCounts as Level};
}

pub(crate) mod tui_snapshot {
    #[doc(hidden)]
    pub use crate::tui::snapshot::ClusterSnapshot as Picture;
}

pub(crate) mod tui_theme {
    #[doc(hidden)]
    pub use crate::tui::theme::StyleRole as Ink;
}

pub(crate) mod tui_view {
    #[doc(hidden)]
    pub use crate::tui::view::ViewContext as Scene;
}
