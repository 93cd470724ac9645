# ---------------------------------------------------------------------------
# CHAPTER shared-is_up d580e283707c06bf9b7998089c21bb9dc379c5af7a0a577b140646d8914ab008

# is_up NODE: returns whether this node sees that member online.
is_up() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name && $4 == 1 { found = 1 } END { exit !found }'
}

