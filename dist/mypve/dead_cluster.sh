#!/bin/sh
# For the day on which the Proxmox VE cluster mypve is dead: no quorum,
# /etc/pve lost, nodes gone for good. Run it as root on a node that is still
# there, or on a new machine in its place.
#   sh dead_cluster.sh                     looks, changes nothing, and says what to do first
#   sh dead_cluster.sh quorum NODE...      these nodes are off and stay off: the others go on without them
#   sh dead_cluster.sh guests NODE         the guests of a node that is off, and which of them can start here
#   sh dead_cluster.sh guests NODE ID...   takes these over to this node; starts none
#   sh dead_cluster.sh restore             the copies of /etc/pve that this node keeps
#   sh dead_cluster.sh restore DATE        makes this node what it was at that time, with the cluster's key
#   sh dead_cluster.sh unpack DATE FOLDER  writes the files of that copy to a new folder
# It ends with 0 if all is well or done, 1 if not, 78 if it refuses and has changed nothing.
#
# pvegen made it together with the nodes' scripts. Keep it with them, outside of the cluster.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 077

cluster='mypve'
# Each node with its addresses.
nodes='pve1=10.0.0.251 pve2=10.0.0.252'
copies=/var/lib/pvegen/$cluster/copies
database=/var/lib/pve-cluster/config.db
here=$(uname -n)
here=${here%%.*}

say() {
    printf '%s\n' "$@"
}

refuse() {
    say "Nothing was changed: $1" >&2
    shift
    [ "$#" -eq 0 ] || say "$@" >&2
    exit 78
}

# --- Looking

# has_quorum: /etc/pve is there, and says that its cluster has quorum.
has_quorum() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members | grep -q -e "\"cluster\":{\"name\":\"$cluster\".*\"quorate\":1"
}

# answers ADDRESS: a machine is there. A firewall may drop one kind of question, but hardly both.
answers() {
    ping -c 1 -W 2 "$1" >/dev/null 2>&1 || ssh-keyscan -T 3 "$1" 2>/dev/null | grep -q .
}

# state_of NODE=ADDRESS,...: "quorum", "on" or "off". A node answers on any of its addresses.
state_of() {
    for address in $(say "${1#*=}" | tr , ' '); do
        answers "$address" || continue
        # From pve-cluster 8.0.6 on Proxmox VE keeps the host keys there.
        known=/etc/pve/nodes/${1%%=*}/ssh_known_hosts
        [ -r "$known" ] || known=/root/.ssh/known_hosts
        if ssh -n -o BatchMode=yes -o ConnectTimeout=5 -o "HostKeyAlias=${1%%=*}" -o "UserKnownHostsFile=$known" \
            "root@$address" 'tr -d " \t\n" </etc/pve/.members' 2>/dev/null | grep -q -F '"quorate":1'; then
            say quorum
        else
            say on
        fi
        return 0
    done
    say off
}

# look_around: the other nodes by their state: $off, $on and $quorate.
look_around() {
    off='' on='' quorate=''
    for node in $nodes; do
        name=${node%%=*}
        [ "$name" != "$here" ] || continue
        case $(state_of "$node") in
            quorum) quorate="$quorate $name" ;;
            on) on="$on $name" ;;
            *) off="$off $name" ;;
        esac
    done
}

# number WHAT: what corosync says of the votes.
number() {
    corosync-quorumtool -s 2>/dev/null | sed -n "s/^$1: *\([0-9]*\).*/\1/p"
}

is_among() {
    case " $2 " in *" $1 "*) ;; *) return 1 ;; esac
}

