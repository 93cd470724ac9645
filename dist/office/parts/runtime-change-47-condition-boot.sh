# --- The condition "boot": the trial of update-grub, and the boot files after a step's files were put back

# try_update_grub: prints the grub.cfg that update-grub would write. If update-grub fails, it prints its output and
# returns 1; any other status means that there is no answer. The trial has a private mount namespace, in which the
# system is read-only and /boot/grub is in memory. os-prober is hidden, because it would mount the guests' disks.
# Without PVE_EFIBOOT_UNSHARED, 000_proxmox_boot_header would refresh the ESPs.
try_update_grub() {
    # shellcheck disable=SC2016 # for that shell
    consult unshare -m --propagation private /bin/sh -c '
        for directory in / /boot /etc /var; do
            if mountpoint -q "$directory"; then mount -n -o remount,bind,ro "$directory" || exit 2; fi
        done
        mount -n -t tmpfs -o mode=700 pvegen /boot/grub || exit 2
        if [ -e /etc/grub.d/30_os-prober ]; then mount -n --bind /dev/null /etc/grub.d/30_os-prober || exit 2; fi
        TMPDIR=/boot/grub PVE_EFIBOOT_UNSHARED=1 timeout 300 update-grub >/boot/grub/output 2>&1
        case $? in
            0) cat /boot/grub/grub.cfg || exit 2 ;;
            124) exit 2 ;;
            *) cat /boot/grub/output && exit 3 ;;
        esac' </dev/null 2>/dev/null
    case $? in 0) ;; 3) return 1 ;; *) return 2 ;; esac
}

# reload_condition_boot: builds the boot files again, if the step has built them from the files that were put back.
reload_condition_boot() {
    if [ -n "${has_reloaded_boot_files:-}" ]; then return 0; fi
    has_reloaded_boot_files=yes
    if [ -n "$(find /boot/ -maxdepth 1 -name 'initr*' -newer "$state_dir/journal/step" 2>/dev/null)" ]; then
        # shellcheck disable=SC2046 # split into words
        run initramfs $(get_initramfs_command)
    fi
    if [ -n "$(print_default_loss "$(list_next_entries)" "$(list_present_entries)")" ]; then
        # shellcheck disable=SC2046 # split into words
        run boot-entries $(get_entries_command)
    fi
    sync -f /boot/. 2>/dev/null || flush /boot/.
}

