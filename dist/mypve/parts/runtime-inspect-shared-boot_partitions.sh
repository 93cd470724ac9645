# list_boot_partitions [missing]: prints the UUID of each listed ESP that exists, or of each that does not. The tool
# skips the missing ones, and still succeeds (update_esp_func in zz-proxmox-boot).
list_boot_partitions() {
    query_file /etc/kernel/proxmox-boot-uuids /etc/kernel/pve-efiboot-uuids |
        awk 'NF && !seen[$0]++' | while read -r partition_id; do
        if [ -e "/dev/disk/by-uuid/$partition_id" ]; then partition_state=present; else partition_state=missing; fi
        if [ "$partition_state" = "${1:-present}" ]; then printf '%s\n' "$partition_id"; fi
    done
}

