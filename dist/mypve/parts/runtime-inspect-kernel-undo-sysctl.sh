# --- Undoing the step "sysctl". Its entries are the described keys, each with the value that it had before.

# undo_sysctl: removes the file, and restores the running values.
undo_sysctl() {
    undo_paths
    undo_entries undo_sysctl_value
}

# undo_sysctl_value KEY VALUE: gives a key that is no longer described its earlier value.
undo_sysctl_value() {
    # The key disappears with its module or interface.
    sysctl_found=$(read_sysctl "$1") || return 0
    if is_set_by_network "$1" "$sysctl_found"; then
        return 0
    elif [ "$sysctl_found" != "$2" ]; then
        has_changed_sysctls=yes
        report_sysctl_undo "$1" "$2"
    elif may_be_reset "$1"; then
        conditionally report_sysctl_undo "$1" "$2"
    fi
    if [ "$sysctl_found" != "$2" ] || [ "$call" = verify ]; then return 0; fi
    for sysctl_source in /etc/sysctl.conf /etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf; do
        if [ "$sysctl_source" = /etc/sysctl.d/zz-pvegen.conf ]; then continue; fi
        has_sysctl_line "$1=$2" "$sysctl_source" || continue
        note_warning "$sysctl_source has this deleted setting too, so it stays in effect: $1. To end it, remove it from that file."
    done
}

# may_be_reset KEY: returns whether the kernel may have overwritten the key when this run changed another one. A key
# such as net.ipv6.conf.all.disable_ipv6 also sets those of all interfaces, and vm.dirty_bytes clears vm.dirty_ratio.
may_be_reset() {
    case $1 in net.*.conf.* | net.ipv4.ip_forward | vm.dirty_* | vm.overcommit_*) ;; *) return 1 ;; esac
    [ -n "${has_changed_sysctls:-}" ]
}

# report_sysctl_undo KEY VALUE: handles a key that is no longer described, and lacks its earlier value.
report_sysctl_undo() {
    differs --fault "sysctl.undescribed|key=$1" "$1 is no longer described, but does not have its earlier value" "$1" 'restore the earlier value' \
        "$(format_sysctl_change "$sysctl_found" "$2")" restore_sysctl "$1"
}

# get_sysctl_path KEY: prints the key's file. A slash in a key stands for a dot (sysctl.d(5)).
get_sysctl_path() {
    printf '%s\n' "$1" | tr ./ /. | sed 's|^|/proc/sys/|'
}

# read_sysctl KEY: prints the running value, with single spaces between its words. Fails if it cannot be read.
read_sysctl() {
    sysctl_text=$(cat "$(get_sysctl_path "$1")" 2>/dev/null) || return 1
    printf '%s\n' "$sysctl_text" | paste -s -d ' ' - | awk '{ $1 = $1; print }'
}

# is_set_by_network KEY VALUE: returns whether the network configuration has this setting too, as it has IP forwarding
# for guests.
is_set_by_network() {
    has_sysctl_line "$1=$2" /etc/network/interfaces /etc/net/ifaces/*/sysctl.conf
}

# has_sysctl_line KEY=VALUE FILE...: returns whether one of the files has this setting outside a comment.
has_sysctl_line() {
    sysctl_line=$(printf '%s\n' "$1" | tr / .)
    shift
    cat "$@" 2>/dev/null | sed 's/#.*//; s/^ *;.*//; s/ *= */=/' | tr / . | grep -q -w -F -e "$sysctl_line"
}

# format_sysctl_change OLD NEW: prints both values for a report. Text that is not a number may be a secret.
format_sysctl_change() {
    case $1 in *[!0-9\ -]*) set -- '(hidden)' "$2" ;; esac
    case $2 in *[!0-9\ -]*) set -- "$1" '(hidden)' ;; esac
    printf '%s\n' "from $1 to $2"
}

