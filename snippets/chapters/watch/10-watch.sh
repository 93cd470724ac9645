# ---------------------------------------------------------------------------
# "watch": this node runs verify by itself. It says once when something is no longer as described, and once when all is
# well again. Of what several nodes see one speaks.
# CHAPTER watch {{ digest }}

# want_watch EVERY: asks for a timer of systemd that has the newest script look that often.
want_watch() {
    if [ "$phase" = need ]; then
        if [ "$call" = apply ] && [ ! -e "$state_dir/watch" ]; then
            need {{ check("watch.file") }} {{ m("watch.file_do") }} test -f "$script_file"
        fi
    elif [ -s "$state_dir/watch/end" ] && [ -e "$state_dir/newest.sh" ]; then
        same {{ m("watch.looks", every=v("$1")) }}
    else
        differs {{ fault("watch.not_set_up") }} \
            {{ m("watch.looks", every=v("$1")) }} {{ m("watch.begin") }} '' begin_watch
    fi
    on_change pvegen-watch.timer
    # The x at the end of a content gets lost, see want_content.
    want_content /etc/systemd/system/pvegen-watch.service "[Unit]
Description=Is this node as described?

[Service]
Type=oneshot
ExecStart=/bin/sh $state_dir/watch/look
x" 644
    want_content /etc/systemd/system/pvegen-watch.timer "[Unit]
Description=Is this node as described?

[Timer]
OnCalendar=$1
RandomizedDelaySec=15min
Persistent=true

[Install]
WantedBy=timers.target
x" 644
    settle pvegen-watch.timer systemctl daemon-reload
    # Where a check has told that the timer is yet to come, it cannot run.
    if [ "$phase" = want ] && [ -e /etc/systemd/system/pvegen-watch.timer ]; then
        want_units required run pvegen-watch.timer
    fi
}

# expect_lasting_certificates: tells a look whether a certificate of the web interface ends soon. Proxmox VE renews its
# own 14 days before that (bin/pveupdate of pve-manager), one of ACME 30 days before.
expect_lasting_certificates() {
    if [ -z "${watching:-}" ] || [ "$phase" = need ]; then return 0; fi
    actual=''
    for certificate in /etc/pve/local/pve*-ssl.pem; do
        if [ ! -e "$certificate" ]; then continue; fi
        watch_days=10 watch_do={{ m("watch.certificate_do") }}
        if [ "${certificate##*/}" != pve-ssl.pem ]; then watch_days=21 watch_do={{ m("watch.own_certificate_do") }}; fi
        expect {{ check("watch.certificate", path=v("$certificate"), days=v("$watch_days")) }} 0 "$watch_do" \
            openssl x509 -noout -in "$certificate" -checkend "$((watch_days * 86400))"
    done
}

# expect_others_up: tells a look which members are off, or have lost the cluster.
expect_others_up() {
    if [ -z "${watching:-}" ] || [ "$phase" = need ]; then return 0; fi
    actual=''
    for other in $other_nodes; do
        other=${other%%=*}
        # Another one has yet to join.
        if members | grep -q -F -e "\"$other\":{"; then
            expect {{ check("watch.up", name=v("$other")) }} 0 {{ m("watch.up_do", name=v("$other")) }} is_up "$other"
        fi
    done
}

# is_up NODE: tells whether this node sees it in the cluster.
is_up() {
    members | grep -q -e "\"$1\":{[^}]*\"online\":1"
}

# has_quorum: tells whether this node is in the cluster's majority, and can write to /etc/pve.
has_quorum() {
    members | grep -q -F -e '"quorate":1'
}
