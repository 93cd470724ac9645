# --- Whether Ceph can hold a pool with its new settings. Each function that fails sets $pool_obstacle to the advice.

# can_change_pool: returns whether the settings that is_pool_as_described has found can be applied safely. The hosts
# and the space of a custom rule are not computed.
can_change_pool() {
    final_class=${new_class:-$rule_class}
    if [ "$final_min_size" -gt "$final_size" ]; then
        pool_obstacle={{ m("ceph.size_too_small", size=v("$final_size")) }}
        return 1
    elif [ "$final_size $final_class" = "$old_size $rule_class" ] && [ "$final_min_size" -le "$old_min_size" ]; then
        return 0
    elif printf '%s\n' "$osd_map" 2>/dev/null | grep -q -e '^osd [0-9]* down in started '; then
        pool_obstacle={{ m("ceph.osds_must_run") }}
        return 1
    elif [ -z "$pool_is_unused" ] && [ "$final_min_size" -gt "$old_min_size" ] && ! has_all_copies; then
        pool_obstacle={{ m("ceph.copies_must_exist", maker=v("$maker")) }}
        return 1
    elif [ "$rule_kind" = custom ]; then
        return 0
    elif [ "$final_size $final_class" = "$old_size $rule_class" ]; then
        has_enough_hosts "$final_class" "$final_min_size"
        return
    fi
    has_enough_hosts "$final_class" "$final_size" || return 1
    if [ "$final_class" = "$rule_class" ] && [ "$final_size" -lt "$old_size" ]; then return 0; fi
    if [ -n "$pool_is_unused" ]; then return 0; fi
    # A new OSD reports its size some seconds after it has started.
    if [ "$call" = apply ] && [ "$changes" -gt 0 ]; then wait_for "$thing" "$limit_unit" have_osds_reported; fi
    has_room_for_pool
}

# has_all_copies: returns whether an active manager reports no inactive or degraded placement group in any pool.
has_all_copies() {
    read_ceph_status
    [ "$(get_ceph_status manager)" = true ] && [ -z "$(list_pgs 'inactive|degraded')" ]
}

# is_pool_unused: returns whether $ceph_pool is known to hold no data, and sets $pool_is_unused if so. The managers'
# pool has only their statistics.
is_pool_unused() {
    pool_is_unused=''
    if [ "$pool_application" != mgr ]; then
        # A new pool or OSD reports its placement groups after some seconds.
        if [ "$call" = apply ] && [ "$changes" -gt 0 ]; then wait_for "$thing" "$limit_unit" has_pool_statistics; fi
        has_pool_statistics && read_file_systems && are_pools_empty "$(list_data_pools)" || return 1
    fi
    pool_is_unused=yes
}

# has_pool_statistics: returns whether "ceph df" can be trusted. It shows no data for a placement group that has not
# reported to the active manager. Without any OSD that has ever started, there is no data.
has_pool_statistics() {
    printf '%s\n' "$osd_map" 2>/dev/null | grep -q -e '^osd .* started ' || return 0
    read_ceph_status
    [ "$(get_ceph_status manager)" = true ] && ! get_ceph_status pgs | grep -q -e unknown
}

# list_data_pools: prints all data pools of the file system that uses $ceph_pool, or else that pool itself. Even a
# new metadata pool has objects, so the data pools decide for it ("fs ls" in MDSMonitor::preprocess_command).
list_data_pools() {
    printf '%s\n' "$file_system_pools" | awk -v pool="$ceph_pool" '
        { name = substr($0, length($1 $2) + 3) }
        $2 == "data" { pools[$1] = pools[$1] name "\n" }
        name == pool "" { uses_pool[$1] = is_used = 1 }
        END {
            for (file_system in uses_pool) printf "%s", pools[file_system]
            if (!is_used) print pool
        }'
}

# are_pools_empty LINES: returns whether Ceph reports no bytes and no objects for each of these pools. Objects without
# bytes are in use too: they describe the images or files whose data is in another pool.
are_pools_empty() {
    [ -n "$1" ] && read_pool_usage || return 1
    printf '%s\n' "$1" | while IFS= read -r data_pool; do
        [ "$(get_pool_usage "$data_pool")" = '0 0' ] || exit 1
    done
}

# has_enough_hosts CLASS COUNT: returns whether that many hosts have a running OSD of the class, or of any for "-".
has_enough_hosts() {
    count_osd_hosts "$1"
    pool_obstacle={{ m("ceph.few_class_hosts", class=v("$1"), needed=v("$2"), found=v("$osd_hosts"), maker=v("$maker")) }}
    if [ "$1" = - ]; then pool_obstacle={{ m("ceph.few_hosts", needed=v("$2"), found=v("$osd_hosts"), maker=v("$maker")) }}; fi
    [ "$osd_hosts" -ge "$2" ]
}

# have_osds_reported: sets $osd_usage, and returns whether the manager knows the size of every OSD.
have_osds_reported() {
    has_answer osd_usage || osd_usage=$(list_usable_osds df)
    [ -n "$osd_usage" ] && printf '%s\n' "$osd_usage" | awk '$4 + 0 == 0 { exit 1 }' && remember_answer osd_usage
}

# has_room_for_pool: returns whether all copies fit without filling the OSDs beyond 85%, Ceph's default nearfull ratio.
# A host holds at most one copy. The present copies count as free space, spread over their OSDs in proportion to size.
has_room_for_pool() {
    read_pool_usage
    pool_bytes=$(get_pool_usage "$ceph_pool")
    pool_bytes=${pool_bytes% *}
    pool_obstacle={{ m("ceph.usage_unknown") }}
    if [ "${pool_bytes:--}" = - ] || ! have_osds_reported; then return 1; fi
    pool_obstacle={{ m("ceph.no_room", size=v("$final_size"), maker=v("$maker")) }}
    printf '%s\n' "$osd_usage" | awk -v bytes="$pool_bytes" -v old_size="$old_size" -v size="$final_size" \
        -v old_class="$rule_class" -v class="$final_class" '
        { was_used = old_class == "-" || $2 == old_class }
        was_used { old_total += $4 }
        class == "-" || $2 == class {
            room[$1] += 0.85 * $4 - $5
            if (was_used) shared[$1] += $4
        }
        END {
            copy = bytes / 1024
            for (host in room) {
                if (old_total) room[host] += copy * old_size * shared[host] / old_total
                if (room[host] >= copy) size--
                else if (room[host] > 0) partial += room[host]
            }
            exit partial < size * copy
        }'
}
