# --- The record of described keys, which lets a later script unset the options that it no longer describes

# add_applied_keys OBJECT KEYS FUNCTION: notes an applied object, and a line "OBJECT OPTION" for each of its keys.
# FUNCTION adds the checksums of their values. It is an argument, because the runtime must not name one of a chapter.
add_applied_keys() {
    applied_keys=${applied_keys:-}$1$line_break$2
    if [ -n "$2" ]; then checksum_printer=$3; fi
}

# record_applied_keys: replaces the recorded keys of the objects that the step has applied.
record_applied_keys() {
    if ! is_applying; then return 0; fi
    objects_of_run=${objects_of_run:-}" ${described#"${built_in_objects:-}"}"
    set -- "${applied_keys:-}"
    applied_keys=''
    if [ -z "$1" ] || stays_older; then return 0; fi
    save_described_record "$(
        print_record_without_keys listed "$(printf '%s' "$1" | sed '/ /d' | tr '\n' ' ')"
        "${checksum_printer:-true}" "$1" | awk '{ print "key", $1, $2; print "value", $0 }'
    )"
}

# forget_undescribed_keys: drops the keys of the objects that are gone or no longer described, so that a later object of
# the same name keeps its options. Only a complete run of the first node has seen all objects.
forget_undescribed_keys() {
    if ! has_described_objects || ! has_described_record; then return 0; fi
    if [ -n "$only$from" ] || [ "$bad" -gt 0 ] || stays_older; then return 0; fi
    save_described_record "$(print_record_without_keys unlisted "options ${objects_of_run:-}")"
}

# print_record_without_keys listed|unlisted OBJECTS: prints the record without the keys of these objects, or of all
# others.
print_record_without_keys() {
    { printf '%s\n' "$2" && print_described_record; } | awk -v dropped="$1" '
        NR == 1 { for (i = 1; i <= NF; i++) is_listed[$i]; next }
        $1 !~ /^(key|value)$/ || ($2 in is_listed ? "listed" : "unlisted") != dropped'
}

