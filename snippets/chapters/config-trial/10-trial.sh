# ---------------------------------------------------------------------------
# Lets a program test a copy of its whole configuration with the described files, before any of them is installed.
# CHAPTER config-trial {{ digest }}

# need_valid_copy PROGRAM TEST RULE PREFIX PATH FUNCTION...: requires that the program accepts and reads the files, and
# returns whether it accepts them. The function TEST runs it on the copy, which the caller must remove. See
# make_trial_copy for the other arguments.
need_valid_copy() {
    trial_program=$1 trial_test=$2
    shift 2
    if ! make_trial_copy "$@"; then
        need_failed {{ fault("file.failed", path="/run") }} {{ m("file.failed_do") }}
        return 1
    elif ! trial_errors=$("$trial_test"); then
        need_failed {{ fault("files.rejected", program=v("$trial_program")) }} {{ m("files.rejected_do") }} '' \
            "$(printf '%s\n' "$trial_errors" | sed "s|$trial_root||g")"
        return 1
    fi
    while shift 2 && [ "$#" -gt 0 ]; do
        case $1 in */sshd_config.d/* | */sudoers.d/*) need_included "$1" ;; esac
    done
    return 0
}

# need_included PATH: requires that the program reads the file, which is so if it rejects an error in it.
need_included() {
    if with_broken_trial_file "$1" "$trial_test" >/dev/null; then
        need_failed {{ fault("files.not_read", program=v("$trial_program"), path=v("$1")) }} {{ m("files.not_read_do", program=v("$trial_program")) }}
    fi
}

# list_recorded_files PREFIX: prints the files with this prefix that the step has written, and nobody has edited.
list_recorded_files() {
    sed -n "s|^$step [^ ]* [^ ]* \\($1\\)|\\1|p" "$(existing "$state_dir/paths")" | while read -r recorded_file; do
        if [ -f "$recorded_file" ] && is_ours "$recorded_file"; then printf '%s\n' "$recorded_file"; fi
    done
}
