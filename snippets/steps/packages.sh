step_packages() {
{% for one in sources %}
    want_source {{ one.kind }} {{ one.file }} {% if further and one.kind in ("system", "security") %}{{ further | join(" ") | string }} {% endif %}{{ one.text | heredoc }}
{% endfor %}
    need_accepted_sources
}
