# ---------------------------------------------------------------------------
# The health of the cluster's own Ceph. Ceph rates even data that nobody can read as HEALTH_WARN, so its rating is not
# enough. $ceph_status has the records "health RATING", "manager true|false", "check CODE MESSAGE", "pgs KIND COUNT
# STATE" and "keys old".
# CHAPTER ceph-health c22a0055ccb482f8b9ea0a01525d9159652b527df4c65bf33f006b44d4c9c634

# expect_working_ceph: fails verify if Ceph does not answer, if data is unavailable, or if redundancy is lost.
expect_working_ceph() {
    # Only a monitor of this cluster creates that keyring (createmon in PVE::API2::Ceph::MON). A ceph.conf without it
    # belongs to an external Ceph, which counts as a storage.
    if ! is_verifying || [ ! -e /etc/pve/priv/ceph.mon.keyring ] || ! has_ceph_monitor; then return 0; fi
    # The step "ceph" comes first, if the script has it.
    if [ -n "${is_ceph_tested:-}${ceph_is_silent:-}" ]; then return 0; fi
    is_ceph_tested=yes
    wait_for 'Ceph is operational' "$limit_unit" has_ceph_settled
    if [ -z "$ceph_status" ]; then
        report_silent_ceph
        return 0
    fi
    record_tested 'Ceph'
    ceph_failures=$bad
    report_ceph_fault --fault 'ceph.monitors_down' 'Ceph has monitors that are down' 'Start the nodes of those monitors, or run apply there. See: ceph health detail' "$(get_health_message MON_DOWN)"
    report_ceph_fault --fault 'ceph.osds_down' 'Ceph has OSDs that are down' 'Start the nodes of those OSDs, or run apply there. If a disk has failed, follow "Replace a failed OSD" in the pvegen manual. For a removed node, finish its change.sh. See: ceph osd tree down' "$(get_health_message OSD_DOWN)"
    report_ceph_fault --fault 'ceph.blocked' 'a Ceph flag blocks I/O or keeps OSDs from starting' 'When the maintenance is over: ceph osd unset pause; ceph osd unset noup' "$(get_health_message OSDMAP_FLAGS | grep -e pause -e noup)"
    report_ceph_fault --fault 'ceph.pool_full' 'a Ceph pool is full: guests cannot write to it' 'Free space in the pool, or raise its quota. See: ceph df detail' "$(get_health_message POOL_FULL)"
    if [ "$(get_ceph_status manager)" = false ]; then
        failed --fault 'ceph.no_manager' 'Ceph has no active manager, so the state of its data is unknown' help 'Start a node with a manager, or run apply there.'
    elif have_all_nodes_joined; then
        report_ceph_fault --fault 'ceph.inactive' 'Ceph has inactive placement groups: guests cannot read or write the data in them' 'Start the OSDs that are down (ceph osd tree down): run apply on their nodes. If none is down, wait for the recovery (ceph -s), or add disks: a pool needs OSDs on as many nodes as it has copies.' "$(list_pgs inactive)"
        report_ceph_fault --fault 'ceph.degraded' 'Ceph has lost redundancy: some data has fewer copies than its pool requires' 'Start the OSDs that are down (ceph osd tree down): run apply on their nodes. If none is down, wait for the recovery (ceph -s), or add disks: a pool needs OSDs on as many nodes as it has copies.' "$(list_pgs degraded)"
    elif ceph_pgs=$(list_pgs 'inactive|degraded') && [ -n "$ceph_pgs" ]; then
        note "also: ""Ceph cannot place all copies yet ($ceph_pgs). This is expected until all described nodes have joined."
    fi
    ceph_health=$(get_ceph_status health)
    ceph_summary=$ceph_health$(get_health_message '[A-Z_]*' | awk '{ printf "%s%s", (NR == 1 ? " " : "; "), $0 }')
    # Do not call Ceph healthy right after one of the failures above, which $bad counts.
    if [ "$bad" = "$ceph_failures" ] || [ "$ceph_health" = HEALTH_ERR ]; then
        expect --fault 'ceph.healthy' 'Ceph reports HEALTH_ERR, or no health status' \
        'Ceph is operational' 0 'See: ceph health detail' is_ceph_operational
    fi
    if [ "$ceph_health" = HEALTH_WARN ]; then note "also: $ceph_summary"; fi
    if [ "$(get_ceph_status keys)" = old ]; then note_warning 'Ceph rates its old cephx keys as HEALTH_ERR, which counts as a warning here. When all Ceph daemons are updated, use /usr/share/pve-manager/migrations/pve-cephx-rotate-service-keys, or without it the Ceph manual (Upgrading and Rotating CephX Keys). Rotated client keys break kernel clients before Linux 7.0'; fi
}

# report_silent_ceph: fails on a node with a Ceph daemon. Any other node may have no address in Ceph's network; if it
# needs Ceph, its storages are inactive.
report_silent_ceph() {
    accept_failed_queries
    for daemon_folder in /var/lib/ceph/mon/* /var/lib/ceph/mgr/* /var/lib/ceph/mds/* /var/lib/ceph/osd/*; do
        if [ -d "$daemon_folder" ]; then
            failed --fault 'ceph.silent' 'Ceph does not respond' help 'More than half of the Ceph monitors must be up and reachable. Start the monitors'\'' nodes, and check on each: systemctl status '\''ceph-mon@*'\''. If they are lost, follow docs/ceph-recovery.md. Pools and OSDs were neither checked nor changed.'
            return 0
        fi
    done
    forget_failed_queries
    record_untested 'Ceph (not reachable from this node)'
}

# has_ceph_settled: sets $ceph_status, and returns whether it is worth judging. While all daemons run, placement groups
# are inactive or degraded for some seconds after an OSD starts and whenever the autoscaler splits or merges them.
has_ceph_settled() {
    read_ceph_status
    [ -z "$(list_pgs 'inactive|degraded')" ] || [ -n "$(get_health_message '[A-Z]*_DOWN')" ] || ! have_all_nodes_joined
}

# read_ceph_status: sets $ceph_status to the records of list_ceph_status; fails if Ceph does not answer.
read_ceph_status() {
    has_answer ceph_status || { ceph_status=$(list_ceph_status) && remember_answer ceph_status; }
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

# get_ceph_status START: prints the rest of the records in $ceph_status that start with this basic regular expression.
get_ceph_status() {
    printf '%s\n' "$ceph_status" | sed -n "s|^$1 ||p"
}

# get_health_message CODE: prints "CODE: MESSAGE" for that health check if it is raised, whether it is muted or not.
get_health_message() {
    printf '%s\n' "$ceph_status" | sed -n "s/^check \($1\) /\1: /p"
}

# list_pgs KINDS: prints the counts and states of the placement groups that are "inactive", "degraded" or
# "inactive|degraded", on one line.
list_pgs() {
    printf '%s\n' "$ceph_status" | awk -v kinds="^($1)\$" '
        $1 == "pgs" && $2 ~ kinds { found = found ", " $3 " " $4 }
        END { if (found != "") print substr(found, 3) }'
}

