# --- Testing whether a file can be replaced safely
{!# A file is replaced by renaming a new one over it. ask_once skips a test that has already succeeded. $full names the
    places that need_space has found full or read-only. The steps "files" and "apt-files" write the [[file]]
    entries. #!}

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
    tested_part=all
    if [ "${step#apt-}" = files ] && [ "$place" = "${1%/*}" ]; then tested_part=parents; fi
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
