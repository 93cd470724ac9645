# --- Removing an undescribed object

# remove_object: logs the current object, so that it can be described again, and runs the commands that remove it. Their
# exit status is unreliable, so the caller reads the configuration again and reports the result.
remove_object() {
    note {{ m("exclusive.record", thing=v("$removal_name")) }}
    if [ -n "$removal_options$removal_effects" ]; then
        out "$(margin '    #   ' "$removal_options$removal_effects")" lines
    fi
    for_each_line run_removal_command "$removal_commands"
    differs_how='' differs_shown=''
}

# run_removal_command COMMAND: runs one command of a removal. A user's other groups may have changed since the plan.
run_removal_command() {
    case $1 in *' <GROUPS>') set -- "${1%<GROUPS>}$removal_groups" ;; esac
    with_words "$1" run "$removal_name" in_utf8
}
