# ---------------------------------------------------------------------------
# The contents that files in /etc/apt have after this run. They are the input of APT's simulation. So unlike
# $provided_contents, they are also known while the requirements are tested, and while apply makes changes.
# CHAPTER future-apt-files {{ digest }}
{!# $state_dir/first/PATH is the original of a file that we have replaced. #!}

# remember_apt_file PATH COMMAND...: makes APT's simulation see the command's output at PATH. $future_apt_files has
# a line "PATH|BASE64" for each call.
remember_apt_file() {
    future_apt_files=${future_apt_files:-}$line_break$1'|'$(shift && "$@" | base64 -w 0)
}

# remember_apt_authorities STEP <<END: makes APT trust these CA certificates, if the run includes the step that
# installs them.
remember_apt_authorities() {
    if [ "$phase" = need ] && comes_to "$1"; then future_authorities=${future_authorities:-}$line_break$(cat); fi
}

# remember_restored_apt_files: makes APT's simulation see the originals of the files that are no longer described.
# undo_paths has just listed them in $gone_paths. An empty file stands for a removed one.
remember_restored_apt_files() {
    if [ "$phase" = need ]; then for_each_line remember_restored_apt_file "$gone_paths"; fi
}

# remember_restored_apt_file 'SERVICE PATH': does that for one file, unless it stays because someone has edited it.
remember_restored_apt_file() {
    set -- "${1#* }"
    if { [ -f "$1" ] || [ -f "$state_dir/first$1" ]; } && { [ -n "$overwrite" ] || is_ours "$1"; }; then
        remember_apt_file "$1" cat "$(existing "$state_dir/first$1")"
    fi
}

# list_future_apt_files: prints the paths of the source files that APT reads after this run, and of the other
# files that remember_apt_file was given.
list_future_apt_files() {
    {
        for apt_file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
            case $apt_file in
                # The step "repositories" removes those that it does not name.
                */pvegen-repository-* | */pvegen-components.*)
                    if comes_to repositories && ! is_repository_excepted "$apt_file"; then continue; fi
                    ;;
                # APT ignores such names (GetListOfFilesInDir).
                *[!A-Za-z0-9_.:/-]*) continue ;;
                *) ;;
            esac
            if [ -f "$apt_file" ]; then printf '%s\n' "$apt_file"; fi
        done
        printf '%s\n' "${future_apt_files:-}" | sed -n 's/|.*//p'
    } | sort -u
}

# read_future_apt_file PATH: prints the content that the file has after this run; see remember_apt_file.
read_future_apt_file() {
    read_listed_content "$1" "${future_apt_files:-}"
}
