# The disks and devices of guests.
# For "scsi0: local:100/a.raw,size=8G", awk_guests sets Key to scsi0 and $0 to the value, and get_source returns the
# volume. Section is "-" for the current configuration.

# list_guest_disks: prints the records of parse_guest_disks for the VMs and containers of all nodes. It fails if their
# configurations cannot be read, as when pve-cluster is stopped.
list_guest_disks() {
    # pmxcfs always provides the link. A new node gets the folder only from "pvecm updatecerts".
    [ -L /etc/pve/local ] || [ -d /etc/pve/nodes ] || return 1
    guest_lines=$(print_guest_lines /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf) || return 1
    parse_guest_disks <<END
$guest_lines
END
}

# parse_guest_disks <LINES: prints "NODE TYPE VMID SECTION KEY SOURCE" for each disk, mount point, unused volume,
# snippet and passed-through device; see awk_guests. SOURCE may contain spaces. It is STORAGE:VOLUME or a path, but
# hostpciN and usbN have an address or mapping=NAME, and lxc.cgroup*.devices.allow has MAJOR:MINOR.
parse_guest_disks() {
    awk "$awk_properties$awk_guests"'
        function print_record(source) {
            if (source !~ /^(none|cdrom|spice)?$/) print GuestNode, GuestType, GuestId, Section, Key, source
        }
        function print_each(list, separator,    count, items, item) {
            count = split(list, items, separator)
            for (item = 1; item <= count; item++) print_record(items[item])
        }
        is_volume_key(Key) || Key ~ /^((dev|usb)[0-9]+|vmstate)$/ { print_record(get_source($0)) }
        Key ~ /^hostpci[0-9]+$/ { print_each(get_source($0), ";") }
        Key == "hookscript" { print_record($0) }
        Key == "cicustom" { gsub(/(^|,)[a-z]+=/, ","); print_each($0, ",") }
        Key == "fleecing-images" { print_each($0, ",") }
        Key == "lxc.mount.entry" && /^\// { print_record($1) }
        Key ~ /^lxc[.]cgroup2?[.]devices[.]allow$/ && $1 == "b" { print_record($2) }
        Key == "args" {
            for (text = $0; match(text, /\/dev\/[^ \t,"\047]+/); text = substr(text, RSTART + RLENGTH))
                print_record(substr(text, RSTART, RLENGTH))
        }'
}

# list_attached_disks NODE|\* VMID|\*: prints "NODE VMID KEY SHARED REPLICATE SOURCE" for each disk that holds data of
# these guests. SHARED and REPLICATE are the disk's options, as 1 or 0. It omits templates, snapshots, CD-ROMs,
# cloud-init and unused disks, and the bind and device mounts of containers.
list_attached_disks() {
    # shellcheck disable=SC2086 # the arguments are patterns
    print_guest_lines /etc/pve/nodes/$1/qemu-server/$2.conf /etc/pve/nodes/$1/lxc/$2.conf |
        awk "$awk_properties$awk_guests"'
            Section != "-" { next }
            Key == "template" && is_true($0) { is_template[GuestId] = 1 }
            !is_volume_key(Key) || Key ~ /^unused/ || get_property($0, "media") == "cdrom" { next }
            { source = get_source($0) }
            source !~ /[:\/]/ || source ~ /:iso\// || is_cloudinit(source) { next }
            GuestType == "lxc" && source ~ /^\// { next }
            {
                is_shared = is_true(get_property($0, "shared"))
                replicates = get_property($0, "replicate") == "" || is_true(get_property($0, "replicate"))
                guest[++count] = GuestId
                record[count] = GuestNode " " GuestId " " Key " " is_shared " " replicates " " source
            }
            END { for (number = 1; number <= count; number++) if (!is_template[guest[number]]) print record[number] }'
}
