# ---------------------------------------------------------------------------
# CHAPTER shared-parse_guest_disks 7f44d01cb22b1cf29f45f968286a2a912aab5f606cad47f59043b8884629a3be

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

