step_acme_ca() {
{% for ca in authorities %}
    want_trusted_ca {{ ca.file }} {{ bundle }} {{ command }} {{ ca.pem | heredoc }}
{% endfor %}
}
