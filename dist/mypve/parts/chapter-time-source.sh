# ---------------------------------------------------------------------------
# The node's time source. It is tested late, because chrony may need the network, the names and the firewall rules.
# CHAPTER time-source 61ef2090b7473503e6781587d2fde1047986a96614d70533999e31ee3acc2f20

# shellcheck disable=SC2016 # for awk
awk_time_rejections='
# --- health/time_rejections.awk
# Prints why chronyd does not use each of its sources, as "KIND SERVER [DETAIL]". The input is chronyc'\''s CSV reports,
# each line after the name of its kind. See process_cmd_selectdata and process_cmd_ntpdata in chrony'\''s client.c.
# chrony 3 has neither names nor selections.

BEGIN {
    # The legend of "chronyc selectdata -v".
    Reason["N"] = "noselect"
    Reason["M"] = "missing samples"
    Reason["~"] = "jittery"
    Reason["w"] = Reason["W"] = "waits for others"
    Reason["S"] = "stale"
    Reason["O"] = "orphan"
    Reason["T"] = "not trusted"
    Reason["x"] = "falseticker"
    # chronyd keeps a source selected whose replies fail its tests, such as the one for a loop.
    Reason["*"] = "no usable replies"
}

# Both reports list all sources in the same order.
$1 == "name" { Name[++Names] = $4 }
$1 == "selection" {
    Address = $3 # "ID#..." while the name is unresolved
    State[Address] = $2
    Selections++
    if (Address ~ /^ID#/ && !Reported[Name[Selections]]++) print "unresolved", Name[Selections]
}

# The last valid reply. NTP tests 6 and 7 fail if the server says that it has no time (process_response in ntp_core.c).
$1 == "reply" { Address = $2; RootDelay = $15; RootDispersion = $16; Tests5To7 = $26; ValidReplies = $34 }
$1 == "reply" && ValidReplies > 0 {
    Distance[Address] = RootDelay / 2 + RootDispersion
    IsUnsynchronized[Address] = Tests5To7 !~ /11$/
}

$1 == "source" {
    SourceState = $3; Address = $4; Reach = $7
    print_rejection(Address, (Address in State) ? State[Address] : SourceState, Reach)
}

# The state "s" (unsynchronised) cannot be trusted: chrony 4.3 also gives it to a server that has never answered.
function print_rejection(server, state, reach) {
    if (IsUnsynchronized[server]) print "unsynchronized", server
    else if (reach == 0) print "silent", server
    else if (state == "d") printf "distance %s %.1f\n", server, Distance[server]
    else print "other", server, ((state in Reason) ? Reason[state] : state)
}
'

# expect_time_source CHRONY-UNIT undescribed|client|server|relay: reports a clock that has no source, or is far off. A
# single node needs a source only if its description names one. A "server" is one of the described servers, so its own
# clock counts as a source. A "relay" is one too, but should get its time from outside the cluster.
expect_time_source() {
    # In check, chrony may not have the described servers yet.
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    time_role=$2
    look_at_unit "$1"
    if [ "$unit_active" != active ] || ! command -v chronyc >/dev/null; then
        expect_synchronized_kernel_clock
    elif has_time_source || { needs_time_source && wait_for_time_source; }; then
        same 'the node has a working time source'
        expect_corrected_clock
        record_tested 'the time source'
    elif [ "$time_role" = relay ] && may_serve_own_clock; then
        note_warning 'chrony has no working time source, and serves its own clock because of a local directive.'" $(explain_missing_time_source "$1")"
        record_tested 'the time source'
    elif [ "$time_role" = undescribed ]; then
        report_missing_time_source 'The members'\'' clocks drift apart, which breaks logins, schedules and Ceph. Name a time server in [time] servers, or the first node if the site has none, and apply that.'
    else
        report_missing_time_source "$(explain_missing_time_source "$1")"
    fi
}

# needs_time_source: returns whether time servers are described, or the node shares a cluster with another one.
needs_time_source() {
    if [ "$time_role" != undescribed ]; then return 0; fi
    look_member
    [ -n "$member_nodes" ] && [ "$member_nodes" != "$node" ]
}

# report_missing_time_source ADVICE: it is no fault in the first ten minutes, in which the server may still be booting.
report_missing_time_source() {
    if ! needs_time_source; then
        note "also: "'The node has no working time source. Name a time server, or one of the nodes, in [time] servers.'
        note_failed_queries
    elif IFS=. read -r seconds_since_boot _ </proc/uptime && [ "$seconds_since_boot" -lt 600 ]; then
        record_untested 'the time source (the node has just booted)'
    else
        fail_or_warn health --fault 'health.time' 'the node has no working time source, so its clock is not synchronized' '' "$1"
        record_tested 'the time source'
    fi
}

# expect_synchronized_kernel_clock: tests a time service other than chrony by the state that it gives the kernel
# (property_get_ntp_sync in systemd's timedated.c). Only systemd-timesyncd and ntpd, which comes with ntpq, are known to
# set that state, so only for them does "no" mean that there is no source.
expect_synchronized_kernel_clock() {
    look_at_unit systemd-timesyncd
    case $(try_query timeout 30 timedatectl status):$unit_active:$(command -v ntpq) in
        *'synchronized: yes'*)
            same 'the node has a working time source'
            record_tested 'the time source'
            ;;
        *'synchronized: no'*:active:* | *'synchronized: no'*/ntpq) report_missing_time_source 'Name a time server that answers on UDP port 123 in [time] servers. See: timedatectl status' ;;
        *)
            record_untested 'the time source (its service does not report it)'
            if ! has_unanswered_query; then forget_failed_queries; fi
            ;;
    esac
}

