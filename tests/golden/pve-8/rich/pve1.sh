# A summary of the steps of node pve1, which follow.
step_names='host time bridge names packages repositories install ssh root-login services trust create manager kernel sysctl web datacenter health copy watch exclusive'
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files='time packages web copy watch'
member_undoes_units='time copy watch'
# The watch reports the findings of these steps once for the whole cluster.
cluster_steps='datacenter exclusive'
secret_names='copies'
cluster_build='22fbe49e73541699' # the checksum of the cluster-wide settings

node='pve1'
node_address='10.20.0.11'
cluster='rich'
target='pve-8'
packages_by='dpkg'
other_nodes='pve2=10.20.0.12 pve3=10.20.0.13'
open_minutes=15 # how long "admit" allows root password login
ssh_dir='/etc/ssh'
sshd_config=$ssh_dir/sshd_config
# All units that the steps use, so that check can query systemd once.
unit_names='NetworkManager systemd-networkd connman dhcpcd chrony ntpsec ntp openntpd'
unit_names=$unit_names' systemd-timesyncd networking ssh rrdcached ksmtuned cron lxcfs pve-cluster corosync'
unit_names=$unit_names' pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-firewall pvefw-logger pve-ha-lrm'
unit_names=$unit_names' pve-ha-crm qmeventd pve-lxc-syscalld pve-guests'
sshd_unit='ssh'
root_by_key='prohibit-password' # this sshd's spelling of "keys only"

# The steps, in order.
each_step() {
    if step host 'host and system requirements'; then step_host; fi
    if step time 'time zone Europe/Moscow and one time service'; then step_time; fi
    if step bridge 'Ethernet bridge vmbr0 over bond0'; then step_bridge; fi
    if step names 'host names of all nodes'; then step_names; fi
    if step packages 'APT repositories'; then step_packages; fi
    if step repositories 'further APT repositories'; then step_repositories; fi
    if step install 'packages'; then step_install; fi
    if step ssh 'sshd, with console ticket forwarding'; then step_ssh; fi
    if step root-login 'root login over SSH'; then step_root_login; fi
    if step services 'services that Proxmox VE needs'; then step_services; fi
    if step trust 'root SSH keys between the nodes'; then step_trust; fi
    if step create 'create cluster rich'; then step_create; fi
    if step manager 'web interface and its services'; then step_manager; fi
    if step kernel 'kernel pin, parameters and modules'; then step_kernel; fi
    if step sysctl 'sysctl settings'; then step_sysctl; fi
    if step web 'access to the web interface'; then step_web; fi
    if step datacenter 'datacenter options'; then step_datacenter; fi
    if step health 'disks, Ceph, HA, jobs and the time source'; then step_health; fi
    if step copy 'scheduled copies'; then step_copy; fi
    if step watch 'drift detection'; then step_watch; fi
    if step exclusive 'deleted objects'; then step_exclusive; fi
}

# Checks that this is the right host with the right system, and that it has enough disk space for a run.
step_host() {
    if [ "$phase" = want ]; then return 0; fi # this step has only requirements
    need_space /etc /root /var/lib /var/log # requires enough free space for a run
    query_packages pve-manager pve-cluster ifupdown2 openssh-server openssh-client # reads their versions at once
    need_release /etc/debian_version '12.*' '8' # requires this OS release and Proxmox VE major version
    # need_packages NAME...: requires that these packages are installed, or that this run installs them
    need_packages pve-manager pve-cluster ifupdown2 openssh-server openssh-client
    # need_no_rival UNIT...: requires that no other network manager is running or enabled
    need_no_rival NetworkManager systemd-networkd connman dhcpcd
    # Requires that this description, named by its checksum, is not outdated according to /etc/pve/pvegen-builds.
    need_cluster_build "$cluster_build" pve1
    # The described cluster-wide objects, so that a later script can name the deleted ones. Users, tokens and
    # permissions are recorded in /etc/pve/pvegen-described.
    set_described_objects <<'END'
END
}

