# ---------------------------------------------------------------------------
# CHAPTER shared-is_replication_disabled a043310d91bf5b9bbf12d45016819762f182cfe43bf41268e4fb108f48d2ba3e

# is_replication_disabled VMID NODE: returns whether the job that replicates the guest to NODE is disabled.
is_replication_disabled() {
    read_sections /etc/pve/replication.cfg | awk -v guest="$1" -v node="$2" '
        index($1, guest "-") != 1 { next }
        $3 == "target" && $4 == node { job = $1 }
        $3 == "disable" && $4 == 1 { is_disabled[$1] = 1 }
        END { exit !(job in is_disabled) }'
}

