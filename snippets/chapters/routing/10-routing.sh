# ---------------------------------------------------------------------------
# What the kernel is told where a node routes between guests and the world.
# CHAPTER routing {{ digest }}

# want_command COMMAND...: "sysctl -w SETTING=1" or "iptables -t TABLE -A|-I CHAIN RULE..." is done. The network's
# files see to it whenever the interface comes up.
want_command() {
    if [ "$phase" != want ]; then return 0; fi
    # iptables itself says whether it has a rule.
    is_done=$(printf '%s\n' "$*" | sed 's/ -[AI] / -C /; s|^sysctl -w \(.*\)=1|grep -q -x 1 /proc/sys/\1|')
    # shellcheck disable=SC2086 # a command is made of words
    if $is_done 2>/dev/null; then is_done=yes; else is_done=''; fi
    if [ -n "$is_done" ]; then
        same "$*"
    else
        differs {{ fault("net.command_missing", command=v("$*")) }} \
            "$*" {{ m("net.command_how") }} '' run network "$@"
    fi
}
