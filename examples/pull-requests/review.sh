#!/bin/sh
# Usage: sh ci/review.sh TARGET DESCRIPTION...
# Checks a pull request against the revision TARGET, and writes its effects to review.md and to the job's log.
# It fails unless all of dist/ is what the pinned pvegen builds from these descriptions. It contacts no node.
# On the main branch, TARGET is that branch itself: a merge of two current builds can still be stale.
#
#   PVEGEN    the path or URL of pvegen's wheel, with its dependencies in the same folder; or git+URL@COMMIT
#   FORGE     gitea (also for Forgejo), github or gitlab
#   SNIPPETS  the folder for --snippets, if you use one
#   TARGETS   the folder for --targets, if you use one
set -eu

install_pvegen() {
    case $PVEGEN in
        */*.whl) set -- --no-index --find-links "${PVEGEN%/*}/" ;;
        git+*@*) set -- ;;
        *)
            echo 'PVEGEN must be the path or URL of a wheel, or git+URL@COMMIT.' >&2
            return 1
            ;;
    esac
    python3 -I -m venv "$work/venv"
    "$work/venv/bin/pip" install --quiet --disable-pip-version-check "$@" "$PVEGEN"
    PATH=$work/venv/bin:$PATH
    pvegen --version
}

run_with_folders() {
    pvegen "$@" ${SNIPPETS:+--snippets "$SNIPPETS"} ${TARGETS:+--targets "$TARGETS"}
}

# Fails if the pull request changes a build that "pvegen build --check" does not see: one outside dist/, or in one of
# its temporary folders.
reject_other_builds() {
    files=$(
        git diff --name-only --diff-filter=d "$base" -- ':(top,attr:linguist-generated gitlab-generated)' \
            ':(top,glob)**/parts/VERSION' ':(top,glob)**/parts/node-*.sh' ':!dist' &&
            git diff --name-only --diff-filter=d "$base" -- 'dist/.pvegen-*'
    )
    [ -z "$files" ] && return
    printf '%s\n' 'These built files are not in the folder of a cluster in dist/, and were not checked:' "$files" >&2
    return 1
}

# Prints the commit that the reviewer sees. GitHub, and GitLab for merged results, check out a temporary merge instead.
print_reviewed_commit() {
    case $FORGE,${GITHUB_EVENT_NAME:-} in
        github,push) git rev-parse HEAD ;;
        github,*) git rev-parse -q --verify 'HEAD^2' || git rev-parse HEAD ;;
        gitlab,*) git rev-parse "${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-HEAD}" ;;
        *) git rev-parse HEAD ;;
    esac
}

# Prints the changed files that a forge may not show, with the reason. The build's own collapsed files need no review.
list_hidden_files() {
    {
        git diff --numstat --no-renames "$base" HEAD -- ':/' ':!dist'
        git diff --numstat --no-renames "$base" HEAD -- 'dist/*/parts/node-*'
    } >"$work/changed"
    awk -F '\t' '$1 == "-" { print $3 ": binary, or marked so in .gitattributes" }' "$work/changed"
    cut -f 3 "$work/changed" |
        git -C "./$(git rev-parse --show-cdup)" check-attr --stdin linguist-generated gitlab-generated linguist-vendored |
        sed -n -E 's/: [a-z-]+: (set|true)$/: collapsed by .gitattributes/p'
    # Gitea shows nothing of such a file.
    git diff --no-renames --no-prefix --output-indicator-new='>' "$base" HEAD -- ':/' ':!dist/*/manifest.toml' | awk '
        /^[+][+][+] / { file = substr($0, 5) }
        length($0) > 5000 && file != "/dev/null" { print file ": has a line of more than 5,000 characters" }'
}

# The indentation makes a code block, which no file name can end.
describe_hidden_files() {
    hidden=$(list_hidden_files | sort -u | sed 's/^/    /')
    [ -z "$hidden" ] || printf '%s\n\n' '**The forge may hide or collapse these files. Read them in a clone:**' "$hidden"
}

# Also runs after a failure, so that no comment on an earlier commit stays in place.
write_review() {
    status=$?
    {
        printf 'Review of commit %s\n\n' "$(print_reviewed_commit)"
        if [ "$status" -ne 0 ]; then
            printf '%s\n\n' "**The check has failed. Do not approve this commit.** The job's log has the reason."
        fi
        cat "$work/effects"
    } >review.md
    cat review.md
    [ "$FORGE" != github ] || cat review.md >>"$GITHUB_STEP_SUMMARY"
    [ -z "$resume" ] || echo "::$resume::"
    rm -rf "$work"
}

target=$1
shift
resume=''
work=$(mktemp -d)
: >"$work/effects"
rm -f review.md
trap write_review EXIT

install_pvegen
if [ "$FORGE" = github ]; then
    # This shows the errors beside the changed lines. The commands below fail on them.
    pvegen check --format github ${TARGETS:+--targets "$TARGETS"} "$@" || true
fi
if [ "$FORGE" != gitlab ]; then
    # The runner would take a line such as "::error::" in a description for a command.
    resume=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
    echo "::stop-commands::$resume"
fi

base=$(git merge-base "$target" HEAD)
base=$(git rev-parse --short "$base")
describe_hidden_files >>"$work/effects"
run_with_folders diff --since "$base" --format markdown "$@" >>"$work/effects"
run_with_folders build --check --no-others "$@"
reject_other_builds
