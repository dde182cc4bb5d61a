# Copy to .github/workflows/swarmlab.yml, and set the repository variable SWARMLAB_GIT to the URL of swarmlab's
# repository. Add `--tag` or `--rev` to `cargo install` to pin a version.
name: swarmlab
on: [push, pull_request]
permissions:
  contents: read

env:
  SCENARIOS: scenarios
  SEEDS: 1..2000

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - run: cargo install --locked --root .swarmlab --git "$SWARMLAB_GIT" swarmlab
        env:
          SWARMLAB_GIT: ${{ vars.SWARMLAB_GIT }}
      - uses: actions/upload-artifact@v7
        with:
          name: swarmlab
          path: .swarmlab/bin/swarmlab
          include-hidden-files: true

  sweep:
    needs: build
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: swarmlab
          path: .swarmlab
      # Statuses 1 (failed) and 3 (inconclusive), and the annotations, are left to the merge job.
      - run: |
          chmod +x .swarmlab/swarmlab
          GITHUB_ACTIONS=false .swarmlab/swarmlab sweep --strict "$SCENARIOS" --seeds "$SEEDS" --shard "$SHARD/$SHARDS" \
            --json "results/shard-$SHARD.json" --shrink --out "results/failures-$SHARD" || [[ $? == [13] ]]
        env:
          SHARD: ${{ matrix.shard }}
          SHARDS: ${{ strategy.job-total }}
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: results

  merge:
    needs: sweep
    # A skipped job would count as passed. If a shard is missing, this one fails.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          path: .swarmlab
          merge-multiple: true
      - run: |
          chmod +x .swarmlab/swarmlab
          mkdir -p results
          .swarmlab/swarmlab merge --strict .swarmlab/shard-*.json \
            --json results/sweep.json --junit results/junit.xml --report results/report.html
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: results
