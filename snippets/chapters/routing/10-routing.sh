# ---------------------------------------------------------------------------
# Kernel settings and NAT rules of a node that routes for its guests.
# CHAPTER routing {{ digest }}

# want_command COMMAND...: ensures that "sysctl -w SETTING=1" or "iptables -t TABLE -A|-I CHAIN RULE..." is in effect.
# The network configuration repeats the command whenever the interface comes up.
want_command() {
    if [ "$phase" != want ]; then return 0; fi
    # Turn the command into its test: iptables -C checks whether a rule exists.
    is_done=$(printf '%s\n' "$*" | sed 's/ -[AI] / -C /; s|^sysctl -w \(.*\)=1|grep -q -x 1 /proc/sys/\1|')
    # shellcheck disable=SC2086 # the variable is a command with its arguments
    if $is_done 2>/dev/null; then is_done=yes; else is_done=''; fi
    # A network reload has the same effect, except for etcnet's iptables hook, which is written only afterwards.
    if [ -n "$is_done" ] ||
        { [ -n "$is_network_reloaded" ] && [ "$1 ${network_unit:+etcnet}" != 'iptables etcnet' ]; }; then
        if [ -n "$is_done" ]; then same "$*"; fi
        if is_word network "${network_differs:-}" || [ -n "$is_network_reloaded" ]; then
            conditionally differs "$*" {{ m("net.command_how") }} '' run network "$@"
        fi
    else
        differs {{ fault("net.command_missing", command=v("$*")) }} \
            "$*" {{ m("net.command_how") }} '' run network "$@"
    fi
}
