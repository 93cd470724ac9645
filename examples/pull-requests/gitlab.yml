# For GitLab: .gitlab-ci.yml
cluster:
  # An image with git, and Python 3.15 or later with venv.
  image: registry.example.org/python:3.15
  variables:
    PVEGEN: https://files.example.org/wheels/pvegen-VERSION-py3-none-any.whl
    FORGE: gitlab
    GIT_DEPTH: "0"
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    - |
      # Only a pipeline for merged results has the first variable, and one for the main branch has neither.
      target=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-HEAD}}
      status=0
      sh ci/review.sh "$target" cluster.toml || status=$?
      # The job token cannot comment. COMMENT_TOKEN is optional, and a fork's pipeline does not get it.
      if [ -n "${COMMENT_TOKEN:-}" ] && [ -n "${CI_MERGE_REQUEST_IID:-}" ]; then
        TOKEN=$COMMENT_TOKEN NUMBER=$CI_MERGE_REQUEST_IID python3 -I ci/comment.py
      fi
      exit "$status"
  artifacts:
    when: always
    expose_as: changes
    paths: [review.md]
