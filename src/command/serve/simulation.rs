//! Runs jobs on the session's terminals and ties its clock to the real one.

use crate::command::saving::Saver;
use crate::docker::{ApiCall, BodyFormat, ResponsePart};
use crate::engine::{Duration, Time};
use crate::i18n::Locale;
use crate::net::HostId;
use crate::session::Chunk;
use crate::session::{MAX_RECORDING_BYTES, Session, Stop, TerminalId};
use crate::swarm::api::time::EPOCH_UNIX_SECONDS;
use serde_json::json;
use std::sync::mpsc::Receiver;
use std::time::{Duration as RealDuration, Instant, UNIX_EPOCH};
use tokio::sync::mpsc::Sender;

/// Maximum real time that the simulation runs or sleeps before serving clients again.
const SLICE: RealDuration = RealDuration::from_millis(20);
/// The sleep while a client waits for its response.
const BUSY_SLEEP: RealDuration = RealDuration::from_millis(1);
/// Maximum real time to catch up on, for example after Ctrl-Z.
const MAX_LAG: RealDuration = RealDuration::from_secs(1);
const SAVE_INTERVAL: RealDuration = RealDuration::from_secs(1);
/// The limit for an API call other than an open-ended stream.
const API_TIMEOUT: Duration = Duration::from_hours(1);
/// How long a stopped clock runs after a container is started or stopped, so that attached and waiting clients notice.
const SETTLE_TIME: Duration = Duration::from_secs(1);
/// The exit status of `ctl` after its timeout, as with timeout(1).
const TIMED_OUT: i32 = 124;
/// An upper bound on the size of a recorded input, apart from its text.
const INPUT_OVERHEAD_BYTES: usize = 128;

pub enum Work {
    Api(ApiCall),
    /// Lab commands from `ctl`.
    Control {
        commands: String,
        paced: bool,
        timeout: Duration,
    },
}

pub struct Job {
    pub host: HostId,
    pub work: Work,
    pub output: Sender<ResponsePart>,
}

struct Running {
    terminal: TerminalId,
    output: Sender<ResponsePart>,
    /// The commands of a `ctl` job. An API call has none.
    commands: Option<String>,
    tried_to_save: bool,
    /// The clock skips ahead for this job.
    drives_clock: bool,
    /// The response is an open-ended stream.
    follows: bool,
    /// The call changes a container, or attaches to or waits for one.
    on_container: bool,
    /// The head of the response has been sent.
    responded: bool,
    deadline: Time,
}

pub struct Simulation {
    session: Session,
    speed: u16,
    /// Seconds from the simulated calendar to the real one, because clients compute ages with their own clock.
    calendar_shift: i64,
    last_advance: Instant,
    running: Vec<Running>,
    /// Terminals that are free for another API call.
    pool: Vec<TerminalId>,
    saver: Option<Saver>,
    next_save: Instant,
    /// An upper bound on the size of the recorded lines.
    typed_bytes: usize,
    recording_failed: bool,
}

impl Simulation {
    pub fn new(session: Session, speed: u16, mut saver: Option<Saver>) -> Self {
        if let Some(saver) = &mut saver {
            saver.autosave.update(&session, None);
        }
        let simulated = EPOCH_UNIX_SECONDS + session.world().now().since(Time::ZERO).as_secs();
        let real = UNIX_EPOCH.elapsed().map_or(simulated, |since| since.as_secs() as i64);
        Self {
            session,
            speed,
            // A stopped clock keeps the simulated calendar, so that a script gets the same output every time.
            calendar_shift: if speed == 0 { 0 } else { real - simulated },
            last_advance: Instant::now(),
            running: Vec::new(),
            pool: Vec::new(),
            saver,
            next_save: Instant::now(),
            typed_bytes: 0,
            recording_failed: false,
        }
    }

