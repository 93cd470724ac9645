step_sdn() {
{% include 'steps/collection/things.sh' %}
}
