# ---------------------------------------------------------------------------
# Joining a cluster through one of its members: that is asked first, and only one node joins at a time.
# CHAPTER joining {{ digest }}

# want_joined ADDRESS MEMBER [OPTION...]: has this node in the cluster; it gets there through that member, over ssh.
want_joined() {
    join_address=$1 join_member=$2
    shift 2
    if [ "$phase" = need ]; then
        need_joinable
        # What a join that was broken off has left is told once: the member would tell of the same.
        if [ ! -e /etc/corosync/authkey ]; then need_member; fi
    elif is_member; then
        same {{ m("cluster.member", cluster=v("$cluster")) }}
    else
        if [ "$call" = check ]; then warn_of_storages_at_risk; fi
        differs {{ fault("cluster.not_member", cluster=v("$cluster")) }} {{ m("cluster.name", cluster=v("$cluster")) }} \
            {{ m("cluster.to_run", command=v("pvecm add $join_address $*")) }} '' join_cluster "$@"
    fi
}

# need_joinable: requires that nothing on this node is in the way of a join.
need_joinable() {
    if is_member; then return 0; fi
    need {{ check("join.nothing_left") }} {{ m("join.nothing_left_do", node=v("$node")) }} test ! -e /etc/corosync/authkey
    valuables=$(valuables)
    need {{ check("cluster.nothing_to_lose") }} {{ m("cluster.valuables_do", found=v("$valuables")) }} test -z "$valuables"
}

# valuables: prints what of /etc/pve a join would throw away: guests, storages, people, rules.
valuables() {
    cd /etc/pve 2>/dev/null || return 0
    find . -type f -size +0 '(' \
        -path './nodes/*.conf' -o -path '*/virtual-guest/*' -o -path '*/acme/*' -o -path '*/ceph*' -o \
        -name config -o -name 'pveproxy-ssl.*' -o -name '*.fw' -o \
        -name '*.cfg' ! -name datacenter.cfg ! -name storage.cfg ! -name user.cfg ')' 2>/dev/null
    # An installation has a keyboard, local storages, root, and an empty schedule of backups.
    grep -s -H -v -E -e '^(keyboard:|#|[[:blank:]]*$)' datacenter.cfg
    grep -s -H -E -e '^[a-z]+:' storage.cfg | grep -v -E -e ': *local(-lvm|-zfs|-btrfs)?$'
    grep -s -H -E -e '^[a-z]+:' user.cfg | grep -v -e ':user:root@pam:'
    grep -s -H -E -e '^[^#[:blank:]=]+[[:blank:]].* root ' vzdump.cron
}

# need_member: requires that this node may join through the member; it is asked as soon as this node has its address.
need_member() {
    if [ "$call" != apply ] || is_member || ! has_own_address; then return 0; fi
    within 2 ask_member
    # A key that the description states may be put right by this very run.
    if [ "$answer" = out ] || [ "$answer-$trust" = other-keys ] || judge_member; then
        point ok "$step: "{{ m("join.answers", member=v("$join_member")) }}
    else
        need_failed "$wrong" "$wrong_do"
    fi
}

# has_own_address: tells whether an interface has the described address of this node.
has_own_address() {
    ip -o address show | grep -q -F -e " $own_address/"
}

# ask_member: puts what the member says of itself, as lines "WORD VALUE", into $member_said, and into $answer whether
# root gets in there by key: in, out, or other (another machine's key); false where it is silent, as for a moment after
# a reload of its sshd. Nothing else is asked twice: sshd shuts out who has failed too often (OpenSSH 9.8).
ask_member() {
    if member_said=$(ssh_to "$join_address" "$(member_is_asked)" 2>&1); then
        answer=in
        return 0
    fi
    case $member_said in
        *'IDENTIFICATION HAS CHANGED'*)
            answer=other
            wrong={{ m("join.host_key", member=v("$join_member")) }} wrong_do={{ m("join.host_key_do", member=v("$join_member"), address=v("$join_address"), dir=v("$ssh_dir")) }}
            ;;
        *denied* | *'verification failed'* | *'authentication failures'*)
            answer=out
            wrong={{ m("join.no_login", member=v("$join_member")) }} wrong_do={{ m("join.no_key_do", member=v("$join_member")) }}
            ;;
        *)
            answer=silent
            wrong={{ m("join.silent", member=v("$join_member")) }} wrong_do={{ m("join.silent_do", member=v("$join_member")) }}
            return 1
            ;;
    esac
}

# member_is_asked: prints the commands that the member is to run for ask_member.
member_is_asked() {
    cat <<END
echo
date '+time %s'
pveversion | sed 's/^pve-manager./version /'
echo "members \$(tr -d ' \\t\\n' </etc/pve/.members)"
sed -n 's/^[[:blank:]]*\\(ring[0-9]\\)_addr:[[:blank:]]*/\\1 /p' /etc/pve/corosync.conf
sed -n 's/^[[:blank:]]*device {/qdevice yes/p' /etc/pve/corosync.conf
find /etc/pve/nodes/$node -name '*.conf'
awk '/^[a-z]+:/ { id = \$2; nodes[id] = "-" } \$1 == "nodes" { nodes[id] = \$2 } END {
    for (id in nodes) if (id ~ /^local-/) print "storage", id, nodes[id] }' /etc/pve/storage.cfg 2>/dev/null
