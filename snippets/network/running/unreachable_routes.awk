# Prints the routes whose router can be reached only through an address that is
# being replaced, unless the description replaces those routes too.
#
# Variable Old: that address.
# Input: "described LINE" for each described state line, then "running LINE",
# with the addresses before the routes.

BEGIN { OldNetwork = ""; NetworkCount = 0 }

{ parse_state_line(strip_tag($0), Item) }
Item["kind"] == "address" { read_address(Item, $1 == "described") }
Item["kind"] == "route" && $1 == "described" { IsDescribedRoute[Item["family"], Item["cidr"]] = 1 }
Item["kind"] == "route" && $1 == "running" && !is_replaced_route(Item) && loses_a_router(Item["text"]) {
    print Item["text"]
}

# A described network counts on any interface, because the routes move along with the address.
function read_address(item, is_described) {
    if (!is_described && item["address"] == Old) {
        if (item["cidr"] != parse_cidr(Old, "")) OldNetwork = item["cidr"]
        return
    }
    Network[++NetworkCount] = item["cidr"]
    NetworkInterface[NetworkCount] = is_described ? "" : item["interface"]
}

# Each described route replaces one running route to its destination.
function is_replaced_route(item) {
    if (item["table"] != "" || !is_in_old_network(item["router"])) return 0
    if (!((item["family"], item["cidr"]) in IsDescribedRoute)) return 0
    delete IsDescribedRoute[item["family"], item["cidr"]]
    return 1
}

# A multipath route has several "via ROUTER dev NAME".
function loses_a_router(route,    word, i) {
    for (i = split(route, word, " ") - 3; i > 0; i--)
        if (word[i] == "via" && is_in_old_network(word[i + 1]) && !stays_reachable(word[i + 1], word[i + 3])) return 1
    return 0
}

function is_in_old_network(router) {
    return router != "" && OldNetwork != "" && is_in_network(router, OldNetwork)
}

function stays_reachable(router, name,    i) {
    for (i = 1; i <= NetworkCount; i++)
        if ((NetworkInterface[i] == "" || NetworkInterface[i] == name) && is_in_network(router, Network[i])) return 1
    return 0
}
