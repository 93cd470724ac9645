# A summary of the steps of node pve1, which follow.
step_names='host time bridge mirror names ssh root-login rrdcached stub services trust create manager datacenter health exclusive'
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files='time mirror rrdcached'
member_undoes_units='time'
cluster_build='22fbe49e73541699' # the checksum of the cluster-wide settings

node='pve1'
node_address='10.0.0.11'
cluster='small'
target='alt-p8'
other_nodes='pve2=10.0.0.12'
open_minutes=15 # how long "admit" allows root password login
ssh_dir='/etc/openssh'
sshd_config=$ssh_dir/sshd_config
# All units that the steps use, so that check can query systemd once.
unit_names='NetworkManager systemd-networkd networking ntpd openntpd chronyd systemd-timesyncd network'
unit_names=$unit_names' sshd syslogd rrdcached ksmtuned crond lxcfs cgmanager nfslock rpcbind pve-cluster corosync'
unit_names=$unit_names' pvedaemon pveproxy pvestatd spiceproxy pve-firewall pvefw-logger pve-ha-lrm pve-ha-crm'
unit_names=$unit_names' pve-manager'
sshd_unit='sshd'
root_by_key='without-password' # this sshd's spelling of "keys only"

# The steps, in order.
each_step() {
    if step host 'host and system requirements'; then step_host; fi
    if step time 'one time service'; then step_time; fi
    if step bridge 'Ethernet bridge vmbr0 over eth0'; then step_bridge; fi
    if step mirror 'copy of vmbr0 in /etc/network/interfaces'; then step_mirror; fi
    if step names 'host names of all nodes'; then step_names; fi
    if step ssh 'sshd, with console ticket forwarding'; then step_ssh; fi
    if step root-login 'root login over SSH'; then step_root_login; fi
    if step rrdcached 'rrdcached configuration'; then step_rrdcached; fi
    if step stub 'remove corosync'\''s example configuration'; then step_stub; fi
    if step services 'services that Proxmox VE needs'; then step_services; fi
    if step trust 'root SSH keys between the nodes'; then step_trust; fi
    if step create 'create cluster small'; then step_create; fi
    if step manager 'web interface and its services'; then step_manager; fi
    if step datacenter 'datacenter options'; then step_datacenter; fi
    if step health 'disks, Ceph, HA, jobs and the time source'; then step_health; fi
    if step exclusive 'deleted objects'; then step_exclusive; fi
}

# Checks that this is the right host with the right system, and that it has enough disk space for a run.
step_host() {
    if [ "$phase" = want ]; then return 0; fi # this step has only requirements
    need_space /etc /root /var/lib /var/log # requires enough free space for a run
    query_packages pve-manager pve-cluster openssh-server openssh-clients # reads their versions at once
    need_release /etc/altlinux-release 'ALT *' '4' # requires this OS release and Proxmox VE major version
    # need_packages NAME...: requires that these packages are installed, or that this run installs them
    need_packages pve-manager pve-cluster openssh-server openssh-clients
    # need_no_rival UNIT...: requires that no other network manager is running or enabled
    need_no_rival NetworkManager systemd-networkd networking
    # Requires that this description, named by its checksum, is not outdated according to /etc/pve/pvegen-builds.
    need_cluster_build "$cluster_build" pve1
    # The described cluster-wide objects, so that a later script can name the deleted ones. Users, tokens and
    # permissions are recorded in /etc/pve/pvegen-described.
    set_described_objects <<'END'
END
}

# Nodes whose clocks differ reject each other's certificates and tickets. Exactly one time service must set the clock.
step_time() {
    need_clock 1459468800 # requires a system time after 2016-04-01
    # Takes the lines of an earlier [time] out of the time service's file, if a plan confirms that.
    undo_time_servers
    # Chooses the first of these time services that is running, or else enabled, or else installed. Runs
    # "systemctl enable" and "systemctl start" for it, and "systemctl disable" and "systemctl stop" for the others.
    # Also runs "systemctl mask" for systemd-timesyncd, unless it is chosen.
    want_time_service 'systemd-timesyncd' ntpd openntpd chronyd systemd-timesyncd </dev/null
}

