# --- Undoing [packages]: further repositories and their keys are removed, but packages stay

# undo_repositories [KEPT-PATH...]: removes the other source files and keys that the step has written.
undo_repositories() {
    undo_paths "$@"
}

# is_repository_excepted PATH: returns whether the description keeps the repository that has this source file or key.
is_repository_excepted() {
    excepted_repository=${1##*/pvegen-}
    excepted_repository=${excepted_repository#repository-}
    is_undo_declined "repository/${excepted_repository%.*}"
}

# undo_install [KEPT-PACKAGE...]: reports that the other packages which the step has installed or removed stay so.
undo_install() {
    undo_entries report_staying_package "$@"
}

# report_staying_package NAME: reports that the package is left as it is.
report_staying_package() {
    if read_package "$1"; then
        note "also: ""package $1 stays installed. To remove it, add it to [packages] remove, or run: apt-get remove $1"
    else
        note "also: ""package $1 stays uninstalled. To install it, add it to [packages] install, or run: apt-get install $1"
    fi
}

