# --- A planned stop of one node or of the cluster

# report_planned_stops: fails only verify, because apply must still be able to revoke access.
report_planned_stops() {
    [ "$phase" = need ] && [ "$call" = verify ] || return 0
    for planned_stop in $(list_stops); do
        if [ "$planned_stop" = all_nodes ]; then
            need_failed {{ fault("stop.cluster") }} {{ m("stop.start_do") }}
        else
            need_failed {{ fault("stop.node", name=v("$planned_stop")) }} {{ m("stop.start_do") }}
        fi
    done
}
