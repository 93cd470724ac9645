{% if other_servers %}
    want_time_service {{ masked | string }} {{ services }} </dev/null
    want_chrony_servers {{ other_servers }} {{ server_text | heredoc }}
{% elif server_text %}
    want_time_service {{ masked | string }} {{ services }} {{ server_text | heredoc }}
{% else %}
    want_time_service {{ masked | string }} {{ services }} </dev/null
{% endif %}
