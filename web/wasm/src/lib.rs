//! The WebAssembly interface of swarmlab: one JSON request in, one JSON reply out.
//!
//! `web/src/workers/simulator.ts` is the caller, and `web/src/protocol.ts` has the same types in TypeScript. An interface this
//! narrow needs no binding generator, so cargo alone builds it.

#![cfg(target_arch = "wasm32")]

mod app;
mod content;
mod courses;
mod drill;
mod open;
mod protocol;
mod running;

use std::cell::RefCell;

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Milliseconds on a monotonic clock.
    safe fn now() -> f64;
    /// Hands UTF-8 text to the host, which copies it: a reply, or the message of a panic.
    safe fn output(text: *const u8, length: usize);
    /// Reports how many runs of a drill's current batch are done.
    safe fn progress(verifying: bool, done: usize, total: usize);
}

thread_local! {
    static REQUEST: RefCell<Vec<u8>> = RefCell::default();
    static APP: RefCell<app::App> = {
        std::panic::set_hook(Box::new(|panic| send(&panic.to_string())));
        RefCell::default()
    };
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
    let request = serde_json::from_slice(&REQUEST.take()).map_err(|error| protocol::Problem::new("bad_request", error));
    let reply = request.and_then(|request| APP.with_borrow_mut(|app| app.handle(request)));
    send(&serde_json::json!(reply).to_string());
}
