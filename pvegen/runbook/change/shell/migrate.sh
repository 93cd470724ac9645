# list_obstacles FILE NODE: prints what affects the migration of a guest to NODE, one line each:
#   local STORAGE           an attached disk is on this storage, which is not shared with NODE
#   absent STORAGE          NODE does not have this storage
#   cd KEY                  a local ISO image or drive
#   device KEY              a host device or a raw disk
#   bind KEY VALUE          a container's bind or device mount point that is not marked as shared
#   unmapped KEY MAPPING    the resource mapping has no entry for NODE
#   clone KEY               a linked clone on a local storage
#   snapshot NAME           a snapshot that cannot be migrated
#   offline REASON          only an offline migration is possible
# The rules are those of PVE/QemuMigrate.pm (prepare, scan_local_volumes), PVE/QemuMigrate/Helpers.pm (check_local_resources),
# PVE/LXC/Migrate.pm (prepare, phase1) and PVE/Storage/Plugin.pm (SHARED_STORAGE).
list_obstacles() {
    for part in storage mapping/pci mapping/usb mapping/directory replication; do
        printf '\n-- %s\n' "${part#*/}"
        cat "/etc/pve/$part.cfg" 2>/dev/null
    done | awk -v node="$2" -v guest="$(basename "$1" .conf)" '
        function report(line) { if (!reported[line]++) print line }
        function get_property(text, name) {
            if (!match("," text, "," name "=[^,]*")) return ""
            return substr(text, RSTART + length(name) + 1, RLENGTH - length(name) - 2)
        }
        function is_shared(storage) { return storage in shared && !(storage in absent) }
        function check_mapping(kind, name) {
            if (!((kind, name) in mapped)) report("unmapped " key " " name)
            if (!((kind, name) in migrates_live)) report("offline " key)
        }
        function check_volume(volume, storage) {
            if (volume ~ /^\//) {
                if (get_property($2, "shared") == 1) return
                report(key ~ /^(rootfs|mp)/ ? "bind " key " " $2 : "device " key)
            } else if (/media=cdrom/ || volume == "cdrom") {
                report("cd " key)
            } else {
                if (key !~ /^unused/) report("local " storage)
                if (storage in absent) report("absent " storage)
                if (volume ~ /base(vol)?-[0-9]+-[^\/]*\//) report("clone " key)
            }
        }
        function check_snapshot(volume, storage) {
            if (volume ~ /^\//) return
            if (/media=cdrom/ || type[storage] !~ /^(zfspool|btrfs):$/ && volume !~ /[.]qcow2$/) report("snapshot " section)
            else if (!(node in replicas)) report("offline snapshots")
        }

        FILENAME ~ /[.]conf$/ { part = "guest" }
        part != "guest" && /^-- / { part = $2; next }
        part != "guest" && /^[^ \t#]/ { id = $NF }
        part == "storage" && /^[a-z]+: / {
            type[id] = $1
            if ($1 ~ /^(iscsi|nfs|cifs|rbd|cephfs|iscsidirect|glusterfs|zfs|drbd|pbs):$/) shared[id]
        }
        part == "storage" && $1 == "shared" && $2 == 1 { shared[id] }
        part == "storage" && $1 == "nodes" { $1 = ""; if (($0 " ") !~ ("[ ,;]" node "[ ,;]")) absent[id] }
        part ~ /^(pci|usb|directory)$/ && $1 == "map" && get_property($2, "node") == node { mapped[part, id] }
        part == "pci" && $1 == "live-migration-capable" && $2 != "0" { migrates_live[part, id] }
        part == "replication" && $1 == "target" && index(id, guest "-") == 1 { replicas[$2]; is_replicated = 1 }
        part != "guest" { next }

        /^\[/ { section = substr($1, 2, length($1) - 2) }
        section ~ /^(PENDING$|pve:|special:)/ { next }
        { key = substr($1, 1, length($1) - 1) }
        /^(scsi|virtio|ide|sata|efidisk|tpmstate|rootfs|mp|unused)[0-9]*: / {
            split($2, values, ",")
            split(values[1], names, ":")
            if (is_shared(names[1]) || names[1] == "none" || $2 ~ /cloudinit/) next
            if (section == "") check_volume(values[1], names[1]); else check_snapshot(values[1], names[1])
        }
        section != "" { next }
        /^(usb|hostpci)[0-9]+: / && /mapping=/ { check_mapping(key ~ /^usb/ ? "usb" : "pci", get_property($2, "mapping")); next }
        /^virtiofs[0-9]+: / { split($2, values, ","); sub(/^dirid=/, "", values[1]); check_mapping("directory", values[1]) }
        /^((usb|hostpci|serial|parallel)[0-9]+|ivshmem): / && !/spice|: socket/ { report("device " key) }
        /^(amd-sev|intel-tdx): / || /^vga: .*clipboard=vnc/ { report("offline " key) }
        END { if (is_replicated && !(node in replicas)) report("offline replication") }' - "$1"
}

# choose_target ID NODE: prints the node that a guest of NODE should migrate to: one with its replica, if that is online.
choose_target() {
    replicas=$(awk -v job="$1-" '/^[^ \t#]/ { matches = index($2, job) == 1 } matches && $1 == "target" { print $2 }' \
        /etc/pve/replication.cfg 2>/dev/null)
    for replica in $replicas; do
        [ "$replica" = "$2" ] || ! is_online "$replica" || { echo "$replica"; return; }
    done
    pick_other_node "$2"
}

# print_preparation KIND NAME [VALUE]: prints how to remove one obstacle of guest $id, if it prevents the migration.
print_preparation() {
    remove="$tool shutdown $id; $tool set $id --delete $2"
    case $1 in
        cd) echo "$label qm set $id --$2 none,media=cdrom; its medium exists only on that node" ;;
        device) echo "$label cannot migrate with the host device $2. To remove it: $remove" ;;
        bind)
            echo "$label $2 mounts a path of that node. If $target has the same data there:" \
                "pct shutdown $id; pct set $id --$2 $3,shared=1. Otherwise: $remove"
            ;;
        unmapped) echo "$label $2 uses the mapping $3, which has no entry for $target. Add one (Datacenter, Resource Mappings), or: $remove" ;;
        clone) echo "$label $2 is a linked clone on a local storage. Make it a full copy: $move $id $2 STORAGE --delete" ;;
        snapshot) echo "$label snapshot $2 refers to a local volume that cannot be migrated. Delete it: $tool delsnapshot $id $2" ;;
        *) ;;
    esac
}

