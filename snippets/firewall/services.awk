# Which protocols and ports a rule matches. chains.awk defines the coverage. A service is "PROTOCOL=PORTS": PROTOCOL is
# a number, PORTS is a list with commas, and an empty part stands for all.

# See $pve_fw_macros and $pve_ipv6fw_macros in PVE::Firewall. The replies of SMB, from port 137, are left out.
BEGIN {
    define_macros(6, "amanda=10080 auth=113 bgp=179 bittorrent=6881:6889 bittorrent32=6881:6999 cvs=2401 " \
        "ceph=6789,3300,6800:7300 citrix=1494,2598 daap=3689 dcc=6277 dns=53 distcc=3632 ftp=21 finger=79 " \
        "gnunet=2086,1080 git=9418 hkp=11371 http=80 https=443 icq=5190 imap=143 imaps=993 irc=6667 jetdirect=9100 " \
        "ldap=389 ldaps=636 msnp=1863 mssql=1433 mail=25,465,587 munin=4949 mysql=3306 nntp=119 nntps=563 pca=5631 " \
        "pmg=8006 pop3=110 pop3s=995 pptp=1723 postgresql=5432 printer=515 rdp=3389 rndc=953 razor=2703 rdate=37 " \
        "rsync=873 sane=6566 smb=135,139,445 smbswat=901 smtp=25 smtps=465 snmp=161 spamd=783 spiceproxy=3128 " \
        "ssh=22 svn=3690 sixxs=3874 squid=3128 submission=587 syslog=514 telnet=23 telnets=992 time=37 " \
        "vnc=5900:5999 vncl=5500 web=80,443 webcache=8080 webmin=10000 whois=43")
    define_macros(17, "amanda=10080 bittorrent=6881 bittorrent32=6881 citrix=1604 daap=3689 dhcpfwd=67:68 " \
        "dhcpv6=546:547 dns=53 gnunet=2086,1080 icpv2=3130 ipsec=500 ipsecah=500 ipsecnat=500,4500 l2tp=1701 " \
        "mdns=5353 ntp=123 openvpn=1194 pca=5632 rip=520 smb=135,445,137:139 snmp=161:162 sixxs=3740,5072,8374 " \
        "syslog=514 tftp=69 trcrt=33434:33524")
    define_macros(1, "ping= trcrt=")
    define_macros(41, "sixxs=")
    define_macros(47, "gre= pptp=")
    define_macros(50, "ipsec= ipsecnat=")
    define_macros(51, "ipsecah=")
    define_macros(58, "neighbordiscovery= ping= trcrt=")
    define_macros(89, "ospf=")
    define_macros(94, "ipip=")
}

function define_macros(protocol, text,    words, i, part) {
    for (i = split(text, words, " "); i > 0; i--) {
        split(words[i], part, "=")
        Macro[part[1]] = append_word(Macro[part[1]], protocol "=" part[2])
    }
}

# Returns the services of a rule, as words. An unknown macro may match anything. The port of ICMP is a type.
function list_services(entry,    protocol) {
    if (Rule[entry, "macro"] != "") return Rule[entry, "macro"] in Macro ? Macro[Rule[entry, "macro"]] : "="
    protocol = get_protocol_number(Rule[entry, "proto"])
    return protocol "=" (is_icmp(protocol) ? "" : Rule[entry, "dport"])
}

# Returns a rule's coverage of a protocol and a port or range. Both are empty for all; "-" also stands for no port.
function cover_service(entry, protocol, ports,    services, i, own, coverage, best) {
    protocol = get_protocol_number(protocol)
    for (i = split(list_services(entry), services, " "); i > 0; i--) {
        split(services[i], own, "=")
        if (own[1] != "" && protocol != "" && own[1] != protocol) continue
        coverage = own[2] == "" ? ALL : cover_ports(own[2], ports == "" ? "0:65535" : ports)
        if (own[1] != "" && protocol == "" || is_narrower_than(entry, own[1])) coverage = get_lower(coverage, SOME)
        if (coverage > best) best = coverage
    }
    return best + 0
}

# Returns whether a rule matches only a part of its service with this protocol.
function is_narrower_than(entry, protocol) {
    if (Rule[entry, "sport"] != "" || protocol == "" && Rule[entry, "macro"] != "") return 1
    return is_icmp(protocol) && (Rule[entry, "macro"] Rule[entry, "dport"] Rule[entry, "icmp_type"]) != ""
}

function cover_ports(list, ports,    wanted, items, i, own, coverage) {
    parse_port_range(ports, wanted)
    for (i = split(list, items, ","); i > 0; i--) {
        parse_port_range(items[i], own)
        if (own[1] <= wanted[1] && own[2] >= wanted[2]) return ALL
        if (own[1] <= wanted[2] && own[2] >= wanted[1]) coverage = SOME
    }
    return coverage + 0
}

# Sets RANGE[1] and RANGE[2] to the first and the last port.
function parse_port_range(text, range) {
    if (split(text, range, ":") < 2) range[2] = range[1]
    range[1] = look_up_number("/etc/services", range[1]) + 0
    range[2] = look_up_number("/etc/services", range[2]) + 0
}

function get_protocol_number(name) {
    return look_up_number("/etc/protocols", name == "icmpv6" ? "ipv6-icmp" : tolower(name))
}

function is_icmp(protocol) {
    return protocol == 1 || protocol == 58
}

# Returns the number of a name in the file that Proxmox VE reads too (get_etc_services, get_etc_protocols). Any other
# text is returned as it is.
function look_up_number(path, name,    line, word) {
    if (name !~ /[A-Za-z]/) return name
    if (!IsRead[path]++) {
        while ((getline line < path) > 0)
            if (split(line, word, " ") > 1) NumberOf[path, word[1]] = word[2] + 0
        close(path)
    }
    return (path, name) in NumberOf ? NumberOf[path, name] : name
}
