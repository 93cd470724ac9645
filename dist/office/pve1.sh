#!/bin/sh
digest='eaca2d6c3861865c025d81a89bad5d5d2e816afdf23278fd96096ad60d864452'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh CALL [OPTION...]
#   check        show what would change, change nothing (the default)
#   apply        make the changes; safe to repeat and to interrupt
#   verify       test whether the node is as described and healthy
#   confirm      keep the new network or firewall that is being tried
#   rollback     undo apply: restore what was there before
#   keys         print this node's public keys for the description
#   admit        allow root's password login for 15 minutes, for joins
#   close        end what admit allows, at once
#   steps        list the steps
#   help         show all this
#   --only, --from STEP       run this step only, or it and all after it
#   --quiet                   print only what is not as described
#   --text, --tap             print text (default on a terminal), or TAP
#   --receipt FILE            write the receipt there (check: none otherwise)
#   --overwrite               overwrite what was refused, such as manual edits
#   --take-back               undo the changes of a newer script
#   --confirm-within SECONDS  time limit for the test of a new network (180)
#   --confirm manual          keep a new network only after you run confirm
#   --activate reboot         activate the new network at the next boot
#   --new-cluster             create it even if others seem to be in a cluster
#
# Made by pvegen. Do not edit it: change the description and build again.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C TMPDIR=/run
damaged='This copy is damaged, was edited or has Windows line ends: nothing is done.'
damaged_do='Copy it again as a binary file, or change the description and build again.'
# With Windows line ends this variable gets a carriage return. The "#" behind "fi" hides the one on that line.
line_end=
if [ -n "$line_end" ]; then printf '%s\n' "$damaged" "$damaged_do" >&2; exit 78; fi #

# If 0, 1 or 2 were closed, a file that we open would get its number, and messages would be written into that file.
if [ ! -e /proc/self/fd/0 ]; then exec </dev/null; fi
if [ ! -e /proc/self/fd/1 ]; then exec >/dev/null; fi
if [ ! -e /proc/self/fd/2 ]; then exec 2>/dev/null; fi
copy=$0
case $- in
    *s*)
        # The script is read from a pipe. If that breaks, the shell ends too early: then this is said.
        copy=/proc/$$/fd/0
        trap 'echo "This script was cut off on its way: nothing is done." >&2; exit 78' EXIT
        ;;
    *)
        # A pipe with the name of a file, as of "sh <(cat FILE)", can be read only once.
        if [ -p "$0" ]; then printf '%s\n' 'Run this script as a file: sh FILE CALL; or from a pipe: sh -s CALL <FILE. Nothing is done.' >&2; exit 78; fi
        # Begins anew without the caller's variables and functions: some could have names that are used here.
        if [ "${pvegen:-}" != clean ]; then
            exec env -i pvegen=clean SSH_CONNECTION="${SSH_CONNECTION:-}" /bin/sh "$0" "$@"
        fi
        # The shell of busybox prefers its own cp, sed and others to the system's, which can do more.
        if [ "$(command -v cp)" = cp ]; then exec /bin/bash --posix "$0" "$@"; fi
        ;;
esac
# Line 2 has the SHA-256 of all other lines: a copy that differs does nothing. From a pipe they cannot be read again.
if { [ "$copy" = "$0" ] || [ -f "$copy" ]; } && [ "$(sed 2d "$copy" 2>/dev/null | sha256sum)" != "$digest  -" ]; then
    trap - EXIT
    printf '%s\n' "$damaged" "$damaged_do" >&2
    exit 78
fi
set -u

# All steps run twice. In phase "need" the lines need_... are requirements: unless all are met, nothing is changed. In
# phase "want" the lines want_... say how things are to be: check shows what differs, apply changes it, verify fails.
# expect tests the running system. Each function is explained where it is first called.

node='pve1'
cluster='office'
target='pve-9'
other_nodes='pve2=192.168.10.12 pve3=192.168.10.13'
open_minutes=15 # so long "admit" lets root log in by password
ssh_dir='/etc/ssh'
sshd_config=$ssh_dir/sshd_config
# All units that these steps are about: check asks systemd for them at once.
unit_names='NetworkManager systemd-networkd connman dhcpcd chrony ntpsec ntp openntpd'
unit_names=$unit_names' systemd-timesyncd networking ssh rrdcached ksmtuned cron lxcfs pve-cluster corosync'
unit_names=$unit_names' pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-firewall pvefw-logger pve-ha-lrm'
unit_names=$unit_names' pve-ha-crm qmeventd pve-lxc-syscalld pve-guests'
sshd_unit='ssh'
root_by_key='prohibit-password' # as this sshd says "by key alone"

# The steps, in order.
step_names='host time bridge names ssh root-login services trust create manager'
each_step() {
    if step host 'the right host, with the right system'; then step_host; fi
    if step time 'time zone Europe/Berlin and one time service'; then step_time; fi
    if step bridge 'Ethernet bridge vmbr0 over nic0'; then step_bridge; fi
    if step names 'names of all nodes'; then step_names; fi
    if step ssh 'sshd runs, and lets tickets of consoles through'; then step_ssh; fi
    if step root-login 'root'\''s login through ssh'; then step_root_login; fi
    if step services 'services that PVE needs'; then step_services; fi
    if step trust 'root'\''s ssh keys between the nodes'; then step_trust; fi
    if step create 'cluster office is created'; then step_create; fi
    if step manager 'web interface and its services'; then step_manager; fi
}

# This is the right host, with the right system, and has room for all that a run writes.
step_host() {
    if [ "$phase" = want ]; then return 0; fi # all that follows are requirements
    need_space /etc /root /var/lib /var/log # room for all that a run writes
    need_release /etc/debian_version '13.*' '9' # the system's release is that, and Proxmox VE is of that series
    need_packages pve-manager pve-cluster ifupdown2 openssh-server openssh-client # they are installed
    need_no_rival NetworkManager systemd-networkd connman dhcpcd # no second program manages the network
}

# Nodes whose clocks differ refuse one another's certificates and tickets. One time service is to set the clock.
step_time() {
    # need_clock SECONDS: the clock is past that, when this PVE appeared, and not more than a day behind the last run
    need_clock 1754352000 # 2025-08-05
    # need WHAT WHAT-TO-DO COMMAND...: the command succeeds
    need 'the system knows the time zone Europe/Berlin' 'Install the package tzdata.' test -f /usr/share/zoneinfo/Europe/Berlin
    # want_link PATH TARGET: the path is a symbolic link to what is at the target
    want_link /etc/localtime /usr/share/zoneinfo/Europe/Berlin
    want_time_service '' chrony ntpsec ntp openntpd systemd-timesyncd <<'END' # one of these units keeps the time
chrony /etc/chrony/chrony.conf server 192.168.10.1 iburst
ntpsec /etc/ntpsec/ntp.conf server 192.168.10.1
ntp /etc/ntp.conf server 192.168.10.1
openntpd /etc/openntpd/ntpd.conf server 192.168.10.1
systemd-timesyncd /etc/systemd/timesyncd.conf [Time]
systemd-timesyncd /etc/systemd/timesyncd.conf NTP=192.168.10.1
END
}

# The bridge that guests are connected to. The node's own address is on the bridge; the NIC is its port and has no
# address. systemd restores the old network unless the new one passes the node's own test.
step_bridge() {
    need_interface nic1 'vmbr0' # a wired interface that nothing but our own bridges and bonds uses
    need_interface nic0 'vmbr0'
    need 'the name servers of the description get into /etc/resolv.conf' 'Install the package resolvconf (apt-get install resolvconf; on ALT resolvconf-ifupdown2), or write the name servers into /etc/resolv.conf by hand; then run the script again. Nothing here copies dns-nameservers from /etc/network/interfaces into /etc/resolv.conf; openresolv does it only for interfaces without IPv6.' takes_nameservers 192.168.10.1
    need '/etc/network/interfaces.new has no pending changes of the web interface' 'Apply or discard them in the web interface (the node, Network): they would replace our file at the next boot.' test ! -e /etc/network/interfaces.new
    on_change network # this service reads the files that follow, and is told of changes
    switch_network # the files say what is described, and all of it runs
    # expect WHAT SECONDS HINT COMMAND...: the command succeeds, once all is applied, within these seconds
    expect 'gateway 192.168.10.1 answers' "$limit_network" \
        'Is the cable in the right port, the VLAN correct, the gateway up? See: ip neigh; bridge link' \
        answers 192.168.10.1
    expect 'name server 192.168.10.1 is in /etc/resolv.conf' "$limit_network" \
        'See what writes /etc/resolv.conf: ls -l /etc/resolv.conf; resolvconf -l' \
        uses_nameserver 192.168.10.1
    want_units required boot networking # start at boot ("run": and run now); "present": if they are there
}

# What the switch of the network has to know.
network_bridges='vmbr0'
network_interfaces='vmbr0 nic0 nic1'
network_nics='nic0'
network_peers='192.168.10.12 192.168.10.13'

# What runs then, as commands that would make it so.
network_state='ip link set nic1 up
ip address add 192.168.20.11/24 dev nic1
ip link set nic0 up
ip link set nic0 master vmbr0
ip link set vmbr0 up
ip link set vmbr0 type bridge vlan_filtering 1
ip address add 192.168.10.11/24 dev vmbr0
ip -4 route add default via 192.168.10.1 dev vmbr0'

# These lines of /etc/network/interfaces are described; all others stay.
network_files() {
    want_interfaces <<'END' # the file has these stanzas
auto nic1
iface nic1 inet static
	address 192.168.20.11/24

auto vmbr0
iface vmbr0 inet static
	address 192.168.10.11/24
	gateway 192.168.10.1
	bridge-ports nic0
	bridge-stp off # if new
	bridge-fd 0 # if new
	bridge-vlan-aware yes
	bridge-vids 2-4094 # if new
	dns-nameservers 192.168.10.1
	dns-search example.org # if new
END
}

# pmxcfs does not start if the node's own name resolves to a loopback address, so lines that say so are corrected.
step_names() {
    want_hosts <<'END' # /etc/hosts gives these names these addresses, and no others
192.168.10.11 pve1.example.org pve1
192.168.10.12 pve2.example.org pve2
192.168.10.13 pve3.example.org pve3
END
}

# The nodes reach one another by sshd, and consoles get their ticket through it, in LC_PVE_TICKET.
step_ssh() {
    want_units required run ssh
}

# pvecm sets PermitRootLogin to yes without a word: before it runs, a line with the right value is put in front.
step_root_login() {
    need 'sshd accepts its present configuration' \
        'sshd -t says what is wrong. Otherwise nobody could log in after its next start.' sshd_accepts
    on_change ssh
    want_root_login keep # sshd lets root in like this; "keep" is as before pvecm
    settle ssh systemctl reload-or-restart ssh # if files of the unit have changed, this command tells it
    expect 'PermitRootLogin is as described' 5 \
        'See: sshd -T | grep -i permitrootlogin' has_root_login
}

# What Proxmox VE builds on runs, and pve-cluster, which provides /etc/pve. corosync is started by pvecm.
step_services() {
    need_bare_mountpoint # nothing was written to /etc/pve while pmxcfs was down
    want_units present run rrdcached ksmtuned cron lxcfs
    want_units required run pve-cluster
}

# Proxmox VE runs commands on other nodes as root, by key. pvecm makes these keys; who joins needs one before.
step_trust() {
    # want_no_block PATH TAG: removes our lines with this tag, which an earlier description may have put there
    want_no_block /root/.ssh/known_hosts keys
}

# pvecm says "done" too early, and exits with 0 even if it fails. So the result is read from pmxcfs.
step_create() {
    need_own_cluster 192.168.10.11 # a node in a cluster is in this one, by its name and address
    need_earlier_steps 192.168.10.11 # what pvecm needs of steps that --only or --from leaves out
    want_cluster office --link0 192.168.10.11 --link1 192.168.20.11,priority=20 # this node creates the cluster
    if is_member; then want_units required run corosync; fi
    expect_quorum # waits until this node is in the cluster, with quorum; then copies what can bring back a dead one
    want_links '0=192.168.10.11 1=192.168.20.11' # corosync.conf has these for this node
    expect_links # tells of each link of corosync that does not work
}

# The web interface runs, with the services behind it and a valid certificate, and guests start at boot.
step_manager() {
    want_units present run pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-firewall pvefw-logger pve-ha-lrm
    want_units present run pve-ha-crm qmeventd pve-lxc-syscalld
    want_units present boot pve-guests
    want_certificate # this node's certificate is there, and of the cluster's authority
    expect 'the API answers on https://192.168.10.11:8006' "$limit_api" \
        'See: systemctl status pveproxy pvedaemon; journalctl -b -u pveproxy; ss -tln sport = 8006' api_answers 192.168.10.11
    expect 'the web interface shows the certificate that the other nodes know' "$limit_api" \
        'Its certificate is new, but pveproxy has not read it: the other nodes'\'' web interfaces cannot reach this node. Run: systemctl reload-or-restart pvedaemon pveproxy' shows_own_certificate 192.168.10.11
    expect_logins # has verify log in to every node that is up, as Proxmox VE does
    if ! is_word storage "$step_names"; then report_other_storages; fi
}

# ===========================================================================
# Here ends what is about this node. All below is the same in every script that needs it, and pvegen runtime prints
# it, too: read it once; after that it is enough to compare the digests at the beginning of its parts.

# ---------------------------------------------------------------------------
# "admit" lets root log in by password for a while, so that others can join this node; "close" ends that.
# CHAPTER admission 503226ce4cdbdb89d03b7899eda62a3c51360cab1f65c140dc78dee0adbaff65

# For that time sshd reads a copy of its file with some lines more. All of it is below /run: no boot leaves it there.
admission=/run/pvegen/sshd_config
admission_unit=/run/systemd/system/$sshd_unit.service.d/pvegen.conf
admission_ends=/run/pvegen/close # a script

# call_admit: lets root log in by password, and has systemd end that when the time is over.
call_admit() {
    begin_call admission
    if ! is_member; then end_call 78 "this node is not in cluster $cluster yet, so no node can join through it: run apply first"; fi
    if ! sshd_accepts; then end_call 78 "sshd rejects $sshd_config as it is now: fix that first. Nothing was changed."; fi
    take_lock 0
    end_admission
    undo=end_admission
    (umask 077 && awk 1 "$sshd_config" - >"$admission") <<'END' || cannot_write "$admission"
# pvegen
Match User root
 PermitRootLogin yes
 PasswordAuthentication yes
END
    shut_out=$(what_keeps_root_out password -f "$admission")
    if [ -n "$shut_out" ]; then stop "sshd's configuration does not let root of the joining nodes log in; nothing was changed. It has: $shut_out" 'Let the nodes join by keys (ssh.trust), or remove for that time what prevents the login.'; fi
    # If sshd rejects its own file by then, it goes on with the copy, without our lines: people can still log in.
    cat >"$admission_ends" <<END || cannot_write "$admission_ends"
sed -i '/^# pvegen\$/,\$d' $admission
rm -f $admission_unit
systemctl daemon-reload
systemctl reset-failed $sshd_unit
if /usr/sbin/sshd -t && systemctl restart $sshd_unit; then
    rm -f $admission $admission_ends
else
    kill -HUP \$(cat /run/sshd.pid)
fi
END
    systemd-run --unit=pvegen-close --on-active="${open_minutes}m" --timer-property=AccuracySec=1s \
        /bin/sh "$admission_ends" >/dev/null 2>&1 || stop 'cannot start the timer that ends it; nothing was changed'
    sshd_starts=$(systemctl cat "$sshd_unit" | sed -n 's/^ExecStart=//p' | tail -n 1)
    mkdir -p "${admission_unit%/*}" || cannot_write "$admission_unit"
    printf '[Service]\nExecStart=\nExecStart=%s -f %s\n' "$sshd_starts" "$admission" >"$admission_unit" ||
        cannot_write "$admission_unit"
    systemctl daemon-reload
    run sshd systemctl restart "$sshd_unit" || stop "systemctl restart $sshd_unit failed"
    say "Root may log in by password for $open_minutes minutes: now run apply on the node that joins. To end this earlier: sh $again close"
    if [ -z "$(what_keeps_root_out password)" ]; then say 'Root could log in by password before, and still can afterwards: Proxmox'\''s installer sets PermitRootLogin yes. To end that, set ssh.root_login = "prohibit-password" in the description, build again, and run apply.'; fi
}

# call_close: ends at once what admit has begun.
call_close() {
    begin_call admission
    take_lock 60
    end_admission
    if [ -e "$admission_ends" ]; then end_call 1 "sshd does not start with its own file, and goes on with what admit has made. See: sshd -t; systemctl status $sshd_unit"; fi
    open_store # refuses where a script up to 0.2.0 has let root in, and says how to end that
    say 'Root'\''s login is as it was before admit.'
}

# end_admission: ends it, if there is one.
end_admission() {
    if [ -e "$admission_ends" ]; then /bin/sh "$admission_ends" >/dev/null 2>&1; else rm -f "$admission"; fi
    systemctl stop pvegen-close.timer >/dev/null 2>&1
    # systemd keeps the name of what has failed.
    systemctl reset-failed pvegen-close.service >/dev/null 2>&1
}

# ---------------------------------------------------------------------------
# Creating a cluster. The other nodes are asked first: two clusters can never be merged.
# CHAPTER creating 7988957846d35af0951fda53d5dcf147847beb19aaf638b45860a30eadf7f662

# want_cluster NAME [OPTION...]: this node creates the cluster. In one that it is in already nothing is done.
want_cluster() {
    if [ "$phase" = need ]; then return 0; fi
    if is_member; then
        same "this node is in cluster $cluster"
    else
        differs "cluster $cluster" "run pvecm create $* (no way back)" '' create_cluster "$@"
    fi
}

# ask_others NAME=ADDRESS...: stops if one of these is in the cluster, and names those that are up but do not say.
ask_others() {
    # All at once, for one that is down is waited for.
    others_say=$(
        for other in "$@"; do
            printf '%s %s\n' "$(cluster_at "${other#*=}")" "${other%%=*}" &
        done
        wait
    )
    others_in=$(printf '%s\n' "$others_say" | sed -n 's/^in //p' | paste -s -d ' ' -)
    others_silent=$(printf '%s\n' "$others_say" | sed -n 's/^silent //p' | paste -s -d ' ' -)
    if [ -n "$others_in" ]; then
        stop "$others_in: in a cluster already; this node would create a second one, and the two can never be merged" "If this node was in it and was installed again: there, pvecm delnode $node; then put one of $others_in before $node in the description, so that $node joins, and build again. If $others_in is by itself (a renewed certificate looks like a cluster's), or this is meant to be another cluster: sh $again apply --new-cluster"
    elif [ -n "$others_silent" ]; then
        announce "$others_silent: not set up yet, as far as can be seen. Was $node in a cluster $cluster before, and installed again? Then press ^C within 15 s, and see there: pvecm status"
        if [ -t 0 ] || [ -t 1 ]; then sleep 15; fi # without a terminal nobody can press it
    fi
}

# cluster_at ADDRESS: prints whether that node is "in" the cluster, "out" of it, "down", or "silent". Where root does
# not get in by key, its certificate tells: if its authority is not this node's and has signed several, it is a
# cluster's.
cluster_at() {
    if by_login=$(ssh_to "$1" 'cat /etc/pve/corosync.conf /etc/corosync/corosync.conf; :' 2>&1); then
        case $by_login in *"cluster_name: $cluster$line_break"*) echo in ;; *) echo out ;; esac
        return 0
    fi
    by_web=$(timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>/dev/null |
        openssl x509 -noout -issuer -serial -issuer_hash 2>/dev/null | tr '\n' ' ')
    own_authority=$(openssl x509 -noout -subject_hash -in /etc/pve/pve-root-ca.pem 2>/dev/null)
    case $by_web$by_login in
        *'PVE Cluster Manager CA'*serial=01' '*) echo out ;;
        # A clone has it, too, and so has a cluster that this node was taken out of.
        *'PVE Cluster Manager CA'*" ${own_authority:-none} "*) echo silent ;;
        *'PVE Cluster Manager CA'*) echo in ;;
        *'connect to host'*) echo down ;;
        *) echo silent ;;
    esac
}

# create_cluster NAME [OPTION...]: creates the cluster. What pvecm says is no proof: the state is.
create_cluster() {
    before_pvecm stop 'names root-login'
    if [ -z "$new_cluster" ]; then
        # shellcheck disable=SC2086 # they are words
        ask_others $other_nodes
    fi
    run_pvecm create "$@"
    within "$limit_unit" pmxcfs_is_up # its last step restarts pmxcfs
    is_member || stop 'pvecm create did not create the cluster' "Fix the cause, then run apply here again. pvecm said: $run_output"
    if [ -n "${open_minutes:-}" ]; then then_join="; then let the others join: sh $again admit"; fi
}

# ---------------------------------------------------------------------------
# The links of corosync between the nodes of a cluster.
# CHAPTER links 368afc1d5f8447f5a6e849d10a2ed770569f72b32fa9eb7be0caf86dc94625b6

# want_links "NUMBER=ADDRESS ...": corosync.conf has these for this node. Only people change that.
want_links() {
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    actual=''
    member_text=$(awk -v RS='}' "/name: *${node}[ \t]*\n/" "$member_file" | tr -d ' \t')$line_break
    for link in $1; do
        link_end=$(printf '%s' "$member_text" | sed -n "s/^ring${link%%=*}_addr://p")
        # PVE 4 and 5 wrote the first by the node's name; people write other names of /etc/hosts.
        if [ "$link_end" != "$node" ] && ! getent ahosts "$link_end" | grep -q "^${link#*=}[[:blank:]]"; then
            actual="$actual $link"
        fi
    done
    leave_to_people "corosync.conf has the links $1 for this node" 'for all nodes at once' 'People change the links of a running cluster, for all nodes at once, when all have the addresses: pvegen diff --runbook DIR writes the script that does it. Or describe the present links.' test -z "$actual"
}

# expect_links: tells of each link of corosync that does not work. Over the others the cluster goes on.
expect_links() {
    if [ "$phase" = need ] || [ "$call" = check ]; then return 0; fi
    leave_to_people 'each link reaches all nodes that are up' 'one does not; the others carry the cluster. See: corosync-cfgtool -s' 'See on both: corosync-cfgtool -s; ip addr. Is the cable plugged in? Are udp ports 5405-5412 open on that network?' within 5 links_work
}

# links_work: tells whether each link reaches all members that are up, as far as corosync counts them (stats.c: knet).
links_work() {
    actual=$(corosync-cmapctl -m stats 2>&1) || return 1
    actual=$(printf '%s\n' "$actual" |
        sed -n 's/^stats.knet.node\([0-9]*\)[.]link\([0-9]*\)[.]connected .* = 0$/\1 \2/p' |
        while read -r id link; do
            members | sed -n "s/.*\"\([^\"]*\)\":{\"id\":$id,\"online\":1.*/\1: link $link/p" | grep -v -e "^$node:"
        done)
    [ -z "$actual" ]
}

# ---------------------------------------------------------------------------
# A member of a cluster: root of one node gets into the others, corosync connects them, and pmxcfs may write.
# CHAPTER membership 89f27ea1194043253803207d9fdbfe7cda4ef8c439e575e4f7a998ef459f9eba

# need_earlier_steps [ADDRESS]: what pvecm needs of steps that --only or --from leaves out.
need_earlier_steps() {
    if [ "$phase" = want ] || is_member; then return 0; fi
    before_pvecm need_failed "${step_names%%"$only$from"*}" "${1:-}"
}

# before_pvecm need_failed|stop STEPS [ADDRESS]: calls need_failed or stop if one of these steps has not done its work:
# pvecm writes down for good which address the node's name has, and opens root's login.
before_pvecm() {
    if is_word names "$2" && ! { resolves_to_own "$node" && [ "$actual" = "${3:-$actual}" ]; }; then
        too_early="$node resolves to \"$actual\", which is not its address; pvecm would write that down for good"
    elif is_word root-login "$2" && [ "$(root_login)" != yes ] &&
        ! grep -q -F -x -e "# BEGIN pvegen $cluster: root login" "$sshd_config"; then
        too_early='sshd'\''s PermitRootLogin is not set yet; pvecm would open root'\''s login'
    else
        return 0
    fi
    "$1" "$too_early" "Earlier steps do this: run sh $again apply, without --only and --from."
}

# in_quorum: tells whether pmxcfs has this node in the cluster and may write, and the next boot finds corosync's files.
in_quorum() {
    actual=$(members)
    case $actual in *"\"cluster\":{\"name\":\"$cluster\""*'"quorate":1'*"\"$node\":{"*) ;; *) return 1 ;; esac
    actual=$(diff /etc/pve/corosync.conf /etc/corosync/corosync.conf 2>&1) && [ -s /etc/corosync/authkey ]
}

# expect_quorum: waits until this node is in the cluster, with quorum; then copies what can bring back a dead one.
expect_quorum() {
    # For some seconds after a boot pmxcfs has not found corosync, says version 0 and knows of no cluster.
    if [ "$call $phase" = 'verify want' ] && members | grep -q -e '"version":0}'; then within 15 in_quorum; fi
    expect "$node is in cluster $cluster, with quorum, and can write to /etc/pve" "$limit_quorum" \
        'See: pvecm status; journalctl -b -u corosync -u pve-cluster. Are udp ports 5404 to 5412 open between the nodes (before Proxmox VE 6 also for multicast)? Do clocks and MTU match? /etc/corosync needs the key that all members have (authkey), and corosync.conf as in /etc/pve: restarting pve-cluster copies it if config_version there is higher.'" $removed_do" in_quorum
    if [ "$phase" = need ] || ! is_member; then return 0; fi
    if [ "$call" = apply ]; then copy_cluster; fi
    if [ "$call" = verify ] && members | grep -q -F -e '"online":0'; then
        expect 'corosync expects the votes of all nodes' 0 'The expected votes were lowered (pvecm expected), so this node can lose quorum at its next reboot. Start the nodes that are off, or remove them from the cluster. See: pvecm status' has_configured_votes
    fi
}

# has_configured_votes: returns false after "pvecm expected", whose quorum ends when corosync restarts. The two options
# let corosync itself expect fewer votes (votequorum(5)).
has_configured_votes() {
    if grep -q -E -e '^[[:blank:]]*(expected_votes:|last_man_standing: *1)' "$member_file"; then return 0; fi
    votes_configured=$(awk '$1 == "quorum_votes:" { sum += $2 } END { print sum + 0 }' "$member_file")
    actual=$(pvecm status 2>/dev/null | grep -e '^Expected votes:')
    [ -z "$actual" ] || [ "${actual##* }" -ge "$votes_configured" ]
}

# shows_own_certificate ADDRESS: tells whether the web interface there shows the one that the other nodes
# accept, or nothing at all. A custom certificate takes precedence (PVE/Cluster.pm, get_node_fingerprint).
shows_own_certificate() {
    certificate_there=$(timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>/dev/null |
        openssl x509 2>/dev/null | tr -d '\n')
    certificate=/etc/pve/local/pveproxy-ssl.pem
    if [ ! -f "$certificate" ]; then certificate=/etc/pve/local/pve-ssl.pem; fi
    tr -d '\r\n' 2>/dev/null <"$certificate" | grep -F -e "$certificate_there" >/dev/null
}

# expect_logins: has verify log in to every node that is up, as Proxmox VE does.
expect_logins() {
    if [ "$call $phase" != 'verify want' ]; then return 0; fi
    for other in $other_nodes; do
        if ! members | grep -q -e "\"${other%%=*}\":{[^}]*\"online\":1"; then continue; fi
        name_to_ssh "$other"
        expect "root can log in to ${other%%=*} by key, with LC_PVE_TICKET" 0 \
            "See: ssh -v -o BatchMode=yes $ssh_options root@${other#*=} true; pvecm updatecerts on both. Has this node the same version of pve-cluster? If that login succeeds, the ticket of consoles does not pass: SendEnv LC_* in ssh's file here, AcceptEnv LC_* in sshd's there, also in Match blocks. If the login prints anything else, guests cannot move there: root's .bashrc is to print on terminals alone (first line: [ -t 1 ] || return)." logs_in "$other"
    done
}

# logs_in NAME=ADDRESS: tells whether the consoles' ticket arrives, and no other text: migrations would fail of that.
logs_in() {
    actual=$(ssh_to "$1" printenv LC_PVE_TICKET 2>/dev/null)
    [ "$actual" = pvegen ]
}

# call_keys: prints this node's public keys, as lines for its table in the description.
call_keys() {
    need_this_host
    if [ ! -r /root/.ssh/id_rsa.pub ]; then end_call 1 'root has no key here yet; Proxmox VE makes one: pvecm updatecerts'; fi
    printf '# [[node]] %s\nssh_user_key = "%s root@%s"\nssh_host_keys = [\n' \
        "$node" "$(cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub)" "$node"
    sed -n -E 's/^(ssh-rsa|ssh-ed25519|ecdsa-sha2-nistp[0-9]+) ([^ ]+).*/    "\1 \2",/p' "$ssh_dir"/ssh_host_*_key.pub
    printf ']\n'
}

# --- What makes a node a member

# run_pvecm WORD...: copies /etc/pve, then runs pvecm; ^C does not reach it, as timeout gives it its own process group.
run_pvecm() {
    copy_cluster
    run pvecm ${password:+with_password} timeout -k 10 "$limit_join" pvecm "$@"
}

# copy_cluster: keeps /etc/pve, with corosync's key and configuration, as copies/DATE: the last five that differ.
copy_cluster() {
    copies=$state_dir/copies
    new_copy=$copies/$(date -u +%Y-%m-%dT%H%M%SZ)
    last_copy=$(copies_by_age "$new_copy" | head -n 1)
    umask 077
    { rm -rf "$copies/.new" && mkdir -p "$copies/.new"; } || cannot_write "$copies"
    run sqlite3 copy_database /var/lib/pve-cluster/config.db "$copies/.new/config.db" ||
        stop 'cannot copy the database of /etc/pve' "Is the disk full? See: df -h. Or is the database damaged? See: sqlite3 $copies/.new/config.db 'PRAGMA quick_check'. Earlier copies stay in $copies."
    if is_member; then cp /etc/corosync/authkey /etc/corosync/corosync.conf "$copies/.new" || cannot_write "$copies"; fi
    flush_all
    { rm -rf "$new_copy" && mv "$copies/.new" "$new_copy"; } || cannot_write "$copies"
    umask 022
    # The new copy takes the place of the last one if they are alike; within one second they have the same name.
    if [ "$new_copy" != "$last_copy" ] && diff -r -q "$new_copy" "$last_copy" >/dev/null 2>&1; then
        rm -r "$last_copy"
    fi
    copies_by_age "$new_copy" | tail -n +6 | xargs -r rm -r
}

# copy_database PATH COPY: copies the database of pmxcfs, with its log, as it is at one moment. Never open the one in
# use with SQLite: pmxcfs holds no locks (main in pmxcfs.c), so SQLite would remove the log and later changes.
copy_database() {
    # The copy is good if neither file has changed meanwhile.
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        cp "$1" "$2" || return 1
        cp "$(existing "$1-wal")" "$2-wal" || return 1
        if cmp -s "$1" "$2" && cmp -s "$(existing "$1-wal")" "$2-wal"; then
            sqlite3 "$2" 'PRAGMA journal_mode=DELETE; PRAGMA quick_check' | grep -x ok
            return
        fi
        sleep 1
    done
    return 1
}

# copies_by_age NEW: prints all copies, the last one first. Those dated later than NEW had a wrong clock: they are old.
copies_by_age() {
    # They are sorted by a 0 before the name of these, and a 1 before all others.
    find "${1%/*}" -maxdepth 1 -name '2*' 2>/dev/null | awk -v new="$1" '{ print ($0 <= new) $0 }' | sort -r | cut -c 2-
}

# ---------------------------------------------------------------------------
# Name servers that the description states.
# CHAPTER nameservers dd955579488a96729cc64b5b1a38792c029b8d6c95f493531ee1f30dca7e679c

# uses_nameserver ADDRESS: this node asks it for names.
uses_nameserver() {
    grep -q -s -E -e "^[[:blank:]]*nameserver[[:blank:]]+$1([[:blank:]]|\$)" /etc/resolv.conf
}

