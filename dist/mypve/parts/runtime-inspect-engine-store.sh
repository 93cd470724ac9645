# --- The store of a node whose cluster has been renamed

# need_own_store: requires that no store under another cluster name has records that this script would miss.
need_own_store() {
    if [ -e "$state_dir" ]; then return 0; fi
    for other_store in "${state_dir%/*}"/*; do
        if [ -L "$other_store" ] || ! has_undo_records "$other_store"; then continue; fi
        move_command=$(print_store_move "$other_store")
        need_failed --fault "store.renamed|other=${other_store##*/}" "this node has records under the cluster name ${other_store##*/}. Without them, deleted entries such as accounts are not undone" \
            "Keep the name ${other_store##*/} in [cluster], or move the records to the new name: $move_command"
    done
}

# has_undo_records STORE: returns whether that store has records of one of $undo_steps.
has_undo_records() {
    awk -v steps=" $undo_steps " 'index(steps, " " $1 " ") { is_found = 1 } END { exit !is_found }' \
        "$(existing "$1/paths")" "$(existing "$1/entries")"
}

# print_store_move STORE: prints the command that gives the store, and our blocks in shared files, this cluster's name.
# The link keeps the earlier scripts and their timer working.
print_store_move() {
    {
        printf '%s\n' "$1/written"
        sed -n 's|^[^#][^/]* /|/|p' "$(existing "$1/paths")" | sort -u
    } | while read -r marked_path; do
        if [ -f "$marked_path" ] || [ "$marked_path" = "$1/written" ]; then
            grep -r -l -s -F -e "# BEGIN pvegen ${1##*/}: " "$marked_path"
        fi
    done | awk -v old="${1##*/}" -v new="$cluster" '
        NR == 1 { printf "sed -i \"s/ pvegen %s: / pvegen %s: /\"", old, new }
        { printf " %s", $0 }
        END { if (NR) printf " && " }'
    printf '%s\n' "mv $1 $state_dir && ln -s $cluster $1"
}

