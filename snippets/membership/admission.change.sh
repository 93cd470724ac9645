# --- State-changing functions of "admit" and "close". Their files are in /run: $admission is a copy of sshd_config that
# allows root's password, the drop-in $admission_unit makes sshd read it, and the script $admission_ends undoes both.
{!# A joining node logs in here as root. "admit" allows that by password for $open_minutes minutes, and "close" ends it
    sooner. end_call takes an exit status, and take_lock the seconds to wait for another run. #!}

# call_admit: allows root password login, and starts a systemd timer that ends it.
call_admit() {
    begin_call admission
    if ! is_member; then end_call 78 {{ m("admit.no_cluster", cluster=v("$cluster")) }}; fi
    if ! sshd_accepts; then end_call 78 {{ m("admit.rejected", path=v("$sshd_config")) }}; fi
    take_lock 0
    end_admission
    undo=end_admission
    (umask 077 && print_admitting_config <"$sshd_config" >"$admission") || cannot_write "$admission"
    shut_out=$(list_root_login_blockers password -f "$admission")
    if [ -n "$shut_out" ]; then stop {{ m("admit.forbidden", found=v("$shut_out")) }} {{ m("admit.forbidden_do") }}; fi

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
        /bin/sh "$admission_ends" >/dev/null 2>&1 || stop {{ m("admit.no_timer") }}

    sshd_starts=$(systemctl cat "$sshd_unit" | sed -n 's/^ExecStart=//p' | tail -n 1)
    mkdir -p "${admission_unit%/*}" || cannot_write "$admission_unit"
    printf '[Service]\nExecStart=\nExecStart=%s -f %s\n' "$sshd_starts" "$admission" >"$admission_unit" ||
        cannot_write "$admission_unit"
    systemctl daemon-reload
    run sshd systemctl restart "$sshd_unit" || stop {{ m("unit.run_failed", command=v("systemctl restart $sshd_unit")) }}
    say {{ m("admit.opened", minutes=v("$open_minutes"), again=v("$again")) }}
    if [ -z "$(list_root_login_blockers password)" ]; then say {{ m("admit.anyway") }}; fi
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
    if [ -e "$admission_ends" ]; then end_call 1 {{ m("admit.not_closed", unit=v("$sshd_unit")) }}; fi
    open_store # refuses if a script up to 0.2.0 has allowed root login, and explains how to end that
    say {{ m("admit.closed") }}
}

# end_admission: ends the temporary password login, if it is active.
end_admission() {
    if [ -e "$admission_ends" ]; then /bin/sh "$admission_ends" >/dev/null 2>&1; else rm -f "$admission"; fi
    systemctl stop pvegen-close.timer >/dev/null 2>&1
    # The name of a failed unit cannot be reused until it is reset.
    systemctl reset-failed pvegen-close.service >/dev/null 2>&1
}
