# ---------------------------------------------------------------------------
# The services that run HA resources.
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