# Nodes whose clocks differ reject each other's certificates and tickets. Exactly one time service must set the clock.
step_time() {
    need_clock 1687392000 # requires a system time after 2023-06-22
    need_time_zone Europe/Moscow # requires that the time zone is installed
    # want_link PATH TARGET: ensures that PATH is a symbolic link to TARGET, or to an identical file
    want_link /etc/localtime /usr/share/zoneinfo/Europe/Moscow
    want_file /etc/timezone <<'END' # ensures that the file has exactly this content
Europe/Moscow
END
    # Chooses the first of these time services that is running, or else enabled, or else installed. Runs
    # "systemctl enable" and "systemctl start" for it, and "systemctl disable" and "systemctl stop" for the others.
    # The empty first argument means that none is masked.
    # Each line "UNIT FILE TEXT" is added to FILE if UNIT is chosen. A change runs "systemctl restart UNIT".
    want_time_service '' chrony ntpsec ntp openntpd systemd-timesyncd <<'END'
chrony /etc/chrony/chrony.conf server ntp1.example.org iburst
chrony /etc/chrony/chrony.conf server ntp2.example.org iburst
ntpsec /etc/ntpsec/ntp.conf server ntp1.example.org
ntpsec /etc/ntpsec/ntp.conf server ntp2.example.org
ntp /etc/ntp.conf server ntp1.example.org
ntp /etc/ntp.conf server ntp2.example.org
openntpd /etc/openntpd/ntpd.conf server ntp1.example.org
openntpd /etc/openntpd/ntpd.conf server ntp2.example.org
systemd-timesyncd /etc/systemd/timesyncd.conf [Time]
systemd-timesyncd /etc/systemd/timesyncd.conf NTP=ntp1.example.org ntp2.example.org
END
}

# Guests are connected to this bridge. The node's address is on the bridge; the NIC is its port and has no address.
# systemd restores the old network unless the new one passes the node's connectivity test.
step_bridge() {
    # need_interface NAME UPPERS: requires a wired NIC that is a port of no bridge or bond except UPPERS
    need_interface eno3 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    need_interface eno1 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    need_interface eno2 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    # prepare_resolvconf_for ADDRESS...: makes the network change pass these DNS servers to resolvconf, if it lacks one
    prepare_resolvconf_for 10.20.0.1 2001:db8:20::1
    # prepare_resolvconf_order INTERFACE SERVERS: makes the network change put these DNS servers first in resolvconf
    prepare_resolvconf_order vmbr0 '10.20.0.1 2001:db8:20::1'
    # need_free NAME UPPERS: requires that NAME is a port of no bridge or bond except UPPERS
    need_free bond0 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    need_free bond0.50 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    need_free bond0.40 'bond0 vmbr0 vmbr50 vmbr1 vmbr10'
    need_commands iptables # requires that these commands are installed
    on_change network # names the service to reload if one of the following files changes
    # Writes the file of network_files below. If it or the running network differs, it reloads the network:
    #   "ip address flush", "ip link set", "sysctl" and "resolvconf -d" clear the described interfaces that must change,
    #   which interrupts their traffic; "ifreload -a" brings up the new network.
    # Until its test ends, the change is kept in /etc/pvegen-switch and /etc/systemd/system/pvegen-switch*.
    switch_network
    # check_pending_interfaces: warns of pending network changes in the web interface, and refuses to change the network
    # while there are any
    check_pending_interfaces
    need_leases_alone # requires that no interface gets a described address beside a DHCP lease
    need_ipv6_on # requires that IPv6 is enabled on each interface that gets an IPv6 address
    # want_command COMMAND...: ensures that "sysctl -w SETTING=1" or "iptables -t TABLE -A|-I CHAIN RULE..." is in
    # effect
    want_command sysctl -w net/ipv4/ip_forward=1
    want_command iptables -t nat -A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE
    want_command iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1
    expect_bond_ports # fails verify if a bond port has no link
    expect_carriers eno3 eno1 eno2 # fails verify for each of these NICs that has no carrier
    # Without resolvconf, these DNS servers are written to /etc/resolv.conf, unless it already begins with them.
    # After a change, restarts Postfix if it is running.
    # The search domains follow. If they are empty, the file keeps its own, or else gets the last argument.
    want_resolv_conf_without_resolvconf '10.20.0.1 2001:db8:20::1' 'example.org example.net' example.org
    expect_gateway 10.20.0.1 # tests that the gateway responds
    expect_gateway 2001:db8:20::1
    expect_nameserver 10.20.0.1 # tests that the DNS server is in /etc/resolv.conf
    expect_nameserver 2001:db8:20::1
    # expect_nameservers_first INTERFACE ADDRESS...: reports a manual task if resolvconf puts other DNS servers before
    # those of the interface
    expect_nameservers_first vmbr0 10.20.0.1 2001:db8:20::1
    # expect_search_domains DOMAINS: reports a manual task unless /etc/resolv.conf has these search domains
    expect_search_domains 'example.org example.net'
    # expect_nameservers_respond ADDRESS...: fails verify for each of these DNS servers that does not respond
    expect_nameservers_respond 10.20.0.1 2001:db8:20::1
    # want_units required|present run|boot UNIT...: runs "systemctl enable" and, with "run", "systemctl start" where
    # needed; "present" skips missing units
    want_units required boot networking
}