look() {
    look_around
    say "Node $here, cluster $cluster" "  on, with quorum:   ${quorate:- none of the others}" "  on, without:       ${on:- none of the others}" \
        "  off, or cut off:   ${off:- none}" "  votes:              $(number 'Total votes') of $(number 'Expected votes'); needed: $(number Quorum)" \
        "  copies of /etc/pve: $(list_copies | tail -n 1 | grep . || say none)" ''
    if has_quorum; then
        say "This node has quorum: the cluster lives.${off:+ Start what is off:$off.}"
        return 0
    elif [ ! -e /etc/corosync/corosync.conf ] && [ -z "$quorate" ]; then
        say 'This machine is in no cluster. If it takes the place of a lost node, it needs a copy of /etc/pve: sh dead_cluster.sh restore'
    elif [ ! -e /etc/corosync/corosync.conf ]; then
        say "The cluster lives, on$quorate, and has all of /etc/pve; this machine is not in it. It joins by its own script, after what was there" \
            "under its name is removed: pvegen diff --replaced $here --runbook DIR"
    elif [ -n "$quorate" ]; then
        say "The cluster lives, on$quorate; this node is cut off. Mend its network (corosync-cfgtool -s), then here:" \
            '  systemctl restart corosync pve-cluster' "Never give this node quorum by itself: its guests may run on$quorate by now."
        is_sound "$database" ||
            say "Its copy of /etc/pve is damaged; it gets a new one from the others:" \
                "  systemctl stop pve-cluster; mv $database* /root/; systemctl start pve-cluster"
    elif ! is_sound "$database"; then
        say "$database is lost or damaged. Put back a copy: sh dead_cluster.sh restore"
    elif ! systemctl is-active corosync pve-cluster >/dev/null 2>&1; then
        say 'Its services do not run. Start them, and read why they ended:' '  systemctl start corosync pve-cluster; journalctl -b -u corosync -u pve-cluster'
    elif [ -n "$off" ]; then
        say "First start the nodes that are off:$off. With enough of them the cluster is back by itself, and nothing is lost." \
            'Only if they cannot start today, and you have seen that they are off:' "  sh dead_cluster.sh quorum$off"
    else
        say 'All nodes are on, and do not see one another. Mend the network between them (corosync-cfgtool -s), then on each:' \
            '  systemctl restart corosync'
    fi
    return 1
}

# --- Quorum without some nodes

give_quorum() {
    look_around
    ! has_quorum || refuse 'this node has quorum.'
    [ -n "$(number 'Total votes')" ] || refuse 'corosync does not run here.' 'systemctl start corosync; journalctl -b -u corosync'
    [ -z "$quorate" ] || refuse "the cluster has quorum, on$quorate. Two halves would start the same guests."
    for name in "$@"; do
        is_among "$name" "$off" || refuse "$name is not off." 'A node that is on runs its guests, whether it sees the others or not. Switch it off, or bring it back.'
    done
    for name in $off; do
        is_among "$name" "$*" || refuse "$name is off, too. Start it, or name it as well."
    done
    # Whoever is on and unseen could do the same, and both halves would go on.
    for name in $on; do
        corosync-quorumtool -l 2>/dev/null | grep -q -w -e "$name" -e "$(addresses_of "$name")" ||
            refuse "$name is on, but corosync does not see it." "There: systemctl restart corosync; then again."
    done
    say "Without $*: /etc/pve can be changed, and guests started, until corosync starts anew here. HA recovers its resources" \
        "from there within minutes, unless they are frozen. What comes back takes over what /etc/pve has here by then."
    pvecm expected "$(number 'Total votes')" || exit 1
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        ! has_quorum || { say 'This node has quorum.' "Next, if need be: sh dead_cluster.sh guests $1"; return 0; }
        sleep 1
    done
    say 'There is no quorum yet. See: pvecm status' >&2
    return 1
}

# addresses_of NODE: as a pattern of grep.
addresses_of() {
    say "$nodes" | tr ' ' '\n' | sed -n "s/^$1=//p" | sed 's/[.]/[.]/g; s/,/\\|/g'
}

# --- Guests of a node that is off

# local_disks CONFIGURATION: the disks of a guest that this node cannot reach: on storages that each node has for itself, or that
# are for other nodes (PVE/Storage/Plugin.pm, SHARED_STORAGE; PVE/Storage.pm, storage_check_node).
local_disks() {
    { cat /etc/pve/storage.cfg 2>/dev/null; say '-- guest'; sed '/^\[/,$d' "$1"; } | awk -v node="$here" '
        /^-- guest/ { is_guest = 1; next }
        !is_guest && /^[a-z]+:/ { id = $2; if ($1 ~ /^(nfs|cifs|rbd|cephfs|iscsi|iscsidirect|glusterfs|zfs|drbd|pbs):$/) shared[id] }
        !is_guest && $1 == "shared" && $2 == 1 { shared[id] }
        !is_guest && $1 == "nodes" { $1 = ""; if (($0 " ") !~ ("[ ,;]" node "[ ,;]")) elsewhere[id] }
        is_guest && /^(ide|sata|scsi|virtio|efidisk|tpmstate|rootfs|mp|unused)[0-9]*:/ && !/media=cdrom/ {
            split($2, part, /[:,]/)
            if (!(part[1] in shared) || part[1] in elsewhere) printf "%s ", part[1] ":" part[2]
        }'
}

