# --- Files are replaced whole and at once, and keep their owner, mode and attributes

# write_file PATH CONTENT [MODE] [edited]: replaces the file, or makes it. The mode "link" makes a link to CONTENT.
write_file() {
    # If others have changed our lines, the file is written all the same, but not recorded as ours.
    if keep "$1" "$2" "${4:-}"; then save "$state_dir/written$1" "$2"; fi
    new_file=$(beside "$1")
    rm -f "$new_file"
    if [ "${3:-}" = link ]; then
        ln -s "$2" "$new_file" || cannot_write "$1"
    else
        # The new file has its owner and mode before its content, which others may not be meant to read.
        true >"$new_file" || cannot_write "$1"
        if [ -e "$1" ]; then copy_whole "$1" "$new_file" || cannot_write "$1"; fi
        if [ -n "${3:-}" ]; then chmod "$3" "$new_file" || cannot_write "$1"; fi
        printf '%s' "$2" >"$new_file" || cannot_write "$1"
    fi
    if ! is_accepted "$new_file" "$1"; then
        rm -f "$new_file"
        stop {{ m("file.rejected", path=v("$1")) }} {{ m("file.rejected_do") }}
    fi
    replace "$new_file" "$1" || cannot_write "$1"
}

# replace NEW PATH: renames the new file to the path, once it is on the disk. So a power cut leaves no half file.
replace() {
    flush "$1" && mv -fT "$1" "$2" && flush "${2%/*}/"
}

# copy_whole PATH COPY: copies it with owner, mode, access list and all other attributes; false if one is left out.
copy_whole() {
    cp -aT --preserve=xattr --remove-destination "$1" "$2"
}

# flush PATH: waits until its data is on the disk. An old sync ignores the path with a warning, and flushes all.
flush() {
    if [ -L "$1" ]; then set -- "${1%/*}/"; fi # a link is on the disk with its directory
    sync "$1" 2>/dev/null
}

# flush_all: flushes the file systems of /etc and of the store. Not the others: one on a dead server would hang.
flush_all() {
    sync -f /etc/. "$state_dir/." 2>/dev/null || flush /etc/. # an old sync has no -f
}

# cannot_write [PATH]: ends the run; without a path it is the store that cannot be written.
cannot_write() {
    tidy
    set -- "${1:-$state_dir}"
    stop {{ m("file.failed", path=v("$1")) }} {{ m("file.failed_do") }}
}
