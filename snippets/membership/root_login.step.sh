step_root_login() {
    need_valid_sshd_config
{% if login not in ("keep", "yes") %}
    keeps_own_root_login {{ login }} || return 0
{% endif %}
    on_change {{ unit }}
    # Sets PermitRootLogin in {{ ssh_dir ~ "/sshd_config" }}.{% if login == "keep" %} "keep" is the value from before pvecm.{% endif +%}
    want_root_login {{ login }}
    settle {{ unit }} systemctl reload-or-restart {{ unit }}
    expect_root_login
}
