# --- Commands and files on the members. The programs in single quotes are for the node's shell
# Each node's last run leaves NODE.output (TAP), NODE.status, NODE.receipt and perhaps NODE.plan in $results.
# A node script exits with 0 (done), 1 (failed), 2 (something is pending) or 78 (refused); ssh itself with 255.
{!# $run_folder is this run's temporary folder on each node. Descriptor 7 holds this script's lock, and 4 its
    output. #!}

# log_in NODE COMMAND...: runs the command in a new login, with the key and the known hosts of Proxmox VE itself
# (ssh_info_to_command in PVE/SSHInfo.pm). It accepts and stores no new host key, whatever root's configuration says.
log_in() {
    ssh_node=$1
    shift
    ssh_address=$(get_member_address "$ssh_node")
    if [ -z "$ssh_address" ]; then echo 'the node is offline' >&2 && return 255; fi
    ssh_known_hosts=/etc/pve/nodes/$ssh_node/ssh_known_hosts
    [ -r "$ssh_known_hosts" ] || ssh_known_hosts=/root/.ssh/known_hosts
    ssh -T -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=20 -o ControlPath=none -o LogLevel=ERROR \
        -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o CheckHostIP=no -o "HostKeyAlias=$ssh_node" \
        -o "UserKnownHostsFile=$ssh_known_hosts" "root@$ssh_address" "$(quote_words "$@")" 4>&-
}

# on_node NODE COMMAND...: runs the command there. Nothing that it starts may keep this script's lock or output.
on_node() {
    if [ "$1" = "$here" ]; then
        shift
        "$@" 4>&- 7>&-
    elif is_word "$1" "$outside_nodes"; then
        run_outside_ssh "$1" "$(shift && quote_words "$@")" 7>&-
    else
        log_in "$@" 7>&-
    fi
}

# query_node NODE COMMAND...: works like on_node, for a command whose status or output is an answer. Status 255 is none,
# so it prints ssh's message then.
query_node() {
    on_node "$@" 2>"$results/error" && return 0
    set -- "$?" "$1"
    if [ "$1" = 255 ]; then print_wrapped "$2: $(print_last_error)" >&2; fi
    return "$1"
}

# need_answer STATUS NODE: ends the run if that status of query_node is no answer.
need_answer() {
    if [ "$1" = 255 ]; then fail_on_node "$2" 'the login has failed.'; fi
}

# prepare_node NODE: waits for the script of a killed run, removes that run's files, and uploads the node's script.
prepare_node() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        node=$1 run_folder=$2
        umask 077
        mkdir -p /run/pvegen || exit 1
        if ! flock -n /run/pvegen/lock true; then
            echo "$node: waiting for another pvegen script ..."
            flock -w 300 /run/pvegen/lock true || { echo "another pvegen script is still running" >&2; exit 1; }
        fi
        rm -rf "${run_folder%.*}".*
        mkdir "$run_folder"' sh "$1" "$run_folder" </dev/null &&
        put_file "$1" "$run_folder/$1.sh" "$folder/$1.sh"
}

# put_file NODE PATH SOURCE: replaces the node's file atomically.
put_file() {
    source_checksum=$(sha256sum <"$3")
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        path=$1 checksum=$2 new=$1.new.$$
        umask 077
        trap "rm -f $new" EXIT
        cat >"$new" && [ "$(sha256sum <"$new")" = "$checksum" ] || exit 1
        mv -f "$new" "$path"' sh "$2" "$source_checksum" <"$3"
}

# install_script NODE [COMMAND]: lets the script copy itself and update.sh to /root. Otherwise it prints why, and fails.
install_script() {
    update_script=''
    if is_bundled update.sh; then update_script=update.sh; fi
    # shellcheck disable=SC2016
    tar -c -h -f - -C "$folder" "$1.sh" ${update_script:+"$update_script"} | on_node "$1" sh -c '
        unpacked=$(mktemp -d /run/pvegen-scripts.XXXXXX) || exit 1
        trap "rm -rf $unpacked" EXIT
        tar -x -m -o -f - -C "$unpacked" && sh "$unpacked/$1.sh" "$2"
    ' sh "$1" "${2:-copy-scripts}" >"$results/copying" 2>&1 && return 0
    filter_messages <"$results/copying" | sed "s/^/$1: /" | wrap_for_screen
    return 1
}

# has_current_copy NODE FILE: returns whether the file in the node's /root is that of this build.
has_current_copy() {
    query_node "$1" cmp -s - "/root/$2" >/dev/null <"$folder/$2"
}

# has_applied_script NODE: returns whether the node has last applied its script of this build.
has_applied_script() {
    query_node "$1" cmp -s - "/var/lib/pvegen/$cluster/newest.sh" <"$folder/$1.sh" >/dev/null
}

# fetch_file NODE PATH plan|receipt: replaces the node's file of that kind in $results, or removes it and fails.
fetch_file() {
    rm -f "$results/$1.$3"
    on_node "$1" cat "$2" </dev/null >"$results/$1.fetched" 2>>"$results/$1.output" || return 1
    # Root's login shell may print something first.
    sed -n "/^pvegen-$3 /,\$p" "$results/$1.fetched" >"$results/$1.new" && mv "$results/$1.new" "$results/$1.$3"
}

# fetch_receipt NODE COMMAND: fetches the receipt of the script that has just ended. After any other status, such as
# that of a failed login, the file may be from an earlier run.
fetch_receipt() {
    rm -f "$results/$1.receipt"
    has_status "$1" '0 1 2 78' && fetch_file "$1" "$(print_receipt_path "$1" "$2")" receipt
}