# ha_state vm|ct GUEST: what high availability is to do with it; nothing where it does not know the guest.
ha_state() {
    awk -v kind="$1:" -v id="$2" '
        /^[^ \t#]/ { is_of = $1 == kind && $2 == id || $1 == kind id; if (is_of) state = "started" }
        is_of && $1 == "state" { state = $2 }
        END { if (state != "") print state }' /etc/pve/ha/resources.cfg 2>/dev/null
}

# flatten_json: converts the JSON on standard input to one "PATH VALUE" line for each scalar value.
# {"a":{"b":["x y",2]}} becomes "/a/b/0 x y" and "/a/b/1 2". Spaces and slashes in keys become underscores. In strings
# only \", \\ and \/ are unescaped. Text before the first bracket, such as a warning, is ignored. The exit status is 1
# if the input holds no complete object or array.
flatten_json() {
    # Each record ends at a double quote, so records alternate between strings and the text around them.
    awk '
        function current_path(    level, path) {
            for (level = 1; level <= depth; level++) path = path "/" member[level]
            return path
        }
        function print_literal() {
            if (literal != "") print current_path(), literal
            literal = ""
        }
        function read_structure(text,    position, size, character) {
            size = length(text)
            for (position = 1; position <= size && !complete; position++) {
                character = substr(text, position, 1)
                if (character == "{" || character == "[") {
                    member[++depth] = 0
                    expects_key = is_object[depth] = (character == "{")
                } else if (depth == 0) {
                    continue
                } else if (character == "}" || character == "]") {
                    print_literal()
                    complete = (--depth == 0)
                } else if (character == ",") {
                    print_literal()
                    expects_key = is_object[depth]
                    if (!expects_key) member[depth]++
                } else if (character !~ /[: \t\r\n]/) {
                    literal = literal character
                }
            }
        }
        function unescape(text,    result) {
            while (match(text, /\\["\\\/]/)) {
                result = result substr(text, 1, RSTART - 1) substr(text, RSTART + 1, 1)
                text = substr(text, RSTART + 2)
            }
            return result text
        }
        function read_string(text) {
            if (expects_key) {
                gsub(/[ \/]/, "_", text)
                member[depth] = text
                expects_key = 0
            } else {
                print current_path(), text
            }
        }
        BEGIN { RS = "\"" }
        complete { next }
        !in_string {
            read_structure($0)
            in_string = (depth > 0)
            string = ""
            next
        }
        # After an odd number of backslashes the quote belongs to the string.
        match($0, /\\+$/) && RLENGTH % 2 == 1 {
            string = string $0 "\""
            next
        }
        {
            read_string(unescape(string $0))
            in_string = 0
        }
        END { exit !complete }'
}

# read_json FILE PATH: prints one value of a JSON file; nothing if it is missing.
read_json() {
    [ ! -r "$1" ] || flatten_json <"$1" | awk -v path="$2" '$1 == path { print $2 }'
}

read_manager_status() {
    read_json /etc/pve/ha/manager_status "$1"
}

# find_ha_blocker RESOURCE NODE: prints why HA will not recover a resource from a node that is off; nothing if it will.
# PVE/HA/Manager.pm, manage: the resources of a node whose LRM is in mode "restart" are frozen, and they stay frozen until
# that LRM is active again. A reboot sets this mode (PVE/HA/LRM.pm, shutdown_request).
find_ha_blocker() {
    case $(read_manager_status "/service_status/$1/state")-$(read_json "/etc/pve/nodes/$2/lrm_status" /mode) in
        error-*) say 'it is in the error state' ;;
        recovery-*) say 'no node is eligible; see its HA group or rules' ;;
        fence-* | migrate-* | relocate-*) ;;
        *-restart | freeze-disarm | freeze-shutdown | freeze-maintenance) say "it is frozen until $2 returns" ;;
        *) [ -z "$(read_manager_status /disarm/mode)" ] || say 'HA is disarmed (ha-manager crm-command arm-ha)' ;;
    esac
}

# release_from_ha RESOURCE: makes HA ignore it. Unlike "ha-manager remove" this keeps its settings and rules.
release_from_ha() {
    ha-manager set "$1" --state ignored && released="$released $1" && return 0
    say "HA has not released $1, so it was not moved. Remove it from HA, then run this again: ha-manager remove $1" >&2
    return 1
}

