
# --- Whether sshd accepts the described keys.
# A blocker is an sshd setting, or a state of the account, that prevents a login.
{!# OWNER is root or an account. Match blocks make sshd's settings depend on the client, so they are read for
    several sample connections. expect_key_logins sets these variables, and list_key_blockers uses the first and the
    last:
      $owner_settings  for each sample, "connection ADDRESS LOCAL-PORT" and then lines like "pubkeyauthentication yes"
      $owner_sources   "KIND PATH" for each key file; "unseen SETTING" for a key source that no script can read
      $owner_keys      "FINGERPRINT LINE-NUMBER plain|options TYPE KEY [COMMENT]" for each key in those files #!}

# expect_key_logins OWNER [FINGERPRINT...]: in verify, tests that nothing keeps these keys from logging in. A setting
# that blocks them only for some clients gets a note. A key that is missing has already been reported.
expect_key_logins() {
    if ! is_verifying || [ "$#" = 1 ]; then
        note_login_blockers "$1"
        return 0
    fi
    key_owner=$1 owner_settings=$(print_user_sshd_settings "$1")
    shift
    owner_sources=$(printf '%s\n' "$owner_settings" | list_trusted_key_files "$key_owner")
    note_unseen_sources "$owner_sources"

    # The first connection is that of an unknown client. If it is accepted, no setting blocks every client.
    unknown_client_blockers=$(printf '%s\n' "$owner_settings" | awk '$1 == "connection" { n++ } n == 1' |
        select_login_blockers "$key_owner" 0.0.0.0 pubkey)
    owner_blockers=$({
        list_account_blockers "$key_owner" "$owner_settings"
        if [ -n "$unknown_client_blockers" ]; then list_general_blockers "$key_owner"; fi
    } | paste -s -d ';' -)
    if [ -n "$owner_blockers" ]; then
        failed {{ fault("account.blocked", name=v("$key_owner"), found=v("$owner_blockers")) }} help {{ m("account.blocked_do", name=v("$key_owner")) }}
        return 0
    fi
    if [ -n "$unknown_client_blockers" ]; then note_login_blockers "$key_owner"; fi

    owner_keys=$(printf '%s\n' "$owner_sources" | while read -r read_kind read_file; do
        case $read_kind in '' | unseen) ;; *) list_keys_of "$key_owner" "$read_file" ;; esac
    done)
    for expected_key in "$@"; do
        expected_key_blockers=$(list_key_blockers "$expected_key" | paste -s -d ';' -)
        if [ -z "$expected_key_blockers" ]; then continue; fi
        failed {{ fault("key.rejected", name=v("$key_owner"), fingerprint=v("$expected_key"), found=v("$expected_key_blockers")) }} help {{ m("key.rejected_do") }}
    done
}

{!# list_sshd_connections prints "HOST ADDRESS LOCAL-ADDRESS LOCAL-PORT" for each sample connection. 0.0.0.0 stands
    for an unknown address. A sample with a host name, or with another local address or port, counts as working. #!}
# list_general_blockers NAME: prints the sshd settings that block the user's key logins, if some do from every address.
# A second factor blocks nothing. Match lines about anything but users and addresses are not judged.
list_general_blockers() {
    list_sshd_connections | while read -r tried_host tried_address tried_local_end; do
        if [ "$tried_host" = "$tried_address" ] && [ "$tried_local_end" = '0.0.0.0 22' ]; then
            list_login_blockers "$1" "$tried_address" pubkey |
                grep -v -e '^authorizedkeysfile ' -e '^authenticationmethods .*publickey' && continue
        fi
        echo # an empty line stands for a connection that may work
    done | awk '!NF { is_open = 1 } NF && !seen[$0]++ { found = found $0 "\n" } END { if (!is_open) printf "%s", found }'
}

# list_key_blockers FINGERPRINT: prints the settings for which sshd rejects this key of $key_owner on every connection.
list_key_blockers() {
    key_with_type=$(printf '%s\n' "$owner_keys" | awk -v key="$1" '$1 == key { print $4, $5; exit }')
    if [ -z "$key_with_type" ]; then
        # No file that sshd reads has the key. If another file has it, AuthorizedKeysFile is the cause.
        has_key "$key_owner" "$1" || return 0
        printf '%s\n' "$owner_settings" 2>/dev/null | grep -q -e '^authorizedkeyscommand /' ||
            printf '%s\n' "$owner_settings" | grep -m 1 -e '^authorizedkeysfile '
        return 0
    fi
    list_key_rejections "$1" "$key_with_type" "$owner_settings"
}