# print_receipt_path NODE COMMAND: "pvegen status" reads the receipt in /root.
print_receipt_path() {
    case $2 in
        apply | verify) echo "/root/$1.receipt" ;;
        *) echo "$run_folder/$1.receipt" ;;
    esac
}

# run_script NODE COMMAND [ARGUMENT...]: runs the node's script with the options of this run, and prints its TAP output.
run_script() {
    script_node=$1 script_receipt=$(print_receipt_path "$1" "$2")
    shift
    script_options="--tap ${only:+--only $only}"
    if [ "$1" != verify ]; then script_options="$script_options$overrides"; fi
    script_options=$script_options$(print_medium_option "$script_node")
    # shellcheck disable=SC2016 # for the node's shell
    script_start='
        rm -f "$receipt"
        echo "$$" >"$run_folder/pid"
        exec sh "$script" "$@" --receipt "$receipt"'
    if [ "$script_node" = "$detached_node" ]; then
        script_start="job=$run_folder/apply.$detached_runs$detach_program"
    fi
    # shellcheck disable=SC2016,SC2086 # split into words
    start_script "$script_node" '
        receipt=$1
        shift
        '"$script_start" "$script_receipt" "$@" $script_options </dev/null 2>&1
}

{!# The node script gets the administrator's login in PVEGEN_LOGIN, and the time at which the bundle was signed in
    PVEGEN_TIME, to date its removals. PVEGEN_APPLIES tells it that an apply follows the plan, and PVEGEN_NO_MEMBERS
    that every described node was seen outside any cluster. #!}
# start_script NODE PROGRAM ARGUMENT...: runs a program that starts $script, and stores its status for has_status. It
# prefers the copy in /root, because a script's advice names its own path.
start_script() {
    started_node=$1 started_program=$2
    shift 2
    rm -f "$results/$started_node.status"
    signed_seconds=${signed_time:+$(date -u -d "$signed_time" +%s)} apply_follows=''
    if [ "$call" = apply ]; then apply_follows=yes; fi
    # shellcheck disable=SC2016
    on_node "$started_node" env "PVEGEN_LOGIN=$(print_login_for "$started_node")" "PVEGEN_TIME=$signed_seconds" \
        "PVEGEN_APPLIES=$apply_follows" "PVEGEN_NO_MEMBERS=$is_fresh_site" sh -c '
        node=$1 run_folder=$2
        shift 2
        script=$run_folder/$node.sh
        if cmp -s "$script" "/root/$node.sh"; then script=/root/$node.sh; fi
        '"$started_program" sh "$started_node" "$run_folder" "$@"
    echo "$?" >"$results/$started_node.status"
}

# print_login_for NODE: prints the administrator's login as if it had been made to that node. This node's script finds
# the login itself.
print_login_for() {
    if [ "$1" = "$here" ]; then return 0; fi
    printf '%s\n' "$own_login"
    print_login_connection | awk -v server="$(get_reached_address "$1")" '{ print "connection", $1, $2, server, $4 }'
}

# get_reached_address NODE: prints the address at which this script logs in to the node, or else the node's name.
get_reached_address() {
    get_member_address "$1" | grep . || get_described_address "$1"
}

# stop_script NODE SIGNAL: interrupts the node's script, if it is running, and waits until it has released its lock.
stop_script() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        node=$1 run_folder=$2 signal=$3
        read -r pid <"$run_folder/pid" || exit 0
        # sshd has given update.sh a process group. Its installation is a systemd unit, and goes on.
        if grep -q -F -e /root/update.sh "/proc/$pid/cmdline"; then kill -s TERM -- "-$pid"; fi
        grep -q -F -e "/$node.sh" "/proc/$pid/cmdline" || exit 0
        kill -s "$signal" "$pid"
        flock -w 60 /run/pvegen/lock true || echo "$node: the script stops after its current command."
    ' sh "$1" "$run_folder" "$2" </dev/null 2>/dev/null
}

# run_in_parallel FUNCTION NODES
run_in_parallel() {
    for parallel_node in $2; do "$1" "$parallel_node" & done
    wait
    print_progress_line ''
}

# has_status NODE STATUSES: returns whether the node's script has last ended with one of them.
has_status() {
    is_word "$(cat "$results/$1.status" 2>/dev/null)" "$2"
}

# has_finished NODE: 2 means that work is left, or that access remains.
has_finished() {
    has_status "$1" '0 2'
}

# list_nodes_without_status STATUSES NODES
list_nodes_without_status() {
    for status_node in $2; do has_status "$status_node" "$1" || printf '%s ' "$status_node"; done
}

# list_nodes_with_line NODES GREP-ARGUMENT...: prints the nodes whose last receipt has such a line.
list_nodes_with_line() {
    searched_nodes=$1
    shift
    for searched_node in $searched_nodes; do
        if grep -q -s "$@" "$results/$searched_node.receipt"; then printf '%s ' "$searched_node"; fi
    done
}

# with_results plan|receipt|output NODES COMMAND...: appends these nodes' files to the command. Fails if there is none.
with_results() {
    result_kind=$1 result_nodes=$2
    shift 2
    command_length=$#
    for result_node in $result_nodes; do
        if [ -e "$results/$result_node.$result_kind" ]; then set -- "$@" "$results/$result_node.$result_kind"; fi
    done
    [ "$#" -gt "$command_length" ] && "$@"
}
