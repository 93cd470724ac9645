# Reads the files of ifupdown, and prints whether a boot gives the node Address, which Interface has now:
#   kept      an interface that starts at boot has the address, or Interface asks a DHCP server
#   unknown   a script or a template may set it
#   lost      neither, and Interface has another static address
#   absent    neither, and another network manager may configure Interface
#
# An interface starts if any line other than its own header names it, as "auto" and "bridge-ports" do.

function read_words(    i, word) {
    for (i = 2; i <= NF && $i !~ /^#/; i++) {
        word = $i
        IsNamed[word] = 1
        # A VLAN starts its parent.
        if (sub(/[.:][0-9]+$/, "", word)) IsNamed[word] = 1
        if (($i == Address || index($i, Address "/") == 1) && $1 != "gateway" && $1 !~ /^dns-/) Holders[Stanza] = 1
    }
}

function is_kept(    holder) {
    for (holder in Holders) if (holder in IsNamed || StartsPattern) return 1
    return 0
}

{ gsub(/[\r"\047;]/, " ") }
/^[ \t]*(#|$)/ { next }
$1 == "iface" {
    Stanza = $2
    if (Stanza == Interface && $3 == "inet" && $4 ~ /^(dhcp|bootp)$/) Holders[Stanza] = 1
    if (Stanza == Interface && $3 == "inet" && $4 == "static") IsStatic = 1
    next
}
$1 ~ /^%/ || index($0, "${") || $1 == "mapping" { IsUnknown = 1 }
Stanza == Interface && $1 ~ /up$/ && $2 ~ /^((ba)?sh$|\/(root|etc|opt|home|usr\/local)\/)/ { IsUnknown = 1 }
$1 ~ /^(auto$|allow-)/ && (index($0, "/") || index($0, "[")) { StartsPattern = 1 }
{ read_words() }
END { print (is_kept() ? "kept" : IsUnknown ? "unknown" : IsStatic ? "lost" : "absent") }
