# ---------------------------------------------------------------------------
# The services that run HA resources, and whether HA could recover a new resource.
# CHAPTER ha {{ digest }}
{!# look_at_unit sets $unit_load and $unit_file to systemd's LoadState and UnitFileState. Debian enables units on
    installation, so a disabled one was turned off there. #!}

# expect_ha_services UNIT...: reports those of these units that are turned off. It does not enable them, because a node
# with active HA services can fence itself. The step "manager" starts the units that were not turned off.
expect_ha_services() {
    if [ "$phase" = need ]; then return 0; fi
    actual=''
    for ha_unit in "$@"; do
        look_at_unit "$ha_unit"
        if [ "$unit_load" != loaded ]; then
            actual="$actual$ha_unit: $unit_load$line_break"
        elif [ "$unit_file" = disabled ] && [ -e /etc/debian_version ]; then
            actual="$actual$ha_unit: disabled$line_break"
        fi
    done
    leave_to_people {{ check("ha.services", node=v("$node")) }} {{ m("ha.services_todo") }} \
        {{ m("ha.services_do", units=v("$*")) }} test -z "$actual"
}

# check_new_ha_guests VMID[/FORBIDDEN-NODES[/REPLICATION-TARGETS]]...: makes a plan warn if HA could not recover a guest
# that is about to become a resource. The lists come from the description. The step "health" tests existing resources.
check_new_ha_guests() {
    if ! is_checking || [ -z "$makes" ] || ! in_its_cluster ''; then return 0; fi
    present_resources=$(read_ha_resources)
    for ha_placement in "$@"; do
        case $present_resources in *":${ha_placement%%/*} "*) continue ;; esac
        for_each_line warn_of_stranded_disk "$(list_new_stranded_disks "$ha_placement")"
    done
}

{!# A disk is stranded if the guest would lack it after a failover. "100/pve3/pve2" means that guest 100 must not
    run on pve3, and is replicated to pve2. list_stranded_disks gets the guest's node (any), its number twice (for
    the file to read and the guest to test), the failover nodes, and the future lines of the replication jobs. #!}
# list_new_stranded_disks PLACEMENT: prints the records of list_stranded_disks for an argument of check_new_ha_guests.
list_new_stranded_disks() {
    IFS=/ read -r placed_guest forbidden_nodes replica_nodes <<END
$1
END
    permitted_nodes='' planned_jobs=''
    for described_node in "$node" $other_nodes; do
        described_node=${described_node%%=*}
        case ,$forbidden_nodes, in *",$described_node,"*) continue ;; esac
        permitted_nodes="$permitted_nodes $described_node"
        case ,$replica_nodes, in *",$described_node,"*)
            planned_jobs="$planned_jobs$placed_guest-$described_node local target $described_node$line_break"
            ;;
        esac
    done
    list_stranded_disks '*' "$placed_guest" "$placed_guest" "$permitted_nodes" "$planned_jobs"
}

# warn_of_stranded_disk "VMID KEY SOURCE"
warn_of_stranded_disk() {
    read -r stranded_guest stranded_key stranded_source <<END
$1
END
    note_warning {{ m("health.ha_disk", guest=v("$stranded_guest"), key=v("$stranded_key"), volume=v("$stranded_source")) }}'. '{{ m("health.ha_disk_do") }}
}