# is_release_pending: returns whether the HA manager still tracks a released resource on its old node.
is_release_pending() {
    for resource in $released; do
        [ -z "$(read_manager_status "/service_status/$resource/node")" ] || return 0
    done
    return 1
}

# print_return_to_ha: waits until the HA manager has dropped the released resources, and prints how to hand them back. If
# that is done earlier, they stay frozen on the old node. A new manager takes over after two minutes; a disarmed one drops none.
print_return_to_ha() {
    deadline=$(($(date +%s) + 150))
    [ -z "$(read_manager_status /disarm/mode)" ] || deadline=0
    while is_release_pending && [ "$(date +%s)" -lt "$deadline" ]; do sleep 2; done
    if is_release_pending; then
        say "The HA manager still lists them on $from. Wait until it is armed and active (ha-manager status), and one more minute."
    fi
    say 'HA ignores these guests now. To return them to HA, which also starts them:'
    for resource in $released; do say "  ha-manager set $resource --state started"; done
}

# replicas GUEST: the nodes that storage replication copies its disks to.
replicas() {
    awk -v job="$1-" '/^local:/ { is_of = index($2, job) == 1 } is_of && $1 == "target" { printf "%s ", $2 }' /etc/pve/replication.cfg 2>/dev/null
}

# print_ha_recovery: prints what HA will do with guest $id. It does not check storages when it selects a node.
print_ha_recovery() {
    if [ "$requested" = stopped ]; then
        say "$id  high availability brings it to another node, and leaves it stopped"
    elif [ -n "$disks" ]; then
        say "$id  HA moves it, but it starts only on a node that has its disks${replicas:+ (replicas: ${replicas% })}: ${disks% }"
    else
        say "$id  high availability brings it back by itself"
    fi
}

take_guests() {
    from=$1 released=''
    shift
    has_quorum || refuse 'there is no quorum: /etc/pve cannot be changed. See: sh dead_cluster.sh'
    is_among "$from" "$(say "$nodes" | sed 's/=[^ ]*//g')" && [ "$from" != "$here" ] || refuse "$from is no other node of $cluster."
    [ "$(state_of "$(say "$nodes" | tr ' ' '\n' | grep -e "^$from=")")" = off ] ||
        refuse "$from is on, and runs its guests itself." 'Move them there: qm migrate, pct migrate.'
    for id in "$@"; do
        [ -n "$(find "/etc/pve/nodes/$from" -name "$id.conf")" ] || refuse "$from has no guest $id."
    done
    for conf in "/etc/pve/nodes/$from"/qemu-server/*.conf "/etc/pve/nodes/$from"/lxc/*.conf; do
        [ -e "$conf" ] || continue
        id=${conf##*/} kind=${conf%/*} tool=qm
        id=${id%.conf} kind=${kind##*/}
        [ "$kind" = qemu-server ] || tool=pct
        disks=$(local_disks "$conf") replicas=$(replicas "$id") since=''
        if [ -n "$disks" ] && is_among "$here" "$replicas"; then
            disks='' since=', with its disks as they were at the last replication'
        fi
        # PVE/HA/Manager.pm: what is disabled or ignored stays where it is; what is stopped moves, and is not started.
        guest_kind=vm
        [ "$tool" = qm ] || guest_kind=ct
        requested=$(ha_state "$guest_kind" "$id") blocker=''
        case $requested in
            started | enabled | stopped)
                blocker=$(find_ha_blocker "$guest_kind:$id" "$from")
                [ -n "$blocker" ] || { print_ha_recovery && continue; }
                say "$id  HA does not recover it: $blocker"
                ;;
            *) ;;
        esac
        if [ -n "$disks" ]; then
            say "$id  its disks are not on this node: ${disks% }. It needs $from, or a backup${replicas:+, or starts on ${replicas% }, which has replicas}"
        elif is_among "$id" "$*"; then
            [ -z "$blocker" ] || release_from_ha "$guest_kind:$id" || exit 1
            mv "$conf" "/etc/pve/nodes/$here/$kind/" || exit 1
            say "$id  is here now$since. Start it: $tool start $id"
        else
            say "$id  can start here$since: sh dead_cluster.sh guests $from $id"
        fi
    done
    [ -z "$released" ] || print_return_to_ha
    [ "$#" -eq 0 ] || say "Before $from starts again its network has to work: cut off from here, it would run its old guests, too."
}

# --- Copies of /etc/pve

