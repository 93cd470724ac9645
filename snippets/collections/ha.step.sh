step_ha() {
{% include 'steps/collection/things.sh' %}
{% if ha_services %}
    expect_ha_services {{ ha_services }}
{% endif %}
{% for some in placements | default([]) | rows %}
    check_new_ha_guests {{ some }}
{% endfor %}
}
