"""One object of each kind for a real node, with keys to set and to unset."""

from __future__ import annotations

import tomllib

from pvegen.pve.collections import load_cluster_object_kinds

SERVER = "http://127.0.0.1:8081"
FINGERPRINT = ":".join(["AB"] * 32)
# Each table's header and the keys that stay, and the keys that are first set and then unset.
TABLES = {
    "[node.firewall]\nlog_level_out = 'info'": "ndp = true\nlog_level_in = 'info'",
    "[firewall]\nmanagement = ['10.0.0.0/24']\nenable = false": "policy_out = 'DROP'",
    "[datacenter]\nmigration_network = '10.0.0.0/24'": """
        migration_type = 'insecure'\nreplication_type = 'insecure'\nreplication_network = '10.0.0.0/24'
        mac_prefix = '02:AB'\nha_shutdown_policy = 'migrate'\nnext_id_lower = 1000\nconsent_text = 'Hello'
        crs_ha = 'static'\ncrs_ha_auto_rebalance = false\nregistered_tags = ['prod']\nwebauthn_rp = 'Site'""",
    "[[storage]]\nid = 'data'\ntype = 'dir'\npath = '/var/tmp'\nkeep_last = 3": """
        keep_monthly = 6\nnodes = ['pve1']\nshared = true\npreallocation = 'off'\ncontent = ['iso']""",
    "[[realm]]\nname = 'pam'\ntype = 'pam'": "comment = 'Ours'",
    """[[realm]]\nname = 'corp'\ntype = 'ldap'\nmode = 'ldap'\nserver1 = '127.0.0.1'\nbase_dn = 'dc=example,dc=org'
    user_attr = 'uid'\nsync_time = '04:00'""": """
        server2 = '127.0.0.2'\ndefault = true\ncase_sensitive = false\ntfa_type = 'oath'\ntfa_digits = 8
        sync_defaults_scope = 'both'\nsync_removes = ['acl']\nsync_enable_new = false\nsync_enabled = false""",
    "[[group]]\nname = 'ops'": "comment = 'Ours'",
    "[[user]]\nname = 'anna@pam'": "expire = '2099-01-31'\nenable = false\nemail = 'anna@example.org'",
    "[[token]]\nuser = 'anna@pam'\nname = 'ci'": "expire = '2099-01-31'\nprivsep = false\ncomment = 'Ours'",
    "[[acl]]\npath = '/'\ntokens = ['anna@pam!ci']\nroles = ['PVEAuditor']": "",
    "[[pool]]\nname = 'web'": "comment = 'Ours'",
    "[[backup]]\nid = 'nightly'\nstorage = 'local'\ntime = '21:00'": """
        script = '/bin/true'\nkeep_last = 3\nenabled = false\ncompress = 'lzo'\nrepeat_missed = true\nremove = false
        fleecing_enabled = true\nfleecing_storage = 'local'\nexclude = [100]\nnotification_mode = 'legacy-sendmail'""",
    "[[ha.resource]]\nsid = 'vm:100'\nstate = 'ignored'": "max_restart = 2\nfailback = false",
    "[[ha.rule]]\nrule = 'near'\ntype = 'node-affinity'\nresources = ['vm:100']\nnodes = ['pve1']": """
        strict = true\ndisable = true""",
    "[[replication]]\nid = '100-0'\ntarget = 'pve1'\ndisable = true": "schedule = '*/30'",
    "[[metrics.server]]\nid = 'graphs'\ntype = 'graphite'\nserver = '127.0.0.1'\nport = 2003": """
        path = 'site'\ndisable = true""",
    "[[notifications.sendmail]]\nname = 'admins'\nmailto = ['ops@example.org']": "disable = true",
    "[[notifications.smtp]]\nname = 'relay'\nserver = 'mail'\nfrom_address = 'a@example.org'\nmailto = ['b@example.org']": """
        port = 587\ndisable = true""",
    "[[notifications.gotify]]\nname = 'phone'\nserver = 'https://gotify.example.org'": "disable = true",
    "[[notifications.webhook]]\nname = 'chat'\nurl = 'https://chat.example.org'\nmethod = 'post'": """
        body = 'e30='\nheader = ['name=Accept,value=Ki8q']""",
    "[[notifications.matcher]]\nname = 'night'": "target = ['admins']\nmatch_severity = ['error']\nmode = 'any'",
    "[[mapping.pci]]\nid = 'gpu'\nmap = ['node=pve1,path=0000:01:00.0,id=10de:1234']": "mdev = true",
    "[[mapping.usb]]\nid = 'stick'\nmap = ['node=pve1,id=1050:0407']": "description = 'Ours'",
    "[[mapping.dir]]\nid = 'media'\nmap = ['node=pve1,path=/var/tmp']": "description = 'Ours'",
    "[[sdn.controller]]\ncontroller = 'bgppve1'\ntype = 'bgp'\nasn = 65000\npeers = ['10.0.0.9']\nnode = 'pve1'": """
        ebgp_multihop = 2""",
    f"[[sdn.ipam]]\nipam = 'netbox'\ntype = 'netbox'\nurl = '{SERVER}'": f"fingerprint = '{FINGERPRINT}'",
    f"[[sdn.dns]]\ndns = 'names'\ntype = 'powerdns'\nurl = '{SERVER}'": "ttl = 600",
    "[[sdn.zone]]\nzone = 'simple'\ntype = 'simple'": "mtu = 1400\nnodes = ['pve1']",
    "[[sdn.vnet]]\nvnet = 'web'\nzone = 'simple'": "isolate_ports = true",
    "[[sdn.subnet]]\nsubnet = '10.1.0.0/24'\nvnet = 'web'": "gateway = '10.1.0.1'",
    "[[acme.plugin]]\nid = 'zone'\napi = 'nsupdate'": "validation_delay = 60",
}
# Proxmox VE saves an IPAM or a DNS server only if it answers.
ANSWER = r"""
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:8081", Listen => 5, ReuseAddr => 1) or die;
exit if fork;
while (my $client = $server->accept) {
    while (<$client>) { last if !/\S/ }
    print $client "HTTP/1.0 200 OK\r\n\r\n{}";
}
"""
# These objects need a secret, which apply does not create. A replication job would need a second node. An SDN
# controller needs FRR, whose entry in dpkg's list is enough here.
EXISTING = rf"""
perl /root/answer.pl >/dev/null 2>&1 </dev/null &&
useradd anna && pveum useradd anna@pam && pveum user token add anna@pam ci >/dev/null &&
pvesh create /cluster/notifications/endpoints/gotify --name phone --server https://gotify.example.org --token word &&
pvesh create /cluster/sdn/ipams --ipam netbox --type netbox --url {SERVER} --token word &&
pvesh create /cluster/sdn/dns --dns names --type powerdns --url {SERVER} --key word &&
echo WORD=1 >/root/data && pvenode acme plugin add dns zone --api nsupdate --data /root/data &&
printf 'Package: frr-pythontools\nStatus: install ok installed\nVersion: 1\nArchitecture: all\n' >>/var/lib/dpkg/status &&
printf 'Maintainer: lab\nDescription: placeholder\n\n' >>/var/lib/dpkg/status &&
printf 'local: 100-0\n\ttarget pve1\n\tdisable\n' >/etc/pve/replication.cfg
"""
FILES = "datacenter.cfg storage.cfg domains.cfg user.cfg jobs.cfg firewall/cluster.fw local/host.fw " + " ".join(
    sorted({kind.file for kind in load_cluster_object_kinds().values() if not kind.until})
)


def format_tables(*, is_unset: bool) -> str:
    """Return the tables, whose further keys either have their values or are in `unset`."""
    text = ""
    for kept, keys in TABLES.items():
        text += f"\n{kept}\n" + (f"unset = {list(tomllib.loads(keys))}\n" if is_unset and keys else f"{keys}\n")
    return text
