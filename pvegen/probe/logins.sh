# print_user_keys NAME: prints "cluster|own|shared FINGERPRINT plain|options TYPE KEY [COMMENT]" for the keys in each
# file in which sshd looks for them, and "unseen SOURCE" for each source whose keys cannot be listed.
print_user_keys() {
    list_key_sources "$1" | while read -r key_scope key_source; do
        if [ "$key_scope" = unseen ]; then
            printf 'unseen %s\n' "${key_source%% *}"
        elif key_text=$(print_key_file "$1" "$key_source"); then
            printf '%s\n' "$key_text" | read_authorized_keys | cut -d ' ' -f 1,3- | sed "s/^/$key_scope /"
        else
            printf 'unseen %s\n' "$key_source"
        fi
    done
}

# print_linux_account NAME: prints the settings of a regular account. A password is only reported to exist, and the
# comment, which may be personal, is left out. Of an expired account it only says whether any access remains.
print_linux_account() {
    account_access=$(
        if [ -e "$(get_sudo_file "$1")" ]; then echo sudo rule; fi
        awk -F : -v name="$1" 'index("," $4 ",", "," name ",") { print "group", $1 }' /etc/group
        print_user_keys "$1" | sed 's/^own /key /'
    )
    if ! is_account_expired "$1"; then
        echo "uid $(get_account_field passwd "$1" 3)"
        printf 'shell %s\n' "$(get_account_field passwd "$1" 7)"
        if has_account_password "$1"; then echo password set; fi
        case $(get_account_field shadow "$1" 8) in [0-9]*) echo expires later ;; *) ;; esac
        awk -v name="$1" '$1 == name && FILENAME !~ /\/pvegen-/ && !seen[FILENAME]++ { print "sudoers", FILENAME }' \
            /etc/sudoers /etc/sudoers.d/* 2>/dev/null
        printf '%s\n' "$account_access"
    elif [ -e "/var/lib/systemd/linger/$1" ] ||
        printf '%s\n' "$account_access" | grep -q -E -e '^(sudo|key|shared) |^group (sudo|wheel)$'; then
        echo expired with-access
    else
        echo expired closed
    fi | while read -r account_fact; do
        fact linux-account "$1" "$account_fact"
    done
}
