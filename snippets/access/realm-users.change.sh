# --- Recording the users of realms

# record_realm_user: records that $realm_user exists, and which of the realm's groups the description has given them.
record_realm_user() {
    if ! realm_user_lines=$(compare_realm_groups record) ||
        ! write_cluster_record "$realm_user_record" "$(printf '%s\n' "$realm_user_lines" | sort -u)"; then
        note_warning {{ m("user.unrecorded", path=v("$realm_user_record")) }}
    fi
}
