# ---------------------------------------------------------------------------
# Storages: defined once for the whole cluster, used by each node with what that node has.
# CHAPTER storages {{ digest }}

# want_storage TYPE ID FIXED... -- KEY=VALUE...: makes a storage; see want_thing.
want_storage() {
    storage_type=$1 storage_id=$2 storage_add="pvesm add $1 $2"
    shift 2
    # PVE has it by itself, also where its file does not say so yet.
    if [ "$storage_id" = local ]; then storage_add='pvesm set local'; fi
    other_do={{ m("storage.other_do", id=v("$storage_id")) }}
    want_thing "storage/$storage_id" "$storage_add" "pvesm set $storage_id" "type=$storage_type" "$@"
}

# is_new_storage ID: tells whether it is yet to be made. What else it lacks on this node is told by expect_storages.
is_new_storage() {
    ! value_of "storage/$1" type
}

# expect_storages ID...: proves that each is active on this node, and writable if it holds backups or guest disks.
# One that is not keeps nobody from the rest.
expect_storages() {
    if [ "$phase" = need ] || [ "$call" = check ] || { [ "$node" != "$maker" ] && ! is_member; }; then return 0; fi
    if [ "$call" = apply ]; then within 10 storages_are_active "$@"; else storages_are_active "$@"; fi
    for storage_id in "$@"; do expect_usable_storage "$storage_id"; done
}
