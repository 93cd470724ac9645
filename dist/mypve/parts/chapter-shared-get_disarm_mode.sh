# ---------------------------------------------------------------------------
# CHAPTER shared-get_disarm_mode 50cf473d247fdd1d6e253b5e2731920025786eecdf0cbd59bd77c3c687ae20ff

# get_disarm_mode: prints "freeze" or "ignore" if HA is disarmed, or about to be.
get_disarm_mode() {
    get_ha_status /disarm/mode
}

