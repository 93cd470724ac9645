step_resolver() {
    want_resolv_conf {{ nameservers | join(" ") | string }} {{ search | string }} {{ domain }}
    expect_nameservers_respond {{ nameservers }}
}
