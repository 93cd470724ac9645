# ---------------------------------------------------------------------------
# Options that name a file.
# CHAPTER path-options {{ digest }}

# read_path_option FILE: sets $option_path to the absolute path of an option's file. Fails if FILE names no file.
read_path_option() {
    case $1 in '' | -* | */) false ;; /*) option_path=$1 ;; *) option_path=$PWD/${1#./} ;; esac
}
