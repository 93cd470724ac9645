# ---------------------------------------------------------------------------
# From Proxmox VE 9.3 on, notifications and mail to root only go into a queue, from which pve-notify-worker sends them
# ($send_notification in PVE::Notify). No alert can therefore report that this service is down.
# CHAPTER notification-queue 4210d1737c737f100dcf967f144db2d7316bab5cea5796b6e9dc7bfa081da8e0

notification_queue=/var/lib/pve-manager/notifications/queue

# expect_notification_delivery: reports a worker that does not send. The step "manager" starts and tests an enabled one.
expect_notification_delivery() {
    if ! is_applying && ! is_verifying; then return 0; fi
    if [ ! -d "$notification_queue" ]; then return 0; fi
    if is_notify_worker_down && { [ "$unit_file" = disabled ] || [ "$unit_load" = masked ]; }; then
        fail_or_warn health --fault 'health.notify_worker' 'pve-notify-worker is disabled or masked, so this node sends no notifications' '' 'Run: systemctl unmask pve-notify-worker; systemctl enable --now pve-notify-worker'
        return 0
    fi
    stuck_notification=$(find_stuck_notification)
    if [ -n "$stuck_notification" ]; then
        fail_or_warn health --fault 'health.notifications' 'a notification has been queued for over an hour, so alerts may not arrive' "$stuck_notification" 'See: journalctl -u pve-notify-worker. Then run: systemctl restart pve-notify-worker'
    fi
}

# is_notify_worker_down: returns whether the node has the worker, and it is not running.
is_notify_worker_down() {
    [ -d "$notification_queue" ] || return 1
    look_at_unit pve-notify-worker
    case $unit_load:$unit_active in not-found:* | *: | *:active) return 1 ;; esac
}

# find_stuck_notification: prints a file that has been queued for over an hour. The worker ignores other suffixes than
# ".attempt-N", such as ".broken" (QueueConsumer in proxmox-notify).
find_stuck_notification() {
    for queued_file in "$notification_queue"/notification-*; do
        case ${queued_file##*/} in *.*.*) continue ;; *.attempt-*) ;; *.*) continue ;; esac
        # The worker may remove the file at any time.
        if [ -e "$queued_file" ] && find "$queued_file" -mmin +60 2>/dev/null | grep -e .; then return 0; fi
    done
}

