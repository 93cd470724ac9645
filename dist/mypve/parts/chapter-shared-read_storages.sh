# ---------------------------------------------------------------------------
# CHAPTER shared-read_storages d50910095a01b6c43f8b40b5018e8a0b267ebf793386a5e02c85832bcd70646f

# read_storages: prints the records of parse_storages for this cluster.
read_storages() {
    query_file /etc/pve/storage.cfg | parse_storages
}

