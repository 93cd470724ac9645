step_repositories() {
    undo_repositories \
{% for path in paths[:-1] %}
        {{ path }} \
{% endfor %}
        {{ paths[-1] }}
{% if components or backports %}
    want_components {{ suite }} {{ security | string }} {{ components | join(" ") | string }} {{ backports | string }}
{% endif %}
{% for one in files %}
    want_repository_file {{ one.path }} {{ suite | string }} {{ one.text | heredoc }}
{% endfor %}
    need_usable_repositories
}
