name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    uses: ./.github/workflows/checks.yml
    with:
      all: ${{ github.event_name == 'workflow_dispatch' }}

  # .ci/run needs Linux. These jobs run no lints, so they also try the newest Rust.
  other-platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    env:
      CARGO_INCREMENTAL: 0
      CARGO_PROFILE_DEV_DEBUG_ASSERTIONS: true
      RUSTUP_TOOLCHAIN: stable
    steps:
      # .gitattributes turns off the conversion of line endings, which would change fingerprints and snapshots.
      - uses: actions/checkout@v7
      - run: rustup toolchain install stable --profile minimal --no-self-update
      - run: cargo test --locked --no-fail-fast -- --include-ignored
