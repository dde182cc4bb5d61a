//! The commands that build and distribute images and plugins, copy files and run Compose projects.

use super::Arguments::{AtLeast, Between, Exactly};
use super::{Command, OPTIONS, aliased, command, other};
use crate::docker::command::{compose, copy, distribution, plugin};
use crate::docker::flags::{Flag, Kind};

const QUIET: Flag = Flag::new("quiet", Kind::Bool, "Suppress progress output").short('q');
const FORCE: Flag = Flag::new("force", Kind::Bool, "Proceed even if the plugin is in use").short('f');
const BUILD_FLAGS: &[Flag] = &[
    QUIET,
    Flag::new("build-arg", Kind::List, "Set a build argument (NAME=VALUE)"),
    Flag::new("no-cache", Kind::Bool, "Build without a cache, as the lab always does"),
    Flag::new("progress", Kind::Text, "Progress style; the lab always prints plain text"),
    Flag::new("pull", Kind::Bool, "Check for a newer base image"),
    Flag::new("push", Kind::Bool, "Push the image after building it"),
    Flag::new("ssh", Kind::List, "SSH agent or keys for RUN").unmodelled(),
];
const PROJECT: &[Flag] = &[
    Flag::new("file", Kind::List, "Path to a Compose file").short('f'),
    Flag::new("project-name", Kind::Text, "Project name").short('p'),
    Flag::new("env-file", Kind::List, "Read variables from this file instead of .env").unmodelled(),
    Flag::new("profile", Kind::List, "Enable a profile").unmodelled(),
    Flag::new("project-directory", Kind::Text, "Base folder for relative paths").unmodelled(),
];
const REMOVE_ORPHANS: Flag =
    Flag::new("remove-orphans", Kind::Bool, "Remove containers of services that the file lacks");
const SERVICES: &str = "[OPTIONS] [SERVICE...]";

pub const BUILD: Command = aliased(
    command(
        "build",
        "[OPTIONS] PATH | URL | -",
        Exactly(1),
        &[
            BUILD_FLAGS,
            &[
                Flag::new("file", Kind::Text, "Path to the Dockerfile").short('f'),
                Flag::new("tag", Kind::List, "Name for the image (NAME[:TAG])").short('t'),
                Flag::new("target", Kind::Text, "Stop after this build stage"),
                Flag::new("label", Kind::List, "Add a label to the image"),
                Flag::new("platform", Kind::Text, "Platform to build for"),
                Flag::new("load", Kind::Bool, "Keep the image on this host, as is the default"),
                Flag::new("rm", Kind::Bool, "Remove intermediate containers"),
                Flag::new("network", Kind::Text, "Network for RUN, which the lab skips"),
                Flag::new("cache-from", Kind::List, "Import a build cache").unmodelled(),
                Flag::new("output", Kind::List, "Export the result").short('o').unmodelled(),
                Flag::new("secret", Kind::List, "Secret for RUN").unmodelled(),
            ],
        ],
        distribution::build,
        "Build an image; most RUN instructions are skipped",
    ),
    &[],
    &["docker image build"],
);
pub const IMAGE_BUILD: Command = Command { path: "image build", elsewhere: &["docker build"], ..BUILD };

pub const COMMIT: Command = aliased(
    command(
        "commit",
        "[OPTIONS] CONTAINER [REPOSITORY[:TAG]]",
        Between(1, 2),
        &[&[
            Flag::new("change", Kind::List, "Apply a Dockerfile instruction").short('c'),
            Flag::new("author", Kind::Text, "Author (not stored)").short('a'),
            Flag::new("message", Kind::Text, "Commit message (not stored)").short('m'),
            Flag::new("no-pause", Kind::Bool, "Keep the container running meanwhile"),
        ]],
        distribution::commit,
        "Save a container as a new image",
    ),
    &[],
    &["docker container commit"],
);
pub const CONTAINER_COMMIT: Command = Command { path: "container commit", elsewhere: &["docker commit"], ..COMMIT };

pub const PUSH: Command = aliased(
    command(
        "push",
        "[OPTIONS] NAME[:TAG]",
        Exactly(1),
        &[&[
            QUIET,
            Flag::new("all-tags", Kind::Bool, "Push every tag of the repository").short('a'),
            Flag::new("platform", Kind::Text, "Push only this platform").unmodelled(),
        ]],
        distribution::push,
        "Push an image to its registry",
    ),
    &[],
    &["docker image push"],
);
pub const IMAGE_PUSH: Command = Command { path: "image push", elsewhere: &["docker push"], ..PUSH };

pub const TAG: Command = aliased(
    command(
        "tag",
        "SOURCE_IMAGE[:TAG] TARGET_IMAGE[:TAG]",
        Exactly(2),
        &[],
        distribution::tag,
        "Give an image another name",
    ),
    &[],
    &["docker image tag"],
);
pub const IMAGE_TAG: Command = Command { path: "image tag", elsewhere: &["docker tag"], ..TAG };

pub const LOGIN: Command = command(
    "login",
    "[OPTIONS] [SERVER]",
    Between(0, 1),
    &[&[
        Flag::new("username", Kind::Text, "User name").short('u'),
        Flag::new("password", Kind::Text, "Any password; do not use a real one").short('p'),
        Flag::new("password-stdin", Kind::Bool, "Read the password from STDIN"),
    ]],
    distribution::login,
    "Log in to a registry",
);

