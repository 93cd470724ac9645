step_bundle() {
    # Adds the keys to {{ "/var/lib/pvegen/" ~ cluster ~ "/bundle-signers" }}. Each gives root access.
{% for signer in signers %}
    want_bundle_signer {{ signer.fingerprint }} \
        {{ signer.line | string }}
{% endfor %}
    # Removes the keys that are not listed here.
    undo_bundle_signers{% for signer in signers %} \
        {{ signer.fingerprint }}{% endfor %}

    want_file /usr/local/sbin/pvegen-bundle 755 {{ launcher | heredoc }}
}
