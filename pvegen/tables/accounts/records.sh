# print_accounts_record STORE NAME: prints the account, with only those of its keys and groups that are recorded.
print_accounts_record() {
    case $2 in */*) return 0 ;; esac # a key or a group, which is printed with its account
    list_regular_accounts | cut -d ' ' -f 1 | grep -q -x -F -e "$2" || return 0
    print_linux_account "$2" | awk -v name="$2" '
        !is_fact { if ($1 == "accounts") is_recorded[$2]; next }
        $3 ~ /^(key|shared|group)$/ {
            entry = name "/" ($3 == "group" ? "group" : "key") "/" $4
            if (!(entry in is_recorded)) next
            print "record accounts", entry
        }
        $3 == "uid" || $4 == "with-access" { print "record accounts", name }
        { print }' "$1/entries" is_fact=1 -
}

# print_root_keys_record STORE FINGERPRINT: prints the record of one of root's keys, if it can still log in.
print_root_keys_record() {
    root_keys=${root_keys:-$(print_user_keys root)}
    printf '%s\n' "$root_keys" | awk -v key="$2" '
        $2 == key && $1 == "cluster" { sub(/^cluster /, ""); print "record root-keys", $0 }
        $2 == key && $1 ~ /^(own|shared)$/ { print "record root-keys", key }'
}

# print_password_login_record STORE KEY: prints the record if sshd's configuration still has our block.
print_password_login_record() {
    ! grep -q -s -e '^# BEGIN pvegen .*: password login$' /etc/ssh/sshd_config /etc/openssh/sshd_config ||
        fact record password-login disabled
}
