{!# This is the body of both steps of [[file]]. "function" is "apt_files" for APT's files, and otherwise "files".
    "validated" lists the files that sshd or sudo must accept, and "kept" the undo records that are still described.
    $secret is "file/PATH" during the command "secret", which writes only that file. Each of "files" has:
      function         the name of the function that prints its content, defined at the end of this template
      attributes       its mode and owner
      on_change        the service to reload after a change; the function on_change sets it for the following files
      validate         a command that tests the new content at the path "validated_copy"
      run              a command that follows a change
      root_only        the program that ignores it if other users can change it, unless the description rules that out
      output           "shown" or "hidden", for the output of these commands
      values           the names of the secret values in its template; "filled" has the arguments that follow its function
    "secret_values" are those of the whole node. The first step that uses one requests it, and tests all of its
    "validated" files during the command "secret", before either step writes one.
    remember_apt_file gives APT's simulation the future content of a file. With "true", that content is empty. #!}
step_{{ function | sh }}() {
{% for file in files if file.kind == "secret" %}
    if [ "$secret" = {{ ("file" ~ file.path) | string }} ]; then
        on_change {{ file.on_change }}{% if not file.on_change %} # no service is reloaded{% endif +%}
        {%+ if file.validate %}with_validator validate_{{ function | sh }}_{{ file.identifier | sh }} {{ file.validated_copy }} \
            {%+ endif %}{% if file.run %}with_command {% endif %}want_secret_file {{ [file.path] + file.attributes }}
{% if file.run %}
        want_file_command {{ [file.path, file.output] + file.run }}
{% endif %}
        reload_after_files
        return 0
    fi
{% endfor %}
{% for value in secret_values %}
    if [ "$secret" = {{ ("value/" ~ value.name) | string }} ]; then
{% if value.step == function %}
        set_secret_value {{ value.name }} {{ (("validate_value_" ~ value.name) if value.validated else "true") | sh }}
{% endif %}
{% for file in files if value.name in file["values"] %}
        on_change {{ file.on_change }}{% if not file.on_change %} # no service is reloaded{% endif +%}
        {%+ if file.run %}with_command {% endif %}want_filled_file {{ file.path }} {{ file.function | sh }} {{ file.filled }}
{% endfor %}
{% for file in files if value.name in file["values"] and file.run %}
        on_change {{ file.on_change }}{% if not file.on_change %} # no service is reloaded{% endif +%}
        want_file_command {{ [file.path, file.output] + file.run }}
{% endfor %}
        reload_after_files
        return 0
    fi
{% endfor %}
{% if validated.sshd or removed_sshd_files %}
{% if removed_sshd_files %}
    # Requires that sshd accepts these files, and still lets root log in. '' marks a file that is removed.
{% endif %}
    need_valid_sshd_files{% for file in validated.sshd %} \
        {{ file.path }} {{ file.function | sh }}{% endfor %}{% for path in removed_sshd_files %} \
        {{ path }} ''{% endfor %}

{% if has_firewall %}
    need_open_ssh_port
{% endif %}
{% endif %}
{% if validated.sudo %}
    need_valid_sudo_files{% for file in validated.sudo %} \
        {{ file.path }} {{ file.function | sh }}{% endfor %}

{% endif %}
    # Restores or deletes the paths of earlier scripts that are not listed here. Only the node knows them.
    undo_other_files{% for row in kept | rows %} \
        {{ row }}{% endfor %}

{% if function == "apt_files" %}
    remember_restored_apt_files
{% endif %}
{% if proxy is defined %}
    described_proxy={{ proxy | string }}
{% endif %}
{% for value in secret_values if value.step == function %}
    want_secret_value {{ value.name }}
{% endfor %}
{% for file in files %}
{% if file.on_change != ("" if loop.first else loop.previtem.on_change) %}
    on_change {{ file.on_change }}{% if not file.on_change %} # no service is reloaded{% endif +%}
{% endif %}
    {%+ if file.validate %}with_validator validate_{{ function | sh }}_{{ file.identifier | sh }} {{ file.validated_copy }} \
        {%+ endif %}{% if file.run %}with_command {% endif %}
{% if file.kind == "directory" -%}
    want_host_directory {{ [file.path] + file.attributes }}
{% elif file.kind == "secret" -%}
    want_secret_file {{ [file.path] + file.attributes }}
{% elif file.kind == "download" -%}
    want_downloaded_file {{ file.path }} \
        {{ file.url }} \
        {{ [file.sha256] + file.attributes }}
{% elif file.kind == "link" -%}
    want_host_link {{ file.path }} {{ file.target }}
{% if function == "apt_files" %}
    remember_apt_file {{ file.path }} print_linked_file {{ file.path }} {{ file.target }}
{% endif %}
{% elif file.kind == "absent" -%}
    want_no_host_file {{ file.path }}
{% if function == "apt_files" %}
    remember_apt_file {{ file.path }} true
{% endif %}
{% elif file["values"] -%}
    want_filled_file {{ file.path }} {{ file.function | sh }} {{ file.filled }}
{% if file.path.startswith(("/etc/apt/auth.conf", "/etc/apt/apt.conf")) %}
    remember_filled_apt_file {{ file.path }} {{ file.function | sh }} {{ file.filled }}
{% endif %}
{% elif file.has_lines -%}
    want_host_lines {{ file.path }} {{ file.function | sh }}
{% else -%}
    want_host_file {{ file.path }} {{ file.function | sh }}{% if file.attributes %} {{ file.attributes }}{% endif +%}
{% if function == "apt_files" %}
    remember_apt_file {{ file.path }} {{ file.function | sh }}
{% endif %}
{% endif %}
{% if file.root_only is defined %}
    expect_root_only_file {{ file.root_only }} {{ file.path }}
{% endif %}
{% if file.has_cron_users %}
    expect_cron_users {{ file.path }}
{% endif %}
{% if file.on_change == "boot-entries" and file.kind != "absent" %}
    expect_grub_in_use {{ file.path }}
{% endif %}
{% endfor %}
{% for file in files if file.run %}
    on_change {{ file.on_change }}{% if not file.on_change %} # no service is reloaded{% endif +%}
    want_file_command {{ [file.path, file.output] + file.run }}
{% endfor %}
{% if has_banner_conflict %}
    expect_banner_to_stay
{% endif %}
    # After a change, runs the commands for the file's on_change. That includes the files that were restored above.
{% for name in files | map(attribute="on_change") | select | unique %}
{% if name.startswith("daemon-reload") %}
    #   "systemctl daemon-reload"{% if "+" in name %} and "systemctl try-restart {{ name.partition("+")[2] }}"{% endif +%}
{% elif name == "boot-entries" %}
    #   "update-grub" or "proxmox-boot-tool refresh", which rewrites files in /boot
{% elif name == "initramfs" %}
    #   {% if packages_by == "rpm" %}"make-initrd"{% else %}"update-initramfs -u -k all"{% endif %}, which rewrites files in /boot
{% else %}
    #   "systemctl reload-or-try-restart {{ name }}"
{% endif %}
{% endfor %}
    reload_after_files
    undo_other_values
}
{% for value in secret_values if value.step == function and value.validated %}

validate_value_{{ value.name | sh }}() {
{% for file in value.validated %}
    with_validator validate_{{ file.step | sh }}_{{ file.identifier | sh }} {{ file.validated_copy }} \
        validate_new_value {{ file.path }} {{ file.function | sh }} {{ file.filled }}
{% endfor %}
}
{% endfor %}
{% for file in files if file.function %}

{{ file.function | sh }}() {
    print_{{ file.kind | sh }} {{ file.text | heredoc }}
}
{% endfor %}
{% for file in files if file.validate %}

validate_{{ function | sh }}_{{ file.identifier | sh }}() {
    "$@" {{ [file.output] + file.validate }}
}
{% endfor %}
