# The renewal of a node's ACME certificate.

# has_acme_domains: returns whether this node has ACME domains. Proxmox VE then renews any custom certificate
# (bin/pveupdate in pve-manager).
has_acme_domains() {
    query_file /etc/pve/local/config | grep -q -E -e '^(acmedomain[0-9]+:|acme:.*domains=)'
}

# get_acme_alert_days FILE: prints the days before the certificate's expiry from which its renewal is overdue: a quarter
# of its lifetime, and at most 21. Proxmox VE 9.3 renews it with at least a third left (get_cert_renew_lead_time in
# PVE::Certificate), and earlier versions with 30 days left.
get_acme_alert_days() {
    try_query openssl x509 -noout -dates -in "$1" | sed 's/.*=//' | date -f - +%s | awk '
        NR == 1 { start = $1 }
        NR == 2 { days = int(($1 - start) / 4 / 86400) }
        END { print (NR == 2 && days >= 0 && days < 21 ? days : 21) }'
}
