step_resolver() {
    # Writes these DNS servers to /etc/resolv.conf, unless a program generates that file.
    # After a change, restarts Postfix if it is running.
    # The search domains follow. If they are empty, the file keeps its own, or else gets the last argument.
    want_resolv_conf {{ nameservers | join(" ") | string }} {{ search | string }} {{ domain }}
    expect_nameservers_respond {{ nameservers }}
}
