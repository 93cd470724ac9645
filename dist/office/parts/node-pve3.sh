# Every step runs twice. The "need" phase tests the need_... lines: if any of these requirements fails, nothing is
# changed. The "want" phase handles the want_... lines, which declare the desired state: check shows the differences,
# apply fixes them, verify fails on them. expect_... lines test the running system. A comment explains each function
# at its first use. apply keeps the original files in /var/lib/pvegen and its log in /var/log/pvegen.
# apply also undoes the host settings that only an earlier script described. Only the node knows those paths.

node='pve3'
node_address='192.168.10.13'
cluster='office'
target='pve-9'
other_nodes='pve1=192.168.10.11 pve2=192.168.10.12'
trust='password'
open_minutes=15 # how long "admit" allows root password login
ssh_dir='/etc/ssh'
sshd_config=$ssh_dir/sshd_config
# All units that the steps use, so that check can query systemd once.
unit_names='NetworkManager systemd-networkd connman dhcpcd chrony ntpsec ntp openntpd'
unit_names=$unit_names' systemd-timesyncd networking ssh rrdcached ksmtuned cron lxcfs pve-cluster corosync'
unit_names=$unit_names' pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-notify-worker pve-firewall'
unit_names=$unit_names' pvefw-logger pve-ha-lrm pve-ha-crm qmeventd pve-lxc-syscalld pve-guests'
sshd_unit='ssh'
root_by_key='prohibit-password' # this sshd's spelling of "keys only"

# The steps, in order.
each_step() {
    if step host 'host and system requirements'; then step_host; fi
    if step time 'time zone Europe/Berlin and one time service'; then step_time; fi
    if step bridge 'Ethernet bridge vmbr0 over nic0'; then step_bridge; fi
    if step names 'host names of all nodes'; then step_names; fi
    if step ssh 'sshd, with console ticket forwarding'; then step_ssh; fi
    if step root-login 'root login over SSH'; then step_root_login; fi
    if step services 'services that Proxmox VE needs'; then step_services; fi
    if step trust 'root SSH keys between the nodes'; then step_trust; fi
    if step join 'join cluster office through pve1'; then step_join; fi
    if step manager 'web interface and its services'; then step_manager; fi
    if step health 'disks, Ceph, HA, jobs and the time source'; then step_health; fi
}

# Checks that this is the right host with the right system, and that it has enough disk space for a run.
step_host() {
    if [ "$phase" = want ]; then return 0; fi # this step has only requirements
    need_space /etc /root /var/lib /var/log # requires enough free space for a run
    query_packages pve-manager pve-cluster ifupdown2 openssh-server openssh-client # reads their versions at once
    need_release /etc/debian_version '13.*' '9' # requires this OS release and Proxmox VE major version
    # need_packages NAME...: requires that these packages are installed, or that this run installs them
    need_packages pve-manager pve-cluster ifupdown2 openssh-server openssh-client
    # need_no_rival UNIT...: requires that no other network manager is running or enabled
    need_no_rival NetworkManager systemd-networkd connman dhcpcd
    # Requires that this description, named by its checksum, is not outdated according to /etc/pve/pvegen-builds.
    need_cluster_build "$cluster_build" pve1
}

# Nodes whose clocks differ reject each other's certificates and tickets. Exactly one time service must set the clock.
step_time() {
    need_clock 1754352000 # requires a system time after 2025-08-05
    need_time_zone Europe/Berlin # requires that the time zone is installed
    # want_link PATH TARGET: ensures that PATH is a symbolic link to TARGET, or to an identical file
    want_link /etc/localtime /usr/share/zoneinfo/Europe/Berlin
    # Chooses the first of these time services that is running, or else enabled, or else installed. Runs
    # "systemctl enable" and "systemctl start" for it, and "systemctl disable" and "systemctl stop" for the others.
    # The empty first argument means that none is masked.
    # Each line "UNIT FILE TEXT" is added to FILE if UNIT is chosen. A change runs "systemctl restart UNIT".
    want_time_service '' chrony ntpsec ntp openntpd systemd-timesyncd <<'END'
chrony /etc/chrony/chrony.conf server 192.168.10.1 iburst
ntpsec /etc/ntpsec/ntp.conf server 192.168.10.1
ntp /etc/ntp.conf server 192.168.10.1
openntpd /etc/openntpd/ntpd.conf server 192.168.10.1
systemd-timesyncd /etc/systemd/timesyncd.conf [Time]
systemd-timesyncd /etc/systemd/timesyncd.conf NTP=192.168.10.1
END
}

