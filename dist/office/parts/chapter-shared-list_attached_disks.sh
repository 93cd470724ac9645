# ---------------------------------------------------------------------------
# CHAPTER shared-list_attached_disks b9c09996aa3d40a9b4f94a0fa2b10ea08d06f61c3d42e300038179845802c9c1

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

