//! Runs the program in a pseudo-terminal, sends it keys and reads its screen.
#![allow(clippy::disallowed_methods, reason = "driving a real terminal needs threads and sleeps")]

use super::root;
use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::thread::sleep;
use std::time::Duration;

/// The escape sequence that queries the cursor position.
const CURSOR_QUERY: &[u8] = b"\x1b[6n";

type Writer = Arc<Mutex<Box<dyn Write + Send>>>;

/// A running program and the terminal that it is attached to.
pub struct Pty {
    screen: Arc<Mutex<vt100::Parser>>,
    keys: Writer,
    pub terminal: Box<dyn MasterPty + Send>,
    child: Box<dyn Child + Send + Sync>,
}

impl Drop for Pty {
    fn drop(&mut self) {
        let _ = self.child.kill();
    }
}

fn non_zero(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).expect("a non-zero size")
}

impl Pty {
    /// Answers the question that comes before a lesson.
    pub fn answer_id(&self, id: &str) {
        self.wait_for_text("practise");
        self.send(&format!("{id}\r"));
    }

    pub fn shell(home: &Path, args: &[&str]) -> Self {
        let mut shell_args = vec!["shell"];
        shell_args.extend(args);
        Self::spawn(true, home, root(), &shell_args)
    }

    /// Starts the program in `folder`. The terminal ignores cursor queries, which the terminal UI must tolerate.
    pub fn start_in(home: &Path, folder: &Path, args: &[&str]) -> Self {
        Self::spawn(false, home, folder, args)
    }

    /// Starts the program. `reply_to_queries` sets whether the terminal replies to cursor queries.
    pub fn spawn(reply_to_queries: bool, home: &Path, folder: &Path, args: &[&str]) -> Self {
        Self::spawn_with(reply_to_queries, home, folder, args, &[])
    }

    /// Like [`Self::spawn`], with additional environment variables.
    pub fn spawn_with(reply_to_queries: bool, home: &Path, folder: &Path, args: &[&str], env: &[(&str, &str)]) -> Self {
        let size = PtySize { rows: 30, cols: 100, pixel_width: 0, pixel_height: 0 };
        let pair = native_pty_system().openpty(size).expect("a pseudo-terminal");
        let mut command = CommandBuilder::new(env!("CARGO_BIN_EXE_swarmlab"));
        command.args(args);
        command.cwd(folder);
        command.env("TERM", "xterm");
        command.env("LC_ALL", "C.UTF-8");
        command.env("HOME", home);
        command.env("XDG_DATA_HOME", home);
        command.env("APPDATA", home);
        command.env("XDG_CONFIG_HOME", home);
        command.env_remove("NO_COLOR");
        env.iter().for_each(|(name, value)| command.env(name, value));
        let child = pair.slave.spawn_command(command).expect("the program starts");
        let keys: Writer = Arc::new(Mutex::new(pair.master.take_writer().expect("a writer")));
        let screen = Arc::new(Mutex::new(vt100::Parser::new(non_zero(30), non_zero(100), 0)));
        let reader = pair.master.try_clone_reader().expect("a reader");
        let (to_screen, reply_to_queries) = (Arc::clone(&screen), reply_to_queries.then(|| Arc::clone(&keys)));
        std::thread::spawn(move || read_output(reader, &to_screen, reply_to_queries.as_ref()));
        Self { screen, keys, terminal: pair.master, child }
    }

    pub fn send(&self, keys: &str) {
        let mut writer = self.keys.lock().expect("the lock is not poisoned");
        writer.write_all(keys.as_bytes()).and_then(|()| writer.flush()).expect("the terminal is open");
    }

    /// Sends a bracketed paste, and presses Enter.
    pub fn paste(&self, text: &str) {
        self.send(&format!("\x1b[200~{}\x1b[201~\r", text.replace('\n', "\r")));
    }

    pub fn text(&self) -> String {
        self.screen.lock().expect("the lock is not poisoned").screen().contents()
    }

    /// Waits until the screen contains `text`. The timeout only stops a test that would otherwise hang.
    pub fn wait_for_text(&self, text: &str) {
        for _ in 0..12_000 {
            if self.text().contains(text) {
                return;
            }
            sleep(Duration::from_millis(10));
        }
        panic!("timed out waiting for: {text}\n{}", self.text());
    }

    /// Resizes the terminal.
    pub fn resize(&self, rows: u16, cols: u16) {
        self.screen.lock().expect("the lock is not poisoned").screen_mut().set_size(non_zero(rows), non_zero(cols));
        let size = PtySize { rows, cols, pixel_width: 0, pixel_height: 0 };
        self.terminal.resize(size).expect("the terminal resizes");
    }

