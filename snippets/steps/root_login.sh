step_root_login() {
    need_valid_sshd_config
{% if login not in ("keep", "yes") %}
    keeps_own_root_login {{ login }} || return 0
{% endif %}
    on_change {{ unit }}
    want_root_login {{ login }}
    settle {{ unit }} systemctl reload-or-restart {{ unit }}
    expect_root_login
}
