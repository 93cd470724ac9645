step_repositories() {
{% include 'packages/access.fragment.sh' %}
    undo_repositories \
{% for path in paths[:-1] %}
        {{ path }} \
{% endfor %}
        {{ paths[-1] }}
{% if components or backports %}
    # Adds the missing components and backports of the base system, in /etc/apt/sources.list.d/pvegen-components.list
    # or /etc/apt/sources.list.d/pvegen-components.sources. The arguments are the suite, the security suite, the
    # components and the backports suite; '' means none.{% if mirror is defined %} The last one is the described mirror.{% endif +%}
    want_components {{ suite }} {{ security | string }} {{ components | join(" ") | string }} {{ backports | string }}{% if mirror is defined %} \
        {{ mirror }}{% endif +%}
{% endif %}
{% for one in files %}
    want_repository_file {{ one.path }} {{ suite | string }} {{ one.text | heredoc }}
{% endfor %}
    need_usable_repositories
}