# Settings for applying the network. An empty path of ifup or of its add-ons stands for the default.
network_ifup='ifup' network_addons='/usr/share/ifupdown2/addons'
network_bridges='vmbr0 vmbr50 vmbr1 vmbr10'
network_interfaces='vmbr10 vmbr1 vmbr50 vmbr0 bond0.40 bond0.50 bond0 eno2 eno1 eno3'
network_nics='eno1 eno2'
network_peers='10.20.0.12 10.20.0.13'

# The desired running network, as the commands that would create it.
network_state='ip link set eno3 up
ip link set eno3 mtu 9000
ip address add 10.30.0.11/24 dev eno3
ip link set eno1 up
ip link set eno1 mtu 9000
ip link set eno1 master bond0
ip link set eno2 up
ip link set eno2 mtu 9000
ip link set eno2 master bond0
ip link set bond0 up
ip link set bond0 mtu 9000
ip link set bond0 master vmbr0
ip link set bond0 type bond mode 802.3ad
ip link set bond0.50 up
ip link set bond0.50 mtu 1500
ip link set bond0.50 master vmbr50
ip link add bond0.50 link bond0 type vlan id 50
ip link set bond0.40 up
ip link set bond0.40 mtu 1500
ip link add bond0.40 link bond0 type vlan id 40
ip address add 10.40.0.11/24 dev bond0.40
ip link set vmbr0 up
ip link set vmbr0 mtu 9000
ip address add 10.20.0.11/24 dev vmbr0
ip address add 2001:db8:20::11/64 dev vmbr0
ip address add 10.20.0.111/24 dev vmbr0
ip -4 route add default via 10.20.0.1 dev vmbr0
ip -6 route add default via 2001:db8:20::1 dev vmbr0
ip -4 route add 10.60.0.0/16 via 10.20.0.2 dev vmbr0
ip -6 route add 2001:db8:60::/64 via 2001:db8:20::2 dev vmbr0 metric 50
ip link set vmbr50 up
ip link set vmbr1 up
ip link set vmbr1 type bridge vlan_filtering 1
ip address add 2001:db8:21::11/64 dev vmbr1
ip link set vmbr10 up
ip address add 10.10.10.1/24 dev vmbr10'

