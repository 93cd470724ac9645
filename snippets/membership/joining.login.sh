# --- Root's password login to the member. The requirements query the member through it, and the join later sends root's
# key through it, so the password is typed once.

# can_ask_for_login: returns whether somebody can type the password, and no other requirement has failed so far.
can_ask_for_login() {
    [ "$trust" = password ] || return 1
    [ "$bad" = 0 ] || return 1
    { true </dev/tty; } 2>/dev/null
}

# open_member_login: logs in, and sets $member_socket to the connection. ssh itself asks on the terminal, and records
# the host key that the user confirms. The connection of a killed run ends after ten minutes.
open_member_login() {
    announce {{ m("join.asks", member=v("$join_member")) }}
    member_socket=/run/pvegen/member.$$ before_exit=close_member_login
    ssh -n -M -S "$member_socket" -o ControlPersist=600 -o ConnectTimeout="$limit_ssh" -o ServerAliveInterval=5 \
        "root@$join_address" true >/dev/null 8>&- 9>&-
}

# close_member_login: ends that connection.
close_member_login() {
    ssh -S "$member_socket" -O exit "root@$join_address" 2>/dev/null
}
