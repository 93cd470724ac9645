# ---------------------------------------------------------------------------
# CHAPTER shared-read_replication_jobs cb7bf9320ac4f58d7b85388d128fa061f39a02af0688ff40380d282d19b2f3c7

# read_replication_jobs [enabled]: prints "JOB VMID TARGET" for each replication job, or only for the enabled ones
# (PVE::ReplicationConfig).
read_replication_jobs() {
    [ -s /etc/pve/replication.cfg ] || return 0
    read_sections /etc/pve/replication.cfg | awk -v only_enabled="${1:-}" '
        $3 == "target" { jobs[++count] = $1; record[$1] = $1 " " substr($1, 1, index($1, "-") - 1) " " $4 }
        $3 == "disable" && $4 ~ /^(1|yes|on|true)$/ && only_enabled != "" { is_omitted[$1] = 1 }
        END { for (i = 1; i <= count; i++) if (!(jobs[i] in is_omitted)) print record[jobs[i]] }'
}

