# --- Entries in a user's directory, such as a home. That user can put anything in their place, and must not be able to
# block apply by that. So such an obstacle is a task for the administrator, and no failed requirement.
{!# An entry is a [[file]] of the description. The report_ functions succeed if they have reported an obstacle, and the
    caller then skips the entry. is_own_link is true for a link that we have created. #!}

# report_user_file PATH SHA-256: returns whether a user may have made the file unsafe to replace, and reports that.
report_user_file() {
    if ! is_in_user_directory "$1" || is_own_link "$1"; then
        return 1
    elif [ -L "$1" ] || [ ! -f "$1" ]; then
        found_kind=$(stat -c %F "$1")
        leave_user_path {{ fault("file.not_plain", path=v("$1"), kind=v("$found_kind")) }} {{ m("file.not_plain_do") }}
    elif [ -n "$overwrite" ]; then
        return 1
    elif [ -n "$(find "$1" -prune -links +1)" ]; then
        leave_user_path {{ fault("file.hard_links", path=v("$1")) }} {{ m("file.hard_links_do", path=v("$1"), again=v("$again")) }}
    elif ! has_checksum "$1" "$2" && ! is_ours "$1"; then
        leave_user_path {{ fault("file.by_hand", path=v("$1")) }} {{ m("file.by_hand_do", again=v("$again")) }} \
            "$(print_host_file_edits "$1")"
    else
        return 1
    fi
}

# report_user_directory PATH: returns whether a user may have replaced the directory, and reports that.
report_user_directory() {
    if ! is_in_user_directory "$1" || { [ -d "$1" ] && [ ! -L "$1" ]; }; then return 1; fi
    leave_user_path {{ fault("files.no_directory", path=v("$1")) }} {{ m("files.no_directory_do", path=v("$1")) }}
}

# is_in_user_directory PATH: returns whether PATH exists in a directory that a user other than root can write to.
is_in_user_directory() {
    is_there "$1" && [ -n "$(others_write "${1%/*}/.")" ]
}

# leave_user_path --fault ID TEXT ADVICE [FOUND]: reports an entry that is left as it is. Only verify fails on it.
leave_user_path() {
    postpone_file_command
    if [ "$phase" != want ]; then return 0; fi
    actual=${5:-}
    leave_to_people "$1" "$2" "$3" "$3" {{ m("files.user_todo") }} "$4" false
    return 0
}

# report_obstacle PATH --fault ID TEXT ADVICE [FOUND]: reports why the entry cannot be applied. That is a task in a
# user's directory, and a failed requirement elsewhere.
report_obstacle() {
    if [ -d "${1%/*}/" ] && [ -n "$(others_write "${1%/*}/.")" ]; then
        leave_user_path "$2" "$3" "$4" "$5" "${6:-}"
    else
        require_twice need_failed "$2" "$3" "$4" "$5" '' "${6:-}"
    fi
    return 0
}
