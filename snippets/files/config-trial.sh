# ---------------------------------------------------------------------------
# Lets a program test its whole configuration with the described files in the preview, before any of them is installed.
# A candidate is a path with its future content. with_preview runs a test that sees the candidates in place of the real
# files, and exits with $no_preview if it cannot set that up.
# CHAPTER config-trial {{ digest }}

# list_step_candidates PREFIX PATH FUNCTION...: prints the candidates for the files whose paths start with PREFIX, as
# they will be after this step: each recorded file is undone, and then each PATH has what its FUNCTION prints.
# With an empty FUNCTION, PATH is removed.
list_step_candidates() {
    list_recorded_files "$1" | while read -r undone_file; do print_restored_candidate "$undone_file"; done
    shift
    while [ "$#" -gt 0 ]; do
        print_candidate "$1" ${2:+"$2"}
        shift 2
    done
}

{!# The list "paths" has the lines "STEP SERVICE SHA-256 PATH". #!}
# list_recorded_files PREFIX: prints the files with this prefix that the step has written, and nobody has edited.
list_recorded_files() {
    sed -n "s|^$step [^ ]* [^ ]* \\($1\\)|\\1|p" "$(existing "$state_dir/paths")" | while read -r recorded_file; do
        if [ -f "$recorded_file" ] && is_ours "$recorded_file"; then printf '%s\n' "$recorded_file"; fi
    done
}

# need_accepted_candidates PROGRAM TEST CANDIDATES PATH FUNCTION...: requires that the program accepts the candidates
# and reads each PATH, and returns whether it accepts them. The function TEST consults it, and prints its errors.
need_accepted_candidates() {
    trial_program=$1 trial_test=$2 trial_candidates=$3
    trial_errors=$(with_preview "$trial_candidates" "$trial_test")
    case $? in
        0) ;;
        "$no_preview")
            need_failed {{ fault("files.untested", program=v("$trial_program")) }} {{ m("files.untested_do") }}
            return 1
            ;;
        *)
            need_failed {{ fault("files.rejected", program=v("$trial_program")) }} {{ m("files.rejected_do") }} '' "$trial_errors"
            return 1
            ;;
    esac
    shift 3
    while [ "$#" -gt 0 ]; do
        case $1 in */sshd_config.d/* | */sudoers.d/*) if [ -n "${2:-}" ]; then need_included "$1"; fi ;; esac
        shift 2
    done
}

# need_included PATH: requires that the program reads the file, which is so if it rejects an error in it.
need_included() {
    if with_preview "$trial_candidates$line_break$(print_candidate "$1" echo 'pvegen ! error')" "$trial_test" >/dev/null; then
        need_failed {{ fault("files.not_read", program=v("$trial_program"), path=v("$1")) }} {{ m("files.not_read_do", program=v("$trial_program")) }}
    fi
}
