step_packages() {
    # Only the node can find the other entries that are disabled, in /etc/apt/sources.list and /etc/apt/sources.list.d.
    # A file below is left out or deleted if such an entry is equivalent; so is its twin in the other format.
{% for one in sources %}
    want_source {{ one.kind }} {{ one.file }} {% if further and one.kind in ("system", "security") %}{{ further | join(" ") | string }} {% endif %}{{ one.text | heredoc }}
{% endfor %}
    need_accepted_sources
}
