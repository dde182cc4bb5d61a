//! Replaces the data of a secret on arrival, so that it never reaches a recording.

use crate::confidential::ConfidentialValues;
use crate::docker::ApiCall;
use crate::swarm::api::FileKind;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value};

/// Takes the place of a body or of data that Docker cannot decode either.
const INVALID: &str = "(invalid)";

/// Docker still refuses the call for the same reasons: invalid or empty data, too much, or an update that changes it.
pub fn replace_data(call: &mut ApiCall, values: &mut ConfidentialValues) {
    if call.body.is_empty() || !call.is_about_secrets() {
        return;
    }
    let Ok(mut spec) = serde_json::from_str::<Map<String, Value>>(&call.body) else {
        call.body = INVALID.into();
        return;
    };
    // Go matches keys in any case.
    for (_, data) in spec.iter_mut().filter(|(key, data)| key.eq_ignore_ascii_case("Data") && !data.is_null()) {
        let text = data.as_str().map(|text| text.replace(['\r', '\n'], ""));
        *data = match text.as_deref().map(|text| (text, BASE64_STANDARD.decode(text))) {
            Some(("", _)) => continue,
            Some((_, Ok(bytes))) if bytes.len() >= FileKind::Secret.limit() => {
                BASE64_STANDARD.encode(vec![0; bytes.len()])
            }
            Some((text, Ok(_))) => BASE64_STANDARD.encode(values.placeholder("secret", text)),
            _ => INVALID.into(),
        }
        .into();
    }
    call.body = Value::Object(spec).to_string();
}
