# Answers a question about the files that are given as operands.
#
#   awk -v Query=QUERY -v Classic= "$program" FILE...
#
#   text               the files, with their continuation lines joined
#   sources            the patterns of the files that they include
#   ifupdown2-sources  the same without source-directory, which not every version of ifupdown2 knows
#   keywords           the method of each stanza and the key of each option
#   stanzas            "NAME FILE:LINE" for each iface line
#   hotplug            the interfaces that are marked allow-hotplug
#   boot               the addresses and ports that come up at boot, as commands of ip
#   gateways           "NAME ROUTER" for each default route
#   mtus               "NAME SIZE" for each MTU that an option or a command sets
#   hooks              "NAME LINE" for each hook
#   unknown-commands   the commands that run a program that we do not know when an interface comes up
#   rule-removals      for each command that adds a routing rule, the command that deletes it

BEGIN { File = create_file() }

{ read_line(File, $0, FILENAME) }

END {
    if (Query == "text") print_text()
    else if (Query == "sources") print_sources("source source-directory")
    else if (Query == "ifupdown2-sources") print_sources("source")
    else if (Query == "keywords") print_keywords()
    else if (Query == "stanzas") print_stanzas()
    else if (Query == "hotplug") print_hotplug_interfaces()
    else if (Query == "boot") print_boot_commands()
    else if (Query == "gateways") print_values("gateway")
    else if (Query == "mtus") print_values("mtu set-mtu")
    else if (Query == "hooks") print_hooks()
    else if (Query == "unknown-commands") print_unknown_commands()
    else if (Query == "rule-removals") print_rule_removals()
    else exit 2
}

function print_text(    line) {
    for (line = Line[File, "next"]; line != File; line = Line[line, "next"]) print format_logical_line(line)
}

# "source" takes a pattern and "source-directory" a directory, relative to the including file (interfaces(5)).
function print_sources(keywords,    lines, count, i, pattern, directory) {
    count = select_lines(File, "directive", lines)
    for (i = 1; i <= count; i++) {
        pattern = get_first_word(Line[lines[i], "words"])
        if (!has_word(keywords, Line[lines[i], "keyword"]) || pattern == "") continue
        directory = Line[lines[i], "path"]
        sub(/[^\/]*$/, "", directory)
        if (pattern !~ /^\//) pattern = directory pattern
        if (Line[lines[i], "keyword"] == "source-directory") pattern = pattern "/*"
        print pattern
    }
}

function print_keywords(    lines, count, i) {
    count = select_lines(File, "iface option", lines)
    for (i = 1; i <= count; i++)
        printf "%s\n", (Line[lines[i], "type"] == "iface" ? Stanza[lines[i], "method"] : Line[lines[i], "keyword"])
}

function print_stanzas(    stanzas, count, i) {
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++)
        print Stanza[stanzas[i], "name"], Line[stanzas[i], "path"] ":" squeeze_spaces(Line[stanzas[i], "text"])
}

function print_hotplug_interfaces(    lines, count, i) {
    count = select_lines(File, "auto", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "keyword"] == "allow-hotplug") print Line[lines[i], "words"]
}

function print_boot_commands(    starts, settings, count, i, name, key, ports) {
    collect_started_interfaces(File, starts)
    count = select_settings(File, "", "address bond-master bridge-ports bond-slaves", settings)
    for (i = 1; i <= count; i++) {
        name = get_owner(settings[i])
        key = Setting[settings[i], "key"]
        if (!(name in starts)) continue
        if (key == "bond-master") {
            print "ip link set", name, "master", Setting[settings[i], "value"]
        } else if (key == "address") {
            if (Setting[settings[i], "subject"] != "")
                print "ip address add", Setting[settings[i], "subject"], "dev", name
        } else {
            for (ports = list_named_ports(Setting[settings[i], "value"]); ports != ""; ports = drop_first_word(ports))
                print "ip link set", get_first_word(ports), "master", name
        }
    }
}

function print_values(keys,    settings, count, i, name) {
    count = select_settings(File, "", keys, settings)
    for (i = 1; i <= count; i++) {
        name = Setting[settings[i], "key"] == "set-mtu" ? Setting[settings[i], "subject"] : ""
        if (name == "") name = get_owner(settings[i])
        if (Setting[settings[i], "value"] != "") print name, get_first_word(Setting[settings[i], "value"])
    }
}

function print_unknown_commands(    commands, count, i) {
    count = select_settings(File, "", "command", commands)
    for (i = 1; i <= count; i++)
        if (has_word("unknown mixed", classify_command(Setting[commands[i], "subject"])))
            print squeeze_spaces(expand_iface_variable(Setting[commands[i], "text"], get_owner(commands[i]), 0))
}

function print_hooks(    lines, count, i) {
    count = select_lines(File, "hook", lines)
    for (i = 1; i <= count; i++) print get_interface(lines[i]), squeeze_spaces(Line[lines[i], "text"])
}

function print_rule_removals(    commands, count, i, words) {
    count = select_settings(File, "", "command", commands)
    for (i = 1; i <= count; i++) {
        words = expand_iface_variable(Setting[commands[i], "subject"], get_owner(commands[i]), 0)
        if (words ~ /^ip (-[46] )?rule add / && sub(/ add /, " del ", words)) print words
    }
}