# print_migration FILE NODE: prints the commands that move a guest away from NODE, in order.
print_migration() {
    id=$(basename "$1" .conf)
    target=$(choose_target "$id" "$2")
    case $1 in
        */lxc/*) tool=pct label="container $id:" move='pct move_volume' ;;
        *) tool=qm label="machine $id:  " move='qm move_disk' ;;
    esac
    obstacles=$(list_obstacles "$1" "$target")
    printf '%s\n' "$obstacles" | while read -r obstacle name value; do print_preparation "$obstacle" "$name" "$value"; done
    absent=$(printf '%s\n' "$obstacles" | sed -n 's/^absent //p' | paste -s -d ' ' -)
    offline=$(printf '%s\n' "$obstacles" | sed -n 's/^offline //p' | paste -s -d ' ' -)
    storage_note=${absent:+ STORAGE; $target has no $absent}
    if [ "$tool" = pct ]; then
        echo "$label pct migrate $id $target --restart${absent:+ --target-storage}$storage_note"
    elif [ -n "$offline" ]; then
        echo "$label qm shutdown $id; qm migrate $id $target${absent:+ --targetstorage}$storage_note; no live migration because of $offline"
    else
        with_disks=$(printf '%s\n' "$obstacles" | sed -n '/^local /{ s/.*/ --with-local-disks/p; q; }')
        echo "$label qm migrate $id $target --online$with_disks${absent:+ --targetstorage}$storage_note"
    fi
}
