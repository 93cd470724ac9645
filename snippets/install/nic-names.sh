# --- The names of the NICs. The link files are in /etc, because the initramfs gets none from /usr/local (hooks/udev in
# initramfs-tools). Without them it assigns the default names, and two NICs that have exchanged those block each other.
# $records describes the running network, with a line "nic NAME MAC MTU" for each NIC.

stage_link_files() {
    list_pinnable_nics | while read -r nic mac; do
        link_text=$(format_link_file "$nic" "MACAddress=$mac") ||
            fail "Cannot read the names of the NIC $nic. See: ip link show dev $nic"
        printf '%s\n' "$link_text" | stage_file "/etc/systemd/network/90-pvegen-$nic.link" || exit 1
    done || exit 1
}

# list_pinnable_nics: prints "NAME MAC". NICs that share a MAC address cannot be pinned by it.
list_pinnable_nics() {
    say "$records" | awk '$1 == "nic" { print $2, $3 }' | sort -k 2 | uniq -u -f 1 |
        awk -v swappable=" $(list_swappable_nics) " '!index(swappable, " " $1 " ")'
}

# list_swappable_nics: prints the kernel's names, such as eth0, on one line if there are several. udev cannot give a NIC
# a name that the kernel has just given to another one.
list_swappable_nics() {
    say "$records" | awk '$1 == "nic" && $2 ~ /^eth[0-9]+$/ { print $2 }' | paste -s -d ' ' - | grep ' '
}

list_nic_name_obstacles() {
    swappable=$(list_swappable_nics) || return 0
    if ! keeps_kernel_names "$swappable"; then
        say "The NICs $swappable have names that the kernel also uses, so udev cannot pin them." \
            'Rename them to lan0, lan1 and so on (with netplan: set-name), reboot, and describe the new names.'
    fi
}

# keeps_kernel_names "NIC...": returns whether their names depend on neither cloud-init nor netplan, which both end.
# cloud-init can swap two names, and netplan can keep a name that udev would otherwise replace.
keeps_kernel_names() {
    for nic in $1; do
        # NET_NAME_RENAMED in linux/netdevice.h
        if grep -q -s -x 4 "/sys/class/net/$nic/name_assign_type"; then return 1; fi
    done
    [ -z "$(list_netplan_files)" ] || grep -q -s -w -F net.ifnames=0 /proc/cmdline
}

# list_netplan_files: netplan turns these into link files at each boot. Those take precedence over ours, and over those
# of Proxmox's pinning tool.
list_netplan_files() {
    for netplan_file in /etc/netplan/*.yaml; do
        if [ -f "$netplan_file" ]; then say "$netplan_file"; fi
    done
}

has_initramfs_tools() {
    command -v update-initramfs >/dev/null
}

describe_nic_name_changes() {
    netplan_files=$(list_netplan_files | paste -s -d ' ' -)
    [ -z "$netplan_files" ] || say "netplan's files are moved to the backup: $netplan_files"
    if has_initramfs_tools; then say 'The initramfs of the running kernel is rebuilt, so that it has the NIC names.'; fi
    if swappable=$(list_swappable_nics); then
        say "Warning: the NICs $swappable are not pinned, because udev cannot swap the kernel's names." \
            'If a kernel finds them in another order, the server loses its network.'
    fi
}
