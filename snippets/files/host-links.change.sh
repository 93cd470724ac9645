# --- State-changing functions for the links and the absent paths of [[file]]

# write_host_link PATH TARGET: replaces PATH by a link, or creates it.
write_host_link() {
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep_displaced_file "$1"
    take_over "$1" "$2"
    new_file=$(beside "$1")
    { ln -s -f -T "$2" "$new_file" && replace "$new_file" "$1"; } || cannot_write "$1"
}

# remove_host_file PATH: removes the file or link. The store lists it with "-" for its checksum.
remove_host_file() {
    keep_displaced_file "$1"
    record_checksum "$1" -
    save "$state_dir/written$1" ''
    { rm -f "$1" && flush "${1%/*}/"; } || cannot_write "$1"
}

# keep_displaced_file PATH: backs up the original. If an upgrade has brought the file back, that version replaces it.
keep_displaced_file() {
    if ! is_ours "$1" && is_packaged_file "$1"; then forget_path "$1"; fi
    keep_original "$1"
    mark_command_due "$1"
}
