- &drill
  id: swarmlab-drill
  name: swarmlab drill
  description: Rehearses failures and updates of Docker Swarm stack files. Builds swarmlab from source.
  language: rust
  # pre-commit passes all changed files at once, and they are separate stacks.
  entry: swarmlab drill --each --skip-incomplete
  files: (^|[/._-])(stacks?|compose|swarm)([/._-].*)?\.ya?ml$
  # The drill already uses every core.
  require_serial: true
  # Shows what a pass rests on, and which files were skipped.
  verbose: true
- <<: *drill
  id: swarmlab-drill-system
  description: Rehearses failures and updates of Docker Swarm stack files. Uses the swarmlab on the PATH.
  language: system
