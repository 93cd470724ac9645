# ---------------------------------------------------------------------------
# CHAPTER shared-is_listed_member 92b0f597af7ff4e8749f72f63622b0655352c60a2782d201b02bb69d2442d6b8

# is_listed_member NODE: returns whether the node is a member, online or not.
is_listed_member() {
    read_members | awk -v name="$1" '$1 == "node" && $2 "" == name { found = 1 } END { exit !found }'
}