    /// Waits briefly for jobs, advances the clock and delivers output. Fails if the simulation cannot continue.
    pub fn turn(&mut self, inbox: &Receiver<Job>) -> Result<(), String> {
        let sleep = self.running.iter().map(|job| match (job.drives_clock, job.responded) {
            (true, _) => RealDuration::ZERO,
            (false, false) => BUSY_SLEEP,
            (false, true) => SLICE,
        });
        let first = inbox.recv_timeout(sleep.min().unwrap_or(SLICE)).ok();
        self.advance()?;
        self.refuse_real_files();
        for job in first.into_iter().chain(inbox.try_iter()).collect::<Vec<_>>() {
            self.start(job);
            self.refuse_real_files();
        }
        let mut running = std::mem::take(&mut self.running);
        let container_calls = |jobs: &[Running]| jobs.iter().filter(|job| job.on_container).count();
        let before = container_calls(&running);
        running.retain_mut(|job| self.deliver(job));
        if self.speed == 0 && container_calls(&running) < before {
            for job in running.iter_mut().filter(|job| job.on_container && job.follows && !job.drives_clock) {
                (job.drives_clock, job.deadline) = (true, self.session.world().now() + SETTLE_TIME);
            }
        }
        self.running = running;
        self.save();
        Ok(())
    }

    fn refuse_real_files(&mut self) {
        let exports = self.session.take_exports();
        let mut saves = self.session.take_saves();
        saves.extend(exports.iter().filter_map(|export| export.local.rsplit('/').next()).map(str::to_owned));
        // The session does not record which terminal requested a save, so match the file name against each job's
        // commands.
        for job in &mut self.running {
            let commands = job.commands.as_deref().unwrap_or_default();
            job.tried_to_save |= saves.iter().any(|file| commands.contains("save") && commands.contains(file));
        }
        self.session.refuse_file_requests("`swarmlab ctl` cannot read real files or the keyboard");
    }

    fn advance(&mut self) -> Result<(), String> {
        let (now, started) = (self.session.world().now(), Instant::now());
        let elapsed = (started - std::mem::replace(&mut self.last_advance, started)).min(MAX_LAG);
        let drivers: Vec<&Running> = self.running.iter().filter(|job| job.drives_clock).collect();
        // A call that has not responded may turn out to be an endless stream, so it advances in small steps.
        let horizon = |job: &&Running| if job.responded { job.deadline } else { now + Duration::from_millis(20) };
        let until = match drivers.iter().map(horizon).min() {
            Some(until) => until.max(now),
            None if self.speed == 0 => return Ok(()),
            None => now + Duration::from_nanos(elapsed.as_nanos() as i64) * i64::from(self.speed),
        };
        // Those steps are never cut short by the real clock, which would make them differ between runs.
        let uninterruptible = drivers.iter().any(|job| !job.responded);
        let stop = self.session.run(until, |session| {
            !drivers.iter().any(|job| session.is_idle(job.terminal))
                && !session.needs_front_end()
                && (uninterruptible || started.elapsed() < SLICE)
        });
        if let Stop::Broken(problem) = stop { Err(problem) } else { Ok(()) }
    }

    fn start(&mut self, Job { host, work, output }: Job) {
        let refuse = |message: String| drop(output.try_send(ResponsePart::error(400, message.trim_end())));
        let now = self.session.world().now();
        let on_container =
            matches!(&work, Work::Api(call) if call.method != "GET" && call.target.contains("/containers/"));
        let (terminal, commands, drives_clock, timeout) = match work {
            Work::Api(call) => {
                let terminal = self.api_terminal(host);
                self.reserve_recording_space(&call.to_string());
                if let Err(error) = self.session.call(terminal, &call) {
                    self.pool.push(terminal);
                    return refuse(format!("swarmlab: {error}"));
                }
                (terminal, None, self.speed == 0, API_TIMEOUT)
            }
            Work::Control { commands, paced, timeout } => {
                let terminal = self.session.open(host, None);
                self.reserve_recording_space(&commands);
                if let Err(error) = self.session.type_lines(terminal, &commands) {
                    return refuse(error.render(&commands));
                }
                let _ = output.try_send(ResponsePart::begin(200, BodyFormat::Json));
                (terminal, Some(commands), !paced, timeout)
            }
        };
        let (responded, deadline) = (commands.is_some(), now + timeout);
        self.running.push(Running {
            terminal,
            output,
            commands,
            tried_to_save: false,
            drives_clock,
            follows: false,
            on_container,
            responded,
            deadline,
        });
    }

    fn api_terminal(&mut self, host: HostId) -> TerminalId {
        if let Some(index) = self.pool.iter().rposition(|id| self.session.terminal(*id).host == host) {
            return self.pool.swap_remove(index);
        }
        let terminal = self.session.open(host, None);
        if self.calendar_shift != 0 {
            let line = format!("export SWARMLAB_CALENDAR_SHIFT={}", self.calendar_shift);
            self.session.type_lines(terminal, &line).expect("the line is valid");
        }
        terminal
    }

