name: swarmlab
description: Rehearses failures and updates of a Docker Swarm stack file, or runs failure scenarios with many seeds
branding: { icon: life-buoy, color: blue }

inputs:
  files:
    description: The stack file, or one file per line to merge them
    default: ""
  stacks:
    description: One path or pattern per line. Each file is a stack of its own, and other YAML is skipped.
    default: ""
  scenarios:
    description: One scenario file or folder per line. The action then runs `swarmlab sweep` instead of a drill.
    default: ""
  seeds:
    description: The seeds of the sweep
    default: 1..100
  args:
    description: Further flags of the drill or the sweep, separated by spaces, such as `--max-outage 30s` or `--strict`
    default: ""
  working-directory:
    description: The folder in which swarmlab runs
    default: .
  binary:
    description: A swarmlab executable to use. By default the action downloads its own release, or else builds it.
    default: ""

outputs:
  sarif:
    description: The path of a drill's SARIF log
    value: ${{ steps.prepare.outputs.folder }}/drill.sarif
  patch:
    description: The path of a drill's patch with the verified fixes. The file is empty if there are none.
    value: ${{ steps.prepare.outputs.folder }}/drill.patch
  report:
    description: The path of the HTML report
    value: ${{ steps.prepare.outputs.folder }}/${{ steps.prepare.outputs.command }}.html
  json:
    description: The path of the JSON report
    value: ${{ steps.prepare.outputs.folder }}/${{ steps.prepare.outputs.command }}.json
  results:
    description: The folder with all reports. A sweep adds junit.xml, and its failing seeds in failures/.
    value: ${{ steps.prepare.outputs.folder }}

runs:
  using: composite
  steps:
    # The upload of the SARIF log needs a file, whichever step fails.
    - id: prepare
      shell: bash
      env:
        SWARMLAB_SCENARIOS: ${{ inputs.scenarios }}
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/swarmlab.XXXXXX")
        command=sweep
        if [ -z "$SWARMLAB_SCENARIOS" ]; then
          command=drill
          cp "$GITHUB_ACTION_PATH/.github/action/failed.sarif" "$folder/drill.sarif"
        fi
        echo "command=$command" >> "$GITHUB_OUTPUT"
        echo "folder=$folder" >> "$GITHUB_OUTPUT"
    - id: release
      if: inputs.binary == ''
      shell: bash
      env:
        SWARMLAB_REPOSITORY: ${{ github.action_repository }}
        SWARMLAB_REF: ${{ github.action_ref }}
      run: bash "$GITHUB_ACTION_PATH/.github/action/install"
    # hashFiles() cannot read outside the workspace, and a branch name does not identify a version.
    - id: source
      if: steps.release.outputs.found == 'false'
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        hash=$(find Cargo.* build build.rs src locales scenarios -type f | LC_ALL=C sort | git hash-object --stdin-paths | git hash-object --stdin)
        echo "hash=$hash" >> "$GITHUB_OUTPUT"
    - id: cache
      if: steps.release.outputs.found == 'false'
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/swarmlab-action
        key: swarmlab-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.hash }}
    - if: steps.release.outputs.found == 'false' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: cargo install --locked --path "$GITHUB_ACTION_PATH" --root "$RUNNER_TEMP/swarmlab-action"
    # Saved now, because a failed check would skip the end of the job.
    - if: steps.release.outputs.found == 'false' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/swarmlab-action
        key: ${{ steps.cache.outputs.cache-primary-key }}
    - id: drill
      if: inputs.scenarios == ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWARMLAB_FILES: ${{ inputs.files }}
        SWARMLAB_STACKS: ${{ inputs.stacks }}
        SWARMLAB_ARGS: ${{ inputs.args }}
        SWARMLAB_BINARY: ${{ inputs.binary }}
        SWARMLAB_FOLDER: ${{ steps.prepare.outputs.folder }}
      run: bash "$GITHUB_ACTION_PATH/.github/action/drill"
    - id: sweep
      if: inputs.scenarios != ''
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWARMLAB_SCENARIOS: ${{ inputs.scenarios }}
        SWARMLAB_SEEDS: ${{ inputs.seeds }}
        SWARMLAB_DRILL: ${{ inputs.files }}${{ inputs.stacks }}
        SWARMLAB_ARGS: ${{ inputs.args }}
        SWARMLAB_BINARY: ${{ inputs.binary }}
        SWARMLAB_FOLDER: ${{ steps.prepare.outputs.folder }}
      run: bash "$GITHUB_ACTION_PATH/.github/action/sweep"
