# --- The cluster that a node and its records belong to
#
# The store, $state_dir, is /var/lib/pvegen/CLUSTER; its siblings belong to other cluster names. The record,
# $described_record, lists the applied objects in /etc/pve, and has a line "cluster NAME".
{!# $cluster is the name in this script, and is_member sets $member_cluster to the name in corosync.conf. In a store,
    "index" is rewritten by each apply, "paths" has lines "STEP SERVICE SHA-256 PATH", and "entries" has "STEP KEY
    DATA". $undo_steps are the steps that need those records to revert their changes. #!}

# need_same_cluster: ends the run if this node belongs to another cluster. No step may run then, even to advise: it
# would take that cluster's objects for deleted ones.
need_same_cluster() {
    step=host
    if is_member; then
        if [ "$member_cluster" = "$cluster" ]; then return 0; fi
        report_other_cluster {{ m("cluster.other_name_do") }}
    else
        # A join replaces /etc/pve, and the record with it.
        if is_about_to_join; then return 0; fi
        find_record_owner
        if is_own_cluster_name "$record_cluster"; then return 0; fi
        report_other_records "$record_cluster"
    fi
    subtest_end
    refuse {{ m("need.failed", count=v("$bad")) }}
}

# is_about_to_join: returns whether this run includes a join, or is one of those that must precede it.
is_about_to_join() {
    is_word join "$step_names" || return 1
    if [ -n "${secret:-}" ]; then return 0; fi
    case $only in address | bridge | names | services | ssh | trust) return 0 ;; esac
    comes_to join
}

# find_record_owner: sets $record_cluster to the cluster name in the record, or else to that of the node's store.
find_record_owner() {
    record_cluster=''
    if has_described_record; then record_cluster=$(read_described_lines cluster | head -n 1); fi
    if [ -z "$record_cluster" ] && [ ! -e "$state_dir" ] && [ -d "${state_dir%/*}" ]; then
        record_cluster=$(print_latest_store_name)
    fi
    record_cluster=${record_cluster:-$cluster}
}

# print_latest_store_name: prints the cluster name of the store that was used last, if there is one.
print_latest_store_name() {
    find "${state_dir%/*}/" -mindepth 2 -maxdepth 2 -name index -printf '%T@ %h\n' | sort -n | sed -n '$s|.*/||p'
}

# is_own_cluster_name NAME: returns whether this is the script's cluster, possibly before or after it was renamed.
is_own_cluster_name() {
    if [ "$1" = "$cluster" ]; then return 0; fi
    [ -d "$state_dir" ] && [ "$(readlink -f "$state_dir")" = "$(readlink -f "${state_dir%/*}/$1")" ]
}

# need_own_store: requires that no store under another cluster name has records that this script would miss.
need_own_store() {
    if [ -e "$state_dir" ]; then return 0; fi
    for other_store in "${state_dir%/*}"/*; do
        if [ ! -L "$other_store" ] && has_undo_records "$other_store"; then
            report_other_records "${other_store##*/}"
        fi
    done
}

# report_other_records NAME: fails a requirement, with the command that renames the records of that cluster.
report_other_records() {
    move_command=''
    if [ -d "${state_dir%/*}/$1" ] && [ ! -e "$state_dir" ]; then
        move_command=$(print_store_move "$(readlink -f "${state_dir%/*}/$1")")
    fi
    for record_file in "$state_dir/described" "$described_record"; do
        grep -q -s -x -F -e "cluster $1" "$record_file" || continue
        move_command="${move_command:+$move_command && }sed -i 's/^cluster .*/cluster $cluster/' $record_file"
    done
    need_failed {{ fault("store.renamed", other=v("$1")) }} \
        {{ m("store.renamed_do", other=v("$1"), command=v("$move_command")) }}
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
