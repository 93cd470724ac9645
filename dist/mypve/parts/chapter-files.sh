# ---------------------------------------------------------------------------
# Files that pvegen manages entirely, and files that must not exist.
# CHAPTER files 1d0a7cc25f8e8e95935b6f8f8d6e172f4d67d1a6c5d7b990f5eb6d70a2712962

# want_file PATH [MODE] <<END: ensures that the file has exactly this content.
want_file() {
    file_content=$(cat && printf x) || file_content=''
    want_content "$1" "$file_content" "${2:-}"
}

# want_absent PATH: ensures that the file does not exist.
want_absent() {
    if is_there "$1"; then
        path_differs "$1" 'remove' "$(difference "$1" /dev/null)" remove_file "$1"
    elif [ "$phase" = want ]; then
        same "$1 is absent"
    fi
}

# describe_remove_file PATH: describes the removal of a file, for a plan.
describe_remove_file() {
    describe_content "$1" -
}

# remove_file PATH: saves the original, then removes the file.
remove_file() {
    keep "$1" ''
    rm -f "$1" || cannot_write "$1"
    flush "${1%/*}/" || cannot_write "$1"
}

