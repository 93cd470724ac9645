# guests_on NODE: the files of its guests.
guests_on() {
    find "/etc/pve/nodes/$1/qemu-server" "/etc/pve/nodes/$1/lxc" -name '*.conf' 2>/dev/null | sort
}

# left_on NODE: what has to leave it first, each with its command.
left_on() {
    explain_ceph_shortage "$1"
    guests_on "$1" | while read -r file; do print_migration "$file" "$1"; done
    awk -v node="$1" '/^[^ \t#]/ { id = $2 }
        $1 == "target" && $2 == node { print "replication " id ": pvesr delete " id "; wait until it is gone from: pvesr list" }
    ' /etc/pve/replication.cfg 2>/dev/null
    list_ceph_removals "$1"
}

call_leaving() {
    [ -n "$1" ] && [ -d "/etc/pve/nodes/$1" ] || refuse "There is no node $1 here. See: ls /etc/pve/nodes"
    left=$(left_on "$1")
    printf '%s\n' "${left:-Nothing is left on $1.}"
    exit 0
}

done_empty() {
    has_left "$1" && return
    # Of one that is off, the guests are asked for before it is taken out.
    if is_on "$1"; then [ -z "$(left_on "$1")" ]; else [ -z "$(guests_on "$1")" ] || skipped='-'; fi
}
lacks_empty() {
    echo "On $1, whose own disks may also have backups, images and templates that you need (pvesm status):"
    left_on "$1"
}
