# ---------------------------------------------------------------------------
# CHAPTER shared-locate_configured_nameservers 971336f9625fd2b32ea3fa5aa26078f1f095db6b38f80ea50da31b801ee3177b

# locate_configured_nameservers SERVERS: prints the lines from which they get into a generated /etc/resolv.conf. If
# there are none, it prints the lines of that file.
locate_configured_nameservers() {
    {
        locate_prepended_nameservers "$1"
        locate_nameservers "$1" /etc/resolvconf/resolv.conf.d/base /etc/net/ifaces/*/resolv.conf \
            /etc/network/interfaces /etc/network/interfaces.d/* /run/resolvconf/interface*/*
    } | grep . || locate_nameservers "$1" /etc/resolv.conf
}

