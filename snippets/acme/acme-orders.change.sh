# --- Ordering a certificate

# order_acme_certificate ADDRESS DOMAINS: orders the certificate, and waits until the web interface presents it. Proxmox
# VE replaces the old one only after a successful order, and reloads pveproxy (new_certificate in PVE::API2::ACME).
order_acme_certificate() {
    stop_without_quorum
    query_acme_server "$account_directory" || return 0
    within 30 has_loaded_firewall
    find_old_workers
    run "$thing" with_credentials_hidden timeout --foreground "$(get_order_timeout)" pvenode acme cert order --force 1
    if covers_acme_domains; then
        record_acme_certificate
        wait_for {{ m("certificate.served", file=v("$web_certificate")) }} "$limit_api" is_reload_complete "$1"
    else
        fail_acme_change {{ fault("acme.not_issued", domains=v("$2")) }} {{ m("acme.not_issued_do") }} "$run_output"
    fi
}