    /// Whether the alternate screen is active.
    pub fn on_alternate_screen(&self) -> bool {
        self.screen.lock().expect("the lock is not poisoned").screen().alternate_screen()
    }

    /// Whether the program has asked the terminal for mouse events.
    #[cfg(target_os = "linux")]
    pub fn reports_mouse(&self) -> bool {
        let parser = self.screen.lock().expect("the lock is not poisoned");
        parser.screen().mouse_protocol_mode() != vt100::MouseProtocolMode::None
    }

    /// Sends a signal to the program.
    pub fn send_signal(&self, signal: &str) {
        let id = self.child.process_id().expect("a process ID").to_string();
        let status = std::process::Command::new("kill").args(["-s", signal, &id]).status();
        assert!(status.expect("kill runs").success());
    }

    /// Waits until the program has exited and left the alternate screen.
    pub fn wait_for_clean_exit(mut self) {
        self.wait_for_exit();
        self.wait_for_main_screen();
    }

    /// Waits until the program has left the alternate screen.
    pub fn wait_for_main_screen(&self) {
        for _ in 0..12_000 {
            if !self.on_alternate_screen() {
                return;
            }
            sleep(Duration::from_millis(10));
        }
        panic!("the alternate screen is still active\n{}", self.text());
    }

    /// Waits for a prompt.
    pub fn wait_for_prompt(&self, prompt: &str) {
        for _ in 0..12_000 {
            if self.text().trim_end().ends_with(prompt) {
                return;
            }
            sleep(Duration::from_millis(10));
        }
        panic!("timed out waiting for the prompt: {prompt}\n{}", self.text());
    }

    /// Waits until the program shows its terminal UI or a prompt, or exits. Returns false if it has failed.
    pub fn opens(mut self) -> bool {
        for _ in 0..12_000 {
            if let Some(status) = self.child.try_wait().expect("the child's status") {
                return status.success();
            }
            if self.text().trim_end().ends_with("practise:") {
                self.send("s1\r");
            }
            if self.on_alternate_screen() || self.text().trim_end().ends_with(['$', '>']) {
                return true;
            }
            sleep(Duration::from_millis(10));
        }
        panic!("timed out waiting for a screen\n{}", self.text());
    }

    /// Presses Ctrl-C until the terminal shows that it has reached a running command.
    pub fn interrupt(&self) {
        for _ in 0..600 {
            self.send("\x03");
            sleep(Duration::from_millis(200));
            if self.text().contains("^C") {
                return;
            }
        }
        panic!("Ctrl-C had no effect\n{}", self.text());
    }

    pub fn exit_with(mut self, keys: &str) -> u32 {
        if keys == "\x04" && !self.on_alternate_screen() {
            // A Ctrl-D that arrives before the line editor is back would be lost.
            self.wait_for_prompt("$");
        }
        self.send(keys);
        self.wait_for_exit()
    }

    /// Waits for the program to exit and returns its status. A timeout panics with the screen's contents.
    fn wait_for_exit(&mut self) -> u32 {
        for _ in 0..12_000 {
            if let Some(status) = self.child.try_wait().expect("the child's status") {
                return status.exit_code();
            }
            sleep(Duration::from_millis(10));
        }
        panic!("the program did not exit\n{}", self.text());
    }
}

/// Feeds the program's output to the screen, and replies to cursor queries if `keys` is given.
fn read_output(mut reader: Box<dyn Read + Send>, screen: &Mutex<vt100::Parser>, keys: Option<&Writer>) {
    let (mut buffer, mut pending) = ([0; 4096], Vec::new());
    while let Ok(count @ 1..) = reader.read(&mut buffer) {
        pending.extend_from_slice(&buffer[..count]);
        while let Some(at) = pending.windows(CURSOR_QUERY.len()).position(|bytes| bytes == CURSOR_QUERY) {
            let mut screen = screen.lock().expect("the lock is not poisoned");
            screen.process(&pending[..at]);
            let (row, column) = screen.screen().cursor_position();
            pending.drain(..at + CURSOR_QUERY.len());
            let reply = format!("\x1b[{};{}R", row + 1, column + 1);
            if let Some(keys) = keys {
                let _ = keys.lock().expect("the lock is not poisoned").write_all(reply.as_bytes());
            }
        }
        // A query may be split across two reads.
        let partial =
            (1..CURSOR_QUERY.len()).rev().find(|length| pending.ends_with(&CURSOR_QUERY[..*length])).unwrap_or(0);
        let rest = pending.split_off(pending.len() - partial);
        screen.lock().expect("the lock is not poisoned").process(&pending);
        pending = rest;
    }
}
