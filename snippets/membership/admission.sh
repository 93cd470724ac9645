# ---------------------------------------------------------------------------
# "admit" temporarily allows root password login, so that other nodes can join this one. "close" ends it.
# CHAPTER admission {{ digest }}

# Meanwhile sshd reads an extended copy of its configuration. All these files are in /run, so a reboot removes them.
admission=/run/pvegen/sshd_config
admission_unit=/run/systemd/system/$sshd_unit.service.d/pvegen.conf
admission_ends=/run/pvegen/close # a script

# print_admitting_config <SSHD-CONFIG: prints it with the lines that allow root's password. The first matching block
# wins, so they also go into a block like the one that need_root_let_in advises.
print_admitting_config() {
    awk '
        { print }
        /^[ \t]*Match User root Address / { admit("") }
        END { admit("Match User root\n") }
        function admit(heading) {
            print "# pvegen admit\n" heading " PermitRootLogin yes\n PasswordAuthentication yes\n# END pvegen admit"
        }'
}

# is_join_pending: returns whether a described node is not a member yet.
is_join_pending() {
    look_member
    for other in $other_nodes; do
        is_word "${other%%=*}" "$member_nodes" || return 0
    done
    return 1
}

# prepare_for_joins: for "apply --ask", offers "admit" if a join needs it, and prints what the joining nodes must
# confirm. The type of key that their ssh chooses depends on its version.
prepare_for_joins() {
    if ! is_join_pending; then return 0; fi
    if [ -n "$(list_root_login_blockers password)" ]; then
        print_wrapped '' {{ m("admit.needed") }}
        if ask_yes {{ m("admit.question", minutes=v("$open_minutes")) }}; then
            run_own_command admit || return 1
        else
            say {{ m("admit.later", again=v("$again")) }}
        fi
    fi
    print_wrapped '' {{ m("admit.host_keys", node=v("$node")) }}
    for host_key_file in "$ssh_dir"/ssh_host_*_key.pub; do
        ssh-keygen -l -f "$host_key_file" | awk '{ print "  " $2, $NF }'
    done
}

# close_after_last_join: for "apply --ask", ends "admit" once all nodes have joined.
close_after_last_join() {
    if [ -e "$admission_ends" ] && ! is_join_pending; then run_own_command close || end_ask_early 1; fi
}
