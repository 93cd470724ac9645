{% include 'secrets/messages.fragment.sh' %}

# --- The messages of failed queries; see run_query

# show_failed_queries: prints them on standard error, without secrets and control characters.
show_failed_queries() {
    if ! has_failed_query; then return 0; fi
    take_failed_queries | filter_messages >&2
}

# end_queries STATUS: runs at the exit. After a success, the failures that the script has dealt with are not shown.
end_queries() {
    if [ "$1" = 0 ] && ! has_unanswered_query; then forget_failed_queries; else show_failed_queries; fi
}

# begin_queries: records the failed queries from now on.
begin_queries() {
    watch_queries
    trap 'end_queries "$?"' EXIT
}

# watch_pmxcfs: notes the process that provides /etc/pve now, for check_pmxcfs.
watch_pmxcfs() {
    watched_pmxcfs=$(query_file /run/pve-cluster.pid)
}

# check_pmxcfs: records a failed query if that process has ended. /etc/pve was then empty for a while, and a test for
# a file or a pattern cannot report that.
check_pmxcfs() {
    if [ -z "${watched_pmxcfs+set}" ]; then return 0; fi
    if [ -e /etc/pve/.members ] && [ "$(query_file /run/pve-cluster.pid)" = "$watched_pmxcfs" ]; then return 0; fi
    record_query 1 'pve-cluster has stopped or restarted while this script was reading its files.' needed ls /etc/pve
}

# lacks_answers: returns whether a query has failed whose answer is needed, or /etc/pve was away.
lacks_answers() {
    check_pmxcfs
    has_unanswered_query
}

# require_answers: refuses if a query has failed whose answer is needed. Call it before a change.
require_answers() {
    if lacks_answers; then refuse "$unanswered_advice"; fi
}

unanswered_advice='A query has failed. Fix the error shown above, then run this command again.'
