# Part of carry_over.awk: addresses, routes and routing rules.

function carry_address(item,    name, address) {
    name = item["interface"]
    address = item["address"]
    if (is_rolled_back(item)) return
    if ((address in Holder) || (is_ours(name) && (address in IsReplaced))) {
        # While it replaces one address, ifupdown2 may lose another that its cache still has (addr_add in nlcache.py).
        if ((name, item["cidr"]) in Described) print item["text"]
    } else if (!is_let_go(item)) {
        print_for_heirs(item["text"])
    }
}

function carry_route(item,    text) {
    if (is_rolled_back(item) && !is_added_by_remaining_command(item)) return
    if (item["is_gateway"] && is_ours(item["interface"]) && is_superseded_gateway(item)) return
    if ((item["cidr"] in HasDescribedRoute) && item["table"] == "") return
    if (is_let_go(item)) return
    text = item["text"]
    if (is_only_in_old_files(parse_address(find_word_after(text, "src")))) text = drop_pair(text, "src")
    print_for_heirs(text)
}

# A rule is let go together with the interface or source address that it matches.
function carry_rule(item,    text) {
    text = item["text"]
    if (item["is_dynamic"] || is_only_in_old_files(parse_address(find_word_after(text, "from")))) return
    if (is_only_in_old_files(find_word_after(text, "iif")) || is_only_in_old_files(find_word_after(text, "oif"))) return
    print text
}

# The hook of another interface may add a route on one of ours. That hook does not run again in a rollback.
function is_added_by_remaining_command(item,    route) {
    if (item["router"] == "" || !is_mentioned("new", item["interface"])) return 0
    route = item["cidr"] SUBSEP item["router"] SUBSEP item["interface"]
    if (("new", route) in HasRouteCommand) return 1
    return (("files", route) in HasRouteCommand) && !(("old", route) in HasRouteCommand)
}

# The described gateway replaces the preferred default route, which ip lists first, and
# the default route of a lease ends with the lease. Only fallback routes, which have a
# metric, are carried over. Must be called once for each default route, in order.
function is_superseded_gateway(item,    family, name, is_first, is_first_of_interface) {
    family = item["family"]
    name = item["interface"]
    is_first = !(family in SeenGateway)
    is_first_of_interface = !((family, name) in SeenGateway)
    SeenGateway[family] = SeenGateway[family, name] = 1

    if (item["metric"] == "") return 1
    if (family == "-4" && is_first_of_interface && (name in HasLease)) return 1
    # Every IPv6 route has a metric, 1024 by default. One with another metric that no file has was added as a fallback.
    if (family == "-6" && item["metric"] != 1024 && !is_mentioned("files", get_identifying_word(item))) return 0
    return is_first && (family in HasDescribedGateway)
}
