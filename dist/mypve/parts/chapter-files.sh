# ---------------------------------------------------------------------------
# Files that pvegen manages entirely, and files that must not exist.
# CHAPTER files e112b473f0bb859efcf3bc2067d25097439f33232530c0f52dc0c1e22c28e063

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

# describe_make_directory PATH: describes a new directory, for a plan.
describe_make_directory() {
    printf 'directory %s\n' "$1"
    print_plan_command run mkdir -p "$1"
}

# remove_file PATH: saves the original, then removes the file.
remove_file() {
    keep "$1" ''
    rm -f "$1" || cannot_write "$1"
    flush "${1%/*}/" || cannot_write "$1"
}

# make_directory PATH: creates the directory and any missing parents.
make_directory() {
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep "$1" ''
    mkdir "$1" || cannot_write "$1"
}

