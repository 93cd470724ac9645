# ---------------------------------------------------------------------------
# CHAPTER shared-list_migration_obstacles 23cb1baca622cfcc255dffc8f602e9bc601a134dac764047069c48b56125d375

# list_migration_obstacles FILE NODE: prints what affects the move of the VM or container with this configuration file
# to NODE, one line each:
#   local KEY VOLUME      an attached disk is on a storage that is not shared with NODE
#   unused KEY VOLUME     the same for an unused disk
#   absent STORAGE        NODE does not have this storage, or it is disabled
#   cd KEY SOURCE         a local ISO image or drive
#   disk KEY PATH         a VM's raw disk that is not marked as shared
#   bind KEY PATH         a container's bind or device mount point that is not marked as shared
#   raw KEY PATH          a path that a container mounts through lxc.mount.entry; Proxmox VE does not check it
#   device KEY SOURCE     a host device
#   unmapped KEY MAPPING  the resource mapping has no entry for NODE
#   clone KEY VOLUME      a linked clone on a local storage
#   foreign KEY VOLUME    a local volume that belongs to another guest
#   immobile KEY VOLUME   a local volume on a type of storage that Proxmox VE cannot migrate
#   locked REASON         the guest is locked, for example by a backup
#   snapshot NAME VOLUME  a snapshot that cannot be migrated
#   offline REASON        a VM can be migrated only offline
# The rules are those of PVE::QemuMigrate (prepare, scan_local_volumes), PVE::QemuMigrate::Helpers
# (check_local_resources) and PVE::LXC::Migrate (prepare, phase1).
list_migration_obstacles() {
    {
        read_guest_storages "$1" | sed 's/^/storage /'
        read_replication_jobs | sed 's/^/replication /'
        for mapping_kind in pci usb directory; do
            read_sections "/etc/pve/mapping/$mapping_kind.cfg" | sed "s/^/$mapping_kind /"
        done
        print_guest_lines "$1"
    } | awk -v node="$2" "$awk_properties"'
        # The lines are "storage ID TYPE SHARED ENABLED NODES", "replication JOB VMID TARGET",
        # "pci|usb|directory MAPPING TYPE KEY VALUE", and then the configuration of the guest.
        $1 == "storage" {
            type[$2] = $3
            is_on_node = ($6 == "-" || index("," $6 ",", "," node ","))
            if (!$5 || !is_on_node) absent[$2] = 1; else if ($4) shared[$2] = 1
        }
        $1 == "replication" { is_replicated[$3] = has_replica[$3, $4] = 1 }
        $1 ~ /^(pci|usb|directory)$/ && $4 == "map" && get_property($5, "node") == node { mapped[$1, $2] = 1 }
        $1 == "pci" && $4 == "live-migration-capable" && $5 == 1 { migrates_live[$1, $2] = 1 }
    '"$awk_guests$awk_obstacles"
}

