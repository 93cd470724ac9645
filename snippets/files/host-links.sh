# ---------------------------------------------------------------------------
# The links and the absent paths of [[file]]. The file or link that they displace is kept as the original.
# is_ours is true unless someone has changed the path since we wrote it. is_first is true if it equals the original.
# CHAPTER host-links {{ digest }}
{!# remember_candidate records the future state of a path for later tests. record_follow_up stores $on_change for the
    undo. #!}

# want_host_link PATH TARGET: ensures that PATH is a symbolic link to TARGET.
want_host_link() {
    provide file "$1"
    if [ -L "$1" ] && [ "$(readlink "$1")" = "$2" ]; then
        want_path_record "$1" print_link_target
        # A manual change has since been added to the description.
        if is_changing && ! is_ours "$1"; then take_over "$1" "$2"; fi
        record_follow_up "$1"
        return 0
    fi
    if report_displacement_obstacle "$1"; then return 0; fi
    require_twice need_displaceable "$1"
    provide change "$1"
    if [ "$phase" = need ]; then
        remember_candidate "$1" print_linked_file "$1" "$2"
    else
        path_differs "$1 -> $2" {{ m("file.link") }} '' write_host_link "$1" "$2" link
    fi
}

# want_no_host_file PATH: ensures that no file or link is at PATH. It never removes a directory.
want_no_host_file() {
    if is_there "$1"; then
        if report_displacement_obstacle "$1"; then return 0; fi
        require_twice need_displaceable "$1"
        if postpone_hook absent "${on_change:--}" "$1"; then return 0; fi
    elif ! may_be_created_earlier "$1"; then
        if [ "$phase" = want ]; then same {{ m("file.absent", path=v("$1")) }}; fi
        record_follow_up "$1"
        return 0
    fi
    remove_unwanted_file "$1"
}

# remove_unwanted_file PATH: handles the removal as a change, or tests its requirements.
remove_unwanted_file() {
    if is_there "$1"; then removal_how={{ m("file.remove") }}; else removal_how={{ m("files.remove_if_created") }}; fi
    provide change "$1"
    if [ "$phase" = want ]; then
        touched="$touched $on_change"
        differs {{ fault("file.unwanted", path=v("$1")) }} "$1" "$removal_how" '' remove_host_file "$1"
    elif is_there "$1"; then
        need_unused_unit_file "$1"
        remember_candidate "$1"
    fi
}

# report_displacement_obstacle PATH: returns whether PATH is something that must not be removed, and reports that.
report_displacement_obstacle() {
    if is_there "$1" && [ ! -L "$1" ] && [ ! -f "$1" ]; then
        found_kind=$(stat -c %F "$1")
        report_obstacle "$1" {{ fault("file.not_plain", path=v("$1"), kind=v("$found_kind")) }} {{ m("files.not_removed_do") }}
    elif [ -n "$overwrite" ] || is_ours "$1" || is_first "$1" || is_login_banner "$1" || is_packaged_file "$1"; then
        return 1
    else
        report_obstacle "$1" {{ fault("file.by_hand", path=v("$1")) }} {{ m("file.by_hand_do", again=v("$again")) }}
    fi
}

# need_displaceable PATH: requires that the file system allows replacing or removing PATH.
need_displaceable() {
    if need_real_path "$1" && need_no_file_above "$1"; then need_replaceable "$1"; fi
    need_no_line_record "$1"
}

# print_link_target PATH: prints the target of the link, as the store keeps it.
print_link_target() {
    readlink -n "$1"
}

# print_linked_file PATH TARGET: prints the content that a link at PATH would lead to now, if that is a file.
print_linked_file() {
    case $2 in /*) cat "$(existing "$2")" ;; *) cat "$(existing "${1%/*}/$2")" ;; esac
}

# describe_write_host_link PATH TARGET: describes a new link, for a plan.
describe_write_host_link() {
    describe_present_file "$1"
    printf 'link %s\n' "$2"
}

# describe_remove_host_file PATH: describes the removal of a file or a link, for a plan.
describe_remove_host_file() {
    describe_present_file "$1"
    printf 'after none\n'
}
