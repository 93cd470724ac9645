# ---------------------------------------------------------------------------
# Storages. They are defined once for the cluster, and each node activates them itself.
# CHAPTER storages {{ digest }}
{!# FIXED options cannot change later. $maker is the node that creates the storages; another node sees them only after
    its join. #!}

# want_storage TYPE ID FIXED... -- KEY=VALUE...: ensures that the storage exists with these options. See want_thing.
want_storage() {
    storage_type=$1 storage_id=$2 storage_add="pvesm add $1 $2${initial_options:+ $initial_options}"
    shift 2
    # This storage is built in, even if storage.cfg does not list it yet.
    if [ "$storage_id" = local ]; then storage_add='pvesm set local'; fi
    check_storage_volumes "$storage_type" "$storage_id" "type=$storage_type" "$@" || return 0
    # want_thing gives this advice if one of the FIXED options differs.
    other_do={{ m("storage.other_do", id=v("$storage_id")) }}
    thing_guard=guard_pruning
    want_thing "storage/$storage_id" "$storage_add" "pvesm set $storage_id" "type=$storage_type" "$@"
    thing_guard=''
}

# is_new_storage ID: returns whether the storage does not exist yet. expect_storages checks an existing one.
is_new_storage() {
    ! value_of "storage/$1" type
}

# need_storage_program STORAGE PROGRAM PACKAGE: requires that the program is installed, or that this run installs it.
need_storage_program() {
    need {{ check("storage.tool", tool=v("$2"), id=v("$1")) }} {{ m("storage.tool_do", package=v("$3")) }} \
        will_have_program "$2" "$3"
}

# need_no_local_ceph_key STORAGE: requires that Proxmox VE has no local Ceph key to copy to the storage.
need_no_local_ceph_key() {
    need {{ check("storage.no_key", id=v("$1")) }} {{ m("storage.no_key_do", id=v("$1")) }} \
        test ! -e /etc/pve/priv/ceph.client.admin.keyring
}

# has_step_on_storages: returns whether a step may use the files on a storage. It relies on expect_storages, because
# "pvesm status" also mounts them (storage_info in PVE::Storage).
has_step_on_storages() {
    case " $step_names " in
        *' copy '* | *' downloads '* | *' site-'*) return 0 ;;
        *) return 1 ;;
    esac
}

# expect_storages ID...: checks that each storage is active on this node, and writable if it holds backups or guest
# disks. A failure does not stop the remaining steps.
expect_storages() {
    if [ "$phase" = need ] || [ "$call" = check ] || { [ "$node" != "$maker" ] && ! is_member; }; then return 0; fi
    if can_leave_test_to_verify && ! has_step_on_storages; then return 0; fi
    if [ "$call" = apply ]; then within 10 storages_are_active "$@"; else read_storage_states "$@"; fi
    for storage_id in "$@"; do await_ceph_storage "$storage_id" expect_usable_storage "$storage_id"; done
}
