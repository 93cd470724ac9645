# describe_kernel_space_problem: prints the first place that is too full for the kernels of this update, and the fix.
describe_kernel_space_problem() {
    list_kernel_space 2>/dev/null | awk '
        { free_kib = $1; needed_kib = $2 }
        needed_kib > free_kib && !count++ {
            free = int(free_kib / 1024)
            needed = int((needed_kib + 1023) / 1024)
            sub(/^[^ ]* [^ ]* /, "")
            printf "%s has %d MiB free, but the new kernel needs about %d MiB.", $0, free, needed
            print " Remove old kernels or other files, and run this command again."
        }'
}

# list_kernel_space: prints "FREE NEEDED PLACE", in KiB, for each place that gets a part of a new kernel. The sizes are
# those of the kernel's installed predecessor.
list_kernel_space() {
    predecessors=$(list_kernel_predecessors | grep .) || return 0
    boot_size=0 modules_size=0
    for predecessor in $predecessors; do
        image_size=$(measure_files "/boot/vmlinuz-$predecessor" "/boot/System.map-$predecessor")
        initramfs_size=$(measure_files "/boot/initrd.img-$predecessor" "/boot/initrd-$predecessor.img")
        boot_size=$((boot_size + image_size + initramfs_size))
        modules_size=$((modules_size + $(measure_files "/lib/modules/$predecessor")))
    done
    # An initramfs is rebuilt beside the old one.
    boot_size=$((boot_size + initramfs_size))
    if [ "$(stat -c %d /boot/.)" = "$(stat -c %d /lib/modules/.)" ]; then
        print_space "$(get_free_space /boot)" $((boot_size + modules_size)) 'the root file system'
    else
        print_space "$(get_free_space /boot)" "$boot_size" /boot
        print_space "$(get_free_space /lib/modules)" "$modules_size" 'the root file system'
    fi
{% if not by_rpm %}
    # proxmox-boot-tool copies only Proxmox's kernels. It deletes old ones by itself, but only after it has copied a new
    # one (update_esp_func in zz-proxmox-boot).
    predecessor=$(say "$predecessors" | grep -m 1 -e '-pve$') || return 0
    copy_size=$(measure_files --apparent-size "/boot/vmlinuz-$predecessor" "/boot/initrd.img-$predecessor")
    for partition in $(list_boot_partitions); do
        print_space "$(get_fat_space "/dev/disk/by-uuid/$partition")" "$copy_size" "the EFI system partition $partition"
    done
{% endif %}
}

# print_space FREE NEEDED PLACE: prints them, unless the free space is unknown.
print_space() {
    [ -z "$1" ] || say "$*"
}

# measure_files PATH...: prints the KiB that those which exist take up, after any compression by the file system.
measure_files() {
    du -s -k "$@" | awk '{ sum += $1 } END { print sum + 0 }'
}

# get_free_space DIRECTORY: prints the free KiB of its file system, including those that are reserved for root.
get_free_space() {
    stat -f -c '%f %S' "$1/." | awk '{ printf "%.0f\n", $1 * $2 / 1024 }'
}
{% if not by_rpm %}

# get_fat_space DEVICE: prints its free KiB, if they can be read. A mount would get in the way of proxmox-boot-tool.
get_fat_space() {
    fsck.fat -n -v "$1" | awk '
        / bytes per cluster$/ { size = $1 }
        $NF == "clusters" && split($(NF - 1), count, "/") == 2 { printf "%.0f\n", (count[2] - count[1]) * size / 1024 }'
}
{% endif %}
