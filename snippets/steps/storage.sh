step_storage() {
    made_by {{ maker }}
{% for need in needs if need.kind == "version" %}
    need_version pve-manager {{ need.since }} {{ m("storage.version", id=need.id) }} {{ m("storage.version_do", what=need.what) }}
{% endfor %}
{% for id, of_storage in needs | rejectattr("kind", "equalto", "version") | groupby("id") %}
    if is_new_storage {{ id }}; then
{% for need in of_storage %}
{% if need.kind == "tool" %}
        need {{ check("storage.tool", tool=need.tool, id=id) }} {{ m("storage.tool_do", package=need.package) }} will_have_program {{ need.tool }} {{ need.package }}
{% elif need.kind == "volume_group" %}
        need {{ check("storage.volume_group", name=need.group, id=id) }} {{ m("storage.volume_group_do") }} works vgs {{ need.group }}
{% elif need.kind == "thin_pool" %}
        need {{ check("storage.thin_pool", name=need.group ~ "/" ~ need.pool, id=id) }} {{ m("storage.thin_pool_do") }} has_thin_pool {{ need.group }} {{ need.pool }}
{% elif need.kind == "zfs" %}
        need {{ check("storage.zfs", name=need.pool, id=id) }} {{ m("storage.zfs_do") }} has_zfs {{ need.pool }}
{% elif need.kind == "no_key" %}
        need {{ check("storage.no_key", id=id) }} {{ m("storage.no_key_do", id=id) }} test ! -e /etc/pve/priv/ceph.client.admin.keyring
{% elif need.kind == "btrfs" %}
        need {{ check("storage.btrfs", path=need.path, id=id) }} {{ m("storage.btrfs_do") }} is_on_btrfs {{ need.path }}
{% elif need.kind == "mounted" %}
        need {{ check("storage.mounted", path=need.path, id=id) }} {{ m("storage.mounted_do") }} is_mounted {{ need.path }}
{% endif %}
{% endfor %}
    fi
{% endfor %}
{% if ceph_storages is defined %}
    later_storages={{ ceph_storages | join(" ") | string }} # the first node with a Ceph monitor adds these
{% endif %}
{% for storage in storages %}
{% if storage.encrypt %}
    want_storage_key {{ storage.id }}
{% endif %}
{% set has_other_maker = ceph_storages is defined and storage.id in ceph_storages %}
{% if has_other_maker %}
    set_maker {{ ceph_maker }}
{% endif %}
{% if storage.cephfs %}
    want_cephfs_storage {{ storage.cephfs }} {{ storage.id }} \
{% else %}
    {{ ("want_secret_storage" if storage.secret else "want_storage") | sh }} {{ storage.type }} {{ storage.id }}{{ " " | sh if storage.fixed }}{{ storage.fixed }} \
{% endif %}
        --{{ " " | sh if storage.words }}{{ storage.words }}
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
{% if here %}
    expect_storages {{ here }}
{% endif %}
    report_other_storages
}
