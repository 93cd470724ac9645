node='pve1'
cluster='small'
target='alt-p8'
other_nodes='pve2=10.0.0.12'
open_minutes=15 # so long "admit" lets root log in by password
ssh_dir='/etc/openssh'
sshd_config=$ssh_dir/sshd_config
# All units that these steps are about: check asks systemd for them at once.
unit_names='NetworkManager systemd-networkd networking ntpd openntpd chronyd systemd-timesyncd network'
unit_names=$unit_names' sshd syslogd rrdcached ksmtuned crond lxcfs cgmanager nfslock rpcbind pve-cluster corosync'
unit_names=$unit_names' pvedaemon pveproxy pvestatd spiceproxy pve-firewall pvefw-logger pve-ha-lrm pve-ha-crm'
unit_names=$unit_names' pve-manager'
sshd_unit='sshd'
root_by_key='without-password' # as this sshd says "by key alone"

# The steps, in order.
step_names='host time bridge mirror names ssh root-login rrdcached stub services trust create manager'
each_step() {
    if step host 'the right host, with the right system'; then step_host; fi
    if step time 'one time service'; then step_time; fi
    if step bridge 'Ethernet bridge vmbr0 over eth0'; then step_bridge; fi
    if step mirror 'copy of vmbr0 in /etc/network/interfaces'; then step_mirror; fi
    if step names 'names of all nodes'; then step_names; fi
    if step ssh 'sshd runs, and lets tickets of consoles through'; then step_ssh; fi
    if step root-login 'root'\''s login through ssh'; then step_root_login; fi
    if step rrdcached 'rrdcached, as PVE needs it'; then step_rrdcached; fi
    if step stub 'no example configuration of corosync'; then step_stub; fi
    if step services 'services that PVE needs'; then step_services; fi
    if step trust 'root'\''s ssh keys between the nodes'; then step_trust; fi
    if step create 'cluster small is created'; then step_create; fi
    if step manager 'web interface and its services'; then step_manager; fi
}

# This is the right host, with the right system, and has room for all that a run writes.
step_host() {
    if [ "$phase" = want ]; then return 0; fi # all that follows are requirements
    need_space /etc /root /var/lib /var/log # room for all that a run writes
    need_release /etc/altlinux-release 'ALT *' '4' # the system's release is that, and Proxmox VE is of that series
    need_packages pve-manager pve-cluster openssh-server openssh-clients # they are installed
    need_no_rival NetworkManager systemd-networkd networking # no second program manages the network
}

# Nodes whose clocks differ take one another's certificates and tickets for invalid. Two time services would both set
# the clock.
step_time() {
    # need_clock SECONDS: the clock is past that, when this PVE appeared, and not more than a day behind the last run
    need_clock 1459468800 # 2016-04-01
    # want_time_service MASKED UNIT... <<END: one of these units keeps the time
    want_time_service 'systemd-timesyncd' ntpd openntpd chronyd systemd-timesyncd </dev/null
}

# The bridge that guests are connected to. The node's own address moves from the NIC to the bridge: with one on both,
# the node would reach nobody. systemd restores the old network unless the new one passes the node's own test.
step_bridge() {
    # need WHAT WHAT-TO-DO COMMAND...: the command succeeds
    need 'etcnet is installed (/etc/net/ifaces)' 'This target uses etcnet for its network: install the package etcnet, or set another target.' test -d /etc/net/ifaces
    # need_not_disabled: etcnet can bring up our interfaces: it reads no file with Windows line ends
    need_not_disabled
    # Scripts up to 0.2.0 try a network in the profile "pvegen"; apply waits for the end of that.
    need 'etcnet uses no profile (/etc/net/profile)' 'With a profile, the plain files do not apply. Make the profile'\''s files the plain ones and remove /etc/net/profile, then run the script again.' \
        test -z "$(grep -s -v -x -e default -e pvegen /etc/net/profile)"
    need_interface eth0 'vmbr0' # a wired interface that nothing but our own bridges and bonds uses
    need_commands brctl # they are installed
    on_change network # this service reads the files that follow, and is told of changes
    switch_network # the files say what is described, and all of it runs
    need_name_servers # they do not come by a lease alone, which ends where the way out is described
    # expect WHAT SECONDS HINT COMMAND...: the command succeeds, once all is applied, within these seconds
    expect 'gateway 10.0.0.1 answers' "$limit_network" \
        'Is the cable in the right port, the VLAN correct, the gateway up? See: ip neigh; bridge link' \
        answers 10.0.0.1
    want_units required boot network # start at boot ("run": and run now); "present": if they are there
}

