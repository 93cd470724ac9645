# prune_realm_user_record: drops the users who have left the description from the record. This also saves what the last
# script described, so it must run before that script is replaced.
prune_realm_user_record() {
    if stays_older || ! has_described_objects; then return 0; fi
    recorded_users=$(read_realm_user_record)
    if [ -z "$recorded_users" ]; then return 0; fi
    recorded_users=$(printf '%s\n' "$described_objects" record "$recorded_users" | awk -F / '
        $0 == "record" { is_record = 1 }
        !is_record { is_described[$0] }
        is_record && ($1 "/" $2) in is_described') && write_cluster_record "$realm_user_record" "$recorded_users"
}
