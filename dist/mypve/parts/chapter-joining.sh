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
# CHAPTER joining 254ffc760b8c095462a5d7fb3f3e8d92ed5a6bdfe5bcfaec82077f33b7659d63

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
        same "this node is in cluster $cluster"
    else
        differs --fault "cluster.not_member|cluster=$cluster" "this node is not in cluster $cluster" "cluster $cluster" \
            "run pvecm add $join_address $* (irreversible)" '' join_cluster "$@"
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
    if [ "$trust" = password ]; then printf 'member %s: %s\n' "$join_member" 'add root'\''s public key to /etc/pve/priv/authorized_keys, unless it is already listed'; fi
}

# print_join_details LOCK [OPTION...]: prints the command of a join and its writes on the member, for a plan.
print_join_details() {
    join_lock=$1
    shift
    printf '%s\n' "cluster $cluster" 'mark irreversible'
    print_plan_command run pvecm add "$join_address" "$@"
    printf 'info %s\n' 'The cluster'\''s /etc/pve replaces the one on this node. pvegen keeps a backup of the old one.'
    printf 'member %s: %s\n' "$join_member" "create the lock $join_lock, which is removed after the join" \
        "$join_member" "add $node to corosync.conf, and its keys and certificate to /etc/pve"
}

# need_joinable: requires that nothing on this node prevents a join.
need_joinable() {
    if is_member; then return 0; fi
    need --fault 'join.nothing_left' 'this node has leftover files from an interrupted cluster join' \
        'this node has no leftover files from an interrupted cluster join' "/etc/corosync/authkey exists, but the node is in no cluster. On a member, see: pvecm nodes. If $node is listed, run there: pvecm delnode $node. Then move the remaining files away here: systemctl stop corosync; mv /etc/corosync/authkey /root/; rm -f /etc/corosync/corosync.conf" test ! -e /etc/corosync/authkey
    valuables=$(list_data_lost_by_join)
    need --fault 'cluster.nothing_to_lose' 'joining would delete guests or settings from /etc/pve' \
        'joining would delete nothing important from /etc/pve' "Back up guests and remove them here, then restore them after joining. If another node also uses a guest's disks, only move its .conf file away. Other settings are replaced by the cluster's: note them down and remove them here. If a file remains after that, move it away: mv /etc/pve/FILE /root/. Found in /etc/pve: $valuables" test -z "$valuables"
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
        need_failed "$wrong" "Run this on a terminal, and enter the root password of $join_member, not that of this node. If the correct password was rejected, $join_member does not allow root password login yet. To allow it, run on $join_member: sh $join_member.sh admit (valid for $open_minutes minutes)"
    fi
}

# need_acceptable_answer: requires that the result of ask_member, and the links to the member, allow the join.
need_acceptable_answer() {
    if may_login_work_later || judge_member; then
        point ok "$step: ""member $join_member responds"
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
            wrong="the SSH host key of $join_member differs from the one that this node knows" wrong_do="Compare the fingerprints. On $join_member itself: ssh-keygen -l -f $ssh_dir/ssh_host_rsa_key.pub; here: ssh-keyscan -t rsa $join_address | ssh-keygen -l -f -. If they differ, another machine is using this address: do not continue. If they match, $join_member was reinstalled: correct ssh_host_keys if the description has it; otherwise remove the old key here: ssh-keygen -R $join_address"
            ;;
        *denied* | *'verification failed'* | *'authentication failures'*)
            answer=out
            wrong="root cannot log in to $join_member" wrong_do="Check that this node's key is in the description, and that the script of $join_member was applied after the key was added. See: ssh -o BatchMode=yes root@$join_member true"
            ;;
        *)
            answer=silent
            wrong="member $join_member does not respond" wrong_do="Set up the nodes in the order of the description, so that $join_member is up and has its address. To repeat the login: ssh -v root@$join_address true"
            case $member_said in
                *'Connection refused'*) wrong_do="$join_member refuses connections to port 22 of $join_address, where its sshd must listen. See there: systemctl status $sshd_unit; sshd -T | grep listenaddress. If sshd listens there, a filter rejects the connection. Allow TCP port 22 between all nodes, in both directions." ;;
            esac
            if is_closed_by_sshd "$member_said"; then
                wrong="sshd on $join_member closes the connection from this node" wrong_do=$(advise_on_closed_login "$join_member")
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
        wrong="$join_member is not in cluster $cluster" wrong_do="Apply the script of $join_member first: it creates or joins the cluster."
    elif ! is_word quorum "$member_facts"; then
        wrong="$join_member has no quorum, so it cannot add a node" wrong_do="See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again."
    elif is_word listed-online "$member_facts"; then
        wrong="the cluster already lists $node as online, but this node is not a member" wrong_do="Another machine may have this name. To see its address, run on $join_member: cat /etc/pve/.members. In that case rename one of the two, and remove nothing from the cluster. If $node has only just been powered off, wait until the cluster shows it as offline, then run apply here again."
    elif is_word listed "$member_facts"; then
        wrong="the cluster already lists $node, but this node is not a member" wrong_do="If this machine replaces a dead node, pvegen apply shows the steps that keep its guests; without ssh access, use: pvegen diff --runbook DIR --replaced $node. If an earlier join was interrupted, run on $join_member: pvecm delnode $node; then run apply here again. (Ignore \"Could not kill node\": the node is removed anyway.)"
    elif member_state_matches "/etc/pve/nodes/$node/.*conf"; then
        wrong="$join_member still has guests of an earlier $node" wrong_do="This node would take them over without their disks. On $join_member, move their configuration files to a node that has the disks, or out of /etc/pve: /etc/pve/nodes/$node/*/*.conf. If this machine replaces a dead node, pvegen apply shows the steps that keep them; without ssh access, use: pvegen diff --runbook DIR --replaced $node"
    elif [ -n "$own_address" ] && member_state_matches "$own_address"; then
        wrong="a node of the cluster already has the address $own_address" wrong_do="Two nodes with the same address break the cluster. See on $join_member: cat /etc/pve/.members. If this node is a clone, give it its own address. If it replaces that node, first remove the old one from the cluster (pvecm delnode)."
    # pvecm detects this only after the member may already have added the node.
    elif [ "${links_there:-$own_links}" != "$own_links" ]; then
        wrong="the cluster of $join_member has the links $links_there, but this node has $own_links" wrong_do='The links of a running cluster must be changed in a separate procedure, for all nodes at once, after every node has its new addresses. To generate its script: pvegen diff --runbook DIR. Alternatively, describe the current links.'
    # Earlier steps may still write /etc/hosts or set the DNS servers.
    elif [ "$phase" = want ] && unresolved_link=$(find_unresolved_link); then
        wrong="the cluster's corosync.conf has the link address $unresolved_link, which does not resolve on this node" wrong_do="Add $unresolved_link to /etc/hosts on this node, or to DNS. To see its address, run on a member: getent ahosts $unresolved_link"
    elif is_word offline-member "$member_facts"; then
        wrong='a node of the cluster is offline' wrong_do='Only one node can join at a time: wait until the other join has finished, or start the missing node first. See on the member: pvecm nodes'
    elif member_state_matches 'qdevice yes'; then
        wrong="the cluster of $join_member has a QDevice, which must be removed before a node joins" wrong_do="Run on $join_member: pvecm qdevice remove; then run apply here again. After the last join: pvecm qdevice setup, with the same address as before."
    elif [ "${version_there%%.*}" != "${pve_version%%.*}" ]; then
        wrong="$join_member runs Proxmox VE $version_there, but this node runs $pve_version" wrong_do='All nodes of a cluster must run the same major version: upgrade the older node first.'
    elif [ "${join_clock_offset#-}" -gt "$limit_clock" ]; then
        wrong="the clock of this node differs by ${join_clock_offset#-} s from that of $join_member" wrong_do="Certificates and tickets would be rejected. Compare the output of date -u on both nodes, and set the wrong clock: timedatectl set-ntp no; timedatectl set-time \"YYYY-MM-DD hh:mm:ss UTC\"; timedatectl set-ntp yes. Or, if [time] has servers, let them set it: sh $again apply --only time"
    elif printf '%s\n' "$member_said" 2>/dev/null | grep -q -F -e "$ids_here"; then
        wrong="this node has the same machine ID or SSH host key as $join_member: one is a clone of the other" wrong_do="Generate a new machine ID and new SSH host keys on the clone. If that is this node, run: rm -f /etc/machine-id /var/lib/dbus/machine-id $ssh_dir/ssh_host_*; systemd-machine-id-setup; ssh-keygen -A; systemctl restart $sshd_unit"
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

