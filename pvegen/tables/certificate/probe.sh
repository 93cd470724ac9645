# print_certificate: prints whether the web interface's custom certificate is usable, unless ACME renews it. Only
# the public part of the key is compared.
print_certificate() {
    certificate=/etc/pve/local/pveproxy-ssl.pem
    [ -f "$certificate" ] || return 0
    if grep -q -s -E -e '^(acmedomain[0-9]+:|acme:.*domains=)' /etc/pve/local/config; then return 0; fi
    key=$(sed -n 's/^TLS_KEY_FILE=//p' /etc/default/pveproxy 2>/dev/null | tail -n 1 | tr -d "\"'")
    public_key=$(openssl pkey -passin pass: -pubout -in "${key:-${certificate%.pem}.key}" 2>/dev/null)
    start=$(openssl x509 -noout -startdate -in "$certificate" 2>/dev/null)
    if [ "${public_key:-none}" = "$(openssl x509 -noout -pubkey -in "$certificate" 2>/dev/null)" ] &&
        [ "$(date -d "${start#*=}" +%s)" -le "$(date +%s)" ] &&
        openssl x509 -noout -checkend 0 -in "$certificate" >/dev/null; then
        fact custom-certificate valid
    else
        fact custom-certificate invalid
    fi
}
