step_names() {
{% if further %}
    further_addresses={{ further | string }}
{% endif %}
{% if extra %}
    set_extra_hosts {{ extra | heredoc }}
{% endif %}
{% if hosts %}
    want_hosts {{ text | heredoc }}
{% else %}
{% if extra %}
    want_only_extra_hosts
{% else %}
    want_no_block /etc/hosts names
{% endif %}
{% if text %}
    need_no_foreign_hosts {{ text | heredoc }}
{% endif %}
{% if own_address %}
    need {{ check("names.not_other", name=own, address=own_address) }} \
        {{ m("names.not_other_do") }} hosts_agree {{ own_address }}
    tell_loopback_first
    expect_names {{ own_line | heredoc }}
{% endif %}
{% if other_lines %}
    expect_other_names {{ other_lines | heredoc }}
{% endif %}
{% endif %}
{% if extra %}
    expect_extra_hosts
{% endif %}
{% for node in unknown %}
    expect {{ check("names.both_ways", name=node.name) }} 5 \
        {{ m("names.resolves_do", name=node.name) }} resolves {{ node.name }} '' {{ node.fqdn }}
{% endfor %}
{% if kept %}
    expect {{ check("names.own", name=own) }} 5 \
        {{ m("names.own_do", name=own) }} resolves_to_own {{ own }}
{% endif %}
}
