# ---------------------------------------------------------------------------
# OSDs with described settings. They apply when an OSD is created; for an existing one they are only compared.
# CHAPTER osd-settings {{ digest }}

# expect_osd_class DISK CLASS: compares the device class of the OSDs on the disk. A change moves data, so it is a manual
# task.
expect_osd_class() {
    if [ "$phase" = need ] || [ -z "${osd_map:-}" ]; then return 0; fi
    ceph_disk=$1
    for class_volume in $(list_osd_volumes); do
        parse_osd_volume "$class_volume"
        actual=$(list_osd_tree '' | awk -v id="$osd_id" '$1 "" == id && $3 != "-" { print $3 }')
        # An OSD gets its class when it first starts.
        if [ "$osd_role" != block ] || [ -z "$actual" ]; then continue; fi
        leave_to_people {{ check("ceph.osd_class", id=v("$osd_id"), class=v("$2")) }} {{ m("ceph.osd_class_todo") }} \
            {{ m("ceph.osd_class_do", id=v("$osd_id"), class=v("$2")) }} test "$actual" = "$2"
    done
}

# expect_osd_encryption DISK 0|1: compares whether the OSDs on the disk are encrypted.
expect_osd_encryption() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_disk=$1
    for encrypted_volume in $(list_osd_volumes); do
        parse_osd_volume "$encrypted_volume"
        if [ "$osd_role" != block ] || [ -z "$osd_id" ]; then continue; fi
        actual=0
        if is_osd_encrypted; then actual=1; fi
        leave_to_people {{ check("ceph.osd_encryption", id=v("$osd_id")) }} {{ m("ceph.osd_encryption_todo") }} \
            {{ m("ceph.osd_encryption_do") }} test "$actual" = "$2"
    done
}

# is_osd_encrypted: returns whether the volume $osd_path has the tag that ceph_volume/devices/lvm/prepare.py sets.
is_osd_encrypted() {
    run_query lvs --noheadings -o lv_tags "$osd_path" | grep -q -F -e ceph.encrypted=1
}

# expect_key_in_copy DISK: makes want_recent_copy write a new copy if none has the key of the disk's encrypted OSD
expect_key_in_copy() {
    if [ "$phase" = need ]; then return 0; fi
    ceph_disk=$1 has_keyed_osd=''
    for keyed_volume in $(list_osd_volumes); do
        parse_osd_volume "$keyed_volume"
        if [ "$osd_role" != block ] || [ -z "$osd_id" ]; then continue; fi
        has_keyed_osd=yes
        if is_osd_encrypted && ! grep -q -e "^$osd_uuid " "$(existing "$state_dir/copy/osds")"; then
            # shellcheck disable=SC2034 # read by another chapter
            osd_without_copy=osd.$osd_id
        fi
    done
    # shellcheck disable=SC2034
    if [ -z "$has_keyed_osd" ]; then awaits_encrypted_osd=yes; fi
}
