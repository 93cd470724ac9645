step_health() {
{% if other_mount_points %}
    # The arguments are the pools that the step "disks" tests, and the mount points of pools that only other nodes have.
{% endif %}
    expect_healthy_disks {{ own_pools | string }} {{ other_mount_points | string }}
    expect_working_ha
    report_failed_guests
    expect_time_source {{ chrony_unit }} {{ time_role }}
{% if time_role in ("server", "relay") %}
    expect_time_serving {{ chrony_unit }}
{% endif %}
}