# want_join_finished: completes this node's join. While it holds the lock, no other node can join.
want_join_finished() {
    if [ "$phase" = need ]; then return 0; fi
    if [ "$new_membership" = join ] || holds_join_lock || [ -e /root/.ssh/authorized_keys.pvegen ] ||
        [ -e "$state_dir/join-storages" ]; then
        if [ "$call" != verify ]; then
            warn_of_undescribed_keys
            explain_installer_storages
        fi
        differs --fault 'join.unfinished' 'the join of this node is unfinished, which may block other joins; to fix: run apply' \
            'cleanup after the join' 'run pvecm updatecerts' '' finish_join
    fi
}

# describe_finish_join: describes the end of a join, for a plan. The keys are compared, so a plan that leaves one out is
# stale for a login that would have to keep it.
describe_finish_join() {
    printf '%s\n' "cluster $cluster" 'run pvecm updatecerts' 'run systemctl try-restart pveproxy'
    describe_kept_storages
    printf 'info %s\n' 'Root'\''s described keys and the key of this login are added to the cluster'\''s, except revoked ones, and the join lock is removed.'
    name_earlier_keys possible | sed 's/^/+/'
}

# holds_join_lock: returns whether this node holds the join lock, for a join over SSH or through the API.
holds_join_lock() {
    if grep -q -s -x -F -e "$node" /etc/pve/priv/pvegen-join/node; then return 0; fi
    [ -r /etc/pve/user.cfg ] && awk -F : -v node="$node" "$awk_users"'
        $1 == "group" && $2 == "pvegen-join" && $4 "" == node { found = 1 }
        END { exit !found }' /etc/pve/user.cfg
}

# --- The link test. "pvecm add" raises the expected votes before this node has sent any corosync packet. If those
# packets are then dropped, a single member loses quorum, and HA fences it.
# This node joins through $join_member, whose state get_member_value reads. The test runs among the requirements, and
# again just before the join. A refusal sets $wrong to the fault, and $wrong_do to the fix.

# The program for both ends: perl -e PROGRAM send|answer LINES, with the lines of list_link_ends.
# The member sends first, because pve-firewall accepts only answers from a node that corosync.conf lacks. It uses a raw
# socket, because its corosync may hold the port. It prints "passed LINK" or "blocked LINK" within five seconds.
# The new node answers, and copies its input, until that ends. Either end prints "down LINK ROLE" if its address is
# missing, or stays tentative like an IPv6 address without a carrier, and "untested LINK" if it has no socket for
# another reason.
# shellcheck disable=SC2016 # for perl
perl_link_test='
    use strict;
    use Socket qw(:DEFAULT inet_pton);
    my ($role, $links) = @ARGV;
    my ($question, $answer, $udp) = ("pvegen link test", "pvegen link okay", 17);
    my (%socket, %datagram);

    sub pack_endpoint {
        my ($address, $port) = @_;
        return length $address == 4 ? pack_sockaddr_in($port, $address) : pack_sockaddr_in6($port, $address);
    }
    sub build_datagram {
        my ($source, $destination, $port) = @_;
        my $length = 8 + length $question;
        # The checksum covers the pseudo header, the header and the data (RFC 768; RFC 8200, section 8.1).
        my $sum = unpack("%32n*", $source . $destination . $question) + $udp + 2 * $length + 2 * $port;
        return pack("n4", $port, $port, $length, 0xffff - $sum % 0xffff) . $question;
    }
    # A new IPv6 address is tentative for up to two seconds (addrconf_dad_kick in Linux). All links share the three
    # seconds of retries, so that the new node is ready before the member gives up.
    my $retries = 30;
    sub bind_when_ready {
        my ($socket, $address, $port) = @_;
        until (bind($socket, pack_endpoint($address, $port))) {
            return 0 if !$!{EADDRNOTAVAIL} || length $address == 4 || $retries-- <= 0;
            select(undef, undef, undef, 0.1);
        }
        return 1;
    }
    sub open_link {
        my ($link, $member, $new, $port) = @_;
        my $family = $new =~ /:/ ? AF_INET6 : AF_INET;
        $member = inet_pton($family, $member) // return;
        $new = inet_pton($family, $new) // return;
        my ($type, $local, $remote, $socket_port) = (SOCK_DGRAM, $new, $member, $port);
        ($type, $local, $remote, $socket_port) = (SOCK_RAW, $member, $new, 0) if $role eq "send";
        socket(my $socket, $family, $type, $udp) or return;
        bind_when_ready($socket, $local, $socket_port) or return;
        # This fails without a route. Nothing can be sent then, so the link counts as blocked.
        connect($socket, pack_endpoint($remote, $socket_port));
        $datagram{$link} = build_datagram($member, $new, $port);
        return $socket{$link} = $socket;
    }
    sub has_received {
        my ($link, $text) = @_;
        while (defined recv($socket{$link}, my $packet, 200, MSG_DONTWAIT)) {
            return 1 if $packet =~ /$text\z/;
        }
        return 0;
    }
    sub send_questions {
        for (my $round = 0; $round < 50 && %socket; $round++) {
            send($socket{$_}, $datagram{$_}, MSG_DONTWAIT) for keys %socket;
            select(undef, undef, undef, 0.1);
            for my $link (grep { has_received($_, $answer) } keys %socket) {
                print "passed $link\n";
                delete $socket{$link};
            }
        }
        print "blocked $_\n" for keys %socket;
    }
    sub answer_questions {
        while (1) {
            my $ready = "";
            vec($ready, fileno $_, 1) = 1 for \*STDIN, values %socket;
            select($ready, undef, undef, undef);
            send($socket{$_}, $answer, 0) for grep { has_received($_, $question) } keys %socket;
            next if !vec($ready, 0, 1);
            sysread(STDIN, my $text, 4096) or return;
            print $text;
        }
    }

    print "\n"; # the login may have printed an incomplete line
    for my $line (split /\n/, $links) {
        my @fields = split " ", $line;
        $! = 0;
        next if open_link(@fields);
        print $!{EADDRNOTAVAIL} ? "down $fields[0] $role\n" : "untested $fields[0]\n";
    }
    $role eq "send" ? send_questions() : answer_questions();
