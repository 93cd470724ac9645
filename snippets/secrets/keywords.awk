# What is known to be harmless in a node's files. To show another setting in diffs, add its keyword here.

# Returns a regular expression for the harmless keywords of a file, in lower case and with "-" for "_". The keyword of
# a line that starts with an IP address is "0".
function get_harmless_keywords(path) {
    if (path ~ /^\/etc\/network\//)
        return "0|auto|allow-[a-z0-9]+|iface|source|source-directory|address|netmask|broadcast|network|gateway|metric" \
            "|pointopoint|scope|hwaddress|mtu|accept-ra|autoconf|privext|dad-[a-z]+|ip6?-forward|slaves|vrf|vrf-table" \
            "|(bridge|bond|vlan|vxlan|link|dns|mstpctl|offload|address)-[a-z0-9-]+|ovs-(type|bridge|ports|bonds|mtu)"
    if (path ~ /^\/etc\/net\//)
        return "0|type|host|bootproto|onboot|disabled|vid|vids|vlan-aware|bondmode|bondoptions|bridge-options" \
            "|(config|nm|systemd)-[a-z0-9]+|systemd-bootproto|requires|address|mtu|stp|setfd|default|to|from|iif|oif" \
            "|add|append|replace|blackhole|unreachable|nameserver|search|domain|net([.][a-z0-9.-]+)?"
    if (path ~ /^\/etc\/apt\//) return "(deb|rpm)(-src)?|types|uris|suites|components|enabled|signed-by|architectures"
    if (path ~ /\/sshd?_config/)
        return "port|listenaddress|addressfamily|include|match|host|permitrootlogin|[a-z]+authentication|usepam" \
            "|acceptenv|sendenv|(allow|deny)(users|groups)|x11forwarding|printmotd|subsystem|hashknownhosts"
    if (path ~ /\/authorized_keys$/) return "ssh-(rsa|ed25519)|ecdsa-sha2-nistp[0-9]+"
    if (path ~ /^\/etc\/.*(chrony|ntp|timesyncd)/)
        return "servers?|pool|peer|(fallback)?ntp|allow|restrict|driftfile|makestep|rtcsync|(log|conf|source)dir" \
            "|leapsectz|leapseclist|maxupdateskew|ntsdumpdir|keyfile|local|rtc(file|autotrim|onutc)"
    if (path ~ /^\/etc\/(sysconfig|default)\//)
        return "zone|utc|hostname|(allow|deny)-from|policy|listen-ip|ciphers|ciphersuites|disable-tls-1-[23]" \
            "|pvegen-parameters"
    if (path ~ /^\/etc\/systemd\//)
        return "type|oncalendar|randomizeddelaysec|persistent|wantedby|after|before|originalname|macaddresspolicy"
    if (path ~ /\/corosync[.]conf$/)
        return "totem|nodelist|node|quorum|logging|interface|name|nodeid|ring[0-7]-addr|quorum-votes|cluster-name" \
            "|(config-|ip-)?version|linknumber|link-mode|provider|secauth|crypto-(cipher|hash)|debug|to-[a-z]+"
    if (path == "/etc/hosts") return "0"
    if (path == "/etc/resolv.conf") return "nameserver|search|domain|options"
    if (path == "/etc/timezone")
        return "utc|gmt|etc|us|africa|america|antarctica|arctic|asia|atlantic|australia|europe|indian|pacific"
    if (path ~ /^\/etc\/(sysctl[.]d\/zz-|modules-load[.]d\/)pvegen[.]conf$/) return "[a-z0-9.-]+"
    if (path ~ /^\/etc\/modprobe[.]d\//) return "options|blacklist"
    return path ~ /^\/etc\/sysctl[.]/ ? "net[.][a-z0-9.-]+" : ""
}

# Returns whether TEXT starts with a command that takes no credentials. "ip xfrm" and "ip macsec" do.
function is_harmless_command(text) {
    sub(/^(\/usr)?\/s?bin\//, "", text)
    text = text " "
    return text ~ /^ip( +-[a-z0-9]+)* +(a|addr|address|r|ro|route|ru|rule|l|link|n|neigh|neighbou?r|nexthop) / ||
        text ~ /^((ip6?|eb|arp)tables|bridge|brctl|ethtool|tc|sysctl|route|ifconfig|ifup|ifdown|sleep|true) / ||
        text ~ /^echo +[0-9]+ *>/
}
