# ---------------------------------------------------------------------------
# CHAPTER shared-read_ceph_conf 42d83e2b90e4541e715010c19783a60e55e7d62fe6bd5a8bf3813d4737c99d6d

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

