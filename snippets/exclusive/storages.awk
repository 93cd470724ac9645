# Finds the users of a storage that do not name it. Proxmox VE neither unmounts a removed storage nor logs out of its
# iSCSI target (delete in PVE::API2::Storage::Config), so such a user fails only after the next reboot.

# Links the paths in the options of a storage, a directory mapping or a backup job.
function link_paths(name,    i, items, count) {
    for (i = 1; i <= LocatesCount; i++) {
        if (!starts_with(name, LocatesFrom[i])) continue
        for (count = split(get_value(name, LocatesKey[i]), items, /[,;]/); count > 0; count--) {
            sub(/^path=/, "", items[count])
            link_path(name, items[count])
        }
    }
}

function link_external_paths(    i) {
    for (i = 1; i <= PathCount; i++) link_path(PathUsers[i], ExternalPaths[i])
}

# A path uses the storage in which it lies. A directory that a guest gets also uses the storages below it.
function link_path(user, path,    storage, roots, count) {
    if (path !~ /^\//) return
    path = normalize_path(path)
    if (!HasStorageRoots++) find_storage_roots()
    for (storage in StorageRoots) {
        if (storage == user) continue
        for (count = split(StorageRoots[storage], roots, "\n"); count > 0; count--) {
            if (!starts_with(path, roots[count]) && !(user ~ /^(guest|mapping)\// && starts_with(roots[count], path)))
                continue
            if (is_present(user)) add_user(storage, user)
            else add_external_user(storage, user)
        }
    }
}

# Sets StorageRoots to the directories of each undescribed storage, one on each line.
function find_storage_roots(    name, type) {
    for (name in IsUndescribed) {
        if (name !~ /^storage\//) continue
        type = Object[name, "type"]
        add_storage_root(name, Present[name, "path"])
        # This is the default of check_config in these plugins.
        if (type ~ /^(nfs|cifs|cephfs|glusterfs)$/ && Present[name, "path"] == "")
            add_storage_root(name, "/mnt/pve/" get_id(name))
        if (type ~ /^lvm/) add_storage_root(name, "/dev/" Present[name, "vgname"])
        if (type != "zfspool") continue
        add_storage_root(name, Present[name, "mountpoint"])
        add_storage_root(name, "/" Present[name, "pool"])
        add_storage_root(name, "/dev/zvol/" Present[name, "pool"])
    }
}

function add_storage_root(name, path) {
    if (path == "") return
    path = normalize_path(path)
    if (name in StorageRoots) path = StorageRoots[name] "\n" path
    StorageRoots[name] = path
}

# Returns the path with one final slash. Non-ASCII text is escaped only in some sources, so it all counts as equal.
function normalize_path(path) {
    path = path "/"
    gsub(/(%[89A-F][0-9A-F]|[^ -~])+/, "?", path)
    while (sub(/\/[.]?\//, "/", path)) continue
    return path
}

# A shared volume group without "base" may be on any SAN storage, as it is when multipath lies in between.
function link_possible_bases(name,    other) {
    if (get_value(name, "type") !~ /^lvm(,|$)/ || !is_enabled(get_value(name, "shared"))) return
    if (get_value(name, "base") ~ /[^,]/) return
    for (other in IsUndescribed)
        if (other ~ /^storage\// && Object[other, "type"] ~ /^(iscsi|nvmeof)$/) add_user(other, name)
}
