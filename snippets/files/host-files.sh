# ---------------------------------------------------------------------------
# The files and directories of [[file]]. A content may be binary or large, so a function prints it.
# An empty MODE or OWNER is left unchanged. OWNER is USER, USER:GROUP or :GROUP.
# A file is "ours" unless someone has edited it since we wrote it. --overwrite ($overwrite) replaces it anyway.
# CHAPTER host-files {{ digest }}
{!# remember_candidate and the provide functions record a future state for later tests. $state_dir/paths has a line
    "STEP SERVICE SHA-256 PATH" for each path that we have written. #!}

# want_host_file PATH FUNCTION [MODE [OWNER]]: ensures that the file has the content that FUNCTION prints.
want_host_file() {
    # If the function fails, no file has this checksum, and write_host_file refuses what it prints.
    content_sum=$({ "$2" || echo "$2 has failed in $$"; } | sha256sum)
    set -- "$1" "$2" "${content_sum%% *}" "${3:-}" "${4:-}"
    is_host_file_to_write "$@" || return 0
    if [ "$phase" = need ]; then
        remember_candidate "$1" "$2"
        return 0
    fi
    read_short_content "$2"
    host_diff=$(print_attribute_diff "$1" "$4" "$5" && print_content_diff "$1" "$2" "$3")
    path_differs "$1" "$host_how" "$host_diff" write_host_file "$@"
    if [ "$call" = check ] && is_text_content "$2"; then
        provide_content "$1" "${short_content:-$("$2")$line_break}"
    fi
}

# is_host_file_to_write PATH FUNCTION SHA-256 MODE OWNER: returns whether the file has to be written. If so, it tests
# the requirements and sets $host_how. Otherwise it reports the file.
is_host_file_to_write() {
    compared_path=$1 compared_printer=$2 compared_sum=$3 compared_mode=$4 compared_owner=$5
    provide file "$compared_path"
    expect_stated_attributes "$compared_path" "$compared_mode" "$compared_owner"
    if has_checksum "$compared_path" "$compared_sum" &&
        has_attributes "$compared_path" "$compared_mode" "$compared_owner"; then
        want_path_record "$compared_path" "$compared_printer"
        # A manual edit has since been added to the description.
        if is_changing && ! is_ours "$compared_path"; then record_host_file "$@"; fi
        record_follow_up "$compared_path"
        return 1
    fi
    if report_user_file "$compared_path" "$compared_sum"; then return 1; fi
    require_twice need_host_file "$compared_path" "$compared_owner"
    provide change "$compared_path"
    if [ "$phase" = need ] && [ -z "$overwrite" ] && ! has_checksum "$compared_path" "$compared_sum"; then
        need_unedited "$compared_path"
    fi
    if is_there "$compared_path"; then host_how={{ m("file.change") }}; else host_how={{ m("file.create") }}; fi
}

# want_host_directory PATH [MODE [OWNER]]: ensures that the directory exists. Its contents are left unchanged.
want_host_directory() {
    set -- "$1" "${2:-}" "${3:-}"
    expect_stated_attributes "$@"
    if [ -d "$1" ] && [ ! -L "$1" ] && has_attributes "$@"; then
        # Only described attributes can be undone.
        if [ -n "$2$3" ]; then
            want_entry "$1" "$1" "$(stat -c '%a %u:%g' "$1")"
        elif [ "$phase" = want ]; then
            same "$1"
        fi
        return 0
    fi
    if report_user_directory "$1"; then return 0; fi
    require_twice need_host_directory "$1" "$3"
    if [ "$phase" = need ]; then
        return 0
    elif [ -d "$1" ]; then
        differs {{ fault("file.differs", path=v("$1")) }} "$1" {{ m("file.change") }} \
            "$(print_attribute_diff "$@")" set_host_directory "$@"
    else
        differs {{ fault("file.missing", path=v("$1")) }} "$1" {{ m("file.create") }} '' set_host_directory "$@"
    fi
}

# has_checksum PATH SHA-256: returns whether PATH is a regular file with this checksum.
has_checksum() {
    [ ! -L "$1" ] && [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$2  -" ]
}

# has_attributes PATH MODE OWNER: returns whether PATH exists with this mode and owner.
has_attributes() {
    split_owner "$3"
    [ -n "$(find "$1" -prune ${2:+-perm "$2"} ${owner_user:+-user "$owner_user"} \
        ${owner_group:+-group "$owner_group"} 2>/dev/null)" ]
}

# split_owner OWNER: sets $owner_user and $owner_group.
split_owner() {
    owner_user=${1%%:*} owner_group=''
    case $1 in *:*) owner_group=${1#*:} ;; esac
}

# require_twice COMMAND...: runs a command that tests requirements. apply repeats it just before the change, because
# the earlier steps may have added packages and accounts.
require_twice() {
    if [ "$phase" != need ] && ! is_changing; then return 0; fi
    failures_so_far=$bad
    "$@"
    if is_changing && [ "$bad" != "$failures_so_far" ]; then stop {{ m("files.stopped") }} {{ m("files.stopped_do") }}; fi
}

# need_host_file PATH OWNER: requires that the file can be written, and that its owner exists.
need_host_file() {
    if need_real_path "$1" && need_no_file_above "$1"; then
        if is_own_link "$1"; then need_replaceable "$1"; else need_safe "$1"; fi
    fi
    need_owner "$1" "$2"
    need_no_line_record "$1"
    call_validator need_file_program
}

# is_own_link PATH: returns whether PATH is the link that an earlier description has put there.
is_own_link() {
    [ -L "$1" ] && grep -q -s -e "^$step [^ ]* $(sum_of "$1")$(print_path_pattern "$1")" "$state_dir/paths"
}

# need_no_line_record PATH: requires that single lines of the file are undone before all of it is replaced.
need_no_line_record() {
    if [ ! -f "$state_dir/lines$1" ]; then return 0; fi
    need_failed {{ fault("files.other_form", path=v("$1")) }} {{ m("files.other_form_do") }}
}

# need_host_directory PATH OWNER: requires that the directory can be created or changed, and that its owner exists.
need_host_directory() {
    if [ -L "$1" ] || { [ -e "$1" ] && [ ! -d "$1" ]; }; then
        need_failed {{ fault("files.no_directory", path=v("$1")) }} {{ m("files.no_directory_do", path=v("$1")) }}
    elif need_real_path "$1" && need_no_file_above "$1" && [ ! -d "$1" ]; then
        need_replaceable "$1"
    fi
    need_owner "$1" "$2"
}

# need_real_path PATH: requires that no parent of PATH is a link, and returns whether that is so. The build has tested
# only the described path for being managed by others. It knows that /lib may be /usr/lib.
need_real_path() {
    if ask_once is_real_directory "${1%/*}"; then return 0; fi
    real_path=$(readlink -m "${1%/*}/")
    real_path=${real_path%/}/${1##*/}
    if [ "$real_path" = "$1" ]; then return 0; fi
    case $1 in /lib/*) if [ "$real_path" = "/usr$1" ]; then return 0; fi ;; esac
    need_failed {{ fault("files.linked", path=v("$1"), real=v("$real_path")) }} {{ m("files.linked_do", real=v("$real_path")) }}
    return 1
}

# is_real_directory PATH: returns whether neither PATH nor one of its parents is a link.
is_real_directory() {
    [ "$(readlink -m "$1/")" = "$1" ]
}

# need_no_file_above PATH: requires that no parent of PATH is a file, and returns whether that is so.
need_no_file_above() {
    nearest_parent=${1%/*}
    until [ -e "${nearest_parent:-/}" ]; do nearest_parent=${nearest_parent%/*}; done
    if [ -d "$nearest_parent/" ]; then return 0; fi
    need_failed {{ fault("files.no_directory", path=v("$nearest_parent")) }} \
        {{ m("files.no_directory_do", path=v("$nearest_parent")) }}
    return 1
}

# need_owner PATH OWNER: requires that the user and the group exist, or that an earlier step may create them.
need_owner() {
    if will_provide package; then return 0; fi
    split_owner "$2"
    if ! is_known_owner passwd "$owner_user" || ! is_known_owner group "$owner_group"; then
        need_failed {{ fault("files.no_owner", path=v("$1"), owner=v("$2")) }} {{ m("files.no_owner_do") }}
    fi
}

# is_known_owner passwd|group NAME: returns whether NAME is empty, a number, in that database, or a future account
# or group.
is_known_owner() {
    case $2 in *[!0-9]*) ;; *) return 0 ;; esac
    ask_once getent "$1" "$2" >/dev/null || will_provide account "$2" ||
        { [ "$1" = group ] && will_provide group "$2"; }
}

# need_unedited PATH: requires that nobody has edited the file since we wrote it.
need_unedited() {
    if is_ours "$1" || is_login_banner "$1"; then return 0; fi
    need_failed {{ fault("file.by_hand", path=v("$1")) }} {{ m("file.by_hand_do", again=v("$again")) }} \
        "$(print_host_file_edits "$1")"
}

# print_host_file_edits PATH: prints the manual edits of the file, unless they may be secret.
print_host_file_edits() {
    if may_show_content "$1"; then print_manual_edits "$1" '' | shorten_diff; fi
}

# expect_banner_to_stay: reports a manual task if pvebanner would replace the described /etc/issue at the next boot.
expect_banner_to_stay() {
    if [ "$phase" != want ]; then return 0; fi
    look_at_unit pvebanner
    if [ "$unit_load" != loaded ] || [ "$unit_file" != enabled ]; then return 0; fi
    actual=''
    leave_to_people {{ fault("files.banner") }} /etc/issue {{ m("files.banner_todo") }} {{ m("files.banner_do") }} false
}

# is_packaged_file PATH: returns whether the file has the content that an installed package provides.
is_packaged_file() {
    if [ ! -f "$1" ] || [ -L "$1" ]; then return 1; fi
    read_packaged_file "$1" && has_packaged_content "$1"
}
