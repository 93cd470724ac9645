# --- The state-changing functions of Ceph

# start_osd TITLE: activates the parsed volume's OSD. That restores its directory in memory, enables it and starts it,
# so it also finishes an OSD that was formatted just before a power cut (ceph_volume/devices/lvm/activate.py).
start_osd() {
    # systemd refuses a fourth start of an OSD within 30 minutes.
    systemctl reset-failed "ceph-osd@$osd_id" >/dev/null 2>&1
    # A failure must not stop the run: the caller reports an OSD that stays down.
    run "$1" ceph-volume lvm activate "$osd_id" "$osd_uuid" || differs_how=''
    read_osd_map || true
}
