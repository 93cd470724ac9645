# remove_file PATH: saves the original, then removes the file.
remove_file() {
    keep "$1" ''
    rm -f "$1" || cannot_write "$1"
    flush "${1%/*}/" || cannot_write "$1"
}
