//! `swarmlab shot`: a screenshot or an asciinema recording of the terminal UI.

use super::play::{Loaded, go_to, open};
use super::{menu, output};
use crate::args::ShotArgs;
use crate::engine::{Time, limits};
use crate::tui::config::Config;
use crate::tui::keymap::{self, Action};
use crate::tui::messages::Messages;
use crate::tui::theme::Theme;
use crate::tui::{Lab, export};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::path::Path;

/// Renders the terminal UI to a file or to stdout.
pub fn shot(args: &ShotArgs) -> u8 {
    let format =
        args.out.as_ref().and_then(|path| path.extension()).map(|format| format.to_string_lossy().into_owned());
    if let Some(format) = format.filter(|format| !["svg", "ans", "cast", "txt"].contains(&format.as_str())) {
        errln!("swarmlab: unsupported output format .{format}; use .svg, .ans, .cast or .txt");
        return 2;
    }
    if !output::check_reports(&[&args.out], args.file.as_slice()) {
        return 2;
    }
    let theme = Theme { palette: args.theme.unwrap_or_default(), ..Theme::default() };
    let locale = args.lang.unwrap_or_default();
    let config = Config { theme, words: Messages::for_locale(locale), ..Config::default() };
    let area = Rect { x: 0, y: 0, width: args.size.0, height: args.size.1 };
    let mut keys = Vec::new();
    for name in args.keys.split_whitespace() {
        let Some(key) = keymap::key(name) else {
            errln!("--keys: unknown key `{name}`; use names such as 2, down, enter or ctrl-l");
            return 2;
        };
        keys.push(key);
    }
    let Some(file) = &args.file else {
        let mut buffer = Buffer::empty(area);
        let mut menu = menu::for_newcomer(&config);
        for key in &keys {
            if menu.press(key, area).is_break() {
                errln!("--keys: these keys leave the start menu; name a scenario or a recording to capture it");
                return 2;
            }
        }
        menu.draw(&mut buffer);
        return write_screenshot(args, &buffer, &[]);
    };
    let Some(Loaded { mut timeline, commentary, .. }) = open(file, args.seed, &[], locale) else { return 2 };
    timeline.seek_present();
    super::masking::add_usage(&timeline.present().usage());
    if !go_to(&mut timeline, args.at) {
        return 2;
    }
    let mut lab = Lab::new(timeline, config, Vec::new());
    lab.resize(args.size.0, args.size.1);
    lab.read_scores_with(super::input::read_score);
    lab.act(Action::Back);
    commentary.add_to(&mut lab);
    for key in &keys {
        let _ = lab.type_key(key);
    }
    lab.release_keys();
    let confidential = lab.timeline().recording().confidential_parts();
    if let Some(path) = args.out.as_ref().filter(|path| path.extension().is_some_and(|actual| actual == "cast")) {
        let until = args.until.map(|until| Time::ZERO + until);
        let span = until.unwrap_or(lab.timeline().present().world().now()) - lab.timeline().now();
        if span > limits::MAX_CAST_DURATION * i64::from(args.speed) {
            let limit = limits::MAX_CAST_DURATION.as_secs();
            errln!("an asciinema recording is limited to {limit} s of playback; raise --speed or lower --until");
            return 2;
        }
        lab.timeline_mut().looks_live = true;
        return write(path, &export::asciicast(&mut lab, area, until, args.speed), &confidential);
    }
    let mut buffer = Buffer::empty(area);
    lab.show_masked(&mut buffer, &lab.timeline().present().confidential_values());
    write_screenshot(args, &buffer, &confidential)
}

/// Writes a screenshot in the format of the output file's extension.
fn write_screenshot(args: &ShotArgs, buffer: &Buffer, confidential: &[String]) -> u8 {
    let Some(path) = &args.out else {
        out!("{}", export::text(buffer));
        return 0;
    };
    let drawn = match path.extension().and_then(|extension| extension.to_str()) {
        Some("svg") => export::svg(buffer, args.light),
        Some("ans") => export::ansi(buffer),
        _ => export::text(buffer),
    };
    write(path, &drawn, confidential)
}

/// Writes a picture of a lab with these confidential files, and returns the exit status.
fn write(path: &Path, text: &str, confidential: &[String]) -> u8 {
    let written = output::write_picture(path, text, confidential);
    if let Ok((_, Some(warning))) = &written {
        errln!("swarmlab: {}", warning.render(super::locale(None)));
    }
    if output::announce(path, written.map(|(backup, _)| backup)) { 0 } else { 2 }
}
