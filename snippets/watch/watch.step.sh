step_watch() {
    # Writes /etc/systemd/system/pvegen-watch.service and /etc/systemd/system/pvegen-watch.timer, and starts
    # pvegen-watch.timer. The checks write to {{ "/var/lib/pvegen/" ~ cluster ~ "/watch" }} and /etc/pve/local/pvegen-watch.
{% if metrics %}
    # They also write a metrics file in {{ metrics }}.
{% endif %}
    want_watch {{ every | string }}
    expect_lasting_certificates
    expect_mail_delivery
{% if is_cluster %}
    expect_others_up
{% endif %}
}

# Settings of the scheduled check: its interval in seconds, the minutes that a problem must persist before it is
# reported, the nodes that take precedence in reporting shared problems, and node_exporter's textfile directory.
watch_seconds={{ seconds }}
watch_minutes={{ minutes }}
watch_before={{ before | string }}
watch_metrics={{ metrics | string }}
