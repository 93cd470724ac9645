# need_time_zone ZONE: requires that the time zone is installed.
need_time_zone() {
    need {{ check("time.zone_known", zone=v("$1")) }} {{ m("time.zone_do") }} test -f "/usr/share/zoneinfo/$1"
}

# want_time_service MASKED UNIT... <<END: ensures that exactly one of these time services runs. All others are stopped,
# and those in MASKED are also masked, because an old pve-cluster would start them again. Each input line "UNIT FILE
# TEXT" is a line for that unit's configuration.
want_time_service() {
    time_masked=$1
    shift
    time_lines='' time_ids='' time_running='' time_enabled='' time_off=''
    while IFS= read -r time_line; do time_lines=$time_lines$time_line$line_break; done
    prefetch_units "$@"
    for time_unit in "$@"; do
        look_at_unit "$time_unit"
        if is_word "$unit_id" "$time_ids"; then continue; fi # an alias of an earlier unit
        time_ids="$time_ids $unit_id"
        case $unit_load-$unit_active-$unit_file in
            loaded-active-*) time_running="$time_running $unit" ;;
            loaded-*-enabled) time_enabled="$time_enabled $unit" ;;
            loaded-*) time_off="$time_off $unit" ;;
        esac
    done
    time_service=''
    for time_unit in $time_running $time_enabled $time_off; do time_service=${time_service:-$time_unit}; done
    need {{ check("time.service") }} {{ m("time.service_do", units=v("$*")) }} test -n "$time_service"
    if [ -z "$time_service" ]; then return 0; fi
    on_change "$time_service"
    if [ -n "$time_lines" ]; then want_time_servers "$time_service" "$time_lines"; fi
    want_units required run "$time_service"
    settle "$time_service" systemctl restart "$time_service"
    if [ "$phase" = need ]; then return 0; fi
    for time_unit in $time_running $time_enabled; do
        if [ "$time_unit" = "$time_service" ]; then continue; fi
        time_verbs='disable stop'
        if is_word "$time_unit" "$time_masked"; then time_verbs='disable stop mask'; fi
        # shellcheck disable=SC2086 # split into words
        differs {{ fault("time.rival", other=v("$time_unit"), unit=v("$time_service")) }} \
            "$time_unit" {{ m("time.stop_other", unit=v("$time_service")) }} '' set_unit "$time_unit" $time_verbs
    done
}

# want_time_servers UNIT LINES: ensures that the unit's configuration file, which must be a known one, lists the time
# servers.
want_time_servers() {
    time_file=$(printf '%s' "$2" | awk -v unit="$1" '$1 == unit { print $2; exit }')
    need {{ check("time.config", unit=v("$1"), path=v("${time_file:--}")) }} {{ m("time.config_do") }} test -f "$time_file"
    if [ ! -f "$time_file" ]; then return 0; fi
    want_block "$time_file" 'time servers' last <<END
$(printf '%s' "$2" | sed -n "s|^$1 $time_file ||p")
END
    want_time_serving "$1" "$time_file" "$2"
}

# want_time_serving UNIT FILE LINES: ensures that chrony has exactly the directives of the lines "serve DIRECTIVE". They
# are at the top of its file, so that a site's own "local" line overrides ours (parse_local in chrony's conf.c).
want_time_serving() {
    serving_lines=$(printf '%s\n' "$3" | sed -n 's/^serve //p')
    case $1:$serving_lines in
        *:) want_no_time_serving "$1" "$2" ;;
        chrony:* | chronyd:*)
            warn_of_own_clock "$2"
            want_block "$2" 'time serving' first <<END
$serving_lines
END
            ;;
        *) if [ "$phase" = want ]; then note "also: "{{ m("time.cannot_serve", unit=v("$1")) }}; fi ;;
    esac
}

# warn_of_own_clock FILE: shows the node's clock if $serving_lines are about to make it the time of the cluster.
warn_of_own_clock() {
    if [ "$phase" != want ] || [ "$call" = verify ]; then return 0; fi
    local_directive=$(printf '%s\n' "$serving_lines" | grep -e '^local ') || return 0
    if grep -q -x -F -e "$local_directive" "$1"; then return 0; fi
    served_time=$(date -u '+%Y-%m-%d %H:%M:%S UTC')
    note_warning {{ m("time.own_clock", name=v("$node"), time=v("$served_time")) }}
}

# want_no_time_serving UNIT FILE: removes the directives of want_time_serving.
want_no_time_serving() {
    on_change "$1"
    want_no_block "$2" 'time serving'
}
