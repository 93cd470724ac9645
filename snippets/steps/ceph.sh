step_ceph() {
    need {{ check("ceph.installed") }} {{ m("ceph.installed_deb", install=install, packages=packages) if by_apt else m("ceph.installed_rpm") }} works command -v {{ "ceph-volume" if disks else "ceph-mon" }}
{% for network in address_in %}
    need {{ check("ceph.address", network=network) }} {{ m("ceph.address_do") }} has_address_in {{ network }}
{% endfor %}
    made_by {{ maker }}
    want_ceph {{ network }}{{ " " | sh if cluster_network }}{{ cluster_network if cluster_network else "" | sh }}
{% if (daemons or disks) and node != maker %}
    # Each node creates its own daemons and OSDs.
    made_by {{ node }}
{% endif %}
{% for daemon in daemons %}
    want_ceph_daemon {{ daemon }}
{% endfor %}
{% for disk in disks %}
    want_ceph_disk {{ disk }}
{% endfor %}
{% for pool in pools %}
    want_ceph_pool {{ pool }}
{% endfor %}
    expect_ceph
}
