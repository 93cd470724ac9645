step_acme_ca() {
    # Removes the CA of an account that is no longer described, if a plan confirms that.
    undo_acme_ca
{% for ca in authorities %}
    want_trusted_ca {{ ca.file }} {{ bundle }} {{ command }} {{ ca.pem | heredoc }}
{% endfor %}
}
