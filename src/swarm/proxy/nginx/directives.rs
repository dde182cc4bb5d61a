//! The directives and variables of nginx that the lab knows. Any other name may belong to a module, so it is reported as
//! an assumption instead of an error.

use super::super::{LoadError, Report};
use super::syntax::Directive;
use crate::i18n::t;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// Maximum number of unknown names to report for one configuration.
const MAX_REPORTED: usize = 10;

/// The blocks that hold directives.
const CONTEXTS: &str = "events http if limit_except location server stream upstream";
/// The blocks whose content is not checked.
const DATA_BLOCKS: &str = "charset_map geo mail map split_clients types";

/// Directives by their number of arguments.
const DIRECTIVES: [(RangeInclusive<usize>, &str); 8] = [
    (0..=0, "break events http internal ip_hash least_conn mail stream types"),
    (
        1..=1,
        "absolute_redirect accept_mutex aio alias allow auth_basic auth_basic_user_file auth_request autoindex \
         autoindex_exact_size autoindex_format autoindex_localtime charset chunked_transfer_encoding \
         client_body_buffer_size client_body_timeout client_header_buffer_size client_header_timeout client_max_body_size \
         daemon default_type deny etag fastcgi_buffer_size fastcgi_buffering fastcgi_connect_timeout fastcgi_hide_header \
         fastcgi_index fastcgi_intercept_errors fastcgi_keep_conn fastcgi_next_upstream_tries fastcgi_pass \
         fastcgi_read_timeout fastcgi_send_timeout fastcgi_split_path_info grpc_connect_timeout grpc_pass grpc_read_timeout \
         grpc_send_timeout gunzip gzip gzip_comp_level gzip_http_version gzip_min_length gzip_static gzip_vary http2 http3 \
         ignore_invalid_headers include keepalive_requests keepalive_time limit_conn_status limit_rate limit_rate_after \
         limit_req_status load_module log_not_found master_process merge_slashes mirror multi_accept \
         open_file_cache_errors open_file_cache_min_uses open_file_cache_valid pid port_in_redirect proxy_buffer_size \
         proxy_buffering proxy_busy_buffers_size proxy_cache proxy_cache_background_update proxy_cache_key proxy_cache_lock \
         proxy_cache_min_uses proxy_cache_revalidate proxy_connect_timeout proxy_headers_hash_bucket_size \
         proxy_headers_hash_max_size proxy_hide_header proxy_http_version proxy_intercept_errors proxy_max_temp_file_size \
         proxy_method proxy_next_upstream_timeout proxy_next_upstream_tries proxy_pass proxy_pass_header \
         proxy_pass_request_body proxy_pass_request_headers proxy_read_timeout proxy_request_buffering proxy_send_timeout \
         proxy_ssl_name proxy_ssl_server_name proxy_ssl_verify proxy_temp_file_write_size proxy_timeout real_ip_header \
         real_ip_recursive reset_timedout_connection resolver_timeout root satisfy scgi_pass send_timeout sendfile \
         server_name_in_redirect server_names_hash_bucket_size server_names_hash_max_size server_tokens set_real_ip_from \
         ssl_certificate ssl_certificate_key ssl_ciphers ssl_client_certificate ssl_dhparam ssl_ecdh_curve \
         ssl_prefer_server_ciphers ssl_session_tickets ssl_session_timeout ssl_stapling ssl_stapling_verify \
         ssl_trusted_certificate ssl_verify_client sub_filter_once tcp_nodelay tcp_nopush types_hash_bucket_size \
         types_hash_max_size underscores_in_headers upstream use uwsgi_connect_timeout uwsgi_pass uwsgi_read_timeout \
         uwsgi_send_timeout worker_connections worker_processes worker_rlimit_nofile worker_shutdown_timeout",
    ),
    (
        1..=2,
        "expires geo hash keepalive keepalive_timeout location open_file_cache proxy_cookie_domain proxy_cookie_path \
         proxy_redirect return ssl_session_cache user zone",
    ),
    (
        2..=2,
        "auth_request_set charset_map fastcgi_buffers grpc_set_header gzip_buffers large_client_header_buffers limit_conn \
         limit_conn_zone map proxy_buffers proxy_set_header set split_clients sub_filter",
    ),
    (2..=3, "add_header fastcgi_param rewrite scgi_param uwsgi_param"),
    (0..=usize::MAX, "random server stub_status"),
    (
        1..=usize::MAX,
        "access_log client_body_temp_path env error_log fastcgi_next_upstream fastcgi_temp_path gzip_disable gzip_proxied \
         gzip_types if index limit_except limit_req limit_req_zone listen proxy_cache_bypass proxy_cache_methods \
         proxy_cache_use_stale proxy_cache_valid proxy_ignore_headers proxy_next_upstream proxy_no_cache proxy_temp_path \
         resolver scgi_temp_path server_name ssl_protocols sub_filter_types uwsgi_temp_path",
    ),
    (2..=usize::MAX, "error_page log_format proxy_cache_path try_files"),
];

