# plan_guests: decides how each running guest leaves this node, before any of them moves.
# It prints "TOOL ID METHOD TARGETS TEXT". METHOD is migrate, ha-migrate, shutdown, ha-shutdown or unknown.
plan_guests() {
    free_memory=$(list_free_memory)
    has_maintenance=$(can_use_maintenance && say yes)
    running=$(list_running_guests)
    [ -n "$running" ] || return 0
    while read -r tool id memory; do
        obstacles=$(list_obstacles "$tool" "$id" "$memory" </dev/null | awk '!seen[$0]++')
        targets=$(select_targets "$obstacles")
        if say "$obstacles" | grep -q '^? '; then
            say "$tool $id unknown - cannot be checked: $(say "$obstacles" | sed -n 's/^? //p')"
        elif [ -z "$targets" ]; then
            plan_shutdown "$tool" "$id" "$obstacles"
        elif [ -n "$has_maintenance" ] && is_ha_guest "$id"; then
            say "$tool $id ha-migrate - $(describe_migration "$tool") to a node that HA selects"
        else
            say "$tool $id migrate $targets $(describe_migration "$tool") to ${targets%%,*}"
            free_memory=$(say "$free_memory" | awk -v node="${targets%%,*}" -v memory="$memory" '
                $1 "" == node { $2 -= memory }
                { print }')
        fi
    done <<END
$running
END
}

describe_migration() {
    case $1 in qm) say 'live migration' ;; *) say 'restart migration' ;; esac
}

# plan_shutdown TOOL ID OBSTACLES: prints the plan's line for a guest that stays on this node.
plan_shutdown() {
    method=shutdown
    reasons=$(say "$3" | sed -n 's/^[*] //p' | grep . || say "$3")
    if is_ha_guest "$2"; then
        method=ha-shutdown
    fi
    paused=$(is_guest_paused "$1" "$2" && say 'resume and ')
    say "$1 $2 $method - ${paused}shutdown: $(say "$reasons" | join_lines '; ')"
}

# select_targets OBSTACLES: prints the nodes without an obstacle, separated by commas, the most free memory first.
select_targets() {
    say "$1" | grep -q '^[*] ' && return 0
    say "$free_memory" | sort -k 2,2rn -k 1,1 | while read -r node _; do
        say "$1" | grep -q -e "^$node " || say "$node"
    done | join_lines ,
}

# list_obstacles TOOL ID MEMORY: prints "NODE REASON" for each node that cannot take the guest.
# "*" stands for all nodes, and "?" precedes an error.
list_obstacles() {
    if [ "$2" = '?' ]; then
        say "? \"$1 list\" fails"
    elif [ -n "$off" ]; then
        say '* as requested'
    elif [ -z "$free_memory" ]; then
        say '* there is no other node'
    else
        case $1 in qm) list_vm_obstacles "$2" ;; *) list_container_obstacles "$2" ;; esac
        list_storage_obstacles "$1" "$2"
        list_ha_obstacles "$2"
        # HA selects the target itself, whatever memory it has.
        if [ -z "$has_maintenance" ] || ! is_ha_guest "$2"; then
            say "$free_memory" |
                awk -v memory="$3" '$2 < memory { print $1, "has less than " memory " MB of free memory" }'
        fi
    fi
}

# list_vm_obstacles ID: asks migrate_vm_precondition in PVE::API2::Qemu.
list_vm_obstacles() {
    if ! precondition=$(query_api "/nodes/$here/qemu/$1/migrate"); then
        say "? \"pvesh get /nodes/$here/qemu/$1/migrate\" fails"
        return
    fi
    replicas=$(list_replication_targets "$1")
    say "$precondition" | select_value '/local_resources/[0-9]*' | sed 's/.*/* it uses the local resource &/'
    say "$precondition" | list_disk_obstacles "$1" "$replicas"
    say "$precondition" | list_rejected_nodes
    # A replicated VM can be live-migrated only to a replica, except by HA (migrate_vm in PVE::API2::Qemu).
    if [ -n "$replicas" ] && ! is_ha_guest "$1"; then
        list_other_nodes | grep -v -x -F -e "$replicas" | sed 's/$/ is not a replication target/'
    fi
}

