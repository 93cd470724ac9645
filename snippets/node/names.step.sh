step_names() {
{% if further %}
    # /etc/hosts may also give the nodes these described addresses.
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
    need_no_other_hosts_entry {{ own }} {{ own_address }}
    need_own_hosts_entry {{ own_address }} {{ own_fqdn }}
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
    expect_name_resolves {{ node.name }} {{ node.fqdn }}
{% endfor %}
{% if kept %}
    expect_own_name {{ own }}
{% endif %}
}
