# The advice for a Ceph that does not answer. Without more than half of its monitors it never will, and so it cannot
# remove the lost ones either. The administrator types the repair: no script edits a monitor's store.

# list_monitor_states: prints "found NAME MEMBER" for each monitor store on an online member. Each other monitor in
# ceph.conf is "lost NAME" if its node is dead and leaves, or has no store. Otherwise it is "unknown NAME".
list_monitor_states() {
    found_monitors=' ' asked_members=' '
    for monitor_node in $(list_members); do
        monitor_stores=$(list_local_daemons "$monitor_node" mon) || continue
        asked_members="$asked_members$monitor_node "
        for monitor_name in $monitor_stores; do
            found_monitors="$found_monitors$monitor_name "
            echo "found $monitor_name $monitor_node"
        done
    done
    for monitor_name in $(read_ceph_conf | sed -n 's/^mon[.]\([^ ]*\)$/\1/p'); do
        case $found_monitors in *" $monitor_name "*) continue ;; *) ;; esac
        if is_monitor_lost "$monitor_name" "$asked_members"; then
            echo "lost $monitor_name"
        else
            echo "unknown $monitor_name"
        fi
    done
}

# is_monitor_lost NODE ASKED-MEMBERS: for a monitor whose store was not found.
is_monitor_lost() {
    case $2 in *" $1 "*) return 0 ;; *) ;; esac
    case "$leaving_nodes " in *" $1 "*) ! is_up "$1" ;; *) return 1 ;; esac
}

explain_silent_ceph() {
    monitor_states=$(list_monitor_states)
    lost_monitors=$(printf '%s\n' "$monitor_states" | sed -n 's/^lost //p' | paste -s -d ' ' -)
    lost_count=$(printf '%s\n' "$monitor_states" | grep -c -e '^lost ')
    monitor_count=$(printf '%s\n' "$monitor_states" | grep -c -e .)
    surviving_stores=$(printf '%s\n' "$monitor_states" | sed -n 's/^found //p')
    unknown_monitors=$(printf '%s\n' "$monitor_states" | sed -n 's/^unknown //p' | paste -s -d ' ' -)
    if [ "$lost_count" = 0 ] || [ $((lost_count * 2)) -lt "$monitor_count" ]; then
        echo 'Ceph does not answer. More than half of its monitors must run. See: ceph -s'
        echo 'If they are lost, follow docs/ceph-recovery.md.'
        return
    fi
    echo "Ceph cannot answer, because $lost_count of its $monitor_count monitors are lost: $lost_monitors. Erase no OSD disk."
    if [ -n "$unknown_monitors" ]; then
        echo "The repair needs all other monitors. Start the nodes of: $unknown_monitors. See also docs/ceph-recovery.md."
    elif [ -z "$surviving_stores" ]; then
        echo 'Rebuild a monitor from the OSDs, as docs/ceph-recovery.md describes.'
    else
        echo 'Remove them from the monitor map. Stop at the first command that fails; docs/ceph-recovery.md has the details.'
        print_monitor_repair "$lost_monitors" "$surviving_stores"
    fi
}

# print_monitor_repair LOST-NAMES STORES: STORES has a line "NAME MEMBER" for each surviving monitor. All stay stopped
# until each has the new map. ceph-mon runs as root here, so the files that it writes must go back to the user ceph.
print_monitor_repair() {
    printf '%s\n' "$2" | awk -v lost="$1" -v date="$(date +%Y%m%d-%H%M%S)" '
        function print_command(member, command) {
            if (member != last_member) print "On " member ":"
            last_member = member
            print "  " command
        }
        { names[NR] = $1; members[NR] = $2 }
        END {
            gsub(/ /, " --rm ", lost)
            for (i = 1; i <= NR; i++) print_command(members[i], "systemctl stop ceph-mon@" names[i])
            for (i = 1; i <= NR; i++) {
                store = "/var/lib/ceph/mon/ceph-" names[i]
                print_command(members[i], "cp -a " store " /root/mon-" names[i] "-" date)
                print_command(members[i], "ceph-mon -i " names[i] " --extract-monmap /root/monmap")
                print_command(members[i], "monmaptool /root/monmap --rm " lost)
                print_command(members[i], "ceph-mon -i " names[i] " --inject-monmap /root/monmap")
                print_command(members[i], "chown -R ceph:ceph " store)
            }
            for (i = 1; i <= NR; i++) print_command(members[i], "systemctl start ceph-mon@" names[i])
        }'
    echo 'Leave ceph.conf as it is: this step corrects it once Ceph answers.'
}
