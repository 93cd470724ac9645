# ---------------------------------------------------------------------------
# CHAPTER shared-has_quorum 0457aa201920ac0f885710cb1ad308fbd9768dfbcbc447b5974a69df86714cd1

# has_quorum [CLUSTER]: returns whether this node is in a cluster, or in that one, and has quorum.
has_quorum() {
    is_quorate_view "$(read_members)" "${1:-}"
}

