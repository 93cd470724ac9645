{!# Defines the storages for the cluster, and tests that they work on this node. The values come from
    pvegen/tables/storage/plan.py:
      maker          the node whose script makes the changes; ceph_maker does so for the IDs in ceph_storages
      needs          the requirements of this node's storages. A feature ("what") may need a minimum version ("since")
      fixed, words   a storage's options as KEY=VALUE: those that cannot change later, and the others
      initial        further arguments of "pvesm add", if any
      esxi_server    the server of an ESXi storage, if the node's version may be unable to change it
      secret         whether the storage needs a password or key
      cephfs         the described Ceph file system that the storage uses, if any
      pool_storages  the storages of described disk pools, as "storage/ID ..."
      zfs_servers    the servers of this node's ZFS over iSCSI storages
      here           the IDs of the storages that are enabled on this node
    tell_others makes verify list the storages that are not in $described, the names of the step's objects. #!}
step_storage() {
    made_by {{ maker }}
{% for need in needs if need.kind == "version" %}
    need_version_for_storage {{ need.id }} {{ need.what }} {{ need.since }}
{% endfor %}
{% for id, of_storage in needs | rejectattr("kind", "equalto", "version") | groupby("id") %}
    if is_new_storage {{ id }}; then
{% for need in of_storage %}
{% if need.kind == "tool" %}
        need_storage_program {{ id }} {{ need.tool }} {{ need.package }}
{% elif need.kind == "volume_group" %}
        need_volume_group {{ id }} {{ need.group }}
{% elif need.kind == "thin_pool" %}
        need_thin_pool {{ id }} {{ need.group }} {{ need.pool }}
{% elif need.kind == "zfs" %}
        need_zfs_dataset {{ id }} {{ need.pool }}
{% elif need.kind == "no_key" %}
        need_no_local_ceph_key {{ id }}
{% elif need.kind == "btrfs" %}
        need_btrfs {{ id }} {{ need.path }}
{% elif need.kind == "mounted" %}
        need_mount_point {{ id }} {{ need.path }}
{% endif %}
{% endfor %}
    fi
{% endfor %}
{% if ceph_storages is defined %}
    later_storages={{ ceph_storages | join(" ") | string }} # the first node with a Ceph monitor adds these
{% endif %}
{% if storages %}
    # Runs "pvesm add" or "pvesm set", which edit /etc/pve/storage.cfg. The options before "--" can never be changed.
    # Passwords and keys are kept in /etc/pve/priv/storage and /etc/pve/priv/ceph.
{% endif %}
{% for storage in storages %}
{% if storage.encrypt %}
    # "secret" sets the encryption key, {{ "/etc/pve/priv/storage/" ~ storage.id ~ ".enc" }}. Until the storage exists, it waits
    # in {{ "/etc/pve/priv/storage/" ~ storage.id ~ ".enc.pending" }}, which is then deleted.
    want_storage_key {{ storage.id }}
{% endif %}
{% set has_other_maker = ceph_storages is defined and storage.id in ceph_storages %}
{% if has_other_maker %}
    set_maker {{ ceph_maker }}
{% endif %}
{% if storage.esxi_server is defined %}
    need_same_esxi_server {{ storage.id }} {{ storage.esxi_server }}
{% endif %}
{% if storage.initial is defined %}
    initial_options={{ storage.initial }} # an existing storage does not get these
{% endif %}
{% if storage.cephfs %}
    want_cephfs_storage {{ storage.cephfs }} {{ storage.id }} \
{% else %}
    {{ ("want_secret_storage" if storage.secret else "want_storage") | sh }} {{ storage.type }} {{ storage.id }}{{ " " | sh if storage.fixed }}{{ storage.fixed }} \
{% endif %}
        --{{ " " | sh if storage.words }}{{ storage.words }}
{% if storage.initial is defined %}
    initial_options=''
{% endif %}
{% if storage.encrypt %}
    want_no_pending_key {{ storage.id }}
{% endif %}
{% if has_other_maker %}
    set_maker {{ maker }}
{% endif %}
{% endfor %}
{% if pool_storages %}
    # The nodes add these storages in their step "disks".
    described=$described{{ pool_storages }}
{% endif %}
    tell_others storage
{% for server in zfs_servers | default([]) %}
    expect_zfs_server_key {{ server }}
{% endfor %}
{% if here %}
    expect_storages {{ here }}
{% endif %}
}
