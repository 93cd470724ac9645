"""The lab: clusters of booted nodes (systemd, sshd and corosync in their own namespaces) that run built scripts."""
