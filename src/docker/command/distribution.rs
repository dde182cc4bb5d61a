//! `docker build`, `tag`, `commit`, `push`, `login` and `logout`.

use crate::docker::compose::absolute;
use crate::docker::format::{quote, with_default_tag};
use crate::docker::invocation::unmodelled;
use crate::docker::script::{Context, Finish, Stop, TERMINAL};
use crate::i18n::t;
use crate::swarm::api::distribution::{Build, Operation};
use crate::swarm::api::{ExecResult, Reference, Response};
use std::sync::Arc;

/// Runs an operation on the daemon and returns its output.
pub fn run_operation(context: &mut Context, operation: Operation) -> Result<Arc<ExecResult>, Stop> {
    match context.distribute(operation)?? {
        Response::Executed(output) => Ok(output),
        _ => Err(Stop::Failed("swarmlab: unexpected response type from the daemon".into())),
    }
}

/// Implements `--with-registry-auth` for the service requests that follow.
pub fn forward_credentials(context: &mut Context) -> Result<(), Stop> {
    if context.flags.is_set("with-registry-auth") {
        // If the daemon is down, the next request reports it.
        context.distribute(Operation::ForwardCredentials)?.ok();
    }
    Ok(())
}

/// Validates a target image name, and returns its familiar form with a tag.
pub fn image_name(text: &str) -> Result<String, String> {
    match Reference::parse(text).map_err(|error| error.to_string())? {
        Reference { digest: Some(_), .. } => Err("refusing to create a tag with a digest reference".into()),
        Reference { name, tag, .. } => Ok(format!("{name}:{}", tag.as_deref().unwrap_or("latest"))),
    }
}

/// Reads a line from the terminal, or from stdin if that is a pipe.
pub fn prompt(context: &mut Context, question: &str) -> Result<String, Stop> {
    context.out(question);
    let line = context.file(if context.environment.terminal_input { TERMINAL } else { "-" })?.unwrap_or_default();
    Ok(String::from_utf8_lossy(&line).lines().next().unwrap_or_default().trim().to_owned())
}

/// Runs a build after adding the `--build-arg` values. Reads the Dockerfile from `path` unless the request has an
/// inline one.
pub fn build_image(context: &mut Context, mut build: Build, path: &str) -> Result<String, Stop> {
    for tag in &mut build.tags {
        *tag = image_name(tag)
            .map_err(|reason| format!("ERROR: failed to build: invalid tag {}: {reason}", quote(tag)))?;
    }
    build.arguments.extend(context.flags.all("build-arg").map(str::to_owned));
    for argument in &mut build.arguments {
        if let Some(value) = context.environment.variables.get(argument) {
            *argument += &format!("={value}");
        }
    }
    if build.dockerfile.is_empty() {
        let failed = |reason| {
            format!("ERROR: failed to build: failed to solve: failed to read dockerfile: open {path}: {reason}")
        };
        let mut content = context.file(path)?;
        // BuildKit also accepts the default name in lower case (`ReadEntrypoint` in its frontend/dockerui/config.go).
        if content.is_err()
            && let Some(folder) = path.strip_suffix("Dockerfile")
            && (folder.is_empty() || folder.ends_with('/'))
        {
            content = context.file(&format!("{folder}dockerfile"))?.or(content);
        }
        build.dockerfile_path = absolute(&context.environment.directory, path);
        build.dockerfile = String::from_utf8_lossy(&content.map_err(failed)?).into_owned();
    }
    let output = run_operation(context, Operation::Build(build))?;
    if output.status != 0 || !context.flags.is_set("quiet") {
        context.err(output.stderr.clone());
    }
    if output.status == 0 { Ok(output.stdout.clone()) } else { Err(Stop::Status(1)) }
}

/// The absolute path of a build context.
pub fn build_context(directory: &str, path: &str) -> Result<String, String> {
    if path.contains("://") || path.starts_with("git@") {
        return Err(unmodelled("a remote build context"));
    }
    Ok(absolute(directory, path))
}

pub fn build(context: &mut Context) -> Result<Finish, Stop> {
    let flags = context.flags;
    let (folder, dockerfile) = match context.arguments()[0].as_str() {
        "-" => (String::new(), "-".to_owned()),
        path => {
            (build_context(&context.environment.directory, path)?, format!("{}/Dockerfile", path.trim_end_matches('/')))
        }
    };
    for flag in flags.given().filter(|flag| matches!(*flag, "label" | "platform" | "pull")) {
        context.assume(t!(images_instruction_ignored, keyword = format!("--{flag}")));
    }
    let tags = flags.all("tag").map(str::to_owned).collect();
    let build =
        Build { context: folder, tags, target: flags.text("target").unwrap_or_default().into(), ..Build::default() };
    let id = build_image(context, build, flags.text("file").unwrap_or(dockerfile.trim_start_matches("./")))?;
    if flags.is_set("quiet") {
        context.out(id);
    }
    for tag in flags.all("tag").filter(|_| flags.is_set("push")) {
        push_image(context, tag)?;
    }
    Ok(Finish::default())
}

