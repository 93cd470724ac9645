step_copy() {
    # Writes /etc/systemd/system/pvegen-copy.service and /etc/systemd/system/pvegen-copy.timer, and starts
    # pvegen-copy.timer. Its records are in {{ "/var/lib/pvegen/" ~ cluster ~ "/copy" }}.
    want_copy_timer {{ every | string }}
    # "secret copies" writes /etc/pve/priv/pvegen-copies.secret.
    want_copy_secret {{ maker }}
{% for disk in encrypted_disks %}
    expect_key_in_copy {{ disk }}
{% endfor %}
    # Writes to {{ "pvegen-copies/" ~ cluster ~ "/" ~ node }} on the storage, and removes this installation's oldest copies there.
    want_recent_copy
}

# Settings of the copies: their storage, the age limit of the newest in hours, and how many are kept.
copy_storage={{ storage | string }}
copy_hours={{ hours }}
copy_keep={{ keep }}
