step_mapping() {
{% include 'steps/collection/things.sh' %}
}
