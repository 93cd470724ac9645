# ---------------------------------------------------------------------------
# Joining a cluster through one of its members. The member is checked first, and only one node joins at a time.
# A failed test sets $wrong to the fault, and $wrong_do to the fix. $trust is "keys" if the description has the nodes'
# SSH keys, or "password". $member_said holds the member's state, in these lines:
#   time SECONDS, version VERSION, members JSON     its clock, its pve-manager, and its /etc/pve/.members
#   ringNUMBER ADDRESS, link NODE NUMBER ADDRESS    the corosync links; "custom-ports" unless they use the default ones
#   votes SUM, qdevice yes, quorum-conflict TEXT    the quorum, and each option that would not fit after the join
#   storage ID NODES                                a storage of the installer
#   firewall-enable VALUE, firewall-nftables VALUE  the firewall options that will apply to this node
#   ceph-fsid FSID|none                             the cluster's Ceph; missing if that is not known
#   without a key: the paths of guests under this node's name, and the member's machine ID and host keys
# CHAPTER joining {{ digest }}
{!# The step sets $own_address and $own_links to this node's described address and corosync link numbers. #!}

# want_joined ADDRESS MEMBER [OPTION...]: ensures that this node is in the cluster, by joining through the member over
# SSH.
want_joined() {
    join_address=$1 join_member=$2
    shift 2
    join_method=ssh join_options=$*
    if [ "$phase" = need ]; then
        need_joinable
        remember_network_change
        # Report the remains of an interrupted join only once: the member's answer would show the same fault.
        if [ ! -e /etc/corosync/authkey ]; then need_member; fi
    elif is_member; then
        same {{ m("cluster.member", cluster=v("$cluster")) }}
    else
        differs {{ fault("cluster.not_member", cluster=v("$cluster")) }} {{ m("cluster.name", cluster=v("$cluster")) }} \
            {{ m("cluster.to_run", command=v("pvecm add $join_address $*")) }} '' join_cluster "$@"
        predict_membership join
    fi
}

# get_join_option NAME: prints the value of an option of pvecm add, without its properties. Fails if it is not given.
get_join_option() {
    is_word "--$1" "$join_options" || return 1
    join_option=${join_options#*"--$1 "}
    printf '%s\n' "${join_option%%[ ,]*}"
}

# describe_join_cluster [OPTION...]: describes a join over ssh, for a plan.
describe_join_cluster() {
    print_join_details /etc/pve/priv/pvegen-join "$@"
    if [ "$trust" = password ]; then printf 'member %s: %s\n' "$join_member" {{ m("plan.join_key") }}; fi
}

# print_join_details LOCK [OPTION...]: prints the command of a join and its writes on the member, for a plan.
print_join_details() {
    join_lock=$1
    shift
    printf '%s\n' "cluster $cluster" 'mark irreversible'
    print_plan_command run pvecm add "$join_address" "$@"
    printf 'info %s\n' {{ m("plan.join_replaces") }}
    printf 'member %s: %s\n' "$join_member" {{ m("plan.join_lock", lock=v("$join_lock")) }} \
        "$join_member" {{ m("plan.join_node", node=v("$node")) }}
}

# need_joinable: requires that nothing on this node prevents a join.
need_joinable() {
    if is_member; then return 0; fi
    need {{ check("join.nothing_left") }} {{ m("join.nothing_left_do", node=v("$node")) }} test ! -e /etc/corosync/authkey
    valuables=$(list_data_lost_by_join)
    need {{ check("cluster.nothing_to_lose") }} {{ m("cluster.valuables_do", found=v("$valuables")) }} test -z "$valuables"
}

# list_data_lost_by_join: prints the contents of /etc/pve that a join would discard: guests, storages, users and rules.
list_data_lost_by_join() {
    cd /etc/pve 2>/dev/null || return 0
    # used-guest-ids also lists the numbers of destroyed guests (register_used_id in PVE::GuestID). token.cfg keeps
    # the secrets of a deleted user (delete_user in PVE::API2::User), and user.cfg lists each token that still works.
    run_query find . -type f -size +0 ! -path ./virtual-guest/used-guest-ids '(' \
        -path './nodes/*.conf' -o -path '*/virtual-guest/*' -o -path '*/acme/*' -o -path '*/ceph*' -o \
        -name config -o -name 'pveproxy-ssl.*' -o -name '*.fw' -o -name multipath-overrides.conf -o \
        -name '*.cfg' ! -name datacenter.cfg ! -name storage.cfg ! -name user.cfg \
        ! -name token.cfg ! -name tfa.cfg ! -name domains.cfg ')'
    # Deleting a user or a realm leaves these files with their defaults. Their other lines may be secret.
    [ ! -e priv/tfa.cfg ] || run_query grep -l -v -x -F -e '{}' priv/tfa.cfg
    [ ! -e domains.cfg ] || run_query grep -l -v -x -E -e 'pam: pam|pve: pve|[[:blank:]]*(comment .*)?' domains.cfg
    # A fresh installation has a keyboard layout, local storages, the root user and an empty backup schedule.
    [ ! -e datacenter.cfg ] || run_query grep -H -v -E -e '^(keyboard:|#|[[:blank:]]*$)' datacenter.cfg
    # shellcheck disable=SC2016 # awk text
    [ ! -e storage.cfg ] || run_query awk "$awk_sections"'
        Key == "" && SectionId !~ /^local(-lvm|-zfs|-btrfs)?$/ { print FILENAME ":" $0 }' storage.cfg
    # shellcheck disable=SC2016 # awk text
    [ ! -e user.cfg ] || run_query awk "$awk_users"'!/^user:root@pam:/ { print FILENAME ":" $0 }' user.cfg
    [ ! -e vzdump.cron ] || run_query grep -H -E -e '^[^#[:blank:]=]+[[:blank:]].* root ' vzdump.cron
}

# need_member: requires that this node may join through the member, once this node has its described address.
need_member() {
    if [ "$call" != apply ] || is_member || ! has_own_address; then return 0; fi
    within 2 ask_member
    if [ "$answer" != out ] || ! can_ask_for_login; then
        need_acceptable_answer
    elif open_member_login; then
        ssh_socket=$member_socket
        ask_member
        need_acceptable_answer
        ssh_socket=''
    else
        need_failed "$wrong" {{ m("join.no_password_do", member=v("$join_member"), minutes=v("$open_minutes")) }}
    fi
}

# need_acceptable_answer: requires that the result of ask_member, and the links to the member, allow the join.
need_acceptable_answer() {
    if may_login_work_later || judge_member; then
        point ok "$step: "{{ m("join.answers", member=v("$join_member")) }}
        if [ "$answer" != in ]; then return 0; fi
        need_open_links
        need_member_logins
    else
        need_failed "$wrong" "$wrong_do" '' "${login_error:-}"
    fi
}

# may_login_work_later: returns whether the login has failed for lack of a key that this run may still install: root's
# own, or a host key from the description.
may_login_work_later() {
    if [ "$answer" = out ]; then return 0; fi
    [ "$answer" = other ] && [ "$trust" = keys ]
}

# has_own_address: returns whether an interface has the described address of this node.
has_own_address() {
    ip -o address show | grep -q -F -e " $own_address/"
}

# ask_member: sets $member_said to the member's state, as "KEY VALUE" lines, and $answer to the result of root's key
# login: in, out (denied), other (unexpected host key) or silent. $login_error has ssh's messages if that has failed.
# Fails only if the member is silent, as it briefly is after sshd reloads. Nothing else is retried, because OpenSSH 9.8
# blocks clients that fail too often.
ask_member() {
    login_error=''
    if member_said=$(ssh_to "$join_address" "$(print_member_query)" 2>&1); then
        # The text of the member's files is replaced by the state lines that follow from it.
        member_said=$(
            printf '%s\n' "$member_said" | grep -v -e '^corosync.conf ' -e '^storage.cfg '
            get_member_value corosync.conf | {
                load_corosync_conf
                printf '%s' "$corosync_links" | sed 's/^/link /p; s/^link [^ ]* /ring/'
                printf 'votes %s\n' "$corosync_votes"
                if has_custom_ports; then echo custom-ports; fi
            }
            list_member_quorum_facts
            get_member_value storage.cfg | parse_storages | awk '$1 ~ /^local-/ { print "storage", $1, $5 }'
        )
        answer=in
        return 0
    fi
    login_error=$(printf '%s\n' "$member_said" | tr -d '\r' | select_login_errors)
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
            wrong={{ m("join.silent", member=v("$join_member")) }} wrong_do={{ m("join.silent_do", member=v("$join_member"), address=v("$join_address")) }}
            case $member_said in
                *'Connection refused'*) wrong_do={{ m("join.refused_do", member=v("$join_member"), address=v("$join_address"), unit=v("$sshd_unit")) }} ;;
            esac
            if is_closed_by_sshd "$member_said"; then
                wrong={{ m("join.closed", member=v("$join_member")) }} wrong_do=$(advise_on_closed_login "$join_member")
            fi
            return 1
            ;;
    esac
}

# print_member_query: prints the commands that ask_member runs on the member. The first is padding of the largest MTU: a
# network that loses large packets may let a login pass, and must fail here rather than during the join.
print_member_query() {
    printf ': %09216d\n' 0
    cat <<END
echo
date '+time %s'
dpkg-query -W -f 'version \${Version}\\n' pve-manager 2>/dev/null || rpm -q --qf 'version %{VERSION}\\n' pve-manager
echo "members \$(tr -d ' \\t\\n' </etc/pve/.members)"
sed 's/^/corosync.conf /' /etc/pve/corosync.conf
find /etc/pve/nodes/$node -name '*.conf'
awk '{ print "storage.cfg", \$0 }' /etc/pve/storage.cfg 2>/dev/null
awk -F : '\$1 ~ /^ *enable/ { print "firewall-enable", \$2 + 0 }' /etc/pve/firewall/cluster.fw 2>/dev/null
awk -F : '\$1 ~ /^ *nftables/ { print "firewall-nftables", \$2 + 0 }' /etc/pve/nodes/$node/host.fw 2>/dev/null
fsid=\$(sed -n 's/^[[:blank:]]*fsid[[:blank:]]*=[[:blank:]]*\([0-9a-f-]*\).*/\1/p' /etc/pve/ceph.conf 2>/dev/null)
[ ! -e /etc/pve/corosync.conf ] || echo "ceph-fsid \${fsid:-none}"
cat /etc/machine-id $ssh_dir/ssh_host_*_key.pub
:
END
}

# judge_member: returns whether this node may join through the member. If not, sets $wrong to the fault, and $wrong_do
# to the fix.
judge_member() {
    if [ "$answer" = silent ]; then find_path_fault "$join_member" "$join_address" 22; fi
    if [ "$answer" != in ]; then return 1; fi
    version_there=$(get_member_value version)
    links_there=$(printf '%s\n' "$member_said" | sed -n 's/^ring\([0-9]\) .*/\1/p' | sort -u | paste -s -d ' ' -)
    time_there=$(get_member_value time)
    join_clock_offset=$(($(date +%s) - ${time_there:-0}))
    ids_here=$(grep -h -o -E -e '^[0-9a-f]{32}$|AAAA[^ ]+' /etc/machine-id "$ssh_dir"/ssh_host_*_key.pub)
    member_facts=$(list_membership_facts)

    wrong=''
    if ! is_word same-cluster "$member_facts"; then
        wrong={{ m("join.other_cluster", member=v("$join_member"), cluster=v("$cluster")) }} wrong_do={{ m("join.other_cluster_do", member=v("$join_member")) }}
    elif ! is_word quorum "$member_facts"; then
        wrong={{ m("join.no_quorum", member=v("$join_member")) }} wrong_do={{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    elif is_word listed-online "$member_facts"; then
        wrong={{ m("join.listed_up", node=v("$node")) }} wrong_do={{ m("join.listed_up_do", node=v("$node"), member=v("$join_member")) }}
    elif is_word listed "$member_facts"; then
        wrong={{ m("join.listed", node=v("$node")) }} wrong_do={{ m("join.listed_do", node=v("$node"), member=v("$join_member")) }}
    elif member_state_matches "/etc/pve/nodes/$node/.*conf"; then
        wrong={{ m("join.guests", member=v("$join_member"), node=v("$node")) }} wrong_do={{ m("join.guests_do", member=v("$join_member"), node=v("$node")) }}
    elif [ -n "$own_address" ] && member_state_matches "$own_address"; then
        wrong={{ m("join.address", address=v("$own_address")) }} wrong_do={{ m("join.address_do", member=v("$join_member")) }}
    # pvecm detects this only after the member may already have added the node.
    elif [ "${links_there:-$own_links}" != "$own_links" ]; then
        wrong={{ m("join.links", member=v("$join_member"), theirs=v("$links_there"), ours=v("$own_links")) }} wrong_do={{ m("links.do") }}
    # Earlier steps may still write /etc/hosts or set the DNS servers.
    elif [ "$phase" = want ] && unresolved_link=$(find_unresolved_link); then
        wrong={{ m("join.link_name", name=v("$unresolved_link")) }} wrong_do={{ m("join.link_name_do", name=v("$unresolved_link")) }}
    elif is_word offline-member "$member_facts"; then
        wrong={{ m("join.offline") }} wrong_do={{ m("join.offline_do") }}
    elif member_state_matches 'qdevice yes'; then
        wrong={{ m("join.qdevice", member=v("$join_member")) }} wrong_do={{ m("join.qdevice_do", member=v("$join_member")) }}
    elif [ "${version_there%%.*}" != "${pve_version%%.*}" ]; then
        wrong={{ m("join.versions", member=v("$join_member"), theirs=v("$version_there"), ours=v("$pve_version")) }} wrong_do={{ m("join.versions_do") }}
    elif [ "${join_clock_offset#-}" -gt "$limit_clock" ]; then
        wrong={{ m("join.clock", seconds=v("${join_clock_offset#-}"), member=v("$join_member")) }} wrong_do={{ m("join.clock_do", again=v("$again")) }}
    elif printf '%s\n' "$member_said" 2>/dev/null | grep -q -F -e "$ids_here"; then
        wrong={{ m("join.copy", member=v("$join_member")) }} wrong_do={{ m("join.copy_do", dir=v("$ssh_dir"), unit=v("$sshd_unit")) }}
    else
        judge_quorum_options
    fi
    if [ -z "$wrong" ]; then judge_link_addresses "$join_options"; fi
    if [ -z "$wrong" ] && member_state_matches '^firewall-enable [1-9][0-9]*'; then
        judge_bridges_for_join "$(get_member_value firewall-nftables)"
    fi
    [ -z "$wrong" ]
}

# list_membership_facts: prints those of these words that hold for the member's cluster: same-cluster, quorum,
# offline-member, and "listed" and "listed-online" if it already has a node with this node's name.
list_membership_facts() {
    printf '%s\n' "$member_said" | awk -v cluster="$cluster" -v node="$node" "$awk_members"'
        $1 == "members" {
            for (count = split(format_members($0), records, "\n"); count > 0; count--) {
                $0 = records[count]
                kind = $1; name = $2 ""; if (kind == "cluster") quorate = $3; else online = $4
                if (kind == "cluster" && name == cluster) printf "same-cluster %s", (quorate == 1 ? "quorum " : "")
                if (kind == "node" && name == node) printf "listed %s", (online == 1 ? "listed-online " : "")
                if (kind == "node" && online == 0) printf "offline-member "
            }
        }'
}

# find_unresolved_link: prints a host name that the member's corosync.conf has as a link address, and that this node
# cannot resolve. corosync would not start with it. Fails if there is none.
find_unresolved_link() {
    for link_name in $(get_member_value 'ring[0-9]' | grep -v -e : | grep -e '[A-Za-z]'); do
        if ! getent ahosts "$link_name" >/dev/null; then
            printf '%s\n' "$link_name"
            return 0
        fi
    done
    return 1
}

# get_member_value KEY: prints the value of that line of $member_said.
get_member_value() {
    printf '%s\n' "$member_said" | sed -n "s/^$1 //p"
}

# member_state_matches PATTERN: returns whether $member_said matches. Errors are discarded, because bash reports a
# closed pipe.
member_state_matches() {
    printf '%s\n' "$member_said" 2>/dev/null | grep -q -w -e "$1"
}

{!# $new_membership is "join" if check has just reported a pending join, whose cleanup is then pending too. #!}
# want_join_finished: completes this node's join. While it holds the lock, no other node can join.
want_join_finished() {
    if [ "$phase" = need ]; then return 0; fi
    if [ "$new_membership" = join ] || holds_join_lock || [ -e /root/.ssh/authorized_keys.pvegen ] ||
        [ -e "$state_dir/join-storages" ]; then
        if [ "$call" != verify ]; then
            warn_of_undescribed_keys
            explain_installer_storages
        fi
        differs {{ fault("join.unfinished") }} \
            {{ m("join.rest") }} {{ m("unit.to_run", command="pvecm updatecerts") }} '' finish_join
    fi
}

# describe_finish_join: describes the end of a join, for a plan. The keys are compared, so a plan that leaves one out is
# stale for a login that would have to keep it.
describe_finish_join() {
    printf '%s\n' "cluster $cluster" 'run pvecm updatecerts' 'run systemctl try-restart pveproxy'
    describe_kept_storages
    printf 'info %s\n' {{ m("plan.join_finish") }}
    name_earlier_keys possible | sed 's/^/+/'
}

# holds_join_lock: returns whether this node holds the join lock, for a join over SSH or through the API.
holds_join_lock() {
    if grep -q -s -x -F -e "$node" /etc/pve/priv/pvegen-join/node; then return 0; fi
    [ -r /etc/pve/user.cfg ] && awk -F : -v node="$node" "$awk_users"'
        $1 == "group" && $2 == "pvegen-join" && $4 "" == node { found = 1 }
        END { exit !found }' /etc/pve/user.cfg
}
