# --- The login to the QDevice host
# A node's script sets up the QDevice only if root can log in to its host by key. So this script logs in there first, as
# to a new node, and authorizes that node's key, as "pvecm qdevice setup" does with ssh-copy-id.
{!# $qdevice_address is the described address, or empty. #!}

# log_in_to_qdevice_host: opens the shared login if a planned setup needs it, and checks the host. After a failure the
# run goes on, and the node's script leaves the setup as a task.
log_in_to_qdevice_host() {
    qdevice_maker=$(find_qdevice_maker)
    if [ -z "$qdevice_maker" ] || ! has_terminal || [ -n "$yes" ]; then return 0; fi
    if can_log_in_to_qdevice_host "$qdevice_maker"; then return 0; fi
    print_wrapped "Logging in to the QDevice host at $qdevice_address ..."
    if open_qdevice_login && check_qdevice_host; then
        true >"$results/qdevice-ready"
        # The node has planned without that login, so it lists the setup as a manual task too.
        export automated_command='pvecm qdevice setup'
    else
        print_wrapped 'This run cannot set up the QDevice. Fix its host, and run this command again.'
    fi
}

# find_qdevice_maker: prints the node whose plan has the setup, if there is one.
find_qdevice_maker() {
    for making_node in $driven_nodes; do
        if grep -q -s -e '^change qdevice cluster ' "$results/$making_node.plan"; then echo "$making_node"; fi
    done
}

# can_log_in_to_qdevice_host NODE
can_log_in_to_qdevice_host() {
    on_node "$1" ssh -n -o BatchMode=yes -o ConnectTimeout=10 "root@$qdevice_address" true </dev/null >/dev/null 2>&1
}

open_qdevice_login() {
    run_outside_ssh "$qdevice_address" true -M -o ControlPersist=3600 -o BatchMode=no </dev/null >/dev/null 2>/dev/tty 7>&-
}

# check_qdevice_host: runs qdevice_host.sh there, which changes nothing, and prints its failures.
check_qdevice_host() {
    run_outside_ssh "$qdevice_address" 'sh -s' <"$folder/qdevice_host.sh" >"$results/qdevice" 7>&- && return 0
    # A node script has its results in subtests.
    sed 's/^/    /' "$results/qdevice" >"$results/QDevice.output"
    print_findings QDevice
    return 1
}

# admit_to_qdevice_host NODE: lets root on the node log in to the QDevice host, if its approved plan has the setup.
admit_to_qdevice_host() {
    if [ ! -e "$results/qdevice-ready" ] || [ "$1" != "$(find_qdevice_maker)" ]; then return 0; fi
    exchange_qdevice_keys "$1" 2>"$results/error" 7>&- ||
        fail_on_node "$1" "its key cannot be authorized on the QDevice host: $(print_last_error)"
    rm -f "$results/qdevice-ready"
    unset automated_command
}

# exchange_qdevice_keys NODE
exchange_qdevice_keys() {
    maker_key=$(on_node "$1" sh -c 'echo; cat /root/.ssh/id_rsa.pub' </dev/null | select_keys)
    qdevice_keys=$(run_outside_ssh "$qdevice_address" "$(quote_words sh -c "echo; $host_keys_program")" </dev/null | select_keys)
    if [ -z "$maker_key" ] || [ -z "$qdevice_keys" ]; then return 1; fi
    printf '%s\n' "$qdevice_keys" | sed "s/^/$qdevice_address /" | on_node "$1" sh -c "$known_hosts_program" >/dev/null ||
        return 1
    # shellcheck disable=SC2016 # for the host's shell
    run_outside_ssh "$qdevice_address" "$(quote_words sh -c '
        key=$1 comment=$2
        umask 077
        mkdir -p ~/.ssh && cd ~/.ssh || exit
        if grep -q -s -F -x -e "$key $comment" authorized_keys; then exit; fi
        [ ! -s authorized_keys ] || [ -z "$(tail -c 1 authorized_keys)" ] || echo >>authorized_keys
        printf "%s\n" "$key $comment" >>authorized_keys' sh "$maker_key" "root@$1")" </dev/null >/dev/null
}
