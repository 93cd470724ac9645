# ---------------------------------------------------------------------------
# Files whose content comes from a URL. Only apply downloads it, and only if the file has another checksum.
# CHAPTER host-downloads {{ digest }}

# want_downloaded_file PATH URL SHA-256 [MODE [OWNER]]: ensures that the file has the content with this checksum.
want_downloaded_file() {
    set -- "$1" "$2" "$3" "${4:-}" "${5:-}"
    downloaded_file=$1
    is_host_file_to_write "$1" print_downloaded_file "$3" "$4" "$5" || return 0
    if [ "$phase" = want ]; then
        path_differs "$1" "$host_how" "$(print_attribute_diff "$1" "$4" "$5")" download_host_file "$@"
    elif [ "$call" != verify ] && ! has_checksum "$1" "$3"; then
        need {{ check("files.curl", path=v("$1")) }} {{ m("files.curl_do") }} will_have_program curl curl
    fi
}

# print_downloaded_file: prints the content, from the new download or from the file that already has it.
print_downloaded_file() {
    cat "$downloaded_file"
}

# describe_download_host_file PATH URL SHA-256 MODE OWNER: describes the change, for a plan. Its content is not known.
describe_download_host_file() {
    change_difference=''
    describe_write_host_file "$1" true "$3" "$4" "$5"
    if ! has_checksum "$1" "$3"; then print_plan_command run curl "$2"; fi
}
