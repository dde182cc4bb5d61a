//! Tells Cargo when to rebuild the module, and how to link it.

fn main() {
    // The linker otherwise pads each index to five bytes. The option needs a stripped module, which a release build is.
    if has_value("CARGO_CFG_TARGET_ARCH", "wasm32") && has_value("PROFILE", "release") {
        println!("cargo::rustc-link-arg=--compress-relocations");
    }
    // `include_dir!` does not notice a new file.
    for folder in ["lessons", "scenarios"] {
        println!("cargo::rerun-if-changed=../../{folder}");
    }
}

fn has_value(variable: &str, value: &str) -> bool {
    std::env::var_os(variable).is_some_and(|actual| actual == value)
}
