# ---------------------------------------------------------------------------
# CHAPTER shared-awk_obstacles 32d7d52190922b0ad437ad5cf018c01bea8601114c0c953565580f01b6c7519a

# awk_obstacles: the rules of list_migration_obstacles for each option of the guest. Key is its name, $0 its value, and
# Section its snapshot, or "-" for the current configuration.
# shellcheck disable=SC2016 # awk text
awk_obstacles='
    function report(line) { if (!reported[line]++) print line }
    function report_offline(reason) { if (GuestType != "lxc") report("offline " reason) }
    function is_medium(volume) {
        return volume == "cdrom" || get_property($0, "media") == "cdrom" && volume !~ /^\// && !is_cloudinit(volume)
    }
    function is_foreign(volume) {
        if (!match(volume, /[:\/](vm|subvol|base|basevol)-[0-9]+-[^\/]*$/)) return 0
        return substr(volume, RSTART) !~ ("^.[a-z]+-" GuestId "-")
    }
    function check_mapping(kind, name) {
        if (!mapped[kind, name]) report("unmapped " Key " " name)
        if (!migrates_live[kind, name]) report_offline(Key)
    }
    function check_volume(volume, storage) {
        if (is_medium(volume)) {
            report("cd " Key " " volume)
        } else if (volume ~ /^\//) {
            if (!is_true(get_property($0, "shared"))) report((GuestType == "lxc" ? "bind " : "disk ") Key " " volume)
        } else {
            report((Key ~ /^unused/ ? "unused " : "local ") Key " " volume)
            if (is_foreign(volume)) report("foreign " Key " " volume)
            if (type[storage] !~ /^(dir|btrfs|zfspool|lvm|lvmthin)?$/ && !absent[storage])
                report("immobile " Key " " volume)
            if (volume ~ /base(vol)?-[0-9]+-[^\/]*\//) report("clone " Key " " volume)
        }
    }
    function check_snapshot(volume, storage) {
        if (volume ~ /^\//) return
        if (is_medium(volume) || type[storage] !~ /^(zfspool|btrfs)$/ && volume !~ /[.]qcow2$/)
            report("snapshot " Section " " volume)
        else if (!has_replica[GuestId, node]) report_offline("snapshots")
    }

    { source = get_source($0); storage = substr(source, 1, index(source, ":") - 1) }
    (is_volume_key(Key) || Key == "vmstate") && absent[storage] && !is_medium(source) { report("absent " storage) }
    Section ~ /^(PENDING$|pve:|special:)/ { next }
    is_volume_key(Key) && source != "none" && !is_cloudinit(source) && !shared[storage] {
        if (Section == "-") check_volume(source, storage); else check_snapshot(source, storage)
    }
    Section != "-" { next }
    Key == "lock" { report("locked " $0) }
    Key ~ /^(usb|hostpci)[0-9]+$/ && sub(/^mapping=/, "", source) {
        check_mapping(Key ~ /^usb/ ? "usb" : "pci", source)
        next
    }
    Key ~ /^virtiofs[0-9]+$/ { check_mapping("directory", source) }
    Key ~ /^((usb|hostpci|serial|parallel|dev)[0-9]+|ivshmem)$/ && source !~ /^(spice|socket)$/ {
        report("device " Key " " (source == "" ? $0 : source))
    }
    Key == "lxc.mount.entry" && /^\// { report("raw " Key " " $1) }
    Key ~ /^(amd-sev|intel-tdx)$/ || Key == "vga" && get_property($0, "clipboard") == "vnc" { report_offline(Key) }
    END { if (is_replicated[GuestId] && !has_replica[GuestId, node]) report_offline("replication") }
'

