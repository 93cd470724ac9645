# --- Writing the lists of removals; see read_removed_access. Every apply lists the access that it takes away. One at a
# console also lists its other removals, because the workstation has no other record of them
#
# A list has two files: LIST has the names, as "SCRIPT STEP NAME", and LIST.dates has "TIME STEP NAME" for the items
# that give access. To "end" an entry is to delete it from both. PVEGEN_RUN is set if the workstation runs the script.

# record_cluster_removals LINES: lists objects in /etc/pve, because any node can create them again. Each line is
# "STEP NAME [TIME]". Without quorum, the node's list takes them.
record_cluster_removals() {
    if [ "$call" != apply ] || [ -z "$1" ]; then return 0; fi
    update_removal_list add /etc/pve/pvegen-removals "$1" || record_node_removals "$1"
}

# record_node_removals LINES: lists them for this node only. A failure must not hold up further revocations.
record_node_removals() {
    if [ "$call" != apply ]; then return 0; fi
    update_removal_list add "$state_dir/removals" "$1" || note_warning "A removal could not be listed in $state_dir/removals, so an outdated description could undo it."
}

# forget_removals LINES: ends these entries in both lists. It never fails, because a present item is not refused.
forget_removals() {
    update_removal_list end /etc/pve/pvegen-removals "$1"
    update_removal_list end "$state_dir/removals" "$1" || return 0
}

# update_removal_list add|end LIST LINES: changes the list and its dates. Fails if one of them cannot be written.
update_removal_list() {
    old_removal_dates=$(read_removed_access "$2") || return 1
    old_removal_names=$(cat "$(existing "$2")") || return 1
    new_removal_dates=$(printf '%s\n' "$old_removal_dates" - "$3" | edit_removal_lines "$1" dates) || return 1
    new_removal_names=$(printf '%s\n' "$old_removal_names" - "$3" | edit_removal_lines "$1" names) || return 1
    if [ "$new_removal_dates" != "$old_removal_dates" ]; then
        write_removal_file "$2.dates" "$new_removal_dates" || return 1
    fi
    if [ "$new_removal_names" != "$old_removal_names" ]; then write_removal_file "$2" "$new_removal_names"; fi
}

# edit_removal_lines add|end names|dates <TEXT: prints the file's new lines. TEXT has its old lines, a line "-", and the
# items. The limits keep both files far below the largest size in /etc/pve.
edit_removal_lines() {
    awk -v action="$1" -v file="$2" -v script="$digest" -v time="${PVEGEN_TIME:-$(date +%s)}" \
        -v is_remote="${PVEGEN_RUN:-}" "$awk_access_items"'
        function append(line) { if (!seen[line]++) lines[++count] = line }
        function is_listed_by_name(step, name) {
            if (is_access_item(step, name)) return name !~ /^user\/[^\/]*\/enabled$/
            return is_remote == ""
        }
        $0 == "-" { is_item = 1; next }
        !NF { next }
        !is_item { old[++old_count] = $0; next }
        { step = $1; name = $2; item_time = (NF > 2 ? $3 : time) }
        action == "end" || file == "dates" { is_dropped[step, name] = 1 }
        action == "end" { next }
        file == "dates" && is_access_item(step, name) { added[++added_count] = item_time " " step " " name }
        file == "names" && is_listed_by_name(step, name) { added[++added_count] = substr(script, 1, 16) " " $0 }
        END {
            for (i = 1; i <= old_count; i++) {
                split(old[i], field, " ")
                if (!((field[2], field[3]) in is_dropped)) append(old[i])
            }
            for (i = 1; i <= added_count; i++) append(added[i])
            for (i = 1; i <= count; i++) if (i > count - (file == "dates" ? 3000 : 1000)) print lines[i]
        }'
}

# write_removal_file PATH LINES: replaces a file in /etc/pve or in the store. Unlike "save", it only fails if it cannot.
write_removal_file() {
    case $1 in
        /etc/pve/*) write_cluster_record "$1" "$2" ;;
        *) printf '%s\n' "$2" >"$state_dir/save.new" && replace "$state_dir/save.new" "$1" ;;
    esac 2>/dev/null
}

