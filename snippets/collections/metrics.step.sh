step_metrics() {
{% include 'steps/collection/things.sh' %}
}
