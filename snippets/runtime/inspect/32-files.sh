# --- Files: what is wanted is compared, shown, and put in place

# want_content PATH CONTENT MODE [edited]: the file has this content, but for an x at its end: without that, what made
# the content has failed. In an "edited" file others have lines, too.
want_content() {
    if [ -z "$2" ]; then stop {{ m("file.unmade", path=v("$1")) }} {{ m("file.unmade_do") }}; fi
    set -- "$1" "${2%x}" "${3:-}" "${4:-}"
    # What check has found alike with the requirements still is: it changes nothing.
    case $call-$phase-${alike:-} in check-want-*"$1>$2<$1"*) same "$1" && return 0 ;; esac
    if has_content "$1" "$2" "$3"; then
        if [ "$phase" = need ]; then alike="${alike:-}$1>$2<$1"; else same "$1"; fi
        # What somebody wrote by hand is described by now.
        if [ "$phase-$call-$4$stage" = want-apply- ] && ! is_ours "$1"; then take_over "$1" "$2"; fi
        return 0
    fi
    if [ "$phase" = need ] && [ -z "$4$overwrite" ] && ! is_ours "$1"; then
        need_failed {{ fault("file.by_hand", path=v("$1")) }} {{ m("file.by_hand_do", again=v("$again")) }} \
            "$(difference "$state_dir/written$1" "$1")"
    fi
    if [ -e "$1" ]; then content_how={{ m("file.change") }}; else content_how={{ m("file.create") }}; fi
    path_differs "$1" "$content_how" "$(printf '%s' "$2" | difference "$1" -)" write_file "$@"
}

# has_content PATH CONTENT MODE: the file has both. The last line may lack its end.
has_content() {
    if [ ! -f "$1" ] || [ -L "$1" ]; then return 1; fi
    if [ -n "$3" ] && [ -z "$(find "$1" -prune -perm "$3")" ]; then return 1; fi
    [ "$(cat "$1")$line_break" = "$2" ] || printf '%s' "$2" | cmp -s - "$1"
} 2>/dev/null

# path_differs WHAT HOW DIFFERENCE HAND PATH [CONTENT [MODE [edited]]]: see differs; the network's files are staged.
path_differs() {
    if [ -z "$stage" ]; then touched="$touched $on_change"; fi
    case $phase$stage in
        need) need_safe "$5" ;;
        want) if [ "$call" = verify ]; then report_path_fault "$@"; else differs "$@"; fi ;;
        *) stage_file "$5" "${6:-}" "${8:-}" ;;
    esac
}

# report_path_fault WHAT HOW DIFF FUNCTION PATH [CONTENT [MODE]]: fails verify on a difference; see path_differs.
report_path_fault() {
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

# want_link PATH TARGET: the path is a symbolic link to what is at the target.
want_link() {
    if [ ! -L "$1" ] || { [ "$phase" = want ] && ! cmp -s "$1" "$2" 2>/dev/null; }; then
        path_differs "$1 -> $2" {{ m("file.link") }} '' write_file "$1" "$2" link
    elif [ "$phase" = want ]; then
        same "$1 -> $2"
    fi
}

# is_there PATH: something is there, if only a link that leads nowhere.
is_there() {
    [ -e "$1" ] || [ -L "$1" ]
}

# existing PATH: prints the path, or that of an empty file where there is no file.
existing() {
    if [ -f "$1" ]; then printf '%s\n' "$1"; else printf '/dev/null\n'; fi
}

# beside PATH: prints the name under which we make a new file, to put it in the place of the old one.
beside() {
    printf '%s\n' "${1%/*}/.${1##*/}.pvegen"
}

# difference PATH OTHER: prints a unified diff without its two lines of file names.
difference() {
    diff -u "$(existing "$1")" "$2" | tail -n +3
}

# sum_of PATH: prints the SHA-256 of the file, or of where the link leads; nothing where neither is there.
sum_of() {
    if [ -L "$1" ]; then
        printf '%s' "$(readlink "$1")" | sha256sum
    elif [ -f "$1" ]; then
        sha256sum <"$1"
    fi | cut -c -64
}

# is_first PATH: it is as it was before our first change.
is_first() {
    [ "$(sum_of "$1")" = "$(sum_of "$state_dir/first$1")" ]
}

# at_end PATH: prints the regular expression for the lines of the store's lists that end in the path.
at_end() {
    printf '%s\n' " $1" | sed 's/[.*\[]/\\&/g; s/$/$/'
}

# is_listed_for PATH FILE: the file has the original of that path, or a content whose digest the store lists for it.
is_listed_for() {
    cmp -s "$2" "$state_dir/first$1" || grep -q -e " $(sum_of "$2")$(at_end "$1")" "$state_dir/paths"
}

# is_ours PATH: what is there is the original or something that we wrote, and nobody has touched it since.
is_ours() {
    # Scripts up to 0.2.0 had an index.
    our_lines=$(grep -s -h -e "$(at_end "$1")" "$state_dir/paths" "$state_dir/index")
    if [ -z "$our_lines" ] || ! is_there "$1"; then return 0; fi
    if [ -n "$(find "$1" -prune -type f -newer "$state_dir/written$1" 2>/dev/null)" ]; then
        # Touched since then, an earlier text of ours is somebody's choice by now.
        cmp -s "$1" "$state_dir/written$1" || return 1
    fi
    case $our_lines in *"$(sum_of "$1")"*) ;; *) is_first "$1" ;; esac
}

