step_units() {
    undo_units {{ services | map(attribute="name") | join(" ") | string }}
{% for service in services %}
    want_service {{ service.name }} {{ service.state }}{% if service.file %} {{ service.file }}{% endif +%}
{% endfor %}
}
