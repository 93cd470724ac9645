# ---------------------------------------------------------------------------
# Files that pvegen manages entirely, and files that must not exist.
# CHAPTER files {{ digest }}

# want_file PATH [MODE] <<END: ensures that the file has exactly this content.
want_file() {
    file_content=$(cat && printf x) || file_content=''
    want_content "$1" "$file_content" "${2:-}"
}

# want_absent PATH: ensures that the file does not exist.
want_absent() {
    if is_there "$1"; then
        path_differs "$1" {{ m("file.remove") }} "$(difference "$1" /dev/null "$1")" remove_file "$1"
    elif [ "$phase" = want ]; then
        same {{ m("file.absent", path=v("$1")) }}
    fi
}

# describe_remove_file PATH: describes the removal of a file, for a plan.
describe_remove_file() {
    describe_content "$1" -
}
