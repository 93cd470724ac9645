# --- Files: comparing their content, showing the difference and testing whether they can be replaced

# want_content PATH CONTENT MODE [edited]: ensures that the file has this content. CONTENT ends in an extra "x", which
# protects its final newlines; without it, generating the content has failed. An "edited" file also contains lines
# that we do not manage.
want_content() {
    case $2 in
        *x) ;;
        *) stop {{ m("file.unmade", path=v("$1")) }} {{ m("file.unmade_do") }} ;;
    esac
    set -- "$1" "${2%x}" "${3:-}" "${4:-}"
    # check changes nothing, so a file that matched in the first phase still matches.
    case $call-$phase-${matching_files:-} in
        check-want-*"$1>$2<$1"*) if ! will_provide content "$1"; then same "$1" && return 0; fi ;;
    esac
    if has_content "$1" "$2" "$3"; then
        if [ "$phase" = need ]; then matching_files="${matching_files:-}$1>$2<$1"; else same "$1"; fi
        # A manual edit has since been added to the description.
        if [ "$phase-$call-$4$stage" = want-apply- ] && ! is_ours "$1"; then take_over "$1" "$2"; fi
        return 0
    fi
    if [ "$phase" = need ] && [ -z "$4$overwrite" ] && ! is_ours "$1"; then
        need_failed {{ fault("file.by_hand", path=v("$1")) }} {{ m("file.by_hand_do", again=v("$again")) }} \
            "$(print_manual_edits "$1" "$3")"
    fi
    if [ -e "$1" ] || will_provide content "$1"; then content_how={{ m("file.change") }}; else content_how={{ m("file.create") }}; fi
    content_change=$(printf '%s' "$2" | with_planned_file "$1" diff_to_input 3 | hide_in_change "$1" "$3" "$4")
    path_differs "$1" "$content_how" "$content_change" write_file "$@"
    if [ "$call $phase" = 'check want' ]; then provide_content "$1" "$2"; fi
}

# has_content PATH CONTENT MODE: returns whether the file has this content and mode. A missing final newline is ignored.
has_content() {
    if will_provide content "$1"; then
        [ "$(read_planned_file "$1" && printf x)" = "${2}x" ]
        return
    fi
    if [ ! -f "$1" ] || [ -L "$1" ]; then return 1; fi
    if [ -n "$3" ] && [ -z "$(find "$1" -prune -perm "$3")" ]; then return 1; fi
    [ "$(cat "$1")$line_break" = "$2" ] || printf '%s' "$2" 2>/dev/null | cmp -s - "$1"
} 2>/dev/null

# path_differs WHAT HOW DIFFERENCE FUNCTION PATH [CONTENT [MODE [edited]]]: works like "differs" for a path. In the
# first phase it tests whether PATH can be replaced, and during a network change it stages the file.
path_differs() {
    if [ -z "$stage" ]; then touched="$touched $on_change"; fi
    case $phase$stage in
        need)
            need_safe "$5"
{% if has_host_code %}
            case $4:${7:-} in
                write_file:link) ;;
                write_file:*) remember_candidate "$5" printf %s "$6" ;;
                remove_file:*) remember_candidate "$5" ;;
            esac
{% endif %}
            ;;
        want) if [ "$call" = verify ]; then report_path_fault "$@"; else differs "$@"; fi ;;
        *)
            require_planned "$@"
            # A new directory comes with its first file.
            if [ "$4" = make_directory ]; then
                staged_directories="${staged_directories:-} $1"
            else
                stage_file "$5" "${6:-}" "${8:-}"
            fi
            ;;
    esac
}

# report_path_fault WHAT HOW DIFF FUNCTION PATH [CONTENT [MODE]]: fails verify on a difference; see path_differs.
report_path_fault() {
    if has_watched_secrets "$3"; then set -- "$1" "$2" "$(add_checksum "$3" "$(sum_of "$5")")" "$4" "$5"; fi
    if [ "$4" = remove_file ]; then
        failed {{ fault("file.unwanted", path=v("$1")) }} diff "$3"
    elif [ "${7:-}" = link ]; then
        failed {{ fault("file.wrong_link", path=v("$5"), target=v("$6")) }}
    elif [ -e "$5" ]; then
        failed {{ fault("file.differs", path=v("$1")) }} diff "$3"
    else
        failed {{ fault("file.missing", path=v("$1")) }} diff "$3"
    fi
}

