name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      parts: '["quick", "lint", "core", "ci"]'
      timeout-minutes: 60

  # Unlike .ci/run, this installs the newest packages, as a new user does.
  python:
    name: quick tests with the newest packages
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-python@v5
        with:
          python-version-file: pyproject.toml
      - run: python -m venv .venv && .venv/bin/pip install -q '.[test]' && .venv/bin/pytest
