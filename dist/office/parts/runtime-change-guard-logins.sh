# reload_condition_logins: makes a running sshd load the files that were put back. Its unit is sshd on ALT.
reload_condition_logins() {
    for login_unit in ssh sshd; do
        if ! systemctl is-active -q "$login_unit" 2>/dev/null; then continue; fi
        if run "$login_unit" systemctl reload "$login_unit"; then rm -f "$state_dir/pending/$login_unit"; fi
        return 0
    done
}

