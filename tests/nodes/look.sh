# Prints the state of a node: each part below a line "@@NAME".
part() { printf '\n@@%s\n' "$*"; }

for what in link address 'route show table all' '-6 route show table all' rule '-6 rule' 'neigh show nud permanent'; do
    part "$what"
    ip -d -j $what
done
part vlans
bridge -j vlan 2>/dev/null
part queues
tc qdisc show
part sockets
ss -H -a -n -u -t
part firewall
! command -v nft >/dev/null || nft list ruleset
part programs
grep -r -H . /etc/ppp/peers /etc/keepalived /etc/frr /etc/quagga /etc/ucarp /etc/dnsmasq.d /etc/nftables.conf /etc/sysctl.d \
    /etc/avahi /etc/net/ifaces/*/fw /etc/net/*-p* /usr/local/sbin 2>/dev/null
part sysctl
(cd /proc/sys/net && grep -r . ipv4/conf ipv6/conf ipv4/ip_forward 2>/dev/null)
find /etc/network /etc/net/ifaces /etc/hosts /etc/hostname /etc/resolv.conf /etc/ssh/sshd_config /etc/openssh/sshd_config \
    /etc/sysctl.conf /etc/sysctl.d /etc/nftables.conf /etc/corosync /etc/chrony* /etc/ntp* /etc/pve/*.cfg /etc/pve/corosync.conf /etc/pve/nodes \
    -type f ! -path '*/if-*.d/*' ! -path '*/priv/*' ! -name '*.key' ! -name '*.pem' ! -name lrm_status 2>/dev/null |
    sort | while read -r file; do
    part "file $(stat -c %a:%U "$file") $file"
    cat "$file"
done
