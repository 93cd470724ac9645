# --- Services and the node's certificate

# set_unit UNIT VERB...: runs systemctl with each VERB. After a start it waits for the unit, to see whether the start
# succeeded.
set_unit() {
    changed_unit=$1
    shift
    require_unit_state "$changed_unit"
    for verb in "$@"; do
        keep_unit "$changed_unit" "$verb"
        if [ "$verb" = start ]; then
            # systemd refuses to start a unit that has failed too often.
            if [ "$unit_active" = failed ]; then systemctl reset-failed "$unit_id" >/dev/null 2>&1; fi
            run "$changed_unit" systemctl start "$unit_id"
            wait_for_start "$changed_unit"
        else
            run "$changed_unit" systemctl "$verb" "$unit_id" || return 1
        fi
    done
}

# reload_unit UNIT COMMAND...: runs the command that makes UNIT reload its configuration. That may start the unit, so
# its state is recorded first.
reload_unit() {
    changed_unit=$1
    shift
    look_at_unit "$changed_unit"
    # A site's step may pass a name for which systemd has no state, such as a pattern.
    if [ -n "$unit_active" ]; then keep_unit "$changed_unit" tell; fi
    run "$changed_unit" "$@" || return 1
    rm -f "$state_dir/pending/$changed_unit"
}

# make_certificate: regenerates the node's certificate, and restarts pveproxy to load it.
make_certificate() {
    run pvecm pvecm updatecerts --force || return 1
    run pveproxy systemctl try-restart pveproxy
}