# The described lines of /etc/network/interfaces. All other lines are kept. A line that ends in "# if new" is
# added only with a new interface, or with a new option just above it.
network_files() {
    want_interfaces <<'END' # ensures that /etc/network/interfaces has these stanzas
auto eno3
iface eno3 inet static
	address 10.30.0.11/24
	mtu 9000

auto eno1
iface eno1 inet manual
	mtu 9000

auto eno2
iface eno2 inet manual
	mtu 9000

auto bond0
iface bond0 inet manual
	bond-slaves eno1 eno2
	bond-miimon 100 # if new
	bond-mode 802.3ad
	bond-xmit-hash-policy layer3+4
	mtu 9000

auto bond0.50
iface bond0.50 inet manual
	vlan-raw-device bond0 # if new
	vlan-id 50 # if new
	mtu 1500

auto bond0.40
iface bond0.40 inet static
	address 10.40.0.11/24
	vlan-raw-device bond0 # if new
	vlan-id 40 # if new
	mtu 1500

auto vmbr0
iface vmbr0 inet static
	address 10.20.0.11/24
	gateway 10.20.0.1
	bridge-ports bond0
	bridge-stp off # if new
	bridge-fd 0 # if new
	mtu 9000
	dns-nameservers 10.20.0.1 2001:db8:20::1
	dns-search example.org example.net
	post-up ip address replace 10.20.0.111/24 dev vmbr0
	post-up ip route replace 10.60.0.0/16 via 10.20.0.2 dev vmbr0

iface vmbr0 inet6 static
	address 2001:db8:20::11/64
	gateway 2001:db8:20::1
	post-up ip -6 route replace 2001:db8:60::/64 via 2001:db8:20::2 dev vmbr0 metric 50

auto vmbr50
iface vmbr50 inet manual
	bridge-ports bond0.50
	bridge-stp off # if new
	bridge-fd 0 # if new

auto vmbr1
iface vmbr1 inet manual
	bridge-ports none
	bridge-stp off # if new
	bridge-fd 0 # if new
	bridge-vlan-aware yes
	bridge-vids 2-4094 # if new

iface vmbr1 inet6 static
	address 2001:db8:21::11/64

auto vmbr10
iface vmbr10 inet static
	address 10.10.10.1/24
	bridge-ports none
	bridge-stp off # if new
	bridge-fd 0 # if new
	post-up echo 1 >/proc/sys/net/ipv4/ip_forward
	post-up iptables -t nat -C POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE 2>/dev/null || iptables -t nat -A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE
	post-up iptables -t raw -C PREROUTING -i fwbr+ -j CT --zone 1 2>/dev/null || iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1
END
}

# pmxcfs does not start if the node's name resolves to a loopback address, so such entries are corrected.
step_names() {
    # /etc/hosts may also give the nodes these described addresses.
    further_addresses='pve1=10.20.0.111 pve1=2001:db8:20::11 pve1=2001:db8:21::11 pve2=2001:db8:20::12 pve2=2001:db8:21::12 pve3=2001:db8:20::13 pve3=2001:db8:21::13'
    want_hosts <<'END' # ensures that /etc/hosts maps these names to these addresses
10.20.0.11 pve1.example.org pve1
10.20.0.12 pve2.example.org pve2
10.20.0.13 pve3.example.org pve3
END
}

# Configures the APT repositories. Other entries for the same packages are disabled, not removed.
step_packages() {
    # Writes the repository of each kind of package to its file, and disables the other entries of that kind.
    # Only the node can find those entries, in /etc/apt/sources.list and /etc/apt/sources.list.d.
    # If one of them is equivalent, it stays, and the file below is deleted instead. A file of the same name with the
    # other extension (.list or .sources) is deleted too.
    want_source proxmox /etc/apt/sources.list.d/pvegen-proxmox.list <<'END'
deb http://10.20.0.9/pve bookworm pve-no-subscription
END
    want_source ceph /etc/apt/sources.list.d/pvegen-ceph.list <<'END'
deb http://10.20.0.9/ceph bookworm no-subscription
END
    want_source system /etc/apt/sources.list.d/pvegen-system.list 'extra' <<'END'
deb http://10.20.0.9/mirror bookworm main contrib
deb http://10.20.0.9/mirror bookworm-updates main contrib
END
    want_source security /etc/apt/sources.list.d/pvegen-security.list 'extra' <<'END'
deb http://10.20.0.9/security bookworm-security main contrib
END
    want_no_unused_mirror_keys # removes the other keys of mirrors, unless a source file still names them
    need_accepted_sources # requires that APT accepts all its sources after the changes
}

# Adds APT components and repositories, each in a file of its own. A signing key is valid only for its repository.
step_repositories() {
    # undo_repositories [KEPT-PATH...]: removes the other source files and keys that the step has written
    undo_repositories \
        /etc/apt/sources.list.d/pvegen-components.list \
        /etc/apt/sources.list.d/pvegen-components.sources
    # Adds the missing components and backports of the base system, in /etc/apt/sources.list.d/pvegen-components.list
    # or /etc/apt/sources.list.d/pvegen-components.sources. The arguments are the suite, the security suite, the
    # components and the backports suite; '' means none. The last one is the described mirror.
    want_components bookworm 'bookworm-security' 'extra' '' \
        http://10.20.0.9/mirror
    need_usable_repositories # requires that APT accepts all sources after the changes, and can read the new ones
}

