# ---------------------------------------------------------------------------
# Kernel settings and NAT rules of a node that routes for its guests.
# CHAPTER routing {{ digest }}
{!# $network_differs has the word "network" if a network file differs, and $is_network_reloaded is set once check has
    reported a network change. In apply, "differs" executes its last arguments: "run network COMMAND" runs the command
    under the label "network". #!}

# want_command COMMAND...: ensures that "sysctl -w SETTING=1" or "iptables -t TABLE -A|-I CHAIN RULE..." is in effect.
# The network configuration repeats the command whenever the interface comes up.
want_command() {
    if ! is_checkable_command "$@"; then stop {{ m("net.command_unknown", command=v("$*")) }} {{ m("net.command_unknown_do") }}; fi
    if [ "$phase" != want ]; then return 0; fi
    if is_command_in_effect "$@" 2>/dev/null; then
        same "$*"
    elif ! will_network_change_run "$1"; then
        differs {{ fault("net.command_missing", command=v("$*")) }} \
            "$*" {{ m("net.command_how") }} '' run network "$@"
        return
    fi
    # The command may still be needed after a network change, so a plan lists it as conditional.
    if is_word network "${network_differs:-}" || [ -n "$is_network_reloaded" ]; then
        conditionally differs "$*" {{ m("net.command_how") }} '' run network "$@"
    fi
}

# will_network_change_run PROGRAM: returns whether check has found a pending network change that runs the program too.
will_network_change_run() {
    # Only etcnet has $network_unit. Its iptables hook is written after the change.
    if [ "$1" = iptables ] && [ -n "${network_unit:-}" ]; then return 1; fi
    [ -n "$is_network_reloaded" ]
}

{!# The patterns start with the number of arguments. For iptables, -A or -I must come first, or follow "-t TABLE". #!}
# is_checkable_command COMMAND...: returns whether is_command_in_effect has a read-only test for the command.
is_checkable_command() {
    case "$# $*" in
        '3 sysctl -w '*=*=*) false ;;
        '3 sysctl -w '*=1) true ;;
        *) is_word "${1:-}" 'iptables ip6tables' && { is_word "${2:-}" '-A -I' || is_word "${2:-}${4:-}" '-t-A -t-I'; } ;;
    esac
}

# is_command_in_effect COMMAND...: returns whether the kernel has the setting, or the rule.
is_command_in_effect() {
    if [ "$1" = sysctl ]; then
        case $3 in
            */*) grep -q -x 1 "/proc/sys/${3%=1}" ;;
            *) grep -q -x 1 "/proc/sys/$(printf '%s' "${3%=1}" | tr . /)" ;;
        esac
        return
    fi
    rule_program=$1 rule_table=filter
    if [ "$2" = -t ]; then rule_table=$3 && shift 2; fi
    shift 2
    "$rule_program" -t "$rule_table" -C "$@"
}
