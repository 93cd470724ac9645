# --- Changing a node's ACME settings

# set_acme_domains: writes $acme_lines to the node's configuration. It first records the present certificate as an
# ordered one, because that will no longer name the stored domains.
set_acme_domains() {
    stop_without_quorum
    if [ -e "$web_certificate" ]; then record_acme_certificate; fi
    with_acme_options run "$thing" pvenode config set
    stored_settings=$(normalize_acme_settings <"$(existing /etc/pve/local/config)")
    [ "$stored_settings" = "$acme_settings" ]
}

# record_acme_certificate: records that the present custom certificate was ordered through ACME, and may be replaced.
record_acme_certificate() {
    save "$state_dir/acme-certificate" "$(print_fingerprint <"$web_certificate")"
}
