# --- Writing authorized_keys files

# remove_keys_of OWNER FINGERPRINT|all: removes each line with this key, or with any key.
remove_keys_of() {
    old_keys=$(print_key_file_of "$1") || return 1
    key_deletions=$(printf '%s\n' "$old_keys" | read_authorized_keys |
        awk -v key="$2" 'key == "all" || $1 == key { print $2 "d" }')
    if [ -z "$key_deletions" ]; then return 0; fi
    new_keys=$(printf '%s\n' "$old_keys" | sed -e "$key_deletions") || return 1
    write_key_file_of "$1" "$new_keys"
}

# write_key_file_of OWNER TEXT: replaces the authorized_keys file atomically. Proxmox VE does the same with root's, and
# takes no lock (ssh_merge_keys in PVE/Cluster/Setup.pm).
write_key_file_of() {
    if [ "$1" != root ]; then
        # shellcheck disable=SC2016 # for that shell
        printf '%s\n' "$2" | run_as_account "$1" 'umask 077 && mkdir -p "$1" && cd "$1" && rm -f .pvegen &&
            cat >.pvegen && sync .pvegen && mv -fT .pvegen authorized_keys' >/dev/null
        return
    fi
    set -- /etc/pve/priv/authorized_keys "$2"
    if { printf '%s\n' "$2" >"$1.$node" && mv -f "$1.$node" "$1"; } 2>/dev/null; then return 0; fi
    note {{ m("ssh.keys_unwritten_do") }}
    return 1
}
