# The configurations of VMs and containers.

# awk_guests: reads lines of the form PATH:TEXT, as from grep -H. It sets GuestNode, GuestType (qemu-server or lxc),
# GuestId, Section and Key for the rules that follow it, leaves the value in $0, and skips all other lines. Section is
# "-" for the current configuration, else the name in brackets: a snapshot, PENDING and so on (parse_vm_config in
# PVE::QemuServer, parse_pct_config in PVE::LXC::Config).
# shellcheck disable=SC2016 # awk text
awk_guests='
    !match($0, /^[^:]*\/(qemu-server|lxc)\/[0-9]+[.]conf:/) { next }
    {
        if (GuestPath != substr($0, 1, RLENGTH)) Section = "-"
        GuestPath = substr($0, 1, RLENGTH)
        $0 = substr($0, RLENGTH + 1)
        GuestDepth = split(GuestPath, GuestParts, "/")
        GuestNode = GuestParts[GuestDepth - 2]
        GuestType = GuestParts[GuestDepth - 1]
        GuestId = GuestParts[GuestDepth] + 0
        sub(/[ \t\r]+$/, "")
    }
    /^\[[^ \t]+\]$/ { Section = substr($0, 2, length($0) - 2) }
    !match($0, /^[a-z][a-z0-9_.-]*/) { next }
    {
        Key = substr($0, 1, RLENGTH)
        sub(/^[a-z0-9_.-]*[ \t]*[:=][ \t]*/, "")
    }
'

# awk_properties: defines functions for values of the form "SOURCE,NAME=VALUE,...". The source is the property without
# a name, at any position, or has the name of the default key (parse_property_string in PVE::JSONSchema).
awk_properties='
    function get_property(text, name) {
        if (!match("," text, "," name "=[^,]*")) return ""
        return substr(text, RSTART + length(name) + 1, RLENGTH - length(name) - 2)
    }
    function get_source(text,    count, properties, number) {
        count = split(text, properties, ",")
        for (number = 1; number <= count; number++) {
            text = properties[number]
            if (sub(/^(file|volume|path|host|dirid)=/, "", text) || text ~ /^(mapping=.*|[^=]+)$/) return text
        }
        return ""
    }
    function is_true(text) { return tolower(text) ~ /^(1|on|yes|true)$/ }
    function is_volume_key(key) { return key ~ /^((ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)[0-9]+|rootfs)$/ }
    # The pattern is that of drive_is_cloudinit in PVE::QemuServer::Drive.
    function is_cloudinit(volume) {
        return GuestType != "lxc" && volume !~ /^\// &&
            volume ~ /[:\/](vm-[0-9]+-)?cloudinit([.](raw|qcow|qcow2|qed|vmdk|cloop))?$/
    }
'

# print_guest_lines FILE...: prints the input of awk_guests for those of the files that exist. It fails if one of them
# cannot be read.
print_guest_lines() {
    for guest_file in "$@"; do
        shift
        if [ -e "$guest_file" ]; then set -- "$@" "$guest_file"; fi
    done
    # The exit status of grep is 1 if there are no lines.
    run_query grep -a -H -e '' /dev/null "$@" || [ "$?" = 1 ]
}

# get_guest_option FILE KEY: prints the value of an option in the guest's current configuration, or nothing.
get_guest_option() {
    print_guest_lines "$1" | awk -v key="$2" "$awk_guests"'Section == "-" && Key == key'
}

# list_guest_configs NODE: prints the configuration files of the node's guests.
list_guest_configs() {
    for guest_directory in "/etc/pve/nodes/$1/lxc" "/etc/pve/nodes/$1/qemu-server"; do
        query_tree "$guest_directory" -ignore_readdir_race -name '*.conf'
    done | sort
}

# has_guests NODE: returns whether the node has a VM or a container. It starts no process.
has_guests() {
    for guest_config in "/etc/pve/nodes/$1/qemu-server/"*.conf "/etc/pve/nodes/$1/lxc/"*.conf; do
        if [ -e "$guest_config" ]; then return 0; fi
    done
    return 1
}

# find_guest_node VMID: prints the node that has the guest's configuration; nothing if there is no such guest.
find_guest_node() {
    for guest_config in /etc/pve/nodes/*/qemu-server/"$1.conf" /etc/pve/nodes/*/lxc/"$1.conf"; do
        if [ -e "$guest_config" ]; then
            guest_config=${guest_config%/*/*}
            printf '%s\n' "${guest_config##*/}"
        fi
    done
}

# get_guest_tool FILE: prints the command that manages the guest with this configuration.
get_guest_tool() {
    case $1 in
        */lxc/*) echo pct ;;
        *) echo qm ;;
    esac
}

# has_onboot_option FILE: returns whether the guest starts at boot, unless HA manages it. A template never does.
has_onboot_option() {
    print_guest_lines "$1" | awk "$awk_properties$awk_guests"'
        Section == "-" && is_true($0) { is_set[Key] = 1 }
        END { exit !is_set["onboot"] || is_set["template"] }'
}

# list_guests_with_process: prints the running guests on one line. Unlike "qm list", it is fast, and works without
# /etc/pve (instance_running_locally in PVE::QemuServer::Helpers, list_active_containers in PVE::LXC).
list_guests_with_process() {
    for pid_file in /run/qemu-server/*.pid; do
        if grep -q -s -a -F -e "$pid_file" "/proc/$(cat "$pid_file" 2>/dev/null)/cmdline"; then
            printf ' %s' "$(basename "$pid_file" .pid)"
        fi
    done
    sed -n 's|.* @/var/lib/lxc/\([0-9]*\)/command$| \1|p' /proc/net/unix | sort -u | tr -d '\n'
}

# list_boot_guests STORAGE: prints the guests of this node that start at boot and use the storage, on one line.
list_boot_guests() {
    print_guest_lines /etc/pve/local/qemu-server/*.conf /etc/pve/local/lxc/*.conf |
        awk -v storage="$1:" "$awk_properties$awk_guests"'
            Section != "-" { next }
            Key == "onboot" && is_true($0) { starts[GuestId] = 1 }
            Key !~ /^unused/ && (index("," $0, "," storage) || index($0, "=" storage)) { uses[GuestId] = 1 }
            starts[GuestId] && uses[GuestId] && !seen[GuestId]++ { printf "%d ", GuestId }'
}