# is_sound DATABASE: it can be read. "immutable" takes no lock and leaves nothing behind: pmxcfs may be using it, and would lose
# its log to whoever opens it in the usual way (see copy_database in the nodes' scripts).
is_sound() {
    [ -s "$1" ] && [ "$(sqlite3 "file:$1?immutable=1" 'PRAGMA quick_check' 2>/dev/null)" = ok ]
}

list_copies() {
    for copy in "$copies"/2*/config.db; do
        [ ! -e "$copy" ] || say "$(basename "${copy%/*}")"
    done
}

# files_in DATABASE: the tree of pmxcfs (database.c), as lines "TYPE PATH": 4 is a folder, 8 a file.
tree="WITH RECURSIVE files(inode, type, path, data) AS (SELECT inode, type, name, data FROM tree WHERE parent = 0 AND inode != 0
    UNION ALL SELECT tree.inode, tree.type, path || '/' || name, tree.data FROM tree JOIN files ON parent = files.inode)"
files_in() {
    sqlite3 -separator ' ' "$1" "$tree SELECT type, path FROM files ORDER BY path"
}

# find_copy DATE: it is whole, and of this node.
find_copy() {
    copy=$copies/$1
    [ -s "$copy/config.db" ] || refuse "there is no copy $1 in $copies." "There are: $(list_copies | tr '\n' ' ')" \
        "Other nodes keep copies, too. Bring one here: scp -r root@NODE:$copies/DATE $copies/"
    is_sound "$copy/config.db" || refuse "the copy $1 is damaged. Take another one."
}

unpack() {
    find_copy "$1"
    mkdir "$2" || refuse "$2 cannot be made, or is there already."
    files_in "$copy/config.db" | sed -n 's/^4 //p' | while IFS= read -r folder; do mkdir -p "$2/$folder"; done
    (cd "$2" && sqlite3 "$copy/config.db" "$tree SELECT writefile(path, data) FROM files WHERE type = 8 AND data IS NOT NULL" >/dev/null) || exit 1
    say "/etc/pve as it was on $1 is in $2, with its keys. Where there is quorum, copy back what is missing, such as:" \
        "  cp $2/storage.cfg /etc/pve/"
}

restore() {
    find_copy "$1"
    files_in "$copy/config.db" | grep -q -x -e "4 nodes/$here" || refuse "the copy $1 knows no node $here." 'Give this machine the name and the address of the one that is lost first.'
    ! has_quorum || refuse 'this node has quorum, and the others would take the copy for old.' "Take single files of it: sh dead_cluster.sh unpack $1 FOLDER"
    look_around
    [ -z "$quorate" ] || refuse "the cluster lives, on$quorate, and has all of /etc/pve. See: sh dead_cluster.sh"
    before=/root/dead_cluster.$(date -u +%Y-%m-%dT%H%M%SZ)
    mkdir "$before" || exit 1
    say "Lost is what was changed in /etc/pve since $1, unless another node that comes back still has it. Disks of guests are not touched." \
        "What is here now goes to $before. If this machine takes another one's place, that one must never start again in this network."
    systemctl stop pve-cluster corosync
    for file in "$database" "$database-wal" "$database-shm" /etc/corosync/authkey /etc/corosync/corosync.conf; do
        [ ! -e "$file" ] || mv "$file" "$before/" || exit 1
    done
    mkdir -p /etc/corosync "${database%/*}"
    cp "$copy/config.db" "$database" || exit 1
    for file in authkey corosync.conf; do
        [ ! -e "$copy/$file" ] || cp "$copy/$file" /etc/corosync/ || exit 1
    done
    chmod 644 /etc/corosync/corosync.conf 2>/dev/null
    systemctl start pve-cluster && { [ ! -e /etc/corosync/corosync.conf ] || systemctl start corosync; } || exit 1
    say 'Done. What to do next: sh dead_cluster.sh'
}

main() {
    call=${1:-look}
    [ "$#" -eq 0 ] || shift
    case $call-$# in
        look-0 | quorum-[1-9]* | guests-[1-9]* | restore-[01] | unpack-2) ;;
        *) sed -n 's/^#   //p' "$0" >&2; exit 64 ;;
    esac
    [ "$(id -u)" = 0 ] || refuse 'run it as root.'
    case $call-$# in
        look-0) look ;;
        quorum-*) give_quorum "$@" ;;
        guests-*) take_guests "$@" ;;
        restore-0) list_copies ;;
        restore-1) restore "$@" ;;
        *) unpack "$@" ;;
    esac
}

main "$@"