cat /etc/machine-id $ssh_dir/ssh_host_*_key.pub
:
END
}

# judge_member: tells whether this node may join through it. If not, $wrong says why, and $wrong_do what to do.
judge_member() {
    if [ "$answer" != in ]; then return 1; fi
    version_there=$(member_says version)
    version_here=$(pveversion | sed 's/^pve-manager.//')
    links_there=$(printf '%s\n' "$member_said" | sed -n 's/^ring\([0-9]\) .*/\1/p' | sort -u | paste -s -d ' ' -)
    seconds=$(member_says time)
    seconds=$(($(date +%s) - ${seconds:-0}))
    ids_here=$(grep -h -o -E -e '^[0-9a-f]{32}$|AAAA[^ ]+' /etc/machine-id "$ssh_dir"/ssh_host_*_key.pub)
    wrong=''
    if ! member_has "\"cluster\":{\"name\":\"$cluster\""; then
        wrong={{ m("join.other_cluster", member=v("$join_member"), cluster=v("$cluster")) }} wrong_do={{ m("join.other_cluster_do", member=v("$join_member")) }}
    elif ! member_has '"quorate":1'; then
        wrong={{ m("join.no_quorum", member=v("$join_member")) }} wrong_do={{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    elif member_has "\"$node\":{[^}]*\"online\":1"; then
        wrong={{ m("join.listed_up", node=v("$node")) }} wrong_do={{ m("join.listed_up_do", node=v("$node"), member=v("$join_member")) }}
    elif member_has "\"$node\":{"; then
        wrong={{ m("join.listed", node=v("$node")) }} wrong_do={{ m("join.listed_do", node=v("$node"), member=v("$join_member")) }}
    elif member_has "/etc/pve/nodes/$node/.*conf"; then
        wrong={{ m("join.guests", member=v("$join_member"), node=v("$node")) }} wrong_do={{ m("join.guests_do", member=v("$join_member"), node=v("$node")) }}
    elif [ -n "$own_address" ] && member_has "$own_address"; then
        wrong={{ m("join.address", address=v("$own_address")) }} wrong_do={{ m("join.address_do", member=v("$join_member")) }}
    # pvecm refuses this only when the member may have let the node in.
    elif [ "${links_there:-$own_links}" != "$own_links" ]; then
        wrong={{ m("join.links", member=v("$join_member"), theirs=v("$links_there"), ours=v("$own_links")) }} wrong_do={{ m("links.do") }}
    elif member_has '"online":0'; then
        wrong={{ m("join.offline") }} wrong_do={{ m("join.offline_do") }}
    elif member_has 'qdevice yes'; then
        wrong={{ m("join.qdevice", member=v("$join_member")) }} wrong_do={{ m("join.qdevice_do", member=v("$join_member")) }}
    elif [ "${version_there%%.*}" != "${version_here%%.*}" ]; then
        wrong={{ m("join.versions", member=v("$join_member"), theirs=v("${version_there%%/*}"), ours=v("${version_here%%/*}")) }} wrong_do={{ m("join.versions_do") }}
    elif [ "${seconds#-}" -gt "$limit_clock" ]; then
        wrong={{ m("join.clock", seconds=v("${seconds#-}"), member=v("$join_member")) }} wrong_do={{ m("join.clock_do") }}
    elif printf '%s\n' "$member_said" 2>/dev/null | grep -q -F -e "$ids_here"; then
        wrong={{ m("join.copy", member=v("$join_member")) }} wrong_do={{ m("join.copy_do", dir=v("$ssh_dir"), unit=v("$sshd_unit")) }}
    fi
    [ -z "$wrong" ]
}

# member_says WORD: prints the value of its line.
member_says() {
    printf '%s\n' "$member_said" | sed -n "s/^$1 //p"
}

# member_has PATTERN: tells whether it has said this. bash would complain of a reader that has heard enough.
member_has() {
    printf '%s\n' "$member_said" 2>/dev/null | grep -q -w -e "$1"
}

# want_join_finished: brings this node's join to its end: while something of it is left, no other node can join.
want_join_finished() {
    if [ "$phase" = want ] && { has_lock || [ -e /root/.ssh/authorized_keys.pvegen ]; }; then
        differs {{ fault("join.unfinished") }} \
            {{ m("join.rest") }} {{ m("unit.to_run", command="pvecm updatecerts") }} '' finish_join
    fi
}

# has_lock: tells whether this node's lock is in /etc/pve, of a join over ssh or through the API.
has_lock() {
    grep -q -s -E -e "^($node|group:pvegen-join:[^:]*:$node:.*)\$" /etc/pve/priv/pvegen-join/node /etc/pve/user.cfg
}
