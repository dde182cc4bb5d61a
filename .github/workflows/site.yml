# Builds the web site for the Pages and Release workflows.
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
      - name: Build and test
        env:
          CHROMIUM: google-chrome
        run: |
          rustup toolchain install stable --target wasm32-unknown-unknown --no-self-update
          cargo install --locked mdbook@0.5.2
          cargo build --locked
          web/build
          SWARMLAB=$PWD/target/debug/swarmlab npm test --prefix web
      - name: Package
        run: |
          mv web/dist swarmlab-web
          zip -r swarmlab-web.zip swarmlab-web
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: swarmlab-web.zip