'

# need_open_links: requires that the links allow the join, as far as earlier steps cannot change their result.
need_open_links() {
    if can_test_links && ! is_first_link_ready; then return 0; fi
    test_links
    # The test may need a name that /etc/hosts still lacks, or an address that this run adds.
    if can_test_links && [ "$link_verdict" = untested ]; then return 0; fi
    judge_links || need_failed --fault "$link_fault" "$wrong" "$wrong_do"
}

# can_test_links: returns whether the test can run on the members, and knows corosync's ports.
can_test_links() {
    [ "$join_method" = ssh ] && ! member_state_matches '^custom-ports'
}

# has_custom_ports: returns whether $corosync_options has a protocol or a port that is not the default of its link.
has_custom_ports() {
    printf '%s' "$corosync_options" | awk '
        { key = $2; value = $3 }
        key == "linknumber" { link = value }
        key == "mcastport" && value != 5405 + link { is_custom = 1 }
        key == "knet_transport" && value == "sctp" { is_custom = 1 }
        END { exit !is_custom }'
}

# is_first_link_ready: returns whether link 0 has the main address, which has reached the member, or another address of
# a network that this run leaves unchanged.
is_first_link_ready() {
    first_link_address=$(get_own_link_address 0)
    if [ "$first_link_address" = "$own_address" ]; then return 0; fi
    if will_provide network; then return 1; fi
    ip -o address show | grep -q -F -e " $first_link_address/"
}

# remember_network_change: records, among the requirements, that this run changes the network. Its links may then need
# time to come up.
remember_network_change() {
    if will_network_change; then is_network_new=yes; fi
}

# will_network_change: returns whether an earlier step has yet to change this node's interfaces or addresses.
will_network_change() {
    will_provide network bridge || will_provide network address
}

# stop_for_unsafe_links: tests the links just before the join. It stops the run, or warns of those that have not passed.
stop_for_unsafe_links() {
    if ! are_no_links_blocked && [ -n "${is_network_new:-}" ]; then
        announce 'A corosync link does not work yet. Waiting up to 45 s, because a switch port with spanning tree forwards only 30 s after its link has come up.'
        within 45 are_no_links_blocked
    fi
    if ! judge_links; then
        note "id: $link_fault"
        stop "$wrong" "$wrong_do"
    fi
    if [ -n "$blocked_links" ]; then note_warning "Corosync cannot use a link until you repair it, or allow its traffic: $blocked_links"; fi
    if [ "$link_verdict" = untested ]; then note_warning "The corosync links are not fully tested before the join: $untested_reason."; fi
}

# are_no_links_blocked: runs test_links, and returns whether no link has failed.
are_no_links_blocked() {
    test_links
    [ -z "$blocked_links" ]
}

# judge_links: returns whether the result of test_links allows the join. If not, sets $link_fault, $wrong and $wrong_do.
judge_links() {
    if [ "$link_verdict" = blocked ]; then
        set_link_fault --fault 'join.links_blocked' "no corosync link works, so the join would endanger the cluster's quorum. Blocked: $blocked_links" "$(advise_on_failed_links)"
        if has_member_active_ha; then
            wrong_do="$wrong_do ""--overwrite does not override this while HA is active on $join_member."" $(advise_join_with_paused_ha ' --overwrite')"
            return 1
        fi
        wrong_do="$wrong_do "'If you know that corosync'\''s own packets will pass, add --overwrite.'
        [ -n "$overwrite" ]
    elif [ "$link_verdict" = untested ] && does_quorum_need_this_node && has_member_active_ha; then
        set_link_fault --fault "join.untested_with_ha|member=$join_member" "HA would fence $join_member if the join failed, and the corosync links are not fully tested: $untested_reason" \
            "$(advise_join_with_paused_ha "${fingerprint:+ --fingerprint $fingerprint}")"
        return 1
    fi
}

# advise_on_failed_links: prints the advice for each kind of failure in $failed_link_states.
advise_on_failed_links() {
    {
        case $failed_link_states in *down*) printf '%s\n' 'Check the cable and the interface of each inactive address, with ip address on its node; then run apply again.' ;; esac
        case $failed_link_states in *blocked*) printf '%s\n' 'Allow this traffic in both directions, in every firewall and switch between the nodes; then run apply again. If a link has just come up, wait a minute instead: spanning tree delays its switch port. The node has not joined.' ;; esac
    } | paste -s -d ' ' -
}

