step_root_login() {
    need {{ check("ssh.fine") }} \
        {{ m("ssh.fine_do") }} sshd_accepts
{% if login not in ("keep", "yes") %}
    keeps_own_root_login {{ login }} || return 0
{% endif %}
    on_change {{ unit }}
    want_root_login {{ login }}
    settle {{ unit }} systemctl reload-or-restart {{ unit }}
    expect {{ check("ssh.root_login") }} 5 \
        {{ m("ssh.root_login_do") }} has_root_login
}
