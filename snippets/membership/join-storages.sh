# ---------------------------------------------------------------------------
# The storages of a joining node. A join replaces its storage.cfg with the cluster's. That matters if the nodes were
# installed on different file systems, because the installer creates local-lvm, local-zfs or local-btrfs.
# CHAPTER join-storages {{ digest }}
{!# This node joins through $join_member. $described_storages lists the installer's storages that the description
    defines, which need no warning. $awk_sections parses storage.cfg: a heading such as "lvmthin: local-lvm" sets
    SectionType and SectionId and leaves Key empty, and an option such as "vgname pve" sets Key and Value. #!}

# warn_of_storages_at_risk: names the installer's storages that a join may remove. It is for check, which does not ask
# the member. It suggests no table: if the member has the storage too, one for this node would disable it there.
warn_of_storages_at_risk() {
    for local_storage in $(list_installer_storages); do
        if is_word "$local_storage" "${described_storages:-}"; then continue; fi
        note "also: "{{ m("join.storage_at_risk", id=v("$local_storage"), member=v("$join_member")) }}
    done
}

# warn_of_storage_changes: names the installer's storages that the join removes from this node, and those that it adds
# without their disks. The member has printed "storage ID NODES" for each of its storages, with "-" for all nodes.
warn_of_storage_changes() {
    own_storages=$(list_installer_storages)
    for local_storage in $own_storages; do
        if is_word "$local_storage" "${described_storages:-}"; then continue; fi
        storage_nodes=$(get_member_value "storage $local_storage")
        case ,$storage_nodes, in
            ,-, | *",$node,"*) ;;
            ,,) advise_keeping_storage "$local_storage" {{ m("join.storage_lost", id=v("$local_storage")) }} ;;
            *) note "also: "{{ m("join.storage_restricted", id=v("$local_storage"), nodes=v("$storage_nodes,$node")) }} ;;
        esac
    done
    for local_storage in local-lvm local-zfs local-btrfs; do
        if is_word "$local_storage" "$own_storages ${described_storages:-}"; then continue; fi
        if [ "$(get_member_value "storage $local_storage")" != - ]; then continue; fi
        storage_nodes=$(get_member_value members |
            parse_members | awk '$1 == "node" { printf "%s%s", (count++ ? "," : ""), $2 }')
        note "also: "{{ m("join.storage_foreign", id=v("$local_storage"), nodes=v("$storage_nodes")) }}
    done
    show
}

# list_installer_storages: prints the IDs of the installer's storages that this node has, on one line.
list_installer_storages() {
    if [ ! -f /etc/pve/storage.cfg ]; then return 0; fi
    awk "$awk_sections"'Key == "" && SectionId ~ /^local-(lvm|zfs|btrfs)$/ { printf "%s ", SectionId }' /etc/pve/storage.cfg
}

# advise_keeping_storage ID WARNING: prints the warning, and how to define the storage in the cluster.
advise_keeping_storage() {
    if ! is_word "$(print_storage_options "$1" | sed -n 's/^type //p')" 'lvmthin zfspool btrfs'; then
        storage_command=$(format_pvesm_add "$1")
        note "also: $2 "{{ m("join.storage_command", command=v("$storage_command")) }}
        return 0
    fi
    note "also: $2 "{{ m("join.storage_lines") }}
    while read -r storage_line; do note "also: $storage_line"; done <<END
$(format_storage_table "$1")
END
}

# print_storage_options ID: prints "type TYPE", then "KEY VALUE" for each option of the storage except its nodes.
print_storage_options() {
    awk -v id="$1" "$awk_sections"'
        SectionId == id && Key != "nodes" { print (Key == "" ? "type " SectionType : Key " " Value) }
    ' /etc/pve/storage.cfg
}

# format_storage_table ID: prints the storage as a table of the description, restricted to this node.
format_storage_table() {
    printf '[[storage]]\nid = "%s"\n' "$1"
    print_storage_options "$1" | awk '
        $1 == "content" { gsub(/,/, "\", \"", $2); print "content = [\"" $2 "\"]" }
        $1 ~ /^(sparse|nocow|disable)$/ { print $1 " = " ($2 ? "true" : "false") }
        $1 ~ /^(type|path|pool|vgname|thinpool|blocksize)$/ { print $1 " = \"" $2 "\"" }'
    printf 'nodes = ["%s"]\n' "$node"
}

# format_pvesm_add ID: prints the command that creates the storage, restricted to this node.
format_pvesm_add() {
    print_storage_options "$1" | awk -v id="$1" -v node="$node" '
        { command = NR == 1 ? "pvesm add " $2 " " id : command " --" $1 " " $2 }
        END { print command " --nodes " node }'
}
