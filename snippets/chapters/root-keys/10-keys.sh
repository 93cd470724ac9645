# ---------------------------------------------------------------------------
# Root's SSH keys. All nodes share one file, which the first node's script changes.
# CHAPTER root-keys {{ digest }}

# want_cluster_key FINGERPRINT LINE: ensures that the key can log in as root.
want_cluster_key() {
    if [ "$phase" = need ] || ! in_its_cluster "root-key/$1"; then return 0; fi
    thing=root-key/$1
    if has_key root "$1"; then
        if [ -n "$makes" ]; then adopt_entry "$1" found; fi
        same "$thing"
    elif is_made_here; then
        grant_key root "$1" "$2" "$1"
    fi
}

# expect_shared_root_keys: tests that sshd reads the cluster's file. Proxmox VE restores the link whenever pveproxy
# starts, and then merges the keys of a regular file (setup_ssh_keys and ssh_merge_keys in PVE/Cluster/Setup.pm).
expect_shared_root_keys() {
    expect {{ check("key.link") }} 5 {{ m("key.link_do") }} are_root_keys_shared
    note_login_blockers root
}

# are_root_keys_shared: returns whether root's authorized_keys is the link into /etc/pve.
are_root_keys_shared() {
    [ "$(readlink -f /root/.ssh/authorized_keys)" = /etc/pve/priv/authorized_keys ]
}
