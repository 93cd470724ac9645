# ---------------------------------------------------------------------------
# CHAPTER shared-read_user_entries e3b0d1d3c5ffc5059e37edb3b2a24f940408d907f79b3a8851c3245e26dc07f1

# read_user_entries: prints the entries of awk_users for this cluster.
read_user_entries() {
    [ -r /etc/pve/user.cfg ] || return 0
    awk "$awk_users"'{ print }' /etc/pve/user.cfg
}

