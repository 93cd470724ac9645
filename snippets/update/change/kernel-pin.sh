# follow_kernel_series: moves the pin to the newest installed release of the described series, if that can boot.
follow_kernel_series() {
    due_pin=$(find_due_pin) && is_pin_applied || return 0
    [ -z "$(list_missing_pool_features "$due_pin")" ] || return 0
    # If this marker stays, the node is not rebooted until its script has finished the boot entries.
    unfinished_entries=/var/lib/pvegen/$cluster/pending/boot-entries
    say kernel >"$unfinished_entries" && sync "$unfinished_entries" || return 1
    # Only "refresh" writes the EFI system partitions, and protects the kernel from "apt autoremove".
    proxmox-boot-tool kernel pin "$due_pin" && proxmox-boot-tool refresh || return 1
    sync -f /etc/kernel /boot/. && rm "$unfinished_entries"
}
