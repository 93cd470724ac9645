# ---------------------------------------------------------------------------
# CHAPTER shared-read_ha_services e42869c03667546a330b4c793f0f4143cf819f1b12a823c572acead0599c013e

# read_ha_services: prints "SID NODE STATE TARGET UID" for each resource that the manager tracks, with "-" for a value
# that is not set. It fails like read_ha_status.
read_ha_services() {
    ha_status_lines=$(read_ha_status) || return 1
    printf '%s\n' "$ha_status_lines" | awk '
        function get(sid, key) { return (sid, key) in value ? value[sid, key] : "-" }
        split($1, path, "/") == 4 && path[2] == "service_status" && $2 != "null" {
            if (!seen[path[3]]++) sids[++count] = path[3]
            value[path[3], path[4]] = $2
        }
        END {
            for (number = 1; number <= count; number++) {
                sid = sids[number]
                print sid, get(sid, "node"), get(sid, "state"), get(sid, "target"), get(sid, "uid")
            }
        }'
}

