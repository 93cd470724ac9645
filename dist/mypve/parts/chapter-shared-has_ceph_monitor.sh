# ---------------------------------------------------------------------------
# CHAPTER shared-has_ceph_monitor fbbdec4ef1a6044416dad4206aef129914f5e83614147ad5b530561e255525ac

# has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon). "pveceph init"
# writes the file, but Ceph exists only from then on.
has_ceph_monitor() {
    read_ceph_conf | awk '$1 ~ /^mon[.]/ || $2 == "mon_host" && NF > 2 { found = 1 } END { exit !found }'
}

