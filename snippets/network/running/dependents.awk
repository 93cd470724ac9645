# Prints the interfaces and programs that depend on one interface or address.
#
# Variables:
#   Name     the interface or address
#   Kinds    the kinds of interface that stop working on top of it, such as macvlan
#   Ignored  interfaces that the description moves to another parent
# Input: the output of "ip -d -o link show" and of "ss -a -n -p -t -u -w".

$1 ~ /^[0-9]+:$/ { check_link($0, $2); next }
{ check_socket($0, $2, $5) }

# LABEL is "NAME:" or "NAME@PARENT:".
function check_link(entry, label,    names, kind, i) {
    split(label, names, /[@:]/)
    if (names[2] == Name && !has_word(Ignored, names[1]))
        for (i = split(Kinds, kind, " "); i > 0; i--)
            if (has_word(entry, kind[i])) print "in use:", names[1], "is a", kind[i], "interface on", Name
    if (entry ~ / (vxlan|gre|gretap|ipip|sit) / && has_word(entry, "dev " Name))
        print "in use:", names[1], "is a tunnel over", Name
}

# ENDPOINT is the local end: "ADDRESS:PORT", "[ADDRESS]:PORT" or "ADDRESS%INTERFACE:PORT".
function check_socket(entry, state, endpoint,    address, program) {
    # Link-local addresses stay, and DHCP clients are restarted with the network.
    if (endpoint ~ /^\[?fe80:|:(68|546)$/ || (endpoint in Seen)) return
    address = endpoint
    gsub(/^\[|\]?:[^:]*$/, "", address)
    if (!index(endpoint, "%" Name ":") && !(state == "LISTEN" && address == Name)) return
    Seen[endpoint] = 1
    program = match(entry, /"[^"]*"/) ? substr(entry, RSTART + 1, RLENGTH - 2) : "a program"
    print "in use:", program, "is bound to", Name, "(" endpoint ")"
}