# advise_join_with_paused_ha OPTIONS: prints how to pause HA, join with these options, and resume HA.
advise_join_with_paused_ha() {
    printf '%s ' "Guests keep running while HA is paused. To pause it, run on $join_member: systemctl stop pve-ha-lrm; systemctl stop pve-ha-crm; sleep 30."
    printf '%s\n' "Then apply only this node, because the script of $join_member would resume HA: sh $again apply$1; afterwards run on $join_member: systemctl start pve-ha-crm pve-ha-lrm"
}

# set_link_fault --fault ID TEXT ADVICE: sets the results of judge_links.
set_link_fault() {
    link_fault=$2 wrong=$3 wrong_do=$4
}

# test_links: tests each link to each member. Sets $blocked_links to a text that names those that fail. $link_verdict is
# "passed" if each member has a link that works, "blocked" if a member has none and one of its links fails, and
# otherwise "untested", which $untested_reason explains.
test_links() {
    link_verdict=untested blocked_links='' failed_link_states=''
    if [ "$join_method" = api ]; then
        untested_reason='the API cannot run the test'
        return 0
    elif member_state_matches '^custom-ports'; then
        untested_reason='corosync.conf sets another port or protocol'
        return 0
    fi
    peer_verdicts=''
    for link_peer in $(get_member_value link | cut -d ' ' -f 1 | uniq); do
        test_links_of "$link_peer"
        peer_verdicts="$peer_verdicts $peer_verdict"
    done
    case $peer_verdicts in
        *blocked*) link_verdict=blocked ;;
        *untested* | '') untested_reason='the test could not run on every node' ;;
        *)
            untested_reason='the test does not cover multicast'
            uses_multicast || link_verdict=passed
            ;;
    esac
}

# test_links_of MEMBER: sets $peer_verdict for one member, and adds to $blocked_links and $failed_link_states.
test_links_of() {
    link_lines=$(list_link_ends "$1")
    link_results=$(try_query run_on_member "$1" "$(as_typed perl -e "$perl_link_test" send "$link_lines")" |
        perl -e "$perl_link_test" answer "$link_lines" 2>/dev/null)
    peer_link_states=''
    while read -r link_number member_end own_end link_port; do
        link_state=$(get_link_state "$link_number")
        if [ "$link_state" = blocked ]; then link_state=$(get_blocked_link_state "$1" "$member_end" "$own_end"); fi
        peer_link_states="$peer_link_states $link_state"
        case $link_state in
            blocked) link_text="UDP port $link_port between $member_end ($1) and $own_end ($node)" ;;
            down-here) link_text="link $link_number, whose address $own_end is not active on $node" ;;
            down-there) link_text="link $link_number, whose address $member_end is not active on $1" ;;
            *) continue ;;
        esac
        failed_link_states="$failed_link_states $link_state"
        case $blocked_links in *"$link_text"*) continue ;; esac
        blocked_links=${blocked_links:+$blocked_links; }$link_text
    done <<END
$link_lines
END
    case $peer_link_states in
        *passed*) peer_verdict=passed ;;
        *blocked* | *down*) peer_verdict=blocked ;;
        *) peer_verdict=untested ;;
    esac
    # Among the requirements, an untested link may still pass after the earlier steps.
    if [ "$phase" = need ] && [ "$peer_verdict" = blocked ] && is_word untested "$peer_link_states"; then
        peer_verdict=untested
    fi
}

# get_link_state LINK: prints the result of that link in $link_results: passed, blocked, down-here, down-there or
# untested.
get_link_state() {
    case $link_results in
        *"down $1 send"*) echo down-there ;;
        *"down $1 answer"*) if will_provide network; then echo untested; else echo down-here; fi ;;
        *"untested $1"*) echo untested ;;
        *"passed $1"*) echo passed ;;
        *"blocked $1"*) echo blocked ;;
        *) echo untested ;;
    esac
}

# get_blocked_link_state MEMBER MEMBER-ADDRESS OWN-ADDRESS: prints down-here or down-there if that end has no carrier,
# and otherwise blocked. An IPv4 address can be bound without a carrier, so its link looks filtered.
get_blocked_link_state() {
    if ip address show to "$3" 2>/dev/null | grep -q -e NO-CARRIER; then
        echo down-here
    elif run_on_member "$1" "$(as_typed ip address show to "$2")" 2>/dev/null | grep -q -e NO-CARRIER; then
        echo down-there
    else
        echo blocked
    fi
}

# list_link_ends MEMBER: prints "LINK MEMBER-ADDRESS NEW-ADDRESS PORT" for each link. Corosync 3 adds the link's number
# to the port (configure_link_params in totemconfig.c).
list_link_ends() {
    get_member_value "link $1" | while read -r end_number end_host; do
        end_port=$((5405 + end_number))
        if uses_multicast; then end_port=5405; fi
        printf '%s %s %s %s\n' "$end_number" "$(resolve_link_end "$end_host")" \
            "$(resolve_link_end "$(get_own_link_address "$end_number")")" "$end_port"
    done
}

# resolve_link_end NAME|ADDRESS: prints the address, or "-".
resolve_link_end() {
    case $1 in
        *:*) resolved_end=$1 ;;
        *[!0-9.]*) resolved_end=$(timeout 5 getent ahosts "$1" | sed -n '1s/ .*//p') ;;
        *) resolved_end=$1 ;;
    esac
    # Among the requirements, /etc/hosts may still lack the names of the other nodes.
    if [ -z "$resolved_end" ]; then
        resolved_end=$(printf '%s\n' "$other_nodes" | tr ' ' '\n' | awk -F = -v name="$1" '$1 "" == name { print $2 }')
    fi
    printf '%s\n' "${resolved_end:--}"
}

# get_own_link_address LINK: prints the address or name with which "pvecm add" will list this node.
get_own_link_address() {
    get_join_option "link$1" || get_join_option "ring${1}_addr" || printf '%s\n' "${own_address:-$node}"
}

# run_on_member NAME COMMAND: runs the command on any member. This node knows only the host key of the one through which
# it joins, so that one logs in to the others.
run_on_member() {
    if [ "$1" = "$join_member" ]; then
        ssh_to "$join_address" "$2"
        return
    fi
    hop_address=$(get_member_value members | parse_members | awk -v name="$1" '$1 == "node" && $2 "" == name { print $5 }')
    ssh_to "$join_address" "$(as_typed ssh -n -o BatchMode=yes -o "ConnectTimeout=$limit_ssh" -o "HostKeyAlias=$1" \
        -o "UserKnownHostsFile=/root/.ssh/known_hosts /etc/pve/nodes/$1/ssh_known_hosts" "root@$hop_address" "$2")"
}

