# --- The kernel command line, the boot entries and the initramfs.
# The notes in /run/pvegen/kernel let list_reboot_reasons compare the running kernel with the next boot. They have the
# settings before our first change, and each update of the boot files since.

# note_running_kernel MODULES: notes the settings that the running kernel has, before they change; see
# list_reboot_reasons. This covers MODULES, and those that the last script configured.
note_running_kernel() {
    if ! grep -q -s -e '^parameters' /run/pvegen/kernel; then
        add_kernel_note "parameters $(get_described_parameters)"
        if is_outdated initramfs || is_outdated boot-entries; then add_kernel_note interrupted; fi
    fi
    for noted_module in $1 $(read_modprobe_settings | awk '$1 ~ /\/zz-pvegen[.]conf$/ { print $2 }'); do
        if grep -q -e "^module $noted_module " /run/pvegen/kernel; then continue; fi
        if grep -q -s -e "^$noted_module " /proc/modules; then
            add_kernel_note "module $noted_module $(get_module_settings "$noted_module")"
        fi
    done
}

# note_kept_parameter WORD: notes that the deletion of this parameter needs no reboot.
note_kept_parameter() {
    add_kernel_note "kept $1"
}

# add_kernel_note LINE: appends a line to the notes on the running kernel, which a reboot removes.
add_kernel_note() {
    printf '%s\n' "$1" >>/run/pvegen/kernel || cannot_write /run/pvegen/kernel
}

# edit_kernel_cmdline PATH SELECTORS PARAMETERS: merges the parameters into the file, and records what they replace.
edit_kernel_cmdline() {
    for_each_line record_replaced_words "$(merge_kernel_cmdline replaced "$2" "$3")"
    cmdline_text=$(merge_kernel_cmdline text "$2" "$3") || return 1
    cmdline_first=$(cat "$(existing "$state_dir/first$1")")
    # Replaced words come back at the end of the line. The original has them in their places.
    if [ -z "$3" ] && [ -z "$(list_missing_words "$cmdline_text" "$cmdline_first")" ] &&
        [ -z "$(list_missing_words "$cmdline_first" "$cmdline_text")" ]; then
        mark_pending boot-entries
        restore_original "$1"
    else
        write_file "$1" "$cmdline_text$line_break"
    fi
}

# record_replaced_words 'SELECTOR WORD...': records the words that a described parameter replaces.
record_replaced_words() {
    record_entry "${1%% *}" "${1#* }"
}

# update_boot_files initramfs|boot-entries COMMAND...: runs the command. Until it has succeeded, each apply repeats it.
update_boot_files() {
    mark_pending "$1"
    note_default_entry
    run "$@" || return 1
    # These programs leave their files in the page cache.
    sync -f /boot/. 2>/dev/null || flush /boot/.
    note_default_entry
    if [ "$1" = boot-entries ]; then add_kernel_note updated; else add_kernel_note initramfs; fi
    forget_pending "$1"
}

# note_default_entry: notes the checksum of the default boot entry.
note_default_entry() {
    add_kernel_note "entry $(print_entry_checksum)"
}

# note_boot_changes 'ENTRY INITRAMFS': notes how the boot files differ from this earlier output of print_boot_checksums.
note_boot_changes() {
    boot_checksums=$(print_boot_checksums)
    entry_now=${boot_checksums%% *}
    if [ "${1%% *}" != "$entry_now" ]; then add_kernel_note "entry ${1%% *}${line_break}entry $entry_now"; fi
    if [ "${1#* }" != "${boot_checksums#* }" ]; then add_kernel_note initramfs; fi
}

# make_all_initrds: rebuilds the initramfs of each kernel on ALT Linux, where make-initrd takes one at a time.
make_all_initrds() {
    for initrd_kernel in /lib/modules/*; do
        if [ -e "/boot/vmlinuz-${initrd_kernel##*/}" ]; then make-initrd -k "${initrd_kernel##*/}" || return 1; fi
    done
}

