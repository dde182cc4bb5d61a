# Copy to .gitlab-ci.yml, and set the CI/CD variable SWARMLAB_GIT to the URL of swarmlab's repository.
# The first pipeline builds swarmlab, and later ones take it from the cache.
swarmlab:
  image: rust:1-bookworm
  variables:
    # Replace REF with a tag or a commit. With a branch, the cache would keep its first version.
    SWARMLAB_VERSION: REF
    STACK: deploy/stack.yml
    # A scenario stands beside the stack file that it deploys. Without scenarios, delete the last command.
    SCENARIOS: deploy
    SEEDS: "1..2000"
  cache:
    key: swarmlab-$SWARMLAB_VERSION
    paths: [.swarmlab]
    # A failed sweep must not discard the build.
    when: always
  script:
    - root=.swarmlab/$SWARMLAB_VERSION
    - test -x "$root/bin/swarmlab" || cargo install --locked --root "$root" --git "$SWARMLAB_GIT" --rev "$SWARMLAB_VERSION" swarmlab
    - >-
      "$root/bin/swarmlab" drill "$STACK"
      --junit results/drill.xml --report results/drill.html --patch results/fixes.patch
    - >-
      "$root/bin/swarmlab" sweep "$SCENARIOS" --seeds "$SEEDS" --shrink --out results/failures
      --json results/sweep.json --junit results/junit.xml --report results/report.html
  artifacts:
    when: always
    paths: [results]
    reports:
      junit: results/*.xml
