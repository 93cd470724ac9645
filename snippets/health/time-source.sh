# ---------------------------------------------------------------------------
# The node's time source. It is tested late, because chrony may need the network, the names and the firewall rules.
# CHAPTER time-source {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_time_rejections={{ awk("health/time_rejections") }}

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
        same {{ m("health.time") }}
        expect_corrected_clock
        record_tested {{ m("area.time") }}
    elif [ "$time_role" = relay ] && may_serve_own_clock; then
        note_warning {{ m("health.time_fallback") }}" $(explain_missing_time_source "$1")"
        record_tested {{ m("area.time") }}
    elif [ "$time_role" = undescribed ]; then
        report_missing_time_source {{ m("health.time_undescribed_do") }}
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
        note "also: "{{ m("health.time_undescribed") }}
        note_failed_queries
    elif IFS=. read -r seconds_since_boot _ </proc/uptime && [ "$seconds_since_boot" -lt 600 ]; then
        record_untested {{ m("area.time_booted") }}
    else
        fail_or_warn health {{ fault("health.time") }} '' "$1"
        record_tested {{ m("area.time") }}
    fi
}

# expect_synchronized_kernel_clock: tests a time service other than chrony by the state that it gives the kernel
# (property_get_ntp_sync in systemd's timedated.c). Only systemd-timesyncd and ntpd, which comes with ntpq, are known to
# set that state, so only for them does "no" mean that there is no source.
expect_synchronized_kernel_clock() {
    look_at_unit systemd-timesyncd
    case $(try_query timeout 30 timedatectl status):$unit_active:$(command -v ntpq) in
        *'synchronized: yes'*)
            same {{ m("health.time") }}
            record_tested {{ m("area.time") }}
            ;;
        *'synchronized: no'*:active:* | *'synchronized: no'*/ntpq) report_missing_time_source {{ m("health.time_other_do") }} ;;
        *)
            record_untested {{ m("area.time_unknown") }}
            if ! has_unanswered_query; then forget_failed_queries; fi
            ;;
    esac
}

{!# The fifth value of "chronyc -c tracking" is the remaining correction in seconds. #!}
# expect_corrected_clock: reports a clock that chronyd has yet to correct by more than limits.clock. After its first
# updates it only slews the clock, which takes half a day for each hour. See process_cmd_tracking in chrony's client.c.
expect_corrected_clock() {
    clock_correction=$(read_time_tracking | awk -F , -v limit="$limit_clock" '
        { seconds = $5 < 0 ? -$5 : $5 + 0 }
        seconds > limit + 0 { printf "%.0f", seconds }')
    if [ -z "$clock_correction" ]; then return 0; fi
    fail_or_warn health --fault health.time {{ m("health.time_offset") }} '' \
        {{ m("health.time_offset_do", seconds=v("$clock_correction"), limit=v("$limit_clock")) }}
}

# wait_for_time_source: makes chronyd resolve and query its servers now, and waits for the result. After failed attempts
# it would take many minutes to notice that a server has become available.
wait_for_time_source() {
    wait_for {{ m("health.time_started") }} 75 has_chrony_started
    timeout 10 chronyc refresh >/dev/null 2>&1
    wait_for {{ m("health.time") }} 15 poll_time_sources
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

{!# Returns whether chronyd responds, and reports a synchronized clock. #!}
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
            unresolved) printf '%s ' {{ m("health.time_unresolved", server=v("$rejected_server")) }} ;;
            silent) printf '%s ' {{ m("health.time_silent", server=v("$rejected_server")) }} ;;
            unsynchronized) printf '%s ' {{ m("health.time_unsynchronized", server=v("$rejected_server")) }} ;;
            distance) printf '%s ' {{ m("health.time_distance", server=v("$rejected_server"), seconds=v("$rejection_detail")) }} ;;
            other) printf '%s ' {{ m("health.time_rejected", server=v("$rejected_server"), reason=v("$rejection_detail")) }} ;;
            *) ;;
        esac
    done
    case $time_rejections in
        *' falseticker'*) printf '%s\n' {{ m("health.time_disagree_do") }} ;;
        *'distance '*) printf '%s\n' {{ m("health.time_distance_do", path=v("$advised_file"), unit=v("$1")) }} ;;
        *) printf '%s\n' {{ m("health.time_do") }} ;;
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
