# ---------------------------------------------------------------------------
# Passwords and keys of storages.
# CHAPTER storage-secrets {{ digest }}

# want_secret_storage TYPE ID FIXED... -- WORD...: like want_storage, for a storage that needs a password or key. The
# "secret" command creates it.
want_secret_storage() {
    # "pvesm add" deletes a key that it is not given (on_add_hook in PVE::Storage::PBSPlugin).
    if [ "$phase-${secret:-}" = "need-storage/$2" ] && [ -e "/etc/pve/priv/storage/$2.enc" ] &&
        is_new_storage "$2"; then
        need_failed {{ fault("storage.stray_key", id=v("$2")) }} {{ m("storage.stray_key_do", id=v("$2")) }}
    fi
    if [ "$phase-${secret:-}" = "want-storage/$2" ]; then
        ask_secret
        give_storage_secret "$@"
    # A failed "pvesm add" may have left its password behind, which the next attempt would remove.
    elif [ "$phase" = want ] && ! { has_secret "storage/$2" && value_of "storage/$2" type; }; then
        wait_for_secret "storage/$2"
        plan_after_secret want_storage "$@"
        return 0
    fi
    want_storage "$@"
    thing_more='' thing_by=''
}

# give_storage_secret TYPE ID WORD...: sets the secret of an existing storage, or arranges for want_storage to pass it
# on creation.
give_storage_secret() {
    storage_option=--password
    secret_file=/etc/pve/priv/ceph/$2.secret
    case $1 in rbd | cephfs) storage_option='--keyring /dev/stdin' ;; esac
    if [ "$1" = rbd ]; then
        secret_file=/etc/pve/priv/ceph/$2.keyring
        ceph_user=$(printf '%s\n' "$@" | sed -n 's/^username=//p')
        password=$(printf '[client.%s]\n\tkey = ' "${ceph_user:-admin}")$password
    # Proxmox VE decodes UTF-8, and writes each Latin-1 character as one byte (file_set_contents in PVE::Tools). So each
    # byte is passed as such a character. Version 9 fixes this for backup servers.
    elif is_word "$1" 'cifs esxi' || { [ "$1" = pbs ] && package_older pve-manager 9; }; then
        # shellcheck disable=SC2016 # for perl
        password=$(with_password perl -p -e 'utf8::encode($_)')
    fi
    if [ "$storage_option" != --password ] && package_older pve-manager 7.1; then
        # These versions accept no Ceph key as an option, but read it from this file (PVE::CephConfig).
        hand_over keep_secret "$secret_file"
    elif value_of "storage/$2" type; then
        # Without the user name, Proxmox VE claims to ignore the password, although it does not.
        value_of "storage/$2" username
        # shellcheck disable=SC2086 # split into words on purpose
        hand_over pvesm set "$2" ${value:+--username "$value"} $storage_option
    else
        # The key has waited there since "secret storage-key/ID".
        if [ "$1" = pbs ] && [ -s "/etc/pve/priv/storage/$2.enc.pending" ]; then
            storage_option="--encryption-key /etc/pve/priv/storage/$2.enc.pending $storage_option"
        fi
        thing_more=$storage_option thing_by=with_secret
    fi
}
