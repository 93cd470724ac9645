# print_root_keys: prints root's authorized keys without their options, and the fingerprints of this node's own keys.
print_root_keys() {
    awk 1 /root/.ssh/authorized_keys 2>/dev/null | read_authorized_keys | cut -d ' ' -f 1,3- | sed 's/^/root-key /'
    for public_key in /root/.ssh/*.pub; do
        [ ! -e "${public_key%.pub}" ] || awk 1 "$public_key"
    done | read_authorized_keys | cut -d ' ' -f 1 | sed 's/^/own-root-key /'
}
