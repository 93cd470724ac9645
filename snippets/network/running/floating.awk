# Copies the running state lines, except for floating addresses: those that
# keepalived, ucarp or Pacemaker give to whichever node is up. Another node may
# hold such an address by the time we would restore it.
#
# Each input line starts with a tag; the running lines come last:
#   failover LINE   a line of the configuration of one of those programs
#   files LINE      a line of the network configuration
#   running LINE    a state line

$1 == "files" && $2 == "ucarp-vip" { IsUcarpAddress[parse_address($3)] = 1 }
$1 == "files" || $1 == "failover" { record_mentions($1, strip_tag($0)) }
$1 == "running" {
    parse_state_line(strip_tag($0), Item)
    if (Item["kind"] != "address" || !is_floating(Item["address"])) print Item["text"]
}

function is_floating(address) {
    return (address in IsUcarpAddress) || (is_mentioned("failover", address) && !is_mentioned("files", address))
}
