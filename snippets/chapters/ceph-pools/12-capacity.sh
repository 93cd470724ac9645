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
    elif printf '%s\n' "$osd_map" | grep -E -e '^osd[.][0-9]+ down +in ' | grep -q -v -E -e '[ ,]new[ ,]'; then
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
    ceph_status=$(ask_ceph status --format json | flatten_json)
    [ "$(get_ceph_status /mgrmap/available)" = true ] && [ -z "$(list_pgs 'inactive|degraded')" ]
}

# get_pool_bytes NAME: prints the size of one copy of the pool's data, or nothing if Ceph does not know it.
get_pool_bytes() {
    ask_ceph df --format json | flatten_json | awk -v pool="$1" '
        $1 ~ /^\/pools\/[0-9]+\/name$/ { is_wanted = $2 "" == pool }
        is_wanted && $1 ~ /\/stats\/stored$/ { print $2 }'
}

# is_pool_unused: returns whether $ceph_pool is known to hold no data, and sets $pool_is_unused if so. The metadata pool
# of a new file system has some objects, so its data pool decides. The managers' pool has only their statistics.
is_pool_unused() {
    set -- "$ceph_pool"
    if [ "$pool_application" = cephfs ]; then set -- "${ceph_pool%_*}_data"; fi
    pool_is_unused=''
    { [ "$pool_application" = mgr ] || [ "$(get_pool_bytes "$1")" = 0 ]; } && pool_is_unused=yes
}

# has_enough_hosts CLASS COUNT: returns whether that many hosts have a running OSD of the class, or of any for "-".
has_enough_hosts() {
    osd_hosts=$(count_osd_hosts "$1")
    pool_obstacle={{ m("ceph.few_class_hosts", class=v("$1"), needed=v("$2"), found=v("$osd_hosts"), maker=v("$maker")) }}
    if [ "$1" = - ]; then pool_obstacle={{ m("ceph.few_hosts", needed=v("$2"), found=v("$osd_hosts"), maker=v("$maker")) }}; fi
    [ "$osd_hosts" -ge "$2" ]
}

# have_osds_reported: sets $osd_usage, and returns whether the manager knows the size of every OSD.
have_osds_reported() {
    osd_usage=$(list_usable_osds df)
    [ -n "$osd_usage" ] && printf '%s\n' "$osd_usage" | awk '$4 + 0 == 0 { exit 1 }'
}

# has_room_for_pool: returns whether all copies fit without filling the OSDs beyond 85%, Ceph's default nearfull ratio.
# A host holds at most one copy. The present copies count as free space, spread over their OSDs in proportion to size.
has_room_for_pool() {
    pool_bytes=$(get_pool_bytes "$ceph_pool")
    pool_obstacle={{ m("ceph.usage_unknown") }}
    if [ -z "$pool_bytes" ] || ! have_osds_reported; then return 1; fi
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
