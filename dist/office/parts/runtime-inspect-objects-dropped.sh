# --- Objects that the last applied script has described, and this one does not. "git revert" also reverts the built
# scripts, so only the node knows them

# set_described_objects <<END: reads the names of this script's cluster-wide objects. A line "all PREFIX" says that
# apply removes the other objects with this prefix.
set_described_objects() {
    if [ -n "$plan_to" ]; then described_objects=$(cat); fi
}

# list_dropped_objects: prints the name of each object that is no longer described, and that $planned_changes does not
# remove. Only the first node's script has objects.
list_dropped_objects() {
    if [ -z "${described_objects+set}" ]; then return 0; fi
    {
        printf '%s\n' "$described_objects"
        printf '%s\n' "$planned_changes" | sed -n 's/^change [^ ]* removal /with /; s,/|,/,; /^with /p'
    } | awk '
        function has_covered_prefix(name,    prefix) {
            for (prefix in is_covered) if (index(name, prefix) == 1) return 1
            return 0
        }
        # An object stands for its parts, such as the rules of a firewall group, or the groups of a user.
        part == "" && $1 == "with" {
            is_handled[$2]
            is_covered[$2 "/"]
        }
        part == "" && $1 == "all" { is_covered[$2] }
        part == "" { is_handled[$0]; next }
        /^    set_described_objects <</ { is_inside = 1; next }
        is_inside && /^END$/ { exit }
        is_inside && $1 != "all" && !($0 in is_handled) && !has_covered_prefix($0) {
            print
            is_covered[$0 "/"]    # the names are sorted, so its parts follow
        }
    ' - part=last "$(existing "$state_dir/newest.sh")"
}

# explain_dropped_objects: prints a warning for each line of list_dropped_objects.
explain_dropped_objects() {
    list_dropped_objects | while read -r dropped_name; do
        printf '%s\n' "$dropped_name is no longer described. It stays active unless you remove it in the web interface."
    done
}

# warn_of_dropped_objects: outputs those warnings after a plan has been saved. With --quiet, only the plan has them.
warn_of_dropped_objects() {
    if [ -z "$quiet" ]; then for_each_line remark "$(explain_dropped_objects)"; fi
}

