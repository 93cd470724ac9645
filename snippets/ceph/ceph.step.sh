{!# made_by names the node whose script makes the changes that follow it. The template values are:
      maker           the node that initializes Ceph; "precedes_maker" is true if this node's script runs earlier
      address_in      the Ceph networks in which this node needs an address that the description does not give
      daemons         those of mon, mgr and mds that this node runs
      disks           this node's OSD disks; "osds" has the options of those that have any
      osd_devices     their DB and WAL devices
      settings        SECTION NAME VALUE for each option of Ceph's configuration database
      pools           the pools that are described only by name
      pool_settings   the replicated pools with settings; "words" has these as KEY=VALUE, as in "erasure_pools"
    A pool or file system may be waiting for this node's OSDs or daemons. So if the run has changed anything since
    begin_ceph_services, made_by_or_completed lets this node act in place of the maker. #!}
step_ceph() {
{% if by_apt %}
    # The advice names these if Ceph is missing.
    ceph_packages={{ packages | string }} ceph_install={{ install | string }}
{% endif %}
    need_ceph {{ ["ceph-volume"] + volume_packages if disks else ["ceph-mon", "ceph-mon"] }}
{% if "mds" in daemons %}
    need_ceph_mds
{% endif %}
{% for network in address_in %}
    need_ceph_address {{ network }}
{% endfor %}
    made_by {{ maker }}
{% if size or min_size %}
    # The default numbers of copies in new pools. An empty one is not described.
    ceph_size={{ size }} ceph_min_size={{ min_size }}
{% endif %}
    # Unless Ceph is initialized, runs "pveceph init" with these networks. It writes /etc/pve/ceph.conf,
    # /etc/ceph/ceph.conf and the keyrings in /etc/pve/priv.
    want_ceph {{ network }}{{ " " | sh if cluster_network }}{{ cluster_network if cluster_network else "" | sh }}
{% if precedes_maker %}
    can_add_ceph_services || return 0
{% endif %}
{% if node != maker %}
    # Each node creates its own daemons and OSDs.
    made_by {{ node }}
{% endif %}
{% if (pool_settings or file_systems) and node != maker %}
    begin_ceph_services
{% endif %}
{% for daemon in daemons if daemon != "mds" %}
    # Runs "pveceph {{ daemon }} create" unless this node has one, and keeps it running.
    want_ceph_daemon {{ daemon }}
{% endfor %}
{% if disks %}
    # Runs "pveceph osd create" for each disk that has no OSD. Irreversible: it formats the disk, which must be empty.
{% endif %}
{% if osd_devices %}
    # It also adds a volume to each DB and WAL device, and formats one that is empty.
    need_distinct_disks \
{% for disk in disks + osd_devices[:-1] %}
        {{ disk }} \
{% endfor %}
        {{ osd_devices[-1] }}
{% endif %}
{% for disk in disks %}
{% if disk in osds %}
{% if osds[disk].devices %}
    want_osd_with_devices {{ [disk] + osds[disk].options }} \
{% for device in osds[disk].devices[:-1] %}
        {{ device.options }} \
{% endfor %}
        {{ osds[disk].devices[-1].options }}
{% for device in osds[disk].devices %}
    expect_osd_device {{ disk }} {{ device.role }} \
        {{ [device.device] + ([device.size] if device.size else []) }}
{% endfor %}
{% else %}
    want_ceph_disk {{ [disk] + osds[disk].options }}
{% endif %}
{% if osds[disk].crush_device_class %}
    expect_osd_class {{ disk }} {{ osds[disk].crush_device_class }}
{% endif %}
{% if osds[disk].encrypted %}
    expect_osd_encryption {{ disk }} {{ osds[disk].encrypted }}
{% endif %}
{% else %}
    want_ceph_disk {{ disk }}
{% endif %}
{% endfor %}
{% if "mds" in daemons %}
    # Runs "pveceph mds create" unless this node has one, and keeps it running.
    want_ceph_mds
{% endif %}
{% if settings and node != maker %}
    made_by {{ maker }}
{% endif %}
{% for setting in settings %}
{% if loop.first %}
    # Runs "ceph config set". Running daemons use the new value at once.
{% endif %}
    want_ceph_setting {{ setting }}
{% endfor %}
{% for pool in pools %}
{% if loop.first %}
    # Runs "pveceph pool create" unless the pool exists.
{% endif %}
    want_ceph_pool {{ pool }}
{% endfor %}
{% if (pool_settings or file_systems) and node != maker %}
    made_by_or_completed {{ maker }}
{% endif %}
{% for name in file_systems %}
{% if loop.first %}
    # Runs "pveceph fs create" unless the file system exists.
{% endif %}
    want_cephfs {{ name }}
{% endfor %}
{% for pool in erasure_pools %}
{% if loop.first %}
    # Creates a missing pool with its erasure code profile, which can never change.
{% endif %}
    want_erasure_coded_pool {{ [pool.name, pool.k, pool.m, pool.device_class] + pool.words }}
{% endfor %}
{% for pool in pool_settings %}
{% if loop.first %}
    # Creates a missing rbd pool, and sets these values. A change can make Ceph move data.
{% endif %}
    want_ceph_pool_settings {{ pool.name }} {{ pool.application }}{{ " " | sh if pool.words }}{{ pool.words }}
{% endfor %}
{% if metadata_servers %}
    expect_ceph_mds {{ metadata_servers }}
{% endif %}
{% for name in file_systems %}
    expect_cephfs {{ name }}
{% endfor %}
    expect_ceph
}
