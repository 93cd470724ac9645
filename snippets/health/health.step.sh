step_health() {
    mark_step_advisory
    # Tests the health and free space of the disks below the system and the storages. The arguments list this node's
    # described pools, and the mount points of pools that only other nodes have; '' means none.
    expect_healthy_disks {{ own_pools | string }} {{ other_mount_points | string }}
    expect_san_paths
{% if packages_by == "dpkg" %}
    expect_finished_packages
{% endif %}
{% if node_address %}
    expect_address_at_boot {{ node_address }} {{ network_manager }}
{% endif %}
    expect_working_ceph
    expect_working_ha
    expect_notification_delivery
    report_failed_guests
    check_backup_results
    check_replication_results
    report_inactive_storages
    expect_time_source {{ chrony_unit }} {{ time_role }}
{% if time_role in ("server", "relay") %}
    expect_time_serving {{ chrony_unit }}
{% endif %}
}
