# --- A planned stop of one node or of the cluster

# report_planned_stops: fails only verify, because apply must still be able to revoke access.
report_planned_stops() {
    [ "$phase" = need ] && [ "$call" = verify ] || return 0
    for planned_stop in $(list_stops); do
        if [ "$planned_stop" = all_nodes ]; then
            need_failed --fault 'stop.cluster' 'a planned stop of the cluster is in progress, so guests and HA may be off' 'After power-on, end it with: sh update.sh start'
        else
            need_failed --fault "stop.node|name=$planned_stop" "a planned stop of $planned_stop is in progress" 'After power-on, end it with: sh update.sh start'
        fi
    done
}