pub const LOGOUT: Command =
    command("logout", "[SERVER]", Between(0, 1), &[], distribution::logout, "Log out of a registry");

pub const COMPOSE_BUILD: Command = command(
    "compose build",
    SERVICES,
    AtLeast(0),
    &[PROJECT, BUILD_FLAGS],
    compose::build,
    "Build the services' images",
);

pub const COMPOSE_PUSH: Command =
    command("compose push", SERVICES, AtLeast(0), &[PROJECT, &[QUIET]], compose::push, "Push the services' images");

pub const COMPOSE_UP: Command = command(
    "compose up",
    SERVICES,
    AtLeast(0),
    &[
        PROJECT,
        &[
            Flag::new("build", Kind::Bool, "Rebuild existing images"),
            Flag::new("detach", Kind::Bool, "Run in the background").short('d'),
            Flag::new("force-recreate", Kind::Bool, "Recreate containers even if nothing has changed"),
            REMOVE_ORPHANS,
            Flag::new("scale", Kind::List, "Set a service's number of containers").unmodelled(),
            Flag::new("wait", Kind::Bool, "Wait until the services are healthy").unmodelled(),
        ],
    ],
    compose::up,
    "Create and start the services' containers on this host",
);

pub const COMPOSE_CONFIG: Command = command(
    "compose config",
    SERVICES,
    AtLeast(0),
    &[
        PROJECT,
        &[
            Flag::new("format", Kind::Text, "Output format (yaml or json)"),
            Flag::new("quiet", Kind::Bool, "Only validate the files").short('q'),
            Flag::new("services", Kind::Bool, "List the service names"),
            Flag::new("volumes", Kind::Bool, "List the volume names"),
        ],
    ],
    compose::config,
    "Print the merged and interpolated Compose files",
);

pub const COMPOSE_DOWN: Command = command(
    "compose down",
    OPTIONS,
    Exactly(0),
    &[
        PROJECT,
        &[
            REMOVE_ORPHANS,
            Flag::new("rmi", Kind::Text, "Also remove the services' images").unmodelled(),
            Flag::new("timeout", Kind::Text, "Seconds to wait for each container to stop").short('t').unmodelled(),
            Flag::new("volumes", Kind::Bool, "Also remove the project's volumes").short('v'),
        ],
    ],
    compose::down,
    "Stop and remove the project's containers and networks",
);

pub const COMPOSE_PS: Command = command(
    "compose ps",
    SERVICES,
    AtLeast(0),
    &[
        PROJECT,
        &[
            Flag::new("all", Kind::Bool, "Include stopped containers").short('a'),
            Flag::new("format", Kind::Text, "Output format (table, json or a Go template)"),
            Flag::new("quiet", Kind::Bool, "Print only the container IDs").short('q'),
        ],
    ],
    compose::ps,
    "List the project's containers",
);

pub const COPY: Command = aliased(
    command(
        "cp",
        "[OPTIONS] SRC_PATH DEST_PATH",
        Exactly(2),
        &[&[
            Flag::new("archive", Kind::Bool, "Give the files to the container's user").short('a').unmodelled(),
            Flag::new("follow-link", Kind::Bool, "Follow a link in SRC_PATH").short('L').unmodelled(),
            Flag::new("quiet", Kind::Bool, "Suppress progress output, as the lab always does").short('q'),
        ]],
        copy::copy,
        "Copy files between this host and a container (CONTAINER:PATH)",
    ),
    &[],
    &["docker container cp"],
);
pub const CONTAINER_COPY: Command = Command { path: "container cp", elsewhere: &["docker cp"], ..COPY };

pub const PLUGIN_DISABLE: Command =
    command("plugin disable", "[OPTIONS] PLUGIN", Exactly(1), &[&[FORCE]], plugin::change, "Disable a plugin");

pub const PLUGIN_ENABLE: Command =
    command("plugin enable", "PLUGIN", Exactly(1), &[], plugin::change, "Enable a plugin");

pub const PLUGIN_INSTALL: Command = command(
    "plugin install",
    "[OPTIONS] PLUGIN [KEY=VALUE...]",
    AtLeast(1),
    &[&[
        Flag::new("alias", Kind::Text, "Install it under this name"),
        Flag::new("disable", Kind::Bool, "Leave it disabled"),
        Flag::new("grant-all-permissions", Kind::Bool, "Skip the confirmation prompt"),
    ]],
    plugin::install,
    "Install a volume or log plugin",
);

pub const PLUGIN_LS: Command = aliased(
    command(
        "plugin ls",
        OPTIONS,
        Exactly(0),
        &[&[
            other::TEMPLATE,
            Flag::new("quiet", Kind::Bool, "Print only the IDs").short('q'),
            Flag::new("no-trunc", Kind::Bool, "Print full IDs"),
            Flag::new("filter", Kind::Filter, "Show only matching plugins").short('f').unmodelled(),
        ]],
        plugin::ls,
        "List plugins",
    ),
    &["list"],
    &[],
);

pub const PLUGIN_RM: Command = aliased(
    command("plugin rm", "[OPTIONS] PLUGIN [PLUGIN...]", AtLeast(1), &[&[FORCE]], plugin::change, "Remove plugins"),
    &["remove"],
    &[],
);
