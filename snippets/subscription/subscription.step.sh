step_subscription() {
    # "secret subscription" runs "pvesh set /nodes/NODE/subscription", which contacts Proxmox's shop. It replaces
    # /etc/subscription, /etc/apt/auth.conf.d/pve.conf and /etc/apt/auth.conf.d/ceph.conf.
    want_subscription
}
