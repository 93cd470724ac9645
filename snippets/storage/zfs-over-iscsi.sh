# ---------------------------------------------------------------------------
# ZFS over iSCSI. Proxmox VE manages the volumes as root on the server, with an SSH key that never leaves the cluster.
# CHAPTER zfs-over-iscsi {{ digest }}

# expect_zfs_server_key SERVER: reports a manual task if the cluster has no SSH key for the server. See zfs_request in
# PVE::Storage::ZFSPlugin.
expect_zfs_server_key() {
    if [ "$phase" != want ] || ! in_its_cluster ''; then return 0; fi
    set -- "$1" "/etc/pve/priv/zfs/${1}_id_rsa"
    actual=''
    leave_to_people {{ check("storage.zfs_key", server=v("$1")) }} {{ m("storage.zfs_key_todo") }} \
        {{ m("storage.zfs_key_do", server=v("$1"), key=v("$2")) }} test -s "$2"
}
