# Prints /etc/network/interfaces for the records of running_network.awk. After a power cut, classic ifupdown may read
# the file, and that accepts only one address in a stanza.

$1 == "nic" {
    Nic[++Count] = $2
    Mtu[$2] = $4
}
$1 == "address" || $1 == "gateway" { Family = $3 ~ /:/ ? 6 : 4 }
$1 == "address" {
    if (($2, Family) in Address) add_hook($2, Family, "address replace " $3)
    else Address[$2, Family] = $3
}
$1 == "gateway" {
    if (($2, Family) in Address) Gateway[$2, Family] = $3
    else add_hook($2, Family, "route replace default via " $3)
}
$1 == "route" { add_hook($2, $3, "route replace " substr($0, length($1 $2 $3) + 4)) }

END {
    print "auto lo\niface lo inet loopback"
    for (Number = 1; Number <= Count; Number++) {
        print_stanza(Nic[Number], 4)
        print_stanza(Nic[Number], 6)
    }
    print "\nsource /etc/network/interfaces.d/*"
}

function add_hook(name, family, command) {
    Hooks[name, family] = Hooks[name, family] "\tpost-up ip " (family == 6 ? "-6 " : "") command " dev " name "\n"
}

function print_stanza(name, family,    is_static, is_first) {
    is_static = (name, family) in Address
    if (!is_static && !((name, family) in Hooks)) return
    is_first = !IsPrinted[name]++
    print (is_first ? "\nauto " name : "")
    print "iface", name, (family == 6 ? "inet6" : "inet"), (is_static ? "static" : "manual")
    if (is_static) print "\taddress " Address[name, family]
    if ((name, family) in Gateway) print "\tgateway " Gateway[name, family]
    if (is_first && Mtu[name] != 1500) print "\tmtu " Mtu[name]
    printf "%s", Hooks[name, family]
}
