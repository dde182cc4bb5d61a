# Copy to .github/workflows/swarmlab.yml. Replace OWNER/swarmlab with swarmlab's repository, and REF with a tag or a commit.
# If that is a release, the action downloads its binary. Otherwise, it builds swarmlab once and caches it.
# The folder deploy/ holds the stack file and its scenarios, as in examples/deploy. Without scenarios, delete the second job.
name: swarmlab
on: [push, pull_request]
permissions:
  contents: read

jobs:
  drill:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - id: drill
        uses: OWNER/swarmlab@REF
        with:
          files: deploy/stack.yml
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: drill
          path: ${{ steps.drill.outputs.results }}

  sweep:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - id: sweep
        uses: OWNER/swarmlab@REF
        with:
          scenarios: deploy
          seeds: 1..2000
          args: --shrink
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: ${{ steps.sweep.outputs.results }}