    /// Sends a job's new output to its client. Returns whether the job is still running.
    fn deliver(&mut self, job: &mut Running) -> bool {
        let now = self.session.world().now();
        if job.follows && now >= job.deadline {
            (job.drives_clock, job.deadline) = (false, Time::MAX);
        }
        let timed_out = !self.session.is_idle(job.terminal) && now >= job.deadline;
        let mut part = match job.commands {
            Some(_) => self.control_output(job, timed_out),
            None => self.session.take_response(job.terminal),
        };
        if let Some(head) = part.head {
            job.responded = true;
            if head.follow {
                (job.follows, job.drives_clock, job.deadline) = (true, false, Time::MAX);
            }
        }
        // With a stopped clock, the container would never exit.
        if part.awaits_exit && self.speed == 0 {
            (job.drives_clock, job.deadline) = (true, now + API_TIMEOUT);
        }
        if timed_out && !job.responded {
            part = ResponsePart::error(504, &format!("swarmlab: no response within {API_TIMEOUT} of simulated time"));
        } else if timed_out {
            part.exit.get_or_insert(TIMED_OUT);
        }
        let ended = part.exit.is_some();
        let has_output = ended || part.head.is_some() || part.frames.iter().any(|(_, text)| !text.is_empty());
        let connected = if has_output { job.output.try_send(part).is_ok() } else { !job.output.is_closed() };
        if connected && !ended {
            return true;
        }
        if job.commands.is_none() {
            self.session.cancel_call(job.terminal);
            self.pool.push(job.terminal);
            return false;
        }
        // An attached `docker run` ends only at the third Ctrl-C.
        for _ in 0..3 {
            if !self.session.is_idle(job.terminal) {
                self.session.interrupt(job.terminal);
            }
        }
        self.session.take_output(job.terminal);
        false
    }

    /// The new output of a `ctl` job as JSON lines. The last line has its exit status.
    fn control_output(&mut self, job: &Running, timed_out: bool) -> ResponsePart {
        let mut chunks = self.session.take_output(job.terminal);
        Chunk::mask_notes(&mut chunks, &self.session);
        let record = |chunk: &Chunk| json!({ (if chunk.stderr { "stderr" } else { "stdout" }): chunk.text });
        let mut records = Vec::from_iter(chunks.iter().map(record));
        let (mut part, terminal) = (ResponsePart::default(), self.session.terminal(job.terminal));
        if timed_out || terminal.is_idle() {
            if job.tried_to_save {
                records.push(
                    json!({ "message": "`save` cannot write real files here; start the server with --record FILE" }),
                );
            }
            records
                .push(json!({ "exit": if timed_out { TIMED_OUT } else { terminal.status }, "timed_out": timed_out }));
            part.exit = Some(0);
        }
        part.frames = records.iter().map(|record| (0, format!("{record}\n"))).collect();
        part
    }

    /// Ends the recording before it grows too large to be opened again.
    fn reserve_recording_space(&mut self, line: &str) {
        self.typed_bytes += json!(line).to_string().len();
        let size = self.typed_bytes + self.session.inputs().len() * INPUT_OVERHEAD_BYTES;
        if self.saver.is_some() && size > MAX_RECORDING_BYTES / 10 * 9 {
            errln!("swarmlab serve: the recording has reached its size limit; later requests are not recorded");
            self.finish_recording();
        }
    }

    /// Saves every second, or less often if saving would take more than a tenth of the time.
    fn save(&mut self) {
        let started = Instant::now();
        if let (Some(saver), true) = (&mut self.saver, started >= self.next_save) {
            if let Some(warning) = saver.update(&self.session, None) {
                errln!("swarmlab serve: {warning}");
            }
            self.next_save = started + SAVE_INTERVAL.max(started.elapsed() * 10);
        }
    }

    /// Writes the recording for the last time. Returns false if that failed.
    pub fn finish_recording(&mut self) -> bool {
        if let Some(mut saver) = self.saver.take() {
            self.recording_failed = !saver.finish(&self.session, None, Locale::ENGLISH);
        }
        !self.recording_failed
    }
}
