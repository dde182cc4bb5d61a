name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          # The container's glibc is older than the runner's, so the binary also runs on older distributions.
          - { os: ubuntu-24.04, container: "rust:1-bookworm", target: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, container: "rust:1-bookworm", target: aarch64-unknown-linux-gnu }
          - { os: macos-latest, target: aarch64-apple-darwin }
          - { os: macos-15-intel, target: x86_64-apple-darwin }
          - { os: windows-latest, target: x86_64-pc-windows-msvc, suffix: .exe }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 180
    env:
      PACKAGE: swarmlab-${{ matrix.target }}
      PROGRAM: target/${{ matrix.target }}/dist/swarmlab${{ matrix.suffix }}
    steps:
      - uses: actions/checkout@v7
      - run: .ci/install-rust
      - name: Build
        run: .ci/dist
      - name: Check that this platform produces the pinned fingerprints
        run: |
          model=$(sed -n 's/^pub const MODEL: &str = "\(.*\)";/\1/p' src/session/recording.rs)
          while read -r scenario fingerprint; do
            test "$("$PROGRAM" run "$scenario" | tail -n 1)" = "fingerprint $fingerprint"
          done < "tests/fingerprints/$model.txt"
      - name: Package
        run: |
          mkdir "$PACKAGE" dist
          cp -r "$PROGRAM" README.md CHANGELOG.md LICENSE-APACHE LICENSE-MIT docs images "$PACKAGE"
          "$PROGRAM" man > "$PACKAGE/swarmlab.1"
          if [ "$RUNNER_OS" = Windows ]; then
            7z a "dist/$PACKAGE.zip" "$PACKAGE"
          else
            tar -czf "dist/$PACKAGE.tar.gz" "$PACKAGE"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: dist/

  checks:
    uses: ./.github/workflows/checks.yml
    with:
      all: true

  site:
    uses: ./.github/workflows/site.yml

  publish:
    # A failed platform does not hold back the others. .ci/release-notes says which archives are required.
    if: ${{ !cancelled() && github.ref_type == 'tag' && needs.checks.result == 'success' && needs.site.result == 'success' }}
    needs: [build, checks, site]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          path: dist
          merge-multiple: true
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          notes=$(.ci/release-notes dist)
          cd dist
          sha256sum swarmlab-* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --notes "$notes" --generate-notes swarmlab-* SHA256SUMS
