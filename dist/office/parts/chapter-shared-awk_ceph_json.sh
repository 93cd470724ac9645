# ---------------------------------------------------------------------------
# CHAPTER shared-awk_ceph_json c3a036d33f42da67a240b79fa6b6f487a02147d11fd1f9e38f62285a4005f57c

# awk_ceph_json: splits each line of query_ceph into Path, whose first member is Path[2], and Value. It fails without an
# answer.
# shellcheck disable=SC2016 # awk text
awk_ceph_json='
    function or_dash(text) { return text == "" ? "-" : text }
    $0 == "silent" { exit 1 }
    { split($1, Path, "/"); Value = substr($0, length($1) + 2) }
'

