# --- Hook scripts. A backup job fails without its hook (run_hook_script in PVE::VZDump), so no run removes a file that
# a job names. Jobs change after files, so such a file waits until all steps have run.
#
# $waiting_hooks has a line "undone|absent SERVICE PATH" for each: one that is no longer described, or that is described
# as absent.

# find_undone_hooks KEPT-KEY...: sets $undone_hooks to the files that the step would remove, but that must wait.
find_undone_hooks() {
    undone_hooks='' kept_file_keys=$*
    if [ "$step" != files ] || [ "$phase" != want ]; then return 0; fi
    for_each_line add_undone_hook "$(list_gone_paths "$@")"
}

# add_undone_hook 'SERVICE PATH': adds the path to $undone_hooks if it is one of them.
add_undone_hook() {
    if is_there "$state_dir/first${1#* }" || is_path_excepted "${1#* }"; then return 0; fi
    if postpone_hook undone "${1%% *}" "${1#* }"; then undone_hooks="$undone_hooks ${1#* }"; fi
}

# postpone_hook undone|absent SERVICE PATH: returns whether a job names the file, which then waits. A rollback changes
# no job, so it reports the file at once.
postpone_hook() {
    if [ "$phase" != want ] || [ ! -f "$3" ] || [ ! -x "$3" ]; then return 1; fi
    hook_jobs=$(list_jobs_with_hook "$3") || hook_jobs=unknown
    if [ -z "$hook_jobs" ]; then return 1; fi
    if [ "$call" = rollback ]; then
        report_used_hook "$3" "$hook_jobs"
    else
        waiting_hooks=${waiting_hooks:-}$*$line_break
    fi
}

# list_jobs_with_hook PATH: prints "job/ID own|inherited" for each backup job of this node that needs the file, also
# through a link. Fails if the jobs cannot be read.
list_jobs_with_hook() {
    hooks_of_jobs=$(query_file /etc/pve/jobs.cfg && list_cron_jobs) || return 1
    real_hook_path=$(readlink -f "${1%/*}/")/${1##*/}
    printf '%s\n' "$hooks_of_jobs" | default=$(print_default_hook) awk -v node="$node" "$awk_sections"'
        SectionType == "vzdump" { is_job[SectionId]; option[SectionId, Key] = Value }
        END {
            for (id in is_job) {
                if (option[id, "node"] != "" && option[id, "node"] != node) continue
                if (option[id, "script"] != "") print "job/" id, "own", option[id, "script"]
                else if (ENVIRON["default"] != "") print "job/" id, "inherited", ENVIRON["default"]
            }
        }' | sort | while read -r hook_job hook_origin hook_path; do
        if [ "$hook_path" = "$1" ] || [ "$(readlink -f "$hook_path")" = "$real_hook_path" ]; then
            printf '%s\n' "$hook_job $hook_origin"
        fi
    done
}

# print_default_hook: prints the hook of the jobs that have none of their own (new in PVE::VZDump).
print_default_hook() {
    query_file /etc/vzdump.conf | sed -n 's/^script:[[:space:]]*\(.*[^[:space:]]\).*/\1/p' | tail -n 1
}

# finish_waiting_hooks: removes the files that no job names any longer, and reports the others.
finish_waiting_hooks() {
    set -- "${waiting_hooks:-}"
    waiting_hooks=''
    if [ -z "$1" ] || ! step files 'files and former hook scripts'; then return 0; fi
    for_each_line finish_waiting_hook "${1%"$line_break"}"
    reload_after_files
}

# finish_waiting_hook 'undone|absent SERVICE PATH': does that for one file.
finish_waiting_hook() {
    # shellcheck disable=SC2086 # split into words on purpose
    set -- $1
    hook_jobs=$(list_jobs_with_hook "$3") || return 0 # the failed query is reported
    if [ "$call" = check ]; then hook_jobs=$(printf '%s\n' "$hook_jobs" | select_unchanged_hook_jobs "$3"); fi
    if [ -n "$hook_jobs" ]; then
        report_used_hook "$3" "$hook_jobs"
    elif is_following_plan && ! printf '%s\n' "${approved_plan:-}" | grep -q -x -F -e "change files file $3"; then
        report_waiting_removal "$3" 'remove: no longer described' --fault "undo.path|path=$3" "$3 is no longer described, but has not been restored"
    elif [ "$1" = absent ]; then
        on_change "${2#-}"
        remove_unwanted_file "$3"
    else
        other_file_keys="$kept_file_keys $(list_unrelated_file_keys "$3")" || stop_for_records
        # shellcheck disable=SC2086 # split into words on purpose
        undo_paths $other_file_keys
        # shellcheck disable=SC2086 # split into words on purpose
        undo_other_commands $other_file_keys
    fi
}

# select_unchanged_hook_jobs PATH <JOBS: prints the lines of list_jobs_with_hook that will still hold after the apply.
select_unchanged_hook_jobs() {
    while read -r hook_job hook_origin; do
        case ${described_job_options:-}$line_break in
            *"$line_break$hook_job script:=$1$line_break"*) ;;
            *"$line_break$hook_job script:="*) continue ;;
            *"$line_break$hook_job node=$node$line_break"*) will_keep_hook "$1" || continue ;;
            *"$line_break$hook_job node="*) continue ;;
            *"$line_break$hook_job "*) will_keep_hook "$1" || continue ;;
            *) if is_deleted_job "$hook_job" || ! will_keep_hook "$1"; then continue; fi ;;
        esac
        if [ -n "$hook_job" ]; then printf '%s\n' "$hook_job $hook_origin"; fi
    done
}

# will_keep_hook PATH: returns whether $hook_job, which has no described hook, will still use this one.
will_keep_hook() {
    case ${described_job_options:-}$line_break in
        *"$line_break$hook_job unset:script$line_break"*) [ "$(print_default_hook)" = "$1" ] || return 1 ;;
        *) if [ "$hook_origin" = own ]; then return 0; fi ;;
    esac
    ! will_provide change /etc/vzdump.conf && ! will_provide original /etc/vzdump.conf
}

# is_deleted_job job/ID: returns whether a script has applied this undescribed job, so that a complete plan removes it.
is_deleted_job() {
    [ -z "$only$from" ] && read_described_lines object | grep -q -x -F -e "$1"
}

# list_unrelated_file_keys PATH: prints the recorded paths other than this one and its directories.
list_unrelated_file_keys() {
    recorded_file_keys=$(list_gone_paths | sed 's/^[^ ]* //' && list_gone_entries | sed 's/[ |].*//') || return 1
    printf '%s\n' "$recorded_file_keys" | path=$1/ awk 'index(ENVIRON["path"], $0 "/") != 1'
}

# report_used_hook PATH JOBS: reports the file that stays.
report_used_hook() {
    actual=$(printf '%s\n' "$2" | sed 's/ own$//; s| inherited$| (/etc/vzdump.conf)|' | paste -s -d ' ' -)
    leave_to_people --fault "hook.used|path=$1" "$1 is not removed, because a backup job still names it as its hook" "$1" 'unset the job'\''s hook, or describe the file again' 'Write unset = ["script"] in the [[backup]] of the job, or give it another script. If the job inherits the hook, delete it in /etc/vzdump.conf. To keep the hook, describe the file again.' false
}