# Guests are connected to this bridge. The node's address moves from the NIC to the bridge, because with an address on
# both the node would be unreachable. systemd restores the old network unless the new one passes the node's
# connectivity test.
step_bridge() {
    need_etcnet # requires that etcnet is installed
    need_unix_line_endings # requires that the files of the described interfaces have no Windows line endings
    need_no_etcnet_profile # requires that no etcnet profile overrides the described files
    # need_interface NAME UPPERS: requires a wired NIC that is a port of no bridge or bond except UPPERS
    need_interface eth0 'vmbr0'
    need_commands brctl # requires that these commands are installed
    on_change network # names the service to reload if one of the following files changes
    # Writes the files of network_file below. If they or the running network differ, it restarts the network:
    #   "systemctl stop network" takes down every interface;
    #   "ip address flush", "ip link set" and "sysctl" clear the described ones;
    #   "systemctl start network" brings up the new network.
    # Until its test ends, the change is kept in /etc/pvegen-switch and /etc/systemd/system/pvegen-switch*.
    switch_network
    need_name_servers # requires that the DNS servers do not come from DHCP
    expect_carriers eth0 # fails verify for each of these NICs that has no carrier
    expect_gateway 10.0.0.1 # tests that the gateway responds
    # want_units required|present run|boot UNIT...: runs "systemctl enable" and, with "run", "systemctl start" where
    # needed; "present" skips missing units
    want_units required boot network
}

# The described lines of etcnet's files. Missing directories are created, and all other lines are kept.
# The settings of a port move to its bridge or bond, and the emptied files are deleted:
#   /etc/net/ifaces/eth0/ipv4address -> /etc/net/ifaces/vmbr0/ipv4address
#   /etc/net/ifaces/eth0/ipv4route -> /etc/net/ifaces/vmbr0/ipv4route
#   /etc/net/ifaces/eth0/resolv.conf -> /etc/net/ifaces/vmbr0/resolv.conf
# Only the node can find further files to move or edit in these directories, such as ipv6address, ipv4rule or iplink.
network_file() {
    network_lines_if_new /etc/net/ifaces/vmbr0/brctl <<'END' # only for a file that does not exist yet
stp AUTO off
setfd AUTO 0
END
    network_lines /etc/net/ifaces/vmbr0/ipv4address <<'END' # these lines are always set
10.0.0.11/24 broadcast +
END
    network_lines /etc/net/ifaces/vmbr0/ipv4route <<'END'
default via 10.0.0.1
END
    network_lines_if_new /etc/net/ifaces/vmbr0/options <<'END'
CONFIG_WIRELESS=no
END
    # network_lines_if_new_or_different PATH <<END: for a new file, or if etcnet would use another value
    network_lines_if_new_or_different /etc/net/ifaces/vmbr0/options <<'END'
BOOTPROTO=static
CONFIG_IPV4=yes
ONBOOT=yes
END
    network_lines /etc/net/ifaces/vmbr0/options <<'END'
HOST='eth0'
TYPE=bri
END
    network_lines_if_new /etc/net/ifaces/eth0/options <<'END'
CONFIG_WIRELESS=no
CONFIG_IPV4=yes
END
    network_lines_if_new_or_different /etc/net/ifaces/eth0/options <<'END'
BOOTPROTO=static
ONBOOT=yes
TYPE=eth
END
}

# Settings for applying the network.
network_unit=network
network_bridges='vmbr0'
network_interfaces='vmbr0 eth0'
network_nics='eth0'
network_peers='10.0.0.12'

# The desired running network, as the commands that would create it.
network_state='ip link set eth0 up
ip link set eth0 master vmbr0
ip link set vmbr0 up
ip address add 10.0.0.11/24 dev vmbr0
ip -4 route add default via 10.0.0.1 dev vmbr0'

