//! The WebAssembly interface of swarmlab: one JSON request in, one JSON reply out.
//!
//! `web/src/workers/simulator.ts` is the caller. An interface this narrow needs no binding generator, so cargo alone builds it.

#![cfg(target_arch = "wasm32")]

use include_dir::{Dir, include_dir};
use std::cell::RefCell;
use swarmlab::Browser;

static LESSONS: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../lessons");
static SCENARIOS: Dir = include_dir!("$CARGO_MANIFEST_DIR/../../scenarios");

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Milliseconds since the Unix epoch.
    safe fn now() -> f64;
    /// Hands UTF-8 text to the host, which copies it: a reply, or the message of a panic.
    safe fn output(text: *const u8, length: usize);
    /// Reports how many runs of a drill's current batch are done.
    safe fn progress(verifying: bool, done: usize, total: usize);
}

thread_local! {
    static REQUEST: RefCell<Vec<u8>> = RefCell::default();
    static BROWSER: RefCell<Browser> = {
        std::panic::set_hook(Box::new(|panic| send(&panic.to_string())));
        let files = [files("lessons", &LESSONS), files("scenarios", &SCENARIOS)].concat();
        RefCell::new(Browser::new(files, || now(), |verifying, done, total| progress(verifying, done, total)))
    };
}

/// The text files in `folder` and below, with `prefix` before their paths.
fn files(prefix: &str, folder: &'static Dir) -> Vec<(String, &'static str)> {
    let here =
        folder.files().filter_map(|file| Some((format!("{prefix}/{}", file.path().to_str()?), file.contents_utf8()?)));
    here.chain(folder.dirs().flat_map(|folder| files(prefix, folder))).collect()
}

fn send(text: &str) {
    output(text.as_ptr(), text.len());
}

/// Returns the address at which the host writes the next request.
#[unsafe(no_mangle)]
extern "C" fn reserve(length: usize) -> *mut u8 {
    REQUEST.with_borrow_mut(|request| {
        request.resize(length, 0);
        request.as_mut_ptr()
    })
}

/// Handles the request, and passes the reply to `output`.
#[unsafe(no_mangle)]
extern "C" fn handle() {
    send(&BROWSER.with_borrow_mut(|browser| browser.handle(&REQUEST.take())));
}
