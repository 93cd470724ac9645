{!# "pools" lists this node's ZFS pools, LVM thin pools and directories. A pool's "vdevs" are its special, log,
    cache and spare devices, and "storage" is the Proxmox VE storage on it; "storages" has the IDs of all these.
    "distinct" lists the devices of pools and OSDs, which must all be different disks. "maker" is the node that
    applies cluster-wide settings. "arc_max" is the limit of ZFS's cache in bytes. #!}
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
    # Unless it exists, runs "pvesh create {{ "/nodes/" ~ node ~ "/disks/zfs" }}". Irreversible: it formats the empty disks.
    want_zfs_pool {{ pool.name }} {{ pool.options }} \
{% for disk in pool.disks[:-1] %}
        {{ disk }} \
{% endfor %}
        {{ pool.disks[-1] }}
{% if pool.vdevs %}
    # Unless the pool has them, runs "zpool add". Irreversible: it formats the empty disks.
{% endif %}
{% for vdev in pool.vdevs %}
    want_zfs_vdev {{ vdev.role }} \
{% for disk in vdev.disks[:-1] %}
        {{ disk }} \
{% endfor %}
        {{ vdev.disks[-1] }}
{% endfor %}
{% elif pool.kind == "lvmthin" %}
    # Unless it exists, runs "pvesh create {{ "/nodes/" ~ node ~ "/disks/lvmthin" }}". Irreversible: it formats the empty disk.
    want_thin_pool {{ pool.name }} {{ pool.disks }}
{% else %}
    # Unless it exists, runs "pvesh create {{ "/nodes/" ~ node ~ "/disks/directory" }}". Irreversible: it formats the empty disk.
    # It is mounted on {{ "/mnt/pve/" ~ pool.name }}, by {{ "/etc/systemd/system/mnt-pve-" ~ pool.name | replace("-", "\\x2d") ~ ".mount" }}.
    want_disk_directory {{ pool.name }} {{ pool.disks + pool.options }}
{% endif %}
{% if pool.storage %}
    want_pool_storage {{ pool.storage.type }} {{ pool.storage.location }} -- {{ pool.storage.options }}
{% endif %}
{% endfor %}
{% if arc_max %}
    # Sets the limit in /etc/modprobe.d/zfs.conf and in the running kernel. With the root file system on ZFS, also runs
    # {% if packages_by == "rpm" %}"make-initrd"{% else %}"update-initramfs -u -k all"{% endif %}.
    # This comes after any ZFS pools, because their zpool calls load the kernel module on demand.
    want_zfs_arc_max {{ arc_max }}
{% endif %}
{% if storages %}
    expect_storages {{ storages }}
{% endif %}
}
