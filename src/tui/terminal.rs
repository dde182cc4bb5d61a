//! The real terminal: setup, restoration and the event loop that drives the UI from keys and the wall clock.

#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a person waits by the real clock")]

use super::lab::queue::Origin;
use super::lab::{Lab, TerminalAction};
use super::pane::console::editing::normalised;
use super::theme::{Palette, Theme};
use super::welcome::{MenuItem, Welcome};
use crossterm::clipboard::CopyToClipboard;
use crossterm::event::{
    self, DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture, Event, KeyCode,
    KeyEvent,
};
use crossterm::terminal::{EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode};
use crossterm::{cursor, execute};
use ratatui::Terminal;
use ratatui::backend::CrosstermBackend;
use ratatui::layout::Rect;
use std::io::{Stdout, Write, stdout};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration as RealDuration, Instant};

/// The frame interval.
const FRAME: RealDuration = RealDuration::from_millis(50);
/// The poll timeout while time is paused.
const IDLE_TIMEOUT: RealDuration = RealDuration::from_millis(500);
/// Maximum simulation time between two polls for input.
const WORK_BUDGET: RealDuration = RealDuration::from_millis(25);

/// With a zero timeout crossterm returns without reading, so slow frames would starve the keyboard.
const SHORTEST_POLL: RealDuration = RealDuration::from_millis(1);

/// Waits for an event. Text for the editor is passed on together with all that follows it at once, because on Windows a
/// paste arrives as keys, and the editor would check and draw the file after each.
fn next_event(lab: &mut Lab, mut timeout: RealDuration) -> std::io::Result<Option<Event>> {
    let (mut text, mut other) = (Vec::new(), None);
    while other.is_none() && event::poll(timeout)? {
        match event::read()? {
            Event::Key(key) if key.is_release() => {}
            Event::Key(key) if lab.is_editor_text(&key) => text.push(key),
            event => other = Some(event),
        }
        timeout = SHORTEST_POLL;
    }
    if !text.is_empty() {
        lab.route_to_editor(&text);
    }
    Ok(other)
}

/// Gives a key to the lab. A line that follows Enter without any pause between its keys belongs to a pasted block.
fn press(lab: &mut Lab, key: &KeyEvent) -> std::io::Result<TerminalAction> {
    let action = lab.type_key(key);
    if normalised(key).code == KeyCode::Enter || lab.key_origin == Origin::Block {
        lab.key_origin = if event::poll(SHORTEST_POLL)? { Origin::Block } else { Origin::Typed };
    }
    Ok(action)
}

/// The theme implied by the locale and `NO_COLOR`.
pub fn theme() -> Theme {
    let env_var = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find_map(env_var);
    let unicode = locale.is_none_or(|locale| {
        let locale = locale.to_string_lossy().to_lowercase();
        locale.contains("utf-8") || locale.contains("utf8")
    });
    let glyphs = if unicode { &super::theme::UNICODE } else { &super::theme::ASCII };
    let palette = if env_var("NO_COLOR").is_none() { Palette::Ansi } else { Palette::Mono };
    Theme { palette, glyphs }
}

/// The terminal in raw mode on the alternate screen. Dropping it restores the terminal.
pub struct Screen {
    terminal: Terminal<CrosstermBackend<Stdout>>,
    /// The terminating signal, or 0 if none has arrived.
    signal: Arc<AtomicUsize>,
    /// Mouse capture is enabled.
    mouse: bool,
}

fn enter() -> std::io::Result<()> {
    enable_raw_mode()?;
    execute!(stdout(), EnterAlternateScreen, EnableBracketedPaste)
}

/// Restores the terminal.
fn restore() {
    leave_screen(&mut stdout());
    let _ = disable_raw_mode();
}

/// Sends each command separately, because `execute!` stops at the first error. On Windows, disabling the mouse fails
/// unless it was enabled.
fn leave_screen(out: &mut impl Write) {
    let _ = execute!(out, DisableMouseCapture);
    let _ = execute!(out, DisableBracketedPaste);
    let _ = execute!(out, LeaveAlternateScreen);
    let _ = execute!(out, cursor::Show);
}

/// Exits from a separate thread on SIGHUP. When the terminal closes, crossterm mistakes EOF for "no input yet" and
/// waits forever.
fn exit_on_hangup() -> std::io::Result<()> {
    #[cfg(unix)]
    {
        let mut signals = signal_hook::iterator::Signals::new([signal_hook::consts::SIGHUP])?;
        std::thread::spawn(move || {
            if let Some(signal) = signals.forever().next() {
                restore();
                std::process::exit(128 + signal);
            }
        });
    }
    Ok(())
}

impl Drop for Screen {
    fn drop(&mut self) {
        restore();
    }
}

