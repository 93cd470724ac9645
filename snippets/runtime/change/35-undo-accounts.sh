# close_account NAME: expires the account, which ends all logins (a locked password would still allow keys), and takes
# its sudo rule, sudo groups and keys. The caller reports keys that cannot be removed.
close_account() {
    run "account/$1" usermod -e 1 "$1" || return 1
    rm -f "$(get_sudo_file "$1")" || return 1
    for left_group in $(list_sudo_groups "$1"); do
        run "account/$1" gpasswd -d "$1" "$left_group" || return 1
    done
    remove_keys_of "$1" all
    return 0
}

# adopt_entry KEY [DATA]: records something that already is as described, if the run is making changes. It is then
# undone when it leaves the description.
adopt_entry() {
    if is_changing; then record_entry "$@"; fi
}
