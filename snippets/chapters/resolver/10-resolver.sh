# ---------------------------------------------------------------------------
# Name servers that the description states, where etcnet passes them on.
# CHAPTER resolver {{ digest }}

# want_resolver INTERFACE: the system asks the name servers of its resolv.conf first. etcnet passes them on only when it
# brings the interface up, and that would cost guests their network.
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

# name_servers FILE: prints those that it names, in one line.
name_servers() {
    awk '$1 == "nameserver" { printf "%s ", $2 }' "$(existing "$1")"
}

# lacks_servers: prints "yes" unless the resolver begins with the described ones.
lacks_servers() {
    case $(name_servers /etc/resolv.conf) in
        "$(network_file | sed -n 's|^[^/]*/resolv.conf.nameserver ||p' | tr '\n' ' ')"*) ;;
        *) echo yes ;;
    esac
}
