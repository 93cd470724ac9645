name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:12
      # The tests create mount and network namespaces, and boot nodes in systemd-nspawn. Overlay mounts need volumes.
      options: --privileged --init --volume /tmp
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3 python3-venv
      - uses: actions/checkout@v4
        with:
          # The compatibility tests build with earlier releases from the history.
          fetch-depth: 0
      - name: Run the checks
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE" && .ci/run
