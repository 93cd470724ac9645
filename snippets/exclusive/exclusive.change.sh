# --- Removing an undescribed object

# remove_object: logs the current object, so that it can be described again, and runs the commands that remove it. Their
# exit status is unreliable, so the caller reads the configuration again and reports the result.
remove_object() {
    note {{ m("exclusive.record", thing=v("$removal_name")) }}
    if [ -n "$removal_options$removal_effects" ]; then
        out "$(margin '    #   ' "$removal_options$removal_effects")" lines
    fi
    if [ -n "$removal_replica" ]; then note "also: $removal_replica"; fi
    for_each_line run_removal_command "$removal_commands"
    differs_how='' differs_shown=''
}

# run_removal_command COMMAND: runs one command of a removal. A failure ends the batch, because the later removals may
# depend on this one.
run_removal_command() {
    case $1 in *' <GROUPS>')
        other_groups=$(list_other_groups "${removal_name#member/}") || { is_batch_over=1 && return 0; }
        set -- "${1%<GROUPS>}$other_groups"
        ;;
    esac
    with_words "$1" run "$removal_name" in_utf8 || is_batch_over=1
}

# list_other_groups GROUP:USER: prints the user's other groups, separated by commas. They are read now, because an
# outdated list would restore a membership that has just been removed.
list_other_groups() {
    account_values=$(cluster_values user) && pmxcfs_is_up || return 1
    printf '%s\n' "$account_values" | awk -v group="group/${1%%:*}" -v user="${1#*:}" '
        $1 ~ /^group\// && $1 != group && $2 == "members" {
            gsub(/[,;]/, " ")
            if (index($0 " ", " " user " ")) found = found "," substr($1, 7)
        }
        END { print substr(found, 2) }'
}
