# ---------------------------------------------------------------------------
# Certificate fingerprints. A node that joins through the API identifies the member by its fingerprint.
# CHAPTER certificates {{ digest }}

# find_certificate: sets $certificate to the path of the web interface's certificate, and $print to its fingerprint.
# Fails if there is none.
find_certificate() {
    certificate=/etc/pve/local/pve-ssl.pem
    # Like pveproxy, prefer a custom certificate if its key also exists.
    if [ -f /etc/pve/local/pveproxy-ssl.pem ] && [ -f "$(get_web_key_path)" ]; then
        certificate=/etc/pve/local/pveproxy-ssl.pem
    fi
    print=$(print_fingerprint <"$(existing "$certificate")")
    [ -n "$print" ]
}

# get_web_key_path: prints the path from which pveproxy reads the key of a custom certificate (init in
# PVE/Service/pveproxy.pm).
get_web_key_path() {
    web_key=$(sed -n -E 's/^[[:blank:]]*(export +)?TLS_KEY_FILE=["'\'']?([^"'\'' ]*).*/\2/p' \
        "$(existing /etc/default/pveproxy)" | tail -n 1)
    printf '%s\n' "${web_key:-/etc/pve/local/pveproxy-ssl.key}"
}

# shows_certificate ADDRESS FINGERPRINT: returns whether the web interface at the address presents this certificate.
# Sets $shown_print to the fingerprint that it presents.
shows_certificate() {
    shown_print=$(connect_to_pveproxy "$1" </dev/null | print_fingerprint)
    [ "$shown_print" = "$2" ]
}

# print_fingerprint <CERTIFICATE: prints the certificate's SHA-256 fingerprint.
print_fingerprint() {
    openssl x509 -noout -fingerprint -sha256 2>/dev/null | sed 's/.*=//'
}
