# --- Whether sshd would find and accept the key of a login. Each fault is a line "broken|unsure CAUSE"

# list_key_faults USER FINGERPRINT SSHD-SETTINGS: prints a fault if no file that sshd trusts has the key, or any key if
# FINGERPRINT is empty. Keys may also come from a command or a CA, and the nodes exchange theirs when they join.
list_key_faults() {
    if printf '%s\n' "$3" | grep -q -E -e '^(authorizedkeyscommand|trustedusercakeys) /'; then return 0; fi
    key_patterns=$(printf '%s\n' "$3" | sed -n 's/^authorizedkeysfile //p')
    key_verdict=unsure key_cause="the key is in none of $key_patterns"
    if [ -n "$2" ]; then key_verdict=broken; fi
    while read -r trusted_kind trusted_file; do
        case $trusted_kind in '' | unseen) continue ;; esac
        trusted_keys=$(print_key_file "$1" "$trusted_file") || key_verdict=unsure
        printf '%s\n' "$trusted_keys" | read_authorized_keys | grep -q -e "^${2:-SHA256}" || continue
        case $3 in *'strictmodes no'*) return 0 ;; esac
        unsafe_path=$(find_unsafe_key_path "$1" "$trusted_file" "$(get_account_field passwd "$1" 6)")
        if [ -z "$unsafe_path" ]; then return 0; fi
        key_verdict=broken key_cause="sshd ignores the keys, because other users can change $unsafe_path"
    done <<END
$(printf '%s\n' "$3" | list_trusted_key_files "$1")
END
    printf '%s %s\n' "$key_verdict" "$key_cause"
}

# list_rejected_key_faults USER FINGERPRINT|COMMENT SSHD-SETTINGS: prints a fault if sshd rejects each key of the user
# that has this fingerprint or comment, or all of them if it is empty. Only a fingerprint makes that certain.
list_rejected_key_faults() {
    key_rejection=$(list_keys_of_login "$@" | print_rejection_of_all_keys "$3")
    if [ -z "$key_rejection" ]; then return 0; fi
    case $2 in
        SHA256:*) printf 'broken %s\n' "$key_rejection" ;;
        *) printf 'unsure %s\n' "$key_rejection" ;;
    esac
}

# list_keys_of_login USER FINGERPRINT|COMMENT SSHD-SETTINGS: prints these keys as records of read_authorized_keys.
list_keys_of_login() {
    printf '%s\n' "$3" | list_trusted_key_files "$1" | while read -r trusted_kind trusted_file; do
        if [ "$trusted_kind" != unseen ]; then print_key_file "$1" "$trusted_file"; fi
    done | read_authorized_keys | awk -v key="$2" 'key == "" || $1 == key || $NF == key'
}

# print_rejection_of_all_keys SSHD-SETTINGS <KEYS: prints why sshd rejects the last key, or nothing if it accepts one.
print_rejection_of_all_keys() {
    last_rejection=''
    while read -r tested_key _ _ tested_type tested_data _; do
        last_rejection=$(list_key_rejections "$tested_key" "$tested_type $tested_data" "$1" | head -n 1)
        if [ -z "$last_rejection" ]; then return 0; fi
    done
    printf '%s\n' "$last_rejection"
}

# list_key_rejections FINGERPRINT 'TYPE KEY' SSHD-SETTINGS: prints the settings for which sshd rejects the key on each
# of the connections that these settings are for.
list_key_rejections() {
    # The size of an RSA key is tested by sshkey_check_rsa_length in OpenSSH.
    case $2 in ssh-rsa\ *) key_bits=$(printf '%s\n' "$2" | ssh-keygen -l -f - 2>/dev/null) ;; *) key_bits='' ;; esac
    printf '%s\n' "$3" | awk -v type="${2%% *}" -v bits="${key_bits%% *}" '
        /^pubkeyaccepted/ {
            setting = $1
            gsub(/rsa-sha2-[0-9]+/, "ssh-rsa")
            if (index("," $2 ",", "," type ",")) is_accepted = 1
        }
        /^requiredrsasize / && bits != "" { if (bits + 0 < $2 + 0) size = $0; else is_long = 1 }
        END {
            if (setting != "" && !is_accepted) print setting
            if (size != "" && !is_long) print size
        }'
    revoked_list=$(printf '%s\n' "$3" | sed -n 's/^revokedkeys //p' | sort -u)
    case $revoked_list in '' | none | *"$line_break"*) return 0 ;; esac
    if is_key_revoked "$1" "$2" "$revoked_list"; then printf 'revokedkeys %s\n' "$revoked_list"; fi
}

# is_key_revoked FINGERPRINT KEY PATH: returns whether a RevokedKeys file, which is a KRL or text, rejects the key. A
# missing file rejects all keys (auth_key_is_revoked in OpenSSH's auth.c).
is_key_revoked() {
    consult test -r "$3" || return 0
    if consult cat "$3" | read_authorized_keys | grep -q -e "^$1 "; then return 0; fi
    printf '%s\n' "$2" | consult ssh-keygen -Q -f "$3" /dev/stdin 2>/dev/null | grep -q -e ' REVOKED$'
}

# list_trusted_key_files USER <SSHD-SETTINGS: prints the records of list_key_sources for these settings. It does not ask
# sshd about the other users, so a file that they share may be called "own".
list_trusted_key_files() {
    expand_key_settings "$1" | while read -r pattern_kind key_pattern; do
        if [ "$pattern_kind" = unseen ]; then
            printf 'unseen %s\n' "$key_pattern"
        else
            list_matching_key_files "$1" own "$key_pattern"
        fi
    done
}

# find_unsafe_key_path USER FILE HOME: prints the first of the file and its parents, up to HOME, that others may change
# (safe_path in OpenSSH's misc.c). Debian's sshd accepts write access for a group of only that user.
find_unsafe_key_path() {
    path_user=$1 key_parent=$(readlink -f "$2") real_home=$(readlink -f "$3")
    if [ -z "$key_parent" ]; then return 0; fi
    set -- "$key_parent"
    while [ "$key_parent" != "$real_home" ] && [ -n "${key_parent%/*}" ]; do
        key_parent=${key_parent%/*}
        set -- "$@" "$key_parent"
    done
    find "$@" -prune '(' ! -user 0 ! -user "$path_user" -o -perm -002 -o -perm -020 ! -gid "$(id -g "$path_user")" ')' |
        sed -n 1p
}

