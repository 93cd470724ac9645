"""Facts about the firewall of Proxmox VE: the names that it accepts, and the versions that introduced them.

tests/lab/firewall/test_firewall.py compares them with PVE::Firewall.
"""


def _split(words: str) -> tuple[str, ...]:
    return tuple(words.split())


MANAGEMENT = "management"
"""The IP set whose members can use SSH, the web interface and consoles."""
BLACKLIST = "blacklist"
"""The IP set whose members are dropped before any rule applies (ruleset_chain_add_input_filters)."""
LOCAL_NETWORK = "local_network"
"""The alias that is always a member of MANAGEMENT. It defaults to the node's subnet (compile in PVE::Firewall)."""
OWN = "pvegen"
"""The security group that allows the cluster's own traffic, and the IP set of the nodes' addresses."""
ALLOW_GROUP = "pvegen-allow"
"""The security group for the ports of `allow`. It follows the cluster's rules."""
FIREWALL_RULE = "firewall.rule"
"""The kind of a firewall rule. No command names one, because Proxmox VE addresses rules by their position."""
CEPH_PORTS = ("3300", "6789", "6800:7300")
"""The TCP ports of Ceph's monitors and other daemons, as in the macro "Ceph"."""

SCOPES_SINCE = "8.0"
"""Since this version, a reference to an alias or IP set can start with "dc/", which the nftables firewall needs."""
SINCE = {
    "ebtables": "5.2",
    "log_nf_conntrack": "5.4",
    "log_ratelimit": "5.4",
    "log": "5.4",
    "nf_conntrack_allow_invalid": "5.4",
    "nf_conntrack_tcp_timeout_syn_recv": "6.1",
    "protection_synflood": "6.1",
    "protection_synflood_burst": "6.1",
    "protection_synflood_rate": "6.1",
    "icmp_type": "6.3",
    "nf_conntrack_helpers": "7.4",
    "nftables": "8.2",
    "log_level_forward": "8.3",
    "policy_forward": "8.3",
}
"""The version that introduced a key, according to the changelog of pve-firewall."""
VALUE_SINCE = {("type", "forward"): "8.3", ("macro", "PMG"): "6.2", ("macro", "SPICEproxy"): "7.3"}

LOG_LEVELS = _split("emerg alert crit err warning notice info debug nolog")
HELPERS = _split("amanda ftp irc netbios-ns pptp sane sip snmp tftp")
MACROS = _split("""
    Amanda Auth BGP BitTorrent BitTorrent32 CVS Ceph Citrix DAAP DCC DHCPfwd DHCPv6 DNS Distcc FTP Finger GNUnet GRE
    Git HKP HTTP HTTPS ICPV2 ICQ IMAP IMAPS IPIP IPsec IPsecah IPsecnat IRC Jetdirect L2TP LDAP LDAPS MDNS MSNP
    MSSQL Mail Munin MySQL NNTP NNTPS NTP NeighborDiscovery OSPF OpenVPN PCA PMG POP3 POP3S PPtP Ping PostgreSQL
    Printer RDP RIP RNDC Razor Rdate Rsync SANE SMB SMBswat SMTP SMTPS SNMP SPAMD SPICEproxy SSH SVN SixXS Squid
    Submission Syslog TFTP Telnet Telnets Time Trcrt VNC VNCL Web Webcache Webmin Whois
    """)
ICMP_TYPES = _split("""
    any echo-reply destination-unreachable network-unreachable host-unreachable protocol-unreachable
    port-unreachable fragmentation-needed source-route-failed network-unknown host-unknown network-prohibited
    host-prohibited TOS-network-unreachable TOS-host-unreachable communication-prohibited host-precedence-violation
    precedence-cutoff source-quench redirect network-redirect host-redirect TOS-network-redirect TOS-host-redirect
    echo-request router-advertisement router-solicitation time-exceeded ttl-zero-during-transit
    ttl-zero-during-reassembly parameter-problem ip-header-bad required-option-missing timestamp-request
    timestamp-reply address-mask-request address-mask-reply
    """)
ICMPV6_TYPES = _split("""
    destination-unreachable no-route communication-prohibited beyond-scope address-unreachable port-unreachable
    failed-policy reject-route packet-too-big time-exceeded ttl-zero-during-transit ttl-zero-during-reassembly
    parameter-problem bad-header unknown-header-type unknown-option echo-request echo-reply router-solicitation
    router-advertisement neighbor-solicitation neighbour-solicitation neighbor-advertisement neighbour-advertisement
    redirect
    """)

# Proxmox VE looks up protocols in /etc/protocols and ports in /etc/services, and skips a rule whose name or protocol
# number is missing there. These are the entries that every system has.
PROTOCOLS = {
    "icmp": 1, "igmp": 2, "ipencap": 4, "tcp": 6, "udp": 17, "dccp": 33, "ipv6": 41, "gre": 47, "esp": 50, "ah": 51,
    "ipv6-icmp": 58, "icmpv6": 58, "eigrp": 88, "ospf": 89, "ipip": 94, "pim": 103, "vrrp": 112, "l2tp": 115,
    "sctp": 132, "udplite": 136,
}  # fmt: skip
PROTOCOLS_WITH_PORTS = _split("tcp udp dccp sctp udplite 6 17 33 132 136")
ICMP_VERSIONS = {"icmp": 4, "icmpv6": 6, "ipv6-icmp": 6}
SERVICES = _split("""
    bgp bootpc bootps domain ftp http https imaps ldap ldaps mysql nfs ntp openvpn pop3 pop3s postgresql rsync smtp
    snmp ssh submission sunrpc syslog telnet tftp
    """)
