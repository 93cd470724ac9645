# guests_on NODE: the files of its guests.
guests_on() {
    find "/etc/pve/nodes/$1/qemu-server" "/etc/pve/nodes/$1/lxc" -name '*.conf' 2>/dev/null | sort
}

# left_on NODE: what has to leave it first, each with its command.
left_on() {
    guests_on "$1" | while read -r file; do print_migration "$file" "$1"; done
    awk -v node="$1" '/^[^ \t#]/ { id = $2 }
        $1 == "target" && $2 == node { print "replication " id ": pvesr delete " id "; wait until it is gone from: pvesr list" }
    ' /etc/pve/replication.cfg 2>/dev/null
    [ -e /etc/pve/ceph.conf ] || return 0
    ceph=$(timeout 20 ceph node ls 2>/dev/null) || { echo 'Ceph does not answer: ceph -s'; return; }
    for kind in osd mon mds mgr; do
        for id in $(printf '%s' "$ceph" | tr -d ' \t\n' | tr '}' '\n' | sed -n "s/.*\"$kind\":{.*\"$1\":\[\([^]]*\)\].*/\1/p" | tr -d '"' | tr , ' '); do
            # pveceph takes one at a time, and none that is in or up (PVE/API2/Ceph/OSD.pm, destroyosd).
            if [ "$kind" = osd ]; then
                echo "Ceph, one after the other: ceph osd out $id; until ceph osd safe-to-destroy osd.$id; do sleep 60; done;" \
                    "systemctl stop ceph-osd@$id; pveceph osd destroy $id"
            else
                echo "Ceph: pveceph $kind destroy $id"
            fi
        done
    done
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
