# ---------------------------------------------------------------------------
# Keeping the volumes of guests reachable. Proxmox VE changes a storage without looking at them (update in
# PVE::API2::Storage::Config).
# A volume's record is "NODE GUEST-TYPE VMID SNAPSHOT KEY VOLUME", with "-" for no snapshot.
# CHAPTER storage-volumes {{ digest }}
{!# Each WORD is a described option, KEY=VALUE. "cluster_values storage" prints "storage/ID KEY VALUE". #!}

# check_storage_volumes TYPE ID WORD...: refuses each change of the storage that may cut off a volume, and then fails.
# apply checks again just before the change, because /etc/pve may have been unreadable at its start.
check_storage_volumes() {
    changed_storage_type=$1 changed_storage=$2 thing=storage/$2
    shift 2
    # Only the run that would change the storage tests it.
    if [ -z "$makes" ] || [ "${secret:-$thing}" != "$thing" ] || [ ! -d /etc/pve/nodes ]; then return 0; fi
    if [ "$phase" = want ] && [ "$call" != apply ]; then return 0; fi
    if ! storage_volumes=$(list_storage_volumes); then
        refuse_storage_change {{ fault("storage.guests_unknown", id=v("$changed_storage")) }} \
            {{ m("storage.guests_unknown_do") }}
        return 1
    fi
    if [ -z "$storage_volumes" ] || { [ "$node" != "$maker" ] && ! is_member; }; then return 0; fi

    # thing_is sets $thing_lacks to pairs of lines "-KEY=OLD" and "+KEY=NEW", and $other_is if it is another storage.
    thing_create='' thing_change='' cut_status=0
    if [ "$changed_storage" != local ] && is_new_storage "$changed_storage"; then return 0; fi
    if thing_is "$@" || [ -n "$other_is" ]; then return 0; fi
    while IFS='=' read -r _ cut_old && IFS='=' read -r cut_key cut_new; do
        cut_key=${cut_key#+}
        cut_volumes=$(printf '%s\n' "$storage_volumes" |
            select_cut_volumes "$cut_key" "$cut_old" "$cut_new" | summarize_volumes)
        if [ -z "$cut_volumes" ]; then continue; fi
        cut_command=$(as_typed pvesm set "$changed_storage" "--$cut_key" "$cut_new") cut_status=1
        if [ -z "$cut_new" ]; then cut_command=$(as_typed pvesm set "$changed_storage" --delete "$cut_key"); fi
        refuse_storage_change {{ fault("storage.cuts_volumes", option=v("$cut_key"), id=v("$changed_storage"), volumes=v("$cut_volumes")) }} \
            {{ m("storage.cuts_volumes_do", command=v("$cut_command")) }}
    done <<END
$thing_lacks
END
    return "$cut_status"
}

# refuse_storage_change --fault ID TEXT ADVICE
refuse_storage_change() {
    if [ "$phase" = need ]; then need_failed "$@"; else failed "$1" "$2" "$3" help "$4"; fi
}

# list_storage_volumes: prints the records of list_guest_disks for $changed_storage, and for the LVM storages
# that have their base on it. It omits the ISO images and snippets of snapshots, without which a guest still starts.
list_storage_volumes() {
    storage_volumes=$(list_guest_disks) || return 1
    if [ -z "$storage_volumes" ]; then return 0; fi
    { cluster_values storage; printf '%s\n' "$storage_volumes"; } | awk -v id="$changed_storage" '
        $1 ~ /^storage\// { if ($2 == "base" && index($3, id ":") == 1) is_built_on_it[substr($1, 9)]; next }
        { is_snapshot = $4 != "-"; is_volume = split($6, part, ":") >= 2; storage = part[1]; name = part[2] }
        !is_volume || is_snapshot && name ~ /^(iso|snippets)\// { next }
        storage == id || storage in is_built_on_it'
}

# select_cut_volumes KEY OLD NEW <RECORDS: prints the records of the volumes that may become unreachable by this change.
# A VM does not start if the storage lacks the content type of a volume (check_volume_storage_type in PVE::QemuServer).
select_cut_volumes() {
    if is_storage_change_safe "$@"; then return 0; fi
    awk -v key="$1" -v old="$2" -v new="$3" -v id="$changed_storage" -v node="$node" \
        -v is_mounted="$(has_mountpoint "$@" && echo yes)" '
        function has(list, word) { gsub(/[; ]/, ",", list); return list == "" || index("," list ",", "," word ",") }
        function loses(word) { return has(old, word) && !has(new, word) }
        # Two content types include the narrower ones of Proxmox VE 9.3 (content_allows in PVE::Storage::Common).
        function expand(list) { sub(/images/, "vm-vol,vm-state", list); sub(/rootdir/, "ct-vol", list); return list }
        BEGIN { if (key == "content") { old = expand(old); new = expand(new) } }
        { guest_node = $1; guest_type = $2; guest_key = $5; volume = $6 }
        key == "nodes" && !loses(guest_node) { next }
        { content = guest_type == "lxc" ? "ct-vol" : volume ~ /[:\/]vm-[0-9]+-state-/ ? "vm-state" : "vm-vol" }
        volume ~ /:iso\// { content = "iso" }
        guest_key == "hookscript" || guest_key == "cicustom" { content = "snippets" }
        key == "content" && !(index(volume, id ":") == 1 && loses(content)) { next }
        # The mounts of other nodes are unknown.
        is_mounted && guest_node == node { next }
        { print }'
}

# is_storage_change_safe KEY OLD NEW: returns whether all volumes are known to stay reachable. The first options apply
# only to backups or new volumes, or choose how to access the same data (the options of PVE::Storage::*Plugin).
is_storage_change_safe() {
{% for options in safe_storage_options | rows(70) %}
    if is_word "$1" {{ options | join(" ") }}; then return 0; fi
{% endfor %}
    case $1 in
        disable) [ "${3:-0}" = 0 ] ;;
        is_mountpoint) [ "${3:-0}" = 0 ] || { has_mountpoint "$@" && value_of "$thing" shared && [ "$value" != 0 ]; } ;;
        pool) [ "${2:-rbd}" = "$3" ] ;;
        monhost | portals) printf '%s\n' "$2" "$3" | have_common_server ;;
        # The "secret" command sets the password or key of the new account along with its name.
        username | domain)
            [ -n "${secret:-}" ] || grep -q -s -x -F -e "[client.$3]" "/etc/pve/priv/ceph/$changed_storage.keyring" ||
                { [ "$changed_storage_type" = cephfs ] && [ "${2:-admin}" = "${3:-admin}" ]; } # the default user
            ;;
        *) return 1 ;;
    esac
}

