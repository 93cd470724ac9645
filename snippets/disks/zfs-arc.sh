# ---------------------------------------------------------------------------
# The size limit of ZFS's cache, the ARC, as in "Limit ZFS Memory Usage" of Proxmox VE's manual.
# CHAPTER zfs-arc {{ digest }}

{!# The "x" after the content protects its final newlines. For want_content, '' sets no file mode, and "edited"
    means that the file also has lines that we do not manage. #!}
# want_zfs_arc_max BYTES: sets the limit in /etc/modprobe.d/zfs.conf and in the running kernel.
want_zfs_arc_max() {
    arc_file=/etc/modprobe.d/zfs.conf
    arc_content=$(format_zfs_options "$1" <"$(existing "$arc_file")" && printf x) || arc_content=''
    want_content "$arc_file" "$arc_content" '' edited
    if [ "$phase" = need ]; then
        need_valid_arc_max "$1"
        return 0
    fi
    arc_found=$(get_arc_statistic c_max)
    if [ "$arc_found" = "$1" ]; then
        same {{ m("disks.arc_is", bytes=v("$1")) }}
    else
        # The old value can vary between boots, so it is not given as a "-" line, which a plan would compare.
        differs {{ fault("disks.arc_is", bytes=v("$1")) }} \
            {{ m("disks.arc") }} {{ m("disks.arc_set", bytes=v("$1")) }} "zfs_arc_max: $arc_found -> $1" set_arc_max "$1"
    fi
    # With the root file system on ZFS, the initramfs loads the module, and has its own copy of the file.
    if ! grep -q -e '^[^ ]* / zfs ' /proc/self/mounts; then return 0; fi
    if [ "$(cat "$(existing "$arc_file")" && printf x)" != "$arc_content" ] || is_initramfs_older "$arc_file"; then
        check_boot_update initramfs || return 0
        arc_command=$(get_initramfs_command)
        # shellcheck disable=SC2086 # split into words
        differs {{ fault("disks.old_initramfs") }} \
            initramfs {{ m("unit.to_run", command=v("$arc_command")) }} '' run initramfs $arc_command
    fi
}

# format_zfs_options BYTES <FILE: prints the file with zfs_arc_max set to BYTES. All other options and lines stay.
format_zfs_options() {
    awk -v option="zfs_arc_max=$1" '
        !is_continued { is_zfs = $1 == "options" && $2 == "zfs" }
        is_zfs { count += gsub(/zfs_arc_max=[^ \t\\]*/, option) }
        { is_continued = /\\$/; print }
        END { if (!count) print "options zfs " option }'
}

# need_valid_arc_max BYTES: requires that ZFS is loaded and will accept the limit, now and after a reboot.
need_valid_arc_max() {
    arc_memory=$(get_arc_statistic memory_all_bytes)
    if [ -z "$(get_arc_statistic c_max)" ]; then
        need_failed {{ fault("disks.no_arc") }} {{ m("disks.no_zfs_do") }}
    elif [ -n "$arc_memory" ] && awk -v limit="$1" -v memory="$arc_memory" 'BEGIN { exit !(limit + 0 >= memory + 0) }'; then
        need_failed {{ fault("disks.arc_large", bytes=v("$1"), memory=v("$arc_memory")) }} {{ m("disks.arc_large_do") }}
    fi
    for arc_other in /etc/modprobe.d/*.conf; do
        if [ "$arc_other" = "$arc_file" ] || [ ! -f "$arc_other" ]; then continue; fi
        if sed 's/#.*//' "$arc_other" | tr -s ' \t' '[\n*]' | grep -e '^zfs_arc_max=' | grep -q -v -x -e "zfs_arc_max=$1"; then
            need_failed {{ fault("disks.arc_elsewhere", path=v("$arc_other")) }} {{ m("disks.arc_elsewhere_do") }}
        fi
    done
}

# get_arc_statistic NAME: prints a current value of the ARC; nothing if ZFS is not loaded.
get_arc_statistic() {
    awk -v name="$1" '$1 == name { print $3 }' "$(existing /proc/spl/kstat/zfs/arcstats)"
}

# is_initramfs_older FILE: returns whether the newest initramfs was created before FILE was last changed.
is_initramfs_older() {
    [ -z "$(find /boot -maxdepth 1 -name 'initrd.img-*' -newer "$1" 2>/dev/null)" ]
}
