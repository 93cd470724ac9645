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