# uses_multicast: returns whether this is corosync 2. The test covers only its token, which is unicast.
uses_multicast() {
    [ "${pve_version%%.*}" -lt 6 ]
}

# --- Root's password login to the member. The requirements query the member through it, and the join later sends root's
# key through it, so the password is typed once.

# can_ask_for_login: returns whether somebody can type the password, and no other requirement has failed so far.
can_ask_for_login() {
    [ "$trust" = password ] || return 1
    [ "$bad" = 0 ] || return 1
    { true </dev/tty; } 2>/dev/null
}

# open_member_login: logs in, and sets $member_socket to the connection. ssh itself asks on the terminal, and records
# the host key that the user confirms. The connection of a killed run ends after ten minutes.
open_member_login() {
    announce "Root's public key will be copied to $join_member: ssh asks you to confirm the host key, then for the root password of that node. If the correct password is rejected, run there: sh $join_member.sh admit"
    member_socket=/run/pvegen/member.$$ before_exit=close_member_login
    ssh -n -M -S "$member_socket" -o ControlPersist=600 -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 \
        "root@$join_address" true >/dev/null 8>&- 9>&-
}

# close_member_login: ends that connection.
close_member_login() {
    ssh -S "$member_socket" -O exit "root@$join_address" 2>/dev/null
}

# --- How the members will reach this node: by root's SSH login, and at its corosync link addresses.
# A refusal sets $wrong to the fault, $wrong_do to the fix, and $login_error to ssh's own messages.

# need_member_logins: requires that each member can log in here, unless an earlier step may still change that.
need_member_logins() {
    if [ "$bad" != 0 ] || will_network_change || may_sshd_change; then return 0; fi
    works systemctl is-active "$sshd_unit" || return 0
    judge_member_logins || need_failed "$wrong" "$wrong_do" '' "$login_error"
}

# judge_member_logins: returns whether each member can log in here once this node has the cluster's keys. A passed test
# is not repeated, because sshd counts each rejected login against the member (PerSourcePenalties).
judge_member_logins() {
    if [ -n "${are_logins_tested:-}" ]; then return 0; fi
    login_address=$(resolve_link_end "${own_address:-$node}")
    for login_peer in $(get_member_value link | cut -d ' ' -f 1 | uniq); do
        login_trace=$(run_on_member "$login_peer" "$(print_login_trial "$login_peer" "$login_address")" 2>&1 |
            tr -d '\r')
        login_verdict=$(printf '%s\n' "$login_trace" | get_login_verdict)
        if [ "$login_verdict" = passed ]; then continue; fi
        login_error=$(printf '%s\n' "$login_trace" | select_login_errors)
        if [ "$login_verdict" = untested ]; then
            wrong="cannot test the login from $login_peer to $node"
            wrong_do="This node reaches the other members through $join_member, which must be able to log in to them. See there: sh $join_member.sh verify. The node has not joined."
        else
            wrong="root on $login_peer cannot log in to $node, which migrations and consoles need"
            wrong_do="Allow TCP port 22 between all nodes, in both directions. For the other nodes, ssh on $login_peer must use sshd's port, accept RSA host keys, and offer /root/.ssh/id_rsa. See its settings there: ssh -G root@$login_address. If it does offer that key, authorize it there: pvecm updatecerts. The node has not joined."
            case $login_error in
                *'port 22: Connection refused'*) wrong_do="Port 22 of $node is closed. See there whether its service listens on it: ss -l -t -n. If not, run there: systemctl restart $sshd_unit. Otherwise a filter rejects the connection. Allow TCP port 22 between all nodes, in both directions." ;;
            esac
            if is_closed_by_sshd "$login_error"; then wrong_do=$(advise_on_closed_login "$node"); fi
        fi
        return 1
    done
    are_logins_tested=yes
}

# print_login_trial MEMBER ADDRESS: prints the commands with which it logs in here as Proxmox VE will: with its own
# ssh_config, and knowing only this node's RSA host key (ssh_info_to_ssh_opts in PVE::SSHInfo). They also list the
# cluster's keys. The member that adds this node adds its own key to them (addnode in PVE::API2::ClusterConfig).
print_login_trial() {
    trusted_key_files=/etc/pve/priv/authorized_keys
    if [ "$1" = "$join_member" ]; then trusted_key_files="$trusted_key_files /root/.ssh/id_rsa.pub"; fi
    cat <<END
known=\$(mktemp) || exit
$(as_typed echo "* $(get_rsa_host_key)") >"\$known"
timeout 60 ssh -v -n -e none -o BatchMode=yes -o HostKeyAlias=$node -o "UserKnownHostsFile=\$known" \\
    -o GlobalKnownHostsFile=none -o ControlPath=none -o ConnectTimeout=$limit_ssh root@$2 true 2>&1
printf '\\npvegen-status %s\\n' "\$?"
rm -f "\$known"
for file in $trusted_key_files; do ssh-keygen -l -f "\$file"; done | sed 's/^/pvegen-key /'
END
}

# get_login_verdict <TRACE: prints passed, failed or untested. This node does not have the cluster's keys yet, so a
# rejected login passes if ssh has offered one of them (send_pubkey_test in OpenSSH's sshconnect2.c). ssh offers keys
# only after it has verified the host key. Those before the alias went to a jump host.
get_login_verdict() {
    awk '
        /^debug1: using hostkeyalias/ { has_arrived = 1 }
        has_arrived && /^debug1: Server accepts key/ { is_accepted = 1 }
        has_arrived && /^debug1: Offering / {
            # Older versions print no fingerprint, and a certificate is authorized by the key of its CA.
            if (/-CERT / || !match($0, /SHA256:[^ ]+/)) has_cluster_key = 1
            else is_offered[substr($0, RSTART, RLENGTH)]
        }
        $1 == "pvegen-status" { status = $2 }
        $1 == "pvegen-key" { are_keys_known = 1; if ($3 in is_offered) has_cluster_key = 1 }
        END {
            if (status == "0" || has_cluster_key && !is_accepted) print "passed"
            else print (status != "" && are_keys_known ? "failed" : "untested")
        }'
}

# select_login_errors <TRACE: prints the last messages of ssh, with the configuration and the keys that it has used.
select_login_errors() {
    awk '
        /^debug1: (Offering |.*: Applying options for )/ { sub(/^debug1: /, "") }
        NF && !/^(debug[0-9]: |OpenSSH_|pvegen-)/ && !seen[$0]++' | tail -n 12
}

