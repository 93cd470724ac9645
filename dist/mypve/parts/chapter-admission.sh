# ---------------------------------------------------------------------------
# "admit" temporarily allows root password login, so that other nodes can join this one. "close" ends it.
# CHAPTER admission 62969d68c5bc6d6392cc1aecc7711333d7199db3d98c2b73c2b26cdfe513b299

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
        print_wrapped '' 'The nodes that join through this one log in with root'\''s password, which sshd rejects.'
        if ask_yes "Allow that login for $open_minutes minutes? Type yes:"; then
            run_own_command admit || return 1
        else
            say "Before a node joins, run here: sh $again admit"
        fi
    fi
    print_wrapped '' "A joining node shows one of these fingerprints of $node. Note them:"
    for host_key_file in "$ssh_dir"/ssh_host_*_key.pub; do
        ssh-keygen -l -f "$host_key_file" | awk '{ print "  " $2, $NF }'
    done
}

# close_after_last_join: for "apply --ask", ends "admit" once all nodes have joined.
close_after_last_join() {
    if [ -e "$admission_ends" ] && ! is_join_pending; then run_own_command close || end_ask_early 1; fi
}

# --- State-changing functions of "admit" and "close". Their files are in /run: $admission is a copy of sshd_config that
# allows root's password, the drop-in $admission_unit makes sshd read it, and the script $admission_ends undoes both.

# call_admit: allows root password login, and starts a systemd timer that ends it.
call_admit() {
    begin_call admission
    if ! is_member; then end_call 78 "this node is not in cluster $cluster yet, so no node can join through it: run apply first"; fi
    if ! sshd_accepts; then end_call 78 "sshd rejects the current $sshd_config: fix that first. Nothing was changed."; fi
    take_lock 0
    end_admission
    undo=end_admission
    (umask 077 && print_admitting_config <"$sshd_config" >"$admission") || cannot_write "$admission"
    shut_out=$(list_root_login_blockers password -f "$admission")
    if [ -n "$shut_out" ]; then stop "the sshd configuration blocks root logins from the joining nodes; nothing was changed. Blocked by: $shut_out" 'Let the nodes join with SSH keys (ssh.trust), or remove these settings until the nodes have joined.'; fi

    # If the regular configuration has become invalid by then, sshd keeps using the copy, without our lines, so that
    # administrators can still log in.
    cat >"$admission_ends" <<END || stop_without_close_script
sed -i '/^# pvegen admit\$/,/^# END pvegen admit\$/d' $admission
rm -f $admission_unit
systemctl daemon-reload
systemctl reset-failed $sshd_unit
if /usr/sbin/sshd -t && systemctl restart $sshd_unit; then
    rm -f $admission $admission_ends
else
    kill -HUP \$(cat /run/sshd.pid)
fi
END
    systemd-run --unit=pvegen-close --on-active="${open_minutes}m" --timer-property=AccuracySec=1s \
        /bin/sh "$admission_ends" >/dev/null 2>&1 || stop 'cannot start the timer that ends the password login; nothing was changed'

    sshd_starts=$(systemctl cat "$sshd_unit" | sed -n 's/^ExecStart=//p' | tail -n 1)
    mkdir -p "${admission_unit%/*}" || cannot_write "$admission_unit"
    printf '[Service]\nExecStart=\nExecStart=%s -f %s\n' "$sshd_starts" "$admission" >"$admission_unit" ||
        cannot_write "$admission_unit"
    systemctl daemon-reload
    run sshd systemctl restart "$sshd_unit" || stop "systemctl restart $sshd_unit failed"
    say "Root may log in by password for $open_minutes minutes: now set up the joining nodes. To end this earlier: sh $again close"
    if [ -z "$(list_root_login_blockers password)" ]; then say 'Root password login was already allowed, and stays allowed afterwards: the Proxmox installer sets PermitRootLogin yes. To disable it, set ssh.root_login = "prohibit-password" in the description, build again, and run apply.'; fi
}

# stop_without_close_script: stops admit. An incomplete script never deletes itself, so "close" would keep failing.
stop_without_close_script() {
    rm -f "$admission_ends"
    cannot_write "$admission_ends"
}

# call_close: ends the password login that admit allowed.
call_close() {
    begin_call admission
    take_lock 60
    end_admission
    if [ -e "$admission_ends" ]; then end_call 1 "sshd does not start with its regular configuration, so it still uses the temporary configuration that allows root password login. See: sshd -t; systemctl status $sshd_unit"; fi
    open_store # refuses if a script up to 0.2.0 has allowed root login, and explains how to end that
    say 'Root login is restored to its state before admit.'
}

# end_admission: ends the temporary password login, if it is active.
end_admission() {
    if [ -e "$admission_ends" ]; then /bin/sh "$admission_ends" >/dev/null 2>&1; else rm -f "$admission"; fi
    systemctl stop pvegen-close.timer >/dev/null 2>&1
    # The name of a failed unit cannot be reused until it is reset.
    systemctl reset-failed pvegen-close.service >/dev/null 2>&1
}

