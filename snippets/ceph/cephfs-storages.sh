# ---------------------------------------------------------------------------
# Storages on a described CephFS. "pvesm add" mounts an enabled storage and gives up if that fails, but a new file
# system cannot be mounted before other nodes have OSDs. So the storage is added disabled, and then enabled, which does
# not mount it (PVE::API2::Storage::Config, create and update). Proxmox VE mounts it as soon as it can.
# CHAPTER cephfs-storages {{ digest }}
{!# The step "ceph" lists the file systems that are not ready in $waiting_file_systems. A storage in $checked_storages
    is not tested again for being active. change_thing takes the name for the plan from $changed_object. #!}

# want_cephfs_storage FILE-SYSTEM ID -- KEY=VALUE...: ensures that a storage on that CephFS exists. See want_storage.
want_cephfs_storage() {
    # The step "ceph" has already reported why the storage is inactive.
    if is_word "$1" "${waiting_file_systems:-}"; then checked_storages="${checked_storages:-} $2"; fi
    shift
    cephfs_storage=$1
    if [ "$phase" = want ] && [ "$call" != verify ] && [ -n "$makes" ] && is_new_storage "$1"; then
        want_new_cephfs_storage "$@"
        return 0
    fi
    want_storage cephfs "$@"
    if [ "$phase" = want ] && ! is_word disable=0 "$*" && in_its_cluster '' && is_storage_disabled; then
        actual=''
        leave_to_people {{ fault("ceph.storage_disabled", id=v("$1")) }} "storage/$1" \
            {{ m("ceph.storage_disabled_todo", id=v("$1")) }} {{ m("ceph.storage_disabled_do", id=v("$1")) }} false
    fi
}

# want_new_cephfs_storage ID -- KEY=VALUE...: adds the storage disabled, and enables it.
want_new_cephfs_storage() {
    # Remove disable=0 from the arguments.
    for storage_word in "$@"; do
        shift
        if [ "$storage_word" != disable=0 ]; then set -- "$@" "$storage_word"; fi
    done
    in_its_cluster "storage/$1" || return 0
    want_storage cephfs "$@" disable=1
    if [ "$call" = apply ] && is_new_storage "$1"; then return 0; fi # adding it has failed
    thing_lacks="-disable=1$line_break+disable=0" changed_object=storage/$1
    if change_thing pvesm set "$1" --disable 0; then report_outcome is_false is_storage_disabled; fi
    changed_object=''
}

# is_storage_disabled: returns whether the storage $cephfs_storage exists and is disabled.
is_storage_disabled() {
    value_of "storage/$cephfs_storage" disable && [ "$value" != 0 ]
}
