//! Draws an incident from the catalogue and builds its lesson.
//!
//! Recordings store only the seed, the request and the revision. Changing the order of the draws or the generated
//! prelude therefore changes the incidents of stored recordings.

use super::catalogue::{Application, Catalogue, Cause, Checks, Definition, Revision};
use super::template::{Phrase, Variables, fill, fill_all};
use super::{ID_PREFIX, Request, TOPICS, unknown_topic};
use crate::engine::{Seed, Stream};
use crate::lesson::{Claim, FORMAT, Lesson, parse_lesson};
use crate::session::{Directive, Recording};
use std::sync::Arc;

/// The host of the student's terminal. No cause takes it down.
pub(super) const HOME_HOST: &str = "m1";
/// The time that the causes get to take effect.
const TAKE_EFFECT: &str = "wait 1m";
/// How often a draw is repeated whose causes cannot be combined. With few topics, most draws can end that way.
const MAX_DRAWS: usize = 200;
/// The mark before the first cause is injected.
pub(crate) const HEALTHY_MARK: &str = "healthy";

/// A topic, with the id and the name of each of its causes.
pub(crate) type Topic = (String, Vec<(String, Phrase)>);

/// One generated incident, with all placeholders filled.
#[derive(Clone, Debug)]
pub(crate) struct Incident {
    pub lesson: Arc<Lesson>,
    pub seed: u64,
    pub revision: Revision,
    pub description: Phrase,
    /// The root causes, in the order in which they can be solved.
    pub causes: Vec<Cause>,
    /// The diagnoses that the student chooses from, by topic. They do not depend on the actual causes.
    pub options: Vec<Topic>,
    pub managers: Vec<String>,
    pub workers: Vec<String>,
    pub(super) services: Vec<String>,
    pub(super) checks: Checks,
}

fn pick<'i, T>(items: &'i [T], rng: &mut Stream) -> &'i T {
    &items[rng.below(items.len() as u64) as usize]
}

/// Draws the managers and the workers, and defines the placeholders that name hosts.
fn draw_cluster(rng: &mut Stream, variables: &mut Variables) -> (Vec<String>, Vec<String>) {
    let names = |prefix: &str, count: usize| (1..=count).map(|number| format!("{prefix}{number}")).collect::<Vec<_>>();
    let (managers, workers) = (names("m", *pick(&[3, 3, 3, 5], rng)), names("w", *pick(&[3, 4], rng)));
    let (mut majority, mut shuffled) = (managers[1..].to_vec(), workers.clone());
    rng.shuffle(&mut majority);
    majority.truncate(managers.len() / 2 + 1);
    majority.sort();
    rng.shuffle(&mut shuffled);
    let values = [
        ("hosts", [&managers[..], &workers[..]].concat().join(" ")),
        ("managers", managers.join(" ")),
        ("other_managers", managers[1..].join(" ")),
        ("majority", majority.join(" ")),
        ("workers", workers.join(" ")),
        ("db_node", shuffled[0].clone()),
        ("node", shuffled[1].clone()),
    ];
    variables.extend(values.map(|(name, value)| (name.to_owned(), value)));
    (managers, workers)
}

/// Draws causes that do not interfere with each other.
fn draw_causes(
    mut pool: Vec<&Cause>,
    request: &Request,
    variables: &Variables,
    rng: &mut Stream,
) -> Option<Vec<Cause>> {
    rng.shuffle(&mut pool);
    if let Some(topic) = request.topic() {
        let first = pool.iter().position(|cause| cause.topic == topic)?;
        pool.swap(0, first);
    }
    let mut causes: Vec<Cause> = Vec::new();
    for cause in pool {
        let mut own = variables.clone();
        own.extend(
            cause.choose.iter().map(|(name, values)| (name.clone(), fill(pick(values, rng).as_str(), variables))),
        );
        let cause = cause.filled(&own);
        let conflicts = |other: &Cause| {
            (cause.infrastructure && other.infrastructure) || cause.uses.iter().any(|name| other.uses.contains(name))
        };
        if !causes.iter().any(conflicts) {
            causes.push(cause);
        }
        if causes.len() == usize::from(request.level()) {
            causes.sort_by_key(|cause| !cause.infrastructure);
            return Some(causes);
        }
    }
    None
}

/// Groups the causes by topic: the built-in topics first, then the others by name.
fn by_topic(pool: &[&Cause]) -> Vec<Topic> {
    let mut pool = pool.to_vec();
    pool.sort_by_key(|&cause| {
        (TOPICS.iter().position(|topic| *topic == cause.topic).unwrap_or(TOPICS.len()), &cause.topic)
    });
    let group = |causes: &[&Cause]| {
        (causes[0].topic.clone(), causes.iter().map(|cause| (cause.id.clone(), cause.name.clone())).collect::<Vec<_>>())
    };
    pool.chunk_by(|a, b| a.topic == b.topic).map(group).collect()
}

/// The random choices of an incident.
pub(super) struct Draw<'c> {
    application: &'c Application,
    variables: Variables,
    managers: Vec<String>,
    workers: Vec<String>,
    /// The causes that fit the application.
    pool: Vec<&'c Cause>,
    pub causes: Vec<Cause>,
}

