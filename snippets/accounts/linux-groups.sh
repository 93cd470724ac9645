# ---------------------------------------------------------------------------
# The groups of [[linux_group]].
# CHAPTER linux-groups {{ digest }}

# want_linux_group NAME GID: ensures that the group exists. Without a GID it is a system group, so that it does not take
# the number of a later account.
want_linux_group() {
    present_gid=$(getent group "$1" | cut -d : -f 3)
    if [ -z "$present_gid" ]; then provide group "$1"; fi
    if [ "$phase" = need ]; then
        need_gid "$1" "$2" "$present_gid"
    elif [ -n "$present_gid" ] && [ "${2:-$present_gid}" = "$present_gid" ]; then
        same "linux-group/$1"
    elif [ -z "$present_gid" ]; then
        if [ -n "$2" ]; then set -- "$1" -g "$2"; else set -- "$1" -r; fi
        differs {{ fault("group.missing", group=v("$1")) }} "linux-group/$1" {{ m("file.create") }} '' \
            run "linux-group/$1" groupadd "$2" ${3:+"$3"} "$1"
    elif is_changing; then
        # A package has created it since the first phase.
        stop {{ m("group.other_gid", group=v("$1"), found=v("$present_gid")) }} {{ m("group.other_gid_do") }}
    fi
}

# need_gid NAME GID PRESENT-GID: requires that the group has this GID, or can get it.
need_gid() {
    if [ -z "$2" ] || [ "$2" = "$3" ]; then
        return 0
    elif [ -n "$3" ]; then
        need_failed {{ fault("group.other_gid", group=v("$1"), found=v("$3")) }} {{ m("group.other_gid_do") }}
    elif getent group "$2" >/dev/null; then
        need_failed {{ fault("group.gid_taken", group=v("$1"), gid=v("$2")) }} {{ m("group.gid_taken_do", gid=v("$2")) }}
    fi
}
