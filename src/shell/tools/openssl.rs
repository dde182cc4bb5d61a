//! `openssl`: random data, and labelled stand-ins for keys and certificates.

use super::{Context, Outcome, Take, bytes, fail, not_modelled, random_bytes};
use crate::i18n::t;
use crate::shell::system::Effect;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::collections::BTreeMap;

const LABEL: &str = "swarmlab stand-in: not usable for cryptography";

/// Options that name a file to read.
const INPUTS: [&str; 7] = ["-in", "-key", "-signkey", "-CA", "-CAkey", "-extfile", "-config"];
const OTHER_VALUES: &str = "-out -keyout -newkey -subj -days -addext -extensions -reqexts -algorithm -pkeyopt -name \
    -set_serial -CAserial -passin -passout -copy_extensions";
const SWITCHES: &str =
    "-new -x509 -req -nodes -noenc -batch -sha256 -sha384 -sha512 -CAcreateserial -genkey -aes256 -des3";

pub(super) fn openssl(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let (command, mut rest) = match args {
        ["rand", rest @ ..] => return bytes::openssl_rand(context, rest),
        [command @ ("genrsa" | "genpkey" | "ecparam" | "dhparam" | "req" | "x509"), rest @ ..] => {
            (*command, rest.iter())
        }
        _ => return not_modelled(format!("openssl {}", args.first().unwrap_or(&"help"))),
    };
    let mut options = BTreeMap::new();
    while let Some(&arg) = rest.next() {
        let is_in = |list: &str| list.split(' ').any(|option| option == arg);
        if INPUTS.contains(&arg) || is_in(OTHER_VALUES) {
            let Some(&value) = rest.next() else { return fail(1, format!("{command}: Option {arg} needs a value")) };
            options.insert(arg, value);
        } else if is_in(SWITCHES) || (arg == "-noout" && command == "ecparam") {
            options.insert(arg, "");
        } else if !(matches!(command, "genrsa" | "dhparam") && arg.parse::<u16>().is_ok()) {
            return not_modelled(format!("openssl {command} {arg}"));
        }
    }
    let has = |option: &str| options.contains_key(option);
    let kind = match command {
        "genrsa" | "genpkey" => "PRIVATE KEY",
        "ecparam" if has("-genkey") => "EC PRIVATE KEY",
        "dhparam" => "DH PARAMETERS",
        "req" if has("-x509") => "CERTIFICATE",
        "req" if has("-new") || has("-newkey") => "CERTIFICATE REQUEST",
        "x509" if has("-req") => "CERTIFICATE",
        _ => return not_modelled(format!("openssl {command}")),
    };
    if command == "x509" && !has("-in") {
        context.stdin(Take::All)?;
    }
    for name in INPUTS.iter().filter_map(|option| options.get(option)) {
        if context.metadata(name).is_none_or(|file| file.is_dir) {
            return fail(1, format!("Could not open file or uri for loading from {name}"));
        }
    }
    if command == "req" && !has("-key") {
        write_pem(context, "PRIVATE KEY", options.get("-keyout").unwrap_or(&"privkey.pem"))?;
    }
    write_pem(context, kind, options.get("-out").unwrap_or(&"/dev/stdout"))?;
    context.note = Some(Effect::Unmodelled(t!(tools_openssl_stand_in)));
    Ok(())
}

fn write_pem(context: &mut Context<'_>, kind: &str, name: &str) -> Outcome {
    let body = STANDARD.encode(random_bytes(context.system, 48));
    let pem = format!("-----BEGIN {kind}-----\n{LABEL}\n{body}\n-----END {kind}-----\n");
    let mut written = context.write(name, &pem, false);
    if kind.ends_with("KEY") && context.metadata(name).is_some() && !name.starts_with("/dev/") {
        written = written.and_then(|()| context.system.set_mode(&context.path(name), 0o600));
    }
    written.or_else(|why| fail(1, format!("Can't open \"{name}\" for writing, {why}")))
}
