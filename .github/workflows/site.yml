# Builds the web site for the Pages and Release workflows. A fork may have its own course, so the browser tests, which
# need the built-in one, run in the Checks workflow instead.
name: Site

on:
  workflow_call:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - name: Check the course and build
        run: |
          rustup toolchain install stable --target wasm32-unknown-unknown --no-self-update
          cargo install --locked mdbook@0.5.2
          cargo run --locked --release -- check lessons
          web/build
      - name: Package
        run: |
          mv web/dist swarmlab-web
          zip -r swarmlab-web.zip swarmlab-web
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: swarmlab-web.zip