# judge_link_addresses OPTIONS: sets $wrong and $wrong_do if this node would join a link with an address of another
# network, although it has one in the members' network. The advice is "pvecm add" with these options, corrected.
judge_link_addresses() {
    if will_network_change; then return 0; fi
    manual_options=$1
    for judged_link in $own_links; do
        planned_end=$(resolve_link_end "$(get_own_link_address "$judged_link")")
        for peer_end in $(get_member_value "ring$judged_link"); do
            better_end=$(find_better_link_address "$planned_end" "$(resolve_link_end "$peer_end")") || continue
            wrong="this node would join corosync link $judged_link with $planned_end, but reaches the members' address $peer_end from $better_end"
            link_option=--link$judged_link
            if uses_multicast; then link_option=--ring${judged_link}_addr; fi
            manual_options="$(printf '%s\n' "$manual_options" | sed "s/ *$link_option [^ ]*//") $link_option $better_end"
            wrong_do="If the description has the nodes' addresses in that network, add it as a [[link]] with number = $judged_link. If another program sets them, such as a VPN, join manually: pvecm add $join_address ${manual_options# }; then run apply again."
            break
        done
    done
}

# find_better_link_address OWN MEMBER: prints the address from which this node reaches the member's, if OWN is clearly
# the wrong one for that link. Fails otherwise. A routed cluster may use any route between its addresses, so another
# source counts only if it is in the member's subnet, or if OWN is a main address and the member's is not.
find_better_link_address() {
    case "$1 $2" in '- '* | *' -') return 1 ;; esac # a name that does not resolve
    own_devices=$(run_query ip -o address show to "$1" | awk '{ print $2 }')
    route_source=$(try_query ip -o route get "$2" | select_route_field src)
    if [ -z "$own_devices" ] || [ "${route_source:-$1}" = "$1" ]; then return 1; fi
    case $2 in *:*) family=-6 ;; *) family=-4 ;; esac
    # ifupdown2 gives its default route this protocol too.
    subnet_devices=$(run_query ip -o "$family" route show match "$2" proto kernel | grep -v -e '^default ' |
        select_route_field dev)
    # A routing rule may send this address's packets through its own interface.
    for route_device in $subnet_devices $(try_query ip -o route get "$2" from "$1" | select_route_field dev); do
        if printf '%s\n' "$own_devices" | grep -x -F -e "$route_device" >/dev/null; then return 1; fi
    done
    if [ -z "$subnet_devices" ]; then
        [ "$1" = "$(resolve_link_end "${own_address:-$node}")" ] || return 1
        if get_member_value members | grep -F -e "\"$2\"" >/dev/null; then return 1; fi
    fi
    printf '%s\n' "$route_source"
}

# select_route_field KEY <ROUTES: prints the word after KEY in each route.
select_route_field() {
    sed -n "s/.* $1 \\([^ ]*\\).*/\\1/p"
}

# --- The member's quorum and HA during a join
# This node joins through $join_member, by the $join_method ssh or api. get_member_value KEY prints a part of the state
# that the member has reported. A refusal sets $wrong to the fault, and $wrong_do to the fix.

# does_quorum_need_this_node: returns whether the members lack a majority once they have added this node.
does_quorum_need_this_node() {
    [ "$(get_join_option votes || echo 1)" -ge "$(get_member_value votes)" ]
}

# list_member_quorum_facts: prints "quorum-conflict TEXT" for each option in the member's corosync.conf that would not
# fit once this node has joined, and "qdevice yes" if it has a QDevice.
list_member_quorum_facts() {
    get_member_value corosync.conf | list_quorum_conflicts join "$(get_join_option votes || echo 1)" |
        sed 's/^/quorum-conflict /'
    get_member_value corosync.conf | {
        load_corosync_conf
        if [ -n "$corosync_qdevice" ]; then echo 'qdevice yes'; fi
    }
}

# judge_quorum_options: sets $wrong and $wrong_do if the member has such an option.
judge_quorum_options() {
    join_conflicts=$(get_member_value quorum-conflict)
    if [ -z "$join_conflicts" ]; then return 0; fi
    wrong="the cluster has a quorum option that must be changed before $node joins"
    wrong_do=$join_conflicts$line_break$(advise_on_quorum_options "$join_member" "$join_conflicts")
}

# has_member_active_ha: returns whether HA may fence the member if it loses quorum. Its resource manager releases the
# watchdog when HA is disarmed, when it is stopped (mode "restart"), and ten minutes after its last resource has gone
# (work and shutdown_request in PVE::HA::LRM).
has_member_active_ha() {
    ha_facts=$(read_member_ha) || return 0 # an unknown state counts as active
    case $ha_facts in *'/disarm/state disarmed'*) return 1 ;; esac
    if is_member_ha_master; then return 0; fi
    case $ha_facts in
        *'/mode restart'*) return 1 ;;
        *'/resource '* | *'/state active'*) return 0 ;;
        *) return 1 ;;
    esac
}

# is_member_ha_master: returns whether the member runs the cluster's HA manager, which has a watchdog of its own (work
# in PVE::HA::CRM). Its status is outdated after 30 s (timestamp_to_status in PVE::API2::HA::Status).
is_member_ha_master() {
    printf '%s\n' "$ha_facts" | awk -v member="$join_member" -v now="$(get_member_value time)" '
        $1 == "/master_node" { is_master = ($2 "" == member) }
        $1 == "/timestamp" { is_recent = (now - $2 < 30) }
        END { exit !(is_master && is_recent) }'
}

# read_member_ha: prints "/resource ID" for each HA resource, and "/KEY VALUE" for the needed keys in the status of the
# HA manager and of the member's resource manager. Fails if the member does not answer.
read_member_ha() {
    if [ "$join_method" = api ]; then
        get_member_value ha
        return
    fi
    ha_files=$(try_query ssh_to "$join_address" \
        'echo; cd /etc/pve || exit; grep -s ^ ha/resources.cfg ha/manager_status local/lrm_status; :') || return 1
    select_ha_file ha/resources.cfg | awk "$awk_sections"'Key == "" { print "/resource", SectionId }'
    select_ha_file ha/manager_status | flatten_json | sed -n -E '\#^/(disarm/state|master_node|timestamp) #p'
    select_ha_file local/lrm_status | flatten_json | sed -n -E '\#^/(mode|state) #p'
}