# want_link PATH TARGET: ensures that PATH is a symbolic link to TARGET, or to an identical file.
want_link() {
    if [ ! -L "$1" ] || { [ "$phase" = want ] && ! cmp -s "$1" "$2" 2>/dev/null; }; then
        path_differs "$1 -> $2" {{ m("file.link") }} '' write_file "$1" "$2" link
    elif [ "$phase" = want ]; then
        same "$1 -> $2"
    fi
}

# is_there PATH: returns whether PATH exists, even as a dangling link.
is_there() {
    [ -e "$1" ] || [ -L "$1" ]
}

# existing PATH: prints PATH if it is a file, and /dev/null otherwise.
existing() {
    if [ -f "$1" ]; then printf '%s\n' "$1"; else printf '/dev/null\n'; fi
}

# beside PATH: prints the name of the temporary file that will replace PATH.
beside() {
    printf '%s\n' "${1%/*}/.${1##*/}.pvegen"
}

# difference OLD NEW [PATH [OWN-SIGNS]]: prints a unified diff without its two header lines, and without secrets. The
# files are versions of PATH, which defaults to NEW. See hide_secrets.
difference() {
    diff -a -u "$(existing "$1")" "$(existing "$2")" | tail -n +3 | hide_secrets diff "${3:-$2}" "${4:-}"
}

# print_manual_edits PATH MODE: prints the diff from the content that we wrote last to the present one.
print_manual_edits() {
    if is_merged_file "$@" || is_private_file "$@"; then set -- "$1" ''; else set -- "$1" '- '; fi
    difference "$state_dir/written$1" "$1" "$1" "$2"
}

# sum_of PATH: prints the SHA-256 of a file's content or of a link's target name, and nothing for anything else.
sum_of() {
    if [ -L "$1" ]; then
        printf '%s' "$(readlink "$1")" | sha256sum | cut -c -64
    elif [ -f "$1" ]; then
        sha256sum <"$1" | cut -c -64
    fi
}

# is_first PATH: returns whether PATH is as it was before our first change.
is_first() {
    present_checksum=$(sum_of "$1")
    # A file that cannot be read must not pass for a missing one.
    if [ -z "$present_checksum" ] && [ -f "$1" ]; then return 1; fi
    [ "$present_checksum" = "$(sum_of "$state_dir/first$1")" ]
}

# print_path_pattern PATH: prints a regular expression that matches the lines for PATH in the store's lists.
print_path_pattern() {
    printf '%s\n' " $1" | sed 's/[.*\[]/\\&/g; s/$/$/'
}

# is_path_in_store PATH: returns whether any step has recorded PATH. Stops the run if that cannot be read.
is_path_in_store() {
    stored_path_pattern=$(print_path_pattern "$1") || stop_for_records
    grep -q -e "$stored_path_pattern" "$state_dir/paths"
    case $? in 0) ;; 1) return 1 ;; *) stop_for_records ;; esac
}

# is_listed_for PATH FILE: returns whether FILE contains the original of PATH, or a content that the store records for
# PATH.
is_listed_for() {
    cmp -s "$2" "$state_dir/first$1" || grep -q -e " $(sum_of "$2")$(print_path_pattern "$1")" "$state_dir/paths"
}

# is_ours PATH: returns whether PATH contains the original or something that we wrote, and nobody has edited it since.
is_ours() {
    if ! is_there "$1"; then return 0; fi
    # Scripts up to 0.2.0 used the file "index".
    our_lines=$(grep -s -h -e "$(print_path_pattern "$1")" "$state_dir/paths" "$state_dir/index")
    if [ -z "$our_lines" ]; then return 0; fi
{% if has_host_code %}
    if is_rewritten_source_file "$1"; then return 0; fi
{% endif %}
    if [ -n "$(find "$1" -prune -type f -newer "$state_dir/written$1" 2>/dev/null)" ]; then
        # If it was modified after our last write, even an earlier content of ours is a deliberate edit.
        cmp -s "$1" "$state_dir/written$1" || return 1
    fi
    case $our_lines in *"$(sum_of "$1")"*) ;; *) is_first "$1" ;; esac
}

