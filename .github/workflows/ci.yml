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
