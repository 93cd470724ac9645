# ---------------------------------------------------------------------------
# Drift detection ("watch"): a timer runs verify on this node. Root gets one mail when the node drifts from the
# description, and one when that is resolved. A problem that several nodes see is reported by one of them.
# $watching is set in that run of verify.
# CHAPTER watch {{ digest }}

# want_watch SCHEDULE: ensures that a systemd timer runs verify from the last applied script.
want_watch() {
    if [ "$phase" = need ]; then
        need_script_file watch
    elif has_timer_scripts watch; then
        same {{ m("watch.looks", every=v("$1")) }}
    else
        differs {{ fault("watch.not_set_up") }} \
            {{ m("watch.looks", every=v("$1")) }} {{ m("watch.begin") }} '' begin_watch
    fi
    want_timer watch "$1" 'Is this node as described?'
}

# describe_begin_watch: describes the scripts that the timer runs, for a plan.
describe_begin_watch() {
    printf 'directory %s\n' "$state_dir/watch"
}

# expect_lasting_certificates: makes a scheduled check detect a web interface certificate that expires soon. Proxmox VE
# renews its own 14 days before expiry (bin/pveupdate in pve-manager).
expect_lasting_certificates() {
    if [ -z "${watching:-}" ] || [ "$phase" = need ]; then return 0; fi
    actual=''
    for certificate in /etc/pve/local/pve*-ssl.pem; do
        if [ ! -e "$certificate" ]; then continue; fi
        watch_days=10 watch_do={{ m("watch.certificate_do") }}
        if [ "${certificate##*/}" != pve-ssl.pem ]; then
            watch_days=21 watch_do={{ m("watch.own_certificate_do") }}
            if has_acme_domains; then watch_days=$(get_acme_alert_days "$certificate"); fi
        fi
        expect {{ check("watch.certificate", path=v("$certificate"), days=v("$watch_days")) }} 0 "$watch_do" \
            openssl x509 -noout -in "$certificate" -checkend "$((watch_days * 86400))"
    done
}

# expect_others_up: makes a scheduled check detect the members that are offline.
expect_others_up() {
    if [ -z "${watching:-}" ] || [ "$phase" = need ]; then return 0; fi
    report_offline_members
}