# takes_nameservers ADDRESS...: they are in /etc/resolv.conf, or resolvconf's hook hands it dns-nameservers in a switch.
takes_nameservers() {
    for name_server in "$@"; do
        uses_nameserver "$name_server" || servers_lack=yes
    done
    [ -z "${servers_lack:-}" ] || { ls /etc/network/if-up.d/*resolvconf* && command -v resolvconf; } >/dev/null 2>&1
}

# ---------------------------------------------------------------------------
# How sshd lets root in.
# CHAPTER root-login 74dfd9ee0e2eda2864bdfacf3d1fa5b8d732a32939956c320fdb1956de40486d

# sshd_says USER ADDRESS [OPTION VALUE]: prints what is in force for a login from there. It is given all that a
# connection has: if a Match block asks for anything else, it prints nothing (match_cfg_line of OpenSSH 7.9).
sshd_says() {
    reached_at=$(ip route get "$2" 2>/dev/null | sed -n 's/^[0-9].* src \([^ ]*\).*/\1/p')
    /usr/sbin/sshd -T -C "user=$1,host=$2,addr=$2,laddr=${reached_at:-0.0.0.0},lport=22" ${3:+"$3" "$4"} 2>/dev/null
}

# root_login: prints sshd's PermitRootLogin for all whom no Match singles out, in the spelling of this system.
root_login() {
    sshd_says - 0.0.0.0 | sed -n "s/[a-z]*-password\$/$root_by_key/; s/^permitrootlogin //p"
}

# has_root_login: tells whether PermitRootLogin is as described.
has_root_login() {
    actual=$(root_login)
    [ "$actual" = "$root_policy" ]
}

# want_root_login POLICY: sshd lets root in like this; "keep" is as before pvecm. That sets it to yes: our lines, which
# are there before it runs, say what it was.
want_root_login() {
    if [ "$phase" = need ]; then
        root_policy=$1
        if [ "$1" = keep ]; then
            our_lines="/^# BEGIN pvegen $cluster: root login/,/^# END/"
            root_policy=$(sed -n "${our_lines}s/^ PermitRootLogin //p" "$sshd_config" 2>/dev/null)
            root_policy=${root_policy:-$(root_login)}
        fi
        if [ -n "$other_nodes" ]; then need_root_let_in; fi
    fi
    if [ "$1 ${root_policy:-yes}" = 'keep yes' ]; then
        want_no_block "$sshd_config" 'root login'
    else
        # pvecm replaces lines that begin with PermitRootLogin, so this one is indented; and sshd takes the first.
        want_block "$sshd_config" 'root login' first has_root_login <<END
 PermitRootLogin $root_policy
END
    fi
}

# need_root_let_in: requires that sshd lets root of the other nodes in by key: so they run commands on one another.
need_root_let_in() {
    shut_out=$(what_keeps_root_out pubkey -o "PermitRootLogin=$root_policy")
    root_from=$(printf '%s\n' "$other_nodes" | sed 's/[^ =]*=//g; s/ /,/g')
    need 'sshd lets root of the other nodes log in by key' "It has: $shut_out. The nodes need it. Add these lines, for root alone, to $sshd_config, before its first Match block or at its end, and run systemctl reload-or-restart $sshd_unit:""
Match User root Address $root_from
    PermitRootLogin prohibit-password
    PubkeyAuthentication yes
    AuthenticationMethods publickey password
    AuthorizedKeysFile .ssh/authorized_keys
    AllowUsers root
    AllowGroups root
    DenyUsers nobody
    DenyGroups nobody" test -z "$shut_out"
}

# what_keeps_root_out pubkey|password [OPTION VALUE]: prints the settings that shut out root of the other nodes, if sshd
# is started with this option. Passwords are needed only by pvecm, which knows only port 22.
what_keeps_root_out() {
    root_groups=" $(id -Gn root) "
    for other in $other_nodes; do
        sshd_says root "${other#*=}" ${2:+"$2" "$3"} |
            awk -v by="$1" -v from="${other#*=}" -v groups="$root_groups" "$awk_names"'
            $0 == by "authentication no" { print }
            /^permitrootlogin / && $2 != "yes" && (by == "password" || $2 !~ /-password$/) { print }
            /^authenticationmethods / && $0 !~ (" (any|" (by == "password" ? by : "publickey") ")( |$)") { print }
            /^authorizedkeysfile / && by == "pubkey" && !/[.]ssh\/authorized_keys( |$)|\/etc\/pve\// { print }
            /^allow(users|groups) / || by == "password" && /^listenaddress / { names[$1] = names[$1] " " $2 }
            /^(allow|deny)(users|groups) / && means_root($2) { if (/^deny/) print; else lets_in[$1] }
            /^listenaddress .*:22$/ { lets_in[$1] }
            END { for (list in names) if (!(list in lets_in)) print list names[list] }

            # means_root(USER[@HOST,...]): a name, or a network of IPv6, is taken to let root in
            # (match_user in match.c of OpenSSH).
            function means_root(entry,    part, host, i, is_meant) {
                split(entry, part, "@")
                if ($1 ~ /groups$/ ? groups !~ " " pattern(entry) " " : "root" !~ "^" pattern(part[1]) "$") return 0
                for (i = split(part[2], host, ","); i > 0; i--) {
                    is_excepted = sub(/^!/, "", host[i])
                    is_it = is_within(from, host[i]) || from ~ "^" pattern(host[i]) "$"
                    if (!is_it && host[i] ~ /[a-zA-Z:]/) is_it = is_excepted ? $1 ~ /^deny/ : $1 ~ /^allow/
                    if (is_it && is_excepted) return 0
                    if (is_it) is_meant = 1
                }
                return part[2] == "" || is_meant
            }
            function pattern(text) {
                gsub(/[^A-Za-z0-9_*?-]/, "[.]", text)
                gsub(/[?]/, "[^ ]", text)
                gsub(/[*]/, "[^ ]*", text)
                return text
            }'
    done | sort -u | paste -s -d ';' -
}

# ---------------------------------------------------------------------------
# Whether this node can use the storages of the cluster.
# CHAPTER storage-health a12531c6e956ba219a3a233ef986f30045563cc37ab2274130f8581f56de7d17

# expect_usable_storage ID [is-written]: reports the storage if it is inactive here, or if it is read-only although it
# is meant to be written to. Call storages_are_active first.
expect_usable_storage() {
    if ! storage_is "$1" 'active|1|inactive|0'; then return 0; fi
    if ! is_word "$1" "${checked_storages:-}"; then
        checked_storages="${checked_storages:-} $1"
        actual=$(printf '%s\n' "$storages_now" | grep -w -F -e "$1")
        leave_to_people "storage $1 is active on this node" 'it is not, see: pvesm status; the rest does not wait for it' 'See: pvesm status. Does the server answer, and does it accept this node? Fix that, then run apply again.' \
            storage_is "$1" 'active|1'
    fi
    if ! storage_is "$1" 'active|1' || is_word "$1" "${write_tested_storages:-}"; then return 0; fi
    storage_directory=$(find_written_directory "$1" "${2:-}")
    if [ -z "$storage_directory" ]; then return 0; fi
    write_tested_storages="${write_tested_storages:-} $1"
    leave_to_people "storage $1 is writable on this node" 'it is not; allow this node to write to it' 'Allow root on this node to write to it. For NFS, export it with rw, and check root_squash and the directory'\''s owner. If it is meant to be read-only, add ro to its mount options, or remove backup, images and rootdir from its content, and send no backup job there.' \
        accepts_writes "$storage_directory"
}

# expect_backup_storages ID...: has verify test the storages that the described backup jobs of this node write to.
expect_backup_storages() {
    if [ "$phase $call" != 'want verify' ]; then return 0; fi
    if [ -z "${has_storage_status:-}" ]; then storages_are_active "$@"; fi
    for storage_id in "$@"; do
        if storage_is "$storage_id" 'active|1|inactive|0'; then
            expect_usable_storage "$storage_id" is-written
        elif grep -q -s -E -e "^[a-z0-9]+: *$storage_id\$" /etc/pve/storage.cfg; then
            # A hook script may enable it for the job, or this node may have no guests.
            note "also: ""a backup job writes to storage $storage_id, which is disabled on this node"
        else
            failed "a backup job writes to storage $storage_id, which does not exist" help 'Describe that storage and run apply, or give the job another one.'
        fi
    done
}

# report_other_storages: has verify name the inactive storages that are not described. Such a storage is a failure if a
# guest that starts at boot uses it, and otherwise a note: it may be a removable disk, or belong to other nodes.
report_other_storages() {
    if [ "$phase $call" != 'want verify' ] || [ ! -f /etc/pve/storage.cfg ]; then return 0; fi
    # shellcheck disable=SC2046 # IDs have no blanks
    set -- $(awk -v described=" storage/local ${described:-} " '
        /^[a-z][a-z0-9]*:/ && !index(described, " storage/" $2 " ") { print $2 }' /etc/pve/storage.cfg)
    if [ "$#" -gt 0 ] && [ -z "${has_storage_status:-}" ]; then storages_are_active "$@"; fi
    for storage_id in "$@"; do
        if ! storage_is "$storage_id" 'inactive|0'; then continue; fi
        storage_guests=$(list_boot_guests "$storage_id")
        if [ -z "$storage_guests" ]; then
            note "also: ""storage $storage_id is inactive on this node; see: pvesm status. If only other nodes have it, restrict it to them: pvesm set $storage_id --nodes NODE,NODE"
            continue
        fi
        checked_storages="${checked_storages:-} $storage_id"
        failed "storage $storage_id is active on this node" found "$(printf '%s\n' "$storages_now" | grep -w -F -e "$storage_id")" \
            help "These guests use it and would not start at the next boot: ${storage_guests% }. Repair the storage, or move their disks to another one."
    done
}

# list_boot_guests ID: prints the guests of this node that start at boot and have a volume on the storage.
list_boot_guests() {
    for guest_file in /etc/pve/local/qemu-server/*.conf /etc/pve/local/lxc/*.conf; do
        # Snapshots and pending changes follow the current configuration, in sections.
        awk -v id="$1" -v guest="${guest_file##*/}" '
            /^\[/ { exit }
            $1 == "onboot:" && $2 == 1 { starts = 1 }
            $1 !~ /^(#|unused)/ && (index($2, id ":") == 1 || index($2, "=" id ":")) { uses = 1 }
            END { if (starts && uses) printf "%d ", guest }' "$(existing "$guest_file")"
    done
}

# storages_are_active ID...: asks PVE, which tries all in one call. Nothing else here touches them: a dead server hangs.
storages_are_active() {
    if storages_now=$(timeout -k 10 300 pvesm status 2>&1); then
        has_storage_status=yes
    else
        storages_now=$storages_now$line_break$(printf '%s ? inactive \n' "$@")
    fi
    for storage_id in "$@"; do
        if storage_is "$storage_id" 'inactive|0'; then return 1; fi
    done
}

# storage_is ID STATES: returns whether pvesm listed one of these. An unused storage is "disabled" or not listed.
storage_is() {
    printf '%s\n' "$storages_now" 2>/dev/null | grep -q -E -e "^$1 +[^ ]+ +($2) "
}

# find_written_directory ID [is-written]: prints the storage's directory for backups, or else for guest disks
# (get_subdir in PVE::Storage::Plugin). It prints nothing if there is none, or if the storage is mounted with "ro" on
# purpose and is-written is not given.
find_written_directory() {
    awk -v id="$1" -v is_written="${2:-}" '
        /^[a-z][a-z0-9]*:/ { is_wanted = $2 == id; next }
        is_wanted && /^[ \t]+[a-z]/ { key = $1; sub(/^[ \t]+[^ \t]+[ \t]*/, ""); option[key] = $0 }
        END {
            if (option["path"] == "" || !is_written && ("," option["options"] ",") ~ /,ro,/) exit
            content = "content" in option ? option["content"] : "images"
            if (content ~ /backup/) { type = "backup"; directory = "dump" }
            else if (content ~ /images|rootdir/) type = directory = "images"
            else exit
            overrides = "," option["content-dirs"]
            if (match(overrides, "," type "=[^,]*")) directory = substr(overrides, RSTART + 8, RLENGTH - 8)
            print option["path"] "/" directory
        }' "$(existing /etc/pve/storage.cfg)"
}

# --- The write test of a storage. It is the only write of verify outside its receipt.

# accepts_writes DIRECTORY: returns whether root can create files there; if not, $actual says why. Proxmox VE calls a
# read-only storage active. A share that is read-only on the server is still mounted "rw", so on a network file system
# an empty file is created and removed. Signals cannot separate the two, and the next test reuses the name.
accepts_writes() {
    # As in pve_answers, a process that a dead server blocks holds neither our lock nor the pipe of this command.
    # shellcheck disable=SC2016 # for perl
    actual=$(timeout 30 perl -MFcntl -MPOSIX -e '
        my ($directory, $node) = @ARGV;
        pipe my $answer, my $to_parent;
        if (fork) { close $to_parent; print <$answer>; exit }
        open STDOUT, ">", "/dev/null";
        open STDERR, ">", "/dev/null";
        $SIG{$_} = "IGNORE" for qw(HUP INT TERM);
        $directory =~ s{/[^/]*$}{} if !-e $directory;
        my $is_writable = access($directory, W_OK);
        if ($is_writable) {
            my $file = "$directory/.pvegen-write-test.$node";
            open my $stat, "-|", "stat", "-f", "-c", "%T", $directory;
            if (<$stat> =~ /^(nfs|cifs|smb|ceph|fuse)/) {
                $is_writable = sysopen my $handle, $file, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0600;
                if ($is_writable) { close $handle; unlink $file }
            }
        }
        print $to_parent $is_writable ? "writable" : "$directory: $!"' "$1" "$node" 7>&- 8>&- 9>&-)
    if [ -z "$actual" ]; then actual="$1 did not answer within 30 s"; fi
    [ "$actual" = writable ]
}

# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. Nothing here is about this node: every script that one version
# of pvegen builds for the same network manager has this text. The next line has the SHA-256 of all lines below it:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.3.0 ifupdown2 2cd309ff64afd2eb82b2de2879d7db624e16117910189d3a6303681a0c365294
# Timeouts, in seconds, where the node's own part has no others.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

# ---------------------------------------------------------------------------
# The hands: code that can change a node. To compare it with the text that was read:
#   sed '1,/^# HANDS /d; /^# -----/,$d' SCRIPT | sha256sum
# HANDS 448ca643aaa545bf5058440bcbe3af168d5c7bcfa40bbe0f61daa1121e4ee8ab

# A hand gets what it works on as arguments. Beside them it may read what is the same for a whole run:
#   of the node's own part  node, cluster, digest, sshd_config, limit_..., network_..., is_classic
#   of the command line     call, and the options only, overwrite, activate, confirm, receipt_to
#   places                  script_file; state_dir, which is the store; switch, the folder of the network's switch
# These say how far the run is:
#   phase        "need" while requirements are looked at, then "want"
#   step         the step that runs; on_change is the service that has to be told when the step changes a file
#   log          set once something may be changed; descriptor 8 writes to the log, and 9 holds the lock
#   undo         the function to call if the run ends early: it takes back what must not stay half done
#   unit_...     what look_at_unit has last found out about a unit
# Functions that are not defined here are further down. They only look or speak; "refuse" and "stop" also end the run.
# But two are in chapters above, and change the node: end_admission and keep_firewall. line_break is a newline.

# --- A run: its lock, its log, its commands, its receipt

# take_lock [SECONDS]: keeps other runs from changing this node. With SECONDS it waits that long for one that does.
# A run frees the lock at its end; if it is killed, the command that it was running holds the lock until that ends.
take_lock() {
    command -v flock >/dev/null || refuse 'the command flock is missing: install the package util-linux'
    private_directories /run/pvegen
    # The file is tried first, for an exec that fails would end the shell without our message.
    true >>/run/pvegen/lock || refuse 'cannot create a lock under /run/pvegen'
    exec 9>>/run/pvegen/lock
    trap 'flock -u 9' EXIT
    if flock -n 9; then return 0; fi
    lock_held='another pvegen script is running on this node; wait until it ends'$(lock_holder)
    if [ "${1:-0}" = 0 ]; then refuse "$lock_held"; fi
    announce "$1 s at most: $lock_held"
    flock -w "$1" 9 || refuse "$lock_held"
}

# private_directories PATH...: makes those that are missing, and refuses any that others than root can write to.
private_directories() {
    (umask 077 && mkdir -p "$@") || refuse "cannot create $*: is a disk full or read-only? See: df -h; df -i; findmnt"
    if [ -n "$(others_write "$@")" ]; then refuse "others than root can write to one of these, or it is no directory: $*. Look at it, then move it away."; fi
}

# begin_changes: opens the log and the store. From here on the node may be changed, and all that is said is logged.
begin_changes() {
    private_directories /var/log/pvegen
    log_file=/var/log/pvegen/$cluster.log
    { [ ! -L "$log_file" ] && true >>"$log_file"; } || refuse 'cannot write the log under /var/log/pvegen'
    private_directories /var/lib/pvegen
    log=$log_file
    exec 8>>"$log"
    printf '\n# %s %s %s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$node" "$call${overwrite:+ --overwrite}" >&8
    # A network that waits for the next boot gives way to a run that includes the step "bridge".
    if [ -e "$switch/is-for-reboot" ] && comes_to bridge; then
        end_switch
        remark 'The network that an earlier run prepared for the next boot is cancelled.'
    fi
    open_store
    forget_receipts
    if [ "$call" = apply ]; then remember_build; fi
}

# run WHAT COMMAND...: runs it and returns its exit status. Its output is logged; $run_output has the last lines.
run() {
    run_what=$1
    shift
    # The output goes to a file: a pipe would break if we are killed. Without room for a file it is thrown away.
    run_file=$(mktemp /run/pvegen/output.XXXXXX 2>/dev/null) || run_file=/dev/null
    tell_command "$run_file" "$@"
    "$@" </dev/null >"$run_file" 2>&1 8>&-
    run_status=$?
    run_output=$(tail -n 5 "$run_file")
    if [ -n "$run_output" ]; then out "$(margin '    #   ' "$(cat "$run_file")")" lines; fi
    if [ "$run_file" != /dev/null ]; then rm -f "$run_file"; fi
    if [ "$run_status" != 0 ]; then note "$run_what: exit status $run_status"; fi
    return "$run_status"
}

# forget_receipts [verify]: removes earlier receipts, or those of verify alone, so that a killed run leaves no old "ok".
forget_receipts() {
    rm -f "/var/log/pvegen/$cluster.${1:-}"*receipt* 2>/dev/null
}

# write_receipt STATUS: writes the receipt to $receipt_to, and prints its digest. It runs in a subshell.
write_receipt() {
    umask 077
    # It has no control characters, and no blanks at the ends of lines: copying the text may lose those.
    receipt_text=$(receipt_lines "$1" | tr -d '\000-\011\013-\037\177' | sed 's/ *$//')
    receipt_sum=$(printf '%s\n' "$receipt_text" | sha256sum | short_digest)
    if [ -z "$receipt_sum" ]; then return 1; fi
    mkdir -p "${receipt_to%/*}/" || return 1
    if [ -n "$(others_write "${receipt_to%/*}/.")" ]; then return 1; fi
    receipt_new=$receipt_to.new.$$ # verify takes no lock, so several may write at a time
    trap 'rm -f "$receipt_new"' EXIT
    printf '%s\n' "$receipt_text" "digest $receipt_sum" >"$receipt_new" || return 1
    replace "$receipt_new" "$receipt_to" && printf '%s\n' "$receipt_sum"
}

# --- The store, $state_dir: it has how everything was at first, and is on the disk before each change
#   first/PATH       the original file; nothing where there was none
#   written/PATH     what we wrote last, but no secrets
#   paths            a heading with "#", then a line for each content that a step wrote: STEP SERVICE SHA-256 PATH
#   paths-before.new "paths" as it was before a switch of the network, until that has ended
#   units            a line for each thing done to a unit, and how it was before: UNIT ENABLED ACTIVE STEP VERB
#   pending/SERVICE  is there while the service has yet to be told of a change
#   links            which interfaces were down before our first switch of the network, and their MTU
#   STEP/end         a script that a rollback runs: it ends what the step has running
#   index, admitted  left by scripts up to 0.2.0: their "paths", and their mark that root may log in by password

# open_store: makes the store, or brings one of an earlier script up to date.
open_store() {
    # Without the list of paths our own files would be taken for the originals.
    if [ -n "$(ls -A "$state_dir/first" 2>/dev/null)" ] && ! has_list paths && ! has_list index; then
        stop "$state_dir/paths is damaged: it records what was there before our first change" "The original files are in $state_dir/first: restore them by hand, or restore $state_dir from a backup. To continue without them: mv $state_dir $state_dir.old"
    fi
    if [ -e "$state_dir/admitted" ]; then refuse "an earlier script has let root log in by password on this node; end that first: sh $state_dir/close.sh close"; fi
    (umask 077 && mkdir -p "$state_dir/first" "$state_dir/written" "$state_dir/pending") || cannot_write
    touch "$state_dir/units" || cannot_write
    # This converts an old index; in a new store it writes just the heading.
    if has_list index || ! has_list paths; then save "$state_dir/paths" "$(paths_of_index)$line_break"; fi
    # This index has no heading, so it is no list: scripts up to 0.2.0 stop at it, and do not damage the store.
    save "$state_dir/index" "see paths$line_break"
    tidy
}

# tidy: removes temporary files that this run or a killed one left.
tidy() {
    # Until the log is open they may be another run's; and during a switch one of them is paths-before.new.
    if [ -z "$log" ] || [ "$undo" = end_switch ]; then return 0; fi
    while read -r _ _ _ listed; do
        left=$(beside "$listed")
        rm -f "$left" "$left.pub" # ssh-keygen makes the second
    done <"$(existing "$state_dir/paths")"
    rm -f "$state_dir"/*.new "$state_dir"/sed*
}

# keep PATH CONTENT [edited]: copies the original into first/, once, and lists CONTENT as what we are about to write.
# An "edited" file is shared with others. False if they have changed our lines in it: the caller still writes CONTENT,
# but it is not listed, and a rollback leaves the file.
keep() {
    mkdir -p "$state_dir/first${1%/*}" "$state_dir/written${1%/*}" || cannot_write
    if ! grep -q -e "$(at_end "$1")" "$state_dir/paths"; then
        # A copy without a line in the list is of a run that was killed before it changed anything.
        rm -f "$state_dir/first$1" 2>/dev/null
        if is_there "$1"; then
            { copy_whole "$1" "$state_dir/first$1" && flush "$state_dir/first$1"; } || cannot_write
        fi
    fi
    case $on_change in
        '' | network) ;; # the network is told by its switch
        *) true >"$state_dir/pending/$on_change" || cannot_write ;;
    esac
    if [ -n "${3:-}" ]; then merge_into_first "$1" edited || return 1; fi
    list_path "$1" "$2"
}

# list_path PATH CONTENT: adds the SHA-256 of the content to "paths": a file that has it is our work.
list_path() {
    add_line paths "$step ${on_change:--} $(printf '%s' "$2" | sha256sum | cut -c -64) $1"
}

# take_over PATH CONTENT: counts a file as ours after somebody gave it the described content by hand.
take_over() {
    list_path "$1" "$2"
    save "$state_dir/written$1" "$2"
}

# keep_unit UNIT VERB: lists how look_at_unit has just found the unit, before systemctl does this to it.
keep_unit() {
    was_active=$unit_active
    if [ "$unit_state" = busy ]; then was_active=active; fi # systemd itself is about to start it
    add_line units "$1 $unit_file $was_active $step $2"
}

# add_line LIST LINE: adds it unless it is there. The list is replaced whole: a full disk could leave half a line.
add_line() {
    if grep -q -F -x -e "$2" "$state_dir/$1"; then return 0; fi
    # "awk 1" is a cat that ends the last line, if that is yet to be done.
    { awk 1 "$state_dir/$1" && printf '%s\n' "$2"; } >"$state_dir/list.new" || cannot_write
    replace "$state_dir/list.new" "$state_dir/$1" || cannot_write
}

# save FILE TEXT: writes a file of the store.
save() {
    { printf '%s' "$2" >"$state_dir/save.new" && replace "$state_dir/save.new" "$1"; } || cannot_write
}

# --- Files are replaced whole and at once, and keep their owner, mode and attributes

# write_file PATH CONTENT [MODE] [edited]: replaces the file, or makes it. The mode "link" makes a link to CONTENT.
write_file() {
    # If others have changed our lines, the file is written all the same, but not recorded as ours.
    if keep "$1" "$2" "${4:-}"; then save "$state_dir/written$1" "$2"; fi
    new_file=$(beside "$1")
    rm -f "$new_file"
    if [ "${3:-}" = link ]; then
        ln -s "$2" "$new_file" || cannot_write "$1"
    else
        # The new file has its owner and mode before its content, which others may not be meant to read.
        true >"$new_file" || cannot_write "$1"
        if [ -e "$1" ]; then copy_whole "$1" "$new_file" || cannot_write "$1"; fi
        if [ -n "${3:-}" ]; then chmod "$3" "$new_file" || cannot_write "$1"; fi
        printf '%s' "$2" >"$new_file" || cannot_write "$1"
    fi
    if ! is_accepted "$new_file" "$1"; then
        rm -f "$new_file"
        stop "the program that reads $1 rejects the new content; the file is left as it was" 'Fix the file first: the error is shown above.'
    fi
    replace "$new_file" "$1" || cannot_write "$1"
}

# replace NEW PATH: renames the new file to the path, once it is on the disk. So a power cut leaves no half file.
replace() {
    flush "$1" && mv -fT "$1" "$2" && flush "${2%/*}/"
}

# copy_whole PATH COPY: copies it with owner, mode, access list and all other attributes; false if one is left out.
copy_whole() {
    cp -aT --preserve=xattr --remove-destination "$1" "$2"
}

# flush PATH: waits until its data is on the disk. An old sync ignores the path with a warning, and flushes all.
flush() {
    if [ -L "$1" ]; then set -- "${1%/*}/"; fi # a link is on the disk with its directory
    sync "$1" 2>/dev/null
}

# flush_all: flushes the file systems of /etc and of the store. Not the others: one on a dead server would hang.
flush_all() {
    sync -f /etc/. "$state_dir/." 2>/dev/null || flush /etc/. # an old sync has no -f
}

# cannot_write [PATH]: ends the run; without a path it is the store that cannot be written.
cannot_write() {
    tidy
    set -- "${1:-$state_dir}"
    stop "cannot write $1" 'Is the disk full or read-only? Can its file system keep all attributes of the file? See: df -h; mount; getfattr -d -m - FILE; dmesg | tail'
}

# remember_build: adds the digest of this script to the list "builds" in the store, and copies it to newest.sh.
remember_build() {
    last_build=$(tail -n 1 "$(existing "$state_dir/builds")")
    if [ "$last_build" = "$digest" ] && cmp -s "$script_file" "$state_dir/newest.sh"; then return 0; fi
    if [ -f "$script_file" ]; then
        cp "$script_file" "$state_dir/newest.new" || cannot_write
        replace "$state_dir/newest.new" "$state_dir/newest.sh" || cannot_write
    else
        rm -f "$state_dir/newest.sh" # what came through a pipe leaves no copy
    fi
    builds=$(awk 1 "$(existing "$state_dir/builds")" && echo "$digest") || cannot_write
    save "$state_dir/builds" "$builds$line_break"
}

# --- Rollback: every path and unit becomes as it was before our first change, but for what a cluster needs

# roll_back: names what cannot be restored, then undoes the steps, the last one first, and ends the run.
roll_back() {
    begin_changes
    if command -v end_admission >/dev/null; then end_admission; fi # only scripts with the call "admit" have it
    roll_steps=${only:-$(steps_backwards)}
    find_blocked_paths "$roll_steps"
    phase=want
    for step in $roll_steps; do roll_back_step "$step"; done
    subtest_end
    tidy
    if [ -z "$(sed '/^#/d' "$state_dir/paths" "$state_dir/units")" ]; then remove_store; fi
    finish_rollback
}

# remove_store: removes all of it but what people may still need: copies of the cluster's state, and old network files.
remove_store() {
    rm -rf "$state_dir/first" # before the lists: originals without a list would stop the next run
    find "$state_dir" -mindepth 1 -maxdepth 1 ! -name copies ! -name old-network -exec rm -rf '{}' +
    rmdir "$state_dir" /var/lib/pvegen 2>/dev/null
}

# roll_back_step STEP: restores its paths, then its units.
roll_back_step() {
    roll_paths=$(list_for_rollback "$1" paths)
    roll_units=$(list_for_rollback "$1" units)
    roll_kept=$(list_for_rollback "$1" kept) # what stays as it is, for the cluster needs it
    if [ -n "$roll_paths$roll_units$roll_kept" ]; then
        subtest "$1"
        tell_kept "$roll_kept"
        if [ -e "$state_dir/$1/end" ]; then /bin/sh "$state_dir/$1/end" >/dev/null 2>&1; fi
    fi
    if [ "$1" = bridge ] && ! roll_back_network "$roll_paths"; then
        rm -rf "$switch"
        leave_etc_hosts # its names are right for the network that stays
        return 0
    fi
    for_each_line put_back "$roll_paths"
    put_back_units "$1" "$roll_units" || return 0
    # The step's lines, which end in "STEP VERB", leave the list of units.
    if [ -z "$roll_kept" ]; then sed -i "/ $1 [a-z]*\$/d" "$state_dir/units" || cannot_write; fi
}

# put_back PATH: restores the original, with what others have changed in it since; or leaves the path, and says why.
put_back() {
    if is_blocked "$1"; then return 0; fi
    if [ -n "$only" ] && is_of_other_steps "$1" "$only"; then
        point ok "$1" 'SKIP kept: other steps have changed it, too; rollback without --only'
        return 0
    fi
    if is_ours "$1"; then way_back='restored'; else way_back='our lines removed, other people'\''s changes kept'; fi
    if [ -d "$1" ] && [ ! -L "$1" ]; then
        if rmdir "$1" 2>/dev/null; then changed "$1" 'removed'; else point ok "$1" 'SKIP kept: it is not empty'; fi
    elif ! merge_into_first "$1"; then
        tell_left "$1"
        return 0
    elif is_first "$1"; then
        same "$1"
    elif restore "$1"; then
        if is_there "$1"; then changed "$1" "$way_back"; else changed "$1" 'removed'; fi
    else
        failed "cannot write $1" help 'Is the disk full or read-only? Can its file system keep all attributes of the file? See: df -h; mount; getfattr -d -m - FILE; dmesg | tail'
        return 0
    fi
    forget_path "$1"
}

# forget_path PATH: takes it out of the store. A directory stays there: copies below it may still be needed.
forget_path() {
    { sed -i "\\|$(at_end "$1")|d" "$state_dir/paths" && flush "$state_dir/paths"; } || cannot_write
    rm -f "$state_dir/first$1" "$state_dir/written$1" 2>/dev/null
}

# restore PATH: puts the original in its place, or nothing where nothing was; false where that fails.
restore() {
    original=$state_dir/first$1
    new_file=$(beside "$1")
    if [ -f "$original" ] || [ -L "$original" ]; then
        mkdir -p "${1%/*}"
        copy_whole "$original" "$new_file" && is_accepted "$new_file" "$1" && replace "$new_file" "$1"
    else
        rm -f "$1" && flush "${1%/*}/"
    fi
}

# merge_into_first PATH [edited]: gives the original in the store all that others have changed in the file since we
# wrote it, so that a rollback keeps that. False, with the original as it was, where they have changed lines of ours.
merge_into_first() {
    if is_ours "$1"; then return 0; fi
    if [ -L "$1" ]; then return 1; fi
    original=$(existing "$state_dir/first$1")
    written=$(last_written "$1" "${2:-}") || return 1
    without_blocks "$written" >"$state_dir/last.new" || return 1
    their_text "$1" "$state_dir/last.new" >"$state_dir/theirs.new" || return 1
    merged=$state_dir/merged.new
    copy_whole "$1" "$merged" || cannot_write # for its owner and mode
    merged_text "$state_dir/theirs.new" "$state_dir/last.new" "$original" >"$merged" || return 1
    rm -f "$state_dir/theirs.new" "$state_dir/last.new"
    # Where there was no file, and it has no lines but ours, there is still no original.
    if [ "$original" = /dev/null ] && [ ! -s "$merged" ]; then return 0; fi
    replace "$merged" "$state_dir/first$1" || cannot_write
}

# put_back_units STEP LIST: runs systemctl for each UNIT:VERB of the list; false where a unit is left as it is.
put_back_units() {
    if [ -n "$2" ] && guests_need "$1"; then return 1; fi
    units_status=0
    for undoing in $2; do
        put_back_unit "${undoing%:*}" "${undoing##*:}" || units_status=1
    done
    return "$units_status"
}

# put_back_unit UNIT VERB: has systemctl do it, unless the unit is gone.
put_back_unit() {
    if [ "$1 $2" = 'pve-cluster stop' ] && [ -s /root/.ssh/authorized_keys ]; then
        # Root's keys are a link into /etc/pve, gone once pve-cluster stops (PVE/Cluster/Setup.pm: setup_ssh_keys).
        # sed changes no line, but puts a file in the place of the link.
        sed -i -e '' /root/.ssh/authorized_keys || cannot_write /root/.ssh
    fi
    look_at_unit "$1"
    if [ "$unit_load" != not-found ] && ! run "$1" systemctl "$2" "$1"; then
        failed "systemctl $2 $1 failed" help "See why: systemctl status $1; journalctl -b -u $1"
        return 1
    fi
    rm -f "$state_dir/pending/$1"
    changed "$1" "$2"
}

# --- Services, and the certificate of one

# set_unit UNIT VERB...: has systemctl do each of these. Whether a start has worked is seen by waiting for the unit.
set_unit() {
    changed_unit=$1
    shift
    look_at_unit "$changed_unit"
    for verb in "$@"; do
        keep_unit "$changed_unit" "$verb"
        if [ "$verb" = start ]; then
            # systemd does not even try to start a unit that has failed too often.
            if [ "$unit_active" = failed ]; then systemctl reset-failed "$unit_id" >/dev/null 2>&1; fi
            run "$changed_unit" systemctl start "$unit_id"
            wait_for_start "$changed_unit"
        else
            run "$changed_unit" systemctl "$verb" "$unit_id" || return 1
        fi
    done
}

# tell_unit UNIT COMMAND...: runs what tells the unit of a change. That may start it, so its state is listed first.
tell_unit() {
    changed_unit=$1
    shift
    look_at_unit "$changed_unit"
    keep_unit "$changed_unit" tell
    run "$changed_unit" "$@" || return 1
    rm -f "$state_dir/pending/$changed_unit"
}

# make_certificate: has pvecm make the node's certificate, and pveproxy show it.
make_certificate() {
    run pvecm pvecm updatecerts --force || return 1
    run pveproxy systemctl try-restart pveproxy
}

# --- The switch of the network

# It is a transaction, and systemd supervises it. The unit pvegen-switch runs network_try, which brings up the new
# network and tests it. However that ends, systemd then runs network_back, which brings back the old network unless the
# new one was kept. After a power cut the unit pvegen-switch-boot does so, before the network starts.

# All of it is in this folder:
#   is-...       says how far it is: is-for-now or is-for-reboot, then is-trying, then is-kept or is-restored
#   old/ new/    the network's files before and after; "paths" lists them
#   before       what ran before, as commands that would make it so
#   state        what is described, in the same form; empty in a rollback
#   carried      what ran before and has to run afterwards, too, though it is not described
#   filters      the firewall before
#   behind       routes of other interfaces into a network that one of ours is in, too
#   must-answer  whom the new network must reach
#   manual       is there if a person has to confirm the new network; "confirmed" once that is done
#   missing      what the new network lacked at its last test; "not-back": what the old one lacked once it was back
switch=/etc/pvegen-switch

# switch_over: tries the described network (in a rollback: the original one). False if it is not kept.
switch_over() {
    undo=end_switch
    admin=$(administrator)
    test_seconds=$(time_for_test)
    prepare_switch "$admin" "$test_seconds"
    if [ "$activate" = reboot ]; then finish_before_boot "$test_seconds"; fi # this ends the run
    # The login over this very network may die, now or later: that must not stop us.
    trap '' HUP
    announce_switch "$admin" "$test_seconds"
    await_switch
    tell_switch "$test_seconds" # unless the new network is kept, an apply stops here
    switch_status=$?
    end_switch
    return "$switch_status"
}

# await_switch: has systemd run the switch, unless it does already, and waits until it is kept or taken back.
await_switch() {
    # If the unit ends without is-kept or is-restored, network_back was killed. A new start runs only network_back.
    for starts_left in 5 4 3 2 1 0; do
        while systemctl is-active pvegen-switch | grep -q -x -E -e 'active|(de)?activating'; do sleep 0.2; done
        if [ -e "$switch/is-kept" ] || [ -e "$switch/is-restored" ]; then return 0; fi
        # On a disk that has turned read-only no file can say how the switch ends: another start is in vain.
        if [ "$starts_left" = 0 ] || [ ! -w "$switch" ]; then break; fi
        within "$limit_unit" systemctl start pvegen-switch 8>&- 9>&- 2>"$switch/refusal" || break
    done
    # systemd has failed us: the old network comes back from here.
    if [ -w "$switch" ]; then network_back >>"$switch/log" 2>&1; fi
}

# end_switch: takes back a new network that is still being tried, and removes the folder and the units.
end_switch() {
    undo=''
    systemctl stop pvegen-switch 2>/dev/null
    if [ -e "$switch/is-trying" ]; then await_switch; fi
    if [ -e "$switch/is-kept" ]; then
        keep_new_network
    elif [ -e "$state_dir/paths-before.new" ]; then
        mv "$state_dir/paths-before.new" "$state_dir/paths"
    fi
    # The marks and the units go first: if we are killed then, nothing acts on the rest.
    rm -rf "$switch"/is-* /etc/systemd/system/pvegen-switch* /etc/systemd/system/*/pvegen-switch*
    rm -rf "$switch"
    systemctl daemon-reload
    systemctl reset-failed pvegen-switch 2>/dev/null
    tidy
}

# keep_new_network: copies the files of a network that has passed its test into written/, if the store lists them.
keep_new_network() {
    rm -f "$state_dir/paths-before.new"
    while read -r path; do
        if [ -e "$switch/new$path" ] && is_listed_for "$path" "$switch/new$path"; then
            mkdir -p "$state_dir/written${path%/*}" || cannot_write # the store of version 0.1.0 may lack it
            cp "$switch/new$path" "$state_dir/written$path" || cannot_write
        fi
    done <"$switch/paths" 2>/dev/null
    if [ -e "$switch/resolv.first" ]; then mv -f "$switch/resolv.first" /etc/resolv.conf; fi # see roll_back_network
}

# end_earlier_switch: brings the switch of a run that is gone to its end, before anything else is done.
end_earlier_switch() {
    # Scripts up to 0.2.0 kept a copy of themselves here, which ends their switch.
    for earlier in /var/lib/pvegen/*/network/script.sh; do
        if [ ! -e "$earlier" ]; then continue; fi
        /bin/sh "$earlier" network-settle || refuse "a script of an earlier version is switching the network; see ${earlier%/*}/log"
    done
    rm -f /run/pvegen/output.* # what "run" leaves if it is killed
    if [ -e "$switch/is-for-reboot" ]; then
        # It stays for now: once the requirements are met, begin_changes may cancel it.
        if waits_for_boot; then refuse 'the new network starts at the next boot: reboot, then run apply again. For another one instead, build and apply a new script before the reboot'; fi
    elif [ -e "$switch" ]; then
        say_switch
        if [ -e "$switch/is-trying" ]; then
            await_switch
            say_switch
        fi
        end_switch
    fi
}

# confirm_switch: keeps the new network, for the administrator has logged in over it and says so.
confirm_switch() {
    # With no network on trial this call may confirm a firewall, if the script has one. That ends the run.
    if [ ! -e "$switch/is-trying" ] && command -v keep_firewall >/dev/null; then keep_firewall; fi
    begin_call bridge
    # The file is renamed to is-kept or is-restored, and soon removed. Held open, it still shows its last name.
    { command exec 7<"$switch/is-trying"; } 2>/dev/null || end_call 1 'no new network waits for confirmation'
    if [ -s "$switch/missing" ]; then say "$(why_not_kept)"; fi
    touch "$switch/confirmed" 2>/dev/null
    while [ -e "$switch/is-trying" ] && systemctl is-active pvegen-switch >/dev/null; do sleep 0.2; done
    case $(readlink "/proc/$$/fd/7") in
        */is-kept*) say 'The new network is kept. The run that switched it continues; if it has ended, run it again.' ;;
        *) end_call 1 'too late: the old network is being restored' ;;
    esac
}

# keep_resolver first|last: copies /etc/resolv.conf into the store: "first" before our change, "last" after it. The
# programs that bring up the network replace that file, and what somebody had written there would be lost.
keep_resolver() {
    if [ ! -f /etc/resolv.conf ] || [ -L /etc/resolv.conf ]; then return 0; fi
    # If it is still as our last change left it, it is no original.
    if [ "$1" = first ] && cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then return 0; fi
    cp -a /etc/resolv.conf "$state_dir/resolv.$1" || cannot_write
}

# roll_back_network PATHS: switches to the original files; false where the network stays as it is. It is all of them or
# none: with half of them two interfaces would have one address.
roll_back_network() {
    for path in $1; do
        if [ -d "$path" ] || is_first "$path"; then continue; fi
        if is_blocked "$path"; then return 1; fi
        if ! merge_into_first "$path"; then
            tell_left "$path"
            return 1
        fi
        first_text=$(cat "$state_dir/first$path" 2>/dev/null && printf x) # the x keeps line ends at its end
        stage "$path" "${first_text%x}"
    done
    if [ ! -e "$switch" ]; then return 0; fi # "stage" makes the folder: without it no file differs from its original
    can_switch_back || return 1
    resolver=$(resolver_after_rollback)
    if [ -n "$resolver" ]; then cp -a "$resolver" "$switch/resolv.first" || cannot_write "$switch"; fi
    switch_over || return 1
    changed 'running network' 'restored'
}

# --- What a switch needs is written before it begins

# prepare_switch ADMIN SECONDS: writes all that is needed later, while there is room and the network works. ADMIN is
# the address from which somebody is logged in; the new network has SECONDS to pass its test.
prepare_switch() {
    (umask 077 && mkdir -p "$switch") || cannot_write "$switch"
    # systemd runs a copy of this script. It has to be the very one that was checked at the start.
    cp "$script_file" "$switch/script.sh" || cannot_write "$switch"
    [ "$(sed 2d "$switch/script.sh" | sha256sum)" = "$digest  -" ] ||
        stop "$script_file was changed or removed while it was running" 'The network was not changed. Run the script again.'
    (cd "$switch" && touch paths state before log) || cannot_write "$switch"
    if [ "$confirm" = manual ]; then touch "$switch/manual" || cannot_write "$switch"; fi
    keep_old_network
    if [ "$call" = apply ]; then
        keep_resolver first
        printf '%s\n' "$network_state" >"$switch/state" || cannot_write "$switch"
        stage_described_files # calls stage_file for each that differs
    fi
    carried >"$switch/carried" || cannot_write "$switch"
    who_answers "$1" >"$switch/must-answer" || cannot_write "$switch"
    write_units "$2" || stop 'cannot enable the unit that would restore the old network at the next boot' 'The network was not changed. See: systemctl status; df -h /etc /run /var/lib'
    flush_all || cannot_write "$switch"
    touch "$switch/is-for-$activate" || cannot_write "$switch"
    flush_all
}

# keep_old_network: writes down how the network is now, for the way back.
keep_old_network() {
    network_text >"$switch/old-text" || cannot_write "$switch"
    if [ -e /etc/resolv.conf ]; then cp -a /etc/resolv.conf "$switch" || cannot_write "$switch"; fi
    # If the new network is not kept, the store gets this list back. The copy has its name only when it is whole.
    cp "$state_dir/paths" "$state_dir/copy.new" || cannot_write
    mv "$state_dir/copy.new" "$state_dir/paths-before.new" || cannot_write
    all_that_runs >"$switch/before" || cannot_write "$switch"
    filters_now >"$switch/filters" || cannot_write "$switch"
    routes_behind "$network_interfaces" >"$switch/behind" || cannot_write "$switch"
    # A rollback is to bring back the state before our first switch.
    if is_first_switch; then
        sed -n -E 's/^ip link set ([^ ]* (down|mtu .*))$/\1/p' "$switch/before" >"$state_dir/links" || cannot_write
        # The whole state goes to /run: like settings that were made by hand, it is to end with the next boot.
        cp "$switch/before" "/run/pvegen/$cluster.ran" || cannot_write /run/pvegen
    fi
    # A boot brings up only what files say: there is nothing else to carry over or to bring back.
    if [ "$activate" = reboot ]; then true >"$switch/before"; fi
}

# stage_file PATH CONTENT [edited]: keeps the original for a rollback, and stages the new content.
stage_file() {
    keep "$@"
    if [ ! -d "${1%/*}" ]; then keep "${1%/*}" ''; fi # a rollback is to remove the new directory, too
    stage "$1" "$2"
}

# stage PATH CONTENT: puts the file into old/, and with this content into new/. Without content the switch removes it.
stage() {
    (umask 077 && mkdir -p "$switch/old${1%/*}" "$switch/new${1%/*}") || cannot_write "$switch"
    printf '%s\n' "$1" >>"$switch/paths" || cannot_write "$switch"
    if [ -e "$1" ]; then
        { cp -a "$1" "$switch/old$1" && cp -a "$1" "$switch/new$1"; } || cannot_write "$switch"
    fi
    if [ -n "$2" ]; then
        printf '%s' "$2" >"$switch/new$1" || cannot_write "$switch"
    else
        rm -f "$switch/new$1"
    fi
}

# write_units SECONDS: writes the two units. The limit is RuntimeMaxSec, not a timeout of the start: up to systemd 232
# a start that fails runs no ExecStopPost. network-back is there twice, in case it is killed once.
write_units() {
    cat >/etc/systemd/system/pvegen-switch.service <<END || return 1
[Unit]
Description=The switch of the network that pvegen began
[Service]
ExecStart=/bin/sh $switch/script.sh network-try
RuntimeMaxSec=$1
ExecStopPost=-/bin/sh $switch/script.sh network-back
ExecStopPost=/bin/sh $switch/script.sh network-back
TimeoutStopSec=300
END
    cat >/etc/systemd/system/pvegen-switch-boot.service <<END || return 1
[Unit]
Description=What is left of the switch of the network that pvegen began
DefaultDependencies=no
After=local-fs.target
Before=network.service networking.service ifupdown2.networking.service
[Service]
Type=oneshot
ExecStart=/bin/sh $switch/script.sh network-boot
END
    ln -sf ../pvegen-switch-boot.service /etc/systemd/system/multi-user.target.wants/ && systemctl daemon-reload
}

# --- What systemd runs of a switch: it outlives the run, its terminal and the login

# switch_part: does the part that systemd has called the script for. Its output goes to the log, if that can be written.
switch_part() {
    if { true >>"$switch/log"; } 2>/dev/null; then exec >>"$switch/log" 2>&1; fi
    case $call in
        network-try) network_try ;;
        network-back) network_back ;;
        *) network_boot ;;
    esac
}

# network_try: brings up the new network, and keeps it once it passes its test. systemd ends it when the time is over.
network_try() {
    if [ -e "$switch/at-boot" ]; then
        rm "$switch/at-boot" # the boot brings it up: see network_boot
    else
        # At a second start this fails, and network_back follows at once.
        mv "$switch/is-for-now" "$switch/is-trying" || exit 1
        flush "$switch/"
        bring_up new
        run_missing "$switch/carried"
    fi
    misplaced=$(not_in_place new)
    if [ -n "$misplaced" ]; then
        printf '%s' "$misplaced" >"$switch/missing"
        exit 1
    fi
    until passes_test && mv "$switch/is-trying" "$switch/is-kept"; do sleep 1; done
    # At a boot the test can pass while the network's service has yet to write the name servers.
    while systemctl is-active network networking ifupdown2.networking | grep -q -x activating; do sleep 0.2; done
    if [ -s "$switch/state" ]; then keep_resolver last; fi # only in an apply: a rollback leaves "state" empty
    flush_all
}

# passes_test: writes down what the new network lacks. True if a person has confirmed it, or if it lacks nothing and
# nobody has to.
passes_test() {
    lacked=$(what_is_lacking)
    printf '%s' "$lacked" >"$switch/missing"
    if [ -e "$switch/confirmed" ]; then return 0; fi
    [ -z "$lacked" ] && [ ! -e "$switch/manual" ]
}

# network_back: brings back the old network: its files, what they bring up, and then all else that ran before.
network_back() {
    if [ ! -e "$switch/is-trying" ]; then return 0; fi
    # While the node shuts down nothing can be started, and the next boot brings up the network.
    if [ "$(systemctl is-system-running)" != stopping ]; then
        # On a disk that has turned read-only the old files cannot come back, but what ran before can.
        if [ -w "$switch" ]; then bring_up old; else clear_interfaces; fi
        # An interrupted start of the network may leave interfaces that no stop removes.
        for made in $(made_by_switch); do logged ip link delete "$made"; done
        run_missing "$switch/before"
        not_running "$switch/before" >"$switch/not-back"
    fi
    finish_way_back
}

# finish_way_back: puts the old files in their places, and marks the switch as taken back. If one of them does not get
# there, the store keeps them, and people are told.
finish_way_back() {
    put_network old
    if ! cmp -s "$switch/resolv.conf" /etc/resolv.conf; then mv -f "$switch/resolv.conf" /etc/resolv.conf; fi
    for path in $(not_in_place old); do
        cp -aT "$switch/old" "$state_dir/old-network"
        printf '%s\n' "before the next boot, make $path as it is below $state_dir/old-network" >>"$switch/not-back"
    done
    mv "$switch/is-trying" "$switch/is-restored"
    flush_all
}

# network_boot: runs at a boot, before the network starts. It takes back a switch that was cut short, and begins one
# that waits for this boot, unless somebody has edited the network's files since.
network_boot() {
    if [ -e "$switch/is-trying" ]; then
        finish_way_back
    elif [ ! -e "$switch/is-for-reboot" ]; then
        return 0
    elif network_text | cmp -s - "$switch/old-text"; then
        cp -a /etc/resolv.conf "$switch"
        touch "$switch/at-boot" && mv "$switch/is-for-reboot" "$switch/is-trying" && flush "$switch/" && put_network new
        systemctl --no-block start pvegen-switch
    else
        printf '%s\n' 'the network'\''s files were edited before that boot' >"$switch/missing"
        mv "$switch/is-for-reboot" "$switch/is-restored"
        flush_all
    fi
}

# bring_up old|new: has that network run. Of two routes into one network the older one counts: so those that are to
# stay behind ours are deleted for that time, and added again.
bring_up() {
    sed 's/^/route del /' "$switch/behind" | ip -force -batch -
    change_network "$1"
    repairs "$1" | sh -x # ip rule del; iptables-restore; nft -f
    sed 's/^/route append /' "$switch/behind" | ip -force -batch -
}

# put_network old|new: puts these files in their places. Cut short, it can be done again.
put_network() {
    while read -r path; do
        new_file=$(beside "$path")
        if [ -e "$switch/$1$path" ]; then
            mkdir -p "${path%/*}"
            # If the disk is too full for a copy, a hard link does: it needs no room.
            if cp -a "$switch/$1$path" "$new_file" || ln -f "$switch/$1$path" "$new_file"; then
                mv -f "$new_file" "$path"
            fi
        else
            rm -f "$path" "$new_file"
            rmdir "${path%/*}" # an interface's folder goes with its last file
        fi 2>/dev/null
    done <"$switch/paths"
    flush_all
}

# clear_interfaces: clears each of ours, and takes it down.
clear_interfaces() {
    for interface in $network_interfaces; do clear_interface "$interface" down; done
}

# clear_interface NAME up|down: takes away its addresses, its routes, and its place in a bridge or bond.
clear_interface() {
    if [ ! -e "/sys/class/net/$1" ]; then return 0; fi
    # ifupdown2 asks for no lease where a client still runs (_up in addons/dhcp.py).
    for client in "/run/dhclient.$1.pid" "/run/dhclient6.$1.pid"; do
        if [ -e "$client" ]; then logged dhclient -x -pf "$client" "$1"; fi
    done
    logged ip address flush "$1"
    logged ip link set "$1" nomaster "$2"
    # IPv6 is turned off, which drops its routes; then it gets the default, because a former port has it off.
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=1" 2>/dev/null
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=$(sysctl -n -e net/ipv6/conf/default/disable_ipv6)" 2>/dev/null
}

# run_missing FILE: runs those of its commands that have something to do.
run_missing() {
    # Three times, for a route may need one that comes after it.
    for _ in 1 2 3; do
        # "add" fails where there is a route to the same place: a default route replaces it, others go behind it.
        not_running "$1" | sed 's/ route add default / route replace default /; s/ route add / route append /' |
            while read -r line; do
                # shellcheck disable=SC2086 # it is made of words
                logged $line
            done
    done
}

# logged COMMAND...: shows it in the log of the switch, and runs it.
logged() {
    (set -x && "$@")
}

# in_own_unit COMMAND...: runs it for a minute at most. What it leaves running, as a client of DHCP, outlives our unit.
in_own_unit() {
    logged timeout -k 5 60 systemd-run --quiet --scope "$@"
}

# --- Only with ifupdown: the switch of the network

# change_network old|new: puts these files in their places, and has them applied.
change_network() {
    # Without the folder of its lock ifupdown2 says that another one is running (lockFile in its utils.py).
    mkdir -p /run/network
    # Only scripts for Proxmox VE 6 have the chapter "classic", which sets is_classic where there is no ifupdown2.
    if [ -n "${is_classic:-}" ]; then change_by_classic "$1"; else change_by_reload "$1"; fi
    # Neither brings up what is marked allow-hotplug. Classic ifupdown has taken down those of others, too.
    for named in $(network_text | sed -n 's/\r$//; s/^allow-hotplug//p'); do
        if [ -n "${is_classic:-}" ] || is_word "$named" "$network_interfaces"; then in_own_unit ifup "$named"; fi
    done
}

# change_by_reload old|new: has ifupdown2 apply these files.
change_by_reload() {
    # Ours are cleared, unless they can stay as they are: ifreload is to find nothing that the files do not say. Links
    # that were up stay up, for some take long to come back.
    for interface in $network_interfaces; do
        if [ "$1" = new ] && can_stay "$interface"; then continue; fi
        if grep -q -s -e " $interface up" "$switch/before"; then link_is=up; else link_is=down; fi
        clear_interface "$interface" "$link_is"
        resolvconf -d "$interface.inet" 2>/dev/null # ifreload would leave its name servers
    done
    put_network "$1"
    # Interfaces of others are left out by -X: ifreload would remove their ports and addresses that no file has
    # (addons/bridge.py, addons/address.py). \Z ends a pattern in Python; a "$" would have systemd-run warn.
    set --
    for named in $(interfaces_of_others); do set -- "$@" -X "^$named\\Z"; done
    in_own_unit ifreload -a "$@"
}

# ---------------------------------------------------------------------------
# The eyes: code that looks, compares and speaks. It writes to no file itself: what is to change is asked of a hand.

# --- The run

# main WORD...: does what the script is called for.
main() {
    trap - EXIT # all of the script is there
    line_break='
'
    state_dir=/var/lib/pvegen/$cluster
    case $copy in /*) script_file=$copy ;; *) script_file=$PWD/${copy#./} ;; esac
    again=$node.sh # a pipe has no name
    if [ "$copy" = "$0" ]; then again=$(as_typed "$script_file"); fi
    phase='' step='' subtest='' log='' undo='' stage='' touched='' on_change=''
    receipt_to='' tap='' shown=0 top=0 bad=0 changes=0 changes_left=0 others_changes=0
    read_call "$@"
    cd /
    umask 022
    case $call in
        # The comment at the top of the script; a pipe was read by now.
        help) if [ -f "$script_file" ]; then sed -n '3,/^[^#]/s/^# \{0,1\}//p' "$script_file"; else say 'The first lines of the script list all calls and options.'; fi ;;
        steps) phase=list && each_step ;;
        check | apply | verify | rollback) run_call ;;
        confirm) confirm_switch ;;
        network-*) switch_part ;;
        *) "call_$call" ;; # a chapter has it
    esac
}

# run_call: runs all steps twice: first for what they need, with nothing touched; then for what they want.
run_call() {
    trap '' PIPE # whoever reads the output may go away; the work goes on, and into the log and the receipt
    out 'TAP version 14'
    remark "Node $node, cluster $cluster: $call"
    need_this_host
    # Older shells keep the text for a command in a file below /run, and pass over the command where that is full.
    read -r _ 2>/dev/null <<END || refuse 'this shell cannot keep text for its commands: /run is full. See: df /run; du -xm /run | sort -n | tail'
yes
END
    trap 'interrupted 129' HUP
    trap 'interrupted 130' INT
    trap 'interrupted 143' TERM
    need_pve_answers
    receipt_begin
    if [ -n "$password_fd" ]; then read_password; fi
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        take_lock 0
        end_earlier_switch
    fi
    if [ "$call" = rollback ]; then roll_back; fi
    subtest requirements
    phase=need
    each_step
    step=host # this applies to every run, whichever steps it selects
    need_database_log
    need_newest
    subtest_end
    if [ "$bad" -gt 0 ] && [ "$call" != verify ]; then
        # Whoever sees only the last lines has to learn what to do, too.
        if [ -z "$text$quiet" ]; then out "$(printf '%s' "$tap" | people | grep '^#  ')" lines; fi
        refuse "requirements not met: $bad; nothing was changed"
    fi
    if [ "$call" = apply ]; then begin_changes; fi
    phase=want
    each_step
    subtest_end
    out "1..$top"
    finish
}

# step NAME TITLE: whether this step is to run now.
step() {
    if [ "$phase" = list ]; then
        printf '%-12s %s\n' "$1" "$2"
        return 1
    fi
    # The host is looked at in any case.
    if [ "$phase $1" != 'need host' ] && ! comes_to "$1"; then return 1; fi
    if [ "$phase $call" = 'want apply' ]; then need_pve_answers; fi
    step=$1 touched='' on_change=''
    if [ "$phase" = want ]; then subtest "$1" "$2"; fi
}

# comes_to STEP: whether it is among the steps that are to run now.
comes_to() {
    is_word "$1" "${only:-$from${step_names#*"$from"}}"
}

# begin_call NAME: begins a call that is no run of the steps.
begin_call() {
    need_this_host
    if [ "$call" != confirm ]; then need_pve_answers; fi
    step=$1 call=apply phase=want quiet=yes
    subtest "$1"
}

# need_this_host: refuses all but root, and any node but the one that the script was made for.
need_this_host() {
    if [ "$(id -u)" != 0 ]; then refuse 'run as root'; fi
    read -r here </proc/sys/kernel/hostname
    here=${here%%.*}
    if [ "$here" != "$node" ]; then refuse "this script is for $node, but this host is $here"; fi
}

# --- What the script is called with

# read_call WORD...: reads a call and its options, in any order. Chapters have more: call_admit, option_fingerprint.
read_call() {
    call='' only='' from='' quiet='' text='' words=$# receipt_file='' password_fd=''
    overwrite='' take_back='' new_cluster='' activate=now confirm=proof confirm_within=180
    if [ -t 1 ]; then text=screen; fi
    while [ "$#" -gt 0 ]; do
        value=${2:-}
        if [ "$1" = watch ] && ! command -v call_watch >/dev/null; then wrong_call 'This node does not watch itself. Add to the description a line [watch], build again, and apply.'; fi
        case $1 in
            -h | --help) call=help && return 0 ;;
            --quiet) quiet=yes ;;
            --text) text=all ;;
            --tap) text='' ;;
            --overwrite) overwrite=yes ;;
            --take-back) take_back=yes ;;
            --new-cluster) is_word create "$step_names" && new_cluster=yes ;;
            --only) is_word "$value" "$step_names" && [ -z "$only$from" ] && only=$value && shift ;;
            --from) is_word "$value" "$step_names" && [ -z "$only$from" ] && from=$value && shift ;;
            --confirm) [ "$value" = manual ] && confirm=manual && shift ;;
            --activate) [ "$value" = reboot ] && activate=reboot && shift ;;
            --confirm-within)
                # Of a limit that is too long to be counted systemd makes none, and there would be no way back.
                case $value in ???????*) wrong_call '--confirm-within takes a number of seconds, of six digits at most: 999999 are eleven days' ;; esac
                case $value in '' | 0* | *[!0-9]*) false ;; *) confirm_within=$value && shift ;; esac
                ;;
            --receipt)
                case $value in /*) receipt_file=$value ;; *) receipt_file=$PWD/$value ;; esac
                case $value in '' | -* | */) false ;; *) shift ;; esac
                ;;
            --* | secret)
                option=option_$(printf '%s' "${1#--}" | tr - _)
                command -v "$option" >/dev/null && "$option" "$value" && shift
                ;;
            check | apply | verify | rollback | confirm | steps | help | network-*) [ -z "$call" ] && call=$1 ;;
            *)
                case $call in
                    '') command -v "call_$1" >/dev/null && call=$1 ;;
                    watch) word_of_watch "$1" ;;
                    *) false ;;
                esac
                ;;
        esac || wrong_call "not understood: $1 (unknown, one too many, or its value is wrong)"
        shift
    done
    call_typed=${call:-check}
    call=$call_typed
    # A later call with the same purpose has these, too.
    same_part="${only:+ --only $only}${from:+ --from $from}${take_back:+ --take-back}${new_cluster:+ --new-cluster}"
    if [ "$activate" = reboot ]; then same_part="$same_part --activate reboot"; fi
    # What would do nothing is refused, but for what only apply obeys. Without --activate that is "now".
    case $call in
        check | apply | verify) ;;
        rollback) [ "$activate$from$overwrite$take_back$receipt_file" = now ] ;;
        secret) [ -z "$only$from$overwrite$take_back" ] ;;
        watch) [ "$activate$only$from$overwrite$take_back$receipt_file$quiet" = now ] ;;
        *) [ "$words" -le 1 ] ;;
    esac || wrong_call "$call does not take all of these options"
}

