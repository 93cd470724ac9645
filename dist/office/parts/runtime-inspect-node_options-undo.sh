# --- Undoing node options. An entry is "OPTION VALUE": the value before our first change, or empty if it was unset. The
# store's file OPTION.applied has the checksum of the value that we applied last

# undo_node_options [KEPT-OPTIONS...]: returns the other options that we have set to their earlier values.
undo_node_options() {
    undo_entries undo_node_option "$@"
}

# undo_node_option OPTION VALUE: returns the option to this value, unless somebody else has changed it. Fails without
# pmxcfs, as it only seems unset.
undo_node_option() {
    if ! has_foreign_node_option "$1" "$2"; then
        compare_node_option "$1" "$2" --fault "node_options.remains|option=$1" "the node option $1 is no longer described, but does not have its earlier value" || return 1
    elif [ "$call" != verify ]; then
        note_warning "$1 of $node is no longer described. Its value stays, because it was changed outside pvegen."
    fi
    pmxcfs_is_up || return 1
    if is_changing; then forget_node_option_value "$1"; fi
}

# has_foreign_node_option OPTION EARLIER-VALUE: returns whether the option has neither that value nor ours. Scripts
# before 0.10.0 have recorded no checksum.
has_foreign_node_option() {
    if [ ! -f "$state_dir/$1.applied" ] || ! pmxcfs_is_up; then return 1; fi
    [ "$(get_node_option "$1")" != "$2" ] && ! has_applied_node_option "$1"
}

# has_applied_node_option OPTION: returns whether the option has the recorded checksum.
has_applied_node_option() {
    get_node_option "$1" | sha256sum | cmp -s - "$(existing "$state_dir/$1.applied")"
}

# compare_node_option OPTION VALUE --fault ID TEXT: handles a difference from this value. A plan also has the change if
# the present value is unknown: a node may find an earlier configuration of its own in the cluster that it joins.
compare_node_option() {
    if [ "$(get_node_option "$1")" != "$2" ]; then
        change_node_option "$@"
    elif is_cluster_state_unknown; then
        conditionally change_node_option "$@"
    fi
}

# change_node_option OPTION VALUE --fault ID TEXT: reports or makes the change to this value.
change_node_option() {
    option_how='set'
    if [ -z "$2" ]; then option_how='unset'; fi
    shown_option=$(get_node_option "$1")
    if [ "$1" = description ] && ! has_entry "$1"; then shown_option=${shown_option:+(hidden)}; fi
    wanted_option=$2
    if are_earlier_notes "$1" "$2"; then wanted_option='(hidden)'; fi
    option_difference=$(decode_escapes "$(printf '%s\n' "-$1=$shown_option" "+$1=$wanted_option")")
    differs "$3" "$4" "$5" "$1" "$option_how" "$option_difference" set_node_option "$1" "$2"
}

# are_earlier_notes OPTION VALUE: returns whether these are the notes from before our first change. No output shows
# them, because they may contain logins.
are_earlier_notes() {
    [ "$1" = description ] && [ -n "$2" ] && [ "$2" = "$(read_entry "$1")" ]
}

# get_node_option OPTION: prints its value, as read_node_options gives it.
get_node_option() {
    read_node_options <"$(existing /etc/pve/local/config)" | sed -n "s/^$1 //p"
}

# with_node_option OPTION VALUE COMMAND...: runs the command with the options of "pvenode config set" that set or unset
# it. A new MAC address for wake-on-LAN keeps the other parts of that option.
with_node_option() {
    option_name=$1 option_value=$2
    shift 2
    if [ -z "$option_value" ]; then
        "$@" --delete "$option_name"
    else
        "$@" "--$option_name" "$option_value$(get_node_option "$option_name-parts")"
    fi
}

# describe_set_node_option OPTION VALUE: describes the command, for a plan.
describe_set_node_option() {
    echo 'command pvenode'
    if are_earlier_notes "$1" "$2"; then set -- "$1" '(hidden)'; fi
    decode_escapes "$(with_node_option "$1" "$2" print_plan_command run pvenode config set)"
    if [ "$1" = description ] && ! has_entry "$1"; then get_node_option "$1" | print_value_checksums; fi
    print_change_difference
    if is_cluster_state_unknown; then echo 'mark unknown'; fi
}

