# ---------------------------------------------------------------------------
# The contents that files in /etc/apt have after this run. Unlike $planned_files, they are known while the requirements
# are tested.
# CHAPTER future-apt-files {{ digest }}

# remember_apt_file PATH COMMAND...: adds the command's output to $future_apt_files, as a line "PATH|BASE64".
remember_apt_file() {
    future_apt_files=${future_apt_files:-}$line_break$1'|'$(shift && "$@" | base64 -w 0)
}
