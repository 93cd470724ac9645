# ---------------------------------------------------------------------------
# The node's time source. It is tested late, because chrony may need the network, the names and the firewall rules.
# CHAPTER time-source 95b81167a175f8fa425b42c3a623a4f275f76e858a48488d19c5e3024aec6ccd

# expect_time_source CHRONY-UNIT undescribed|client|server: reports a clock that runs free. Without described servers
# that is only a note. A "server" is one of the described servers, so its own clock counts as a source.
expect_time_source() {
    if [ "$phase" != want ]; then return 0; fi
    time_role=$2
    if [ "$time_role" = server ] && [ -z "${undoes_deletions:-}" ]; then note "also: "'[time] servers names this node, but only format 3 configures it as a time server.'; fi
    # In check, chrony may not have the described servers yet.
    if [ "$call" = check ]; then return 0; fi
    look_at_unit "$1"
    if [ "$unit_active" != active ] || ! command -v chronyc >/dev/null; then
        if [ "$time_role" != undescribed ]; then note "also: "'The time source is not tested, because that needs a running chrony.'; fi
    elif [ "$time_role" = undescribed ]; then
        has_time_source || note "also: "'chrony has no working time source. Name a time server, or in format 3 one of the nodes, in [time] servers.'
    elif has_time_source || wait_for_time_source; then
        same 'the node has a working time source'
    else
        time_advice='Check that the servers in [time] answer on UDP port 123, and are synchronized themselves. A node among them serves once its script of format 3 is applied. If the site has no time server, name only nodes there. See: chronyc sources'
        case $(list_time_sources) in *,x,*) time_advice='Its time servers disagree. Correct the wrong one, or remove it from [time]. See: chronyc sources' ;; esac
        fail_or_warn health --fault 'health.time' 'the node has no working time source, so its clock is not synchronized' '' "$time_advice"
    fi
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
    timeout 10 chronyc -c activity 2>/dev/null | awk -F , '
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
# after the last source has died. 7F7F0101 is the node's own clock (NTP_REFID_LOCAL).
has_time_source() {
    case $time_role:$(timeout 10 chronyc -c -n tracking 2>/dev/null) in
        *',Not synchronised') return 1 ;;
        server:7F7F0101,*) return 0 ;;
        *) list_time_sources | has_recent_time_sample ;;
    esac
}

# list_time_sources: prints one line of comma-separated values for each source whose address is known.
list_time_sources() {
    timeout 10 chronyc -c -n sources 2>/dev/null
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

