# ---------------------------------------------------------------------------
# The encryption keys of Proxmox Backup Server storages. A key is never replaced, because older backups need it.
# In the command "secret", $secret is the name that it was given.
# CHAPTER storage-keys {{ digest }}
{!# request_secret with the test "false" always reports a manual task. If read_secret_file fails, $wrong has the reason
    and $wrong_do the advice. #!}

# want_storage_key ID: ensures that the storage has an encryption key. Only "secret storage-key/ID" sets one. The key of
# a storage that does not exist yet waits in a file, so that the storage never exists without it.
want_storage_key() {
    thing=storage-key/$1 encryption_key=/etc/pve/priv/storage/$1.enc
    secret_do="sh $again secret $thing --data-file FILE"
    if is_new_storage "$1"; then encryption_key=$encryption_key.pending; fi
    if [ "$phase" = need ]; then
        if [ "${secret:-}" = "$thing" ]; then
            need_storage_key "$1"
        elif [ "${secret:-}" = "storage/$1" ] && is_new_storage "$1" && [ ! -s "$encryption_key" ]; then
            need_failed {{ fault("storage.key_first", id=v("$1")) }} {{ m("storage.key_do", command=v("$secret_do")) }}
        fi
        return 0
    fi

    in_its_cluster "$thing" || return 0
    actual=''
    if [ -s "$encryption_key" ]; then
        same {{ m("storage.key", id=v("$1")) }}
    elif [ "${secret:-}" = "$thing" ]; then
        stop_without_quorum
        differs {{ m("storage.key", id=v("$1")) }} {{ m("secret.set") }} '' set_storage_key "$1" "$encryption_key"
        announce {{ m("storage.key_copy", id=v("$1")) }}
    elif is_made_here; then
        request_secret "$thing" {{ fault("storage.key", id=v("$1")) }} \
            "$thing" {{ m("unit.to_run", command=v("$secret_do")) }} {{ m("storage.key_do", command=v("$secret_do")) }} false
    fi
}

# need_storage_key ID: reads --data-file into $file_text. Requires a key without a passphrase, which nobody could enter
# for a scheduled backup, and that the storage has no other key.
need_storage_key() {
    if [ -z "$data_file" ]; then
        need_failed {{ fault("acme.no_file") }} {{ m("storage.key_do", command=v("$secret_do")) }}
    elif ! read_secret_file "$data_file"; then
        need_failed "$wrong" "$wrong_do"
    elif ! is_plain_backup_key; then
        need_failed {{ fault("storage.key_invalid", file=v("$data_file")) }} {{ m("storage.key_do", command=v("$secret_do")) }}
    elif has_other_storage_key "$1"; then
        need_failed {{ fault("storage.key_other", id=v("$1")) }} {{ m("storage.key_other_do", file=v("$encryption_key")) }}
    fi
}

# is_plain_backup_key: returns whether $file_text is a key of proxmox-backup-client without a passphrase (KeyConfig in
# the crate pbs-key-config).
is_plain_backup_key() {
    # shellcheck disable=SC2016 # for perl
    printf '%s\n' "$file_text" | perl -MJSON::PP -0777 -e '
        my $key = decode_json(<STDIN>);
        exit !($key->{data} && !defined $key->{kdf})' 2>/dev/null
}

# has_other_storage_key ID: returns whether the storage has a key other than $file_text. If the file is lost,
# storage.cfg still has its fingerprint, or 1 for a key without one (on_add_hook in PVE::Storage::PBSPlugin).
has_other_storage_key() {
    if [ -s "$encryption_key" ]; then
        [ "$(tr -d ' \r\n' <"$encryption_key")" != "$(printf '%s' "$file_text" | tr -d ' \n')" ]
    else
        value_of "storage/$1" encryption-key && case $file_text in *"$value"*) false ;; esac
    fi
}

# want_no_pending_key ID: removes the .pending copy of an encryption key once the storage has that key.
want_no_pending_key() {
    installed_key=/etc/pve/priv/storage/$1.enc pending_key=/etc/pve/priv/storage/$1.enc.pending
    if ! is_applying || [ -z "$makes" ] || [ ! -s "$installed_key" ] || [ ! -e "$pending_key" ]; then return 0; fi
    if [ "$(cat "$installed_key")" = "$(cat "$pending_key")" ] && [ -n "${secret:-}" ]; then
        differs "$pending_key" {{ m("storage.key_remove") }} '' run "$pending_key" rm -f "$pending_key"
    fi
}
