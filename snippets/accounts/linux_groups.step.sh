step_linux_groups() {
{% for name, gid in groups %}
{% if loop.first %}
    # Runs "groupadd", which edits /etc/group, unless the group exists. An empty GID makes a system group.
{% endif %}
    want_linux_group {{ name }} {{ gid | string }}
{% endfor %}
}
