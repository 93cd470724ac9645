step_notifications() {
{% include 'steps/collection/things.sh' %}
}