impl Screen {
    /// Switches the terminal to raw mode and the alternate screen.
    ///
    /// # Errors
    ///
    /// Fails if there is no terminal.
    pub fn open() -> std::io::Result<Self> {
        let previous_hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            restore();
            previous_hook(panic);
        }));
        let received = Arc::new(AtomicUsize::new(0));
        let signal = signal_hook::consts::SIGTERM;
        signal_hook::flag::register_usize(signal, Arc::clone(&received), usize::try_from(signal).unwrap_or(0))?;
        exit_on_hangup()?;
        enter()?;
        Ok(Self { terminal: Terminal::new(CrosstermBackend::new(stdout()))?, signal: received, mouse: false })
    }

    /// Runs the start menu. Returns `None` if the user quits.
    ///
    /// # Errors
    ///
    /// Fails on a terminal I/O error.
    pub fn menu(&mut self, welcome: &Welcome) -> std::io::Result<Option<MenuItem>> {
        let mut welcome = welcome.clone();
        loop {
            let mut size = Rect::default();
            self.terminal.draw(|frame| {
                size = frame.area();
                if let Some(position) = welcome.draw(frame.buffer_mut()).cursor {
                    frame.set_cursor_position(position);
                }
            })?;
            while !event::poll(IDLE_TIMEOUT)? {
                if self.signal.load(Ordering::Relaxed) > 0 {
                    return Ok(None);
                }
            }
            match event::read()? {
                Event::Key(key) if !key.is_release() => {
                    if let std::ops::ControlFlow::Break(item) = welcome.press(&key, size) {
                        return Ok(item);
                    }
                }
                Event::Resize(..) => self.clear()?,
                _ => {}
            }
        }
    }

    /// Runs the UI until the user quits. `serve` performs the lab's file I/O. Returns the terminating signal, if any.
    ///
    /// # Errors
    ///
    /// Fails on a terminal I/O error.
    pub fn run(&mut self, lab: &mut Lab, mut serve: impl FnMut(&mut Lab)) -> std::io::Result<Option<u8>> {
        let mut last = Instant::now();
        loop {
            let signal = self.signal.load(Ordering::Relaxed);
            if signal > 0 {
                return Ok(u8::try_from(signal).ok());
            }
            let size = self.terminal.size()?;
            lab.resize(size.width, size.height);
            if lab.is_changed() {
                self.draw(lab)?;
            }
            if self.mouse != lab.has_mouse() {
                self.mouse = lab.has_mouse();
                if self.mouse {
                    execute!(stdout(), EnableMouseCapture)?;
                } else {
                    execute!(stdout(), DisableMouseCapture)?;
                }
            }
            let timeout = match lab.speed() {
                _ if lab.is_computing() => SHORTEST_POLL,
                0 if !lab.awaits_letter() => IDLE_TIMEOUT,
                _ => FRAME.saturating_sub(last.elapsed()),
            };
            if let Some(event) = next_event(lab, timeout.max(SHORTEST_POLL))? {
                let action = match event {
                    Event::Key(key) => press(lab, &key)?,
                    Event::Mouse(event) => {
                        lab.mouse(&event);
                        TerminalAction::Nothing
                    }
                    Event::Paste(text) => {
                        lab.paste(&text);
                        TerminalAction::Nothing
                    }
                    // Even a temporary shrink erases part of the screen.
                    Event::Resize(..) => TerminalAction::Redraw,
                    _ => TerminalAction::Nothing,
                };
                match action {
                    TerminalAction::Nothing => {}
                    TerminalAction::Redraw => {
                        self.clear()?;
                        lab.changed = true;
                    }
                    TerminalAction::Suspend => {
                        self.suspend()?;
                        // Suspending disabled mouse capture.
                        self.mouse = false;
                    }
                    TerminalAction::Quit => return Ok(None),
                }
                if let Some(text) = lab.copied() {
                    // Terminals without OSC 52 support ignore this.
                    execute!(stdout(), CopyToClipboard::to_clipboard_from(text))?;
                }
                serve(lab);
            } else {
                lab.key_origin = Origin::Typed;
            }
            if last.elapsed() >= FRAME || lab.is_computing() {
                let elapsed = last.elapsed().min(2 * FRAME);
                last = Instant::now();
                lab.advance(elapsed, &|| last.elapsed() < WORK_BUDGET);
                serve(lab);
                if lab.is_over() {
                    return Ok(None);
                }
            }
        }
    }

    fn draw(&mut self, lab: &mut Lab) -> std::io::Result<()> {
        self.terminal.draw(|frame| {
            if let Some(position) = lab.show(frame.buffer_mut()).cursor {
                frame.set_cursor_position(position);
            }
        })?;
        Ok(())
    }

    /// Suspends the process like Ctrl-Z, and sets the terminal up again on resume.
    fn suspend(&mut self) -> std::io::Result<()> {
        restore();
        #[cfg(unix)]
        signal_hook::low_level::emulate_default_handler(signal_hook::consts::SIGTSTP)?;
        enter()?;
        self.clear()
    }

    /// Clears the screen to force a full redraw. ratatui's own `clear` queries the cursor position, and fails if the
    /// reply is late or is mistaken for a key, as after Esc.
    fn clear(&mut self) -> std::io::Result<()> {
        let size = self.terminal.size()?;
        self.terminal.resize(Rect::from(size))
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    /// A terminal that refuses one escape sequence.
    struct Refusing {
        refused: &'static str,
        written: String,
    }

    impl Write for Refusing {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            let text = String::from_utf8_lossy(bytes);
            if text.contains(self.refused) {
                return Err(std::io::ErrorKind::Unsupported.into());
            }
            self.written += &text;
            Ok(bytes.len())
        }

        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn a_failing_command_does_not_stop_the_restoration() {
        // The mouse, bracketed paste, the alternate screen and the cursor.
        let sequences = ["\x1b[?1000l", "\x1b[?2004l", "\x1b[?1049l", "\x1b[?25h"];
        for refused in sequences {
            let mut terminal = Refusing { refused, written: String::new() };
            leave_screen(&mut terminal);
            for sequence in sequences {
                assert_eq!(terminal.written.contains(sequence), sequence != refused, "{refused:?}, {sequence:?}");
            }
        }
    }
}
