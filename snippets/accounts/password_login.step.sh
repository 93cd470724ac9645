step_password_login() {
    # Sets PasswordAuthentication and KbdInteractiveAuthentication to no in {{ ssh_dir ~ "/sshd_config" }}, and runs
    # "systemctl reload-or-restart {{ unit }}", unless the administrator may depend on a password.
    want_no_password_login {{ unit }}
{% if login_keys %}
    expect_key_with_shell{% for row in login_keys | rows %} \
        {{ row }}{% endfor %}

{% endif %}
}