# Installs and removes packages with APT, unless that would remove or upgrade Proxmox VE. A rollback leaves the
# packages as they are.
step_install() {
    # Runs "apt-get install" to install the first packages and to remove the second ones. Only the node can find the
    # files and services that this changes. A package's own scripts may restart its service.
    # If another repository fails, it uses only those in the last argument.
    want_packages 'smartmontools sudo' 'os-prober' \
        'http://10.20.0.9/pve http://10.20.0.9/ceph http://10.20.0.9/mirror http://10.20.0.9/security'
}

# The nodes reach each other over SSH, and consoles receive their ticket through it, in LC_PVE_TICKET.
step_ssh() {
    want_units required run ssh
}

# pvecm silently sets PermitRootLogin to yes. To prevent that, a line with the described value is first added at the
# top of sshd_config.
step_root_login() {
    need_valid_sshd_config # requires that "sshd -t" accepts the present configuration
    # keeps_own_root_login POLICY: returns whether this PermitRootLogin allows the login of this run, and otherwise
    # reports a manual task
    keeps_own_root_login prohibit-password || return 0
    on_change ssh
    # Sets PermitRootLogin in /etc/ssh/sshd_config.
    want_root_login prohibit-password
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
    # want_no_block PATH TAG: removes our block with this tag, which an earlier description may have added
    want_no_block /root/.ssh/known_hosts keys
}

# pvecm reports success too early, and exits with 0 even if it fails, so the result is read from pmxcfs.
step_create() {
    need_own_cluster 10.20.0.11 2001:db8:20::11 2001:db8:21::11 # requires that this node is in no other cluster
    need_earlier_steps 10.20.0.11 # requires that the steps which pvecm depends on are done
    # need_cluster_ssh_port [ADDRESS]: requires that sshd listens where the other nodes will log in to this new member
    need_cluster_ssh_port 10.20.0.11
    # need_rsa_host_key: requires the only host key that Proxmox VE records for a node (ssh_create_node_known_hosts in
    # PVE::Cluster::Setup)
    need_rsa_host_key
    # Unless this node is already a member, runs "pvecm create rich" with these options. Irreversible.
    # pvecm restarts corosync and pve-cluster, and writes /etc/corosync/authkey and /etc/corosync/corosync.conf.
    want_cluster rich --link0 10.20.0.11 --link2 10.30.0.11,priority=20
    if is_member; then want_units required run corosync; fi
    expect_quorum # waits until this node is a member with quorum, then backs up /etc/pve in /var/lib/pvegen
    want_links '0=10.20.0.11 2=10.30.0.11' # checks that corosync.conf has these links for this node
    expect_links # reports each corosync link that is down
}

# Makes sure that the web interface and its services run with a valid certificate, and that guests start at boot.
step_manager() {
    end_verify_without_pmxcfs
    want_units present run pvedaemon pveproxy pvestatd pvescheduler spiceproxy pve-firewall pvefw-logger pve-ha-lrm
    want_units present run pve-ha-crm qmeventd pve-lxc-syscalld
    want_units present boot pve-guests
    # If /etc/pve/local/pve-ssl.pem is missing or from another cluster, replaces it and its key: runs
    # "pvecm updatecerts --force" and "systemctl try-restart pveproxy". Irreversible.
    want_certificate
    expect_api 10.20.0.11 # tests that the API responds on port 8006
    expect_pvedaemon # makes verify test pvedaemon
    expect_own_certificate 10.20.0.11 # tests that pveproxy has loaded this node's certificate
    expect_logins # makes verify log in to every online node, as Proxmox VE does
    report_orphaned_guests # reports each guest whose folder in /etc/pve/nodes belongs to no node
    # record_tested AREA: notes that this run has tested the area, unless a query of the current step has failed
    record_tested 'services'
    record_tested 'quorum'
}