/// The blocks in which directives are allowed, as `nginx -t` of version 1.22.1 reports them. `main` is the top level.
const PLACES: [(&str, &str); 13] = [
    ("main", "daemon env load_module master_process worker_rlimit_nofile"),
    ("events", "accept_mutex multi_accept use worker_connections"),
    ("http", "limit_req_zone proxy_cache_path"),
    ("http stream", "geo log_format map"),
    ("upstream", "hash ip_hash keepalive least_conn random zone"),
    ("server", "server_name"),
    ("server location", "if try_files"),
    ("server location if", "break return rewrite set"),
    ("location", "alias internal limit_except"),
    ("location if", "fastcgi_pass grpc_pass scgi_pass uwsgi_pass"),
    ("server location if limit_except", "proxy_pass"),
    ("http server location", "client_max_body_size default_type index proxy_read_timeout proxy_set_header"),
    ("http server location if", "add_header error_page gzip root sendfile"),
];
/// Directives that the same version allows only once in a block.
const SINGLE: &str = "alias client_max_body_size daemon default_type events fastcgi_pass grpc_pass gzip http keepalive_timeout \
    pid proxy_buffering proxy_connect_timeout proxy_http_version proxy_pass proxy_read_timeout proxy_send_timeout resolver \
    root sendfile server_tokens try_files user uwsgi_pass worker_connections worker_processes";
const SERVER_PARAMETERS: &str =
    "backup down drain fail_timeout max_conns max_fails resolve route service slow_start weight";

const VARIABLES: &str = "args binary_remote_addr body_bytes_sent bytes_received bytes_sent connection connection_requests \
    content_length content_type document_root document_uri fastcgi_path_info fastcgi_script_name gzip_ratio host hostname \
    http2 http3 https is_args msec nginx_version pid pipe protocol proxy_add_x_forwarded_for proxy_host proxy_port \
    proxy_protocol_addr proxy_protocol_port query_string realip_remote_addr realpath_root remote_addr remote_port \
    remote_user request request_body request_filename request_id request_length request_method request_time request_uri \
    scheme server_addr server_name server_port server_protocol session_time ssl_cipher ssl_client_cert \
    ssl_client_escaped_cert ssl_client_s_dn ssl_client_verify ssl_preread_server_name ssl_protocol ssl_server_name status \
    time_iso8601 time_local upstream_addr upstream_cache_status upstream_connect_time upstream_header_time \
    upstream_response_length upstream_response_time upstream_status uri";
const VARIABLE_PREFIXES: [&str; 6] = ["arg_", "cookie_", "http_", "sent_http_", "upstream_cookie_", "upstream_http_"];

fn has(names: &str, name: &str) -> bool {
    names.split_ascii_whitespace().any(|known| known == name)
}

fn argument_counts(name: &str) -> Option<RangeInclusive<usize>> {
    DIRECTIVES.into_iter().find(|(_, names)| has(names, name)).map(|(counts, _)| counts)
}

/// The directives inside a block, without the content of data blocks and unknown blocks.
fn directives(parent: &Directive) -> Vec<&Directive> {
    let mut all = Vec::new();
    for child in &parent.block {
        all.push(child);
        if has(CONTEXTS, &child.name) {
            all.extend(directives(child));
        }
    }
    all
}

