{% for command in commands %}
    want_command {{ command }}
{% endfor %}
