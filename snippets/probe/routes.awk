# Routes in the probe's facts.

# Returns "DESTINATION@ROUTER", with "-" for no router.
function format_route(cidr, router) {
    return (cidr ~ /\/0$/ ? "default" : cidr) "@" (router == "" ? "-" : router)
}

# ATTRIBUTES are the words of a route besides its destination, router and device. A description
# cannot express a source address, an MTU or the like, so such a route is not imported.
function is_describable_route(attributes) {
    attributes = " " drop_pair(attributes, "metric") " "
    sub(/ onlink /, " ", attributes)
    sub(/ scope link /, " ", attributes)
    return attributes ~ /^ *$/
}
