# Giving an interface its described gateways and routes.

function ensure_route(stanza, want,    present, count, i, have) {
    if (find_agreeing_setting(File, want)) return 0
    count = select_settings(File, get_owner(want), Setting[want, "key"], present)
    for (i = 1; i <= count; i++) {
        if (Setting[present[i], "subject"] != Setting[want, "subject"]) continue
        if (Stanza[get_stanza(present[i]), "label"] != Stanza[stanza, "label"]) continue
        if (find_agreeing_setting(Wanted, present[i])) continue
        # Of several routes to one destination, those with a metric are the fallbacks.
        if (!have || (has_metric(have) && !has_metric(present[i]))) have = present[i]
    }
    if (!have) return add_setting(stanza, want)
    replace_route(stanza, have, want)
    return 0
}

function has_metric(route) {
    return has_word(Setting[route, "rest"], "metric")
}

# A command that says more than the description, or shares its line, only gets the new router.
function replace_route(stanza, have, want,    router) {
    if (is_option(have)) {
        replace_setting(have, get_wanted_text(want))
    } else if (is_alone_in_line(have) && is_in_like_stanza(have, stanza) && !has_further_attributes(have, want)) {
        rewrite_line(Setting[have, "line"], get_wanted_text(want))
    } else if (can_replace_router(have, want)) {
        router[Setting[have, "value"]] = Setting[want, "value"]
        rewrite_setting(have, replace_router(Setting[have, "text"], router))
    } else {
        refuse_line(Setting[have, "line"])
    }
}

# Returns true if the route HAVE has an attribute that WANT does not set, such as src or mtu.
function has_further_attributes(have, want,    rest) {
    rest = drop_pair(Setting[have, "rest"], "proto")
    if (has_metric(want)) rest = drop_pair(rest, "metric")
    return rest != "" && rest != "onlink"
}

function can_replace_router(have, want,    rest) {
    rest = Setting[have, "rest"]
    # On a reload, an earlier command of the line could fail because its route exists, and skip this one.
    if (!is_first_in_line(have)) return 0
    if (Setting[have, "value"] == "" || Setting[want, "value"] == "" || has_word(rest, "nexthop")) return 0
    if (has_word(Setting[want, "rest"], "onlink") && !has_word(rest, "onlink")) return 0
    return !has_metric(want) || find_word_after(rest, "metric") == find_word_after(Setting[want, "rest"], "metric")
}

# "ip route add" would fail while the old route exists. The destination could be the old router, so it is skipped.
function replace_router(command, router,    words, at) {
    split(skip_ip_options(drop_first_word(get_command_words(command))), words, " ")
    if (get_first_word(get_command_words(command)) == "ip") command = replace_word(command, words[2], "replace")
    at = match(command, /[ \t\n](via|gw)[ \t\\]/)
    return substr(command, 1, at) replace_addresses(substr(command, at + 1), router)
}
