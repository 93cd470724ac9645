# Converts permanent neighbour entries and kernel settings into state lines
# (state_lines.awk). The input is the output of "ip neighbour show", and that of
# "grep -H" on files below /proc/sys/net.

$2 == "dev" && $4 == "lladdr" { print "ip neighbour replace", $1, "lladdr", $5, "dev", $3, "nud permanent" }
$2 == "dev" && $4 == "proxy" { print "ip neighbour replace proxy", $1, "dev", $3 }

# The kernel generates stable_secret by itself, and the MTU is set on the link.
/^ipv[46]\// && !/\/(mtu|stable_secret):/ && !($0 in Seen) {
    Seen[$0] = 1
    sub(/:/, "=")
    print "sysctl -q -w net/" $0
}
