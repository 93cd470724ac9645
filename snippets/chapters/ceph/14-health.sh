# --- Ceph's health. Ceph rates even data that nobody can read as HEALTH_WARN, so its rating is not enough.

# expect_ceph: requires that Ceph answers. verify also fails if data is unavailable or redundancy is lost.
expect_ceph() {
    if [ "$phase" = need ] || ! can_use_ceph || [ "$call" != verify ]; then return 0; fi
    wait_for {{ m("ceph.healthy") }} "$limit_unit" has_ceph_settled
    ceph_failures=$bad
    report_ceph_fault {{ fault("ceph.monitors_down") }} {{ m("ceph.monitors_down_do") }} "$(get_health_message MON_DOWN)"
    report_ceph_fault {{ fault("ceph.osds_down") }} {{ m("ceph.osds_down_do") }} "$(get_health_message OSD_DOWN)"
    report_ceph_fault {{ fault("ceph.blocked") }} {{ m("ceph.blocked_do") }} "$(get_health_message OSDMAP_FLAGS | grep -e pause -e noup)"
    report_ceph_fault {{ fault("ceph.pool_full") }} {{ m("ceph.pool_full_do") }} "$(get_health_message POOL_FULL)"
    if [ "$(get_ceph_status /mgrmap/available)" = false ]; then
        failed {{ fault("ceph.no_manager") }} help {{ m("ceph.no_manager_do") }}
    elif have_all_nodes_joined; then
        report_ceph_fault {{ fault("ceph.inactive") }} {{ m("ceph.placement_do") }} "$(list_pgs inactive)"
        report_ceph_fault {{ fault("ceph.degraded") }} {{ m("ceph.placement_do") }} "$(list_pgs degraded)"
    elif ceph_pgs=$(list_pgs 'inactive|degraded') && [ -n "$ceph_pgs" ]; then
        note "also: "{{ m("ceph.placement_later", found=v("$ceph_pgs")) }}
    fi
    ceph_health=$(get_ceph_status /health/status)
    ceph_summary=$ceph_health$(get_health_message '[A-Z_]*' | awk '{ printf "%s%s", NR == 1 ? " " : "; ", $0 }')
    if [ "$bad" = "$ceph_failures" ] || [ "$ceph_health" = HEALTH_ERR ]; then
        expect {{ check("ceph.healthy") }} 0 {{ m("ceph.healthy_do") }} is_ceph_operational
    fi
    if [ "$ceph_health" = HEALTH_WARN ]; then note "also: $ceph_summary"; fi
    for osd_id in $(printf '%s\n' "$osd_map" | sed -n 's/^osd[.]\([0-9]*\) down .*[ ,]new[ ,].*/\1/p'); do
        note "also: "{{ m("ceph.osd_unused", id=v("$osd_id")) }}
    done
}

# has_ceph_settled: sets $ceph_status, and returns whether it is worth judging. While all daemons run, placement groups
# are inactive or degraded for some seconds after an OSD starts and whenever the autoscaler splits or merges them.
has_ceph_settled() {
    ceph_status=$(ask_ceph status --format json | flatten_json)
    [ -z "$(list_pgs 'inactive|degraded')" ] || [ -n "$(get_health_message '[A-Z]*_DOWN')" ] || ! have_all_nodes_joined
}

# is_ceph_operational: returns whether Ceph rates itself better than HEALTH_ERR.
is_ceph_operational() {
    actual=$ceph_summary
    is_word "${ceph_health:--}" 'HEALTH_OK HEALTH_WARN'
}

# report_ceph_fault --fault ID TEXT ADVICE FOUND: reports the failure unless FOUND is empty.
report_ceph_fault() {
    if [ -n "$5" ]; then failed "$1" "$2" "$3" found "$5" help "$4"; fi
}

# get_ceph_status PATH: prints the values in $ceph_status whose path matches this basic regular expression.
get_ceph_status() {
    printf '%s\n' "$ceph_status" | sed -n "s|^$1 ||p"
}

# get_health_message CODE: prints the message of that health check if it is raised, whether it is muted or not.
get_health_message() {
    get_ceph_status "/health/checks/$1/summary/message"
}

# list_pgs KINDS: prints the counts and states of the placement groups that are "inactive", "degraded" or
# "inactive|degraded", on one line. A stale one shows its last known state, but no running OSD has it.
list_pgs() {
    get_ceph_status '/pgmap/pgs_by_state/[0-9]*/[a-z_]*' | awk -v kinds="^($1)\$" '
        /^[a-z]/ { state = "+" $0 "+"; name = $0; next }
        { kind = state !~ /[+]active[+]/ || state ~ /[+]stale[+]/ ? "inactive" : state ~ /degraded|undersized/ ? "degraded" : "" }
        kind ~ kinds { found = found ", " $0 " " name }
        END { if (found != "") print substr(found, 3) }'
}
