# choose_target ID NODE: prints the node that a guest of NODE should migrate to: one with its replica, if that is online.
choose_target() {
    for replica in $(list_replication_targets "$1"); do
        [ "$replica" = "$2" ] || ! is_up "$replica" || { echo "$replica"; return; }
    done
    pick_other_node "$2"
}

# print_preparation KIND NAME DETAIL FILE: prints how to remove one obstacle of guest $id, if it prevents the migration.
# NAME is usually the guest's option, such as scsi0. print_migration sets $id, $tool, $label, $move and $target.
print_preparation() {
    remove="$tool shutdown $id; $tool set $id --delete $2"
    case $1 in
        cd) echo "$label qm set $id --$2 none,media=cdrom; its medium exists only on that node" ;;
        device | disk) echo "$label cannot migrate with the host device $2. To remove it: $remove" ;;
        bind)
            echo "$label $2 mounts a path of that node. If $target has the same data there:" \
                "pct shutdown $id; pct set $id --$2 $(get_guest_option "$4" "$2"),shared=1. Otherwise: $remove"
            ;;
        unmapped) echo "$label $2 uses the mapping $3, which has no entry for $target. Add one (Datacenter, Resource Mappings), or: $remove" ;;
        clone) echo "$label $2 is a linked clone on a local storage. Make it a full copy: $move $id $2 STORAGE --delete" ;;
        foreign) echo "$label $2 belongs to another guest. Make it a copy of its own: $move $id $2 STORAGE" ;;
        immobile) echo "$label $2 is on a type of storage that cannot be migrated. Move it: $move $id $2 STORAGE --delete" ;;
        locked) echo "$label is locked ($2). Wait for that task. If it has ended: $tool unlock $id" ;;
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
    obstacles=$(list_migration_obstacles "$1" "$target" | drop_lifted_obstacles "$2" "$id")
    printf '%s\n' "$obstacles" | while read -r obstacle name value; do
        print_preparation "$obstacle" "$name" "$value" "$1"
    done | uniq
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
