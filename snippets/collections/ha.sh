# ---------------------------------------------------------------------------
# The services that run HA resources, and the state of those resources.
# CHAPTER ha {{ digest }}

# expect_ha_services UNIT...: reports those of these units that are turned off. It does not enable them, because a node
# with active HA services can fence itself. The step "manager" starts the units that were not turned off.
expect_ha_services() {
    if [ "$phase" = need ]; then return 0; fi
    actual=''
    for ha_unit in "$@"; do
        look_at_unit "$ha_unit"
        if [ "$unit_load" != loaded ]; then
            actual="$actual$ha_unit: $unit_load$line_break"
        elif [ "$unit_file" = disabled ] && [ -e /etc/debian_version ]; then
            actual="$actual$ha_unit: disabled$line_break"
        fi
    done
    leave_to_people {{ check("ha.services", node=v("$node")) }} {{ m("ha.services_todo") }} \
        {{ m("ha.services_do", units=v("$*")) }} test -z "$actual"
}

# expect_ha_resources: fails verify for each described HA resource in the state "error", which the HA manager leaves
# only when the resource is disabled (next_state_error in PVE::HA::Manager). Any other resource gets a note.
expect_ha_resources() {
    if [ "$call $phase" != 'verify want' ]; then return 0; fi
    for failed_resource in $(read_ha_services 2>/dev/null | awk '$3 == "error" { print $1 }'); do
        if is_word "ha/resources.cfg/${failed_resource#*:}" "$described"; then
            failed {{ fault("ha.error", sid=v("$failed_resource")) }} help {{ m("ha.error_do", sid=v("$failed_resource")) }}
        else
            note "also: "{{ m("ha.error", sid=v("$failed_resource")) }}
        fi
    done
}