# list_disk_obstacles ID REPLICAS: finds the local volumes that scan_local_volumes in PVE::QemuMigrate rejects.
list_disk_obstacles() {
    awk -v id="$1" -v replicated="${2:+1}" '
        split($1, path, "/") >= 4 && path[2] == "local_disks" { disk[path[3], path[4]] = substr($0, length($1) + 2) }
        END {
            for (n = 0; (n, "volid") in disk; n++) {
                volume = disk[n, "volid"]
                drive = disk[n, "drivename"] == "" ? "DRIVE" : disk[n, "drivename"]
                in_snapshot = (n, "referenced_in_snapshot") in disk && disk[n, "is_vmstate"] + 0 == 0
                is_cdrom = disk[n, "cdrom"] + 0 == 1
                if (is_cdrom && volume ~ /vm-[0-9]+-cloudinit/) continue
                if (in_snapshot && (is_cdrom || !replicated))
                    print "* a snapshot uses the local volume", volume, \
                        "(to migrate instead: qm delsnapshot", id, "NAME)"
                else if (is_cdrom)
                    print "* the local CD-ROM", volume, "is inserted", \
                        "(to migrate instead: qm set", id, "--" drive, "none,media=cdrom)"
                else if (volume ~ /^\//)
                    print "* it uses the local device " volume " (if all nodes have it, add shared=1 to " drive ")"
                else if (volume ~ /base-[0-9]+-[^\/]*\//)
                    print "*", volume, "is a local linked clone (to migrate instead: move it to shared storage)"
            }
        }'
}

# list_rejected_nodes: reads a migration precondition. The key has underscores for VMs, and hyphens for containers.
list_rejected_nodes() {
    awk '
        split($1, path, "/") < 5 || path[2] !~ /^not.allowed.nodes$/ { next }
        path[4] == "unavailable_storages" { print path[3], "lacks the storage " $2 }
        path[4] == "unavailable-resources" { print path[3], "lacks a mapping for " $2 }
        path[4] == "blocking-ha-resources" && path[6] == "sid" { print path[3], "is excluded by an HA rule for " $2 }'
}

# list_container_obstacles ID: finds what prepare in PVE::LXC::Migrate rejects, and devices of this node.
list_container_obstacles() {
    sed -n -E -e '/^\[/q' -e '/shared=1/d' -e 's,^(mp|dev)[0-9]+: *(path=)?(/[^\,]*).*,\3,p' \
        -e 's/^lxc.mount.entry: *([^ ]*).*/\1/p' "/etc/pve/nodes/$here/lxc/$1.conf" |
        sed 's/^/* it uses the local path /'
    # This call exists from Proxmox VE 9 on, and knows only the HA rules.
    if is_ha_guest "$1"; then
        query_api "/nodes/$here/lxc/$1/migrate" 2>/dev/null | list_rejected_nodes
    fi
}

# list_storage_obstacles TOOL ID: the API reports this for no container, and before Proxmox VE 8.4 for no running VM.
list_storage_obstacles() {
    case $1 in qm) config=qemu-server/$2.conf ;; *) config=lxc/$2.conf ;; esac
    read_sections /etc/pve/storage.cfg | awk '$3 == "nodes" { print $1, $4 }' | while read -r storage storage_nodes; do
        if grep -q -E "^[a-z]+[0-9]*: *(file=|volume=)?$storage:" "/etc/pve/nodes/$here/$config"; then
            list_other_nodes | grep -v -x -F -e "$(say "$storage_nodes" | tr , '\n')" |
                sed "s/\$/ lacks the storage $storage/"
        fi
    done
}

list_replication_targets() {
    read_sections /etc/pve/replication.cfg | awk -v id="$1" 'index($1, id "-") == 1 && $3 == "target" { print $4 }'
}

# list_free_memory: prints "NODE MB" for each other node: 90% of its memory, less what its guests use.
# A node's own figure would include the cache that ZFS gives back on demand.
list_free_memory() {
    query_api /cluster/resources | awk -v here="$here" '
        { split($1, path, "/"); rows[path[2]]; value[path[2], path[3]] = $2 }
        END {
            for (row in rows) {
                node = value[row, "node"]
                if (value[row, "type"] ~ /^(qemu|lxc)$/) used[node] += value[row, "mem"]
                if (value[row, "type"] == "node" && value[row, "status"] == "online") total[node] = value[row, "maxmem"]
            }
            for (node in total) if (node "" != here) printf "%s %d\n", node, (total[node] * 0.9 - used[node]) / 1048576
        }'
}

# has_memory_reports: for some seconds after a boot or a corosync restart, a node's status is "unknown".
has_memory_reports() {
    [ -n "$off" ] || [ "$(list_free_memory | wc -l)" -eq "$(list_other_nodes | wc -l)" ]
}

# confirm_plan PLAN WARNINGS: shows both, and asks once if this script has to stop a guest, or a warning is new.
confirm_plan() {
    if would_lose_quorum; then
        say 'While this node reboots, the cluster has no quorum: guests keep running, but none can start or migrate.' \
            'A QDevice prevents that. See: pvegen explain qdevice'
    fi
    if [ -z "$1" ]; then
        say 'No guests are running on this node.'
    else
        say "$1" | while read -r tool id _ _ text; do
            say "$(format_guest "$tool" "$id"): $text"
        done
    fi
    if say "$1" | grep -q -E '^[a-z]+ [^ ]+ unknown '; then
        refuse 'some guests cannot be checked. See the errors above.'
    elif say "$1" | grep -q -E '^[a-z]+ [0-9]+ (ha-)?shutdown |^pct [0-9]+ migrate '; then
        [ -z "$2" ] || say "$2"
        confirm 'Some guests will be stopped.'
    else
        confirm_warnings "$2"
    fi
}
