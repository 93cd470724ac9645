# --- The list of undescribed objects. The step sets $exclusive_rules
#
# An awk program decides on each object, from the facts that these functions print. Its result, $removals, has the
# details of each object, followed by "object VERDICT NAME CAUSE". exclusive/verdicts.awk explains the verdicts.

# shellcheck disable=SC1003,SC2016 # awk text
awk_removals={{ awk("exclusive/model", "exclusive/undescribed", "exclusive/verdicts", "exclusive/storages", "exclusive/grants", "exclusive/effects", "exclusive/print") }}

default_content={{ default_content | string }}

# find_removals: sets $removals. If anything cannot be read, it reports that and fails.
find_removals() {
    removes_now=''
    if is_applying; then removes_now=1; fi
    if removals=$(list_removal_facts |
        declared=$harmless_options awk -v IsApplying="$removes_now" -v DefaultContent="$default_content" \
            "$awk_harmless$awk_object_names$awk_removals"); then
        return 0
    fi
    failed {{ fault("exclusive.unreadable") }} found "$removals" help {{ m("exclusive.unreadable_do") }}
    removals=''
    return 1
}

# list_removal_facts: prints the input of that program. The last line is missing if anything cannot be read.
list_removal_facts() {
    printf '%s\n' "${removal_rules:-}" "$exclusive_rules" "${deleted_objects:-}"
    if is_following_plan; then printf '%s\n' "${approved_plan:-}" | sed -n 's/^change exclusive removal /planned /p'; fi
    # While /etc/pve is not mounted, every file seems to be missing.
    pmxcfs_is_up || return 1
    for removal_source in $removal_sources; do
        cluster_values "$removal_source" || return 1
    done
    list_guest_references && list_acme_references && list_backup_defaults && list_storage_keys &&
        pmxcfs_is_up && echo complete
}

{!# $awk_guests reads lines such as "PATH/100.conf:net0: bridge=vnet1". It sets GuestId and Key, and leaves the
    value in $0. parse_guest_disks prints "NODE TYPE VMID SECTION KEY SOURCE". #!}
# list_guest_references: prints "used OBJECT guest/VMID" for the storages, mappings and VNets of all guests. Their
# snapshots and pending changes count too. It also lists the guests, and the paths that they use.
list_guest_references() {
    printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf |
        sed -n 's|.*/\([^/]*\)/[^/]*/\([0-9]*\)[.]conf$|guest \2 \1|p'
    guest_texts=$(print_guest_lines /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf) || return 1
    printf '%s\n' "$guest_texts" | awk "$awk_properties$awk_guests"'
        Key ~ /^net[0-9]+$/ { print "used", "sdn/vnets.cfg/" get_property($0, "bridge"), "guest/" GuestId }
        Key == "vmstatestorage" { print "used", "storage/" $0, "guest/" GuestId }
        Key ~ /^virtiofs[0-9]+$/ { print "used", "mapping/directory.cfg/" get_source($0), "guest/" GuestId }' ||
        return 1
    referenced_disks=$(printf '%s\n' "$guest_texts" | parse_guest_disks) || return 1
    printf '%s\n' "$referenced_disks" | awk '
        function print_use(name) { print "used", name, guest }
        { guest = "guest/" $3; key = $5; source = $6 }
        source ~ /^mapping=/ { print_use("mapping/" (key ~ /^usb/ ? "usb" : "pci") ".cfg/" substr(source, 9)) }
        source ~ /^\// { print "used-path", guest, substr($0, index($0, " /") + 1) }
        match(source, /^[^\/:]+:/) { print_use("storage/" substr(source, 1, RLENGTH - 1)) }'
}

# list_acme_references: prints "used OBJECT node/NAME" for the ACME plugins of all nodes.
list_acme_references() {
    for node_config in /etc/pve/nodes/*/config; do
        if [ ! -e "$node_config" ]; then continue; fi
        config_owner=${node_config%/config}
        sed -n "s|^acmedomain.*plugin=\([^,[:space:]]*\).*|used priv/acme/plugins.cfg/\1 node/${config_owner##*/}|p" \
            "$node_config" || return 1
    done
}

# list_backup_defaults: prints "used OBJECT FILE" for the storages that this node's backups use by default, and
# their paths (read_vzdump_defaults in PVE::VZDump).
list_backup_defaults() {
    if [ ! -e /etc/vzdump.conf ]; then return 0; fi
    awk -F '[: \t\r]+' "$awk_properties"'
        $1 == "storage" { print "used", "storage/" $2, FILENAME }
        $1 ~ /^(dumpdir|tmpdir|script)$/ && index($0, "/") { print "used-path", FILENAME, substr($0, index($0, "/")) }
        $1 == "fleecing" { print "used", "storage/" get_property($2, "storage"), FILENAME }' /etc/vzdump.conf
}

# list_storage_keys: prints "irreplaceable OBJECT PATH" for the files that "pvesm remove" deletes, and that no server
# can issue again (on_delete_hook in PVE::Storage::PBSPlugin and RBDPlugin).
list_storage_keys() {
    for storage_key in /etc/pve/priv/storage/*.enc /etc/pve/priv/storage/*.master.pem /etc/pve/priv/ceph/*.conf; do
        key_owner=${storage_key##*/}
        case $key_owner in *.master.pem) key_owner=${key_owner%.pem} ;; esac
        if [ -e "$storage_key" ]; then printf 'irreplaceable storage/%s %s\n' "${key_owner%.*}" "$storage_key"; fi
    done
}

# list_removals VERDICT: prints the names of the objects with this verdict.
list_removals() {
    printf '%s\n' "$removals" | sed -n "s/^object $1 \([^ ]*\).*/\1/p"
}

# list_remaining_objects: prints the names of all undescribed objects, except those that Proxmox VE is removing.
list_remaining_objects() {
    printf '%s\n' "$removals" | awk '$1 == "object" && $2 != "leaving" { print $3 }'
}