# Guests are connected to this bridge. The node's address is on the bridge; the NIC is its port and has no address.
# systemd restores the old network unless the new one passes the node's connectivity test.
step_bridge() {
    # need_interface NAME UPPERS: requires a wired NIC that is a port of no bridge or bond except UPPERS
    need_interface nic1 'vmbr0'
    need_interface nic0 'vmbr0'
    # prepare_resolvconf_for ADDRESS...: makes the network change pass these DNS servers to resolvconf, if it lacks one
    prepare_resolvconf_for 192.168.10.1
    # prepare_resolvconf_order INTERFACE SERVERS: makes the network change put these DNS servers first in resolvconf
    prepare_resolvconf_order vmbr0 '192.168.10.1'
    on_change network # names the service to reload if one of the following files changes
    # Writes the file of network_files below. If it or the running network differs, it reloads the network:
    #   "ip address flush", "ip link set", "sysctl" and "resolvconf -d" clear the described interfaces that must change,
    #   which interrupts their traffic; "ifreload -a" brings up the new network.
    # Until its test ends, the change is kept in /etc/pvegen-switch and /etc/systemd/system/pvegen-switch*.
    switch_network
    # check_pending_interfaces: warns of pending network changes in the web interface, and refuses to change the network
    # while there are any
    check_pending_interfaces
    expect_carriers nic1 nic0 # fails verify for each of these NICs that has no carrier
    # Without resolvconf, these DNS servers are written to /etc/resolv.conf, unless it already begins with them.
    # After a change, restarts Postfix if it is running.
    # The search domains follow. If they are empty, the file keeps its own, or else gets the last argument.
    want_resolv_conf_without_resolvconf '192.168.10.1' '' example.org
    expect_gateway 192.168.10.1 # tests that the gateway responds
    expect_nameserver 192.168.10.1 # tests that the DNS server is in /etc/resolv.conf
    # expect_nameservers_first INTERFACE ADDRESS...: reports a manual task if resolvconf puts other DNS servers before
    # those of the interface
    expect_nameservers_first vmbr0 192.168.10.1
    # expect_nameservers_respond ADDRESS...: fails verify for each of these DNS servers that does not respond
    expect_nameservers_respond 192.168.10.1
    # want_units required|present run|boot UNIT...: runs "systemctl enable" and, with "run", "systemctl start" where
    # needed; "present" skips missing units
    want_units required boot networking
}

# Settings for applying the network. An empty path of ifup or of its add-ons stands for the default.
network_ifup='ifup' network_addons='/usr/share/ifupdown2/addons'
network_bridges='vmbr0'
network_interfaces='vmbr0 nic0 nic1'
network_nics='nic0'
network_peers='192.168.10.11 192.168.10.12'

# The desired running network, as the commands that would create it.
network_state='ip link set nic1 up
ip address add 192.168.20.13/24 dev nic1
ip link set nic0 up
ip link set nic0 master vmbr0
ip link set vmbr0 up
ip link set vmbr0 type bridge vlan_filtering 1
ip address add 192.168.10.13/24 dev vmbr0
ip -4 route add default via 192.168.10.1 dev vmbr0'

