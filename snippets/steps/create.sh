step_create() {
    need_own_cluster{% if own_address %} {{ own_address }}{% endif %}

    need_earlier_steps{% if own_address %} {{ own_address }}{% endif %}

{% if many_links_from %}
    need_version pve-cluster {{ many_links_from }} {{ m("cluster.many_links") }} {{ m("cluster.many_links_do") }}
{% endif %}
{% if coefficient_from %}
    need_version pve-cluster {{ coefficient_from }} {{ m("cluster.coefficient") }} {{ m("cluster.coefficient_do") }}
{% endif %}
    want_cluster {{ cluster }}{{ ' ' | sh if options }}{{ options }}
    if is_member; then want_units required run {{ boot }}; fi
    expect_quorum
{% if links %}
    want_links {{ links }}
{% endif %}
{% if corosync == 3 %}
    expect_links
{% endif %}
{% if coefficient_from %}
    if [ "$phase" = want ] && is_member; then
        actual=$(get_corosync_option totem token_coefficient <"$member_file")
        leave_to_people {{ check("cluster.has_coefficient", value=coefficient) }} {{ m("links.by_hand") }} \
            {{ m("cluster.has_coefficient_do") }} test "$actual" = {{ coefficient }}
    fi
{% endif %}
}
