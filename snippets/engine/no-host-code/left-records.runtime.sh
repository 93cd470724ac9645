# --- This script has no code to undo or guard host tables, so it only reports what earlier scripts have left
#
# The lists in $state_dir: "paths" has lines "STEP SERVICE SHA-256 PATH", "entries" has "STEP KEY DATA", and "units" has
# "UNIT ENABLED ACTIVE STEP VERB". $record_owners lists the steps that have paths, entries or pending reloads.
{!# A host table configures the node itself, such as its files or accounts. The guard tests that such a step has broken
    nothing, and keeps journal/ while the step runs. note_access marks the next result as access that remains. #!}

# report_left_records: reports what the current step has recorded. Packages stay installed in any case.
report_left_records() {
    if [ "$phase" != want ] || [ "$step" = install ]; then return 0; fi
    for_each_line note_access "$(list_left_access)"
    # A step without names has left only a reload.
    left_record_names="$(list_left_records | awk -v step="$step" '
        NR <= 5 { names = names ", " $0 }
        END { print NR ? substr(names, 3) (NR > 5 ? ", ..." : "") : step }')"
    leave_access {{ fault("no_host_code.left", not_in_id="found", step=v("$step"), found=v("$left_record_names")) }} \
        {{ m("no_host_code.left_do") }}
}

# list_left_records: prints the paths and the names that the current step has recorded. An entry's data may be secret.
list_left_records() {
    awk -v step="$step" '
        $1 != step { next }
        { name = is_entry ? $2 : substr($0, index($0, " /") + 1) }
        is_entry { sub(/(:options|[|].*)$/, "", name) }
        step == "accounts" { sub("/.*", "", name) }
        !seen[name]++ { print name }
    ' "$(existing "$state_dir/paths")" is_entry=1 "$(existing "$state_dir/entries")"
}

# list_left_access: prints the recorded accounts that still exist, or the recorded keys, as remaining access.
list_left_access() {
    list_left_records | while read -r left_name; do
        case $step:$left_name in
            *:/*) ;;
            accounts:*) if getent passwd "$left_name" >/dev/null; then printf 'account/%s\n' "$left_name"; fi ;;
            bundle:*) printf 'bundle-signer/%s\n' "$left_name" ;;
            root-keys:*) printf 'root-key/%s\n' "$left_name" ;;
        esac
    done
}

# need_no_journal: requires that no host step was killed, because only the guard can check it for damage.
need_no_journal() {
    if [ ! -f "$state_dir/journal/verdicts" ]; then return 0; fi
    read -r killed_step <"$state_dir/journal/step"
    need_failed {{ fault("no_host_code.journal", step=v("$killed_step")) }} {{ m("no_host_code.left_do") }}
}

# need_rollback_without_host_code: refuses a rollback that would have to undo or guard a host step.
need_rollback_without_host_code() {
    # The list of units keeps the lines of an undone step, so it counts only for a step that has no undo.
    for owner in $record_owners $(awk '$4 ~ /^site-/ { print $4 }' "$(existing "$state_dir/units")"); do
        if ! is_host_step "$owner" || [ "${only:-$owner}" != "$owner" ]; then continue; fi
        need_failed {{ fault("no_host_code.rollback", step=v("$owner")) }} {{ m("no_host_code.rollback_do") }}
        break
    done
    need_no_journal
    if [ "$bad" = 0 ]; then return 0; fi
    subtest_end
    refuse {{ m("need.failed", count=v("$bad")) }}
}
