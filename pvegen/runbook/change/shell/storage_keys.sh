# "pvesm remove" deletes a storage's files in /etc/pve/priv (on_delete_hook in PVE::Storage::PBSPlugin, CIFSPlugin,
# RBDPlugin and CephFSPlugin). The server can issue a new password or Ceph key, but none of the other files.

# list_key_backup_commands ID: prints a command for each such file that has no copy in /root yet. The name of the copy
# has a checksum, so that it never replaces the key of an earlier storage.
list_key_backup_commands() {
    for key_file in "/etc/pve/priv/storage/$1.enc" "/etc/pve/priv/storage/$1.master.pem" "/etc/pve/priv/ceph/$1.conf"; do
        [ -e "$key_file" ] || continue
        key_copy=/root/$(sha256sum <"$key_file" | cut -c 1-8)-${key_file##*/}
        cmp -s "$key_file" "$key_copy" || echo "install -m 600 $key_file $key_copy"
    done
}

# explain_unsaved_keys ID: prints what must be saved before the storage is removed, if anything.
explain_unsaved_keys() {
    key_commands=$(list_key_backup_commands "$1")
    [ -z "$key_commands" ] || printf '%s\n' \
        "Removing storage $1 deletes its keys and client settings. Encrypted backups cannot be read without the key (.enc)." \
        'Save these files first, and keep another copy outside the cluster:' "$key_commands"
}
