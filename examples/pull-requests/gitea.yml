# For Gitea and Forgejo: .gitea/workflows/cluster.yml. It uses no action, because those come from the internet.
name: cluster
on:
  pull_request:
  push:
    branches: [main]
# Since Gitea 1.26, the default token may be read-only.
permissions:
  contents: read
  issues: write
  pull-requests: write
env:
  PVEGEN: https://files.example.org/wheels/pvegen-VERSION-py3-none-any.whl
  FORGE: gitea
jobs:
  review:
    # The label of a runner whose jobs have git, and Python 3.15 or later with venv.
    runs-on: ubuntu-latest
    steps:
      - name: Check out
        env:
          TOKEN: ${{ github.token }}
          TARGET: ${{ github.event.pull_request.base.ref || github.ref_name }}
        run: |
          git init -q .
          git -c credential.helper="!f() { echo username=job; echo password=\$TOKEN; }; f" \
            fetch -q "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" "$GITHUB_REF" "refs/heads/$TARGET:refs/remotes/target"
          git checkout -q --detach "$GITHUB_SHA"
      - name: Review
        run: sh ci/review.sh refs/remotes/target cluster.toml
      - name: Comment
        # The token of a fork's pull request cannot write.
        if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
        run: python3 -I ci/comment.py