impl<'c> Draw<'c> {
    pub(super) fn new(
        catalogue: &'c Catalogue,
        revision: Revision,
        request: &Request,
        seed: u64,
    ) -> Result<Self, String> {
        let rng = &mut Seed(seed).stream("incident", request.id().as_str());
        let all_causes = catalogue.causes_in(revision);
        check_topics(request, &all_causes)?;
        let pool_of = |application: &Definition<Application>| -> Vec<&'c Cause> {
            let accepted = all_causes.iter().copied().filter(|cause| application.accepts(cause));
            accepted.map(|cause| &cause.content).filter(|cause| request.allows(&cause.topic)).collect()
        };
        let mut applications = catalogue.drawn_applications(revision);
        applications.retain(|application| {
            pool_of(application).iter().any(|cause| request.topic().is_none_or(|wanted| wanted == cause.topic))
        });
        if applications.is_empty() {
            return Err("no application of this course has a cause of that topic".into());
        }
        for _ in 0..MAX_DRAWS {
            let definition: &'c Definition<Application> = pick::<&Definition<Application>>(&applications, rng);
            let (application, pool) = (&definition.content, pool_of(definition));
            let mut variables = pick(&application.variants, rng).clone();
            let (managers, workers) = draw_cluster(rng, &mut variables);
            if let Some(causes) = draw_causes(pool.clone(), request, &variables, rng) {
                return Ok(Self { application, variables, managers, workers, pool, causes });
            }
        }
        Err(format!(
            "there are no {} causes of these topics that can be combined; choose a lower --level, or add topics or causes",
            request.level()
        ))
    }
}

fn check_topics(request: &Request, causes: &[&Definition<Cause>]) -> Result<(), String> {
    let topics = by_topic(&causes.iter().map(|cause| &cause.content).collect::<Vec<_>>());
    let known: Vec<&str> = topics.iter().map(|(topic, _)| topic.as_str()).collect();
    let unknown = request.topic.iter().chain(&request.only).find(|topic| !known.contains(&topic.as_str()));
    unknown.map_or(Ok(()), |topic| Err(unknown_topic(topic, &known)))
}

impl Incident {
    pub(super) fn generate(
        catalogue: &Catalogue,
        revision: Revision,
        request: &Request,
        seed: u64,
    ) -> Result<Self, String> {
        let Draw { application, variables, managers, workers, pool, causes } =
            Draw::new(catalogue, revision, request, seed)?;
        let mut prelude = fill_all(&application.setup, &variables);
        prelude.push(format!("mark {HEALTHY_MARK}"));
        for cause in causes.iter().rev() {
            prelude.extend(cause.inject.iter().cloned().chain([TAKE_EFFECT.to_owned()]));
        }
        if revision.local > 0 {
            let digest = catalogue.local_digest(revision);
            prelude.push(Directive::Causes { revision: revision.local, digest }.to_string());
        }
        prelude.push(Directive::Restrict.to_string());
        let lesson = lesson(request, revision, (managers.len(), workers.len()), &prelude)?;

        let mut checks = application.checks.filled(&variables);
        for cause in &causes {
            checks.symptoms.extend(cause.checks.symptoms.iter().cloned());
            checks.requirements.extend(cause.checks.requirements.iter().cloned());
        }
        Ok(Self {
            lesson: Arc::new(lesson),
            description: application.description.filled(&variables),
            services: fill_all(&application.services, &variables),
            seed,
            revision,
            causes,
            options: by_topic(&pool),
            managers,
            workers,
            checks,
        })
    }

    /// Generates the incident that a recording's seed, request and revision select. Its setup is not trusted.
    pub(crate) fn of_recording(catalogue: &Catalogue, recording: &Recording) -> Result<Self, String> {
        let ((start, claim), request) =
            Claim::of(recording).zip(Request::of(recording)).ok_or("not a recording of an incident")?;
        let local = recording.inputs[..start].iter().find_map(|entry| match Directive::of(&entry.input)? {
            Directive::Causes { revision, digest } => Some((revision, digest)),
            _ => None,
        });
        let current = catalogue.revision();
        let revision = Revision { built_in: claim.revision, local: local.as_ref().map_or(0, |(number, _)| *number) };
        if !(1..=current.built_in).contains(&revision.built_in) {
            return Err(format!(
                "recorded with revision {} of the built-in causes, but this swarmlab has revisions 1 to {}",
                revision.built_in, current.built_in
            ));
        }
        if revision.local > current.local {
            return Err(format!(
                "recorded with revision {} of a course's causes, which this course lacks",
                revision.local
            ));
        }
        if let Some((_, digest)) = local.filter(|(_, digest)| *digest != catalogue.local_digest(revision)) {
            if let Some(catalogue) = catalogue.with_crlf().filter(|it| it.local_digest(revision) == digest) {
                return Self::generate(&catalogue, revision, &request, recording.start.seed.0);
            }
            return Err(format!(
                "revision {} of the course's causes has changed since this was recorded; restore it, and give each new \
                 or changed file a higher `since`",
                revision.local
            ));
        }
        Self::generate(catalogue, revision, &request, recording.start.seed.0)
    }
}

/// A lesson with one step, which ends when the student submits.
pub(super) fn lesson(
    request: &Request,
    revision: Revision,
    (managers, workers): (usize, usize),
    prelude: &[String],
) -> Result<Lesson, String> {
    let file = serde_json::json!({
        "format": FORMAT,
        "id": ID_PREFIX,
        "revision": revision.built_in,
        "minutes": 10 * request.level(),
        "on": HOME_HOST,
        "prelude": prelude,
        "cluster": { "managers": managers, "workers": workers },
        "step": [{ "id": "restore", "challenge": true, "check": format!("ran({:?})", Directive::Submit.to_string()), "stable": "0s", "solution": [] }],
    });
    let text = toml::to_string_pretty(&file).map_err(|error| error.to_string())?;
    let mut lesson = parse_lesson(&request.id(), &text).map_err(|errors| errors.render())?;
    // An id with a list of topics is not one that a lesson file may have.
    lesson.id = request.id();
    Ok(lesson)
}
