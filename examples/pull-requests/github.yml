# For GitHub: .github/workflows/cluster.yml
name: cluster
# Never use pull_request_target: it would run a fork's files with write access.
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
  pull-requests: write
concurrency: cluster-${{ github.ref }}
env:
  PVEGEN: https://files.example.org/wheels/pvegen-VERSION-py3-none-any.whl
  FORGE: github
jobs:
  review:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@v5
        with:
          python-version: "3.15"
      - name: Review
        run: sh ci/review.sh "origin/${GITHUB_BASE_REF:-$GITHUB_REF_NAME}" cluster.toml
      - name: Comment
        # The token of a fork's pull request cannot write.
        if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
        run: python3 -I ci/comment.py