# select_ha_file PATH: prints the lines of one file in $ha_files.
select_ha_file() {
    printf '%s\n' "$ha_files" | sed -n "s|^$1:||p"
}

# get_join_state: prints the state of a join that has begun:
#   member-frozen  the member has no quorum
#   removed        the member has removed this node again
#   waiting        this node has no quorum yet, but the member has
#   fine           none of these
# Without a login to the member, its state follows from this node's and from the votes.
get_join_state() {
    member_view='' is_waiting=''
    if is_member && ! has_quorum; then is_waiting=yes; fi
    if [ "$join_method" = ssh ]; then
        member_view=$(ssh_to "$join_address" cat /etc/pve/.members 2>/dev/null | parse_members)
    fi
    if [ -n "$member_view" ] && ! is_quorate_view "$member_view"; then
        echo member-frozen
    elif [ -z "$is_waiting" ]; then
        echo fine
    else
        case $member_view in
            '') if does_quorum_need_this_node; then echo member-frozen; else echo waiting; fi ;;
            *"${line_break}node $node "*) echo waiting ;;
            *) echo removed ;;
        esac
    fi
}

# explain_join_state STATE: sets $wrong and $wrong_do for a join that has not reached quorum.
explain_join_state() {
    case $1 in
        member-frozen)
            member_votes=$(get_member_value votes)
            wrong="$join_member has lost quorum, because it waits for the vote of $node. Its /etc/pve is read-only, and active HA fences it after one minute"
            wrong_do="To restore its quorum, run on $join_member now: pvecm expected $member_votes; sleep 3; pvecm delnode $node"
            ;;
        removed) wrong="$join_member has removed $node from the cluster during the join" wrong_do='Check that UDP ports 5404 to 5412 are open between the nodes (before Proxmox VE 6 also for multicast). See: journalctl -b -u corosync' ;;
        *) wrong="$node was added to the cluster, but its corosync does not reach the members" wrong_do='Check that UDP ports 5404 to 5412 are open between the nodes (before Proxmox VE 6 also for multicast). See: journalctl -b -u corosync' ;;
    esac
}

# --- State-changing functions of a join, on this node and on the member
# The member is $join_member at $join_address. ask_member sets $answer to the result of root's key login there; "out"
# means denied. judge_member sets $wrong and $wrong_do, a fault and its fix. $undo is called if the run ends early.

# join_cluster [OPTION...]: checks the member, then joins through it over SSH.
join_cluster() {
    prepare_join
    within "$limit_ssh" ask_member
    if [ "$answer" = out ] && [ "$trust" = password ]; then send_key; fi
    judge_member || stop "$wrong" "$wrong_do" "${login_error:-}"
    stop_for_unsafe_links
    judge_member_logins || stop "$wrong" "$wrong_do" "$login_error"
    warn_of_foreign_storages
    lock_join
    add_node ask_member "$@"
}

# prepare_join: stops if the join cannot begin or would discard data. /etc/pve is checked again, because pmxcfs may have
# been down during the requirements.
prepare_join() {
    before_pvecm stop 'names root-login'
    within "$limit_unit" pmxcfs_is_up ||
        stop 'pmxcfs is not running: /etc/pve/.members is missing' 'To find the cause: systemctl status pve-cluster; journalctl -b -u pve-cluster'
    valuables=$(list_data_lost_by_join)
    if [ -n "$valuables" ]; then stop 'joining would delete configuration from /etc/pve' "Back up guests and remove them here, then restore them after joining. If another node also uses a guest's disks, only move its .conf file away. Other settings are replaced by the cluster's: note them down and remove them here. If a file remains after that, move it away: mv /etc/pve/FILE /root/. Found in /etc/pve: $valuables"; fi
}

# send_key: copies root's public key to the member. ssh asks for the password, unless the requirements have logged in.
send_key() {
    if [ ! -S "${member_socket:-}" ]; then announce "Root's public key will be copied to $join_member: ssh asks you to confirm the host key, then for the root password of that node. If the correct password is rejected, run there: sh $join_member.sh admit"; fi
    # shellcheck disable=SC2016 # for the member's shell
    key_error=$(ssh -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 -S "${member_socket:-none}" \
        "root@$join_address" '
        exec 2>&1
        umask 077
        mkdir -p .ssh
        key=$(cat)
        grep -q -s -F -x -e "$key" .ssh/authorized_keys || printf "\n%s\n" "$key" >>.ssh/authorized_keys' \
        </root/.ssh/id_rsa.pub 8>&- 9>&-)
    case $? in
        0) ask_member ;;
        255) wrong_do="Run this on a terminal, and enter the root password of $join_member, not that of this node. If the correct password was rejected, $join_member does not allow root password login yet. To allow it, run on $join_member: sh $join_member.sh admit (valid for $open_minutes minutes)" ;;
        # The member's authorized_keys is in /etc/pve, which is read-only without quorum.
        *)
            stop "cannot add this node's key to root's authorized_keys on $join_member" "See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again." "$key_error"
            ;;
    esac
}

