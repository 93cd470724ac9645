# list_guest_disks: prints the records of parse_guest_disks for the VMs and containers of all nodes. It fails if their
# configurations cannot be read, as when pve-cluster is stopped.
list_guest_disks() {
    # pmxcfs always provides the link. A new node gets the folder only from "pvecm updatecerts".
    [ -L /etc/pve/local ] || [ -d /etc/pve/nodes ] || return 1
    set -- /dev/null
    for guest_file in /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf; do
        if [ -e "$guest_file" ]; then set -- "$@" "$guest_file"; fi
    done
    # The exit status of grep is 1 if there are no lines.
    guest_lines=$(grep -a -H -e '' "$@") || [ "$?" = 1 ] || return 1
    printf '%s\n' "$guest_lines" | parse_guest_disks
}

# parse_guest_disks <LINES: prints "NODE TYPE VMID SECTION KEY SOURCE" for each disk, mount point, unused volume, snippet
# and passed-through device. LINES are PATH:TEXT, as from grep -H. TYPE is qemu-server or lxc. SECTION is "-" for the
# current configuration, else the name in brackets: a snapshot, PENDING and so on. SOURCE may contain spaces. It is
# STORAGE:VOLUME or a path, except for these keys: hostpciN and usbN have an address or mapping=NAME, and
# lxc.cgroup*.devices.allow has MAJOR:MINOR (parse_vm_config in PVE::QemuServer, parse_pct_config in PVE::LXC::Config).
parse_guest_disks() {
    awk '
        function print_record(source) {
            if (source !~ /^(none|cdrom|spice)?$/)
                print part[depth - 2], part[depth - 1], part[depth] + 0, section, key, source
        }
        function print_each(list, separator,    count, items, item) {
            count = split(list, items, separator)
            for (item = 1; item <= count; item++) print_record(items[item])
        }
        # The source is the option without a name, at any position (parse_property_string in PVE::JSONSchema).
        function find_source(    count, options, option) {
            count = split($0, options, ",")
            for (option = 1; option <= count; option++)
                if (sub(/^(file|volume|path|host)=/, "", options[option]) || options[option] ~ /^(mapping=.*|[^=]+)$/)
                    return options[option]
        }
        !match($0, /^[^:]*\/(qemu-server|lxc)\/[0-9]+[.]conf:/) { next }
        {
            if (path != substr($0, 1, RLENGTH)) section = "-"
            path = substr($0, 1, RLENGTH)
            $0 = substr($0, RLENGTH + 1)
            depth = split(path, part, "/")
            sub(/[ \t\r]+$/, "")
        }
        /^\[[^ \t]+\]$/ { section = substr($0, 2, length($0) - 2) }
        !match($0, /^[a-z][a-z0-9_.-]*/) { next }
        {
            key = substr($0, 1, RLENGTH)
            sub(/^[a-z0-9_.-]*[ \t]*[:=][ \t]*/, "")
        }
        key ~ /^((ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp|dev|usb)[0-9]+|rootfs|vmstate)$/ { print_record(find_source()) }
        key ~ /^hostpci[0-9]+$/ { print_each(find_source(), ";") }
        key == "hookscript" { print_record($0) }
        key == "cicustom" { gsub(/(^|,)[a-z]+=/, ","); print_each($0, ",") }
        key == "fleecing-images" { print_each($0, ",") }
        key == "lxc.mount.entry" && /^\// { print_record($1) }
        key ~ /^lxc[.]cgroup2?[.]devices[.]allow$/ && $1 == "b" { print_record($2) }
        key == "args" {
            for (text = $0; match(text, /\/dev\/[^ \t,"\047]+/); text = substr(text, RSTART + RLENGTH))
                print_record(substr(text, RSTART, RLENGTH))
        }'
}
