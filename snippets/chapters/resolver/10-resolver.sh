# ---------------------------------------------------------------------------
# Described DNS servers, with etcnet.
# CHAPTER resolver {{ digest }}

# want_resolver INTERFACE: ensures that /etc/resolv.conf lists the interface's DNS servers first. etcnet sets them only
# when it brings the interface up, which would disconnect the guests.
want_resolver() {
    if [ "$phase" = need ]; then return 0; fi
    resolver_file=/etc/net/ifaces/$1/resolv.conf
    case $(name_servers /etc/resolv.conf) in
        "$(name_servers "$resolver_file")"*) ;;
        *)
            differs {{ fault("net.resolver_differs") }} \
                /etc/resolv.conf {{ m("net.resolver") }} '' pass_on_name_servers "$1" "$resolver_file"
            ;;
    esac
}

# name_servers FILE: prints the DNS servers in a resolv.conf file, on one line.
name_servers() {
    awk '$1 == "nameserver" { printf "%s ", $2 }' "$(existing "$1")"
}

# lacks_servers: prints "yes" unless /etc/resolv.conf lists the described DNS servers first.
lacks_servers() {
    case $(name_servers /etc/resolv.conf) in
        "$(network_file | sed -n 's|^[^/]*/resolv.conf.nameserver ||p' | tr '\n' ' ')"*) ;;
        *) echo yes ;;
    esac
}