# wrong_call WHY: says it, and where all calls are listed, and ends.
wrong_call() {
    end_call 64 "$1$line_break""All calls and options: sh $again help; all steps: sh $again steps"
}

# is_word WORD LIST: whether the blank-separated list has the word.
is_word() {
    case $1 in '' | *' '*) return 1 ;; esac
    case " $2 " in *" $1 "*) ;; *) return 1 ;; esac
}

# as_typed WORD...: prints a command as one would type it.
as_typed() {
    for typed_word in "$@"; do
        shift
        case $typed_word in
            '' | *[!A-Za-z0-9_./:@%+,=-]*) typed_word="'$(printf '%s\n' "$typed_word" | sed "s/'/'\\\\''/g")'" ;;
        esac
        set -- "$@" "$typed_word"
    done
    printf '%s\n' "$*"
}

# --- How a run ends: done, refused, stopped part way or broken off

# finish: ends a run whose steps have all run.
finish() {
    if [ "$bad" -gt 0 ] && [ "$call" != check ]; then end 1 "Not as described: $bad; see above. To see what apply would change: sh $again check"; fi
    case $call-$changes-$changes_left-$others_changes in
        check-0-0-0) end 0 'Nothing to do: the node is as described.' ;;
        check-0-0-*) end 0 "Nothing to do here. Not as described, and made by another node's script: $others_changes; see: check --text" ;;
        check-0-*) end 2 "Left to you: $changes_left. There is nothing for apply to change." ;;
        check-*) end 2 "Changes to make: $changes. Make them:  sh $again apply$same_part" ;;
        apply-*-0-*) end 0 "Done. Changes: $changes. Now check the node: sh $again verify${then_join:-}" ;;
        apply-*) end 0 "Changes: $changes. Left to you: $changes_left; see TO DO above." ;;
        *) end 0 'The node is as described and healthy.' ;;
    esac
}

# end STATUS REMARK [MARK]: ends the run, all of which is done and said, but for the receipt.
end() {
    out "${3:-#} $2"
    show
    trap '' HUP INT TERM
    if [ "$1" = 78 ]; then receipt_to=$receipt_file; fi # the node is as it was, and so is its receipt
    if [ -z "$receipt_to" ]; then exit "$1"; fi
    # What goes wrong in it ends the subshell alone, and what hangs in it does not keep the lock.
    if ! receipt_sum=$(exec 8>&- 9>&- && write_receipt "$1" 2>/dev/null); then
        remark "No receipt: $receipt_to could not be written. The result of the run is the one above."
    elif [ -z "$quiet" ] || [ -n "$receipt_file" ]; then
        remark "Receipt: $receipt_to, digest $receipt_sum"
    fi
    exit "$1"
}

# end_call STATUS WHY: ends a call that cannot do what it is for.
end_call() {
    say "$2" >&2
    exit "$1"
}

# refuse WHY: ends a run that has changed nothing.
refuse() {
    if [ "$call" = verify ]; then end 1 "$1" 'Bail out!'; fi
    end 78 "$1" 'Bail out!'
}

# stop WHY [WHAT-TO-DO [FOUND]]: ends an apply part way, and any other run as a refusal.
stop() {
    if [ "$phase" != want ] || [ "$call" = check ]; then
        if [ -n "$subtest" ]; then need_failed "$1" "${2:-}"; fi
        subtest_end
        refuse "$1${2:+; $2}"
    fi
    stage='' # or it would not be told
    failed "$1" found "${3:-}" help "${2:-}"
    subtest_end
    break_off 1 "STOPPED in step $step: $1"
}

# interrupted STATUS: ends a run that got a signal.
interrupted() {
    trap '' HUP INT TERM
    tidy
    # This may take a while, and whoever has pressed ^C is to know.
    if [ "$undo" = end_switch ] && [ -e "$switch/is-trying" ]; then announce 'the old network is being restored; please wait'; fi
    break_off "$1" "INTERRUPTED in step $step; no file is half written"
}

# break_off STATUS WHY: undoes what cannot stay half done, and ends the run; all else remains.
break_off() {
    if [ -n "$undo" ]; then "$undo"; fi
    out "Bail out! $2"
    if [ -n "$log" ] && [ "$changes" -gt 0 ] && [ "$call" = apply ]; then
        remark "Changes made so far remain: $changes. Full log: $log; to undo them: sh $again rollback"
    fi
    end "$1" "To go on, run again: sh $again $call_typed$same_part"
}

# --- What is said: TAP version 14, for programs, the log and the receipt. People read the same stream, see "people"

# out TEXT [lines]: says it on one line, or as the lines that it has. Nothing hangs on whether somebody still listens.
out() {
    case ${2:-}$1 in lines*) ;; *"$line_break"*) set -- "$(printf '%s' "$1" | tr '\n' ' ')" ;; esac
    tap=$tap$1$line_break
    if [ -n "$log" ]; then printf '%s\n' "$1" 2>/dev/null >&8; fi
    if [ -z "$text$quiet" ]; then printf '%s\n' "$1" 2>/dev/null; fi
    return 0
}

# show: shows people, who do not read all of it, what is new since the last time.
show() {
    if [ -z "$text$quiet" ]; then return 0; fi
    printf '%s' "$tap" | people "$shown" 2>/dev/null
    shown=$(printf '%s' "$tap" | wc -l)
}

# remark TEXT: says it of the whole run.
remark() {
    out "# $1"
    show
}

# note TEXT: says it of the present step.
note() {
    out "    # $1"
}

# announce TEXT: says what people who read along have to know now.
announce() {
    if [ -n "$subtest" ]; then note "... $1"; else out "# $1"; fi
    show
}

# say TEXT: says something in a call that is no run of the steps.
say() {
    if [ -t 1 ]; then printf '%s\n' "$1" | sed 's/^/# /' | people; else printf '%s\n' "$1"; fi
}

# subtest NAME [TITLE]: begins a part of the run, and ends the one before.
subtest() {
    subtest_end
    subtest=$1 subtest_title=$1${2:+: $2} points=0 points_bad=0 points_todo=0
    out "# Subtest: $1"
}

# subtest_end: ends the part that subtest began.
subtest_end() {
    if [ -z "$subtest" ]; then return 0; fi
    top=$((top + 1))
    case $points_bad-$points_todo in
        0-0) sum="ok $top - $subtest_title" ;;
        0-*) sum="not ok $top - $subtest_title # TODO ""to change: $points_todo" ;;
        *) sum="not ok $top - $subtest_title" ;;
    esac
    out "    1..$points$line_break$sum" lines
    subtest=''
    show
}

# point 'ok'|'not ok' WHAT [DIRECTIVE]: says how one thing is. "TODO by hand" is what apply leaves to people.
point() {
    if [ -n "$stage" ]; then return 0; fi # it is told when it is put in place
    points=$((points + 1))
    case "$1 ${3:-}" in
        'not ok TODO by hand'*) points_todo=$((points_todo + 1)) changes_left=$((changes_left + 1)) ;;
        'not ok TODO'*) points_todo=$((points_todo + 1)) ;;
        'not ok'*) points_bad=$((points_bad + 1)) bad=$((bad + 1)) ;;
    esac
    # In TAP "#" begins a directive, unless "\" stands before it.
    case $2 in *[\\#]*) set -- "$1" "$(printf '%s\n' "$2" | sed 's/[\\#]/\\&/g')" "${3:-}" ;; esac
    out "    $1 $points - $2${3:+ # $3}"
}

# detail KEY TEXT...: says more of the point before, as its YAML block; a key without text is left out.
detail() {
    details=''
    while [ "$#" -gt 0 ]; do
        if [ -n "$2" ]; then details="$details      $1: |2$line_break$(margin '        ' "$2")$line_break"; fi
        shift 2
    done
    if [ -n "$details" ]; then out "      ---$line_break$details      ..." lines; fi
}

