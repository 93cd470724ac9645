# --- Services, as systemd sees them

# look_at_unit UNIT: sets $unit to it, and $unit_id, $unit_load, $unit_active, $unit_state and $unit_file to how it is.
# $unit_state is "busy" while systemd starts or stops it, "unmet" where its own conditions do not hold.
look_at_unit() {
    unit=$1
    # A check changes nothing, so that one look at all units is enough for it.
    if [ "$call" != check ]; then
        seen_units=$(units_now "$1")
    elif ! is_word "$1" "${seen_units:-}"; then
        # shellcheck disable=SC2086 # they are words
        seen_units=$(units_now "$1" $unit_names)
    fi
    # shellcheck disable=SC2086 # word by word: dash takes long to cut a piece out of a long text
    set -- $seen_units
    while [ "$#" -gt 6 ] && [ "$1" != "$unit" ]; do shift 6; done
    unit_id=${2:-} unit_load=${3:-} unit_active=${4:-} unit_state=${5:-} unit_file=${6:-}
}

# units_now UNIT...: prints "UNIT ID LOAD ACTIVE STATE FILE" of each, on one line.
units_now() {
    unit_facts=Id,LoadState,ActiveState,UnitFileState,ConditionResult,ConditionTimestampMonotonic,Job
    systemctl show -p "$unit_facts" -- "$@" 2>/dev/null | awk -v asked="$*" '
        BEGIN { RS = ""; FS = "[=\n]"; ORS = " "; split(asked, unit, " ") }
        {
            split("", is)
            for (i = 1; i < NF; i += 2) is[$i] = $(i + 1)
            # One that is made of a SysV script says it only when asked.
            if (is["LoadState"] == "loaded" && is["UnitFileState"] ~ /^(generated|bad)?$/) {
                is_off = system("systemctl is-enabled " is["Id"] " >/dev/null 2>&1")
                is["UnitFileState"] = is_off ? "disabled" : "enabled"
            }
            state = is["ConditionResult"] == "no" && is["ConditionTimestampMonotonic"] > 0 ? "unmet" : "-"
            if (is["Job"] > 0 || is["ActiveState"] ~ /activating$/) state = "busy"
            sub(/reloading/, "active", is["ActiveState"])
            sub(/^$/, "-", is["UnitFileState"])
            print unit[NR], is["Id"], is["LoadState"], is["ActiveState"], state, is["UnitFileState"]
        }'
}

# want_units required|present run|boot UNIT...: start at boot ("run": and run now); "present": if they are there. One
# that somebody has masked counts as not there, and so does one that is disabled where packages enable their units.
want_units() {
    units_rule=$1 units_what=$2
    shift 2
    if [ "$phase-$units_rule" = need-present ]; then return 0; fi
    for unit in "$@"; do
        # Right after a boot systemd may have yet to start it; apply starts it itself.
        if ! find_verbs && [ "$phase-$call" = want-verify ]; then wait_for "$unit" "$limit_unit" find_verbs; fi
        if [ "$units_rule-$unit_file" = present-disabled ] && [ -e /etc/debian_version ]; then unit_load=disabled; fi
        case $phase-$unit_load in
            want-loaded) want_unit ;;
            want-disabled) point ok "$unit" {{ m("unit.skip_disabled") }} ;;
            want-masked) point ok "$unit" {{ m("unit.skip_masked") }} ;;
            want-*) point ok "$unit" {{ m("unit.skip_missing") }} ;;
            *-loaded) ;;
            *-masked) need_failed {{ fault("unit.masked", unit=v("$unit")) }} {{ m("unit.masked_do", unit=v("$unit")) }} ;;
            *) need_failed {{ fault("unit.missing", unit=v("$unit")) }} {{ m("unit.missing_do", unit=v("$unit")) }} ;;
        esac
    done
}

# want_unit: the unit that find_verbs has looked at is as want_units wants it.
want_unit() {
    if [ -n "$unit_verbs" ]; then
        case $unit_verbs in
            start) set -- {{ fault("unit.start_failed", unit=v("$unit")) }} ;;
            enable) set -- {{ fault("unit.not_enabled", unit=v("$unit")) }} ;;
            *) set -- {{ fault("unit.off", unit=v("$unit")) }} ;;
        esac
        # shellcheck disable=SC2086 # they are words
        differs "$@" "$unit" "$(printf '%s' "$unit_verbs" | sed 's/ / and /')" '' set_unit "$unit" $unit_verbs
        if [ "$call" != apply ]; then return 0; fi
        find_verbs
    fi
    case $unit_verbs-$unit_active-$unit_state in
        -active-*) same {{ m("unit.runs", unit=v("$unit")) }} ;;
        -*-unmet) point ok "$unit" {{ m("unit.skip_condition") }} ;;
        -*) same {{ m("unit.enabled", unit=v("$unit")) }} ;;
        *)
            unit_wrong={{ m("unit.start_failed", unit=v("$unit")) }}
            unit_do={{ m("unit.run_failed_do", unit=v("$unit_id")) }}
            if [ "$units_rule-$call" = required-apply ]; then stop "$unit_wrong" "$unit_do"; fi
            failed "$unit_wrong" help "$unit_do"
            ;;
    esac
}

# wait_for_start UNIT: waits until systemd is done with it. Unless it runs then, "differs" is not to say "start: done".
wait_for_start() {
    wait_for "$1" "$limit_unit" find_verbs
    if [ -n "$unit_verbs" ]; then differs_how=''; fi
}

# find_verbs: sets $unit_verbs to what systemctl has to do with $unit; false while systemd itself is at it.
find_verbs() {
    look_at_unit "$unit"
    unit_verbs=''
    case $unit_file in disabled | linked* | *-runtime) unit_verbs=enable ;; esac
    case $units_what-$unit_active-$units_rule-$unit_state in
        boot-* | run-active-* | run-*-present-unmet) ;;
        *) unit_verbs="${unit_verbs:+$unit_verbs }start" ;;
    esac
    [ -z "$unit_verbs" ] || [ "$unit_state" != busy ]
}

# on_change UNIT: this service reads the files that follow, and is told of changes.
on_change() {
    on_change=$1
}

# settle UNIT COMMAND...: if files of the unit have changed, this command tells it. A killed run may have changed them.
settle() {
    if [ "$phase" != want ]; then return 0; fi
    if ! is_word "$1" "$touched" && [ ! -e "$state_dir/pending/$1" ]; then return 0; fi
    settled=$1
    shift
    differs {{ fault("unit.outdated", unit=v("$settled"), command=v("$*")) }} \
        "$settled" {{ m("unit.to_run", command=v("$*")) }} '' tell_unit "$settled" "$@"
}
