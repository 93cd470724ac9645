# Prints the addresses and routes of one interface that no network file mentions,
# as "address A, route B". Somebody added them manually, or an unknown program did.
#
# Variable Name: the interface.
# Input: "files LINE" for each line of the network configuration, then "running LINE".

BEGIN { Found = "" }

$1 == "files" { record_mentions($1, strip_tag($0)) }
$1 == "running" {
    parse_state_line(strip_tag($0), Item)
    if (Item["interface"] == Name && is_unconfigured(Item))
        Found = Found ", " Item["kind"] " " (Item["kind"] == "address" ? $5 : $6)
}

END { if (Found != "") print substr(Found, length(", ") + 1) }

function is_unconfigured(item) {
    if (item["kind"] != "address" && item["kind"] != "route") return 0
    if (item["is_lease"] || has_word(item["text"], "proto")) return 0
    if (item["is_gateway"] && item["metric"] == "") return 0    # the described gateway replaces it
    return !is_mentioned("files", item["address"] == "default" ? item["router"] : item["address"])
}
