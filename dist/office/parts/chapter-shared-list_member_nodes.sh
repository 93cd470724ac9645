# ---------------------------------------------------------------------------
# CHAPTER shared-list_member_nodes ec048d83e2a1420564e28c1d974d2d20e68393ec5f76f3fef136a8d7c171d918

# list_member_nodes [online|offline]: prints the names of all members, or of those in this state.
list_member_nodes() {
    read_members | awk -v wanted="${1:-}" '
        $1 == "node" && (wanted == "" || wanted == ($4 == 1 ? "online" : "offline")) { print $2 }'
}

