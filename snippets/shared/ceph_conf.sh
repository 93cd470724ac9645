# The cluster's ceph.conf.

# read_ceph_conf: prints "SECTION" for each header and "SECTION KEY VALUE" for each option; nothing without the file.
# Keys are printed with underscores, which Ceph treats like spaces and hyphens.
read_ceph_conf() {
    [ -r /etc/pve/ceph.conf ] || return 0
    # shellcheck disable=SC2016 # awk text
    run_query awk '
        { sub(/#.*/, ""); $1 = $1 }
        /^\[/ {
            gsub(/^\[| |\].*/, "")
            section = tolower($0) == "global" ? "global" : $0
            print section
        }
        section != "" && /^[a-z][a-z0-9_ -]*=/ {
            key = value = $0
            sub(/ ?=.*/, "", key)
            gsub(/[ -]/, "_", key)
            sub(/^[^=]*= ?/, "", value)
            print section, key, value
        }' /etc/pve/ceph.conf
}

# get_ceph_setting KEY: prints an option of the section [global].
get_ceph_setting() {
    read_ceph_conf | awk -v key="$1" '$1 == "global" && $2 == key && !found++ { print substr($0, length($1 $2) + 3) }'
}

# has_ceph_monitor: returns whether any monitor has been created (PVE/API2/Ceph/MON.pm, createmon). "pveceph init"
# writes the file, but Ceph exists only from then on.
has_ceph_monitor() {
    read_ceph_conf | awk '$1 ~ /^mon[.]/ || $2 == "mon_host" && NF > 2 { found = 1 } END { exit !found }'
}
