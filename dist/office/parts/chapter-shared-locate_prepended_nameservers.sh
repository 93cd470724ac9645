# ---------------------------------------------------------------------------
# CHAPTER shared-locate_prepended_nameservers 9bc686db1a1bea3a859f633553254faee807d0b022dc7558d95818f2e214b7fb

# locate_prepended_nameservers SERVERS: prints the lines that put one of them before the servers of all interfaces
# (make_vars and the subscriber libc in openresolv; update.d/libc in Debian's resolvconf).
locate_prepended_nameservers() {
    locate_nameservers "$1" /etc/resolvconf.conf /etc/resolv.conf.head /etc/resolvconf/resolv.conf.d/head
}