# expect_corrected_clock: reports a clock that chronyd has yet to correct by more than limits.clock. After its first
# updates it only slews the clock, which takes half a day for each hour. See process_cmd_tracking in chrony's client.c.
expect_corrected_clock() {
    clock_correction=$(read_time_tracking | awk -F , -v limit="$limit_clock" '
        { seconds = $5 < 0 ? -$5 : $5 + 0 }
        seconds > limit + 0 { printf "%.0f", seconds }')
    if [ -z "$clock_correction" ]; then return 0; fi
    fail_or_warn health --fault health.time 'the clock differs from its time source' '' \
        "It is off by $clock_correction s, more than $limit_clock s (limits.clock), and chrony needs half a day to correct each hour. If the time server is right, let the clock jump to its time: chronyc makestep"
}

# wait_for_time_source: makes chronyd resolve and query its servers now, and waits for the result. After failed attempts
# it would take many minutes to notice that a server has become available.
wait_for_time_source() {
    wait_for 'chrony has queried its servers' 75 has_chrony_started
    timeout 10 chronyc refresh >/dev/null 2>&1
    wait_for 'the node has a working time source' 15 poll_time_sources
}

# has_chrony_started: returns false while a first burst of queries may be waiting for DNS. chronyd queries no server
# before it has tried to resolve all names (ntp_source_resolving_end in main.c): 20 seconds for each silent DNS server.
has_chrony_started() {
    try_query timeout 10 chronyc -c activity | awk -F , '
        { in_burst = $3; unresolved = $5 }
        END { exit (in_burst > 0 && unresolved > 0) }'
}

# poll_time_sources: works like has_time_source, and starts a burst of queries unless one is running
# (NCR_InitiateSampleBurst in chrony's ntp_core.c).
poll_time_sources() {
    timeout 10 chronyc burst 4/4 >/dev/null 2>&1
    has_time_source
}

# has_time_source: returns whether chronyd follows a source. "tracking" alone cannot tell, because it stays "Normal"
# after the last source has died.
has_time_source() {
    if [ "$time_role" = server ] && may_serve_own_clock; then return 0; fi
    is_chrony_synchronized && list_time_sources | has_recent_time_sample
}

# may_serve_own_clock: returns whether chronyd serves the time without a source. For days after its last source has
# died, it still names that one instead of its own clock, 7F7F0101 (REF_GetReferenceParams in reference.c).
may_serve_own_clock() {
    case $(read_time_tracking) in
        7F7F0101,*) return 0 ;;
        *) is_chrony_synchronized && list_chrony_directives | awk '$4 == "local" { is_found = 1 } END { exit !is_found }' ;;
    esac
}

is_chrony_synchronized() {
    case $(read_time_tracking) in
        '' | *',Not synchronised') return 1 ;;
        *) return 0 ;;
    esac
}

# read_time_tracking: prints the state of the clock as one line of comma-separated values.
read_time_tracking() {
    try_query timeout 10 chronyc -c -n tracking
}

# list_time_sources: prints one line of comma-separated values for each source whose address is known.
list_time_sources() {
    try_query timeout 10 chronyc -c -n sources
}

# has_recent_time_sample <SOURCES: returns whether the selected source has given the time within 64 polls. A source that
# has stopped answering counts as long, but at most for an hour. See process_cmd_sources in chrony's client.c.
has_recent_time_sample() {
    awk -F , '
        {
            state = $2; poll_exponent = $5; reach = $6; sample_age = $7
            for (poll_seconds = 1; poll_exponent > 0; poll_exponent--) poll_seconds *= 2
        }
        NF < 7 || sample_age > 64 * poll_seconds { next }
        reach != 0 && state == "*" { is_found = 1 }
        reach == 0 && sample_age <= 3600 { is_found = 1 }
        END { exit !is_found }'
}

# explain_missing_time_source CHRONY-UNIT: prints why chronyd rejects each source, and then the advice, on one line.
explain_missing_time_source() {
    time_rejections=$(list_time_rejections) advised_file=$(find_chrony_conf)
    printf '%s\n' "$time_rejections" | while read -r rejection_kind rejected_server rejection_detail; do
        case $rejection_kind in
            unresolved) printf '%s ' "The name $rejected_server does not resolve." ;;
            silent) printf '%s ' "$rejected_server does not answer." ;;
            unsynchronized) printf '%s ' "$rejected_server has answered that it is not synchronized." ;;
            distance) printf '%s ' "$rejected_server answers, but chrony rejects its root distance: the server states an error of $rejection_detail s." ;;
            other) printf '%s ' "$rejected_server answers, but chrony does not use it: $rejection_detail." ;;
            *) ;;
        esac
    done
    case $time_rejections in
        *' falseticker'*) printf '%s\n' 'Its time servers disagree. Correct the wrong one, or remove it from [time]. See: chronyc sources' ;;
        *'distance '*) printf '%s\n' "A Windows domain controller often states 10 s. Give that server a better time source, or let chrony accept it: echo maxdistance 16 >>$advised_file && systemctl restart $1" ;;
        *) printf '%s\n' 'Check that the servers in [time] answer on UDP port 123, and are synchronized themselves. A node among them serves once its script is applied. If the site has no time server, name only nodes there. See: chronyc sources' ;;
    esac
}

# list_time_rejections: prints "KIND SERVER [DETAIL]" for each source; see time_rejections.awk.
list_time_rejections() {
    {
        try_query timeout 10 chronyc -c -N sources -a | sed 's/^/name,/'
        try_query timeout 10 chronyc -c -n selectdata -a | sed 's/^/selection,/'
        try_query timeout 10 chronyc -c -n ntpdata | sed 's/^/reply,/'
        list_time_sources | sed 's/^/source,/'
    } 2>/dev/null | awk -F , "$awk_time_rejections"
}

