# The boot ID, and the state of systemd: "stopping" during a shutdown.
boot=$(cat /proc/sys/kernel/random/boot_id) || exit 1
echo "$boot $(systemctl is-system-running)"
