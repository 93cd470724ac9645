# ---------------------------------------------------------------------------
# The accepted findings of pvegen 0.3.0, which must stay accepted. That release had no failure IDs: its watch stored
# each finding by its text.
# CHAPTER old-findings {{ digest }}

# with_old_failure_texts COMMAND...: runs an awk command whose program has $awk_is_same_failure.
with_old_failure_texts() {
    old_texts=$texts_without_ids "$@"
}

# "KEY TEXT" for each failure that 0.3.0 could store, with ? for an apostrophe. This is data: never reword it.
texts_without_ids='
access.lost Proxmox VE has the privilege {privilege}, for role {role}
ceph.address this node has an address in {network}, for Ceph
ceph.disk there is a disk {disk}
ceph.empty {disk} is empty; found: {found}
ceph.healthy Ceph works
ceph.installed Ceph is installed
ceph.network Ceph has {key} = {network}
ceph.silent Ceph does not answer: nothing was tried
cluster.address this node is in cluster {cluster}, as {address}
cluster.bare no files lie in the mount point of pmxcfs, /etc/pve; found: {found}
cluster.has_coefficient corosync.conf has token_coefficient {value}
cluster.in_quorum {node} is in cluster {cluster}, with quorum, and can write to /etc/pve
cluster.log changes of /etc/pve are kept on this node?s disk
cluster.not_member cluster {cluster}: run {command}
cluster.nothing_to_lose joining would delete nothing important from /etc/pve
cluster.other this node is in cluster {other} of {nodes}, not {node} in cluster {cluster}
cluster.pmxcfs /etc/pve is mounted
file.by_hand {path} was changed by hand since this script wrote it
file.differs {path}: change
file.hard_links {path} has another name (a hard link)
file.missing {path}: create
file.mounted {path} is mounted by itself, as files are in containers, and cannot be replaced
file.no_source cannot create {path}: none of {sources} exists
file.not_plain {path} is a {kind}
file.open_place {path} is below {directory}, where other users than root can write
file.protected {path} has the attribute i or a, which prevents changes
file.read_only {path} is below {directory}, which is mounted read-only
file.unwanted {path}: remove
file.wrong_link {path} -> {target}: link
firewall.ceph no Ceph is kept here whose ports the firewall would close
firewall.disabled firewall: turn it on; confirm it from a new login
firewall.enabled firewall: run {command}
firewall.extra_rule {rule}: run {command}
firewall.nftables every node filters by iptables, but these by nftables: {nodes}
join.nothing_left no join was interrupted here
join.rsync this pvecm can call rsync {version}
join.unfinished other nodes can join again: run {command}
links.has corosync.conf has the links {links} for this node
links.work each link reaches all nodes that are up
manager.api the API answers on https://{address}:8006
manager.certificate {path}: change
manager.shows the web interface shows the certificate that the other nodes know
names.both_ways {name} resolves to one address, and that address to {name}
names.cloud cloud-init does not rewrite /etc/hosts at each boot; found: {value}
names.not_other /etc/hosts does not give {name} another address than {address}
names.own {name} is an address of this node
names.resolves {name} resolves to {address}, and back
need.clock the clock shows a plausible date
need.commands commands are installed: {names}
need.mac the MAC address of {nics} is {mac}; found: {found}
need.machine_id the machine id is {id}; found: {found}
need.nic there is an interface {nic}
need.nic_free interface {nic} belongs to no other bridge or bond
need.nic_wired interface {nic} is not wireless
need.no_rival nothing else manages the network; found:{units}
need.packages packages are installed: {names}
need.release {file} says {wanted}, and Proxmox VE is of series {series}; found: {found}, {version}
need.series Proxmox VE is of series {wanted}; found: {version}
need.space at least {megabytes} MB of disk space are free, and not mounted read-only
need.version {what}: {package} is {version} or later; found: {found}
net.anew {bridge} is made anew, and takes away what stands on it
net.bridge_options etcnet supports BRIDGE_OPTIONS
net.classic_aware classic ifupdown brings up the VLAN-aware bridge
net.classic_bond classic ifupdown brings up bonds
net.classic_bridge classic ifupdown brings up bridges
net.classic_named classic ifupdown brings up VLANs with the names of the description
net.classic_state ifquery --state tells what classic ifupdown has brought up
net.classic_stops ifup has not brought {nic} up to its end, so a stanza for IPv6 would never have its turn
net.classic_vlan classic ifupdown brings up VLANs named vlanID
net.command_missing {command}: do it now; the network?s files do it when the interface comes up
net.dormant by its files {upper} would take {port} at the next start of the network
net.elsewhere another file describes the same interface: {lines}
net.etcnet etcnet is installed (/etc/net/ifaces)
net.gateway gateway {gateway} answers
net.guests guests are connected: {guests}
net.keep_none {path} has no address of the bridge or its port that could be kept
net.leased {name} has its address by DHCP, and is to have further ones: it gets no others beside a lease
net.mixed two networks would be connected with one another; these have something of their own: {found}
net.nameserver name server {server} is in /etc/resolv.conf
net.no_cable the node?s network is on {way}; the described ports have no cable, or are down: {nics}
net.no_ipv6 IPv6 is turned off where an address of it is described: {files}
net.no_new /etc/network/interfaces.new has no pending changes of the web interface
net.no_profile etcnet uses no profile (/etc/net/profile)
net.old_address the address {old} gives way to {new}, but other parts of the system need it
net.overruled etcnet reads other files in place of those that are to change: {files}
net.resolver_differs /etc/resolv.conf: pass on the name servers
net.rivals interfaces that are not in the description have an address, a default route or a VLAN of the description
net.runs the network runs as described
net.same_network the node would speak through another interface once the address of {nic} has moved: {found}
net.servers_lent the name servers {servers} come with a lease, and would go with it
net.several_aware ifupdown2 allows more than one VLAN-aware bridge
net.strays the address of {nic} moves to {bridge}, but other parts of the system use {nic}
net.takes_servers the name servers of the description get into /etc/resolv.conf
net.unclear lines of /etc/network/interfaces are {lines}
net.windows files in /etc/net/ifaces have Windows line ends: {files}
packages.answers {uri} has packages for this system
packages.key the node has a subscription for {uri}
packages.no_server the address of Proxmox?s own server is not known here
qdevice.described the quorum device at {address} votes in this cluster
qdevice.votes this node reaches the quorum device, which gives its vote
rights.extra {who} has no {role} on {path}: run {command}
sdn.inactive the nodes run the software-defined networks that are planned
secret.missing {thing}
ssh.fine sshd accepts its present configuration
ssh.half_key /root/.ssh/id_rsa exists without id_rsa.pub, or is empty
ssh.keys_missing {path}: change
ssh.reaches root can log in to {name} by key, with LC_PVE_TICKET
ssh.root_let_in sshd lets root of the other nodes log in by key
ssh.root_login PermitRootLogin is as described
storage.active storage {id} is active on this node
storage.mounted something is mounted on {path}, for storage {id}
storage.no_key PVE gives storage {id} no key
storage.thin_pool thin pool {name} exists, for storage {id}
storage.tool {tool} is installed, for storage {id}
storage.volume_group volume group {name} exists, for storage {id}
storage.zfs ZFS has {name}, for storage {id}
stub.taken /etc/corosync/corosync.conf is not of a cluster that this node is in, and Proxmox VE would use or replace it
thing.differs {thing}: run {command}
thing.other {thing} exists, but is another one: {found}
thing.server {server} answers on port {port}, for {thing}
thing.there {what} exists
time.config the servers of {unit} stand in a file that is known; found: {path}
time.rival {other}: disable and stop: {unit} keeps the time
time.service there is a time service
time.zone_known the system knows the time zone {zone}
trust.missing the description has the keys of {names}
unit.masked {unit} is masked
unit.missing there is no unit {unit}
unit.not_enabled {unit}: enable
unit.off {unit}: enable and start
unit.outdated {unit}: run {command}
unit.start_failed {unit}: start
watch.certificate {path} is valid for more than {days} days
watch.cut_off the look has come to its end
watch.not_set_up a look by itself, {every}; root gets a mail when something has changed: begin
watch.up node {name} is up, and in the cluster
web.let_in you, at {admin}, reach the web interface
'

