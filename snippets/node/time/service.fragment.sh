{% if not servers %}
    # Takes the lines of an earlier [time] out of the time service's file, if a plan confirms that.
    undo_time_servers
{% endif %}
    # Chooses the first of these time services that is running, or else enabled, or else installed. Runs
    # "systemctl enable" and "systemctl start" for it, and "systemctl disable" and "systemctl stop" for the others.
{% if masked %}
    # Also runs "systemctl mask" for {{ masked }}, unless it is chosen.
{% else %}
    # The empty first argument means that none is masked.
{% endif %}
{% if server_text %}
    # Each line "UNIT FILE TEXT" is added to FILE if UNIT is chosen. A change runs "systemctl restart UNIT".
{% endif %}
{% if serving_text %}
    # The lines "serve TEXT" go into chrony's file. They make this node a time server for the cluster.
{% endif %}
{% if other_servers %}
    want_time_service {{ masked | string }} {{ services }} </dev/null
    want_chrony_servers {{ other_servers }} {{ (server_text ~ serving_text ~ chrony_files) | heredoc }}
{% elif server_text %}
    want_time_service {{ masked | string }} {{ services }} {{ (server_text ~ serving_text) | heredoc }}
{% else %}
    want_time_service {{ masked | string }} {{ services }} </dev/null
{% endif %}
