//! Rebuilds the module when a lesson or scenario is added, which `include_dir!` does not notice.

fn main() {
    for folder in ["lessons", "scenarios"] {
        println!("cargo::rerun-if-changed=../../{folder}");
    }
}
