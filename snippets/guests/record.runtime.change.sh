# forget_deleted_references: drops the references that have left the description from the record, so that their numbers
# can be described again for other guests. Only a complete run of the first node knows all references.
forget_deleted_references() {
    if stays_older || ! has_described_objects; then return 0; fi
    if [ -e "$guest_record" ]; then set -- "$guest_record"; else set -- "$state_dir/guests"; fi
    if [ -n "$only$from" ] || [ ! -e "$1" ]; then return 0; fi
    remaining_references=$(print_described_references "$1") || return 0
    if write_cluster_record "$guest_record" "$remaining_references"; then rm -f "$state_dir/guests"; fi
}
