# ---------------------------------------------------------------------------
# Kernel parameters and modules: their requirements, and their effect on the running kernel.
# CHAPTER kernel {{ digest }}

# need_boot_loader: requires a boot loader whose entries the script can update.
need_boot_loader() {
    if [ "$phase" != need ]; then return 0; fi
    if [ -z "$(get_boot_tool)" ]; then
        need {{ check("kernel.loader") }} {{ m("kernel.loader_do") }} has_grub
        return 0
    fi
    need {{ check("kernel.partition") }} {{ m("kernel.partition_do") }} has_boot_partition
    # GRUB passes BOOT_IMAGE. For systemd-boot, the tool would copy the running command line if the file were missing.
    if [ -e /etc/kernel/cmdline ] || ! grep -q -e 'BOOT_IMAGE=' /proc/cmdline; then
        need {{ check("kernel.cmdline") }} {{ m("kernel.cmdline_do") }} has_root_in_cmdline
    fi
}

# has_grub: returns whether GRUB is installed and configured.
has_grub() {
    command -v update-grub >/dev/null && [ -f /boot/grub/grub.cfg ]
}

# has_boot_partition: returns whether one of the tool's partitions exists. It skips the missing ones, and still succeeds
# (update_esp_func in zz-proxmox-boot).
has_boot_partition() {
    cat /etc/kernel/proxmox-boot-uuids /etc/kernel/pve-efiboot-uuids 2>/dev/null | while read -r partition_id; do
        if [ -n "$partition_id" ] && [ -e "/dev/disk/by-uuid/$partition_id" ]; then echo found; fi
    done | grep -q .
}

# has_root_in_cmdline: returns whether the tool accepts /etc/kernel/cmdline (update_esps in zz-proxmox-boot).
has_root_in_cmdline() {
    head -n 1 "$(existing /etc/kernel/cmdline)" | grep -q -e 'root='
}

# need_initramfs_tool: requires a program that rebuilds the initramfs, which has its own copy of /etc/modprobe.d.
need_initramfs_tool() {
    if ! command -v make-initrd >/dev/null; then need_commands update-initramfs; fi
}

# need_dispensable_module MODULE: requires that the node can boot and be reached without this driver.
need_dispensable_module() {
    if [ "$phase" != need ]; then return 0; fi
    module_users=$(list_essential_devices | while read -r essential_device; do
        if list_device_modules "$essential_device" | grep -q -x -e "$1"; then echo "${essential_device##*/}"; fi
    done | sort -u | paste -s -d ' ' -)
    need {{ check("kernel.dispensable", module=v("$1"), devices=v("$module_users")) }} {{ m("kernel.dispensable_do") }} \
        test -z "$module_users"
}

# list_essential_devices: prints the sysfs directory of each NIC that is up, and of each disk of the root file system.
list_essential_devices() {
    grep -s -l -x up /sys/class/net/*/operstate | sed 's|/operstate$||'
    # /proc/self/mounts may call the device /dev/root.
    findmnt -n -v -o SOURCE,FSTYPE / | while read -r root_source root_type; do
        if [ "$root_type" = zfs ]; then
            zpool list -H -v -L -P "${root_source%%/*}" | awk '$1 ~ /^\// { print $1 }'
        else
            printf '%s\n' "$root_source"
        fi
    done | while read -r root_device; do
        lsblk -n -r -s -o KNAME "$root_device" 2>/dev/null | sed 's|^|/sys/class/block/|'
    done
}

# list_device_modules DIRECTORY: prints the modules that drive a device, and the controllers that it is attached to.
list_device_modules() {
    device_path=$(readlink -f "$1")
    while [ -n "$device_path" ]; do
        readlink "$device_path/driver/module"
        device_path=${device_path%/*}
    done | sed 's|.*/||'
}

# need_loadable_module MODULE: requires that the module is not built into the kernel, which ignores /etc/modprobe.d.
need_loadable_module() {
    if [ "$phase" != need ]; then return 0; fi
    if tr - _ <"$(existing "/lib/modules/$(uname -r)/modules.builtin")" | grep -q -e "/$1[.]ko\$"; then
        need_failed {{ fault("kernel.built_in", module=v("$1")) }} {{ m("kernel.built_in_do", module=v("$1")) }}
    fi
}

# want_module_loaded MODULE: ensures that the module is loaded. Sets $has_unloaded_modules if it is not yet.
want_module_loaded() {
    # This prints what modprobe would load: nothing for a loaded or built-in module.
    if ! module_actions=$(modprobe -n -v "$1" 2>/dev/null); then
        module_actions=unknown
        if [ "$phase" = need ] && ! will_install_any; then
            need_failed {{ fault("kernel.no_module", module=v("$1")) }} {{ m("kernel.no_module_do") }}
        fi
    fi
    if [ -n "$module_actions" ]; then has_unloaded_modules=yes; fi
    if [ "$phase" = need ]; then
        need_not_blacklisted "$1"
    elif [ -z "$module_actions" ]; then
        same {{ m("kernel.loaded", module=v("$1")) }}
    else
        differs {{ fault("kernel.loaded", module=v("$1")) }} {{ m("kernel.module", module=v("$1")) }} {{ m("kernel.load") }} '' \
            run modprobe modprobe "$1"
    fi
}

# need_not_blacklisted MODULE: requires that no other file blacklists the module, because systemd would not load it at
# boot (module_load_and_warn in module-util.c). Proxmox's kernel packages blacklist all watchdog modules.
need_not_blacklisted() {
    blacklist_file=$(read_modprobe_settings |
        awk -v module="$1" '$2 == module && $3 == "blacklist" && $1 !~ /\/zz-pvegen[.]conf$/ { print $1; exit }')
    if [ -n "$blacklist_file" ]; then
        need_failed {{ fault("kernel.blacklisted", module=v("$1"), path=v("$blacklist_file")) }} {{ m("kernel.blacklisted_do") }}
    fi
}

# expect_kernel_parameters PARAMETERS: tests that the boot entries have them, and the running kernel too unless a reboot
# is pending.
expect_kernel_parameters() {
    if [ "$phase" != want ] || is_outdated boot-entries; then return 0; fi
    if ! has_grub_entry "$1"; then
        if [ "$call" = apply ]; then stop {{ m("kernel.overridden") }} {{ m("kernel.overridden_do") }}; fi
    elif [ -z "$reboot_reasons" ]; then
        actual=$(list_missing_words "$1" "$(cat /proc/cmdline)")
        leave_to_people {{ check("kernel.running") }} {{ m("kernel.running_todo") }} {{ m("kernel.running_do") }} test -z "$actual"
    fi
}

# expect_module_unloaded MODULE: tests that a blacklisted module is not loaded, unless it is waiting for a reboot.
expect_module_unloaded() {
    if [ "$phase" != want ] || is_outdated initramfs || is_word "$1" "$reboot_reasons"; then return 0; fi
    actual=$(grep -s -e "^$1 " /proc/modules | cut -d ' ' -f 1-4)
    leave_to_people {{ check("kernel.unloaded", module=v("$1")) }} {{ m("kernel.unloaded_todo") }} \
        {{ m("kernel.unloaded_do", module=v("$1")) }} test -z "$actual"
}