# lock_join: takes the cluster-wide join lock, because two simultaneous joins both hang, even through different members.
# The lock is a directory in /etc/pve that names the joining node. It expires after the longest time that a join can
# take.
lock_join() {
    minutes=$(((limit_join + limit_quorum) / 60 + 1))
    undo=unlock_join
    # The command takes over this node's own lock, or an expired one. It prints the holder of any other, and fails.
    if holder=$(try_query ssh_to "$join_address" "
        cd /etc/pve/priv || exit
        if grep -q -s -x $node pvegen-join/node ||
            [ -n \"\$(find pvegen-join -prune -mmin +$minutes 2>/dev/null)\" ]; then
            rm -r pvegen-join
        fi
        if ! mkdir pvegen-join; then
            cat pvegen-join/node 2>/dev/null
            exit 1
        fi
        echo $node >pvegen-join/node"); then
        # Any output now comes from the member's login scripts. The member would add this node, and rsync would then
        # fail on that text (compat.c: setup_protocol).
        if [ -n "$holder" ]; then stop "root's login on $join_member prints text, which would make the join fail halfway" "It prints: $holder; make root's .bashrc on that node print only on terminals: sed -i '1i [ -t 1 ] || return' /root/.bashrc; then run apply here again."; fi
        return 0
    fi
    undo=''
    if [ -z "$holder" ]; then
        stop "cannot take the join lock on $join_member" "See on $join_member: pvecm status. If it is waiting for $node after an interrupted join: pvecm expected 1; sleep 3; pvecm delnode $node; then run apply here again."
    fi
    stop "$holder is joining the cluster right now" "Only one node can join at a time: wait until that join has finished, then run apply here again. If it was interrupted, its lock expires after $minutes minutes; or remove the lock on $join_member: rm -r /etc/pve/priv/pvegen-join"
}

# unlock_join: releases the join lock after a failed join.
unlock_join() {
    undo=''
    ssh_to "$join_address" "cd /etc/pve/priv && grep -q -x $node pvegen-join/node && rm -r pvegen-join" >/dev/null 2>&1
}

# add_node QUERY-FUNCTION [OPTION...]: runs pvecm add. The result is read from the cluster state, because pvecm's status
# and output are unreliable.
add_node() {
    join_ask=$1
    shift
    record_installer_storages
    # A join replaces the keys in /etc/pve with the cluster's. While /etc/pve is unmounted, sshd finds a copy of them
    # under its second default name, authorized_keys2.
    keys=/root/.ssh/authorized_keys
    # pvecm add would merge these files into the cluster's keys, revoked ones included (setup_ssh_keys and
    # ssh_merge_keys in PVE::Cluster::Setup). They are merged into this node's own /etc/pve first.
    if [ -e "$keys.org" ] || { [ -f "$keys" ] && [ ! -L "$keys" ]; }; then
        run pvecm pvecm updatecerts || stop 'pvecm add did not add this node to the cluster' "Fix the cause, then run apply here again. pvecm printed: $run_output"
    fi
    if [ -L "$keys" ] && [ -s "$keys" ] && [ ! -e "$keys.pvegen" ]; then
        (umask 077 && cat "$keys" >"$keys.pvegen") || {
            # The next run would take an incomplete copy for the keys.
            remove_key_backup
            cannot_write /root/.ssh
        }
        ln -s authorized_keys.pvegen /root/.ssh/authorized_keys2 2>/dev/null
    fi
    run_watched_join "$@"
    if within 5 is_member; then
        undo=''
        return 0
    fi
    if [ -s "$keys" ]; then remove_key_backup; fi
    forget_installer_storages
    # Query the member again: a partial join may have left a state that needs its own advice.
    "$join_ask"
    if judge_member; then
        wrong='pvecm add did not add this node to the cluster' wrong_do="Fix the cause, then run apply here again. pvecm printed: $run_output"
    fi
    stop "$wrong" "$wrong_do" "${login_error:-}"
}

# finish_join: makes Proxmox VE merge authorized_keys.org into the cluster's keys, and releases the join lock. The
# storages come last, so that a failure of theirs blocks no other join.
finish_join() {
    if [ -e /root/.ssh/authorized_keys.pvegen ]; then offer_earlier_keys || return 1; fi
    run pvecm pvecm updatecerts && run pveproxy systemctl try-restart pveproxy || return 1
    remove_key_backup
    if [ "$(cat /etc/pve/priv/pvegen-join/node 2>/dev/null)" = "$node" ]; then
        rm -r /etc/pve/priv/pvegen-join
    fi
    if holds_join_lock; then run pvesh pvesh delete /access/groups/pvegen-join || return 1; fi
    keep_installer_storages
}

# remove_key_backup: removes the copy of root's authorized keys that sshd used during the join.
remove_key_backup() {
    rm -f /root/.ssh/authorized_keys.pvegen
    if [ "$(readlink /root/.ssh/authorized_keys2)" = authorized_keys.pvegen ]; then
        rm -f /root/.ssh/authorized_keys2
    fi
}

# --- Running "pvecm add", which waits for quorum without a limit (finish_join in PVE::Cluster::Setup)
# A watcher runs beside it for as long as $join_pid_file exists. The join's state is "fine", "waiting" (this node has no
# quorum), "member-frozen" (the member has none) or "removed". $wrong and $wrong_do are the fault and its fix.

# run_watched_join [OPTION...]: runs pvecm add like run_pvecm, and watches the quorum meanwhile. Stops the run if the
# time has run out while this node waits for quorum.
run_watched_join() {
    copy_cluster
    join_pid_file=/run/pvegen/join.pid
    true >"$join_pid_file" || cannot_write /run/pvegen
    (exec 9>&- && watch_join) &
    run pvecm with_join_pid timeout -k 10 "$limit_join" pvecm add "$join_address" "$@"
    join_status=$?
    rm -f "$join_pid_file"
    # These are the statuses of timeout.
    if is_word "$join_status" '124 137' && is_member && ! within 5 has_quorum; then
        explain_join_state "$(get_join_state)"
        stop "$wrong" "$wrong_do. $removed_do"
    fi
}

# with_join_pid COMMAND...: runs the command, with the password if there is one, and records its process ID.
with_join_pid() {
    # shellcheck disable=SC2016 # for the inner shell
    ${password:+with_password} sh -c 'echo "$$" >"$0"; exec "$@"' "$join_pid_file" "$@"
}

# watch_join: announces that the member has lacked quorum for 20 s; HA fences it after 60 s. The join may still succeed,
# so pvecm is ended only after limits.quorum more seconds, or once this node is removed. It must run in a subshell.
watch_join() {
    skip_earlier_output
    stalled_since='' is_announced=''
    while does_join_continue; do
        forget_answers
        join_state=$(get_join_state)
        if [ "$join_state" = fine ]; then
            stalled_since=''
            continue
        fi
        IFS=. read -r watch_time _ </proc/uptime
        stalled_since=${stalled_since:-$watch_time}
        stalled_seconds=$((watch_time - stalled_since))
        if [ "$join_state" = member-frozen ] && [ "$stalled_seconds" -ge 20 ] && [ -z "$is_announced" ]; then
            explain_join_state "$join_state"
            announce "$wrong. $wrong_do"
            is_announced=yes
        fi
        if [ "$join_state" = removed ] || [ "$stalled_seconds" -ge $((20 + limit_quorum)) ]; then
            # For timeout, this signal means that the time has run out (cleanup in timeout.c).
            kill -s ALRM "$(cat "$join_pid_file" 2>/dev/null)" 2>/dev/null
            return 0
        fi
    done
}

# does_join_continue: waits for three seconds, and returns whether pvecm and this script are still running.
does_join_continue() {
    for _ in 1 2 3; do
        sleep 1
        [ -e "$join_pid_file" ] || return 1
    done
    [ -d "/proc/$$" ]
}

