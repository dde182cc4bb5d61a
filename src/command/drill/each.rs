//! `--each`: drills every file as a stack of its own, and writes one report of each format.

use super::inputs::Inputs;
use super::patch::Base;
use super::{options, outputs, print, rehearse, report_invalid, select, takes_stdout};
use crate::args::DrillArgs;
use crate::command::results::{check_outputs, write_output};
use crate::command::workers::INTERRUPTED;
use crate::drill::{Bundle, reason_to_skip};
use crate::report::ci::Checkout;
use std::path::PathBuf;

/// Returns the worst exit status.
pub fn drill(args: &DrillArgs, checkout: &Checkout, inputs: &Inputs) -> u8 {
    if !check_outputs(&outputs(args), &args.files.iter().map(PathBuf::from).collect::<Vec<_>>()) {
        return 2;
    }
    let mut bundle = Bundle::new(checkout);
    let base = Base::new(args);
    let mut status = 0;
    for (index, file) in args.files.iter().enumerate() {
        let args = DrillArgs { files: vec![file.clone()], ..args.clone() };
        let content = inputs.read(file).ok().filter(|_| args.skip_incomplete);
        let skipped = content.and_then(|content| reason_to_skip(file, &content));
        if !args.quiet && !takes_stdout(&args) {
            let reason = skipped.as_ref().map(|reason| format!(" skipped, because {reason}")).unwrap_or_default();
            outln!("{}{file}:{reason}", if index == 0 { "" } else { "\n" });
        }
        if let Some(reason) = skipped {
            bundle.add_skipped(file, &reason);
            continue;
        }
        status = status.max(add_drill(&args, checkout, inputs, &base, &mut bundle).unwrap_or_else(|problem| {
            report_invalid(&args, inputs, &problem, &mut bundle);
            2
        }));
        if status == INTERRUPTED {
            return status;
        }
    }
    // The configs and env files of the stacks are known only now.
    let written = check_outputs(&outputs(args), &inputs.paths())
        && write_output(&args.json, &|| format!("{}\n", bundle.to_json()))
            & write_output(&args.junit, &|| bundle.to_junit())
            & write_output(&args.report, &|| bundle.to_html())
            & write_output(&args.sarif, &|| format!("{}\n", bundle.to_sarif()))
            & base.write(args, &bundle.to_patch(), bundle.has_prerequisites());
    if written { status } else { 2 }
}

fn add_drill(
    args: &DrillArgs,
    checkout: &Checkout,
    inputs: &Inputs,
    base: &Base,
    bundle: &mut Bundle,
) -> Result<u8, String> {
    let options = options(args, checkout);
    let mut drill = super::prepare(&options, inputs)?;
    select(&mut drill, &args.only)?;
    let Some(report) = rehearse(&drill, args, &options, inputs)? else { return Ok(INTERRUPTED) };
    print(&report, args);
    bundle.add(&options.files[0], &report, &|file| base.name(file));
    Ok(u8::from(report.failed()))
}
