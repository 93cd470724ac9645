# ---------------------------------------------------------------------------
# Files whose content comes from a URL. Only apply downloads it, and only if the file has another checksum.
# CHAPTER host-downloads {{ digest }}
{!# A local URL names a file on a mounted medium, which is copied instead of downloaded. is_host_file_to_write reports a
    file that is already correct. Otherwise it sets $host_how to the report's word for creating or changing it.
    will_have_program takes a program and the package that provides it; both are named curl. #!}

# want_downloaded_file PATH URL SHA-256 [MODE [OWNER]]: ensures that the file has the content with this checksum.
want_downloaded_file() {
    set -- "$1" "$2" "$3" "${4:-}" "${5:-}"
    downloaded_file=$1 # until download_host_file has fetched a new content
    is_host_file_to_write "$1" print_downloaded_file "$3" "$4" "$5" || return 0
    if [ "$phase" = want ]; then
        path_differs "$1" "$host_how" "$(print_attribute_diff "$1" "$4" "$5")" download_host_file "$@"
    elif [ "$call" = verify ] || has_checksum "$1" "$3"; then
        return 0
    elif is_local_url "$2"; then
        need_local_source "$1" "$2"
    else
        need {{ check("files.curl", path=v("$1")) }} {{ m("files.curl_do") }} will_have_program curl curl
    fi
}

# need_local_source PATH URL: requires the file on its medium, and room for the four copies that writing it takes.
need_local_source() {
    if ! has_local_source "$2"; then
        need_failed {{ fault("download.no_source", url=v("$2")) }} {{ m("download.no_source_do") }}
        return 0
    fi
    space_shortage=$(print_space_shortage "$(print_local_size "$2")" 4 "$(stat -f -c '%a %S' /var/lib)")
    if [ -n "$space_shortage" ]; then
        need_failed {{ fault("files.no_room", path=v("$1")) }} {{ m("download.no_room_do") }} '' "$space_shortage"
    fi
}

# print_downloaded_file: prints the content, from the new download or from the file that already has it.
print_downloaded_file() {
    cat "$downloaded_file"
}

{!# The empty $change_difference leaves the diff out of the plan. "true" replaces the function that prints the
    content. #!}
# describe_download_host_file PATH URL SHA-256 MODE OWNER: describes the change, for a plan. Its content is not known.
describe_download_host_file() {
    change_difference=''
    describe_write_host_file "$1" true "$3" "$4" "$5"
    if has_checksum "$1" "$3"; then return 0; fi
    if is_local_url "$2"; then
        print_plan_command run cp "$(print_local_path "$2")" "$state_dir/download.new"
    else
        print_plan_command run curl "$2"
    fi
}
