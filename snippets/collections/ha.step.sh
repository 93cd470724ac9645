step_ha() {
{% include 'steps/collection/things.sh' %}
{% if ha_services %}
    expect_ha_services {{ ha_services }}
{% endif %}
    expect_ha_resources
}
