{!# A pin is a link file that fixes a NIC's name. Its path is $link_prefix (/etc/systemd/network/90-pvegen-)
    followed by NAME.link. MATCH is the line that selects the device. $local_link_dir is
    /usr/local/lib/systemd/network. #!}
# pin_nic_names: writes systemd link files, so that the NICs keep their names under a new kernel or systemd.
pin_nic_names() {
    rename_old_link_files
    list_nics | while read -r name mac; do
        if [ -n "$(find_foreign_link_file "$mac")" ]; then
            # The administrator or Proxmox's tool has pinned it, which makes an earlier file of this script obsolete.
            remove_link_files "MACAddress=$mac"
        else
            write_link_file "$name" "MACAddress=$mac"
        fi
    done || exit 1
    pin_virtual_functions
}

# pin_virtual_functions: by PCI address, since their MAC addresses may be random.
pin_virtual_functions() {
    list_used_virtual_functions | while read -r function_name path; do
        write_link_file "$function_name" "Path=$path"
    done || exit 1
}

# rename_old_link_files: moves the pins of earlier versions out of $local_link_dir. The oldest are named
# 50-pve-NAME.link, which Proxmox VE takes for its own.
rename_old_link_files() {
    [ -n "$(list_old_link_files)" ] || return 0
    # Proxmox's helper may have renamed them at an earlier boot, and the network configuration may use those names now.
    pin_virtual_functions
    mkdir -p "$link_dir"
    for file in $(list_old_link_files); do
        run mv "$file" "$link_prefix$(say "${file##*/}" | cut -d - -f 3-)" || exit 1
    done
}

{% if not by_rpm %}
# add_link_files_to_initramfs: for the next boot. The older kernels, to which the node can return, are left alone.
add_link_files_to_initramfs() {
    command -v update-initramfs >/dev/null || return 0
    boot_kernel=$(get_next_kernel)
    has_outdated_link_files "/boot/initrd.img-$boot_kernel" || return 0
    # proxmox-boot-tool copies the finished initramfs in place. So the unit outlives the login, and after a failure it
    # marks the initramfs as outdated again.
    run systemd-run -q --wait --collect --unit="$unit" \
        /bin/sh -c "update-initramfs -u -k $boot_kernel || { touch $link_dir; exit 1; }" ||
        fail "Could not rebuild the initramfs, so the node was not rebooted. See: journalctl -u $unit"
}

{% endif %}
# write_link_file NAME MATCH: leaves an equal file alone, so that the initramfs stays current.
write_link_file() {
    link_text=$(format_link_file "$1" "$2") || fail "Cannot read the names of the NIC $1. See: ip link show dev $1"
    if ! printf '%s\n' "$link_text" | cmp -s - "$link_prefix$1.link"; then
        mkdir -p "$link_dir"
        if ! { printf '%s\n' "$link_text" >"$link_prefix$1.new" && sync "$link_prefix$1.new"; }; then
            fail "Cannot write $link_prefix$1.link. Check the free space on that file system."
        fi
        mv "$link_prefix$1.new" "$link_prefix$1.link" || exit 1
    fi
    remove_link_files "$2" "$link_prefix$1.link"
}

# remove_link_files MATCH [EXCEPTION]: removes the pins of this script and of install_pve.sh for the device.
remove_link_files() {
    grep -l -s -x -F -e "$1" "$link_prefix"*.link "$local_link_dir"/90-pvegen-*.link | while read -r obsolete; do
        [ "$obsolete" = "${2:-}" ] || rm "$obsolete"
    done
}
