# ---------------------------------------------------------------------------
# Storages that offer the guests of an ESXi server for import.
# CHAPTER esxi {{ digest }}

# need_same_esxi_server ID SERVER: requires that an existing storage has this server, unless Proxmox VE is old enough to
# change it (options in PVE::Storage::ESXiPlugin).
need_same_esxi_server() {
    if [ "$phase" != need ] || [ -z "$makes" ] || package_older libpve-storage-perl 9.1.21; then return 0; fi
    if ! value_of "storage/$1" server || [ "$value" = "$2" ]; then return 0; fi
    need_failed {{ fault("thing.other", thing=v("storage/$1"), found=v("server=$value")) }} \
        {{ m("storage.esxi_server_do", id=v("$1")) }}
}
