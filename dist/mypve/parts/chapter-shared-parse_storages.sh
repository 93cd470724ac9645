# ---------------------------------------------------------------------------
# CHAPTER shared-parse_storages 266e97145d7961d1bc899c1ffaff3df5cd55b012a1b0665e643810933e893b55

# parse_storages <STORAGE.CFG: prints "ID TYPE SHARED ENABLED NODES" for each storage. SHARED and ENABLED are 1 or 0.
# NODES has commas, or is "-" for all nodes. Some types are always shared, and every node has the storage "local"
# (parse_config in PVE::Storage::Plugin).
parse_storages() {
    awk "$awk_sections"'
        Key == "" && !(SectionId in type) { ids[++count] = SectionId }
        Key == "" { type[SectionId] = SectionType }
        !((SectionId, Key) in option) { option[SectionId, Key] = Value }
        END {
            if (!("local" in type)) type[ids[++count] = "local"] = "dir"
            for (number = 1; number <= count; number++) {
                id = ids[number]
                nodes = id == "local" ? "" : option[id, "nodes"]
                gsub(/[ \t,;]+/, ",", nodes)
                is_shared = type[id] ~ /^(iscsi|iscsidirect|nvmeof|nfs|cifs|glusterfs|rbd|cephfs|zfs|drbd|pbs)$/
                if (option[id, "shared"] == "1") is_shared = 1
                print id, type[id], is_shared, (option[id, "disable"] != "1"), (nodes == "" ? "-" : nodes)
            }
        }'
}

