# print_accounts: prints all regular accounts.
print_accounts() {
    list_regular_accounts | while read -r account_name _; do print_linux_account "$account_name"; done
}
