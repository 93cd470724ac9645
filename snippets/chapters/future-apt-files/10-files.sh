# ---------------------------------------------------------------------------
# The contents that files in /etc/apt have after this run. Unlike $planned_files, they are known while the requirements
# are tested.
# CHAPTER future-apt-files {{ digest }}

# remember_apt_file PATH COMMAND...: makes APT's simulation see the command's output at PATH. $future_apt_files has
# a line "PATH|BASE64" for each call.
remember_apt_file() {
    future_apt_files=${future_apt_files:-}$line_break$1'|'$(shift && "$@" | base64 -w 0)
}