# The described lines of /etc/network/interfaces. All other lines are kept. A line that ends in "# if new" is
# added only with a new interface, or with a new option just above it.
network_files() {
    want_interfaces <<'END' # ensures that /etc/network/interfaces has these stanzas
auto nic1
iface nic1 inet static
	address 192.168.20.13/24

auto vmbr0
iface vmbr0 inet static
	address 192.168.10.13/24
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

# pmxcfs does not start if the node's name resolves to a loopback address, so such entries are corrected.
step_names() {
    want_hosts <<'END' # ensures that /etc/hosts maps these names to these addresses
192.168.10.11 pve1.example.org pve1
192.168.10.12 pve2.example.org pve2
192.168.10.13 pve3.example.org pve3
END
}

# The nodes reach each other over SSH, and consoles receive their ticket through it, in LC_PVE_TICKET.
step_ssh() {
    want_units required run ssh
}

# pvecm silently sets PermitRootLogin to yes. To prevent that, a line with the described value is first added at the
# top of sshd_config.
step_root_login() {
    need_valid_sshd_config # requires that "sshd -t" accepts the present configuration
    on_change ssh
    # Sets PermitRootLogin in /etc/ssh/sshd_config. "keep" is the value from before pvecm.
    want_root_login keep
    settle ssh systemctl reload-or-restart ssh # runs the command if the unit's files have changed
    expect_root_login # tests that sshd uses the described PermitRootLogin
}

# Starts the services that Proxmox VE depends on, and pve-cluster, which provides /etc/pve. pvecm starts corosync
# later.
step_services() {
    need_bare_mountpoint # requires that /etc/pve is empty while it is unmounted
    end_verify_without_pmxcfs # ends verify with one failure if /etc/pve is not mounted
    want_units present run rrdcached ksmtuned cron lxcfs
    want_units required run pve-cluster
}

# Proxmox VE runs commands on other nodes as root, with SSH keys. pvecm creates these keys, but a joining node needs
# its key earlier.
step_trust() {
    # Unless root has a key pair, runs ssh-keygen to create /root/.ssh/id_rsa and /root/.ssh/id_rsa.pub.
    want_root_key
    # want_no_block PATH TAG: removes our block with this tag, which an earlier description may have added
    want_no_block /root/.ssh/known_hosts keys
}

# This node joins the cluster through one of its members. The cluster's /etc/pve replaces the local one, which must
# therefore hold no guests or settings. The member is checked first, and only one node joins at a time. pvecm exits
# with 0 even if it fails, so the result is read from pmxcfs.
step_join() {
    need_own_cluster 192.168.10.13 # requires that this node is in no other cluster
    need_earlier_steps 192.168.10.13 # requires that the steps which pvecm depends on are done
    # need_cluster_ssh_port [ADDRESS]: requires that sshd listens where the other nodes will log in to this new member
    need_cluster_ssh_port 192.168.10.13
    # need_rsa_host_key: requires the only host key that Proxmox VE records for a node (ssh_create_node_known_hosts in
    # PVE::Cluster::Setup)
    need_rsa_host_key
    # This node's address and corosync link numbers are compared with the member's data before the join.
    own_address='192.168.10.13' own_links='0 1'
    # The join keeps these root keys, this node's own, and that of the running login.
    join_described_keys=''
    # It keeps the installer's storage, unless the description has it or excludes it.
    described_storages='' described_locations=''
    unwanted_storages=''
    # Unless this node is already a member, runs "pvecm add 192.168.10.11" with these options. Irreversible.
    # Refuses before any change if the local /etc/pve holds guests or settings.
    # pvecm restarts corosync, pve-cluster, pvedaemon and pveproxy, and writes /etc/corosync/authkey and
    # /etc/corosync/corosync.conf. After a backup, it replaces /var/lib/pve-cluster/config.db, and so all of /etc/pve.
    # During the join, /root/.ssh/authorized_keys.pvegen and /root/.ssh/authorized_keys2 keep root's keys valid.
    # The lock is /etc/pve/priv/pvegen-join on the member.
    # Root's public key is added to /root/.ssh/authorized_keys there, if it is missing.
    want_joined 192.168.10.11 pve1 --use_ssh 1 --link0 192.168.10.13 --link1 192.168.20.13
    if is_member; then want_units required run corosync; fi
    expect_quorum # waits until this node is a member with quorum, then backs up /etc/pve in /var/lib/pvegen
    # After the join: merges root's keys through /root/.ssh/authorized_keys.org by running "pvecm updatecerts", runs
    # "systemctl try-restart pveproxy", and removes the lock, authorized_keys.pvegen and authorized_keys2.
    # "pvesm add" or "pvesm set" keeps the installer's storage, unless the cluster has it for this node.
    want_join_finished
    want_links '0=192.168.10.13 1=192.168.20.13' # checks that corosync.conf has these links for this node
    expect_links # reports each corosync link that is down
}

# Makes sure that the web interface and its services run with a valid certificate, and that guests start at boot.
step_manager() {
    end_verify_without_pmxcfs
    want_units present run pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-notify-worker pve-firewall
    want_units present run pvefw-logger pve-ha-lrm pve-ha-crm qmeventd pve-lxc-syscalld
    want_units present boot pve-guests
    # If /etc/pve/local/pve-ssl.pem is missing or from another cluster, replaces it and its key: runs
    # "pvecm updatecerts --force" and "systemctl try-restart pveproxy". Irreversible.
    want_certificate
    expect_api 192.168.10.13 # tests that the API responds on port 8006
    expect_pvedaemon # makes verify test pvedaemon
    expect_own_certificate 192.168.10.13 # tests that pveproxy has loaded this node's certificate
    expect_logins # makes verify log in to every online node, as Proxmox VE does
    report_orphaned_guests # reports each guest whose folder in /etc/pve/nodes belongs to no node
    # record_tested AREA: notes that this run has tested the area, unless a query of the current step has failed
    record_tested 'services'
    record_tested 'quorum'
}

# Looks for faults in the used disks, SAN paths and storages, the address at the next boot, Ceph, HA, the guests that
# start at boot, backup and replication jobs, and the time source. It changes nothing.
step_health() {
    mark_step_advisory # declares that the current step changes nothing, so that its failed queries hold up no apply
    # Tests the health and free space of the disks below the system and the storages. The arguments list this node's
    # described pools, and the mount points of pools that only other nodes have; '' means none.
    expect_healthy_disks '' ''
    expect_san_paths # reports each such device that has a failed path, or fewer paths than it had or should have
    expect_finished_packages # tests that no package installation was interrupted
    expect_address_at_boot 192.168.10.13 ifupdown2 # reports a static address that nothing sets at boot
    expect_working_ceph # fails verify if Ceph does not answer, if data is unavailable, or if redundancy is lost
    expect_working_ha # tests the state of HA, and the disks of this node's HA guests
    expect_notification_delivery # reports a worker that does not send
    report_failed_guests # reports each guest with the option onboot whose start has failed, and that is still off
    # check_backup_results: reports the enabled jobs that cannot succeed, or have left guests of this node without a
    # backup
    check_backup_results
    check_replication_results # tests the enabled jobs of this node's guests
    report_inactive_storages # makes verify test the enabled storages that no earlier step has tested
    expect_time_source chrony client # reports a clock that has no source, or is far off
}

# ===========================================================================
# The node-specific part ends here. The code below is identical in every script that uses it, and pvegen runtime
# prints it.

