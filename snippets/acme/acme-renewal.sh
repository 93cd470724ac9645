# ---------------------------------------------------------------------------
# Renewing the ACME certificate on a system that does not run the daily job of Proxmox VE.
# CHAPTER acme-renewal {{ digest }}

# want_acme_renewal UNIT: ensures that a systemd timer renews the certificate within 30 days of its expiry. It follows
# bin/pveupdate in pve-manager, and runs later in the day, so that both may be enabled.
want_acme_renewal() {
    on_change "$1.timer"
    # Without --force, "renew" fails unless this version finds it due (renew_certificate in PVE::API2::ACME).
    # want_content removes the final x.
    want_content "/etc/systemd/system/$1.service" "[Unit]
Description=Renew the ACME certificate of Proxmox VE
Wants=network-online.target pve-cluster.service
After=network-online.target pve-cluster.service
ConditionPathExists=$web_certificate

[Service]
Type=oneshot
ExecStart=/bin/sh -c 'openssl x509 -noout -checkend 2592000 -in $web_certificate || pvenode acme cert renew --force 1'
x" 644
    want_content "/etc/systemd/system/$1.timer" "[Unit]
Description=Daily renewal of the ACME certificate of Proxmox VE

[Timer]
OnCalendar=07:00
RandomizedDelaySec=1h
Persistent=true

[Install]
WantedBy=timers.target
x" 644
    settle "$1.timer" systemctl daemon-reload
    if [ "$phase" = need ]; then return 0; fi
    # In verify the timer may not be installed yet.
    if [ -e "/etc/systemd/system/$1.timer" ] || will_provide unit "$1.timer"; then want_units required run "$1.timer"; fi
}
