step_{{ function | sh }}() {
    name_site_script {{ script }}
{% if precedes_services %}
    early_site_step=$step
{% endif %}
{% for name, value in variables %}
    {{ name | sh }}={{ value | string }}
{% endfor %}
{{ code | function_body }}
}
