# ---------------------------------------------------------------------------
# Root's SSH keys. All nodes share one file, which the first node's script changes.
# $makes is set in the script that changes it.
# CHAPTER root-keys {{ digest }}
{!# The key's entry (its undo record) is named by the fingerprint, and is "found" if this node has not added the key.
    track_key_return notices a key that was revoked earlier and would now return. #!}

# want_cluster_key FINGERPRINT LINE [OPTIONS]: ensures that the key can log in as root. OPTIONS are those that LINE
# starts with. Every node records the key, because every node must revoke it from its own files.
want_cluster_key() {
    cluster_key=$1 cluster_key_line=$2 cluster_key_options=${3:-}
    # A node that leaves the missing key to the first node gives nothing back.
    if is_removed_access "$cluster_key" && { [ -n "$makes" ] || has_key root "$cluster_key"; }; then
        track_key_return "$cluster_key" "$cluster_key_line" has_key root "$cluster_key"
    fi
    provide key "$cluster_key"
    if [ "$phase" = need ]; then return 0; fi
    thing=root-key/$cluster_key
    if in_its_cluster "$thing"; then
        if has_key root "$cluster_key"; then
            want_entry "$thing" "$cluster_key" found
            want_key_options root "$cluster_key" "$cluster_key_line" "$cluster_key_options" "$cluster_key"
            return 0
        elif is_made_here; then
            grant_key root "$cluster_key" "$cluster_key_line" "$cluster_key"
            want_key_options root "$cluster_key" "$cluster_key_line" "$cluster_key_options" "$cluster_key"
            return 0
        fi
    fi
    # The first node adds the key, so this one only records it.
    if [ -z "$makes" ] && [ "$call" != verify ] && ! has_entry "$cluster_key"; then
        report_takeover "$thing" record_entry "$cluster_key" found
    fi
}

# expect_shared_root_keys [FINGERPRINT...]: tests that sshd accepts these keys from root's file in /etc/pve. Proxmox VE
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