# The parameters are merged into the node's own. The script never reboots and never unloads a module: it reports a
# pending reboot.
step_kernel() {
    # Restores the earlier kernel pin with proxmox-boot-tool, if an earlier description had one.
    undo_kernel_pin
    # Names other files that keep a deleted setting in effect. The described settings are:
    warn_of_kept_settings \
        'parameter intel_iommu=on' \
        'parameter console=ttyS0' \
        'module vfio_pci' \
        'blacklist nouveau' \
        'options vfio_pci ids=10de:1b81'
    # Deletes the files of an earlier [kernel] that are not listed here. Only the node knows them. The first argument
    # lists the modules that get options or are blacklisted.
    begin_kernel_step 'nouveau vfio_pci' \
        /etc/default/grub.d/zz-pvegen.cfg \
        /etc/modprobe.d/zz-pvegen.conf \
        /etc/modules-load.d/pvegen.conf
    need_boot_loader # requires a boot loader whose entries the script can update
    need_initramfs_tool # requires a program that rebuilds the initramfs, which has its own copy of /etc/modprobe.d
    # need_dispensable_module MODULE: requires that the node can boot and be reached without this driver
    need_dispensable_module nouveau
    # need_loadable_module MODULE: requires that the module is not built into the kernel, which ignores /etc/modprobe.d
    need_loadable_module vfio_pci
    on_change 'boot-entries'
    want_file /etc/default/grub.d/zz-pvegen.cfg 644 <<'END'
# Written by pvegen. To change it, edit the cluster's description.
pvegen_parameters='intel_iommu=on console=ttyS0'
pvegen_drop_replaced() {
    printf ' %s \n' "$1" | sed -E -e :a -e 's# ((intel[-_]iommu)(=([^ "]|"[^"]*")*)?|console=ttyS0) # #; ta' -e 's/^ +| +$//g'
}
if [ -n "${grub_mkconfig_dir:-}" ]; then
    export GRUB_CMDLINE_LINUX="$(pvegen_drop_replaced "$GRUB_CMDLINE_LINUX")"
    export GRUB_CMDLINE_LINUX_DEFAULT="$(pvegen_drop_replaced "$GRUB_CMDLINE_LINUX_DEFAULT") $pvegen_parameters"
fi
END
    on_change 'initramfs'
    want_file /etc/modprobe.d/zz-pvegen.conf 644 <<'END'
# Written by pvegen. To change it, edit the cluster's description.
blacklist nouveau
options vfio_pci ids=10de:1b81
END
    on_change '' # no boot file is rebuilt
    want_file /etc/modules-load.d/pvegen.conf 644 <<'END'
# Written by pvegen. To change it, edit the cluster's description.
vfio_pci
END
    on_change boot-entries
    # Removes the parameters from /etc/sysconfig/grub2, if an earlier description put them there.
    want_no_grub_block
    # Where systemd-boot is used, merges the parameters (second argument) into /etc/kernel/cmdline. The first argument
    # selects the words that they replace.
    want_kernel_cmdline 'intel_iommu console=ttyS0' 'intel_iommu=on console=ttyS0'
    want_module_loaded vfio_pci # ensures that the module is loaded
    # After a change, rewrites the boot files in /boot, which only the node can find, and reports a pending reboot. Runs
    # "update-grub" or "proxmox-boot-tool refresh", and for modules "update-initramfs -u -k all".
    finish_kernel_step 'intel_iommu=on console=ttyS0'
    # expect_kernel_parameters PARAMETERS [SELECTORS]: tests that the boot entries and the running kernel have these
    # parameters, and that nothing overrides one
    expect_kernel_parameters 'intel_iommu=on console=ttyS0' 'intel_iommu console=ttyS0'
    expect_module_options # tests that each option in /etc/modprobe.d/zz-pvegen.conf is in effect
    # expect_modules_loadable MODULE...: tests that no modprobe rule or kernel parameter blocks these modules at boot
    expect_modules_loadable vfio_pci
    # expect_module_unloaded MODULE: tests that nothing loads a blacklisted module by its name at boot, and that it is
    # not loaded, unless it is waiting for a reboot
    expect_module_unloaded nouveau
}