# margin FIRST TEXT: prints each line behind FIRST. YAML has no control characters.
margin() {
    printf '%s\n' "${2%"$line_break"}" | tr '\001-\010\013-\037\177' '?' | sed "s/^/$1/"
}

# same WHAT: says that it is as it should be.
same() {
    point ok "$1"
}

# failed WHAT [KEY TEXT]...: says that it is not as it should be; see detail.
failed() {
    point 'not ok' "$1"
    shift
    detail "$@"
}

# differs WHAT HOW DIFFERENCE HAND...: says that it is not as described; apply has the hand change that.
differs() {
    differs_what=$1 differs_how=$2 differs_shown=${3:-}
    case $call in
        check)
            point 'not ok' "$1" "TODO $2"
            changes=$((changes + 1))
            ;;
        verify) point 'not ok' "$1: $2" ;;
        *)
            shift 3
            "$@" || stop "$differs_what: $differs_how failed" '' "${run_output:-}"
            # A hand that has said by itself what came of it leaves nothing here.
            if [ -n "$differs_how" ]; then changed "$differs_what" "$differs_how"; fi
            ;;
    esac
    detail diff "$differs_shown"
}

# changed WHAT HOW: says that the change is made.
changed() {
    point ok "changed: $1: $2"
    changes=$((changes + 1))
}

# --- What people read on a terminal: below 80 columns, only ever appended, so that a serial console shows it, too

# people [SHOWN] <TAP: a row for each step that changes and for each thing that failed, one for all that is well; with
# --text each change has a row. The first SHOWN lines are on the screen already. Of TAP --quiet leaves this as comments.
people() {
    all="All of it:  sh $again check --text | more" \
        awk -v shown="${1:-0}" -v call="$call" -v form="${text:-tap}" -v quiet="$quiet" '
        function line(text) { sub(/ +$/, "", text); if (NR > shown) print (form == "tap" ? "# " : "") text }
        # put FIRST TEXT: folds the text behind FIRST; a command, from a colon to a semicolon, stays whole if it can.
        function put(first, text,    room, at, command, size) {
            gsub(/\t/, "  ", text)
            gsub(/[\001-\037\177]/, "?", text)
            for (room = 79 - length(first); length(text) > room && form != "tap"; sub(/^ +/, "", text)) {
                for (at = room; at > 24 && substr(text, at + 1, 1) != " "; at--) {}
                # A letter may have several bytes.
                if (at == 24) for (at = room; substr(text, at + 1, 1) ~ /[\200-\277]/; at--) {}
                for (command = at; command && substr(text, command, 2) != ": "; command--) {}
                size = index(substr(text, command + 2) "; ", "; ")
                if (command && command + size > at && size <= room) at = command
                line(first substr(text, 1, at))
                text = substr(text, at + 1)
                first = sprintf("%" length(first) "s", "")
            }
            line(first text)
        }
        function row(word, text) { put(sprintf("  %-7s %-13s ", word, step), text); rows++ }
        # end TEXT: it stands below the rows.
        function end(text) {
            if (done != "") put("  done    ", substr(done, 3))
            if (well != "") put("  ok      ", substr(well, 3))
            if (rows || done well != "") put("", "")
            if (is_cut && call != "rollback") put("", ENVIRON["all"])
            put("", text)
            rows = is_cut = done = well = ""
        }

        form == "tap" && !/^    |^# Subtest/ { if (NR > shown) print; next }
        /^TAP version/ { getline; put("", substr($0, 3)); put("", ""); next }
        /^# Subtest: / { step = $3; names = wanted = ""; is_well = 1; next }
        /^    # ([.][.][.]|also:) / { row($2 == "..." ? $2 : "also", substr($0, 8 + length($2))) }
        /^    # not true:/ { wanted = "not true: " }
        /^    (not )?ok [0-9]+ - / {
            what = $0
            sub(/^ *(not )?ok [0-9]+ - /, "", what)
            gsub(/\\/, "", what)
            how = word = ""
            if (match(what, / # (TODO|SKIP) /)) { how = substr(what, RSTART + 8); what = substr(what, 1, RSTART - 1) }
            # These are so on many a node.
            if (form != "all" && how ~ /^(not on this|its start|set together|not as described|checked when)/) next
            if (/ # SKIP /) word = call == "rollback" ? "kept" : "skipped"
            else if (/ # TODO /) word = sub(/^by hand: /, "", how) || call != "check" ? "TO DO" : "CHANGE"
            else if ($1 == "not") word = "FAILED"
            else if (sub(/^changed: /, "", what)) word = "done"
            if (sub(/^run /, "", how)) what = how
            else if (how != "") what = what ": " how
            sub(/: change$/, "", what)
            has_details = word == "FAILED" || word == "CHANGE" && form == "all"
            if (form != "tap" && word == "done" || word == "CHANGE" && form == "screen") {
                sub(/: run .*| -> [^:]*/, "", what)
                names = names ", " what
            } else if (word != "") row(word, wanted what)
            if (word != "") is_well = 0
            wanted = ""
        }
        /^      [a-z]+: [|]2?$/ { key = $1; lines = 0; next }
        /^        / && has_details && key != "diff:" {
            put(sprintf("    %-12s ", key == "help:" && form != "tap" ? "Do" : key), substr($0, 9))
            key = ""
        }
        /^        [-+]/ && has_details && key == "diff:" {
            if (form == "all" || ++lines < 7) put("              ", substr($0, 9)); else is_cut = 1
        }
        /^(not )?ok [0-9]+ - / {
            if (length(names) > 57 && names ~ /., /) { names = substr(names, 1, 54); sub(/[^ ]*$/, "...", names) }
            if (is_well && quiet == "") well = well ", " step
            else if (names != "" && call == "check") { row("CHANGE", substr(names, 3)); is_cut = 1 }
            else if (names != "" && rows > 4) done = done ", " step
            else if (names != "") row("done", substr(names, 3))
        }
        /^# / { end(substr($0, 3)) }
        sub(/^Bail out! /, "") { end((/^(STOPPED|INTERRUPTED)/ ? "" : "REFUSED: ") $0) }'
}

# --- What a run waits for: whoever reads along is told after two seconds

# expect WHAT SECONDS HINT COMMAND...: the command succeeds, once all is applied, within these seconds.
expect() {
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    expect_what=$1 expect_within=$2 expect_hint=$3 actual=''
    shift 3
    if [ "$call" = apply ]; then
        wait_for "$expect_what" "$expect_within" "$@" ||
            stop "after $expect_within s still not true: $expect_what" "$expect_hint" "$actual"
    elif ! "$@"; then
        note 'not true:'
        failed "$expect_what" found "$actual" help "$expect_hint"
        return 0
    fi
    same "$expect_what"
}

# wait_for WHAT SECONDS COMMAND...: waits until the command succeeds, and says for what.
wait_for() {
    wait_what=$1 wait_seconds=$2
    shift 2
    if within 2 "$@"; then return 0; fi
    announce "$wait_seconds s at most: $wait_what"
    within "$wait_seconds" "$@"
}

# within SECONDS COMMAND...: waits until the command succeeds, and looks each second.
within() {
    within_left=$1 within_since=''
    shift
    until "$@"; do
        read -r within_now _ </proc/uptime # the clock may be set meanwhile
        within_since=${within_since:-${within_now%%.*}} # one look may take long: there are two at least
        if [ $((${within_now%%.*} - within_since)) -ge "$within_left" ]; then return 1; fi
        sleep 1
    done
}

# tell_command FILE COMMAND...: logs it as people would type it, without the function that hands it text or a secret.
# On a terminal it is shown, too, if it takes long; the file is there as long as it runs.
tell_command() {
    told_file=$1
    shift
    told_typed=$(as_typed "$@" | sed -E 's/^(in_utf8|with_[a-z_]+|show_token) //')
    if [ "$1" = in_utf8 ]; then told_typed=$(in_letters "$told_typed"); fi
    # What has a time limit may take long.
    case $told_typed in 'timeout '*) announce "$told_typed" && return 0 ;; esac
    note "+ $told_typed"
    if [ -t 1 ]; then tell_if_slow "$told_typed" "$told_file" 9>&- & fi
}

# tell_if_slow COMMAND FILE: says that it still runs if the file, which goes with its end, is there after two seconds.
tell_if_slow() {
    sleep 2
    if [ ! -e "$2" ] || [ "$2" = /dev/null ]; then return 0; fi
    tap="# Subtest: $subtest$line_break" shown=1 # nothing else is to be shown
    announce "$1"
}

# lock_holder: says which process has the lock, to end a sentence. It runs in a subshell.
lock_holder() {
    exec 9>&- # or it would find itself
    lock_pid=$(find /proc/[0-9]*/fd -lname /run/pvegen/lock 2>/dev/null | cut -d / -f 3 |
        sort -n | grep -v -x -m 1 -e $$)
    if [ -z "$lock_pid" ]; then return 0; fi
    lock_since=$(ps -o lstart= -p "$lock_pid")
    lock_command=$(ps -o args= -p "$lock_pid" | cut -c -100)
    printf '%s\n' ". It is process $lock_pid, since $lock_since: $lock_command"
}

# --- The receipt: what a run has found, without contents of files and output of commands, to be carried to the desk

# receipt_begin: has whatever ends this run from here on leave a receipt; check leaves one where it is asked to.
receipt_begin() {
    if [ -n "$receipt_file" ]; then
        # Others could put something in the way of what is written there.
        in_the_way=$(others_write "${receipt_file%/*}/." 2>&1)$(find "$receipt_file" -prune ! -type f 2>/dev/null)
        if [ -n "$in_the_way" ]; then
            receipt_place=$receipt_file
            receipt_file='' # nor does this refusal go there
            refuse "cannot write a receipt to $receipt_place: its directory must exist, only root may write there, and $receipt_place must not be a link. Nothing was changed. Choose another file, such as /root/pve.receipt"
        fi
    fi
    receipt_to=$receipt_file
    case $call-$receipt_file in apply- | verify-) receipt_to=/var/log/pvegen/$cluster.$call.receipt ;; esac
    if [ -n "$receipt_to" ]; then receipt_began=$(date -u '+%s %Y-%m-%dT%H:%M:%SZ'); fi
    # A look that is killed leaves none, rather than an earlier one that says all is well.
    if [ "$call-$receipt_file" = verify- ]; then forget_receipts verify; fi
}

# short_digest: prints 80 bits of a SHA-256 for people to type: signs that nobody mistakes, and Luhn's sum of them.
short_digest() {
    awk '{
        for (i = 20; i > 0; i--) {
            digit = index("0123456789abcdef", substr($1, i, 1)) - 1
            value = digit * (2 - i % 2)
            sum += int(value / 16) + value % 16
            text = substr("2345679ACFHJKPRX", digit + 1, 1) (i % 5 ? "" : "-") text
        }
        print text substr("2345679ACFHJKPRX", (16 - sum % 16) % 16 + 1, 1)
    }'
}

# receipt_lines STATUS: prints all lines but the last.
receipt_lines() {
    printf '%s\n' 'pvegen-receipt 1' "cluster $cluster" "node $node" "call $call" \
        "part ${only:+only $only}${from:+from $from}" "status $1" "script $digest" \
        'pvegen 0.3.0' "target $target" "steps $step_names" "pve ${pve_version:-}" \
        "kernel $(uname -r)" "began $receipt_began" "ended $(date -u '+%s %Y-%m-%dT%H:%M:%SZ')"
    printf '%s' "$tap" | awk '
        /^    (not )?ok / { sub(/ [0-9]+ - /, " - "); sub(/^ +/, "point ") }
        /^(not )?ok / {
            result = $1 == "ok" ? "ok" : / # TODO / ? "waits" : "failed"
            sub(/:.*/, "")
            $0 = "step " $NF " " result
        }
        !sub(/^Bail out! /, "bail ") && !/^(point|step) / { next }
        (bytes += length($0) + 1) > 60000 { print "cut"; exit }
        { print }'
    if [ "$1" -ge 128 ]; then return 0; fi # after a signal no other node is asked
    if [ -r /etc/pve/.members ]; then printf 'members %s\n' "$(members | cut -c 1-20000)"; fi
    for other in "$node=" $other_nodes; do
        seen_from_here "${other%%=*}" "${other#*=}" &
    done
    wait
}

# seen_from_here NODE [ADDRESS]: prints its address and names here, whether it answers, and how far its clock is ahead.
seen_from_here() {
    # "hosts" asks DNS for IPv6 although /etc/hosts has the name, and a name server that is silent is waited for.
    timeout 5 getent ahosts "$1" | awk -v name="$1" 'NR == 1 { print "name", $1, $3 ($3 == name ? "" : " " name) }'
    if [ -z "$2" ]; then return 0; fi
    reach=answers
    # Timestamps (RFC 791) are filtered by some, and IPv6 has none.
    if ! stamps=$(ping -c 1 -W 1 -T tsonly "$2" 2>/dev/null) && ! ping -c 1 -W 2 "$2" >/dev/null 2>&1; then
        reach=silent
    fi
    printf 'reach %s %s %s\n' "$1" "$2" "$reach"
    # A day has 86,400,000; midnight may be between the two.
    printf '%s\n' "$stamps" | awk -v name="$1" '/^TS:.* absolute$/ && getline && /^[ \t]*-?[0-9]+$/ {
        print "clock", name, ($1 + 129600000) % 86400000 - 43200000 }'
}

# --- Builds: which scripts have run here, so that an older one does not undo what a newer one has decided

# need_newest: requires that, after a newer script, this one changes only what that would change, too: what has drifted.
need_newest() {
    if [ "$call" = apply ] && [ -e "$state_dir/watch" ] && [ ! -f "$script_file" ]; then
        failed 'this script is a file, of which the watch needs a copy' help 'Run the script by its path, not from a pipe.'
    fi
    if [ "$bad" -gt 0 ] || [ "$call" = verify ] || [ -n "$take_back" ]; then return 0; fi
    if [ "$(tail -n 1 "$state_dir/builds" 2>/dev/null)" = "$digest" ]; then return 0; fi
    if ! grep -q -s -x -e "$digest" "$state_dir/builds"; then return 0; fi
    brings_back=$({
        # What came through a pipe has left no copy.
        /bin/sh "$state_dir/newest.sh" check --tap ${only:+--only "$only"} ${from:+--from "$from"} 8>&- 9>&-
        echo 'THIS SCRIPT'
        own_changes
    } 2>/dev/null | awk '
        /^THIS SCRIPT/ { is_own = 1 }
        /^# Subtest: / { step = $3 }
        # The lines of a change are its point and the details below that.
        !/^      / { change = "" }
        /^    not ok .* # TODO / && !/ # TODO by hand/ {
            sub(/^    not ok [0-9]+ - /, "")
            change = step ": " substr($0, 1, index($0, " # TODO ") - 1)
        }
        change == "" { next }
        !is_own { newer[change, $0]; next }
        !((change, $0) in newer) && !seen[change]++ { found = found ", " change }
        END { print substr(found, 3) }')
    if [ -z "$brings_back" ]; then return 0; fi
    failed "This script is older than the last one applied and would revert: $brings_back" help "If that is what you want, for example after git revert, run: sh $again apply$same_part --take-back; otherwise use the script that was applied last: $state_dir/newest.sh"
}

# own_changes: prints what this script would change, in a subshell: the variables of the run stay as they are.
own_changes() {
    call=check phase=want tap='' text='' quiet='' subtest=''
    each_step
    subtest_end
}

# --- Files: what is wanted is compared, shown, and put in place

# want_content PATH CONTENT MODE [edited]: the file has this content, but for an x at its end: without that, what made
# the content has failed. In an "edited" file others have lines, too.
want_content() {
    if [ -z "$2" ]; then stop "cannot produce the new content of $1; the file is left as it is" 'Does a block of ours in it ("# BEGIN pvegen") lack its END line? Otherwise: can the system start another process? See: dmesg | tail; ulimit -a'; fi
    set -- "$1" "${2%x}" "${3:-}" "${4:-}"
    # What check has found alike with the requirements still is: it changes nothing.
    case $call-$phase-${alike:-} in check-want-*"$1>$2<$1"*) same "$1" && return 0 ;; esac
    if has_content "$1" "$2" "$3"; then
        if [ "$phase" = need ]; then alike="${alike:-}$1>$2<$1"; else same "$1"; fi
        # What somebody wrote by hand is described by now.
        if [ "$phase-$call-$4$stage" = want-apply- ] && ! is_ours "$1"; then take_over "$1" "$2"; fi
        return 0
    fi
    if [ "$phase" = need ] && [ -z "$4$overwrite" ] && ! is_ours "$1"; then
        need_failed "$1 was changed by hand since this script wrote it" "Add the changes to the description, or discard them: sh $again apply --overwrite" \
            "$(difference "$state_dir/written$1" "$1")"
    fi
    if [ -e "$1" ]; then content_how='change'; else content_how='create'; fi
    path_differs "$1" "$content_how" "$(printf '%s' "$2" | difference "$1" -)" write_file "$@"
}

# has_content PATH CONTENT MODE: the file has both. The last line may lack its end.
has_content() {
    if [ ! -f "$1" ] || [ -L "$1" ]; then return 1; fi
    if [ -n "$3" ] && [ -z "$(find "$1" -prune -perm "$3")" ]; then return 1; fi
    [ "$(cat "$1")$line_break" = "$2" ] || printf '%s' "$2" | cmp -s - "$1"
} 2>/dev/null

# path_differs WHAT HOW DIFFERENCE HAND PATH [CONTENT [MODE [edited]]]: see differs; the network's files are staged.
path_differs() {
    if [ -z "$stage" ]; then touched="$touched $on_change"; fi
    case $phase$stage in
        need) need_safe "$5" ;;
        want) differs "$@" ;;
        *) stage_file "$5" "${6:-}" "${8:-}" ;;
    esac
}

# want_link PATH TARGET: the path is a symbolic link to what is at the target.
want_link() {
    if [ ! -L "$1" ] || { [ "$phase" = want ] && ! cmp -s "$1" "$2" 2>/dev/null; }; then
        path_differs "$1 -> $2" 'link' '' write_file "$1" "$2" link
    elif [ "$phase" = want ]; then
        same "$1 -> $2"
    fi
}

# is_there PATH: something is there, if only a link that leads nowhere.
is_there() {
    [ -e "$1" ] || [ -L "$1" ]
}

# existing PATH: prints the path, or that of an empty file where there is no file.
existing() {
    if [ -f "$1" ]; then printf '%s\n' "$1"; else printf '/dev/null\n'; fi
}

# beside PATH: prints the name under which we make a new file, to put it in the place of the old one.
beside() {
    printf '%s\n' "${1%/*}/.${1##*/}.pvegen"
}

# difference PATH OTHER: prints a unified diff without its two lines of file names.
difference() {
    diff -u "$(existing "$1")" "$2" | tail -n +3
}

# sum_of PATH: prints the SHA-256 of the file, or of where the link leads; nothing where neither is there.
sum_of() {
    if [ -L "$1" ]; then
        printf '%s' "$(readlink "$1")" | sha256sum
    elif [ -f "$1" ]; then
        sha256sum <"$1"
    fi | cut -c -64
}

# is_first PATH: it is as it was before our first change.
is_first() {
    [ "$(sum_of "$1")" = "$(sum_of "$state_dir/first$1")" ]
}

# at_end PATH: prints the regular expression for the lines of the store's lists that end in the path.
at_end() {
    printf '%s\n' " $1" | sed 's/[.*\[]/\\&/g; s/$/$/'
}

# is_listed_for PATH FILE: the file has the original of that path, or a content whose digest the store lists for it.
is_listed_for() {
    cmp -s "$2" "$state_dir/first$1" || grep -q -e " $(sum_of "$2")$(at_end "$1")" "$state_dir/paths"
}

# is_ours PATH: what is there is the original or something that we wrote, and nobody has touched it since.
is_ours() {
    # Scripts up to 0.2.0 had an index.
    our_lines=$(grep -s -h -e "$(at_end "$1")" "$state_dir/paths" "$state_dir/index")
    if [ -z "$our_lines" ] || ! is_there "$1"; then return 0; fi
    if [ -n "$(find "$1" -prune -type f -newer "$state_dir/written$1" 2>/dev/null)" ]; then
        # Touched since then, an earlier text of ours is somebody's choice by now.
        cmp -s "$1" "$state_dir/written$1" || return 1
    fi
    case $our_lines in *"$(sum_of "$1")"*) ;; *) is_first "$1" ;; esac
}

# need_safe PATH: the file can be replaced without a loss.
need_safe() {
    kind=$(stat -c %F "$1" 2>/dev/null)
    if ! need_replaceable "$1"; then
        return 0
    elif [ -n "${kind%%regular*}" ]; then
        need_failed "$1 is a $kind" 'The script replaces files and does not follow links. Put a regular file there, or move the link away.'
    elif [ -z "$overwrite" ] && [ -n "$(find "$(existing "$1")" -prune -type f -links +1)" ]; then
        need_failed "$1 has another name (a hard link)" "The script replaces the file; its other names would keep the old content. Find them: find / -xdev -samefile $1. If that is fine, as with a backup: sh $again apply --overwrite"
    fi
}

# need_replaceable PATH: nothing keeps a file from being replaced there; false where something does.
need_replaceable() {
    place=${1%/*}
    until [ -d "$place/" ]; do place=${place%/*}; done
    # Whoever can write to a directory above can put another one below it.
    above=/
    directory=$(cd -P "$place/" && pwd -P)
    while [ -n "${directory%/}" ]; do
        above="$above $directory"
        directory=${directory%/*}
    done
    # shellcheck disable=SC2086 # they are words
    open_place=$(others_write $above | head -n 1)
    protected=$(lsattr -d "$place" "$1" 2>/dev/null | awk '$1 ~ /[ai]/ { print $2; exit }')
    if grep -q -F -e " $1 " /proc/self/mounts; then
        need_failed "$1 is mounted by itself, as files are in containers, and cannot be replaced" "See what mounts it: findmnt $1. Have that leave the file alone, or unmount it: umount $1"
    elif [ -n "$open_place" ]; then
        need_failed "$1 is below $open_place, where other users than root can write" "Another user could replace files while the script runs. See: ls -ld $open_place. If nobody else has to write there: chown root $open_place && chmod go-w $open_place"
    elif [ -n "$protected" ]; then
        need_failed "$protected has the attribute i or a, which prevents changes" "Somebody protected it. If that is no longer needed: chattr -i -a $protected"
    elif [ -z "${full:-}" ] && [ -n "$(find "$place/" -prune ! -writable)" ]; then # else need_space has said so
        need_failed "$1 is below $place, which is mounted read-only" "See why: findmnt -T $place; dmesg | tail. To write there: mount -o remount,rw MOUNTPOINT"
    else
        return 0
    fi
    return 1
}

# is_accepted NEW PATH: whether sshd can read what is to be its configuration: without it nobody could log in.
is_accepted() {
    [ "$2" != "$sshd_config" ] || sshd_accepts "$1"
}

# others_write DIRECTORY...: prints those of them that are none, or not root's alone to write to.
others_write() {
    find "$@" -prune ! '(' -type d -user 0 ! -perm -020 ! -perm -002 ')'
}

# --- Files that are not ours alone: our lines in them, and all others as they are

# want_block PATH TAG first|last|end [COMMAND...] <<END: the file has these lines between two markers of ours. A member
# that was set up by hand needs none where the command succeeds: it says the same in other words.
want_block() {
    block_path=$1 block_tag=$2 block_place=$3
    shift 3
    if [ "$#" -gt 0 ] && is_member && ! grep -q -s -e '^# BEGIN pvegen ' "$block_path" && "$@"; then
        if [ "$phase" = want ]; then same "$block_path"; fi
        return 0
    fi
    block_content=$(with_block "$block_tag" "$block_place" "$block_path" && printf x) || block_content=''
    want_content "$block_path" "$block_content" '' edited
}

# want_no_block PATH TAG: removes our lines with this tag, which an earlier description may have put there.
want_no_block() {
    if grep -q -s -F -x -e "# BEGIN pvegen $cluster: $2" "$1"; then want_block "$1" "$2" last </dev/null; fi
}

# with_block TAG first|last|end PATH <<END: prints the file with the lines. A block stays where it is, but for one that
# has to come first, before all but comments and others of ours, or at the end. Half a block is an error.
with_block() {
    awk -v tag="pvegen $cluster: $1" -v where="$2" '
        part == "want" { want = want $0 "\n"; next }
        $0 == "# BEGIN " tag {
            inside = 1
            stays = where == "last" || where == "first" && !theirs
            if (stays) { before = rest; rest = "" }
        }
        inside { inside = $0 != "# END " tag; next }
        /^# (BEGIN|END) pvegen / { is_ours = $2 == "BEGIN" }
        !is_ours && NF && !/^[ \t]*#/ { theirs = 1 }
        { rest = rest $0 "\n" }
        END {
            if (inside) exit 3
            if (want != "") want = "# BEGIN " tag "\n" want "# END " tag "\n"
            printf "%s", where != "first" && !stays ? rest want : before want rest
        }
    ' part=want - part=have "$(existing "$3")"
}

# without_blocks PATH [SED]: prints the file without our blocks, and with a last line end; false at half a block.
without_blocks() {
    block_begins="^# BEGIN pvegen $cluster: " block_ends="^# END pvegen $cluster: "
    if [ "$(grep -c -e "$block_begins" "$1")" != "$(grep -c -e "$block_ends" "$1")" ]; then return 1; fi
    sed -e "/$block_begins/,/$block_ends/d" -e "${2:-}" -e "\$a\\" "$1"
}

# --- What a rollback has to undo, and what it leaves

# On a member of a cluster only this is undone: files of the first list's steps, units of the second's.
member_undoes_files='mirror packages rrdcached time watch web'
member_undoes_units='time watch'

# has_list paths|index: tells whether the store has that list, which begins with a heading.
has_list() {
    grep -q -s '^#' "$state_dir/$1"
}

# paths_of_index: prints the list of scripts up to 0.2.0, if there is one, as "paths" has it. Its lines are:
# STEP:BLOCK,... SERVICE KIND MODE OWNER SHA-256-OF-FIRST SHA-256-OF-OURS PART-OF-OTHERS PATH; "-" is none.
paths_of_index() {
    awk '
        BEGIN { print "# STEP SERVICE SHA-256 PATH" }
        !/^#/ && / \// {
            path = substr($0, index($0, " /"))
            sum = $8 == "-" ? $7 : "-"
            gsub(/:[^,]*/, "", $1)
            for (i = split($1, step, ","); i; i--) print step[i], $2, sum path
        }' "$(existing "$state_dir/index")"
}

# steps_backwards: prints all steps, the last one first; at the end those that only the store has still. The network
# comes before the names, which are to be right for the one that the node has then.
steps_backwards() {
    {
        awk '!/^#/ { print (FILENAME ~ /units$/ ? $4 : $1) }' "$state_dir/paths" "$state_dir/units"
        printf '%s\n' "$step_names" | tr ' ' '\n'
    } | tac | awk '
        seen[$0]++ { next }
        $0 != "names" { print }
        $0 == "bridge" { print "names" }
        END { if (("names" in seen) && !("bridge" in seen)) print "names" }'
}

# undoing_units STEP: prints, as UNIT:VERB, what undoes what it did to units, or has them read the restored files.
undoing_units() {
    {
        cat "$state_dir/units"
        # That list lacks a service that a killed run has not told, and one whose file an earlier rollback had to leave.
        awk '!/^#/ && $2 != "-" && $2 != "network" { print $2, "- active", $1, "tell" }' "$state_dir/paths"
    } | awk -v step="$1" '
        # What counts is how it was before our first change of it.
        !($1 in file) { file[$1] = $2; active[$1] = $3 }
        $4 != step { next }
        $5 == "tell" && active[$1] == "active" { undo("reload-or-try-restart") }
        $5 ~ /^(start|tell)$/ && active[$1] !~ /^(active|reloading)$/ { undo("stop") }
        $5 == "stop" && active[$1] ~ /^(active|reloading|activating)$/ { undo("start") }
        $5 == "enable" && file[$1] !~ /^enabled/ { undo("disable") }
        $5 == "disable" && file[$1] == "enabled" { undo("enable") }
        $5 == "mask" && file[$1] !~ /^masked/ { undo("unmask") }
        function undo(verb) { if (!seen[$1, verb]++) print $1 ":" verb }' | tac
}

# list_for_rollback STEP paths|units|kept: prints the paths that it restores, what is in a folder before the folder; or
# what it does to units; or what it keeps of both, for the cluster needs it. Units may still read restored files.
list_for_rollback() {
    path_is=paths unit_is=units reload_is=units
    # corosync's key without a cluster was left by a create or join that was broken off.
    if is_member || [ -e /etc/corosync/authkey ]; then
        if ! is_word "$1" "$member_undoes_units"; then unit_is=kept; fi
        if ! is_word "$1" "$member_undoes_files"; then path_is=kept reload_is=nothing; fi
    fi
    if [ "$2" = "$path_is" ]; then sed -n "s/^$1 [^ ]* [^ ]* //p" "$state_dir/paths" | sort -r -u; fi
    undoing_units "$1" | awk -v asked="$2" -v unit="$unit_is" -v reload="$reload_is" 'asked == (/:reload/ ? reload : unit)'
}

# for_each_line FUNCTION TEXT: calls it with each line, which may have blanks.
for_each_line() {
    IFS=$line_break
    for each_line in $2; do
        unset IFS
        "$1" "$each_line"
    done
    unset IFS
}

# find_blocked_paths STEPS: names those of their paths whose originals cannot come back, and lists them in $blocked.
find_blocked_paths() {
    phase=need blocked=$line_break steps_kept=0
    for step in $1; do for_each_line need_restorable "$(list_for_rollback "$step" paths)"; done
    subtest_end
}

# need_restorable PATH: nothing keeps its original from coming back.
need_restorable() {
    if is_blocked "$1" || is_first "$1"; then return 0; fi
    if is_accepted "$state_dir/first$1" "$1"; then
        if need_replaceable "$1"; then return 0; fi
    else
        need_failed "the program that reads $1 rejects the new content; the file is left as it was" 'Fix the file first: the error is shown above.'
    fi
    blocked=$blocked$1$line_break
}

# is_blocked PATH: tells whether a rollback has said that it stays as it is.
is_blocked() {
    case $blocked in *"$line_break$1$line_break"*) ;; *) return 1 ;; esac
}

# leave_etc_hosts: has /etc/hosts stay as it is, for the network does.
leave_etc_hosts() {
    blocked=$blocked/etc/hosts$line_break
    point ok /etc/hosts 'SKIP kept: it belongs to the network, which stays'
}

# resolver_after_rollback: prints the file that /etc/resolv.conf is to be: the original, unless somebody has changed it
# since; then itself, for the switch would write over it. Nothing where a program has written it anew.
resolver_after_rollback() {
    if [ ! -e "$state_dir/resolv.first" ] || [ ! -f /etc/resolv.conf ]; then return 0; fi
    if cmp -s "$state_dir/resolv.last" /etc/resolv.conf; then
        printf '%s\n' "$state_dir/resolv.first"
    elif ! grep -q -i -e '^[#;].*generated by' /etc/resolv.conf; then
        echo /etc/resolv.conf
    fi
}

# is_of_other_steps PATH STEP: tells whether others than this one have written it, too.
is_of_other_steps() {
    sed "/^$2 /d" "$state_dir/paths" | grep -q -e "$(at_end "$1")"
}

# guests_need STEP: tells whether guests of this node need its services, and says so.
guests_need() {
    guests=$(find /etc/pve/local/[ql]* /run/qemu-server -name '*.conf' -o -name '*.pid' 2>/dev/null)
    if [ -z "$guests" ] || ! is_word "$1" 'services create join manager'; then return 1; fi
    failed "the services keep running: guests are on this node: $guests" help 'Move or remove the guests of this node, then run rollback again.'
}

# tell_kept LINES: names the paths and units of a step that stay for the cluster, if there are any.
tell_kept() {
    if [ -z "$1" ]; then return 0; fi
    steps_kept=$((steps_kept + 1))
    point ok "$(printf '%s\n' "$1" | awk '{ sub(/:[a-z-]*$/, "") } !names[$0]++')" 'SKIP the cluster needs it'
}

# tell_left PATH: says that others have changed it since, and how it differs from the original.
tell_left() {
    failed "$1 was changed by somebody else since; it is left as it is" diff "$(difference "$state_dir/first$1" "$(existing "$1")")" \
        help "The original file: $state_dir/first$1. If that is not there, there was none at first."
}

# finish_rollback: ends a rollback, and says what stays.
finish_rollback() {
    out "1..$top"
    if [ "$steps_kept" -gt 0 ]; then
        look_member
        remark "Kept for the cluster: $steps_kept. rollback never removes a node from cluster $cluster. To do that yourself: on another member, pvecm delnode $node; clean this node as the manual of Proxmox VE says; then run rollback here again."
        if [ "$member_nodes" = "$node" ]; then
            remark 'This node is alone in it: these commands dissolve it, and guests and /etc/pve stay.'
            out "$(printf '# %s\n' 'systemctl stop pve-cluster corosync' 'pmxcfs -l' 'rm /etc/pve/corosync.conf' \
                'rm /etc/corosync/corosync.conf /etc/corosync/authkey' 'killall pmxcfs' \
                'systemctl start pve-cluster')" lines
        fi
    fi
    if [ "$bad" -gt 0 ]; then end 1 "Not restored: $bad; see above. The original files are in $state_dir/first."; fi
    if [ "$top$only" = 0 ]; then end 0 'Nothing to restore: no script of this cluster has changed this node.'; fi
    end 0 "Done. Restored: $changes."
}

# --- What others have changed in a file since we wrote it

# last_written PATH [edited]: prints the name of our copy of it. Scripts up to 0.2.0 kept none of a file with marks:
# then the original serves. False where that has lines which the file has lost, for such a script may have removed them.
last_written() {
    if [ -e "$state_dir/written$1" ]; then
        printf '%s\n' "$state_dir/written$1"
    else
        existing "$state_dir/first$1"
        [ -n "$2" ] || ! grep -q -s -v -x -F -f "$1" "$state_dir/first$1"
    fi
}

