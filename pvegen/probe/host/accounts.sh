# print_accounts: prints the regular accounts that have not expired, with their groups and their keys. A password is only
# reported to exist, and the comment, which may be personal, is left out.
print_accounts() {
    list_regular_accounts | while read -r account_name account_uid _ account_shell; do
        if is_account_expired "$account_name"; then continue; fi
        fact linux-account "$account_name" uid "$account_uid"
        fact linux-account "$account_name" shell "$account_shell"
        if has_account_password "$account_name"; then fact linux-account "$account_name" password set; fi
        if [ -e "$(get_sudo_file "$account_name")" ]; then fact linux-account "$account_name" sudo rule; fi
        {
            awk -F : -v name="$account_name" 'index("," $4 ",", "," name ",") { print "group", $1 }' /etc/group
            print_account_key_file "$account_name" | read_authorized_keys | cut -d ' ' -f 1,3- | sed 's/^/key /'
        } | while read -r account_fact; do fact linux-account "$account_name" "$account_fact"; done
    done
}
