# ---------------------------------------------------------------------------
# CHAPTER shared-locate_nameservers 4626e4aa0d7b18915ecfa80483a38d4d9db1d9997ce020e86df4b118eb26bd04

# locate_nameservers SERVERS FILE...: prints "FILE:LINE: TEXT" for each line that sets one of these DNS servers. It
# knows the syntax of resolv.conf, resolvconf.conf and /etc/network/interfaces.
locate_nameservers() {
    located_servers=$(printf '%s' "$1" | tr '\n' ' ')
    shift
    grep -s -H -n -E -e '^[[:blank:]]*(dns-|prepend_)?name_?servers?[=[:blank:]]' "$@" |
        awk -v servers=" $located_servers " '{
            sub(/[ \t]*#.*/, "")
            sub(/:[0-9]+:[ \t]*/, "& ")
            $1 = $1
            count = split($0, word, /[ ="\047]+/)
            for (i = 2; i <= count; i++) if (word[i] != "" && index(servers, " " word[i] " ")) { print; next }
        }'
}