# their_text PATH LAST: prints the file without our blocks. In sshd's, pvecm has put "yes" into the first line about
# root or added one, unless one said so already (PVE/Cluster/Setup.pm: setup_sshd_config): that is as in LAST again.
their_text() {
    undo_pvecm=''
    if [ "$1" = "$sshd_config" ] && ! grep -q -x 'PermitRootLogin yes' "$2"; then
        root_line=$(grep -m 1 -e '^#*PermitRootLogin' "$2")
        undo_pvecm="/^PermitRootLogin yes\$/${root_line:+c }${root_line:-d}"
    fi
    without_blocks "$1" "$undo_pvecm"
}

# merged_text THEIRS LAST FIRST: prints the first text with all that is new in theirs since our last one. Where both
# have added lines all stay; where both have changed one it fails.
merged_text() {
    # Status 1 of diff3 is a conflict, which it marks.
    { awk 1 "$3" | diff3 -m -L theirs -L last -L first "$1" "$2" - || [ "$?" = 1 ] || echo '>>>>>>> failed'; } | awk '
        # Somebody has put back what was there first.
        /^<<<<<<< last$/ { part = "ours"; next }
        /^<<<<<<< theirs$/ { part = "theirs"; next }
        part != "" && /^[|][|][|][|][|][|][|] last$/ { part = "last"; next }
        part != "" && /^=======$/ { part = "first"; next }
        part != "" && /^>>>>>>> first$/ { part = ""; next }
        part == "last" || />>>>>>> failed$/ { exit 1 }
        part != "ours" { print }'
}

# --- Requirements

# need_failed WHAT [WHAT-TO-DO [DIFF]]: says that it is not, and what to do.
need_failed() {
    if [ -z "$subtest" ]; then subtest requirements; fi
    failed "$step: $1" help "${2:-}" diff "${3:-}"
}

# need WHAT WHAT-TO-DO COMMAND...: the command succeeds.
need() {
    if [ "$phase" != need ]; then return 0; fi
    need_what=$1 need_do=$2
    shift 2
    if "$@"; then
        point ok "$step: $need_what"
    else
        note 'not true:'
        need_failed "$need_what" "$need_do"
    fi
}

# leave_to_people WHAT HOW HELP COMMAND...: the command succeeds; else it is left to do, and only verify fails.
leave_to_people() {
    people_what=$1 people_how=$2 people_do=$3
    shift 3
    if "$@"; then
        same "$people_what"
        return 0
    fi
    case $call in
        check) point 'not ok' "$people_what" "TODO by hand: $people_how" ;;
        apply) point 'not ok' "$people_what" "TODO $people_how" ;;
        *) note 'not true:' && point 'not ok' "$people_what" ;;
    esac
    detail found "$actual" help "$people_do"
}

# need_pve_answers: ends the run before it looks into /etc/pve while that does not answer, as when pmxcfs hangs.
need_pve_answers() {
    if pve_answers 2; then return 0; fi
    announce '10 s at most: /etc/pve answers'
    pve_answers 10 || stop '/etc/pve does not answer: pmxcfs hangs' 'Guests go on meanwhile. Restart it: systemctl restart pve-cluster. If that hangs, too, see what it waits for: journalctl -b -u pve-cluster -u corosync'
}

# pve_answers SECONDS: whether it can be read within that time. Who has asked a dead file system may not even be killed:
# so a process of its own asks, without our lock and log, and timeout ends another one that waits for it.
pve_answers() {
    timeout "$1" sh -c 'exec 8>&- 9>&-; [ -e /etc/pve/.version ] >/dev/null 2>&1 & wait'
}

# need_clock SECONDS: the clock is past that, when this PVE appeared, and not more than a day behind the last run.
need_clock() {
    if [ "$phase" != need ]; then return 0; fi
    earliest=$1
    last_run=$(stat -c %Y "/var/log/pvegen/$cluster.log" 2>/dev/null)
    if [ "$((${last_run:-0} - 86400))" -gt "$earliest" ]; then earliest=$((last_run - 86400)); fi
    need 'the clock shows a plausible date' "It is before the release of this Proxmox VE, or before the last run of this script. Set the clock, then the hardware clock: date -s \"YYYY-MM-DD hh:mm\" && hwclock --systohc. If it is right now and was wrong then: touch /var/log/pvegen/$cluster.log" \
        test "$(date +%s)" -ge "$earliest" 2>/dev/null
}

# need_space DIRECTORY...: room for all that a run writes. With what a join copies, and services, that is some 20 MB.
need_space() {
    # A kernel that met a broken disk lets nobody write there.
    full=$(find "$@" /run -prune ! -writable -printf '%p ' 2>&1)
    # "DEVICE SIZE USED FREE 7% /": the device may have blanks in its name.
    full=$full$(df -P -k "$@" /run | awk '
        NF > 5 && $(NF - 2) ~ /^[0-9]+$/ && $(NF - 2) < ($NF == "/run" ? 1 : 32) * 1024 { print $NF; exit }
    ')
    need 'at least 32 MB of disk space are free, and not mounted read-only' "Full or read-only: ${full% }. What uses the space: du -xm ${full% } | sort -n | tail. If it is mounted read-only, did the kernel report a disk error? See: dmesg | tail; findmnt. Fix that first. Then, or if it was so on purpose: mount -o remount,rw MOUNTPOINT" \
        test -z "$full"
}

# need_no_rival UNIT...: no second program manages the network. None runs now, or will from the next boot on.
need_no_rival() {
    rivals=''
    for rival in "$@"; do
        look_at_unit "$rival"
        case $unit_active-$unit_file in active-* | *-enabled) rivals="$rivals $rival" ;; esac
    done
    need "nothing else manages the network; found:${rivals:- -}" "Two network managers undo each other's work. First have /etc/network/interfaces (with etcnet /etc/net/ifaces) give this node the address and gateway that it has now; then, on the console: systemctl mask$rivals; reboot" \
        test -z "$rivals"
}

# need_interface NAME UPPERS: a wired interface that nothing but our own bridges and bonds uses.
need_interface() {
    { [ "$phase" = need ] && nics=$(cd /sys/class/net && echo *); } || return 0
    need "there is an interface $1" "Correct it in the description and build again. This node has: $nics. Their other names are listed by: ip link" test -d "/sys/class/net/$1"
    [ ! -d "/sys/class/net/$1/wireless" ] || need "interface $1 is not wireless" 'A wireless interface cannot be a port of a bridge: set a wired one.' false
    need_free "$1" "$2"
}

# need_free NAME UPPERS: if it is in a bridge or bond, that is one of these.
need_free() {
    if [ "$phase" = want ] || [ ! -e "/sys/class/net/$1/master" ]; then return 0; fi
    nic_master=$(basename "$(readlink "/sys/class/net/$1/master")")
    need "interface $1 belongs to no other bridge or bond" "It is in $nic_master. Remove it there, also in the files of the network, or correct the description." is_word "$nic_master" "$2"
}

# need_release FILE PATTERN [SERIES]: the system's release is that, and Proxmox VE is of that series.
need_release() {
    read -r release 2>/dev/null <"$1" || release=${release:-}
    pve_version=$(pveversion 2>/dev/null | cut -s -d / -f 2)
    # shellcheck disable=SC2254 # it is a pattern
    case $release in $2) release_fits=${3:-${pve_version%%.*}} ;; *) release_fits='' ;; esac
    need "$1 says $2, and Proxmox VE is of series ${3:--}; found: $release, ${pve_version:--}" "The script was built for $target. If the system is being upgraded here, or Proxmox VE is yet to be installed, finish that first. Otherwise build the script for the system that this node runs: pvegen targets lists them." \
        is_word "${pve_version%%.*}" "$release_fits"
}

# need_packages NAME...: they are installed.
need_packages() {
    packages=$line_break$(installed "$@")
    missing=''
    for package in "$@"; do
        case $packages in *"${line_break}installed $package "*) ;; *) missing="$missing$package " ;; esac
    done
    need "packages are installed: $*" "Install them first: apt-get update && apt-get install ${missing% }. If none of the node's sources has them, state another one in [packages] of the description." \
        test -z "$missing"
}

# installed PACKAGE...: prints "installed NAME VERSION" of those that are.
installed() {
    dpkg-query -W -f "\${db:Status-Status} \${Package} \${Version}\n" "$@" ||
        rpm -q --qf 'installed %{NAME} %{VERSION}\n' "$@"
} 2>/dev/null

# package_older NAME VERSION: an installed package is older than the version.
package_older() {
    package_version=$(installed "$1")
    case $package_version in installed*) package_version=${package_version##* } ;; *) return 1 ;; esac
    ! printf '%s\n' "$2" "${package_version#*:}" | tr - . | sort -c -V 2>/dev/null
}

# --- Services, as systemd sees them

# look_at_unit UNIT: sets $unit to it, and $unit_id, $unit_load, $unit_active, $unit_state and $unit_file to how it is.
# $unit_state is "busy" while systemd starts or stops it, "unmet" where its own conditions do not hold.
look_at_unit() {
    unit=$1
    # A check changes nothing, so that one look at all units is enough for it.
    if [ "$call" != check ]; then
        seen_units=$(units_now "$1")
    elif ! is_word "$1" "${seen_units:-}"; then
        # shellcheck disable=SC2086 # they are words
        seen_units=$(units_now "$1" $unit_names)
    fi
    # shellcheck disable=SC2086 # word by word: dash takes long to cut a piece out of a long text
    set -- $seen_units
    while [ "$#" -gt 6 ] && [ "$1" != "$unit" ]; do shift 6; done
    unit_id=${2:-} unit_load=${3:-} unit_active=${4:-} unit_state=${5:-} unit_file=${6:-}
}

# units_now UNIT...: prints "UNIT ID LOAD ACTIVE STATE FILE" of each, on one line.
units_now() {
    unit_facts=Id,LoadState,ActiveState,UnitFileState,ConditionResult,ConditionTimestampMonotonic,Job
    systemctl show -p "$unit_facts" -- "$@" 2>/dev/null | awk -v asked="$*" '
        BEGIN { RS = ""; FS = "[=\n]"; ORS = " "; split(asked, unit, " ") }
        {
            split("", is)
            for (i = 1; i < NF; i += 2) is[$i] = $(i + 1)
            # One that is made of a SysV script says it only when asked.
            if (is["LoadState"] == "loaded" && is["UnitFileState"] ~ /^(generated|bad)?$/) {
                is_off = system("systemctl is-enabled " is["Id"] " >/dev/null 2>&1")
                is["UnitFileState"] = is_off ? "disabled" : "enabled"
            }
            state = is["ConditionResult"] == "no" && is["ConditionTimestampMonotonic"] > 0 ? "unmet" : "-"
            if (is["Job"] > 0 || is["ActiveState"] ~ /activating$/) state = "busy"
            sub(/reloading/, "active", is["ActiveState"])
            sub(/^$/, "-", is["UnitFileState"])
            print unit[NR], is["Id"], is["LoadState"], is["ActiveState"], state, is["UnitFileState"]
        }'
}

# want_units required|present run|boot UNIT...: start at boot ("run": and run now); "present": if they are there. One
# that somebody has masked counts as not there, and so does one that is disabled where packages enable their units.
want_units() {
    units_rule=$1 units_what=$2
    shift 2
    if [ "$phase-$units_rule" = need-present ]; then return 0; fi
    for unit in "$@"; do
        # Right after a boot systemd may have yet to start it; apply starts it itself.
        if ! find_verbs && [ "$phase-$call" = want-verify ]; then wait_for "$unit" "$limit_unit" find_verbs; fi
        if [ "$units_rule-$unit_file" = present-disabled ] && [ -e /etc/debian_version ]; then unit_load=disabled; fi
        case $phase-$unit_load in
            want-loaded) want_unit ;;
            want-disabled) point ok "$unit" 'SKIP disabled: left as it is' ;;
            want-masked) point ok "$unit" 'SKIP masked: left as it is' ;;
            want-*) point ok "$unit" 'SKIP not on this system' ;;
            *-loaded) ;;
            *-masked) need_failed "$unit is masked" "Somebody disabled it for good. If that is no longer needed: systemctl unmask $unit" ;;
            *) need_failed "there is no unit $unit" "The package that contains $unit is not installed, or is another release." ;;
        esac
    done
}

# want_unit: the unit that find_verbs has looked at is as want_units wants it.
want_unit() {
    if [ -n "$unit_verbs" ]; then
        # shellcheck disable=SC2086 # they are words
        differs "$unit" "$(printf '%s' "$unit_verbs" | sed 's/ / and /')" '' set_unit "$unit" $unit_verbs
        if [ "$call" != apply ]; then return 0; fi
        find_verbs
    fi
    case $unit_verbs-$unit_active-$unit_state in
        -active-*) same "$unit is enabled and running" ;;
        -*-unmet) point ok "$unit" 'SKIP its start condition is not met here' ;;
        -*) same "$unit is enabled" ;;
        *)
            unit_wrong="$unit is not running"
            unit_do="See why: systemctl status $unit_id; journalctl -b -u $unit_id"
            if [ "$units_rule-$call" = required-apply ]; then stop "$unit_wrong" "$unit_do"; fi
            failed "$unit_wrong" help "$unit_do"
            ;;
    esac
}

# wait_for_start UNIT: waits until systemd is done with it. Unless it runs then, "differs" is not to say "start: done".
wait_for_start() {
    wait_for "$1" "$limit_unit" find_verbs
    if [ -n "$unit_verbs" ]; then differs_how=''; fi
}

# find_verbs: sets $unit_verbs to what systemctl has to do with $unit; false while systemd itself is at it.
find_verbs() {
    look_at_unit "$unit"
    unit_verbs=''
    case $unit_file in disabled | linked* | *-runtime) unit_verbs=enable ;; esac
    case $units_what-$unit_active-$units_rule-$unit_state in
        boot-* | run-active-* | run-*-present-unmet) ;;
        *) unit_verbs="${unit_verbs:+$unit_verbs }start" ;;
    esac
    [ -z "$unit_verbs" ] || [ "$unit_state" != busy ]
}

# on_change UNIT: this service reads the files that follow, and is told of changes.
on_change() {
    on_change=$1
}

# settle UNIT COMMAND...: if files of the unit have changed, this command tells it. A killed run may have changed them.
settle() {
    if [ "$phase" != want ]; then return 0; fi
    if ! is_word "$1" "$touched" && [ ! -e "$state_dir/pending/$1" ]; then return 0; fi
    settled=$1
    shift
    differs "$settled" "run $*" '' tell_unit "$settled" "$@"
}

# want_time_service MASKED UNIT... <<END: one of these units keeps the time. All others are stopped. Lines "UNIT FILE
# TEXT" are what is to stand in the file of each. An old pve-cluster would start the MASKED ones again.
want_time_service() {
    time_masked=$1
    shift
    time_lines='' time_ids='' time_running='' time_enabled='' time_off=''
    while IFS= read -r time_line; do time_lines=$time_lines$time_line$line_break; done
    for time_unit in "$@"; do
        look_at_unit "$time_unit"
        if is_word "$unit_id" "$time_ids"; then continue; fi # another name of the same
        time_ids="$time_ids $unit_id"
        case $unit_load-$unit_active-$unit_file in
            loaded-active-*) time_running="$time_running $unit" ;;
            loaded-*-enabled) time_enabled="$time_enabled $unit" ;;
            loaded-*) time_off="$time_off $unit" ;;
        esac
    done
    time_service=''
    for time_unit in $time_running $time_enabled $time_off; do time_service=${time_service:-$time_unit}; done
    need 'there is a time service' "If somebody has masked it, and that is no longer needed: systemctl unmask NAME. If there is none, install one of: $*" test -n "$time_service"
    if [ -z "$time_service" ]; then return 0; fi
    on_change "$time_service"
    if [ -n "$time_lines" ]; then want_time_servers "$time_service" "$time_lines"; fi
    want_units required run "$time_service"
    settle "$time_service" systemctl restart "$time_service"
    if [ "$phase" = need ]; then return 0; fi
    for time_unit in $time_running $time_enabled; do
        if [ "$time_unit" = "$time_service" ]; then continue; fi
        time_verbs='disable stop'
        if is_word "$time_unit" "$time_masked"; then time_verbs='disable stop mask'; fi
        # shellcheck disable=SC2086 # they are words
        differs "$time_unit" "disable and stop: $time_service keeps the time" '' set_unit "$time_unit" $time_verbs
    done
}

# want_time_servers UNIT LINES: has the unit's own file name the servers, which has to be known for that.
want_time_servers() {
    time_file=$(printf '%s' "$2" | awk -v unit="$1" '$1 == unit { print $2; exit }')
    need "the servers of $1 stand in a file that is known; found: ${time_file:--}" 'Install the time service that this system comes with, or remove servers from [time] in the description and set them by hand. Another package of the same service reads another file.' test -f "$time_file"
    if [ ! -f "$time_file" ]; then return 0; fi
    want_block "$time_file" 'time servers' last <<END
$(printf '%s' "$2" | sed -n "s|^$1 $time_file ||p")
END
}

# --- Functions for the awk programs that read network configuration

# shellcheck disable=SC1003,SC1004,SC2016,SC2034 # awk text; used by the files that follow
awk_common='
# --- awk/common/words.awk
# Lists of words. awk cannot return an array, so a short list is a string
# with one space between its words.

# Turns any text into such a list. A backslash at the end of a line counts as a space.
function squeeze_spaces(text) {
    gsub(/\\[ \t\r]*(\n|$)|[ \t\r\n]/, " ", text)
    gsub(/  +/, " ", text)
    sub(/^ /, "", text)
    sub(/ $/, "", text)
    return text
}

function get_first_word(words) {
    return substr(words, 1, index(words " ", " ") - 1)
}

function drop_first_word(words) {
    return substr(words, index(words " ", " ") + 1)
}

function append_word(words, word) {
    return words == "" ? word : words " " word
}

function has_word(words, word) {
    return word != "" && index(" " words " ", " " word " ") > 0
}

function count_words(words,    word) {
    return split(words, word, " ")
}

# Returns "" if KEYWORD is missing.
function find_word_after(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    return at ? get_first_word(substr(words, at + length(keyword) + 1)) : ""
}

# Removes the first KEYWORD and the word after it.
function drop_pair(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    if (!at) return words
    return squeeze_spaces(substr(words, 1, at - 1) drop_first_word(drop_first_word(substr(words, at))))
}

