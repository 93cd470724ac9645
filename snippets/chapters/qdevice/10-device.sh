# ---------------------------------------------------------------------------
# The quorum device: a host outside of the cluster that votes, too. pvecm sets it up on all nodes at once.
# CHAPTER qdevice {{ digest }}

# want_device NODE ADDRESS [--force]: has the host there vote; the script of that node, the last to join, sets it up.
want_device() {
    device_maker=$1 device=$2 device_made='' actual=''
    shift
    # What a setup has left that was broken off.
    if [ "$#" = 1 ] && [ -d /etc/corosync/qdevice/net/nssdb ]; then set -- "$@" --force; fi
    if [ "$phase" = need ]; then
        need_packages corosync-qdevice
        return 0
    fi
    look_member
    outsiders=''
    for other in "$node" $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then outsiders="${outsiders:+$outsiders, }${other%%=*}"; fi
    done
    if [ -n "$outsiders" ]; then
        point ok {{ m("qdevice.described", address=v("$device")) }} {{ m("qdevice.later", nodes=v("$outsiders")) }}
        return 0
    elif has_device; then
        same {{ m("qdevice.described", address=v("$device")) }}
    elif [ -n "$device_now" ]; then
        device_waits {{ m("qdevice.other", there=v("$device_now")) }}
    elif [ "$call" != verify ] && [ "$node" != "$device_maker" ]; then
        point ok {{ m("qdevice.described", address=v("$device")) }} {{ m("qdevice.of_other", node=v("$device_maker")) }}
    elif [ "$call" != verify ] && ssh_to "$device" 'command -v corosync-qnetd-certutil' >/dev/null 2>&1; then
        differs {{ m("qdevice.described", address=v("$device")) }} {{ m("unit.to_run", command=v("pvecm qdevice setup $*")) }} '' set_up_device "$@"
        device_made=yes
    else
        device_waits {{ m("qdevice.by_hand", command=v("pvecm qdevice setup $*")) }}
    fi
    # A device that is down keeps no node from being changed; verify says it.
    if [ "$call" = verify ] && has_device || [ -n "$device_made" ]; then
        expect {{ check("qdevice.votes") }} 30 {{ m("qdevice.votes_do", address=v("$device")) }} device_votes
    fi
}

# device_waits HOW: tells that people have to do it.
device_waits() {
    leave_to_people {{ check("qdevice.described", address=v("$device")) }} "$1" "$1" false
}

# has_device: tells whether the cluster has this one, and sets $device_now to the one that it has.
has_device() {
    look_member
    device_now=$(sed -n 's/^[[:blank:]]*host:[[:blank:]]*//p' "$(existing "$member_file")")
    [ "$device_now" = "$device" ]
}

# device_votes: tells whether this node has a connection to it ("A", alive), and gets its vote.
device_votes() {
    actual=$(corosync-quorumtool -siH 2>&1 | sed '1,/^Membership/d')
    printf '%s\n' "$actual" 2>/dev/null | grep -q -E -e ' A,V,[^ ]+ .*[(]local[)]' &&
        printf '%s\n' "$actual" 2>/dev/null | grep -q -E -e '^0x0+ +[1-9][0-9]* +Qdevice'
}
