step_disks() {
{% if distinct | length > 1 %}
    need_distinct_disks \
{% for disk in distinct[:-1] %}
        {{ disk }} \
{% endfor %}
        {{ distinct[-1] }}
{% endif %}
{% if storages %}
    made_by {{ maker }}
{% endif %}
{% for pool in pools %}
{% if pool.kind == "zfs" %}
    want_zfs_pool {{ pool.name }} {{ pool.options }} \
{% for disk in pool.disks[:-1] %}
        {{ disk }} \
{% endfor %}
        {{ pool.disks[-1] }}
{% elif pool.kind == "lvmthin" %}
    want_thin_pool {{ pool.name }} {{ pool.disks }}
{% else %}
    want_disk_directory {{ pool.name }} {{ pool.disks + pool.options }}
{% endif %}
{% if pool.storage %}
    want_pool_storage {{ pool.storage.type }} {{ pool.storage.location }} -- {{ pool.storage.options }}
{% endif %}
{% endfor %}
{% if arc_max %}
    # This comes after any ZFS pools, because their zpool calls load the kernel module on demand.
    want_zfs_arc_max {{ arc_max }}
{% endif %}
{% if storages %}
    expect_storages {{ storages }}
{% endif %}
}
