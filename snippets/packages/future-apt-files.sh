# ---------------------------------------------------------------------------
# The contents that files in /etc/apt have after this run. They are the input of APT's simulation. So unlike
# $provided_contents, they are also known while the requirements are tested, and while apply makes changes.
# CHAPTER future-apt-files {{ digest }}

# remember_apt_file PATH COMMAND...: makes APT's simulation see the command's output at PATH. $future_apt_files has
# a line "PATH|BASE64" for each call.
remember_apt_file() {
    future_apt_files=${future_apt_files:-}$line_break$1'|'$(shift && "$@" | base64 -w 0)
}

# remember_restored_apt_files: makes APT's simulation see the originals of the files that undo_paths has just found in
# $gone_paths. An empty file stands for a removed one.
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
