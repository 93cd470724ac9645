# --- The users of a disk that is not empty, and the advice for it

# advise_on_disk DISK ADVICE [REMAINS]: prints ADVICE, which says how to erase the disk, only if nothing uses the disk.
# Otherwise it prints what does. Every advice that erases a disk must pass through here.
advise_on_disk() {
    disk_users=$(list_disk_users "$1" "${3:-}" | join_disk_findings)
    if [ -n "$disk_users" ]; then
        printf '%s\n' {{ m("disks.in_use_do", disk=v("$1"), users=v("$disk_users")) }}
    elif ! is_disk_readable "$1"; then
        printf '%s\n' {{ m("disks.unreadable_do", disk=v("$1")) }}
    elif ! are_guests_known; then
        printf '%s\n' {{ m("disks.guests_unknown_do") }}
    else
        printf '%s\n' "$2"
    fi
}

# format_erase_command DISK: prints the commands that make it empty. wipefs fails on a busy device, but dd would not.
format_erase_command() {
    printf 'wipefs -a'
    # The partitions come first: their signatures would reappear when the same partitions are created again.
    for partition in "$1"-part[0-9]*; do
        if [ -b "$partition" ]; then printf ' %s' "$partition"; fi
    done
    printf ' %s && dd if=/dev/zero of=%s bs=1M count=1 conv=fsync\n' "$1" "$1"
}

{!# list_disk_devices prints lines like "partition sdb1", "holder vg-data (lvm)" and "mount /mnt". A holder is a
    device that is built on the disk. The last awk program drops the partitions, which are no users, and the
    REMAINS. #!}
# list_disk_users DISK [REMAINS]: prints everything that uses the disk or one of its partitions. REMAINS is a regular
# expression for the names of logical volumes that the caller knows to be abandoned.
list_disk_users() {
    disk_devices=$(list_disk_devices "$1")
    {
        printf '%s\n' "$disk_devices"
        # pveceph gives these types to the partitions that it adds to a shared disk (createosd in PVE::API2::Ceph::OSD).
        run_query lsblk -n -r -o NAME,PARTTYPE "$1" |
            awk '$2 ~ /^(30cd0809-c2b2|5ce17fce-4087)-/ { print "DB or WAL partition " $1 " of an OSD" }'
        for disk_part in $(run_query lsblk -n -r -p -o KNAME "$1"); do
            list_volume_users "$disk_part"
        done
    } | awk -v remains="${2:-}" '
        # Device-mapper doubles the hyphens in a name.
        { name = $0; gsub(/--/, "-", name) }
        NF && $1 != "partition" && !(remains != "" && /^(holder|logical) / && name ~ remains)'
    list_disk_guests "$1"
    case $disk_devices in
        *'holder '* | *'mount '*) ;;
        *) if is_disk_claimed "$1"; then echo 'the kernel or a program'; fi ;;
    esac
}

# list_volume_users DEVICE: prints its logical volumes, and the other node that has imported its ZFS pool. The volumes
# of stopped guests and of other nodes are inactive, so they are no holders.
list_volume_users() {
    if logical_volumes=$(run_query pvs --noheadings -o vg_name,lv_name "$1"); then
        # The names of hidden volumes are in brackets (_lvname_disp in LVM's report.c).
        printf '%s\n' "$logical_volumes" | awk 'NF == 2 { gsub(/\[|\]/, ""); print "logical volume " $1 "/" $2 }'
    elif has_signature "$1" LVM2_member; then
        # LVM skips foreign and shared groups, and filtered devices (_process_pvs_in_vg in its toollib.c).
        echo 'a volume group that LVM does not show on this node'
    fi
    run_query zdb -l "$1" | list_zfs_importers | find_other_node | sed 's/^/ZFS pool of node /'
    if ! command -v zdb >/dev/null && has_signature "$1" zfs_member; then
        echo 'a ZFS pool that only zdb can examine'
    fi
}

# has_signature DEVICE TYPE: returns whether the device has a signature of this type.
has_signature() {
    run_query wipefs -n -p "$1" | grep -q -e ",$2\$"
}

# list_zfs_importers <LABELS: prints the host that has imported the pool, from the output of "zdb -l". The state of a
# pool that has not been exported is 0 (POOL_STATE_ACTIVE in zfs.h).
list_zfs_importers() {
    tr -d "'" | awk '$1 == "state:" { state = $2 } $1 == "hostname:" && state == 0 { print $2 }'
}

# find_other_node <HOSTS: prints the first of these host names that is another member, or another described node.
find_other_node() {
    look_member
    awk -v own="$node" -v nodes=" $member_nodes $other_nodes " '
        { sub(/[.].*/, "", $1) }
        !found && NF && $1 != own && (index(nodes, " " $1 " ") || index(nodes, " " $1 "=")) { print $1; found = 1 }'
}