# is_same_failure(ID, STORED) returns whether STORED is this ID ("KEY|NAME=VALUE|..."), or its text in 0.3.0. It reads
# $texts_without_ids from the environment variable old_texts.
# shellcheck disable=SC2016 # for awk
awk_is_same_failure='
    function is_same_failure(id, stored,    parts, count, text, at, pattern, name, value, i) {
        if (id == stored) return 1
        count = split(id, parts, "|")
        text = "\n" ENVIRON["old_texts"] "\n"
        if (!(at = index(text, "\n" parts[1] " "))) return 0
        text = substr(text, at + length(parts[1]) + 2)
        text = substr(text, 1, index(text, "\n") - 1)
        while (match(text, /[{][a-z_]+[}]/)) {
            name = substr(text, RSTART + 1, RLENGTH - 2) "="
            value = ".*"
            for (i = 2; i <= count; i++)
                if (index(parts[i], name) == 1) value = to_pattern(substr(parts[i], length(name) + 1))
            pattern = pattern to_pattern(substr(text, 1, RSTART - 1)) value
            text = substr(text, RSTART + RLENGTH)
        }
        return stored ~ "^" pattern to_pattern(text) "$"
    }
    function to_pattern(text) {
        gsub(/[^A-Za-z0-9 ]/, "[^A-Za-z0-9 ]", text)
        return text
    }
'
