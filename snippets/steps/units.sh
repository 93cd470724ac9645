step_units() {
    undo_units{% for row in services | map(attribute="name") | rows %} \
        {{ row }}{% endfor %}

{% for service in services %}
    want_service {{ service.name }} {{ service.state }}{% if service.file %} {{ service.file }}{% endif +%}
{% endfor %}
}
