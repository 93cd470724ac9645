step_replication() {
{% include 'steps/collection/things.sh' %}
{% for thing in things %}
    check_replication_results {{ thing.thing }}
{% endfor %}
}
