# --- ifupdown only: reading /etc/network/interfaces
# A "hook" is a command in a stanza, such as post-up. A NIC's "heir" is the interface that takes over its addresses.
# DIR is a directory with a copy of the file below it. A state line is the "ip" command for one part of a network.

# query_interfaces QUERY [FILE...]: prints the answer to a query (see interfaces/queries.awk below). Without files,
# it reads /etc/network/interfaces and the files that it includes.
query_interfaces() {
    if [ "$#" = 1 ]; then
        # shellcheck disable=SC2046,SC2086 # the patterns are to be expanded
        set -- "$1" /etc/network/interfaces ${known_sources-$(sourced_files)}
    fi
    interfaces_query=$1
    shift
    run_interfaces_program "$awk_interfaces_queries" "Query=$interfaces_query" "$@"
}

# run_interfaces_program PROGRAM NAME=VALUE FILE...: runs an awk program on the model of those files that exist. The
# file "-" is the standard input.
run_interfaces_program() {
    interfaces_program=$1 interfaces_setting=$2
    shift 2
    # Each file is taken off the front of "$@", and appended again if it exists.
    for interfaces_file in "$@"; do
        shift
        if [ -f "$interfaces_file" ] || [ "$interfaces_file" = - ]; then set -- "$@" "$interfaces_file"; fi
    done
    [ "$#" != 0 ] || return 0
    awk -v "$interfaces_setting" -v Classic="${is_classic:-}" "$awk_common$awk_interfaces_model$interfaces_program" "$@"
}

# sourced_files: prints the patterns of the files that /etc/network/interfaces includes, up to five levels deep.
sourced_files() {
    source_patterns=/etc/network/interfaces
    for _ in 1 2 3 4 5; do
        # shellcheck disable=SC2086 # the patterns are to be expanded
        source_patterns=$(query_interfaces sources $source_patterns)
        [ -n "$source_patterns" ] || return 0
        printf '%s\n' "$source_patterns"
    done
}

# remember_sourced_files: caches the included files for later queries. Only a run that changes no file may call it.
remember_sourced_files() {
    known_sources=$(sourced_files)
}

# network_text: prints /etc/network/interfaces and the files that it includes, with continuation lines joined.
network_text() {
    query_interfaces text
}

# has_stanza INTERFACE [FILE...]: returns whether the files have a stanza for the interface.
has_stanza() {
    stanza_name=$1
    shift
    query_interfaces stanzas "$@" | cut -d ' ' -f 1 | grep -q -x -F -e "$stanza_name"
}

# interfaces_of_others: prints the interfaces that exist and have a stanza, but are not described.
interfaces_of_others() {
    for named in $(query_interfaces stanzas | cut -d ' ' -f 1 | sort -u); do
        if [ -e "/sys/class/net/$named" ] && ! is_word "$named" "$network_interfaces"; then echo "$named"; fi
    done
}

# stanzas_elsewhere: prints "FILE:LINE" for each stanza that an included file has for a described interface.
stanzas_elsewhere() {
    # shellcheck disable=SC2046,SC2086 # the patterns are to be expanded
    query_interfaces stanzas /dev/null ${known_sources-$(sourced_files)} | while read -r named place; do
        if is_word "$named" "$network_interfaces"; then printf '%s\n' "$place"; fi
    done
}

# what_boots: prints the addresses and ports that the files bring up at boot, as state lines.
what_boots() {
    query_interfaces boot
}

# print_configured_gateways DIR: prints the routers of the default routes in that copy.
print_configured_gateways() {
    query_interfaces gateways "$1/etc/network/interfaces" | cut -d ' ' -f 2
}

# print_configured_mtus DIR: prints the interfaces whose MTU is set in that copy.
print_configured_mtus() {
    query_interfaces mtus "$1/etc/network/interfaces" | cut -d ' ' -f 1
}

# print_rule_removals DIR: prints a command that deletes each routing rule that a hook in that copy adds.
print_rule_removals() {
    query_interfaces rule-removals "$1/etc/network/interfaces"
}

# files_of NIC HEIR: prints the commands in hooks that run a program which we do not know. If such a command names the
# NIC, even by a variable, it could mean either the device or its address.
files_of() {
    { query_interfaces unknown-commands; print_device_scripts "$1"; } | prefix_lines 'a command of the interface:'
}

# list_hook_files: prints the files from which files_of quotes hooks.
list_hook_files() {
    # shellcheck disable=SC2046 # the patterns are to be expanded
    set -- /etc/network/interfaces $(sourced_files)
    for hook_file; do
        if [ -f "$hook_file" ]; then printf '%s\n' "$hook_file"; fi
    done
}

# print_device_scripts NIC: prints "IFACE=NIC PATH" for each script that a hook of the NIC calls, if it takes its
# interface from the environment and configures a device. After the move it would configure the heir instead.
print_device_scripts() {
    query_interfaces hooks | awk -v nic="$1" '$1 == nic' | print_called_scripts | while read -r hook_script; do
        if ! grep -q -s -I -E -e '^[^#]*[$][{]?(IFACE|LOGICAL)([^A-Za-z0-9_]|$)' "$hook_script"; then continue; fi
        awk -v call="IFACE=$1 $hook_script" "$awk_common"'
            /^[ \t]*IFACE=[^$]*$/ { Found = 0; exit }
            {
                for (Number = split_commands($0, Commands); Number > 0; Number--)
                    if (classify_command(get_command_words(Commands[Number])) ~ /link|mixed/) Found = 1
            }
            END { if (Found) print call }' "$hook_script"
    done
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_model={{ awk("network/interfaces/ip_commands",
    "network/interfaces/model", "network/interfaces/options", "network/interfaces/parse", "network/interfaces/ports") }}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_queries={{ awk("network/interfaces/queries") }}
