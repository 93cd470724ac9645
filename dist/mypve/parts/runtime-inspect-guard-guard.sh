# --- The guard of the conditions: it judges them before a host step's first change, before a command can load the
# step's files, and at the end of the step. $guarded_step is the step whose journal is open

# begin_guard: records what works, before the current step changes anything.
begin_guard() {
    if [ -n "${guarded_step:-}${is_reverting:-}" ] || ! is_changing || ! is_host_step "$step"; then return 0; fi
    judge_conditions
    open_journal "$verdicts"
    begin_foreign_code
    guarded_step=$step
}

# guard_path PATH: lets the guard put back a file, or the attributes of a directory, that the step is about to change.
guard_path() {
    begin_guard
    if [ -z "${guarded_step:-}" ]; then return 0; fi
    add_to_journal "$1"
    has_unjudged_files=yes
}

# guard_site_code: starts the guard for a site's step or a file's command, which can write files without the runtime's
# knowledge.
guard_site_code() {
    begin_guard
    if [ -n "${guarded_step:-}" ]; then add_trees_to_journal "$(list_restorable_inputs)"; fi
}

# list_restorable_inputs: prints the inputs of all conditions that are root's configuration files, and the files whose
# effect only a real login shows.
list_restorable_inputs() {
    printf '%s\n' /etc/pam.d /etc/security /etc/hosts.allow /etc/hosts.deny
    list_condition_inputs | grep -e '^/etc/' -e '^/usr/local/' -e '^/root/' | grep -v -E -e '^/etc/pve(/|$)'
}

# list_condition_inputs: prints the inputs of all conditions.
list_condition_inputs() {
    for condition in $condition_names; do "list_${condition}_inputs"; done 2>/dev/null | sort -u
}

# guard_before_command: tests the files that the step has written so far, because the next command may load them.
guard_before_command() {
    case ${has_unjudged_files:-}:${guarded_step:-} in yes:?* | *:site-*) guard_conditions ;; esac
}

# end_guard: tests the conditions at the end of a step, however it ends.
end_guard() {
    if [ -z "${guarded_step:-}" ]; then return 0; fi
    guard_conditions
    guarded_step=''
    close_journal
}

# guard_killed_step: tests the conditions for a step that an earlier run did not finish.
guard_killed_step() {
    if [ ! -f "$state_dir/journal/verdicts" ]; then return 0; fi
    read -r guarded_step <"$state_dir/journal/step"
    verdicts=$(cat "$state_dir/journal/verdicts") judged_inputs=''
    end_guard
}

# guard_conditions: ends the run, and puts the step's files back, if a subject has stopped working.
guard_conditions() {
    if [ -z "${guarded_step:-}" ]; then return 0; fi
    has_unjudged_files='' earlier_verdicts=$verdicts
    judge_conditions
    if [ "$verdicts" = "$earlier_verdicts" ]; then return 0; fi
    set -- "$(list_lost_subjects "$earlier_verdicts" "$verdicts")" "$earlier_verdicts"
    if [ -n "$1" ]; then revert_guarded_step "$@"; fi
}

# revert_guarded_step LOST-SUBJECTS EARLIER-VERDICTS: puts the step's files back, reports the result, and exits.
revert_guarded_step() {
    trap '' HUP INT TERM
    step=$guarded_step guarded_step='' is_reverting=yes phase=want on_change=''
    if [ -z "$subtest" ]; then subtest "$step"; fi
    with_commands_allowed revert_journal "$(printf '%s\n' "$1" | cut -d '|' -f 1 | uniq)"
    judge_conditions
    lost_subjects=$(list_lost_subjects "$2" "$verdicts")
    if [ -z "$lost_subjects" ]; then
        failed --fault 'condition.reverted' 'this step broke something that worked, so its files were put back' found "$(print_without_names "$1")" help 'The node works as before. Correct the description, or the node'\''s configuration that this change depends on, and run the script again.'
    else
        failed --fault 'condition.lost' 'this step broke something that worked, and putting its files back has not repaired it' found "$(print_without_names "$lost_subjects")" \
            help "$(print_repairs "$lost_subjects" && print_package_repair)"
    fi
    close_journal
    subtest_end
    lost_subjects=$(print_without_names "${lost_subjects:-$1}" | head -n 1)
    abort_run 1 "STOPPED in step $step: $lost_subjects"
}

# print_package_repair: names the packages that the step has installed or removed, if there are any.
print_package_repair() {
    if [ "$step" != install ] || [ -z "${changing_packages:-}" ]; then return 0; fi
    # shellcheck disable=SC2086 # split into words
    set -- $changing_packages
    say "Packages are not put back. This step has installed or removed: $*. Reverse that with apt-get, and correct [packages]."
}

# list_journal_files: prints each file that the step may have changed, created or removed, before its directory.
list_journal_files() {
    {
        cat "$state_dir/journal/files"
        list_files_below <"$state_dir/journal/trees"
        sed "s|^|$state_dir/journal/saved|" "$state_dir/journal/trees" | list_files_below |
            sed "s|^$state_dir/journal/saved||"
    } | sort -r -u
}

# list_files_below <PATHS: prints the files and links at and below these paths.
list_files_below() {
    while read -r tree; do find "$tree" -xdev '(' -type f -o -type l ')' ! -name "*$line_break*" 2>/dev/null; done
}

# is_in_journal_tree PATH: returns whether the file is at or below one of the journal's trees.
is_in_journal_tree() {
    while read -r tree; do
        case $1 in "$tree" | "$tree"/*) return 0 ;; esac
    done <"$state_dir/journal/trees"
    return 1
}

# is_as_in_journal PATH: returns whether the file has its saved content and attributes, or is absent as it was.
is_as_in_journal() {
    set -- "$1" "$state_dir/journal/saved$1"
    [ "$(sum_of "$1" && stat -c '%f %u %g' "$1")" = "$(sum_of "$2" && stat -c '%f %u %g' "$2")" ]
} 2>/dev/null

