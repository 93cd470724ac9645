# --- New directories, which the store lists so that a rollback removes them

# make_directory PATH: creates the directory and any missing parents.
make_directory() {
    if [ ! -d "${1%/*}/" ]; then make_directory "${1%/*}"; fi
    keep "$1" ''
    mkdir "$1" || cannot_write "$1"
}