# has_mountpoint KEY OLD NEW: returns whether KEY is is_mountpoint, and the new mount point is mounted on this node.
has_mountpoint() {
    [ "$1" = is_mountpoint ] || return 1
    if [ "$3" = 1 ]; then value_of "$thing" path && is_mounted "$value"; else is_mounted "$3"; fi
}

# have_common_server <LISTS: returns whether two lines of Ceph monitors or NVMe portals share a host, and so lead to the
# same data.
have_common_server() {
    awk '{
        for (i = split($0, servers, /[,; ]+/); i > 0; i--) {
            host = servers[i]
            if (host ~ /^\[/ || host !~ /:.*:/) sub(/:(3300|6789|4420)$/, "", host)
            gsub(/\[|\]/, "", host)
            if (NR == 1) is_old[host] = 1
            else if (host in is_old) is_common = 1
        }
    } END { exit !is_common }'
}

# summarize_volumes <RECORDS: prints up to five volumes with their guests, on one line.
summarize_volumes() {
    awk '{ node = $1; guest = ($2 == "lxc" ? "CT " : "VM ") $3; volume = $6 }
        !seen[volume]++ && ++count <= 5 { names = names ", " volume " (" guest ", " node ")" }
        END { if (count) print substr(names, 3) (count > 5 ? " (+" count - 5 ")" : "") }'
}
