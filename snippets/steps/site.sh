step_{{ function | sh }}() {
    name_site_script {{ script }} {{ sha256 }}
{% for name, value in variables %}
    {{ name | sh }}={{ value | string }}
{% endfor %}
{{ code | function_body }}
}