# need_safe PATH: requires that the file can be replaced without losing anything.
need_safe() {
    if ! need_replaceable "$1" || ! is_there "$1"; then
        return 0
    elif [ -L "$1" ] || [ ! -f "$1" ]; then
        kind=$(stat -c %F "$1")
        need_failed {{ fault("file.not_plain", path=v("$1"), kind=v("$kind")) }} {{ m("file.not_plain_do") }}
    elif [ -z "$overwrite" ] && [ -n "$(find "$1" -prune -type f -links +1)" ]; then
        need_failed {{ fault("file.hard_links", path=v("$1")) }} {{ m("file.hard_links_do", path=v("$1"), again=v("$again")) }}
    fi
}

# need_replaceable PATH: requires that the file system allows replacing PATH, and returns whether it does.
need_replaceable() {
    place=${1%/*}
    until [ -d "$place/" ]; do place=${place%/*}; done
    # A [[file]] may be directly in a user's directory, because write_host_file follows no link there.
    if [ "${step#apt-} $place" = "files ${1%/*}" ]; then tested_part=parents; else tested_part=all; fi
    if is_in_mount_table "$1"; then
        need_failed {{ fault("file.mounted", path=v("$1")) }} {{ m("file.mounted_do", path=v("$1")) }}
    elif ! ask_once is_closed_to_users "$place" "$tested_part"; then
        need_failed {{ fault("file.open_place", path=v("$1"), directory=v("$open_place")) }} {{ m("file.open_place_do", directory=v("$open_place")) }}
    elif ! ask_once is_unprotected "$place" || ! is_unprotected "$1"; then
        need_failed {{ fault("file.protected", path=v("$protected")) }} {{ m("file.protected_do", path=v("$protected")) }}
    elif [ -z "${full:-}" ] && ! ask_once is_writable_directory "$place"; then # otherwise need_space has reported it
        need_failed {{ fault("file.read_only", path=v("$1"), directory=v("$place")) }} {{ m("file.read_only_do", directory=v("$place")) }}
    else
        return 0
    fi
    return 1
}

# is_in_mount_table PATH: returns whether the kernel's list of mounts names PATH.
is_in_mount_table() {
    ask_once read_mount_table
    case $mount_table in *" $1 "*) ;; *) return 1 ;; esac
}

# read_mount_table: sets $mount_table.
read_mount_table() {
    mount_table=$(cat /proc/self/mounts)
}

# is_closed_to_users DIRECTORY all|parents: returns whether only root can write to the directory and its parents, or to
# the parents alone. A user who can write to one can replace the directories below it. Sets $open_place to that one.
is_closed_to_users() {
    above=/
    directory=$(cd -P "$1/" && pwd -P)
    if [ "$2" = parents ]; then directory=${directory%/*}; fi
    while [ -n "${directory%/}" ]; do
        above="$above $directory"
        directory=${directory%/*}
    done
    # shellcheck disable=SC2086 # split into words
    open_place=$(others_write $above | head -n 1)
    [ -z "$open_place" ]
}

# is_unprotected PATH: returns whether PATH is neither immutable nor append-only. Otherwise it sets $protected.
is_unprotected() {
    if ! is_there "$1"; then return 0; fi
    protected=$(lsattr -d "$1" 2>/dev/null | awk '$1 ~ /[ai]/ { print $2; exit }')
    [ -z "$protected" ]
}

# is_writable_directory DIRECTORY: returns whether root can write to it, which it cannot on a read-only file system.
is_writable_directory() {
    [ -z "$(find "$1/" -prune ! -writable)" ]
}

# passes_sshd_test NEW PATH: returns false if PATH is the sshd configuration and sshd rejects NEW, which would lock
# everyone out.
passes_sshd_test() {
    [ "$2" != "$sshd_config" ] || sshd_accepts "$1"
}

# others_write DIRECTORY...: prints the arguments that are not directories, or that users other than root can write to.
others_write() {
    find "$@" -prune ! '(' -type d -user 0 ! -perm -020 ! -perm -002 ')'
}
