# ---------------------------------------------------------------------------
# Root's SSH keys. All nodes share one file, which the first node's script changes.
# CHAPTER root-keys {{ digest }}

# want_cluster_key FINGERPRINT LINE [OPTIONS]: ensures that the key can log in as root. OPTIONS are those that LINE
# starts with. Every node records the key, because every node must revoke it from its own files.
want_cluster_key() {
    # A node that leaves the missing key to the first node gives nothing back.
    if is_removed_access "$1" && { [ -n "$makes" ] || has_key root "$1"; }; then
        track_key_return "$1" "$2" has_key root "$1"
    fi
    provide key "$1"
    if [ "$phase" = need ]; then return 0; fi
    thing=root-key/$1
    if in_its_cluster "$thing"; then
        if has_key root "$1"; then
            want_entry "$thing" "$1" found
            want_key_options root "$1" "$2" "${3:-}" "$1"
            return 0
        elif is_made_here; then
            grant_key root "$1" "$2" "$1"
            want_key_options root "$1" "$2" "${3:-}" "$1"
            return 0
        fi
    fi
    if [ -z "$makes" ] && [ "$call" != verify ] && ! has_entry "$1"; then report_takeover "$thing" record_entry "$1" found; fi
}

# expect_shared_root_keys [FINGERPRINT...]: tests that sshd reads the cluster's file, and accepts these keys. Proxmox VE
# restores the link whenever pveproxy starts, and then merges the keys of a regular file (setup_ssh_keys and
# ssh_merge_keys in PVE/Cluster/Setup.pm).
expect_shared_root_keys() {
    expect {{ check("key.link") }} 5 {{ m("key.link_do") }} are_root_keys_shared
    if are_root_keys_shared; then expect_key_logins root "$@"; else note_login_blockers root; fi
}

# are_root_keys_shared: returns whether root's authorized_keys is the link into /etc/pve.
are_root_keys_shared() {
    [ "$(readlink -f /root/.ssh/authorized_keys)" = /etc/pve/priv/authorized_keys ]
}
