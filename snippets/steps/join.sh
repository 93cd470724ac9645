step_join() {
    need_own_cluster{% if own_address %} {{ own_address }}{% endif %}

    need_earlier_steps{% if own_address %} {{ own_address }}{% endif %}

{% if many_links_from %}
    need_version_for_many_links {{ many_links_from }}
{% endif %}
{% if rsync_from and not by_api %}
    need_rsync_copies {{ rsync_from }}
{% endif %}
    # These are compared with the member's data before the join.
    own_address={{ (own_address or "") | string }} own_links={{ link_numbers | string }}
{% if storages %}
    described_storages={{ storages | string }}
{% endif %}
{% if by_api %}
    need_version_for_api_join 5.0.21
    want_joined_by_api {{ address }} {{ member }} {{ fingerprint | string }}{{ ' ' | sh if options }}{{ options }}
{% else %}
    want_joined {{ address }} {{ member }}{{ ' ' | sh if options }}{{ options }}
{% endif %}
    if is_member; then want_units required run {{ boot }}; fi
    expect_quorum
    want_join_finished
{% if links %}
    want_links {{ links }}
{% endif %}
{% if corosync == 3 %}
    expect_links
{% endif %}
}
