# need_time_zone ZONE: requires that the time zone is installed.
need_time_zone() {
    need --fault "time.zone_known|zone=$1" "time zone $1 is not installed" \
        "time zone $1 is installed" 'Install the tzdata package. Debian 13 has old names such as US/Eastern only in tzdata-legacy: use the current name, or install that manually.' test -f "/usr/share/zoneinfo/$1"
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

    # Choose the first running service, or else the first enabled one, or else the first installed one.
    time_service=''
    for time_unit in $time_running $time_enabled $time_off; do time_service=${time_service:-$time_unit}; done
    need --fault 'time.service' 'no time service is available' \
        'a time service is installed' "If a time service is masked and no longer needs to be: systemctl unmask NAME. Otherwise install one of: $*" test -n "$time_service"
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
        differs --fault "time.rival|other=$time_unit|unit=$time_service" "$time_unit is a second time service beside $time_service" \
            "$time_unit" "disable and stop: $time_service is the time service" '' set_unit "$time_unit" $time_verbs
    done
}

# want_time_servers UNIT LINES: ensures that the unit's configuration file, which must be a known one, lists the time
# servers.
want_time_servers() {
    time_file=$(printf '%s' "$2" | awk -v unit="$1" '$1 == unit { print $2; exit }')
    need --fault "time.config|unit=$1|path=${time_file:--}" "the configuration file of $1 is missing or unknown; expected: ${time_file:--}" \
        "the configuration file of $1 exists; found: ${time_file:--}" 'Another build of this service may use a different file. Install this system'\''s default time service, or remove servers from [time] in the description and configure them manually.' test -f "$time_file"
    if [ ! -f "$time_file" ]; then return 0; fi
    want_block "$time_file" 'time servers' last <<END
$(printf '%s' "$2" | sed -n "s|^$1 $time_file ||p")
END
    want_time_serving "$1" "$time_file" "$2"
}

