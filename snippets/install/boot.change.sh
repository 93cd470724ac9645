# --- The trial of Proxmox's kernel. Each stage takes effect by one atomic change of custom.cfg, and can be repeated.
{!# $boot_custom is that GRUB file. Its block "default" keeps the running kernel as GRUB's default, and its
    block "trial" selects Proxmox's kernel for 15 minutes. $boot_return_unit reboots the node unless the trial is
    confirmed. #!}

# pin_running_kernel: makes it GRUB's default, unless it is the kernel on trial. This cancels an earlier trial.
pin_running_kernel() {
    if runs_proxmox_kernel && grep -q -s -x '# BEGIN pvegen-default' "$boot_custom"; then return 0; fi
    require_bootable_kernel "$(uname -r)" && replace_boot_blocks 'default|trial' "$(print_default_block "$(uname -r)")"
}

# start_kernel_trial: makes GRUB select Proxmox's kernel during the next minutes. The caller reboots.
start_kernel_trial() {
    boot_kernel=$(find_proxmox_kernel)
    if [ -z "$boot_kernel" ]; then
        echo "/boot has no Proxmox kernel. Reinstall its package, and try again." >&2
        return 1
    fi
    pin_running_kernel && require_bootable_kernel "$boot_kernel" || return 1
    # With this parameter, the initramfs also reboots instead of opening a shell (panic in its scripts/functions).
    boot_parameters=panic=10
    # An unattended reboot would stop at the passphrase prompt.
    if ! has_encrypted_root; then
        write_boot_file "/etc/systemd/system/$boot_return_unit" "$(print_return_unit)" || return 1
        boot_parameters="$boot_parameters systemd.wants=$boot_return_unit"
    fi
    replace_boot_blocks trial "$(print_trial_block "$boot_kernel" "$boot_parameters")"
}

# confirm_kernel: ends the trial, and leaves the choice of the kernel to the user's GRUB settings again.
confirm_kernel() {
    if systemctl is-active --quiet "$boot_return_unit"; then systemctl stop "$boot_return_unit" || return 1; fi
    replace_boot_blocks 'default|trial' '' && write_boot_file "/etc/systemd/system/$boot_return_unit" '' || return 1
    case $(get_default_kernel) in
        *-pve) ;;
        *) echo "Warning: the next boot will not use Proxmox's kernel. Set GRUB_DEFAULT to it, and run update-grub." ;;
    esac
}

require_bootable_kernel() {
    is_kernel_bootable "$1" && return 0
    echo "The kernel $1 lacks its initramfs or GRUB entry. Run: update-initramfs -c -k $1 && update-grub" >&2
    return 1
}

# replace_boot_blocks PATTERN BLOCK: removes the matching blocks from custom.cfg, and appends BLOCK.
replace_boot_blocks() {
    boot_text=$(print_custom_without "$1" && printf '%s' "$2") || return 1
    write_boot_file "$(readlink -m "$boot_custom")" "$boot_text"
}

# write_boot_file PATH TEXT: replaces the file atomically and keeps its mode, or removes it if TEXT is empty. It flushes
# the whole file system, because GRUB does not read the journal.
write_boot_file() {
    if [ -z "$2" ]; then
        rm -f "$1" "$1.pvegen-new"
    else
        { [ ! -e "$1" ] || cp -p "$1" "$1.pvegen-new"; } &&
            printf '%s\n' "$2" >"$1.pvegen-new" && sync -f "${1%/*}" && mv -f "$1.pvegen-new" "$1"
    fi && sync -f "${1%/*}" && return 0
    rm -f "$1.pvegen-new"
    echo "Cannot write $1. Make sure that its file system is writable and not full, and try again." >&2
    return 1
}
