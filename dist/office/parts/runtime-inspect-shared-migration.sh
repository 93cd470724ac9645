# list_transfer_networks: prints the networks that datacenter.cfg sets for migration and replication.
list_transfer_networks() {
    query_file /etc/pve/datacenter.cfg | sed -n -E 's#^(migration|replication):.*network=([0-9A-Fa-f:./]+).*#\2#p' |
        sort -u
}

