{% include 'steps/bridge_ifupdown2.sh' %}
