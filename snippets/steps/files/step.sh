step_{{ function | sh }}() {
{% for file in files if file.kind == "secret" %}
    if [ "$secret" = {{ ("file" ~ file.path) | string }} ]; then
        on_change {{ file.on_change }}
        want_secret_file {{ [file.path] + file.attributes }}
        reload_after_files
        return 0
    fi
{% endfor %}
{% if validated.sshd %}
    need_valid_sshd_files{% for file in validated.sshd %} \
        {{ file.path }} {{ file.function | sh }}{% endfor %}

{% endif %}
{% if validated.sudo %}
    need_valid_sudo_files{% for file in validated.sudo %} \
        {{ file.path }} {{ file.function | sh }}{% endfor %}

{% endif %}
    undo_other_files{% for row in files | map(attribute="path") | rows %} \
        {{ row }}{% endfor %}

{% if function == "apt_files" %}
    remember_restored_apt_files
{% endif %}
{% for file in files %}
{% if file.on_change != ("" if loop.first else loop.previtem.on_change) %}
    on_change {{ file.on_change }}
{% endif %}
{% if file.kind == "directory" %}
    want_host_directory {{ [file.path] + file.attributes }}
{% elif file.kind == "secret" %}
    want_secret_file {{ [file.path] + file.attributes }}
{% else %}
    want_host_file {{ file.path }} {{ file.function | sh }} \
        {{ [file.sha256] + file.attributes }}
{% if function == "apt_files" %}
    remember_apt_file {{ file.path }} {{ file.function | sh }}
{% endif %}
{% endif %}
{% if file.on_change == "boot-entries" %}
    expect_grub_in_use {{ file.path }}
{% endif %}
{% endfor %}
{% if has_banner_conflict %}
    expect_banner_to_stay
{% endif %}
    reload_after_files
}
{% for file in files if file.function %}

{{ file.function | sh }}() {
    print_{{ file.kind | sh }} {{ file.text | heredoc }}
}
{% endfor %}
