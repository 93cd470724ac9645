# ---------------------------------------------------------------------------
# CHAPTER shared-query_ceph 5269e01b6caaa7f95ece350c5ea7cd93fbdbe9e7786e2a7673fb75e88f5093e2

# query_ceph WORD...: prints Ceph's answer as flatten_json does, or the line "silent".
query_ceph() {
    ask_ceph "$@" --format json | flatten_json || echo silent
}

