# Runs .ci/run for the Test and Release workflows.
name: Checks

on:
  workflow_call:
    inputs:
      all:
        description: Add the checks of a release
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        # Together, the groups are `.ci/run --all`.
        group: ${{ fromJSON(inputs.all && '["lints", "model", "site", "toolchains", "release"]' || '[""]') }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.all && 240 || 90 }}
    env:
      CHROMIUM: google-chrome
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/install-rust
      - run: .ci/run ${{ matrix.group }}