# What the switch of the network has to know.
network_unit=network
network_bridges='vmbr0'
network_interfaces='vmbr0 eth0'
network_nics='eth0'
network_peers='10.0.0.12'

# What runs then, as commands that would make it so.
network_state='ip link set eth0 up
ip link set eth0 master vmbr0
ip link set vmbr0 up
ip address add 10.0.0.11/24 dev vmbr0
ip -4 route add default via 10.0.0.1 dev vmbr0'

# What the files in /etc/net/ifaces are to say; all else in them stays. A line with "?" for ":" is for a file that is
# made, and one with "~" also for one that says otherwise.
network_file() {
    cat <<'END'
vmbr0/brctl?stp AUTO off
vmbr0/brctl?setfd AUTO 0
vmbr0/ipv4address:10.0.0.11/24 broadcast +
vmbr0/ipv4route:default via 10.0.0.1
vmbr0/options~BOOTPROTO=static
vmbr0/options?CONFIG_WIRELESS=no
vmbr0/options~CONFIG_IPV4=yes
vmbr0/options:HOST='eth0'
vmbr0/options~ONBOOT=yes
vmbr0/options:TYPE=bri
eth0/options~BOOTPROTO=static
eth0/options?CONFIG_WIRELESS=no
eth0/options?CONFIG_IPV4=yes
eth0/options~ONBOOT=yes
eth0/options~TYPE=eth
END
}

# PVE of early 2016 reads the bridges from Debian's file /etc/network/interfaces, which nothing else uses here; later
# versions read etcnet's own files. The copy is made from the same data, once.
step_mirror() {
    [ "$phase" = want ] || ! package_older pve-common 4.0.63 || mirror=yes
    if [ -n "${mirror:-}" ]; then
        want_file /etc/network/interfaces <<'END' # the file has just this content
auto lo
iface lo inet loopback

iface eth0 inet manual

auto vmbr0
iface vmbr0 inet static
	address 10.0.0.11
	netmask 255.255.255.0
	gateway 10.0.0.1
	bridge_ports eth0
	bridge_stp off
	bridge_fd 0
END
    elif [ "$phase" = want ]; then
        same 'this pve-common reads etcnet'\''s own files' # says that it is as it should be
    fi
}

# pmxcfs does not start if the node's own name resolves to a loopback address, so lines that say so are corrected.
step_names() {
    want_hosts <<'END' # /etc/hosts gives these names these addresses, and no others
10.0.0.11 pve1.example.org pve1
10.0.0.12 pve2.example.org pve2
END
}

# The nodes reach one another by sshd, and consoles get their ticket through it, in LC_PVE_TICKET.
step_ssh() {
    need 'sshd accepts its present configuration' \
        'sshd -t says what is wrong. Otherwise nobody could log in after its next start.' sshd_accepts
    on_change sshd
    # A member that was set up by hand may have such a line already.
    # want_block PATH TAG first|last|end [COMMAND...] <<END: the file has these lines between two markers of ours
    want_block /etc/openssh/sshd_config environment first \
        grep -q -E -e 'LC_(PVE_|[*])' /etc/openssh/sshd_config <<'END'
AcceptEnv LC_PVE_TICKET
END
    settle sshd systemctl reload-or-restart sshd # if files of the unit have changed, this command tells it
    on_change ''
    want_block /etc/openssh/ssh_config environment first \
        grep -q -E -e 'LC_(PVE_|[*])' /etc/openssh/ssh_config <<'END'
SendEnv LC_PVE_TICKET
END
    want_units required run sshd
}

