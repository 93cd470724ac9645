# ---------------------------------------------------------------------------
# Passwords and keys of storages.
# $secret is "storage/ID" in the command "secret". ask_secret reads $password, and hand_over passes it to a command. The
# command that creates a storage gets the further options $thing_more, and runs through the function $thing_by.
# CHAPTER storage-secrets {{ digest }}
{!# FIXED and WORD are options, KEY=VALUE; the FIXED ones cannot change later. wait_for_secret reports a manual task,
    and plan_after_secret adds to a plan the changes that will follow it. #!}

# want_secret_storage TYPE ID FIXED... -- WORD...: like want_storage, for a storage that needs a password or key. The
# "secret" command creates it.
want_secret_storage() {
    # "pvesm add" deletes a key that it is not given (on_add_hook in PVE::Storage::PBSPlugin).
    if [ "$phase" = need ] && [ "${secret:-}" = "storage/$2" ] && [ -e "/etc/pve/priv/storage/$2.enc" ] &&
        is_new_storage "$2"; then
        need_failed {{ fault("storage.stray_key", id=v("$2")) }} {{ m("storage.stray_key_do", id=v("$2")) }}
    fi
    if [ "$phase" = want ] && [ "${secret:-}" = "storage/$2" ]; then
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
    secret_type=$1 secret_storage=$2
    storage_option=--password
    secret_file=/etc/pve/priv/ceph/$secret_storage.secret
    case $secret_type in rbd | cephfs) storage_option='--keyring /dev/stdin' ;; esac
    if [ "$secret_type" = rbd ]; then
        secret_file=/etc/pve/priv/ceph/$secret_storage.keyring
        ceph_user=$(printf '%s\n' "$@" | sed -n 's/^username=//p')
        password=$(printf '[client.%s]\n\tkey = ' "${ceph_user:-admin}")$password
    # Proxmox VE decodes UTF-8, and writes each Latin-1 character as one byte (file_set_contents in PVE::Tools). So each
    # byte is passed as such a character. Version 9 fixes this for backup servers.
    elif is_word "$secret_type" 'cifs esxi' || { [ "$secret_type" = pbs ] && package_older pve-manager 9; }; then
        # shellcheck disable=SC2016 # for perl
        password=$(with_password perl -p -e 'utf8::encode($_)')
    fi

    if [ "$storage_option" != --password ] && package_older pve-manager 7.1; then
        # These versions accept no Ceph key as an option, but read it from this file (PVE::CephConfig).
        hand_over keep_secret "$secret_file"
    elif value_of "storage/$secret_storage" type; then
        # Without the user name, Proxmox VE claims to ignore the password, although it does not.
        value_of "storage/$secret_storage" username
        # shellcheck disable=SC2086 # split into words on purpose
        hand_over pvesm set "$secret_storage" ${value:+--username "$value"} $storage_option
    else
        # The key has waited there since "secret storage-key/ID".
        if [ "$secret_type" = pbs ] && [ -s "/etc/pve/priv/storage/$secret_storage.enc.pending" ]; then
            storage_option="--encryption-key /etc/pve/priv/storage/$secret_storage.enc.pending $storage_option"
        fi
        thing_more=$storage_option thing_by=with_secret
    fi
}
