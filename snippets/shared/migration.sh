# Whether a guest can move to another node.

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

# drop_lifted_obstacles NODE ID <OBSTACLES: prints those that apply to the guest as it now runs on NODE. The VNC
# clipboard is one only before machine version 10.1 (migrate_vm_precondition in PVE::API2::Qemu). It stays one if the
# API does not answer.
drop_lifted_obstacles() {
    while IFS= read -r listed_obstacle; do
        if [ "$listed_obstacle" = 'offline vga' ]; then
            case $(try_query pvesh get "/nodes/$1/qemu/$2/migrate" --output-format json </dev/null) in
                *clipboard=vnc*) ;;
                *'"local_resources"'*) continue ;;
                *) ;;
            esac
        fi
        printf '%s\n' "$listed_obstacle"
    done
}

# awk_obstacles: the rules of list_migration_obstacles for each option of the guest. Key is its name, $0 its value, and
# Section its snapshot, or "-" for the current configuration.
# shellcheck disable=SC2016 # awk text
awk_obstacles='
    function report(line) { if (!reported[line]++) print line }
    function report_offline(reason) { if (GuestType != "lxc") report("offline " reason) }
    function is_medium(volume) {
        return volume == "cdrom" || get_property($0, "media") == "cdrom" && volume !~ /^\// && !is_cloudinit(volume)
    }
    function is_foreign(volume) {
        if (!match(volume, /[:\/](vm|subvol|base|basevol)-[0-9]+-[^\/]*$/)) return 0
        return substr(volume, RSTART) !~ ("^.[a-z]+-" GuestId "-")
    }
    function check_mapping(kind, name) {
        if (!mapped[kind, name]) report("unmapped " Key " " name)
        if (!migrates_live[kind, name]) report_offline(Key)
    }
    function check_volume(volume, storage) {
        if (is_medium(volume)) {
            report("cd " Key " " volume)
        } else if (volume ~ /^\//) {
            if (!is_true(get_property($0, "shared"))) report((GuestType == "lxc" ? "bind " : "disk ") Key " " volume)
        } else {
            report((Key ~ /^unused/ ? "unused " : "local ") Key " " volume)
            if (is_foreign(volume)) report("foreign " Key " " volume)
            if (type[storage] !~ /^(dir|btrfs|zfspool|lvm|lvmthin)?$/ && !absent[storage])
                report("immobile " Key " " volume)
            if (volume ~ /base(vol)?-[0-9]+-[^\/]*\//) report("clone " Key " " volume)
        }
    }
    function check_snapshot(volume, storage) {
        if (volume ~ /^\//) return
        if (is_medium(volume) || type[storage] !~ /^(zfspool|btrfs)$/ && volume !~ /[.]qcow2$/)
            report("snapshot " Section " " volume)
        else if (!has_replica[GuestId, node]) report_offline("snapshots")
    }

    { source = get_source($0); storage = substr(source, 1, index(source, ":") - 1) }
    (is_volume_key(Key) || Key == "vmstate") && absent[storage] && !is_medium(source) { report("absent " storage) }
    Section ~ /^(PENDING$|pve:|special:)/ { next }
    is_volume_key(Key) && source != "none" && !is_cloudinit(source) && !shared[storage] {
        if (Section == "-") check_volume(source, storage); else check_snapshot(source, storage)
    }
    Section != "-" { next }
    Key == "lock" { report("locked " $0) }
    Key ~ /^(usb|hostpci)[0-9]+$/ && sub(/^mapping=/, "", source) {
        check_mapping(Key ~ /^usb/ ? "usb" : "pci", source)
        next
    }
    Key ~ /^virtiofs[0-9]+$/ { check_mapping("directory", source) }
    Key ~ /^((usb|hostpci|serial|parallel|dev)[0-9]+|ivshmem)$/ && source !~ /^(spice|socket)$/ {
        report("device " Key " " (source == "" ? $0 : source))
    }
    Key == "lxc.mount.entry" && /^\// { report("raw " Key " " $1) }
    Key ~ /^(amd-sev|intel-tdx)$/ || Key == "vga" && get_property($0, "clipboard") == "vnc" { report_offline(Key) }
    END { if (is_replicated[GuestId] && !has_replica[GuestId, node]) report_offline("replication") }
'

# list_transfer_networks: prints the networks that datacenter.cfg sets for migration and replication.
list_transfer_networks() {
    query_file /etc/pve/datacenter.cfg | sed -n -E 's#^(migration|replication):.*network=([0-9A-Fa-f:./]+).*#\2#p' |
        sort -u
}
