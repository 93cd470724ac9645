# ---------------------------------------------------------------------------
# Certificate fingerprints. A node that joins through the API identifies the member by its fingerprint.
# CHAPTER certificates {{ digest }}

# find_certificate: sets $certificate to the path of the web interface's certificate, and $print to its fingerprint.
# Fails if there is none.
find_certificate() {
    certificate=/etc/pve/local/pve-ssl.pem
    # Like pveproxy, prefer a custom certificate if its key also exists.
    if [ -f /etc/pve/local/pveproxy-ssl.pem ] && [ -f /etc/pve/local/pveproxy-ssl.key ]; then
        certificate=/etc/pve/local/pveproxy-ssl.pem
    fi
    print=$(print_fingerprint <"$(existing "$certificate")")
    [ -n "$print" ]
}

# shows_certificate ADDRESS FINGERPRINT: returns whether the web interface at the address presents this certificate.
# Sets $shown_print to the fingerprint that it presents.
shows_certificate() {
    shown_print=$(timeout 10 openssl s_client -connect "$1:8006" </dev/null 2>/dev/null | print_fingerprint)
    [ "$shown_print" = "$2" ]
}

# print_fingerprint <CERTIFICATE: prints the certificate's SHA-256 fingerprint.
print_fingerprint() {
    openssl x509 -noout -fingerprint -sha256 2>/dev/null | sed 's/.*=//'
}
