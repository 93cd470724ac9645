# ---------------------------------------------------------------------------
# CHAPTER shared-read_storages 6e4d2f3385911d15dda773765fcfdcd9a483262aea0f2ee22d5de0f57872ba35

# read_storages: prints the records of parse_storages for this cluster.
read_storages() {
    if [ -r /etc/pve/storage.cfg ]; then parse_storages </etc/pve/storage.cfg; else parse_storages </dev/null; fi
}

