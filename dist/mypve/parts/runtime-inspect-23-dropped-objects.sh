# --- Objects that the last applied script has described, and this one does not. "git revert" also reverts the built
# scripts, so only the node knows them

# set_described_objects <<END: reads this script's cluster-wide objects, as lines "NAME [COMMAND]". The command removes
# the object. A line "PREFIX*" says that apply removes the other objects with this prefix.
set_described_objects() {
    if [ -n "$plan_to" ]; then described_objects=$(cat); fi
}

# list_dropped_objects: prints the line of each object that is no longer described, and that $planned_changes
# does not remove. Only the first node's script has objects.
list_dropped_objects() {
    if [ -z "${described_objects+set}" ]; then return 0; fi
    {
        printf '%s\n' "$described_objects"
        printf '%s\n' "$planned_changes" | sed -n 's/^change [^ ]* removal /with /; s,/|,/,; /^with /p'
    } | awk '
        function has_removed_prefix(name,    prefix) {
            for (prefix in is_removed) if (index(name, prefix) == 1) return 1
            return 0
        }
        # A removal includes the parts of an object, such as the rules of a firewall group, or the groups of a user.
        part == "" && $1 == "with" {
            is_handled[$2]
            is_removed[$2 "/"]
        }
        part == "" && NF == 1 && /[*]$/ { is_removed[substr($1, 1, length($1) - 1)] }
        part == "" { is_handled[$1]; next }
        /^    set_described_objects <</ { is_inside = 1; next }
        is_inside && /^END$/ { exit }
        is_inside && $1 !~ /[*]$/ && !($1 in is_handled) && !has_removed_prefix($1) {
            print
            is_removed[$1 "/"]    # the lines are sorted, so its parts follow
        }
    ' - part=last "$(existing "$state_dir/newest.sh")"
}

# explain_dropped_objects: prints a warning for each line of list_dropped_objects.
explain_dropped_objects() {
    list_dropped_objects | while read -r dropped_name dropped_command; do
        if [ -n "$dropped_command" ]; then
            printf '%s\n' "$dropped_name is no longer described. It stays active unless you remove it: $dropped_command"
        else
            printf '%s\n' "$dropped_name is no longer described. It stays active unless you remove it in the web interface."
        fi
    done
}

# warn_of_dropped_objects: outputs those warnings after a plan has been saved. With --quiet, only the plan has them.
warn_of_dropped_objects() {
    if [ -z "$quiet" ]; then for_each_line remark "$(explain_dropped_objects)"; fi
}

