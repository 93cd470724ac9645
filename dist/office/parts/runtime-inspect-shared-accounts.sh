# get_account_field passwd|shadow NAME NUMBER: prints a field of the account. getent also reads ALT's /etc/tcb.
get_account_field() {
    getent "$1" "$2" | cut -d : -f "$3"
}