# Proxmox VE releases from early 2016 read the bridges from /etc/network/interfaces, which nothing else on this system
# uses. Later releases read the etcnet files. The copy is generated from the same description.
step_mirror() {
    # Only older versions of this package need /etc/network/interfaces beside etcnet's files.
    reads_interfaces_file pve-common 4.0.63 || return 0
    want_file /etc/network/interfaces <<'END' # ensures that the file has exactly this content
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
}

# pmxcfs does not start if the node's name resolves to a loopback address, so such entries are corrected.
step_names() {
    want_hosts <<'END' # ensures that /etc/hosts maps these names to these addresses
10.0.0.11 pve1.example.org pve1
10.0.0.12 pve2.example.org pve2
END
}

# The nodes reach each other over SSH, and consoles receive their ticket through it, in LC_PVE_TICKET.
step_ssh() {
    need_valid_sshd_config # requires that "sshd -t" accepts the present configuration
    on_change sshd
    # Adds these lines between two markers. A member that was set up manually needs none if grep finds such a line.
    want_block /etc/openssh/sshd_config environment first \
        grep -q -E -e 'LC_(PVE_|[*])' /etc/openssh/sshd_config <<'END'
AcceptEnv LC_PVE_TICKET
END
    settle sshd systemctl reload-or-restart sshd # runs the command if the unit's files have changed
    on_change '' # the client's configuration needs no reload
    want_block /etc/openssh/ssh_config environment first \
        grep -q -E -e 'LC_(PVE_|[*])' /etc/openssh/ssh_config <<'END'
SendEnv LC_PVE_TICKET
END
    want_units required run sshd
}

# pvecm silently sets PermitRootLogin to yes. To prevent that, a line with the described value is first added at the
# top of sshd_config.
step_root_login() {
    need_valid_sshd_config
    on_change sshd
    # Sets PermitRootLogin in /etc/openssh/sshd_config. "keep" is the value from before pvecm.
    want_root_login keep
    settle sshd systemctl reload-or-restart sshd
    expect_root_login # tests that sshd uses the described PermitRootLogin
}

# rrdcached stores the data for the graphs in the web interface. This release needs a configuration file that says
# where.
step_rrdcached() {
    on_change rrdcached
    # want_copy PATH SOURCE...: ensures that the file is a copy of the first source that exists
    want_copy /etc/sysconfig/rrdcached \
        /usr/share/doc/pve-cluster/rrdcached.sysconfig /usr/share/doc/pve-manager/rrdcached.sysconfig
    want_directory /var/lib/rrdcached/db # ensures that the directory exists
    want_directory /var/lib/rrdcached/journal
    look_at_unit rrdcached # reads the state of the unit
    if [ "$unit_load" = loaded ]; then settle rrdcached systemctl restart rrdcached; fi
}

# The corosync package installs an example configuration. At its first start pve-cluster would treat that as a real
# cluster, and pvecm create would then always refuse.
step_stub() {
    want_no_example /etc/corosync/corosync.conf # deletes the file, but only if it is the package's unchanged example
}

# Starts the services that Proxmox VE depends on, and pve-cluster, which provides /etc/pve. pvecm starts corosync
# later.
step_services() {
    need_bare_mountpoint # requires that /etc/pve is empty while it is unmounted
    end_verify_without_pmxcfs # ends verify with one failure if /etc/pve is not mounted
    want_units present run syslogd rrdcached ksmtuned crond lxcfs cgmanager nfslock rpcbind
    want_units required run pve-cluster
}

# Proxmox VE runs commands on other nodes as root, with SSH keys. pvecm creates these keys, but a joining node needs
# its key earlier.
step_trust() {
    # want_no_block PATH TAG: removes our block with this tag, which an earlier description may have added
    want_no_block /root/.ssh/known_hosts keys
}

