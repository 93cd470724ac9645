{% set running = services | selectattr("state", "eq", "running") | list %}
{% if running %}
# The undo of [[file]] must leave these running, whichever steps are selected.
running_services={{ running | map(attribute="name") | join(" ") | string }}
services_without_file={{ running | rejectattr("file") | map(attribute="name") | join(" ") | string }}

{% endif %}
step_units() {
    # Returns the units that an earlier script managed, and that are not listed here, to their original state.
    # Only the node knows them.
    undo_units{% for row in services | map(attribute="name") | rows %} \
        {{ row }}{% endfor %}

{% if services %}
    # running: runs "systemctl enable" and "systemctl start". stopped: runs "systemctl disable" and "systemctl stop".
    # masked: runs "systemctl stop" and "systemctl mask".
{% endif %}
{% for service in services %}
{% if service.secret_files %}
    with_secret_files {{ service.secret_files | join(" ") | string }} \
        want_service {{ service.name }} {{ service.state }}{% if service.file %} {{ service.file }}{% endif +%}
{% else %}
    want_service {{ service.name }} {{ service.state }}{% if service.file %} {{ service.file }}{% endif +%}
{% endif %}
{% endfor %}
}
