# Prints the running state of undescribed interfaces that conflicts with the
# description: a described address, a second default route, or a described VLAN.
# If one is a described VLAN under another name, it also prints "twin NAME PARENT ID".
#
# Variable Ours: the described interfaces.
# Input: "described LINE" for each described state line, then "running LINE".

BEGIN { HasDescribedGateway = DuplicateCount = 0 }

{ parse_state_line(strip_tag($0), Item) }
$1 == "described" { read_described(Item) }
$1 == "running" { check_running(Item) }

END { print_duplicate_addresses() }

function read_described(item) {
    record_described(item)
    if (item["kind"] == "vlan") DescribedVlan[item["key"], item["value"]] = item["interface"]
    if (item["is_gateway"] && item["family"] == "-4") HasDescribedGateway = 1
}

function check_running(item) {
    if (item["kind"] == "vlan" && hides_described_vlan(item)) print item["text"]
    if (has_word(Ours, item["interface"])) {
        if (item["kind"] == "address") IsOnOurs[item["address"]] = 1
    } else if (item["kind"] == "vlan" && (item["key"], item["value"]) in DescribedVlan) {
        print "twin", item["interface"], item["key"], item["value"]
    } else if (find_word_after(item["text"], "metric") + 0 > 0) {
        return    # a fallback, which does not compete
    } else if (item["kind"] == "address" && (item["address"] in Holder)) {
        Duplicate[++DuplicateCount] = item["text"]
    } else if (item["is_gateway"] && item["family"] == "-4" && HasDescribedGateway) {
        print item["text"]
    }
}

# The kernel hands tagged frames to the VLAN on a port, and then none of them
# to the port's bridge (__netif_receive_skb_core).
function hides_described_vlan(item,    vlan) {
    if (!(item["key"] in Upper)) return 0
    vlan = Upper[item["key"]] SUBSEP item["value"]
    return (vlan in DescribedVlan) && DescribedVlan[vlan] != item["interface"]
}

# If a described interface already shares the address, as in a full-mesh storage network, both may keep it.
function print_duplicate_addresses(    i, item) {
    for (i = 1; i <= DuplicateCount; i++) {
        parse_state_line(Duplicate[i], item)
        if (!(item["address"] in IsOnOurs)) print item["text"]
    }
}
