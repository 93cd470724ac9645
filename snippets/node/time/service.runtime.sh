# need_time_zone ZONE: requires that the time zone is installed.
need_time_zone() {
    need {{ check("time.zone_known", zone=v("$1")) }} {{ m("time.zone_do") }} test -f "/usr/share/zoneinfo/$1"
}

{!# look_at_unit sets $unit_load, $unit_active and $unit_file to systemd's LoadState, ActiveState and UnitFileState.
    on_change names the unit that reads the following files, and "settle" runs its command if one of them has
    changed. #!}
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

    # Choose the first running service, or else the first enabled one, or else the first installed one.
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
