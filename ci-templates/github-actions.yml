# Copy to .github/workflows/swarmlab.yml. Replace OWNER/swarmlab with swarmlab's repository, and v0.6.0 with a tag or a commit.
# The action downloads the binary of that release. Without one, it builds swarmlab once and caches it.
name: swarmlab
on: [push, pull_request]
permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - id: sweep
        uses: OWNER/swarmlab@v0.6.0
        with:
          scenarios: scenarios
          seeds: 1..2000
          args: --strict --shrink
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: ${{ steps.sweep.outputs.results }}
