# ---------------------------------------------------------------------------
# The option --data-file of the "secret" command.
# CHAPTER data-file {{ digest }}

data_file=''

# option_data_file FILE: parses --data-file, the file with a secret such as the credentials of a DNS plugin.
option_data_file() {
    read_path_option "$1" && data_file=$option_path
}
