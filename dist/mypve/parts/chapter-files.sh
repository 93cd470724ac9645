# ---------------------------------------------------------------------------
# Files that pvegen manages entirely, and files that must not exist.
# CHAPTER files 8be825f6f80414adee71623d8df8881f8eb12c0c50e8968a2594f7236e4b7546

# want_file PATH [MODE] <<END: ensures that the file has exactly this content.
want_file() {
    file_content=$(cat && printf x) || file_content=''
    want_content "$1" "$file_content" "${2:-}"
}

# want_absent PATH: ensures that the file does not exist.
want_absent() {
    if is_there "$1"; then
        path_differs "$1" 'remove' "$(difference "$1" /dev/null "$1")" remove_file "$1"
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

