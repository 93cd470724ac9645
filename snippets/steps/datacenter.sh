step_datacenter() {
    made_by {{ maker }}
{% if since %}
    need_version_for_datacenter_options {{ since }}
{% endif %}
    want_cluster_options {{ words }}
}
