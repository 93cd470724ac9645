# --- Services, and the certificate of one

# set_unit UNIT VERB...: has systemctl do each of these. Whether a start has worked is seen by waiting for the unit.
set_unit() {
    changed_unit=$1
    shift
    look_at_unit "$changed_unit"
    for verb in "$@"; do
        keep_unit "$changed_unit" "$verb"
        if [ "$verb" = start ]; then
            # systemd does not even try to start a unit that has failed too often.
            if [ "$unit_active" = failed ]; then systemctl reset-failed "$unit_id" >/dev/null 2>&1; fi
            run "$changed_unit" systemctl start "$unit_id"
            wait_for_start "$changed_unit"
        else
            run "$changed_unit" systemctl "$verb" "$unit_id" || return 1
        fi
    done
}

# tell_unit UNIT COMMAND...: runs what tells the unit of a change. That may start it, so its state is listed first.
tell_unit() {
    changed_unit=$1
    shift
    look_at_unit "$changed_unit"
    keep_unit "$changed_unit" tell
    run "$changed_unit" "$@" || return 1
    rm -f "$state_dir/pending/$changed_unit"
}

# make_certificate: has pvecm make the node's certificate, and pveproxy show it.
make_certificate() {
    run pvecm pvecm updatecerts --force || return 1
    run pveproxy systemctl try-restart pveproxy
}