# Each value is set in the running kernel first, so that one which the kernel rejects never reaches the file for the
# next boot.
step_sysctl() {
    # Reads the node's other sysctl files, to find conflicts. The argument names a network manager that has such files.
    begin_sysctl_step ''
    # Restores the keys of earlier scripts that are not listed here.
    undo_entries undo_sysctl_value \
        vm.swappiness
    # want_sysctl KEY VALUE [interface|firewall]: ensures that the running kernel has this value, and tests that nothing
    # overrides it
    want_sysctl vm.swappiness 10
    want_file /etc/sysctl.d/zz-pvegen.conf 644 <<'END'
# Written by pvegen. To change it, edit the cluster's description.
vm.swappiness = 10
END
}

# Only the described addresses may use the web interface and the API. The nodes are always included, because they
# forward requests to each other.
step_web() {
    # Requires that your SSH client's address keeps its access, with this policy and these allowed and denied networks.
    need_let_in deny '127.0.0.0/8 ::1/128 10.20.0.0/24 2001:db8:20::/64 10.20.0.11/32 10.20.0.12/32 10.20.0.13/32 2001:db8:20::11/128 2001:db8:21::11/128 2001:db8:20::12/128 2001:db8:21::12/128 2001:db8:20::13/128 2001:db8:21::13/128' ''
    on_change pveproxy
    want_block /etc/default/pveproxy web end <<'END' # ensures that the file has these lines between our two markers
ALLOW_FROM="127.0.0.0/8,::1/128,10.20.0.0/24,2001:db8:20::/64,10.20.0.11/32,10.20.0.12/32,10.20.0.13/32,2001:db8:20::11/128,2001:db8:21::11/128,2001:db8:20::12/128,2001:db8:21::12/128,2001:db8:20::13/128,2001:db8:21::13/128"
DENY_FROM=""
POLICY="deny"
END
    # look_at_unit UNIT: reads the unit's state into $unit, $unit_id, $unit_load, $unit_active, $unit_state and
    # $unit_file
    look_at_unit spiceproxy
    if [ "$unit_load" = masked ]; then
        settle pveproxy systemctl restart pveproxy
    else
        settle pveproxy systemctl restart pveproxy spiceproxy
    fi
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
    expect_finished_packages # tests that no package installation was interrupted
    expect_address_at_boot 10.20.0.11 ifupdown2 # reports a static address that nothing sets at boot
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

# A systemd timer (03:30) writes an encrypted copy of /etc/pve to the storage spare, from which dead_cluster.sh can
# restore a lost node.
step_copy() {
    # Writes /etc/systemd/system/pvegen-copy.service and /etc/systemd/system/pvegen-copy.timer, and starts
    # pvegen-copy.timer. Its records are in /var/lib/pvegen/rich/copy.
    want_copy_timer '03:30'
    # "secret copies" writes /etc/pve/priv/pvegen-copies.secret.
    want_copy_secret pve1
    # Writes to pvegen-copies/rich/pve1 on the storage, and removes this installation's oldest copies there.
    want_recent_copy
}

# Settings of the copies: their storage, the age limit of the newest in hours, and how many are kept.
copy_storage='spare'
copy_hours=48
copy_keep=30

# A systemd timer runs verify (Sun 03:00) to detect manual edits, package changes, failed services and expiring
# certificates. Root gets one mail when the node drifts from the description, and one when that is resolved.
step_watch() {
    # Writes /etc/systemd/system/pvegen-watch.service and /etc/systemd/system/pvegen-watch.timer, and starts
    # pvegen-watch.timer. The checks write to /var/lib/pvegen/rich/watch and /etc/pve/local/pvegen-watch.
    # They also write a metrics file in /srv/metrics.
    want_watch 'Sun 03:00'
    expect_lasting_certificates # makes a scheduled check detect a web interface certificate that expires soon
    expect_mail_delivery # reports mail that Postfix has not delivered for four hours, which outlasts greylisting
    expect_others_up # makes a scheduled check detect the members that are offline
}

# Settings of the scheduled check: its interval in seconds, the minutes that a problem must persist before it is
# reported, the nodes that take precedence in reporting shared problems, and node_exporter's textfile directory.
watch_seconds=604800
watch_minutes=20
watch_before=''
watch_metrics='/srv/metrics'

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
exclusive_rules='used storage/spare [copies]'

# ===========================================================================
# The node-specific part ends here. The code below is identical in every script that uses it, and pvegen runtime
# prints it.