# pvecm sets PermitRootLogin to yes without a word: before it runs, a line with the right value is put in front.
step_root_login() {
    need 'sshd accepts its present configuration' \
        'sshd -t says what is wrong. Otherwise nobody could log in after its next start.' sshd_accepts
    on_change sshd
    want_root_login keep # sshd lets root in like this; "keep" is as before pvecm
    settle sshd systemctl reload-or-restart sshd
    expect 'PermitRootLogin is as described' 5 \
        'See: sshd -T | grep -i permitrootlogin' has_root_login
}

# rrdcached keeps the measurements for the web interface's graphs. In this release a file has to tell it where.
step_rrdcached() {
    on_change rrdcached
    # want_copy PATH SOURCE...: the file is a copy of the first source that exists
    want_copy /etc/sysconfig/rrdcached \
        /usr/share/doc/pve-cluster/rrdcached.sysconfig /usr/share/doc/pve-manager/rrdcached.sysconfig
    want_directory /var/lib/rrdcached/db # the directory is there
    want_directory /var/lib/rrdcached/journal
    # look_at_unit UNIT: sets $unit to it, and $unit_id, $unit_load, $unit_active
    look_at_unit rrdcached
    if [ "$unit_load" = loaded ]; then settle rrdcached systemctl restart rrdcached; fi
}

# corosync's package installs an example as its configuration. pve-cluster would take it for a cluster's when it first
# starts, and pvecm create would always refuse.
step_stub() {
    want_no_example # removes the example configuration of corosync's package
}

# What Proxmox VE builds on runs, and pve-cluster, which provides /etc/pve. corosync is started by pvecm.
step_services() {
    need_bare_mountpoint # nothing was written to /etc/pve while pmxcfs was down
    want_units present run syslogd rrdcached ksmtuned crond lxcfs cgmanager nfslock rpcbind
    want_units required run pve-cluster
}

# Proxmox VE runs commands on other nodes as root, by key. pvecm makes these keys; who joins needs one before.
step_trust() {
    # want_no_block PATH TAG: removes our lines with this tag, which an earlier description may have put there
    want_no_block /root/.ssh/known_hosts keys
}

# pvecm says "done" too early, and exits with 0 even if it fails. So the result is read from pmxcfs.
step_create() {
    need_own_cluster 10.0.0.11 # a node in a cluster is in this one, by its name and address
    need_earlier_steps 10.0.0.11 # what pvecm needs of steps that --only or --from leaves out
    want_cluster small # this node creates the cluster
    if is_member; then want_units required run corosync; fi
    expect_quorum # waits until this node is in the cluster, with quorum; then copies what can bring back a dead one
}

# The web interface runs, with the services behind it and a valid certificate, and guests start at boot.
step_manager() {
    want_units present run pvedaemon pveproxy pvestatd spiceproxy pve-firewall pvefw-logger pve-ha-lrm pve-ha-crm
    want_units present run pve-manager
    want_certificate # this node's certificate is there, and of the cluster's authority
    expect 'the API answers on https://10.0.0.11:8006' "$limit_api" \
        'See: systemctl status pveproxy pvedaemon; journalctl -b -u pveproxy; ss -tln sport = 8006' api_answers 10.0.0.11
    expect 'the web interface shows the certificate that the other nodes know' "$limit_api" \
        'Its certificate is new, but pveproxy has not read it: the other nodes'\'' web interfaces cannot reach this node. Run: systemctl reload-or-restart pvedaemon pveproxy' shows_own_certificate 10.0.0.11
    expect_logins # has verify log in to every node that is up, as Proxmox VE does
    if ! is_word storage "$step_names"; then report_other_storages; fi
}

# ===========================================================================
# Here ends what is about this node. All below is the same in every script that needs it, and pvegen runtime prints
# it, too: read it once; after that it is enough to compare the digests at the beginning of its parts.

