step_linux_groups() {
{% for name, gid in groups %}
    want_linux_group {{ name }} {{ gid | string }}
{% endfor %}
}
