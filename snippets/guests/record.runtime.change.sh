# forget_deleted_references: drops the references that have left the description from the record, so that their numbers
# can be described again for other guests. Only a complete run of the first node knows all references.
forget_deleted_references() {
    if stays_older || ! has_described_objects; then return 0; fi
    if [ -n "$only$from" ] || [ ! -e "$guest_record" ]; then return 0; fi
    remaining_references=$(print_described_references) && write_cluster_record "$guest_record" "$remaining_references"
}
