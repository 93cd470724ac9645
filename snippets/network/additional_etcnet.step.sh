{% include 'steps/bridge_etcnet.sh' %}