# Replaces the first word of TEXT that equals OLD, and keeps the spacing. TEXT need not be a list.
function replace_word(text, old, new,    done, word) {
    while (match(text, /[^ \t\r\n\\"\047]+/)) {
        done = done substr(text, 1, RSTART - 1)
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        if (word == old) return done new text
        done = done word
    }
    return done text
}

# Returns true if whatever follows TEXT is part of the name of a file on disk. A path below
# /proc/sys/net does not count: it names an interface.
function ends_in_file_path(text) {
    return text ~ /(^|[ \t\n"\047=<>(.}])\/[^ \t\n]*$/ && text !~ /net\/[a-z0-9]+\/(conf|neigh)\/["\047]?$/
}

# --- awk/common/addresses.awk
# IP addresses. Each has exactly one canonical form, the one that ip(8) prints
# (RFC 5952), so that addresses can be compared as strings.

# Ignores a prefix length. Returns "" if TEXT is not an address.
function parse_address(text) {
    sub(/\/.*/, "", text)
    return is_ipv6(text) ? compress_ipv6(expand_ipv6(tolower(text))) : parse_ipv4(text)
}

# Takes the prefix length from TEXT, or else from NETMASK; with neither, the
# address stands for a single host. Returns "" if either part is invalid.
function parse_cidr(text, netmask,    address, longest, prefix) {
    address = parse_address(text)
    longest = is_ipv6(text) ? 128 : 32
    if (index(text, "/")) netmask = substr(text, index(text, "/") + 1)
    prefix = netmask == "" ? longest : parse_netmask(netmask)
    return address != "" && prefix >= 0 && prefix <= longest ? address "/" prefix : ""
}

# Accepts both 255.255.255.0 and 24. Returns the prefix length, or -1.
function parse_netmask(text,    bits) {
    if (text ~ /^[0-9]+$/) return text + 0
    if (parse_ipv4(text) == "") return -1
    bits = format_bits(parse_ipv4(text))
    return bits ~ /^1*0*$/ ? index(bits "0", "0") - 1 : -1
}

function parse_ipv4(text,    octets, i) {
    if (split(text, octets, ".") != 4) return ""
    for (i = 1; i <= 4; i++)
        if (octets[i] !~ /^[0-9]+$/ || octets[i] + 0 > 255) return ""
    return (octets[1] + 0) "." (octets[2] + 0) "." (octets[3] + 0) "." (octets[4] + 0)
}

# Returns all eight groups without leading zeros, or "".
function expand_ipv6(text,    groups, missing, zeros, i, expanded) {
    if (index(text, "::")) {
        sub(/^::/, "0::", text)
        sub(/::$/, "::0", text)
        for (missing = 9 - split(text, groups, ":"); missing > 0; missing--) zeros = zeros "0:"
        sub(/::/, ":" zeros, text)
    }
    if (split(text, groups, ":") != 8) return ""
    for (i = 1; i <= 8; i++) {
        if (groups[i] !~ /^[0-9a-f]+$/ || length(groups[i]) > 4) return ""
        sub(/^0+/, "", groups[i])
        expanded = expanded ":" (groups[i] == "" ? "0" : groups[i])
    }
    return substr(expanded, 2)
}

# Replaces the first longest run of two or more zero groups with "::".
function compress_ipv6(expanded,    run, at) {
    for (run = ":0:0:0:0:0:0:0:0:"; length(run) >= length(":0:0:"); run = substr(run, 3)) {
        at = index(":" expanded ":", run)
        if (at) return (at > 1 ? substr(expanded, 1, at - 2) : "") "::" substr(expanded, at + length(run) - 1)
    }
    return expanded
}

function is_ipv6(address) {
    return index(address, ":") > 0
}

function strip_prefix(cidr) {
    sub(/\/.*/, "", cidr)
    return cidr
}

# Returns true if the network CIDR contains ADDRESS. Both may be IPv4 or IPv6.
function is_in_network(address, cidr,    prefix) {
    address = parse_address(address)
    cidr = parse_cidr(cidr, "")
    if (address == "" || cidr == "" || is_ipv6(address) != is_ipv6(cidr)) return 0
    prefix = substr(cidr, index(cidr, "/") + 1) + 0
    return substr(format_bits(address), 1, prefix) == substr(format_bits(strip_prefix(cidr)), 1, prefix)
}

# Returns a canonical ADDRESS as a string of 32 or 128 binary digits.
function format_bits(address,    groups, count, i, bits) {
    count = split(is_ipv6(address) ? expand_ipv6(address) : address, groups, /[.:]/)
    for (i = 1; i <= count; i++)
        bits = bits (count == 8 ? format_binary(parse_hex(groups[i]), 16) : format_binary(groups[i], 8))
    return bits
}

function format_binary(number, width,    bits) {
    for (; width > 0; width--) {
        bits = (number % 2) bits
        number = int(number / 2)
    }
    return bits
}

function parse_hex(digits,    i, number) {
    for (i = 1; i <= length(digits); i++) number = number * 16 + index("123456789abcdef", substr(digits, i, 1))
    return number
}

function differ_only_in_last_group(one, other) {
    sub(/[^.:]*$/, "", one)
    sub(/[^.:]*$/, "", other)
    return one == other
}

# Replaces each address in TEXT that is a key of SUCCESSOR, however it is spelled. File names stay.
function replace_addresses(text, successor,    done, word, address) {
    while (match(text, /[0-9]+[.][0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*/)) {
        done = done substr(text, 1, RSTART - 1)
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        address = parse_address(word)
        if ((address in successor) && successor[address] != address && !ends_in_file_path(done))
            word = successor[address]
        done = done word
    }
    return done text
}

# --- awk/common/commands.awk
# Lines of shell commands, as they occur in hooks (up, post-down and so on) and in scripts.
# This is not a shell parser. It knows enough to tell the commands of a line apart, and
# whether each is about a device or about its addresses.

# Fills COMMANDS[1..n] and returns n. Each command keeps the operator that ends it, and a
# trailing comment is an element of its own, so the elements add up to TEXT.
function split_commands(text, commands,    count, size) {
    for (; text != ""; text = substr(text, size + 1)) {
        size = is_comment(text) ? length(text) : measure_command(text)
        commands[++count] = substr(text, 1, size)
    }
    return count + 0
}

function is_comment(text) {
    return text ~ /^[ \t]*#/
}

# Returns the length of the first command in TEXT.
function measure_command(text,    i, char, pair, quote) {
    for (i = 1; i <= length(text); i++) {
        char = substr(text, i, 1)
        pair = substr(text, i, 2)
        if (char == "\\" && quote != "\047") i++
        else if (quote != "") quote = char == quote ? "" : quote
        else if (char == "\"" || char == "\047") quote = char
        else if (pair == " #" || pair == "\t#") return i - 1
        else if (pair == "&&" || pair == "||") return i + 1
        else if (pair == ">&" || pair == "&>") i++
        else if (char == ";" || char == "&") return i
    }
    return length(text)
}

# Returns the program, without a bin directory, and its arguments; "" for a comment. Quotes and
# redirection operators are dropped. An operator between quotes becomes the word ";".
function get_command_words(command) {
    if (is_comment(command)) return ""
    gsub(/[12&]?>>? ?(\/dev\/null|&[12-])/, " ", command)
    sub(/(&&|[|][|]|[;&])$/, "", command)
    gsub(/&&|[|][|]|;/, " ; ", command)
    gsub(/["\047]/, "", command)
    gsub(/[>(]/, " ", command)
    command = skip_to_program(squeeze_spaces(command))
    gsub(/[)]/, " ", command)
    return squeeze_spaces(command)
}

# Skips the keyword of a hook, shell keywords, case patterns, assignments and simple wrappers.
function skip_to_program(words,    word) {
    sub(/^[a-z]*[-_]?(up|down) case /, "case ", words)
    sub(/^case [^ ]+ in ?/, "", words)
    for (; words != ""; words = drop_first_word(words)) {
        words = strip_bin_directory(words)
        sub(/^timeout [0-9]+s? /, "timeout ", words)
        word = get_first_word(words)
        if (tolower(word) ~ /^((pre|post)[-_])?(up|down)$/ || word ~ /^[A-Za-z_][A-Za-z0-9_]*=|[)]$/) continue
        if (!has_word("! { if then elif else while until do command exec env nice nohup sudo timeout", word)) break
    }
    return words
}

function strip_bin_directory(words) {
    sub(/^(\/usr)?(\/local)?\/s?bin\//, "", words)
    return words
}

# Takes the result of get_command_words, and returns what the command is about:
#   link      the device itself, whichever interface has the addresses (ethtool, ip link)
#   address   addresses, routes, filter rules or kernel settings
#   neutral   neither (logger, sleep, test)
#   unknown   a program that we do not know
#   mixed     a nested shell that runs link commands and others
function classify_command(words,    program) {
    program = get_first_word(words)
    if (has_word("sh bash dash eval", program)) return classify_nested_commands(drop_first_word(words))
    if (is_link_command(words) || has_word("tc bridge", program)) return "link"
    if (has_word("ip ip6 route ifconfig arp sysctl nft modprobe", program) || program ~ /^ip6?tables/) return "address"
    if (index(words, "/sys/class/net/")) return "link"
    if (program == "" || has_word("true : logger sleep [ [[ test set exit for done fi esac }", program))
        return "neutral"
    if (has_word("echo printf", program)) return "address"
    return find_link_command(words) != "" ? "link" : "unknown"
}

function classify_nested_commands(words,    commands, i, class, has_link, has_other) {
    sub(/^(-[a-z]+ )+/, "", words)
    for (i = split(words, commands, ";"); i > 0; i--) {
        class = classify_command(skip_to_program(squeeze_spaces(commands[i])))
        if (class == "link") has_link = 1
        else if (class != "neutral") has_other = 1
    }
    return !has_link ? "unknown" : has_other ? "mixed" : "link"
}

function is_link_command(words,    program, arguments) {
    program = get_first_word(words)
    arguments = drop_first_word(words)
    if (program == "ip") return is_abbreviation(get_first_word(skip_ip_options(arguments)), "link")
    if (program == "ifconfig") return arguments ~ / (mtu|txqueuelen|-?promisc|hw)( |$)/
    if (program == "tc") return arguments ~ /(^| )(qdisc|class|filter) /
    if (program == "bridge") return arguments ~ /(^| )(link|fdb|mdb|vlan) /
    return has_word("ethtool mii-tool brctl vconfig ifenslave", program)
}

# Returns WORDS from the first link command on, as in "flock FILE ethtool ...", or "".
function find_link_command(words) {
    for (; words != ""; words = drop_first_word(words)) {
        words = strip_bin_directory(words)
        if (is_link_command(words)) break
    }
    return words
}

function skip_ip_options(words) {
    while (words ~ /^-/) {
        if (has_word("-f -family", get_first_word(words))) words = drop_first_word(words)
        words = drop_first_word(words)
    }
    return words
}

function is_abbreviation(word, full) {
    return word != "" && index(full, word) == 1
}

# Returns the number of link commands in the line TEXT, or -1 if it also has a command that is not neutral.
function count_link_commands(text,    commands, i, class, count) {
    for (i = split_commands(text, commands); i > 0; i--) {
        class = classify_command(get_command_words(commands[i]))
        if (class == "link") count++
        else if (class != "neutral") return -1
    }
    return count + 0
}

# Returns true if the line TEXT configures the device and does nothing else that matters.
function has_only_link_commands(text) {
    return count_link_commands(text) > 0
}

# Returns the line TEXT as it must read once the interface NEW has the addresses of OLD.
function move_commands(text, old, new,    commands, count, i, moved) {
    count = split_commands(text, commands)
    for (i = 1; i <= count; i++)
        moved = moved (is_comment(commands[i]) || old == new ? commands[i] : move_command(commands[i], old, new))
    return moved ""
}

# A link command must still mean the old device, and a file keeps its name.
function move_command(command, old, new) {
    if (classify_command(get_command_words(command)) == "link") return expand_iface_variable(command, old, 0)
    return expand_iface_variable(rename_interface(command, old, new), old, 1)
}

function expand_iface_variable(text, name, only_in_paths,    done, variable) {
    while (match(text, /[$](IFACE[A-Za-z0-9_]*|[{]IFACE[}])/)) {
        done = done substr(text, 1, RSTART - 1)
        variable = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        done = done (is_iface_variable(variable) && (!only_in_paths || ends_in_file_path(done)) ? name : variable)
    }
    return done text
}

function is_iface_variable(word) {
    return word == "$IFACE" || word == "${IFACE}"
}

# In a dotted sysctl key, the dot of a VLAN name is written as a slash.
function rename_interface(command, old, new) {
    if (command ~ /net[.]ipv[46][.](conf|neigh)[.]/) {
        gsub(/[.]/, "/", old)
        gsub(/[.]/, "/", new)
    }
    return replace_name(command, old, new)
}

# Replaces the name of an interface wherever it stands alone, except in the name of a file.
function replace_name(text, old, new,    at, done) {
    while (old != "" && (at = index(text, old)) > 0) {
        done = done substr(text, 1, at - 1)
        text = substr(text, at + length(old))
        done = done (stands_alone(done, text) && !ends_in_file_path(done) ? new : old)
    }
    return done text
}

# eth0 is not meant in veth0, eth01 or eth0.5, nor in the sysctl key net.ipv4.conf.eth0/5.rp_filter.
function stands_alone(before, after) {
    return before !~ /[A-Za-z0-9_-]$/ && after !~ /^([A-Za-z0-9_-]|[.\/][0-9])/
}

# --- awk/common/ip_commands.awk
# What a command of ip(8), route(8) or ifconfig(8) configures.

# Takes the result of get_command_words. Returns false if the command is none of the kinds
# below, and otherwise fills RESULT:
#
#   kind      subject                   value
#   address   the address, as CIDR      -
#   gateway   inet or inet6             the router of a default route without a metric
#   route     the destination, as CIDR  the router, if any
#   set-mtu   -                         the size
#
# RESULT["device"] is the device as written, or "". RESULT["rest"] holds the remaining words, such as
# "metric 100 onlink". Only the main routing table counts, and only commands that add or set something.
function parse_network_command(words, result,    program) {
    result["kind"] = result["subject"] = result["value"] = result["device"] = result["rest"] = ""
    if (classify_command(words) ~ /^(link|mixed)$/) {
        parse_mtu_command(words, result)
    } else {
        program = get_first_word(words)
        words = drop_first_word(words)
        if (program == "ip") parse_ip_command(words, result)
        else if (program == "route") parse_route_command(words, result)
    }
    return result["kind"] != ""
}

function parse_ip_command(words, result,    family, object, verb) {
    family = words ~ /^(-6|-f(amily)? inet6) / ? "inet6" : "inet"
    words = skip_ip_options(words)
    object = get_first_word(words)
    verb = get_first_word(drop_first_word(words))
    if (!is_abbreviation(verb, "add") && !has_word("replace append change", verb)) return

    words = take_device(drop_first_word(drop_first_word(words)), result)
    if (is_abbreviation(object, "address")) parse_ip_address(words, result)
    else if (is_abbreviation(object, "route")) parse_ip_route(words, family, result)
}

# Moves "dev DEVICE" from WORDS into RESULT, and returns the remaining words.
function take_device(words, result) {
    result["device"] = find_word_after(words, "dev")
    return drop_pair(words, "dev")
}

function parse_ip_address(words, result) {
    sub(/^local /, "", words)
    result["subject"] = parse_cidr(get_first_word(words), "")
    result["rest"] = drop_first_word(words)
    if (result["subject"] != "") result["kind"] = "address"
}

function parse_ip_route(words, family, result,    destination) {
    if (has_word("main 254", find_word_after(words, "table"))) words = drop_pair(words, "table")
    if (has_word(words, "table") || has_word(words, "vrf") || has_word(words, "from")) return
    sub(/^(to )?(unicast )?/, "", words)
    destination = get_first_word(words)
    result["rest"] = drop_pair(drop_first_word(words), "via")
    define_route(result, family, destination, "", find_word_after(words, "via"))
}

# route [-6 | -A inet6] add [-net | -host] DESTINATION [netmask MASK] [gw ROUTER] [[dev] DEVICE]
function parse_route_command(words, result,    family, rest) {
    family = words ~ /(^| )(-6|-A inet6|--inet6) / ? "inet6" : "inet"
    if (!sub(/^(-[^ ]+ |inet6? )*add (-[^ ]+ |inet6? )*/, "", words)) return
    words = take_device(words, result)
    rest = drop_pair(drop_pair(drop_first_word(words), "netmask"), "gw")
    if (count_words(rest) == 1 && result["device"] == "" && rest != "reject") result["device"] = rest
    else result["rest"] = rest
    define_route(result, family, get_first_word(words), find_word_after(words, "netmask"), find_word_after(words, "gw"))
}

function define_route(result, family, destination, netmask, router) {
    router = parse_address(router)
    if (is_ipv6(router)) family = "inet6"
    if (destination == "default") destination = family == "inet6" ? "::/0" : "0.0.0.0/0"
    destination = parse_cidr(destination, netmask)
    if (destination == "") return

    result["kind"] = destination ~ /\/0$/ && router != "" && !has_word(result["rest"], "metric") ? "gateway" : "route"
    result["subject"] = result["kind"] == "gateway" ? family : destination
    result["value"] = router
}

# ip link set [dev] DEVICE mtu SIZE, ifconfig DEVICE mtu SIZE, or echo SIZE >/sys/class/net/DEVICE/mtu
function parse_mtu_command(words, result,    parts) {
    if (words ~ /^echo [0-9]+ \/sys\/class\/net\/[^ \/]+\/mtu$/) {
        split(words, parts, /[ \/]+/)
        words = "ifconfig " parts[6] " mtu " parts[2]
    }
    words = find_link_command(words)
    while (has_word(words, ";") && !has_word(substr(words, 1, index(words, ";")), "mtu"))
        words = find_link_command(substr(words, index(words, ";") + 2))

    if (sub(/^ip /, "", words)) {
        words = drop_first_word(skip_ip_options(words))
        if (!is_abbreviation(get_first_word(words), "set") && get_first_word(words) != "change") return
    } else if (get_first_word(words) != "ifconfig") {
        return
    }
    words = drop_first_word(words)
    result["value"] = find_word_after(words, "mtu")
    if (result["value"] !~ /^[0-9]+$/) return

    words = drop_pair(words, "mtu")
    result["kind"] = "set-mtu"
    result["rest"] = take_device(has_word(words, "dev") ? words : "dev " words, result)
}
'

# --- Lines about the network, for awk: of files, and commands of ip

# shellcheck disable=SC2016
awk_names='
    # renamed(TEXT, OLD, NEW): the name where it stands by itself: "eth0" is not in "eth0.5".
    function renamed(text, old, new,    made) {
        text = " " text " "
        while (old != new && match(text, "[^A-Za-z0-9_-]" old "([^A-Za-z0-9_.-]|[.][^0-9])")) {
            made = made substr(text, 1, RSTART) new
            text = substr(text, RSTART + 1 + length(old))
        }
        return substr(made text, 2, length(made text) - 2)
    }

    # bare(ADDRESS): without the length of its network.
    function bare(address) {
        sub(/\/.*|\r/, "", address)
        return shortened(tolower(address))
    }

    # has_all(TEXT, WORDS): each of them stands in it.
    function has_all(text, words,    word, i) {
        text = shortened(text)
        for (i = split(shortened(words), word, " "); i > 0; i--) if (!index(text, " " word[i] " ")) return 0
        return 1
    }

    # shortened(TEXT): without the zeros that addresses of IPv6 may have or not, to be compared alone.
    function shortened(text) {
        if (text ~ /:.*:/) { gsub(/:0+/, ":", text); gsub(/::+/, "::", text) }
        return text
    }

    # bits(NETMASK): 24 for 255.255.255.0.
    function bits(mask,    part, i, sum) {
        for (i = split(mask, part, "."); i > 0; i--)
            sum += int((index(" 128 192 224 240 248 252 254 255", " " part[i]) + 3) / 4)
        return mask ~ /[.]/ ? sum + 0 : mask
    }

    # is_within(ADDRESS, NETWORK): both are of IPv4, and the network with its length has the address.
    function is_within(address, network,    one, other, i, size) {
        if (split(address, one, ".") != 4 || split(network, other, /[.\/]/) != 5) return 0
        for (i = 1; i <= 4; i++) {
            for (size = 1; other[5] < 8 * i && size < 256; other[5]++) size *= 2
            if (int(one[i] / size) != int(other[i] / size)) return 0
        }
        return 1
    }

    # gives_way(OLD, NEW): whether a described address takes the place of this one: 3 if the node is known by it, 2 if
    # only the last number differs, 1 if another one may have to. An interface has one of each network of IPv6.
    function gives_way(old, new) {
        if (bare(old) != bare(new) && (bare(old) in holder) || (old ~ /:/) != (new ~ /:/)) return 0
        if (bare(old) == bare(own_now)) return 3
        sub(/[.:][^.:]*$/, "", old)
        sub(/[.:][^.:]*$/, "", new)
        return old == new ? 2 : new !~ /:/ || is_classic != ""
    }

    # with_new_addresses(LINE): routes, rules and the like name an address that gives way; became[OLD] is the new one.
    function with_new_addresses(text,    made, word) {
        if (text ~ /^[ \t]*#/) return text
        while (match(text, /[0-9]+[.][0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f:]+/)) {
            word = substr(text, RSTART, RLENGTH)
            made = made substr(text, 1, RSTART - 1) (bare(word) in became ? became[bare(word)] : word)
            text = substr(text, RSTART + RLENGTH)
        }
        return made text
    }

    # further_ports(LINE): those that nobody describes stay. If none is described the first one gives way.
    function further_ports(old,    word, i, n, first, more) {
        n = split(old, word, " ")
        first = 3
        for (i = 2; i <= n; i++) if (word[i] in above) first = 2
        for (i = first; i <= n; i++) if (!(word[i] in above) && !(word[i] in gets_address)) more = more " " word[i]
        return more
    }

    # loses_port(LINE, UPPER): one of the ports there is described for another bridge or bond, or with an address.
    function loses_port(ports, upper,    word, i) {
        for (i = split(ports, word, " "); i > 1; i--)
            if ((word[i] in gets_address) || (word[i] in above) && above[word[i]] != upper) return 1
        return 0
    }

    # interface(): which one the command in $0 is about, "" for none.
    function interface(    part, i) {
        if ($2 == "link") return $4
        if ($1 == "sysctl") return split($4, part, "/") == 5 && part[4] !~ /^(all|default)$/ ? part[4] : ""
        for (i = 4; i < NF; i++) if ($i == "dev") return $(i + 1)
        return ""
    }

    # read_state(): of a line of network_state, whose port an interface is to be, and who gets which address.
    function read_state() {
        is_stated[interface()]
        if ($5 == "master") {
            above[$4] = $6
            has_port[$6]
        }
        if ($2 == "address") {
            holder[bare($4)] = $6
            is_for[$6, bare($4)]
            gets_address[$6]
        }
    }

    # note_address(ADDRESS): nic has it today; the first one that is described says for whom all are.
    function note_address(address) {
        has_address[nic]
        if (!(address in holder)) return
        if (!(nic in wanted_by)) wanted_by[nic] = address
        if (holder[address] == nic) is_home[address]
        if (nic in is_stated) is_with_ours[address]
    }

    # heir_of(NIC): who gets its addresses: the interface that one of them is described for, unless that has it already;
    # or else the bridge whose port it is to be.
    function heir_of(nic,    to) {
        if ((nic in wanted_by) && gives_up(nic, wanted_by[nic])) return holder[wanted_by[nic]]
        for (to = nic; to in above;) to = above[to]
        return to
    }
    # gives_up(NIC, ADDRESS): a bridge of routed guests has the address of the uplink, too, and keeps it.
    function gives_up(nic, address) {
        if ((address in is_home) || (nic, address) in is_for) return 0
        return (nic in is_stated) || !(address in is_with_ours)
    }
    function find_heirs(    nic) {
        for (nic in has_address) if (heir_of(nic) != nic) heir[nic] = heir_of(nic)
    }
    function print_moves(    nic, old) {
        if (mode == "moves") for (nic in heir) print nic ":" heir[nic]
        if (mode == "addresses") for (old in became) print old "=" became[old]
    }

    # note_words(PART): has_word[PART, WORD] for each word of $0, and has_word[PART "-port", NAME] for each port that
    # it lists.
    function note_words(part,    word, i) {
        for (i = split($0, word, /[^0-9A-Za-z.:_-]+/); i > 0; i--) {
            has_word[part, tolower(word[i])]
            if (/(bridge[-_]ports|slaves|HOST)[ \t=]/) has_word[part "-port", word[i]]
        }
    }

    # is_of_link(COMMANDS): they set the link itself, whoever has its address, and do nothing else that matters.
    function is_of_link(commands) { return count_of_link(commands) > 0 }
    # count_of_link(COMMANDS): how many of them set the link; -1 if another one matters.
    function count_of_link(commands,    one, i, count) {
        for (i = split(commands, one, /&&|[|][|]|;/); i > 0; i--) {
            if (sets_link(one[i])) count++
            else if (first_word(one[i]) !~ /^(true|:|logger|sleep|\[+|test|esac|fi|set|exit|)$/) return -1
        }
        return count + 0
    }
    # first_word(COMMAND): the program that it calls, without its folder.
    function first_word(command) {
        while (sub(/^([ \t]+|[{(!]|[^ \t]*[)]|[A-Za-z_]+=[^ \t]*|case [^ ]+ in)/, "", command) ||
            sub(/^((pre-|post-)?up|if|then|elif|else|while|until|do)([ \t]|$)/, "", command)) {}
        sub(/[ \t\r].*/, "", command)
        sub(/^\/.*\//, "", command)
        return command
    }
    function sets_link(command) {
        return command ~ /[ \t\/=](ethtool|mii-tool|tc|brctl|bridge|ip([ \t]+-[^ \t]+)*[ \t]+l[a-z]*)[ \t]/ ||
            command ~ /[ \t\/](vconfig|ifenslave)[ \t]/ ||
            command ~ /[ \t\/]ifconfig[ \t].*[ \t](mtu|txqueuelen|-?promisc|hw)([ \t\r]|$)/ ||
            command ~ /\/sys\/class\/net\// || command ~ /^[ \t]*(mtu|hwaddress|slaves|[a-z]+-offload)/ ||
            command ~ /^[ \t]*(bridge|bond|vlan|link|ethernet|hardware|offload|driver|wpa)[-_]/
    }

    # moved(COMMANDS, OLD, NEW): as they are once NEW has the address of OLD.
    function moved(commands, old, new,    made, one) {
        while (match(commands, /&&|[|][|]|;/)) {
            one = substr(commands, 1, RSTART + RLENGTH - 1)
            commands = substr(commands, RSTART + RLENGTH)
            made = made moved_one(one, old, new)
        }
        return made (made != "" ? moved_one(commands, old, new) : renamed(commands, old, new))
    }
    function moved_one(command, old, new) {
        if (!sets_link(command)) return renamed(command, old, new)
        if (old != new) gsub(/[$]IFACE|[$][{]IFACE[}]/, old, command)
        return command
    }
'

# --- The running network, as commands that would make it so

# what_runs: prints links, addresses, rules, and routes of all tables. What makes itself is left out.
what_runs() {
    {
        ip -d -o link show
        ip -o address show
        for family in -4 -6; do
            echo "$family"
            ip "$family" rule show
            ip -o "$family" route show table all
        done
    } 2>/dev/null | awk '
        /^-[46]$/ { family = $0; next }
        { gsub(/[ \t\\]+/, " "); sub(/ rto_min lock/, " rto_min") }
        family { if (is_made()) print_way(); next }
        $2 ~ /:$/ { print_link(); next }
        $4 !~ /^(127[.]|::1\/|fe80:)/ && !/ (temporary|mngtmpaddr|kernel_ra) / { print_address() }

        # is_made: somebody has made this rule or route. As of the kernel ifupdown2 adds a gateway, too.
        function is_made() {
            if (/^(0|3276[67]): / || /\[l3mdev/ || / proto (ra|redirect)( |$)/) return 0
            # Of their own routes of IPv6 old kernels do not say so.
            if (family == "-6" && /^(local|multicast|anycast) | table local( |$)/) return 0
            return /^default / || !/ proto kernel( |$)/
        }
        function print_way(    line, i) {
            line = "ip " family ($1 ~ /^[0-9]+:$/ ? " rule add pref" : " route add")
            for (i = 1; i <= NF; i++) {
                if ($i ~ /^[0-9]+(sec|:)$/) sub(/[sec:]+$/, "", $i)
                if ($i ~ /^(nhid|error|users|age)$/) i++
                else if ($i !~ /^(linkdown|dead|(rt_)?offload|offload_failed|(rt_)?trap|.detached.)$/) line = line " " $i
            }
            print line
        }
        function print_link(    part, pair, i) {
            split($2, part, /[@:]/)
            print "ip link set", part[1], ($3 ~ /[<,]UP[,>]/ ? "up" : "down")
            if ($3 ~ /PROMISC/) print "ip link set", part[1], "promisc on"
            for (i = 4; i < NF; i++) {
                pair = $i " " $(i + 1)
                if (pair ~ /^(mtu|master|qlen) / && pair != "qlen 1000") print "ip link set", part[1], pair
                if (pair ~ /^(vlan_filtering .|stp_state 1|ageing_time 0|mcast_snooping 0|mcast_querier 1)$/)
                    print "ip link set", part[1], "type bridge", pair
                if (pair == "bond mode") print "ip link set", part[1], "type bond mode", $(i + 2)
                if (pair == "vlan protocol") print "ip link add", part[1], "link", part[2], "type vlan id", $(i + 4)
            }
        }
        function print_address(    line, i) {
            line = "ip address add " $4
            for (i = 5; i < NF; i++) {
                sub(/sec$/, "", $(i + 1))
                if ($i ~ /^(peer|brd|metric|scope)$/ || $i ~ /_lft$/ && $(i + 1) != "forever")
                    line = line " " $i " " $(i + 1)
            }
            print line, "dev", $2 ($3 == "inet6" ? " nodad" : "")
        }'
}

# what_is_set: prints neighbours that somebody has entered, what turns the node into a router, and all settings of our
# interfaces; "default" has what each interface begins with.
what_is_set() {
    {
        ip neighbour show nud permanent
        ip -4 neighbour show proxy
        ip -6 neighbour show proxy
        cd /proc/sys/net || return
        # This one changes others with it, so it comes first (inet_forward_change in the kernel's devinet.c).
        grep -H '' ipv[46]/conf/all/forwarding
        for made in default $network_interfaces; do
            grep -r '' "ipv4/conf/$made" "ipv6/conf/$made"
        done
        grep -H -v -x 0 ipv4/conf/*/rp_filter ipv[46]/conf/*/forwarding ipv[46]/conf/*/proxy_[an][rd]p
    } 2>/dev/null | awk '
        $2 == "dev" && $4 == "lladdr" {
            print "ip neighbour replace", $1, "lladdr", $5, "dev", $3, "nud permanent"
            next
        }
        $2 == "dev" && $4 == "proxy" { print "ip neighbour replace proxy", $1, "dev", $3; next }
        # The kernel makes a secret by itself, and the MTU is set with the link.
        /^ipv[46]\// && !/\/(mtu|stable_secret):/ && sub(/:/, "=") && !seen[$0]++ { print "sysctl -q -w net/" $0 }'
}

# missing [settings] <COMMANDS: prints those of the commands that have something to do; and one for each address that
# a port has, or a link that is to be down and to have none; and for each rule that has another number as well.
missing() {
    {
        what_runs
        [ -z "${1:-}" ] || what_is_set
        echo
        cat
    } | awk -v ours=" $network_interfaces " "$awk_names"'
        $0 == "" { is_wanted = 1; next }
        {
            line = $0
            name = interface()
            # What need not be said; but what has no end is not there while it has one.
            until = / valid_lft / ? " for a while" : ""
            gsub(/ (brd|scope|proto|src|pref|metric|valid_lft|preferred_lft|expires) [^ ]+| (onlink|nodad)/, "")
            $1 = $1
        }
        !is_wanted {
            runs[$0 until]
            exists[name]
            if ($3 == "rule") rule[line] = $0
            if ($2 == "address") has[name] = has[name, bare($4)] = $4
            if (/ peer /) has_peer[name, bare($4)]
            next
        }
        # With a peer an address has no network of its own; with another length it is of another one.
        { is_there = ($0 in runs) || ($0 until) in runs || !/ peer / && (name, bare($4)) in has_peer }
        # A command that adds a rule without a number gets the next free one each time (fib_default_rule_pref).
        $3 == "rule" { is_there = line in rule; is_asked[line]; is_asked[$0] }
        !is_there && $2 == "address" && (name, bare($4)) in has {
            print "ip address del", has[name, bare($4)], "dev", name
        }
        !is_there && (name == "" || (name in exists) || $1 != "sysctl" && index(ours, " " name " ")) { print line }
        $5 == "master" && ($4 in has) { print "ip address del", has[$4], "dev", $4 }
        $5 == "down" && ($4 in has) { stale[$4] }
        $2 == "address" { delete stale[name] }
        END {
            for (name in stale) print "ip address del", has[name], "dev", name
            for (line in rule) if ((rule[line] in is_asked) && !(line in is_asked) && line !~ / proto /)
                print renamed(line, "add", "del")
        }'
}

# not_running FILE: prints those of its commands that have something to do, settings of the kernel among them.
not_running() {
    missing settings <"$1"
}

# routes_behind INTERFACES: prints the routes of others into a network that one of these is in, too. Of two such routes
# the older one counts; these are the younger ones.
routes_behind() {
    ip -4 route show proto kernel | awk -v these=" $1 " -v ours=" $network_interfaces $1 " '
        !seen[$1]++ && index(these, " " $3 " ") { is_first[$1] }
        ($1 in is_first) && !index(ours, " " $3 " ") && !/ metric / { sub(/ linkdown/, ""); print $0, "proto kernel" }'
}

# network_runs: all that is described does; what does not is in $actual.
network_runs() {
    actual=$(printf '%s\n' "$network_state" | missing)
    [ -z "$actual" ]
}

# answers ADDRESS [INTERFACE]: it answers to ping, or at least to the question for its hardware address: some gateways
# do no more.
answers() {
    ping=ping
    # Old systems have a command of its own for IPv6, new ones may not.
    case $1 in *:*) ping=$(command -v ping6 || command -v ping) ;; *) ;; esac
    if "$ping" -c 1 -w 3 ${2:+-I "$2"} "$1" >/dev/null 2>&1; then return 0; fi
    # The kernel probes a stale entry after five seconds (delay_first_probe_time). All other commands try again anyway.
    if [ "$call" = verify ] && has_neighbour_state 'DELAY|PROBE' "$@"; then
        within 6 has_neighbour_state REACHABLE "$@"
    fi
    has_neighbour_state 'REACHABLE|PERMANENT' "$@"
}

# has_neighbour_state STATES ADDRESS [INTERFACE]: returns whether the neighbour entry is in one of the states "A|B".
has_neighbour_state() {
    ip neighbour show to "$2" ${3:+dev "$3"} | grep -q -E -e " ($1)"
}

# --- The switch of the network

# switch_network: the files say what is described, and all of it runs.
switch_network() {
    if [ "$phase" = need ]; then
        network_runs
        network_lacks=$actual
        own_now=$(getent ahosts "$node")
        own_now=${own_now%% *}
        network_files
        network_differs=$touched
        need_ports_stay
        if [ -n "$network_differs$network_lacks" ]; then
            need_nothing_lost
            need_switchable
        fi
        return 0
    fi
    if [ "$call" != apply ] && [ -e "$switch" ]; then say_switch; fi
    if [ -n "${servers_lack:-}" ]; then guests=''; fi # else they keep their network where only files are to change
    if [ -n "$network_lacks" ] || { is_word network "$network_differs" && [ -z "$guests" ]; }; then
        if [ "$call" != apply ]; then network_files; fi
        if [ "$call" != verify ]; then differs 'running network' 'switch it; systemd restores the old one unless the new one passes its test' "$network_lacks" switch_over; fi
    else
        network_files
    fi
    expect 'the network runs as described' "$limit_network" 'The commands above would make it so. See: ip addr; ip route; bridge link. The original files are under /var/lib/pvegen.' network_runs
}

# need_switchable: no interface of others has a described address or VLAN, or a gateway; no guests lose their network.
need_switchable() {
    rivals=$({
        # A rollback brings back another one.
        [ "$call" = rollback ] || printf '%s\n' "$network_state" | sed 's/^/described /'
        what_runs
    } | awk -v ours=" $network_interfaces " "$awk_names"'
        $1 == "described" {
            if ($3 == "address") is_described[bare($5)]
            if ($6 == "master") above[$5] = $7
            if ($9 == "vlan") stands[$7, $11] = $5
            if ($0 ~ /-4 route add default/) leads_out = 1
            next
        }
        # The kernel gives frames to the VLAN of a port, and none of them to its bridge (__netif_receive_skb_core).
        $8 == "vlan" && ((above[$6], $10) in stands) && stands[above[$6], $10] != $4 { print }
        index(ours, " " interface() " ") { is_home[$2 == "address" ? bare($4) : ""]; next }
        / metric [1-9]| table / { next }
        $2 == "address" && (bare($4) in is_described) { rival[$0] = bare($4) }
        leads_out && /^ip -4 route add default / { print }
        # Two interfaces that have it today may both keep it, as in a mesh of storages.
        END { for (line in rival) if (!(rival[line] in is_home)) print line }')
    [ -z "$rivals" ] || need_failed 'interfaces that are not in the description have an address, a default route or a VLAN of the description' "$rivals -- The node would have both. Is the description right? If so, remove them there, in the configuration too (on the console, if you are logged in over them), or give the other route a higher metric (ifupdown2: metric 100 beside gateway; etcnet: metric 100 in ipv4route); then run the script again."
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        need 'this script is read from a file' 'Save the script as a file and run that: sh FILE apply. A copy of it switches the network, and continues if your login ends.' test -f "$script_file"
    fi
    # Whoever is on a bridge that goes down, or on a VLAN beside it (vmbr0v10), is not plugged in again by anybody.
    guests=$(what_runs | sed -n -E 's/^ip link set ((tap|veth|fwpr|fwln)[^ ]*) master /\1 /p' | while read -r port bridge; do
        if goes_down "${bridge%v[0-9]*}"; then printf '%s\n' "$port on $bridge"; fi
    done)
    if [ -n "$network_lacks${servers_lack:-}" ] && [ -n "$guests" ] && [ "$activate" = now ] && ! guests_stay; then
        need_failed "guests are connected: $guests" "Move or shut down the guests of this node first: the bridge goes down, and nothing connects the guests to it again. An apply can also wait for the next boot: sh $again apply --activate reboot"
    fi
}

# need_ports_stay: no bridge or bond of others gets a port of ours at the next start. Without a change it is only said.
need_ports_stay() {
    for pair in $(what_boots | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'); do
        port=${pair%:*} upper=${pair#*:}
        if [ -e "/sys/class/net/$upper/lower_$port" ] || is_word "$upper" "$network_interfaces"; then continue; fi
        holder=$(readlink "/sys/class/net/$port/master")
        is_word "$port" "$network_interfaces" || is_word "${holder##*/}" "$network_interfaces" || continue
        why="by its files $upper would take $port at the next start of the network"
        case $call-${network_differs:-}$network_lacks in check- | apply-) note "also: $why" && continue ;; esac
        need_failed "$why" "Is $upper to have it? If so, correct the description. If not, take it out of /etc/network/interfaces and what that takes in; with etcnet: of /etc/net/ifaces/$upper."
    done
}

# can_switch_back: tells whether the requirements of a switch are met in a rollback, and names those that are not.
can_switch_back() {
    phase=need network_lacks=all
    need_ports_stay
    need_switchable
    phase=want
    [ "$points_bad" = 0 ]
}

# is_first_switch: it is if the step has written no file yet; those for name servers need no switch, and do not count.
is_first_switch() {
    ! sed '/resolv.conf$/d' "$state_dir/paths" | grep -q -e '^bridge '
}

# waits_for_boot: tells whether this is an apply that would not cancel the switch which is prepared for the next boot.
waits_for_boot() {
    if [ "$call" != apply ]; then return 1; fi
    ! comes_to bridge || grep -q -x -e "digest='$digest'" "$switch/script.sh"
}

# stage_described_files: has each file of the network that differs from the description get ready for the switch.
stage_described_files() {
    stage=yes
    network_files
    stage=''
}

# time_for_test: prints the seconds that a new network has. A boot takes its time before there is one; and HA's
# watchdog resets a node that lacks the cluster for a minute (watchdog-mux.c of pve-ha-manager).
time_for_test() {
    if [ "$activate" = reboot ]; then
        echo $((confirm_within + 60))
    elif [ -e /run/watchdog-mux.active ] && [ "$confirm_within" -gt 30 ]; then
        echo 30
    else
        echo "$confirm_within"
    fi
}

# what_is_lacking: prints what is to run after the switch and does not; or else the first who must answer and does not.
what_is_lacking() {
    # Not settings of the kernel, nor links that are to be down: udev and others may change those at any time.
    grep -h -v -e '^sysctl' -e ' down$' "$switch/state" "$switch/carried" | missing settings | grep . && return 0
    while read -r asked asked_on; do
        if ! answers "$asked" "$asked_on"; then printf '%s\n' "an answer from $asked" && break; fi
    done <"$switch/must-answer"
}

# not_in_place old|new: prints the paths of the switch that do not have what these files have.
not_in_place() {
    while read -r path; do
        if ! cmp -s "$(existing "$switch/$1$path")" "$(existing "$path")"; then printf '%s\n' "$path"; fi
    done <"$switch/paths"
}

# made_by_switch: prints those of our interfaces that are there now, and were not before it.
made_by_switch() {
    if [ ! -s "$switch/before" ]; then return 0; fi
    for made in $network_interfaces; do
        if [ -e "/sys/class/net/$made" ] && ! grep -q -F -e " set $made " "$switch/before"; then echo "$made"; fi
    done
}

# who_answers ADMIN: prints all described gateways, and of the other nodes, the administrator and today's gateway
# those that answer now.
who_answers() {
    gateway_now=''
    sed -n 's/.* add default via \([^ ]*\) dev /\1 /p' "$switch/state" | grep . ||
        gateway_now=$(ip -4 route show default | awk 'NR == 1 { print $3 }')
    # The first network may be another one, where nobody of today answers.
    first_gateway=$(grep -r -s -h -o -E '(gateway|default via)[[:blank:]]+[0-9.]+' "$switch/new" | awk '{ print $NF; exit }')
    if [ "$call" = rollback ] && [ -n "$first_gateway" ] && ! what_runs | grep -q -F "default via $first_gateway "; then
        printf '%s\n' "$first_gateway"
        return 0
    fi
    asked_too="$network_peers $1"
    if [ "$activate" = reboot ]; then asked_too=''; fi # who answers today may be off at that boot
    for asked in $asked_too $gateway_now; do
        { if answers "$asked"; then printf '%s\n' "$asked"; fi; } &
    done
    wait
}

# administrator: prints the address of the login that this run descends from. Under sudo only a parent still has it.
administrator() {
    login=$$
    while [ "${login:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$login/environ" | sed -n 's/^SSH_CONNECTION=\([0-9A-Fa-f:.]*\) .*/\1/p'
        login=$(awk '$1 == "PPid:" { print $2 }' "/proc/$login/status")
    done 2>/dev/null | head -n 1
}

# --- What is said of a switch of the network

# announce_switch ADMIN SECONDS: says what people have to know before their network is switched.
announce_switch() {
    if [ "$2" -lt "$confirm_within" ]; then announce 'High availability is in use: its watchdog resets a node that is without the cluster for a minute. So the new network has 30 s to pass its test. For more, first run: systemctl stop pve-ha-lrm pve-ha-crm; afterwards start both.'; fi
    if [ -n "$1" ] && ! grep -q -x -F -e "$1" "$switch/must-answer"; then
        announce "$1, from which you are logged in, does not answer to ping: the test of the new network is made without it."
    fi
    announce "The network is being switched: a login over it may hang for some seconds. systemd restores the old one after $2 s unless the new one passes its test."
    if [ "$confirm" = manual ]; then announce "The new network is being brought up. Log in again over it, and within $2 s run: sh $again confirm. Otherwise the old one is restored."; fi
}

# finish_before_boot SECONDS: ends a run whose later steps wait for the network of the next boot.
finish_before_boot() {
    if [ "$confirm" = manual ]; then announce "Log in within $1 s of that boot, and run: sh $again confirm. Otherwise the old network is restored."; fi
    subtest_end
    out "1..$top"
    end 1 "The new network starts at the next boot; until then nothing changes. Reboot, then continue with the remaining steps: sh $again apply"
}

# tell_switch SECONDS: says how the switch has ended. Unless it is kept an apply stops, and a rollback gets false.
tell_switch() {
    if [ -e "$switch/is-for-now" ]; then
        stop 'systemd does not start the unit that switches the network' 'The network was not changed. See: systemctl status; df -h /etc /run /var/lib' "$(cat "$switch/refusal")"
    fi
    while IFS= read -r log_line; do note "$log_line"; done <"$switch/log"
    if [ ! -e "$switch/is-kept" ]; then
        why=$(why_not_kept)
        if [ "$call" = apply ]; then stop "the new network did not pass its test within $1 s; the old one is restored" "$why If an answer is missing: is the cable in the right port, the VLAN correct, the gateway up? To allow more time: --confirm-within SECONDS. To test it yourself from a new login: sh $again apply --confirm manual"; fi
        failed "the original network did not pass its test within $1 s: the present one stays" help "$why"
        return 1
    fi
    if [ "$call" = rollback ]; then return 0; fi
    while read -r path; do
        changed "$path" 'change'
        detail diff "$(difference "$switch/old$path" "$(existing "$path")")"
    done <"$switch/paths"
}

# say_switch: says how an earlier run's switch has ended, or is going.
say_switch() {
    why=$(why_not_kept)
    if [ -e "$switch/is-for-reboot" ]; then remark 'the new network starts at the next boot: reboot, then run apply again. For another one instead, build and apply a new script before the reboot'; fi
    if [ -e "$switch/is-kept" ]; then remark 'An earlier run switched the network: the new one passed its test and is kept.'; fi
    if [ -e "$switch/is-restored" ]; then remark "An earlier run tried to switch the network: the old one is restored. $why"; fi
    if [ -e "$switch/is-trying" ]; then remark "An earlier run is still switching the network: apply waits for the result and continues. To keep the new one: sh $again confirm"; fi
}

# why_not_kept: prints what was missing last, as sentences.
why_not_kept() {
    why='No error was found: nobody confirmed it in time, or the test was interrupted.'
    lacked=$(tr '\n' ';' <"$(existing "$switch/missing")")
    if [ -n "$lacked" ]; then why="Last missing: ${lacked%;}."; fi
    lacked=$(tr '\n' ';' <"$(existing "$switch/not-back")")
    if [ -n "$lacked" ]; then why="$why ""The old network came back without this; do it by hand: ${lacked%;}."; fi
    printf '%s\n' "$why"
}

# --- What hangs on an interface that gives its address to another one, or becomes a port

# need_nothing_lost: all of it goes along with the address, or is refused by its name.
need_nothing_lost() {
    if [ -n "$overwrite" ]; then return 0; fi
    need_own_purpose
    need_cable
    # All that something stands on (mac0@vmbr1, dev vmbr1) or is bound to (%vmbr1).
    for lower in $({ ip -d -o link show; ss -a -n -t -u -w; } 2>/dev/null | grep -o -E '(@|%| dev )[^ :]+' |
        sed -E 's/^(@|%| dev )//' | sort -u); do
        if [ -d "/sys/class/net/$lower/bridge" ] && is_made_anew "$lower"; then need_nothing_on "$lower"; fi
    done
    # Pairs NIC:HEIR: who gives an address to whom, then who is to be whose port.
    for pair in $(
        {
            new_network moves
            printf '%s\n' "$network_lacks" | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'
        } | awk -F : '!seen[$1]++'
    ); do
        need_unused_nic "${pair%:*}" "${pair#*:}"
    done
    for pair in $(new_network addresses); do need_unused_address "${pair%=*}" "${pair#*=}"; done
}

# need_nothing_on BRIDGE: nothing is bound to it or stands on it, unless the files or a boot bring that back.
need_nothing_on() {
    if [ "$activate" = reboot ]; then return 0; fi
    hanging=$(stands_on "$1" | while read -r _ _ name how; do
        if [ -e "/sys/class/net/$name" ] && network_text | sed 's/#.*//' | grep -q -w -F -e "$name"; then continue; fi
        printf '%s\n' "in use: $name $how"
    done)
    [ -z "$hanging" ] || need_failed "$1 is made anew, and takes away what stands on it" "$hanging -- End it first, and start it again afterwards; then run the script again. To switch all the same: sh $again apply --overwrite"
}

# need_unused_nic NIC HEIR: nothing that stays behind needs the address on this interface.
need_unused_nic() {
    strays=$(left_behind "$1" "$2")
    [ -z "$strays" ] || need_failed "the address of $1 moves to $2, but other parts of the system use $1" \
        "$strays -- These would stop working. Add the same for $2 beside each (before $2 exists, too), or remove $1 there, then run the script again. To ignore them: sh $again apply --overwrite"
    if [ -z "$strays" ]; then tell_unknown "$1" "$2"; fi
    beside=$(routes_behind "$1" | awk '{ printf "%s", ", " $3 " in " $1 }') # classic ifupdown keeps their order
    [ -z "$beside" ] || [ -n "${is_classic:-}" ] || need_failed "the node would speak through another interface once the address of $1 has moved: ${beside#, }" "Both are in one network. Remove that address, or give it the length 32, then run the script again. To switch all the same: sh $again apply --overwrite"
}

# need_unused_address OLD NEW: nothing needs an address that gives way.
need_unused_address() {
    # Rules of routing, the files of our interfaces and who may reach the web interface get the new one by themselves.
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    strays=$({ left_behind "$1" "$2" && routes_cut_off "$1"; } | grep -v -E -e '^(in force: (from|to) |a command of )' \
        -e "^/etc/net/ifaces/($our_names)/ipv" -e '^/etc/default/pveproxy: ALLOW_FROM=')
    if [ "$1" = "$own_now" ] && is_member; then strays="corosync.conf: this node is in cluster $member_cluster by that address"; fi
    [ -z "$strays" ] || need_failed "the address $1 gives way to $2, but other parts of the system need it" \
        "$strays -- These would stop working. Change or remove each (a server can listen on all addresses), or keep the old address beside the new one (addresses), then run the script again. To ignore them: sh $again apply --overwrite"
    if [ -z "$strays" ]; then tell_unknown "$1" "$2"; fi
    keeper=$(ip -o address show to "$1" | awk '{ print $2 }' | grep -v -x -E -e "$our_names")
    if [ -n "$keeper" ]; then note "also: ""$1 stays on $keeper, where guests may have it as their router: no other machine can take it yet"; fi
}

# need_own_purpose: no network of another purpose is connected with the node's: not that of guests, on a bridge that
# has no uplink or another one, and not that of a NIC with an address that nobody describes.
need_own_purpose() {
    mixed=$({
        printf '%s\n' "$network_state" | sed 's/^/described /'
        what_runs | sed 's/^/runs /'
        what_boots | sed 's/^/boots /'
    } | awk "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, ""); name = interface() }
        part == "described" { read_state(); next }
        $2 == "address" && (bare($4) in holder) { is_own[name]; if (part == "runs") runs_with[name, bare($4)] }
        $2 == "address" && !(bare($4) in holder) && !seen[name, bare($4)]++ { has[name] = has[name] " " $4 }
        $5 == "master" { is_port[name, $6]; ports[$6] = ports[$6] " " name }
        # Where the node is to get another address, its present one is on the way out.
        $5 == "default" { is_own[name] }
        END {
            for (name in is_own) has_own = 1
            for (port in above) {
                bridge = above[port]
                if ((port, bridge) in is_port || !has_own) continue
                if (!(port in is_own) && has[port] != "") print port ":" has[port]
                # With routed guests their bridge has the address of the uplink, too.
                top = heir_of(port)
                for (one in holder) if ((port, one) in runs_with && (top, one) in runs_with) print top ": " one
                found = has[bridge] (bridge in gets_address ? ports[bridge] : "")
                if (!(bridge in is_own) && found != "" && !seen[bridge]++) print bridge ":" found
            }
        }')
    [ -z "$mixed" ] || need_failed "two networks would be connected with one another; these have something of their own: $mixed" "Is it the network of guests, or of a storage? Then take another name for the bridge (bridge_name), or another port. If all belongs to the node's own network, state its addresses in the description; to connect them as they are: sh $again apply --overwrite"
}

# need_cable: the NICs for the node's own address have one, if today's network has.
need_cable() {
    case $network_differs$network_lacks in *network* | *' master '*) ;; *) return 0 ;; esac
    way_out=$(ip -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p; q')
    if [ -z "$way_out" ] || ! has_cable "$way_out"; then return 0; fi
    for nic in $network_nics; do
        if has_cable "$nic"; then return 0; fi
    done
    for lower in "/sys/class/net/$way_out"/lower_*; do
        if has_cable "${lower##*/lower_}"; then way_out="$way_out over ${lower##*/lower_}"; fi
    done
    need_failed "the node's network is on $way_out; the described ports have no cable, or are down: $network_nics" \
        "Is the NIC right in the description? Whether one that is down has a cable is seen after ip link set NIC up. To switch all the same: sh $again apply --overwrite"
}

# has_cable INTERFACE: of one that is down nobody can tell.
has_cable() {
    grep -q -s -x 1 "/sys/class/net/$1/carrier"
}

# --- Who uses an interface or an address that gives way to another one

# left_behind OLD NEW: prints the lines that are about the old one, unless the same is there for the new one.
left_behind() {
    lines_naming "$1" "$2" | awk -v old="$1" -v new="$2" "$awk_names$awk_rules"'
        sub(/^to come:/, "") { coming[in_pairs($0)]; next }
        {
            line[NR] = $0
            # Remarks, and who only watches the link.
            if (!/^in force: | -j /) gsub(/[ \t]#.*|[ \t\/=](logger|vnstat|tcpdump|iftop)[ \t][^;&|]*/, "")
            means[NR] = /^in force: / ? spelled_out(spelled_out($0, old, new), new, old) : $0
            is_there[means[NR]]
        }
        END { for (i = 1; i <= NR; i++) if (is_lost(means[i])) print line[i] }

        function is_lost(text,    at, then) {
            at = index(text, ": ")
            if (is_of_link(substr(text, at + 1)) || is_script_of_link(substr(text, 1, at - 1))) return 0
            then = renamed(substr(text, 1, at), old, new) moved(substr(text, at + 1), old, new)
            return then != text && !(then in is_there) && !is_among(substr(then, at + 1), coming)
        }
        # is_script_of_link(FILE): it may name the NIC in a test, but does no more than call ethtool or the like.
        function is_script_of_link(file,    text, count) {
            if (!(file in found) && file ~ /^\// && (getline text <file) > 0 && text ~ /^#!/)
                while (count >= 0 && (getline text <file) > 0) {
                    sub(/(^|[ \t])#.*/, "", text)
                    if (count = count_of_link(" " text)) found[file] = count
                }
            close(file)
            return found[file] > 0
        }
        # spelled_out(RULE, NAME, OTHER): with the name for each pattern that means it and not the other, as "eth+".
        function spelled_out(rule, name, other,    start) {
            for (start = name; start != "" && index(other, start) != 1; sub(/.$/, "", start))
                gsub(" " start "[+*]", " " name, rule)
            return rule
        }'
}

# routes_cut_off OLD: prints the routes whose router only this address reaches, unless they are described anew.
routes_cut_off() {
    { printf '%s\n' "$network_state" | sed 's/^/described /' && all_that_runs; } | awk -v old="$1" "$awk_names"'
        { is_described = sub(/^described /, "") }
        $2 == "address" { is_coming[$4] = is_described }
        $2 == "address" && !is_described && bare($4) == old { if (!/\/32 /) going = $4; next }
        $2 == "address" { stays[$4] = interface() }
        is_described { if ($3 == "route") is_anew[$5]; next }
        !/ table / && is_within($7, going) && ($5 in is_anew) && !seen[$5]++ { next }
        { for (i = NF; i; i--) if ($i == "via" && is_cut($(i + 1), $(i + 3))) break }
        i { print "its router is out of reach: " $0 }
        function is_cut(router, nic,    net) {
            for (net in stays) if (is_within(router, net) && (is_coming[net] || stays[net] == nic)) return 0
            return is_within(router, going)
        }'
}

# tell_unknown OLD NEW: names what may need the old one, though no script can know: files of other programs, and what
# runs without a line in the network's files.
tell_unknown() {
    unknown=$({
        grep -r -l -s -I -E -e "^[^#;]*\<$1\>" --exclude-dir=pve --exclude-dir=net --exclude-dir=network \
            --exclude-dir=udev --exclude-dir=.git --exclude=hosts --exclude=issue /etc \
            /etc/pve/*.cfg /etc/pve/ceph.conf /etc/pve/sdn/*.cfg /etc/pve/firewall/cluster.fw \
            /etc/net/ifaces/*/*~ /etc/net/ifaces/*.[!0-9]*
        # Only the names of the node itself go to its new address.
        awk -v old="$1" -v own="^$node([.]|\$)" '
            $1 == old { for (i = 2; i <= NF && $i !~ /^#/; i++) if ($i !~ own) { print FILENAME; exit } }
        ' "$(existing /etc/hosts)"
    } | while read -r named; do grep -L -w -F -e "$2" "$named"; done | paste -s -d ' ' -)
    if [ -n "$unknown" ]; then note "also: ""$2 takes the place of $1. See whether these files need that, too: $unknown"; fi
    unknown=$({ network_text | sed 's/^/files /' && what_runs; } | awk -v old="$1" "$awk_names"'
        $1 == "files" { note_words("files"); next }
        { place = $2 == "address" ? $4 : $5 == "default" ? $7 : $5 }
        $2 == "link" || interface() != old || / (valid_lft|proto) / || $5 == "default" && !/ (metric|table) / { next }
        !(("files", bare(place)) in has_word) { printf "%s", ($2 == "address" ? ", address " $4 : ", route " $5) }')
    if [ -n "$unknown" ]; then note "also: ""no file of the network has this, which goes from $1 to $2 until the next boot; if something sets it at a boot, correct that: ${unknown#, }"; fi
}

# lines_naming OLD NEW: prints "WHERE: LINE" of what is in use or in force, and of what the next start of a service
# or of the node reads.
lines_naming() {
    commands=$(new_network whole everywhere | sed -n 's|^[[:blank:]]*\([a-z-]*up[[:blank:]]\)|/etc/network/interfaces: \1|p')
    {
        stands_on "$1" "$2"
        printf '%s\n' "$commands"
        # The rules that the file is to make for the heir are as good as in force; but of two for NAT the older counts.
        printf '%s\n' "$commands" | grep -w -F -e "$2" | grep -v -e "--to[a-z-]* $2" |
            sed -n 's/.*tables.* -[AI] /to come: -A /p; s/.* rule add /to come: /p'
        rules_in_force | sed 's/^[0-9]*:*[[:blank:]]*/in force: /'
        files_of "$1" "$2"
        # The scripts that these and the file's lines call are read, too.
        # shellcheck disable=SC2046 # names without blanks
        grep -r -s -I -H -w -F -e "$1" -e "$2" \
            --exclude='*.sample' --exclude='*.bak' --exclude='*.orig' --exclude='*~' --exclude='*.*-old' \
            $({
                printf '%s\n' "$commands"
                grep -r -s -h -e '' /etc/rc.local /etc/cron* /var/spool/cron /etc/systemd/system \
                    /etc/rc.d/rc.local /etc/network/if-*.d /etc/net/*-p* /etc/net/ifaces/*/if*-p*
            } | called_scripts) \
            /etc/rc.local /etc/rc.d/rc.local /etc/cron* /var/spool/cron /etc/systemd/system /etc/sysctl.* \
            /etc/network/if-*.d /etc/network/routes /etc/net/*-p* /etc/net/sysctl.conf "$sshd_config" "$sshd_config.d" \
            /etc/iptables* /etc/nftables* /etc/ufw /etc/ferm /etc/shorewall /etc/firewalld/zones \
            "/etc/pve/nodes/$node/host.fw" /etc/sysconfig /etc/default \
            /etc/dnsmasq.* /etc/kea /etc/ra* /etc/ndppd.conf /etc/keepalived /etc/ucarp /etc/frr /etc/quagga \
            /etc/bird* /etc/wireguard /etc/openvpn /etc/ipsec.* /etc/swanctl /etc/ppp/peers /etc/samba /etc/iscsi
    } | tr -d "\"'\r" | sed 's/:[[:blank:]]*/: /; s/ *$//' | grep -v -E -e '^[^:]*: ([#;]|//|Description=|GRUB_)' |
        awk -v old="$1" -v new="$2" -v addresses="$(ip -o address show dev "$1" scope global 2>/dev/null | wc -l)" '
            index($0, old) || index($0, new) || addresses > 0 && /^in force: .*[+*]/'
}

# called_scripts <TEXT: prints the paths of people's own scripts that stand in it, but not in its remarks.
called_scripts() {
    grep -v -e '^[[:blank:]]*#' | grep -o -E -e '/(root|opt|usr/local|etc|home|srv)/[^] ;|&<>()"]+' |
        grep -E -e '^/(root|opt|usr/local|etc/network)/|[.]sh$' | grep -v -F -e "$switch/" | sort -u
}

# stands_on NIC [HEIR]: prints what no longer works on a port of a bridge: interfaces of certain kinds, and programs
# that are bound to the NIC. Clients of DHCP are started anew with the network. VLANs do not work on a port of a bond,
# nor on a bridge that gives its address to a NIC, and its port with it. Of an address it prints who listens there.
stands_on() {
    kinds='macvlan|macvtap|ipvlan|ipvtap'
    new_upper=$(printf '%s\n' "$network_state" | sed -n "s/^ip link set $1 master //p")
    if [ -z "$new_upper" ] && [ -d "/sys/class/net/$1/bridge" ]; then new_upper=${2:-}; fi
    if [ -n "$new_upper" ] && ! is_word "$new_upper" "$network_bridges"; then kinds="$kinds|vlan"; fi
    # Described VLANs that are to stand on another interface.
    leaving=$(printf '%s\n' "$network_state" | sed -n "/ link $1 type /d; s/^ip link add \([^ ]*\) link .*/\1/p" | tr '\n' ' ')
    {
        ip -d -o link show
        ss -a -n -p -t -u -w
    } 2>/dev/null | awk -v nic="$1" -v leaving=" $leaving" -v kinds=" ($kinds) " '
        $2 ~ "@" nic ":$" && $0 ~ kinds {
            sub(/@.*/, "", $2)
            if (!index(leaving, " " $2 " ")) print "in use: " $2 " stands on " nic
        }
        / (vxlan|gre|gretap|ipip|sit) / && index($0 " ", " dev " nic " ") {
            sub(/[@:].*/, "", $2)
            print "in use: " $2 " is a tunnel over " nic
        }
        ($5 ~ "%" nic ":" || $2 == "LISTEN" && $5 ~ "^[[]?" nic "]?:") && $5 !~ /^\[?fe80:|:(68|546)$/ && !seen[$5]++ {
            program = match($0, /"[^"]*"/) ? substr($0, RSTART + 1, RLENGTH - 2) : "a program"
            print "in use: " program " is bound to " nic " (" $5 ")"
        }'
}

# --- What goes on running after a switch of the network

# all_that_runs: prints it as commands, but for the addresses that a program gives to whichever node is up. Another
# node may have those by the time that the old network comes back.
all_that_runs() {
    {
        grep -r -s -h -e '' /etc/keepalived /etc/ucarp /etc/default/ucarp /var/lib/pacemaker/cib/cib.xml |
            sed 's/^/wandering /'
        network_text | sed 's/^/files /'
        what_runs | sed 's/^/running /'
        what_is_set | sed 's/^/running /'
    } | awk "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, "") }
        $1 == "ucarp-vip" { is_shared[$2] }
        part != "running" { note_words(part); next }
        $2 == "address" && (bare($4) in is_shared) { next }
        $2 == "address" && (("wandering", bare($4)) in has_word) && !(("files", bare($4)) in has_word) { next }
        { print }'
}

# carried: prints what has to run after the switch, too, as commands for whoever has the address then: with an address
# all that hangs on its interface goes to the one that gets it. Only what nobody but the old files says is let go, and
# what comes by itself: leases, and the routes of daemons.
carried() {
    {
        sed 's/^/described /' "$switch/state"
        grep -r -h -e '' "$switch/old" | sed 's/^/old /'
        grep -r -h -e '' "$switch/new" | sed 's/^/new /'
        network_text | sed 's/^/files /'
        sed -n -e 's/^ip address/holders &/p' -e 's/^ip link add/holders &/p' -e 's/^ip link .* master/holders &/p' "$switch/before"
        for made in $network_interfaces; do echo "/sys/class/net/$made"/upper_*; done |
            sed 's/[^ ]*upper_//g; s/^/uppers /'
        if [ "$call" = apply ]; then new_network addresses | sed 's/^/leaving /; s/=.*//'; fi
        sed 's/^/running /' "$switch/before"
        if [ "$call" = rollback ]; then first_links | sed 's/^/first /'; fi
    } 2>/dev/null | awk -v ours=" $network_interfaces " "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, "") }
        part ~ /^(old|new|files)$/ {
            note_words(part)
            if (sub(/^[^#]* route (add|replace) /, "")) has_route[part, $1 $3 $5]
            next
        }
        part == "leaving" { is_leaving[$1]; next }
        part == "uppers" { for (i = 1; i <= NF; i++) if (!index(ours, " " $i " ")) is_stacked[$i]; next }
        {
            name = interface()
            is_ours = index(ours, " " name " ")
            is_way_out = $5 == "default" && !/ table /
            place = bare($2 ~ /^(address|link)$/ || $5 == "lladdr" ? $4 : is_way_out ? $7 : $5)
            comes_by_itself = / (valid_lft|expires) / || / proto / && !/ proto (boot|static|kernel)( |$)/
        }
        part == "described" { describe(); next }
        part == "holders" {
            nic = name
            if ($2 == "address") note_address(place)
            if (/ valid_lft / && place !~ /:/) is_leased[name]
            if ($3 == "add") is_stacked[$4]
            if ($5 == "master") is_port[$4]
            next
        }
        part == "first" {
            if (is_ours ? $1 == "sysctl" || $2 == "link" || is_still_by_hand() : ($0 in is_down)) print
            next
        }
        { runs[place] }
        $1 == "sysctl" { if (is_setting_carried()) print; next }
        $2 == "link" { carry_link(); next }
        # A rollback takes our interfaces back to what they were at first.
        is_ours && !is_described && !is_commanded($5 $7 $9) { next }
        # The first way out gives way to the described one, and that of a lease goes with it. Others have a metric.
        is_ours && is_way_out {
            is_first = !ways_out[$2]++ && ($2 in has_gateway)
            if ($2 == "-6" && !/ metric 1024 / && !(("files", place) in has_word)) is_first = 0
            if (!ways_out[$2, name]++ && $2 == "-4" && (name in is_leased) || is_first || !/ metric /) next
        }
        # Beside an address that gives way ifupdown2 may lose one, which its cache still has (addr_add in nlcache.py).
        $2 == "address" && (place in holder || is_ours && place in is_leaving) { if (stays[name, $4]) print; next }
        # Another router is described.
        $3 == "route" && place != "" && (place in is_way) && !/ table / { next }
        is_gone(place) || comes_by_itself { next }
        # With an interface or an address goes its rule. A route goes on without it.
        $3 == "rule" && match($0, / [io]if [^ ]+/) && is_gone(substr($0, RSTART + 5, RLENGTH - 5)) { next }
        match($0, / (src|from) [^ ]+/) && is_gone(bare(substr($0, RSTART + 5, RLENGTH - 5))) {
            if ($3 == "rule") next
            sub(/ src [^ ]+/, "")
        }
        { print renamed($0, name, heir_of(name)) }

        # is_gone(ADDRESS): only the old files have it.
        function is_gone(place) {
            sub(/^ /, "", place)
            return place != "" && (("old", place) in has_word) && !(("new", place) in has_word)
        }
        # is_commanded(ROUTE): a command that stays makes it. If that is of another interface, it does not run again.
        function is_commanded(route) {
            if ($6 != "via" || !(("new", name) in has_word)) return 0
            return ("new", route) in has_route || ("files", route) in has_route && !(("old", route) in has_route)
        }
        function is_still_by_hand() {
            if (!(place in runs) || comes_by_itself) return 0
            return / (lladdr|table) |^ip -4 .* metric / || !(("files", place) in has_word || ("new", place) in has_word)
        }
        function describe() {
            is_described = 1
            read_state()
            # A bridge follows the MTU that its port gets back (br_mtu_auto_adjust in the kernel).
            if ($5 == "mtu") { has_mtu[$4]; is_mtu_described = 1; print }
            if ($2 == "address") stays[name, $4] = 1
            if ($3 == "route" && $5 != "default") is_way[place]
            if ($2 == "address" && place ~ /:/) has_ipv6[name]
            # ifupdown2 cannot add it while another interface still has it (_add_delete_gateway in addons/address.py).
            if (is_way_out) { has_gateway[$2]; print $0 ($2 == "-4" ? " onlink" : "") }
        }
        # A port stays one, unless only the old files say so. An MTU that is not the usual one stays, and goes with the
        # address, too. What stands on an interface may have to follow a described one.
        function carry_link(    to) {
            # What somebody has taken down stays so, though its files bring it up; in a rollback if it was so at first.
            if ($5 == "down" && !is_ours && ("files", place) in has_word) { if (is_described) print; else is_down[$0] }
            if ($5 == "up") up[name] = "\n" $0
            if ($5 == "master" && !is_ours)
                if (!(("old-port", name) in has_word) || ("new-port", name) in has_word) print $0 up[name]
            if (/ (promisc|qlen|stp_state|ageing_time|mcast_[a-z]*) / && (is_described || !is_ours)) print
            if ($5 != "mtu" || $6 == 1500 || name in is_stacked || name == "lo" || is_ours && !is_described) return
            if (!is_ours && is_mtu_described) return
            to = heir_of(name)
            if (!(name in has_mtu)) print
            if (to != name && !(to in has_mtu) && !(name in is_port)) print "ip link set", to, "mtu", $6
        }
        # is_setting_carried: it is not what each interface begins with. A port has its own from whoever made it one.
        function is_setting_carried(    setting, value) {
            split($4, setting, "=")
            value = setting[2]
            sub(/conf\/[^\/]*\//, "conf/default/", setting[1])
            if (name == "") usual[setting[1]] = value
            if ($4 ~ /\/all\//) return value != 0
            # Where the node is a router ifupdown2 lets go of that for one that gets a lease.
            if ($4 ~ /ipv4.*\/forwarding=1/ && name != "" && usual[setting[1]] == 1) return 1
            if (name == "" || value == usual[setting[1]] || is_ours && (!is_described || name in is_port)) return 0
            if ($4 ~ /disable_ipv6/ && (heir_of(name) in has_ipv6)) return 0
            $4 = renamed($4, name, heir_of(name))
            return 1
        }'
}

# first_links: prints how our interfaces were before our first switch, as far as no file says it.
first_links() {
    grep -s -v -E -e '^ip link .* (up|down|mtu|master|vlan|vlan_filtering|bond)( |$)' "/run/pvegen/$cluster.ran"
    # Classic ifupdown leaves an MTU that its file no longer has.
    grep -s ' mtu ' "$state_dir/links" | while read -r named size; do
        grep -r -h -e '' "$switch/new" | awk -v name="$named" '
            $1 == "iface" { is_it = $2 == name }
            is_it && /^([^#]*[ \t])?mtu[ \t]/ && ($1 == "mtu" || $0 ~ name "|IFACE") { has_mtu = 1 }
            END { exit !has_mtu }' || printf 'ip link set %s %s\n' "$named" "$size"
    done
    grep -s ' down$' "$state_dir/links" | sed 's/^/ip link set /'
}

# --- Rules of the firewall, which commands and hooks of the network make, and may wipe out

# rules_in_force: prints those of routing and of the firewall; what nft shows of the chains of iptables only once.
rules_in_force() {
    { ip rule show; ip -6 rule show; filters_now | cut -d ' ' -f 2-; } 2>/dev/null | awk '
        /^# Generated by/ { family = !/nf_tables/ ? "" : /ip6/ ? "ip6" : "ip" }
        sub(/^[*]/, "") { table = $1 }
        sub(/^:/, "") { is_shown[family, table, $1] }
        $1 == "table" { family = $2; table = $3 }
        /[{]$/ { is_twice = (family, table, $2) in is_shown }
        !is_twice'
}

# filters_now: prints the rules of iptables, ip6tables and nft, each line behind the name of its program.
filters_now() {
    for filter in iptables ip6tables; do "$filter-save" | sed "s/^/$filter /"; done
    nft list ruleset | sed 's/^/nft /'
} 2>/dev/null

# repairs old|new: prints commands for when that network has come up. They delete the rules of routing that only the
# other one's files make, which ifreload leaves; and they bring back lost rules of the firewall.
repairs() {
    grep -r -e '^[^#]* rule add ' "$switch/old" "$switch/new" 2>/dev/null | awk -v staying="$switch/$1/" '
        match($0 ";", /ip (-[46] )?rule add [-A-Za-z0-9 .\/:_]*([;&|]| 2>)/) {
            rule = substr($0, RSTART, RLENGTH - 1)
            sub(/ 2$/, "", rule)
            stays[rule] += index($0, staying) == 1
        }
        END { for (rule in stays) if (!stays[rule] && sub(/ add /, " del ", rule)) print rule }'
    lost_filters
}

# lost_filters: prints commands that bring back what is gone since the switch began: whole tables of nft, and each rule
# of iptables in its old place, unless the old files delete it or pve-firewall makes it.
lost_filters() {
    if [ ! -s "$switch/before" ]; then return 0; fi # a boot has come between
    {
        grep -r -h -e 'tables.* -D ' "$switch/old" | sed 's/.* -D /deleted - -A /'
        filters_now | sed 's/^/now /'
        sed 's/^/before /' "$switch/filters"
    } 2>/dev/null | awk "$awk_names$awk_rules"'
        { part = $1; filter = $2; sub(/^[^ ]+ [^ ]+ /, "") }
        part == "deleted" { deleted[in_pairs($0)]; next }
        /^([*]|table )/ { table = filter " " $0; heading = $0 }
        # nft may show the tables of iptables, too.
        /^[*]/ { runs["nft table " (filter ~ /6/ ? "ip6 " : "ip ") substr($0, 2) " {"] }
        part == "now" { runs[table]; runs[table, /^:/ ? $1 : $0]++; size[table, $2]++; next }
        /PVEFW|PVESIG/ && !runs[table, $0] { next }
        /^:/ && !runs[table, $1] && $2 != "ACCEPT" || /^\t/ && !(table in runs) { put($0) }
        /^-A / { at = ++place[table, $2] }
        /^-A / && runs[table, $0]-- <= 0 && !is_among($0, deleted) {
            if (at > ++size[table, $2]) at = place[table, $2] = size[table, $2]
            put("-I " $2 " " at substr($0, length($2) + 4))
        }
        /^(COMMIT|})/ && is_begun { print $0 "\nEND"; is_begun = 0 }
        function put(line) {
            if (!is_begun++) print (filter == "nft" ? "nft -f -" : filter "-restore --noflush") " <<\"END\"\n" heading
            print line
        }'
}

# shellcheck disable=SC2016
awk_rules='
    # is_among(RULE, RULES): one of these is the same. People write its words in another order than the kernel.
    function is_among(rule, rules,    one) {
        rule = in_pairs(rule)
        for (one in rules) if (has_all(one, rule) && has_all(rule, one)) return 1
        return 0
    }
    # in_pairs(RULE): in one spelling, with each option and its value as one word.
    function in_pairs(rule) {
        rule = " " rule
        gsub(/["\047]|\/32| -[mt] [a-z]+| from all| pr[ie][a-z]* [0-9]+| [0-9]?[|&;>].*/, "", rule)
        sub(/ table /, " lookup ", rule)
        sub(/ --to-[a-z]+/, " --to", rule)
        while (match(rule, / (!|-[^ =]*|from|to|[io]if) /))
            rule = substr(rule, 1, RSTART + RLENGTH - 2) "=" substr(rule, RSTART + RLENGTH)
        return rule " "
    }
'

# --- Names, and ssh

# want_hosts <<END: /etc/hosts gives these names these addresses, and no others. The node resolves them so. Lines are
# "ADDRESS WHOLE-NAME SHORT-NAME"; they stand before all that are not for the loopback.
want_hosts() {
    look_member
    # What check has found with the requirements still is so.
    if [ "$call-$phase" != check-want ]; then
        host_lines=$(cat)
        foreign_hosts=$(printf '%s\n' "$host_lines" | list_foreign_hosts)
        hosts_text=$(printf '%s\n' "$host_lines" | new_hosts && printf x) || hosts_text=''
    fi
    need_hosts_kept
    want_content /etc/hosts "$hosts_text" '' edited
    expect_names <<END
$host_lines
END
}

# need_hosts_kept: requires that cloud-init does not write /etc/hosts anew at each boot (its templates/hosts.*.tmpl).
need_hosts_kept() {
    if [ "$phase" = want ] || [ ! -d /etc/cloud ]; then return 0; fi
    # A package that was removed leaves its files of settings.
    if [ "$(dpkg-query -W -f '${db:Status-Status}' cloud-init 2>/dev/null)" = config-files ]; then return 0; fi
    cloud_says=$(grep -h -s -E -e "^(# Your system has configured ')?manage_etc_hosts" \
        /etc/hosts /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg | tail -n 1)
    case $cloud_says in
        '' | *[Ff]alse* | *no | *off) ;;
        *) need "cloud-init does not rewrite /etc/hosts at each boot; found: $cloud_says" 'Turn it off: touch /etc/cloud/cloud-init.disabled. Otherwise the node'\''s name becomes a loopback address at the next boot, and pve-cluster does not start.' test -e /etc/cloud/cloud-init.disabled ;;
    esac
}

# may_have_more NAME: tells whether it may have further addresses: a create or join could take the wrong one of this
# node.
may_have_more() {
    [ -z "$other_nodes" ] || [ "$1" != "$node" ] || is_member
}

# list_foreign_hosts <<END: prints "NAME=ADDRESS " for each entry of /etc/hosts that gives a node an address that cannot
# be its own. The input lines are as for want_hosts.
list_foreign_hosts() {
    awk '
        part == "want" { if (NF) node[tolower($2)] = node[tolower($3)] = $3 " " $1; next }
        {
            sub(/[#\r].*/, "")
            for (i = 2; i <= NF; i++)
                if (tolower($i) in node && !seen[node[tolower($i)], $1]++) print node[tolower($i)], $1
        }
    ' part=want - part=have "$(existing /etc/hosts)" | while read -r entry_name entry_described entry_address; do
        if is_foreign_address "$entry_name" "$entry_described" "$entry_address"; then
            printf '%s=%s ' "$entry_name" "$entry_address"
        fi
    done
}

# is_foreign_address NAME DESCRIBED ADDRESS: returns whether ADDRESS cannot belong to the node with this name and this
# described address. A name may have further addresses in other networks, which the description need not list.
is_foreign_address() {
    case $3 in "$2" | 127.* | ::1) return 1 ;; esac
    if is_word "$1=$3" "${further_addresses:-}"; then return 1; fi
    if is_local_address "$3"; then
        [ "$1" != "$node" ]
        return
    fi
    connected_network=$(ip -4 route show match "$3" proto kernel 2>/dev/null)
    if [ -n "$connected_network" ] && [ "$connected_network" = "$(ip -4 route show match "$2" proto kernel)" ]; then
        return 0
    fi
    # At its next start pmxcfs takes the first answer for this node's address (lookup_node_ip in pmxcfs.c).
    [ "$1" = "$node" ] && is_local_address "$2" &&
        [ "$3" = "$(getent ahosts "$1" | awk '$1 !~ /^(127[.].*|::1)$/ && !found++ { print $1 }')" ]
}

# is_local_address ADDRESS: returns whether an interface of this node has it.
is_local_address() {
    [ -n "$(ip -o address show to "$1" 2>/dev/null)" ]
}

# new_hosts <<END: prints the file with these lines between two marks of ours, but for those that it has elsewhere.
new_hosts() {
    single_name=$(may_have_more "$node" || echo "$node")
    awk -v tag="pvegen $cluster: names" -v members=" $member_nodes " -v single="$single_name" \
        -v foreign=" ${foreign_hosts:-}" '
        # A name may have a further address: behind its own, or one of this node, or of the other version of IP.
        function may_stay(name, there, wanted,    line, word) {
            if (single != "" && index(name ".", single ".") == 1 || there ~ /^(127[.].*|::1)$/) return 0
            if (index(tolower(foreign), " " short[wanted] "=" tolower(there) " ")) return 0
            while (("ip -o address show scope global" | getline line) > 0) if (split(line, word, /[ \/]+/)) is_own[word[4]]
            return (name in is_right) || (there in is_own) || (there ~ /:/) != (wanted ~ /:/)
        }
        part == "want" && NF {
            order[++count] = $1
            ours[$1] = $0 "\n"
            # Where no domain is described, any is right.
            called[$1] = "^ " tolower($2 ~ /[.]localdomain$/ ? $3 "[. ]" : $2 " ")
            short[$1] = tolower($3)
            address[tolower($2)] = address[tolower($3)] = $1
        }
        part == "want" { next }
        { sub(/\r$/, "") }
        $0 == "# BEGIN " tag, $0 == "# END " tag {
            # Whom nobody describes any more is known by its name as long as it is a member.
            if (NF == 3 && index(members, " " $3 " ") && !(tolower($3) in address)) still = still $0 "\n"
            for (i = 2; i <= NF; i++) if (tolower($i) in address && address[tolower($i)] == $1) is_right[tolower($i)]
            is_half = $0 != "# END " tag
            next
        }
        NF && !/^[ \t]*#/ {
            left = ""
            for (i = 2; i <= NF && $i !~ /^#/; i++) {
                wanted = tolower($i) in address ? address[tolower($i)] : $1
                if (wanted == $1 || may_stay(tolower($i), $1, wanted)) left = left " " $i
                if (wanted == $1) { is_right[tolower($i)]; is_theirs[$1, tolower($i)] }
            }
            # The first line of an address says what it is called.
            if (!seen[$1]++ && ($1 in called) && (tolower(left) " ") ~ called[$1]) is_called[$1]
            if (split(left, word, " ") < i - 2) $0 = $1 left (match($0, /[ \t]#.*/) ? substr($0, RSTART) : "")
            if (left == "") next
            if ($1 !~ /^(127[.].*|::1)$/) is_behind = 1
        }
        { text[is_behind + 0] = text[is_behind + 0] $0 "\n" }
        END {
            if (is_half) exit 1
            for (one in is_called) if ((one, short[one]) in is_theirs) ours[one] = ""
            for (i = 1; i <= count; i++) block = block ours[order[i]]
            if (block still != "") block = "# BEGIN " tag "\n" block still "# END " tag "\n"
            printf "%s", text[0] block text[1]
        }' part=want - part=have "$(existing /etc/hosts)"
}

# expect_names <<END: waits until each name is its address, and back. Lines are as in /etc/hosts.
expect_names() {
    while read -r name_address name_whole name_short && [ -n "$name_short" ]; do
        expect "$name_short resolves to $name_address, and back" 5 \
            "See: getent ahosts $name_short; grep $name_short /etc/hosts; grep hosts: /etc/nsswitch.conf. An earlier line, or DNS, says something else." \
            resolves "$name_short" "$name_address" "$name_whole"
    done
}

# resolves NAME ADDRESS [WHOLE-NAME]: tells whether it has this address ("": any one) and no other, unless it may have
# more; and whether that has this name, in any domain where none is described.
resolves() {
    actual=$(getent ahosts "$1" | awk '!seen[$1]++ { print $1 }')
    if printf '%s\n' "$actual" | grep -q -x -F -e "${2:--}" && may_have_more "$1"; then
        for resolved in $actual; do
            if is_foreign_address "$1" "$2" "$resolved"; then return 1; fi
        done
        actual=$2
    fi
    if [ "$actual" != "${2:-$actual}" ]; then return 1; fi
    # The line of the address may begin with a name that the node had before.
    actual=$(getent hosts "$actual" | awk -v name="$1" '{ print tolower($3) == name ? name : tolower($2) }')
    whole=${3:-}
    case $actual in "$1" | "${whole%localdomain}"*) ;; *) return 1 ;; esac
}

# resolves_to_own NAME: tells whether the name's address is on an interface of this node.
resolves_to_own() {
    actual=$(getent ahosts "$1" | awk 'NR == 1 { print $1 }')
    [ -n "$actual" ] && [ -n "$(ip -o address show to "$actual" scope global)" ]
}

# sshd_accepts [FILE]: it can read this configuration, or its own as it is.
sshd_accepts() {
    if sshd_error=$(/usr/sbin/sshd -t ${1:+-f "$1"} 2>&1); then return 0; fi
    note "$sshd_error"
    return 1
}

# ssh_to [NAME=]ADDRESS COMMAND...: runs it there as root, by key alone, never asking; a member is known by its name.
ssh_to() {
    name_to_ssh "$1"
    ssh_address=${1#*=}
    shift
    # The lock and the log are not for what ssh leaves running.
    # shellcheck disable=SC2086 # they are words
    LC_PVE_TICKET=pvegen ssh -n $ssh_options -o BatchMode=yes -o ConnectTimeout="$limit_ssh" \
        -o ServerAliveInterval=5 "root@$ssh_address" "$@" 8>&- 9>&-
}

# name_to_ssh [NAME=]ADDRESS: sets $ssh_options, by which Proxmox VE knows a member (PVE/SSHInfo.pm:
# ssh_info_to_ssh_opts): its name, and from pve-cluster 8.0.6 on the host key that it has put into /etc/pve.
name_to_ssh() {
    ssh_options=''
    if [ "$1" != "${1#*=}" ]; then ssh_options="-o HostKeyAlias=${1%%=*}"; fi
    known_file=/etc/pve/nodes/${1%%=*}/ssh_known_hosts
    if [ -r "$known_file" ] && ! package_older pve-cluster 8.0.6; then
        ssh_options="$ssh_options -o UserKnownHostsFile=$known_file -o GlobalKnownHostsFile=none"
    fi
}

# --- The cluster, the node's certificate and its web interface

# pmxcfs_is_up: tells whether /etc/pve is mounted.
pmxcfs_is_up() {
    [ -L /etc/pve/local ]
}

# need_bare_mountpoint: nothing was written to /etc/pve while pmxcfs was down. It would not replace that.
need_bare_mountpoint() {
    strays=$(pmxcfs_is_up || ls -A /etc/pve 2>/dev/null)
    need "no files lie in the mount point of pmxcfs, /etc/pve; found: ${strays:-none}" 'They were written while it was down. Move them away, and look at them when it is up: mkdir -p /root/etc-pve && find /etc/pve -mindepth 1 -maxdepth 1 -exec mv {} /root/etc-pve/ '\'';'\''' test -z "$strays"
}

# need_database_log: requires that pmxcfs does not write to a deleted write-ahead log, which loses its changes. Opening
# config.db with SQLite while pmxcfs runs deletes the log, and the scripts of an earlier release did that.
need_database_log() {
    pmxcfs_pid=''
    read -r pmxcfs_pid 2>/dev/null </run/pve-cluster.pid
    if [ -z "$pmxcfs_pid" ]; then return 0; fi
    need 'changes of /etc/pve are kept on this node'\''s disk' 'pmxcfs writes to a deleted log (config.db-wal), so its changes are not saved. First keep a copy: cp -r /etc/pve /root/etc-pve; then restart it: systemctl restart pve-cluster; then copy back whatever is missing.'' ''In a cluster, repair one node at a time, while the others are up.' \
        test -z "$(find "/proc/$pmxcfs_pid/fd" -lname '*/config.db-wal (deleted)' 2>/dev/null)"
}

# look_member: sets $member_cluster and $member_nodes, by pmxcfs or, while that is down, by corosync's own copy.
look_member() {
    member_file=/etc/pve/corosync.conf
    if [ -e /etc/corosync/authkey ] && ! pmxcfs_is_up; then member_file=/etc/corosync/corosync.conf; fi
    member_cluster='' member_nodes=''
    if [ ! -f "$member_file" ]; then return 0; fi
    while read -r member_key member_value; do
        case $member_key in
            cluster_name:) member_cluster=$member_value ;;
            name:) member_nodes="${member_nodes:+$member_nodes }$member_value" ;;
        esac
    done <"$member_file"
}

# is_member: tells whether this node is in a cluster.
is_member() {
    look_member
    [ -n "$member_cluster" ]
}

# need_own_cluster [ADDRESS]: a node in a cluster is in this one, by its name and address.
need_own_cluster() {
    look_member
    if [ "$phase" = want ] || [ ! -e "$member_file" ]; then
        return 0
    elif [ "$member_cluster" = "$cluster" ] && is_word "$node" "$member_nodes" &&
        { [ -n "$other_nodes" ] || [ "$member_nodes" = "$node" ]; }; then
        known_as=$(members | sed -n "s/.*\"$node\":{[^}]*\"ip\":\"\([^\"]*\)\".*/\1/p")
        known_as=${known_as:-${1:-}}
        need "this node is in cluster $cluster, as $known_as" "The description says ${1:-}. This script does not change a member's address: the node would lose its cluster. Describe its present one; or it leaves and joins anew, as this writes down on the desk: pvegen diff --runbook change" \
            test "${1:-$known_as}" = "$known_as"
    else
        need_failed "this node is in cluster ${member_cluster:--} of ${member_nodes:--}, not $node in cluster $cluster" "Use the script that was built for that cluster. This one never removes a node; on another node there: pvecm delnode $node."" $removed_do"
    fi
}

# What to do on a node that was removed from its cluster.
removed_do="If $node was removed from its cluster (the others do not list it: pvecm nodes), or that is only corosync's example, back up its guests, then clean it, here: systemctl stop pve-cluster corosync; mv --backup=numbered /var/lib/pve-cluster/config.db* /root/; rm -f /etc/corosync/authkey /etc/corosync/corosync.conf; systemctl start pve-cluster; and apply again: it joins as a new node. Never start guests here that the old cluster still has."

# members: prints what pmxcfs says of the cluster, on one line.
members() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members
}

# want_certificate: this node's certificate is there, and of the cluster's authority. pveproxy makes it when it starts,
# unless /etc/pve is not up then; a join that was cut short leaves one that another authority has signed.
want_certificate() {
    if [ "$phase" = need ] || ! pmxcfs_is_up; then return 0; fi
    certificate=/etc/pve/local/pve-ssl.pem
    if [ ! -s "$certificate" ] || is_of_other_cluster "$certificate"; then
        differs "$certificate" 'change' '' make_certificate
    else
        same "$certificate"
    fi
}

# is_of_other_cluster CERTIFICATE: tells whether the authority of another Proxmox VE has signed it. One that none has
# signed somebody has put there; and what else openssl finds, such as its age, is PVE's affair.
is_of_other_cluster() {
    case $(openssl verify -CAfile /etc/pve/pve-root-ca.pem "$1" 2>&1) in
        *'error 7 '* | *'error 18 '* | *'error 19 '* | *'error 20 '* | *'error 21 '*) ;;
        *) return 1 ;;
    esac
    openssl x509 -noout -issuer -in "$1" 2>/dev/null | grep -q -e 'Proxmox Virtual Environment' -e 'PVE Cluster Manager CA'
}

# api_answers ADDRESS: the web interface's version call answers; without a ticket "401" is its answer.
api_answers() {
    api_address=$1
    # On a single node a proxy may be in front of it.
    if [ -z "$other_nodes" ] && grep -q -s -e '^LISTEN_IP=.\{0,1\}127[.]' /etc/default/pveproxy; then
        api_address=127.0.0.1
    fi
    actual=$(printf 'GET /api2/json/version HTTP/1.0\r\n\r\n' |
        timeout 10 openssl s_client -quiet -connect "$api_address:8006" 2>/dev/null | awk '{ print $2; exit }')
    [ "$actual" = 200 ] || [ "$actual" = 401 ]
}

# --- Only with ifupdown: its files, the described lines in them, and all others as they are

# network_text: all that /etc/network/interfaces and the files that it takes in say; what goes on behind a backslash is
# one line.
network_text() {
    # shellcheck disable=SC2046
    cat /etc/network/interfaces $(sourced_files) 2>/dev/null | sed -e ':next' -e '/^[[:blank:]]*#/b' -e '/\\\r*$/N; s/\\\r*\n/ /; t next'
}

# sourced_files: prints patterns. "source" takes one, "source-directory" a folder (interfaces(5) of ifupdown).
sourced_files() {
    awk '
        { sub(/\r$/, "") }
        $1 ~ /^source/ {
            if ($2 !~ /^\//) $2 = "/etc/network/" $2
            print $2 ($1 == "source" ? "" : "/*")
        }' /etc/network/interfaces 2>/dev/null
}

# goes_down BRIDGE: it does in the switch. ifreload leaves alone what is as the file says, classic ifupdown does not.
goes_down() {
    if is_word "$1" "$network_bridges"; then return 0; fi
    # A rollback takes away what an earlier description had.
    if [ "$call" = rollback ] && grep -r -q -s -E -e "^[[:blank:]]*iface[[:blank:]]+$1[[:blank:]]" "$switch/old" &&
        ! grep -r -q -s -E -e "^[[:blank:]]*iface[[:blank:]]+$1[[:blank:]]" "$switch/new"; then return 0; fi
    [ -n "${is_classic:-}" ] && network_text | grep -q -w -E -e "iface[[:blank:]]+$1"
}

# guests_stay: tells whether the switch leaves them on their bridges. ifreload of Proxmox VE does, as long as the bridge
# is there (bridge-ports-condone-regex in addons/bridge.py); that of Debian does not.
guests_stay() {
    if [ -n "${is_classic:-}" ] || [ "$call" = rollback ]; then return 1; fi
    case $network_lacks in *vlan_filtering*) return 1 ;; esac
    grep -q -s -F -e 'tap|veth' /usr/share/ifupdown2/addons/bridge.py
}

# can_stay INTERFACE: tells whether an apply need not clear it. It must if it leaves a bridge or bond, or joins
# one with a label; or if a described address meets a lease or a peer (process_addresses in addons/address.py).
can_stay() {
    if [ ! -s "$switch/state" ]; then return 1; fi
    if grep -q -e "^ip address .* dev $1\$" "$switch/state"; then
        if grep -q -E -e " (valid_lft|peer) .* dev $1\$" "$switch/before"; then return 1; fi
    fi
    if grep -q -e " $1 master " "$switch/state" && ip address show dev "$1" | grep -q -e " $1:[^ ]"; then return 1; fi
    [ ! -e "/sys/class/net/$1/master" ] || grep -q -e " $1 master " "$switch/state"
}

# interfaces_of_others: prints those that are there and have a stanza, but are not described.
interfaces_of_others() {
    for named in $(network_text | awk '$1 == "iface" { print $2 }' | sort -u); do
        if [ -e "/sys/class/net/$named" ] && ! is_word "$named" "$network_interfaces"; then echo "$named"; fi
    done
}

# want_interfaces <<END: the file has these stanzas. A line with "# if new" comes only with a new stanza, or with the
# new option before it.
want_interfaces() {
    # A check changes nothing: what it has found with the requirements still is so.
    if [ "$call-$phase" != check-want ]; then
        described_lines=$(cat)
        interfaces=$(new_network whole && printf x) || interfaces=''
    fi
    [ "$phase" = want ] || elsewhere=$(stanzas_elsewhere)
    if [ -n "$elsewhere" ]; then
        # Where other files say all that is described, nothing has to be written.
        interfaces=$(cat /etc/network/interfaces && printf x)
        [ "$(new_network whole everywhere)" = "$(network_text | awk 1)" ] ||
            need "another file describes the same interface: $elsewhere" 'Move its stanza from there into /etc/network/interfaces, then run the script again. If cloud-init has written it, stop that first: printf '\''network:\n  config: disabled\n'\'' >/etc/cloud/cloud.cfg.d/99-network.cfg' false
    fi
    case $interfaces in
        unclear:*)
            [ "$phase" = want ] || need_failed "lines of /etc/network/interfaces are ${interfaces%x}" 'List ports by their names there, in place of a pattern; give a command that sets an MTU a line of its own in that file. An interface of Open vSwitch is for people: leave it out of the description, or make a Linux bridge of it first.'
            return 0
            ;;
        *' inet keep'*) need '/etc/network/interfaces has no address of the bridge or its port that could be kept' 'Set the address in the description instead of "keep".' false ;;
    esac
    want_content /etc/network/interfaces "$interfaces" '' edited
}

# stanzas_elsewhere: prints where other files describe an interface of ours, too.
stanzas_elsewhere() {
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    # shellcheck disable=SC2046
    grep -s -E -e "^[[:blank:]]*iface[[:blank:]]+($our_names)(:[^[:blank:]]*)?[[:blank:]]" /dev/null $(sourced_files)
}

# is_made_anew BRIDGE: classic ifupdown takes away each bridge that it takes down.
is_made_anew() {
    [ -n "${is_classic:-}" ] && goes_down "$1"
}

# what_boots: prints what the files bring up, as what_runs does: addresses and ports.
what_boots() {
    network_text | awk '
        { sub(/\r$/, ""); gsub(/_/, "-", $1) }
        $1 ~ /^(auto|allow-)/ { for (i = 2; i <= NF; i++) starts[$i] }
        $1 == "iface" { name = $2; sub(/:.*/, "", name) }
        $1 == "address" { boots[name] = boots[name] "ip address add " $2 " dev " name "\n" }
        $1 == "bond-master" { boots[name] = boots[name] "ip link set " name " master " $2 "\n" }
        $1 ~ /^(bridge-ports|bond-slaves|slaves)$/ {
            for (i = 2; i <= NF; i++) if ($i !~ /^(none|regex|glob|all)$/)
                boots[name] = boots[name] "ip link set " $i " master " name "\n"
        }
        END { for (name in starts) printf "%s", boots[name] }'
}

# files_of NIC HEIR: prints commands of stanzas that call a program which we do not know with one of these names. It
# may mean the link or the address.
files_of() {
    network_text | awk "$awk_names"'
        $1 ~ /up$/ {
            for (i = split($0, one, /&&|[|][|]|;/); i > 0; i--) if (count_of_link(" " one[i]) < 0)
                if (first_word(one[i]) !~ /^(ip6?|route|ifconfig|arp|sysctl|nft|ip6?tables.*|modprobe|echo|printf|for|done|[}])$/)
                    print "a command of the interface: " one[i]
        }'
}

# --- Only with ifupdown: /etc/network/interfaces as it is to be

# new_network whole|moves|addresses [everywhere]: prints the new file; or which interface gives its address to which, as
# "eth0:vmbr0"; or which address gives way to which, as OLD=NEW. Routes and the like go with the address; what is of the
# link stays, in a stanza at the end. "everywhere": as if all that the file takes in stood there.
new_network() {
    if [ -n "${2:-}" ]; then
        interfaces_now=$(network_text | awk 1 && printf x)
    else
        interfaces_now=$(awk 1 /etc/network/interfaces 2>/dev/null && printf x)
    fi
    {
        printf '= state\n%s\n= lacks\n%s\n' "$network_state" "${network_lacks:-}"
        for part in addresses lines links; do printf '= %s\n%s' "$part" "${interfaces_now%x}"; done
        printf '= described\n%s\n' "$described_lines"
    } | awk -v mode="$1" -v is_classic="${is_classic:-}" -v own_now="${own_now:-}" "$awk_names$awk_stanzas"'
        # What goes on behind a backslash is one line.
        /\\\r?$/ && (begun != "" || $1 !~ /^#/) { begun = begun $0 "\n"; next }
        { $0 = begun $0; begun = "" }
        $1 == "=" { part = $2; if (part == "lines") find_heirs(); next }
        part == "state" { read_state(); next }
        part == "lacks" {
            lacks[$4]
            if ($3 == "del") { is_miscounted[bare($4)]; lacks[$6] }
            next
        }
        part == "described" { if (NF) describe(); next }
        $1 ~ /^(iface|auto|mapping|allow-.*|source.*|no-.*)$/ {
            stanza = $1 == "iface" ? $2 ($3 == "inet6" ? " inet6" : " inet") : ""
            sub(/\r/, "", stanza)
            nic = name(stanza)
            # An address that does not run on what is a port already stays where it is.
            if (("file-port", nic) in has_word && !(nic in wanted_by || nic in lacks)) delete heir[nic]
            to = nic in heir ? heir[nic] : nic
            gives = to != nic && stanza !~ /:/
        }
        part == "addresses" { note_addresses(); if ($1 ~ /^bridge/) note_words("file") }
        part == "lines" && gives && (sets_mtu($0) || $1 == "iface" && has_mtu_by_hook(nic)) { mtu_of[to] = mtu }
        part == "lines" && !(gives && is_of_link($0)) { take_over() }
        part == "links" && gives && ($1 == "iface" ? !is_kept[nic]++ : is_of_link($0)) {
            if (sets_mtu($0)) has_mtu[nic] = mtu
            add(nic " inet", $1 == "iface" ? "\niface " nic " inet manual" : $0)
        }
        END {
            if (mode != "whole") { print_moves(); exit }
            if (unclear != "") { printf "unclear%s", unclear; exit }
            if (!is_up["lo"]) print "auto lo\niface lo inet loopback\n"
            for (to in mtu_of) if (!has_mtu[to]) add_mtu(to, mtu_of[to])
            # What becomes a port takes frames as large as those of whom it is for.
            for (nic in above) if ((nic in lacks) && !has_mtu[nic]) {
                for (to = nic; (to in above) && !has_mtu[to];) to = above[to]
                if (has_mtu[to] > 1500) add_mtu(nic, has_mtu[to])
            }
            for (i = 1; i <= lines; i++) {
                if (i == first) for (new = i; new <= lines; new++) if (new in comes_first) {
                    print substr(line[new], 2) "\n"
                    delete line[new]
                }
                # Classic ifupdown takes no stanza without an address.
                if (!(i in line) || line[i] ~ /^\n(auto [^\n]*\n)?iface [^\n]* static$/) continue
                print (says[i] ~ / address / && !(name(of[i]) in is_stated) ? line[i] : with_new_addresses(line[i]))
            }
        }'
}

# Of new_network. line[N] is the N-th line of the new file, of[N] its stanza as "eth0 inet", says[N] what it means, in
# one spelling; at[STANZA] is where that begins.
# shellcheck disable=SC2016
awk_stanzas='
    # note_addresses(): of a line that gives some, or asks for them.
    function note_addresses(    i) {
        if (meaning($0) !~ /^ ((post-)?up ip )?address |^ iface .* (dhcp|auto) $/) return
        has_address[nic]
        for (i = 2; i <= NF; i++) note_address(bare($i))
    }

    # take_over(): a line of today, with the names that are right then.
    function take_over(    i, giver) {
        # Classic ifupdown brings up a label only after its interface.
        if (stanza == "") for (giver in heir)
            gsub("[ \t]" giver ":", " " (is_classic != "" ? heir[giver] " " : "") heir[giver] ":")
        # A bridge has no settings before it is up.
        if (to != nic && $1 == "pre-up" && /net[.\/]ipv[46].(conf|neigh)[.\/]/) sub(/pre-up/, "post-up")
        add(renamed(stanza, nic, to), /^[ \t]*#/ ? $0 : moved($0, nic, to))
        if (to != nic) is_heir[to]
        sub(/\r$/, "")
        if ($1 ~ /^a[ul]/) for (i = 2; i <= NF; i++) is_up[$i] = lines
        if ($1 == "address") address = lines
        if ($1 == "netmask" && line[address] !~ /\//) says[address] = meaning(trimmed(says[address]) "/" bits($2))
        if ($1 == "mtu") has_mtu[to] = $2 + 0
        if ($1 == "pointopoint") has_peer[renamed(stanza, nic, to)]
        if (says[lines] ~ /^ bond-master /) is_slave[nic, $2]
        if (says[lines] ~ /^ ovs-/) is_of_switch[to] = $0
    }

    # describe(): a described line is there, takes the place of one that nobody describes, or is added.
    function describe(    wish, is_command, key, old, i, fit, best, far) {
        if ($1 == "auto") { auto = is_up[$2] ? "" : $0 "\n"; return }
        if ($1 == "iface") { begin_stanza(); return }
        if ($1 == "vlan-raw-device") parent = $2
        if ($1 == "vlan-id") let_through(parent, $2)
        # A line with "# if new" comes only with a new stanza, or with the new option before it.
        if (!sub(/ # if new$/, "")) is_added = is_new
        else if (!is_added) return
        if ($1 == "mtu") has_mtu[name(stanza)] = $2 + 0
        if ($1 == "mtu" && has_mtu_by_hook(name(stanza)) && mtu != $2) refuse("mtu " mtu ", in if-up.d or rc.local")
        if ($1 == "mtu" && settle_commands(name(stanza), $2) && !(name(stanza) in lacks)) return
        if ($1 == "bridge-vids") $0 = $0 own_vlans(name(stanza))
        wish = meaning($0)
        # Of a command that is only run where another one fails that one is a test.
        sub(/^ post-up .* [|][|] /, " post-up ", wish)
        is_command = sub(/^ post-up (ip (-6 )?)?/, " ", wish)
        sub(/ dev .*/, " ", wish)
        # Of a route all but the router.
        key = is_command ? wish : " " $1 " "
        sub(/via .*/, "", key)
        for (i = 1; i <= lines; i++) {
            if (name(of[i]) != name(stanza) || !(place = index(says[i], key))) continue
            if (says[i] ~ / table / && wish !~ / table /) continue
            if ($1 ~ /(ports|slaves)$/ && loses_port(words(line[i]), name(stanza))) {
                old = i
                break
            }
            if (says[i] == wish || wish == " bridge-ports none " ||
                $1 ~ /^(post-up|address|bridge-ports|bond-slaves)$/ && covers(says[i], wish) ||
                $1 == "address" && (stanza in has_peer) && bare(trimmed(says[i])) == "address " bare($2)) {
                is_wanted[i] = 1
                if ($1 == "address" && of[i] == stanza) note_home(i)
                if (says[i] ~ /^ address / && (name(stanza) in is_heir)) speak_from(i)
                else if ($1 == "address" && (bare($2) in is_miscounted)) join_netmasks()
                return
            }
            if (is_wanted[i] || of[i] != stanza || (is_command ? wish !~ / via / : place != 1)) continue
            fit = $1 == "address" ? gives_way(value(says[i]), $2) : $1 != "gateway" || (says[i] ~ /:/) == (wish ~ /:/)
            if (fit == 1) far++
            if (fit > best) {
                best = fit
                old = i
            }
        }
        # Of several addresses in other networks nobody knows which one is on the way out.
        if ($1 == "address" && best == 1 && far > 1 && is_classic == "") old = 0
        if (!old && (wish ~ / no $/ || $1 == "bond-slaves" && are_slaves())) return
        if (name(stanza) in is_of_switch) refuse(is_of_switch[name(stanza)])
        if ($1 == "address") sub(/(dhcp|auto)[ \t\r]*$/, "static", line[at[stanza]])
        if ($1 == "address") sub(/manual[ \t\r]*$/, "static", line[note_home(old ? old : at[stanza])])
        if (!old) {
            if ($1 == "address" && !is_new) join_netmasks()
            place = is_command && (stanza in home) ? home[stanza] : at[stanza]
            if ($1 == "address" && /:/) for (i = place; of[i] == stanza; i++) if (says[i] ~ /^ address .*:/) place = i
            line[place] = line[place] "\n" $0
            is_added = 1
            return
        }
        if ($1 ~ /(ports|slaves)$/) {
            if (says[old] ~ / (all|regex|noregex) /) refuse(says[old])
            $0 = $0 further_ports(words(line[old]))
            if (NF > 2) sub(/ none/, "")
        }
        # Classic ifupdown makes a bridge by the first of its stanzas.
        for (i = at[stanza] + 1; i < old; i++) if (says[i] ~ /^ iface / && $1 == "bridge-ports") {
            line[at[stanza]] = line[at[stanza]] "\n" $0
            delete line[old]
            return
        }
        if ($1 == "address") {
            if (line[old] !~ /\//) join_netmasks()
            # Classic ifupdown has one address a stanza: one of another network stays by a command.
            if (best == 1 && (/:/ || far > 1))
                line[at[stanza]] = line[at[stanza]] "\n\tpost-up ip address replace " value(says[old]) " dev " name(stanza)
            else became[bare(value(says[old]))] = substr($2, 1, index($2 "/", "/") - 1)
        }
        line[old] = $0
        says[old] = wish
        is_wanted[old] = 1
        if ($1 != "address") return
        for (i = 1; i <= lines; i++)
            if (of[i] == stanza && says[i] ~ /^ (network|broadcast|pointopoint) /) delete line[i]
        if (name(stanza) in is_heir) speak_from(old)
    }

    # settle_commands(NIC, MTU): tells whether a command, in whichever stanza, gives it this MTU. Those that give it
    # another one would have the last word: they go, or are refused if they do more.
    function settle_commands(nic, size,    i, n, one, is_meant, is_set) {
        for (i = 1; i <= lines; i++) for (n = split(says[i], one, /&&|;/); n > 0; n--) {
            if (says[i] ~ /^ (mtu|[a-z-]*down) / || !sets_link(" " one[n]) || !sets_mtu(one[n])) continue
            # With classic ifupdown a bridge follows the MTU that its port gets afterwards.
            is_meant = name(of[i]) == nic && (one[n] ~ /[$][{]?iface/ || is_classic != "" && says[i] !~ /^ pre-up /)
            if (!is_meant && !index(one[n], meaning(nic))) continue
            if (mtu == size) is_set = 1
            else if (says[i] ~ /&&|;/ || !is_of_link(says[i])) refuse(says[i])
            else delete line[i]
        }
        return is_set
    }

    # note_home(N): where the stanza begins that has the address in this line. Described commands go there: classic
    # ifupdown runs those of an earlier stanza before the interface has it.
    function note_home(i) {
        while (i > at[stanza] && says[i] !~ /^ iface /) i--
        return home[stanza] = i
    }

    # let_through(BRIDGE, ID): a VLAN of the node itself is among those that its VLAN-aware bridge passes.
    function let_through(bridge, id,    i) {
        for (i = 1; i <= lines; i++) {
            if (of[i] != bridge " inet" || says[i] !~ /^ bridge-vids / || has_vlan(says[i], id)) continue
            sub(/[ \t\r]*$/, " " id "&", line[i])
            says[i] = says[i] id " "
        }
    }
    # own_vlans(BRIDGE): those which $0, its described VLANs, lacks.
    function own_vlans(bridge,    i, id, more) {
        for (i = 1; i <= lines; i++) if (says[i] ~ /^ iface / && index(of[i], bridge ".") == 1) {
            id = substr(name(of[i]), length(bridge) + 2)
            if (id ~ /^[0-9]+$/ && !has_vlan($0 more, id)) more = more " " id
        }
        return more
    }
    function has_vlan(vids, id,    n, word, end) {
        for (n = split(vids, word, /[ ,]+/); n > 0; n--) {
            split(word[n] "-" word[n], end, "-")
            if (id + 0 >= end[1] + 0 && id + 0 <= end[2] + 0) return 1
        }
        return 0
    }

    # refuse(LINE): nobody can tell how it would be right.
    function refuse(text) { sub(/^[ \t]+/, "", text); unclear = unclear ": " trimmed(text) }

    function add_mtu(to, size) {
        if (!((to " inet") in at)) add(to " inet", "\niface " to " inet manual")
        line[at[to " inet"]] = line[at[to " inet"]] "\n\tmtu " size
        has_mtu[to] = size
    }

    # speak_from(OWN): this address changes places with one that nobody describes: a node speaks from its first address,
    # and from its last one of IPv6.
    function speak_from(own,    other, text, i) {
        for (i = 1; i <= lines; i++) {
            if (of[i] != stanza || says[i] !~ /^ address / || is_wanted[i]) continue
            if ((says[i] ~ /:/) != (says[own] ~ /:/)) continue
            if (says[own] ~ /:/ ? i > own : i < own && !other) other = i
        }
        if (!other) return
        join_netmasks()
        line[own] = line[other]
        line[other] = "\t" trimmed(says[own])
        is_wanted[other] = 1
        is_wanted[own] = 0
        text = says[own]
        says[own] = says[other]
        says[other] = text
    }

    # join_netmasks(): puts them into the addresses. ifupdown2 takes the N-th of an interface for its N-th address, even
    # if others have theirs already (addons/address.py).
    function join_netmasks(    i) {
        for (i = 1; i <= lines; i++) if (name(of[i]) == name(stanza)) {
            if (says[i] ~ /^ netmask /) delete line[i]
            if (says[i] ~ /^ address / && line[i] !~ /\//) line[i] = "\t" trimmed(says[i])
        }
    }

    # begin_stanza(): of a described interface. One that has nothing to say of its own needs none beside that of IPv6.
    function begin_stanza() {
        stanza = $2 " " $3
        if ($4 == "manual" && !(stanza in at) && (($2 " inet6") in at)) stanza = $2 " inet6"
        is_new = is_added = !(stanza in at)
        if (is_new) add(stanza, "\n" $0)
        if (is_new && ($2 in above)) come_before(above[$2])
        if (is_new || !($2 in above)) sub(/iface[ \t]/, auto "&", line[at[stanza]])
        auto = ""
    }

    # come_before(UPPER): the new stanza does, for classic ifupdown brings up one interface after the other.
    function come_before(upper,    i) {
        i = is_up[upper]
        if (!i && ((upper " inet") in at)) i = at[upper " inet"]
        while (i > 1 && line[i - 1] ~ /^[ \t]*(#|auto[ \t])/) i--
        if (i && (!first || i < first)) first = i
        comes_first[lines]
    }

    # covers(HAVE, WISH): the one says all of the other, also by a pattern for names of ports.
    function covers(have, wish,    word, one, i) {
        if (has_all(have, wish)) return 1
        if (split(have, word, " ") != 3 || word[2] != "regex") return 0
        for (i = split(wish, one, " "); i > 1; i--) if (one[i] !~ "^" word[3]) return 0
        return 1
    }

    # are_slaves(): all NICs of this described bond name it in their own stanzas.
    function are_slaves(    i) {
        for (i = 2; i <= NF; i++) if (!(($i, name(stanza)) in is_slave)) return 0
        return 1
    }

    # sets_mtu(LINE): it is in mtu then. A remark sets none.
    function sets_mtu(text) {
        sub(/^[ \t]*#.*/, "", text)
        mtu = match(text, /(^|[ \t])mtu[ \t]+[0-9]+/) ? substr(text, RSTART, RLENGTH) : ""
        gsub(/[^0-9]/, "", mtu)
        return mtu
    }

    # has_mtu_by_hook(NIC): a script has given it the MTU that it has, which is in mtu then.
    function has_mtu_by_hook(nic,    file) {
        file = "/sys/class/net/" nic "/mtu"
        if (nic ~ /[^A-Za-z0-9_.-]/ || (getline mtu <file) <= 0 || close(file) || mtu == 1500) return 0
        return !system("grep -r -q -s -w -E \"^[^#]*(" nic "|IFACE).* mtu " mtu "\" /etc/network/if-*.d /etc/rc.local")
    }

    function add(stanza, text) {
        line[++lines] = text
        of[lines] = stanza
        says[lines] = text ~ /^[ \t]*#/ ? "" : meaning(text)
        if (says[lines] ~ /^ iface / && !(stanza in at)) at[stanza] = lines
    }

    # words(LINE): as they are written, for names may have capitals and underscores.
    function words(text) { gsub(/[\r\\]/, " ", text); return text }
    function name(stanza) { sub(/[ :].*/, "", stanza); return stanza }
    function value(text) { sub(/^ [^ ]* /, "", text); return trimmed(text) }
    function trimmed(text) { gsub(/^ | $/, "", text); return text }

    # meaning(LINE): in one spelling, with a blank at both ends.
    function meaning(line) {
        line = " " tolower(line) " "
        gsub(/[ \t\r\n\\>"\047]+/, " ", line)
        gsub(/_/, "-", line)
        gsub(/\/(32|128) /, " ", line)
        gsub(/ (replace|append|change) /, " add ", line)
        gsub(/ \/(usr\/)?s?bin\//, " ", line)
        sub(/ ip (-4 )?r(oute)? /, " ip route ", line)
        sub(/ ip -f inet6 /, " ip -6 ", line)
        if (sub(/ route (-a inet6|--inet6|-6) add /, " ip -6 route add ", line)) sub(/ gw /, " via ", line)
        if (sub(/ up route add (-net |-host )?/, " up ip route add ", line) || sub(/-up route add (-net |-host )?/, "-up ip route add ", line))
            sub(/ gw /, " via ", line)
        sub(/ addr(ess)? add /, " address ", line)
        sub(/^ slaves /, " bond-slaves ", line)
        if (line ~ /^ bond-mode [0-6] /) {
            split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", mode_of, " ")
            line = " bond-mode " mode_of[substr(line, 12, 1) + 1] " "
        }
        if (line !~ / (table|metric) / && sub(/^ (post-)?up ip (-6 )?route add default via /, " gateway ", line))
            sub(/ dev .*/, " ", line)
        return line
    }
'

main "$@"
