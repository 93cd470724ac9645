step_services() {
{% if alone %}
    need_own_cluster
{% endif %}
    need_bare_mountpoint
{% if example %}
    want_no_example
{% endif %}
{% for some in before | rows %}
    want_units present run {{ some }}
{% endfor %}
    want_units required run {{ cluster }}
{% if alone %}
    expect {{ check("cluster.pmxcfs") }} "$limit_unit" \
        {{ m("unit.run_failed_do", unit="pve-cluster") }} pmxcfs_is_up
{% endif %}
}
