# Runs parts of .ci/run as parallel jobs, for ci.yml and weekly.yml.
name: Checks

on:
  workflow_call:
    inputs:
      parts:
        description: A JSON list of parts of .ci/run, one for each job
        type: string
        required: true
      timeout-minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    container:
      image: python:3.15-bookworm
      # The tests create mount and network namespaces, and boot nodes in systemd-nspawn. Overlay mounts need volumes.
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v4
        with:
          # The compatibility tests build with earlier releases from the history.
          fetch-depth: 0
      - if: matrix.part == 'weekly'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the checks
        env:
          PART: ${{ matrix.part }}
        # The checkout belongs to another user. Cloning it needs the second entry.
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
          .ci/run "$PART"
