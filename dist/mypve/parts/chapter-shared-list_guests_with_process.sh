# ---------------------------------------------------------------------------
# CHAPTER shared-list_guests_with_process f9392c377681cb8ef354c0969f8285076e3ad20df19615e8475bc361743ba52e

# list_guests_with_process: prints the running guests on one line. Unlike "qm list", it is fast, and works without
# /etc/pve (instance_running_locally in PVE::QemuServer::Helpers, list_active_containers in PVE::LXC).
list_guests_with_process() {
    for pid_file in /run/qemu-server/*.pid; do
        if grep -q -s -a -F -e "$pid_file" "/proc/$(cat "$pid_file" 2>/dev/null)/cmdline"; then
            printf ' %s' "$(basename "$pid_file" .pid)"
        fi
    done
    sed -n 's|.* @/var/lib/lxc/\([0-9]*\)/command$| \1|p' /proc/net/unix | sort -u | tr -d '\n'
}