pub fn tag(context: &mut Context) -> Result<Finish, Stop> {
    let (source, target) = (&context.arguments()[0], &context.arguments()[1]);
    let invalid =
        |reason| format!("error parsing reference: {} is not a valid repository/tag: {reason}", quote(target));
    run_operation(context, Operation::Tag(source.clone(), image_name(target).map_err(invalid)?))?;
    Ok(Finish::default())
}

pub fn commit(context: &mut Context) -> Result<Finish, Stop> {
    let name = context.arguments().get(1).map(|name| image_name(name)).transpose()?;
    let changes = context.flags.all("change").map(str::to_owned).collect();
    let output = run_operation(context, Operation::Commit(context.arguments()[0].clone(), name, changes))?;
    context.out(output.stdout.clone());
    Ok(Finish::default())
}

pub fn push_image(context: &mut Context, name: &str) -> Result<(), Stop> {
    let output = run_operation(context, Operation::Push(image_name(name)?))?;
    if !context.flags.is_set("quiet") {
        context.out(output.stdout.clone());
    }
    context.err(output.stderr.clone());
    if output.status == 0 { Ok(()) } else { Err(Stop::Status(1)) }
}

pub fn push(context: &mut Context) -> Result<Finish, Stop> {
    let (name, quiet) = (&context.arguments()[0], context.flags.is_set("quiet"));
    let reference = Reference::parse(name).map_err(|error| error.to_string())?;
    let mut names = vec![with_default_tag(name)];
    if context.flags.is_set("all-tags") {
        if reference.tag.is_some() {
            return Err(Stop::Failed("tag can't be used with --all-tags/-a".into()));
        }
        names = context.images()??.iter().map(|image| image.reference.clone()).collect();
        names
            .retain(|candidate| candidate.rsplit_once(':').is_some_and(|(repository, _)| repository == reference.name));
        if names.is_empty() {
            return Err(Stop::Failed(format!("An image does not exist locally with the tag: {name}")));
        }
    } else if reference.tag.is_none() && !quiet {
        context.out("Using default tag: latest\n");
    }
    for name in names {
        push_image(context, &name)?;
        if quiet {
            context.out(format!("{name}\n"));
        }
    }
    Ok(Finish::default())
}

/// The registry that the optional argument names.
fn server(context: &Context) -> String {
    registry_domain(context.arguments().first().map_or("", String::as_str))
}

/// The domain of a registry that is given as a domain or a URL, without any user name and password.
pub fn registry_domain(address: &str) -> String {
    match address.rsplit("://").next().and_then(|rest| rest.rsplit('@').next()?.split('/').next()) {
        None | Some("" | "index.docker.io" | "registry-1.docker.io") => "docker.io".into(),
        Some(domain) => domain.into(),
    }
}

pub fn login(context: &mut Context) -> Result<Finish, Stop> {
    let flags = context.flags;
    let failed = |reason: &str| Err(Stop::Failed(reason.into()));
    let has_user = flags.text("username").is_some_and(|name| !name.is_empty());
    if flags.is_set("password-stdin") {
        if flags.changed("password") {
            return failed("conflicting options: cannot specify both --password and --password-stdin");
        }
        if !has_user {
            return failed("the --password-stdin option requires --username to be set");
        }
        if context.file("-")?.unwrap_or_default().trim_ascii().is_empty() {
            return failed("password is empty");
        }
    } else if has_user && flags.text("password").is_some_and(|password| !password.is_empty()) {
        context.err("WARNING! Using --password via the CLI is insecure. Use --password-stdin.\n");
    } else if context.environment.terminal_input {
        // A prompt would invite a real password, and everything typed is saved in the recording.
        return failed(
            "swarmlab: interactive login is not modelled yet; use `docker login -u NAME -p ANYTHING [SERVER]`",
        );
    } else {
        return failed("error: cannot perform an interactive login from a non-TTY device");
    }
    run_operation(context, Operation::Login(server(context)))?;
    context.err(
        "\nWARNING! Your credentials are stored unencrypted in '/root/.docker/config.json'.\nConfigure a credential helper \
         to remove this warning. See\nhttps://docs.docker.com/go/credential-store/\n\n",
    );
    context.out("Login Succeeded\n");
    Ok(Finish::default())
}

pub fn logout(context: &mut Context) -> Result<Finish, Stop> {
    let server = server(context);
    run_operation(context, Operation::Logout(server.clone()))?;
    let address = if server == "docker.io" { "https://index.docker.io/v1/" } else { &server };
    context.out(format!("Removing login credentials for {address}\n"));
    Ok(Finish::default())
}
