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

# rename_old_link_files: earlier versions wrote 50-pve-NAME.link, which Proxmox VE takes for one of its own pins.
rename_old_link_files() {
    old_files=$(list_old_link_files)
    [ -n "$old_files" ] || return 0
    # Proxmox's helper may have renamed them at an earlier boot, and the network configuration may use those names now.
    pin_virtual_functions
    for file in $old_files; do
        run mv "$file" "$link_prefix${file##*/50-pve-}" || exit 1
    done
}

# write_link_file NAME MATCH
write_link_file() {
    mkdir -p "$link_dir"
    if ! { format_link_file "$1" "$2" >"$link_prefix$1.new" && sync "$link_prefix$1.new"; }; then
        fail "Cannot write $link_prefix$1.link. Check the free space on that file system."
    fi
    remove_link_files "$2" "$link_prefix$1.link"
    mv "$link_prefix$1.new" "$link_prefix$1.link"
}

# remove_link_files MATCH [EXCEPTION]: removes the files that this script has written for the device.
remove_link_files() {
    grep -l -s -x -F -e "$1" "$link_prefix"*.link | while read -r obsolete; do
        [ "$obsolete" = "${2:-}" ] || rm "$obsolete"
    done
}