# need_safe PATH: the file can be replaced without a loss.
need_safe() {
    kind=$(stat -c %F "$1" 2>/dev/null)
    if ! need_replaceable "$1"; then
        return 0
    elif [ -n "${kind%%regular*}" ]; then
        need_failed {{ fault("file.not_plain", path=v("$1"), kind=v("$kind")) }} {{ m("file.not_plain_do") }}
    elif [ -z "$overwrite" ] && [ -n "$(find "$(existing "$1")" -prune -type f -links +1)" ]; then
        need_failed {{ fault("file.hard_links", path=v("$1")) }} {{ m("file.hard_links_do", path=v("$1"), again=v("$again")) }}
    fi
}

# need_replaceable PATH: nothing keeps a file from being replaced there; false where something does.
need_replaceable() {
    place=${1%/*}
    until [ -d "$place/" ]; do place=${place%/*}; done
    # Whoever can write to a directory above can put another one below it.
    above=/
    directory=$(cd -P "$place/" && pwd -P)
    while [ -n "${directory%/}" ]; do
        above="$above $directory"
        directory=${directory%/*}
    done
    # shellcheck disable=SC2086 # they are words
    open_place=$(others_write $above | head -n 1)
    protected=$(lsattr -d "$place" "$1" 2>/dev/null | awk '$1 ~ /[ai]/ { print $2; exit }')
    if grep -q -F -e " $1 " /proc/self/mounts; then
        need_failed {{ fault("file.mounted", path=v("$1")) }} {{ m("file.mounted_do", path=v("$1")) }}
    elif [ -n "$open_place" ]; then
        need_failed {{ fault("file.open_place", path=v("$1"), directory=v("$open_place")) }} {{ m("file.open_place_do", directory=v("$open_place")) }}
    elif [ -n "$protected" ]; then
        need_failed {{ fault("file.protected", path=v("$protected")) }} {{ m("file.protected_do", path=v("$protected")) }}
    elif [ -z "${full:-}" ] && [ -n "$(find "$place/" -prune ! -writable)" ]; then # else need_space has said so
        need_failed {{ fault("file.read_only", path=v("$1"), directory=v("$place")) }} {{ m("file.read_only_do", directory=v("$place")) }}
    else
        return 0
    fi
    return 1
}

# is_accepted NEW PATH: whether sshd can read what is to be its configuration: without it nobody could log in.
is_accepted() {
    [ "$2" != "$sshd_config" ] || sshd_accepts "$1"
}

# others_write DIRECTORY...: prints those of them that are none, or not root's alone to write to.
others_write() {
    find "$@" -prune ! '(' -type d -user 0 ! -perm -020 ! -perm -002 ')'
}
