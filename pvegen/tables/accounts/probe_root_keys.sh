# print_root_keys: prints root's authorized keys without their options, and the fingerprints of this node's own keys.
print_root_keys() {
    print_user_keys root | sed -e 's/^cluster /root-key /' -e 's/^unseen /root-key-unseen /' \
        -e 's/^own \([^ ]*\).*/node-root-key \1/' -e 's/^shared \([^ ]*\).*/node-root-key \1/'
    for public_key in /root/.ssh/*.pub; do
        [ ! -e "${public_key%.pub}" ] || awk 1 "$public_key"
    done | read_authorized_keys | cut -d ' ' -f 1 | sed 's/^/own-root-key /'
}