# pvecm reports success too early, and exits with 0 even if it fails, so the result is read from pmxcfs.
step_create() {
    need_own_cluster 10.0.0.11 # requires that this node is in no other cluster
    need_earlier_steps 10.0.0.11 # requires that the steps which pvecm depends on are done
    # need_cluster_ssh_port [ADDRESS]: requires that sshd listens where the other nodes will log in to this new member
    need_cluster_ssh_port 10.0.0.11
    # need_rsa_host_key: requires the only host key that Proxmox VE records for a node (ssh_create_node_known_hosts in
    # PVE::Cluster::Setup)
    need_rsa_host_key
    # Unless this node is already a member, runs "pvecm create small". Irreversible.
    # pvecm restarts corosync and pve-cluster, and writes /etc/corosync/authkey and /etc/corosync/corosync.conf.
    want_cluster small
    if is_member; then want_units required run corosync; fi
    expect_quorum # waits until this node is a member with quorum, then backs up /etc/pve in /var/lib/pvegen
}

# Makes sure that the web interface and its services run with a valid certificate, and that guests start at boot.
step_manager() {
    end_verify_without_pmxcfs
    want_units present run pvedaemon pveproxy pvestatd spiceproxy pve-firewall pvefw-logger pve-ha-lrm pve-ha-crm
    want_units present run pve-manager
    # If /etc/pve/local/pve-ssl.pem is missing or from another cluster, replaces it and its key: runs
    # "pvecm updatecerts --force" and "systemctl try-restart pveproxy". Irreversible.
    want_certificate
    expect_api 10.0.0.11 # tests that the API responds on port 8006
    expect_pvedaemon # makes verify test pvedaemon
    expect_own_certificate 10.0.0.11 # tests that pveproxy has loaded this node's certificate
    expect_logins # makes verify log in to every online node, as Proxmox VE does
    report_orphaned_guests # reports each guest whose folder in /etc/pve/nodes belongs to no node
    # record_tested AREA: notes that this run has tested the area, unless a query of the current step has failed
    record_tested 'services'
    record_tested 'quorum'
}

# Sets cluster-wide options in /etc/pve/datacenter.cfg. Options that were never described are left unchanged.
step_datacenter() {
    made_by pve1 # names the node whose script applies this step
    # Runs "pvesh set /cluster/options", which edits /etc/pve/datacenter.cfg.
    want_no_deleted_options
}

# Looks for faults in the used disks, SAN paths and storages, the address at the next boot, Ceph, HA, the guests that
# start at boot, backup and replication jobs, and the time source. It changes nothing.
step_health() {
    mark_step_advisory # declares that the current step changes nothing, so that its failed queries hold up no apply
    # Tests the health and free space of the disks below the system and the storages. The arguments list this node's
    # described pools, and the mount points of pools that only other nodes have; '' means none.
    expect_healthy_disks '' ''
    expect_san_paths # reports each such device that has a failed path, or fewer paths than it had or should have
    expect_address_at_boot 10.0.0.11 etcnet # reports a static address that nothing sets at boot
    expect_working_ceph # fails verify if Ceph does not answer, if data is unavailable, or if redundancy is lost
    expect_working_ha # tests the state of HA, and the disks of this node's HA guests
    expect_notification_delivery # reports a worker that does not send
    report_failed_guests # reports each guest with the option onboot whose start has failed, and that is still off
    # check_backup_results: reports the enabled jobs that cannot succeed, or have left guests of this node without a
    # backup
    check_backup_results
    check_replication_results # tests the enabled jobs of this node's guests
    report_inactive_storages # makes verify test the enabled storages that no earlier step has tested
    expect_time_source chronyd undescribed # reports a clock that has no source, or is far off
}

# Only apply --plan removes what has left the description, and only after all additions. It deletes no guest, volume,
# backup or replica.
step_exclusive() {
    made_by pve1
    # Runs the command that removal_rules below gives for each object that /etc/pve/pvegen-described has from an earlier
    # description. Irreversible. The plan lists them.
    # After the removal of SDN objects, "pvesh set /cluster/sdn" makes every node run "ifreload -a".
    want_no_deleted_objects
}

# The kinds of objects that are exclusive, and the objects that stay. exclusive/model.awk below explains these lines.
exclusive_kinds=''
exclusive_rules=''

# ===========================================================================
# The node-specific part ends here. The code below is identical in every script that uses it, and pvegen runtime
# prints it.

