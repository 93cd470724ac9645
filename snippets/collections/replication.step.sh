step_replication() {
{% include 'steps/collection/things.sh' %}
}
