# print_sysctl: prints each key that the files in /etc set to its running value, and the names of the others. Only
# numbers and the names of network algorithms are known to be harmless.
print_sysctl() {
    sed -n 's/^[[:space:]]*-\{0,1\}\([a-z][A-Za-z0-9_./*?-]*\)[[:space:]]*=/\1 /p' /etc/sysctl.d/*.conf /etc/sysctl.conf \
        /etc/net/sysctl.conf 2>/dev/null | awk '{ $1 = $1 } !seen[$0]++' | while read -r key value; do
        # If its first separator is a slash, the key is a path (sysctl.d(5)).
        case ${key%%.*} in */*) key=$(printf '%s\n' "$key" | tr ./ /.) ;; *) ;; esac
        case $key in *[*?]*) fact sysctl-unsupported "$key" && continue ;; *) ;; esac
        if ! running=$(cat "/proc/sys/$(printf '%s\n' "$key" | tr ./ /.)" 2>/dev/null) ||
            [ "$(printf '%s\n' "$running" | awk '{ $1 = $1; print }')" != "$value" ]; then
            fact sysctl-inactive "$key"
            continue
        fi
        case $key=$value in
            *key=* | *secret=*) fact sysctl-hidden "$key" ;;
            net.ipv4.tcp_congestion_control=* | net.core.default_qdisc=*) fact sysctl "$key" "$value" ;;
            *=*[!0-9\ ,-]* | *=) fact sysctl-hidden "$key" ;;
            *) fact sysctl "$key" "$value" ;;
        esac
    done
}
