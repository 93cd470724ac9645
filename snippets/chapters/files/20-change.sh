# remove_file PATH: removes it, once the store has it.
remove_file() {
    keep "$1" ''
    rm -f "$1" || cannot_write "$1"
    flush "${1%/*}/" || cannot_write "$1"
}

# make_directory PATH: makes it, with those above it that are not there yet.
make_directory() {
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep "$1" ''
    mkdir "$1" || cannot_write "$1"
}
