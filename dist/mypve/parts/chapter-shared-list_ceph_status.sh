# ---------------------------------------------------------------------------
# CHAPTER shared-list_ceph_status 91d6250af2039e20f4f41b0a76a758fb5674335d54dd20d2e79e460fa9faa9be

# list_ceph_status: prints "health RATING", "manager true|false", "check CODE MESSAGE" for each raised health check,
# muted or not, and "pgs inactive|degraded|unclean|clean COUNT STATE". A stale placement group shows its last known
# state, but no running OSD has it.
#
# Ceph 19.2.6 and 20.2.4 rate older cephx keys as an error (AuthMonitor::check_health). They can be rotated only after
# all daemons are updated. If no other error counts, the rating is therefore HEALTH_WARN, and "keys old" follows it.
list_ceph_status() {
    query_ceph status | awk "$awk_ceph_json"'
        function has_only_key_errors(    code, has_key_error) {
            for (code in codes) {
                if (check[code, "muted"] == "true" || check[code, "severity"] == "HEALTH_WARN") continue
                if (code !~ /^AUTH_INSECURE_SERVICE_(KEY_TYPE|TICKETS)$/) return 0
                has_key_error = 1
            }
            return has_key_error
        }
        function classify(words) {
            if (words !~ /[+]active[+]/ || words ~ /[+]stale[+]/) return "inactive"
            return words ~ /degraded|undersized/ ? "degraded" : words ~ /[+]clean[+]/ ? "clean" : "unclean"
        }
        $1 == "/health/status" { rating = Value }
        Path[2] == "health" && Path[3] == "checks" { codes[Path[4]] = 1; check[Path[4], Path[5]] = Value }
        $1 == "/mgrmap/available" { print "manager", Value }
        $1 ~ /^\/health\/checks\/[^\/]*\/summary\/message$/ { print "check", Path[4], Value }
        Path[2] == "pgmap" && Path[3] == "pgs_by_state" { field[Path[4], Path[5]] = Value; count = Path[4] + 1 }
        END {
            if (rating == "HEALTH_ERR" && has_only_key_errors()) print "health HEALTH_WARN\nkeys old"
            else if (rating != "") print "health", rating
            for (row = 0; row < count; row++)
                print "pgs", classify("+" field[row, "state_name"] "+"), field[row, "count"], field[row, "state_name"]
        }'
}

