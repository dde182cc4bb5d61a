# Copy to .gitlab-ci.yml, and set the CI/CD variable SWARMLAB_GIT to the URL of swarmlab's repository.
# Add `--tag` or `--rev` to `cargo install` to pin a version.
stages: [build, sweep, merge]

default:
  image: rust:1-bookworm

variables:
  SCENARIOS: scenarios
  SEEDS: "1..2000"

build:
  stage: build
  script:
    - cargo install --locked --root .swarmlab --git "$SWARMLAB_GIT" swarmlab
  artifacts:
    paths: [.swarmlab/bin]

sweep:
  stage: sweep
  parallel: 4
  script:
    # Statuses 1 (failed) and 3 (inconclusive) are left to the merge job.
    - >-
      .swarmlab/bin/swarmlab sweep --strict "$SCENARIOS" --seeds "$SEEDS" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL"
      --json "results/shard-$CI_NODE_INDEX.json" --shrink --out "results/failures-$CI_NODE_INDEX" || [[ $? == [13] ]]
  artifacts:
    paths: [results]

merge:
  stage: merge
  script:
    - >-
      .swarmlab/bin/swarmlab merge --strict results/shard-*.json
      --json results/sweep.json --junit results/junit.xml --report results/report.html
  artifacts:
    when: always
    paths: [results]
    reports:
      junit: results/junit.xml