/// Rejects a known directive with the wrong number of arguments, which is usually due to a missing semicolon.
pub(super) fn check_arguments(root: &Directive) -> Result<(), LoadError> {
    for directive in directives(root) {
        let name = &directive.name;
        let Some(counts) = argument_counts(name) else { continue };
        if !directive.block.is_empty() && !has(CONTEXTS, name) && !has(DATA_BLOCKS, name) {
            return Err(directive.error(&format!("directive \"{name}\" is not terminated by \";\"")));
        }
        if !counts.contains(&directive.args.len()) {
            return Err(directive.error(&format!("invalid number of arguments in \"{name}\" directive")));
        }
    }
    Ok(())
}

/// Rejects a known directive that is repeated or in the wrong block, and an unknown parameter of an upstream server.
pub(super) fn check_placement(parent: &Directive) -> Result<(), LoadError> {
    let context = if parent.name.is_empty() { "main" } else { &parent.name };
    let mut seen = BTreeSet::new();
    for child in &parent.block {
        let name = child.name.as_str();
        if PLACES.iter().any(|(contexts, names)| has(names, name) && !has(contexts, context)) {
            return Err(child.conflict(&format!("\"{name}\" directive is not allowed here")));
        }
        if has(SINGLE, name) && !seen.insert((name, "")) {
            return Err(child.conflict(&format!("\"{name}\" directive is duplicate")));
        }
        if name == "upstream" && !seen.insert((name, child.arg(0))) {
            return Err(child.conflict(&format!("duplicate upstream \"{}\"", child.arg(0))));
        }
        if (context, name) == ("upstream", "server") {
            let mut parameters = child.args.iter().skip(1);
            if let Some(stray) = parameters.find(|it| !has(SERVER_PARAMETERS, it.split('=').next().unwrap_or(it))) {
                return Err(child.error(&format!("invalid parameter \"{stray}\"")));
            }
        }
        if has(CONTEXTS, name) {
            check_placement(child)?;
        }
    }
    Ok(())
}

/// The name at the start of `text`, in lowercase. A number, as in `$1`, is not a name.
fn leading_name(text: &str) -> Option<String> {
    let name = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next()?;
    name.starts_with(|c: char| !c.is_ascii_digit()).then(|| name.to_lowercase())
}

fn variables_in(text: &str) -> impl Iterator<Item = String> {
    text.split('$').skip(1).filter_map(|rest| leading_name(rest.trim_start_matches('{')))
}

/// The variables that directives and the named groups of regular expressions define.
fn defined_variables(root: &Directive) -> BTreeSet<String> {
    let mut defined = BTreeSet::new();
    for directive in root.descendants() {
        let target = match directive.name.as_str() {
            "geo" | "map" | "split_clients" => directive.args.last(),
            name if name == "set" || name.ends_with("_set") => directive.args.first(),
            _ => None,
        };
        defined.extend(target.into_iter().flat_map(|target| variables_in(target)));
        for word in directive.args.iter().chain([&directive.name]) {
            let groups = word.split("(?").skip(1).filter_map(|rest| rest.trim_start_matches('P').strip_prefix('<'));
            defined.extend(groups.filter_map(leading_name));
        }
    }
    defined
}

/// Reports the first use of each unknown directive and variable.
pub(super) fn report_unknown_names(root: &Directive, report: &mut Report) {
    let (defined, mut reported) = (defined_variables(root), BTreeSet::new());
    let mut is_new = |name: String| reported.len() < MAX_REPORTED && reported.insert(name);
    for Directive { name, args, position, .. } in directives(root) {
        if argument_counts(name).is_none() {
            if is_new(name.clone()) {
                report.assumptions.push(t!(
                    proxy_unknown_directive,
                    name = name.as_str(),
                    position = position.as_str()
                ));
            }
            continue;
        }
        for variable in args.iter().flat_map(|arg| variables_in(arg)) {
            let is_known = defined.contains(&variable)
                || has(VARIABLES, &variable)
                || VARIABLE_PREFIXES.iter().any(|prefix| variable.starts_with(prefix));
            let name = format!("${variable}");
            if !is_known && is_new(name.clone()) {
                report.assumptions.push(t!(proxy_unknown_variable, name, position = position.as_str()));
            }
        }
    }
}
