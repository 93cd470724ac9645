set -u
PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
export PATH LC_ALL
conf=/etc/pve/corosync.conf cluster=@cluster@
# The node scripts that belong to this change, as NODE=DIGEST with the first 12 digits of the digest.
scripts=@scripts@
# What this change does. A node may still have the script of an earlier change.
subject=@subject@
# The node without a cluster on which the steps can run, if any.
standalone_node=@standalone@

@steps@

# --- Step processing

refuse() {
    show_failed_queries
    printf '%s\n' 'REFUSED, nothing was changed:' "$1" | sed '2,$s/^/  /' >&2
    exit 78
}

# run COMMAND...: prints the command, and runs it, unless a query has failed whose answer is needed.
run() {
    if lacks_answers; then return 1; fi
    printf '+ %s\n' "$*"
    "$@"
    run_status=$?
    watch_pmxcfs # the command may have restarted it
    return "$run_status"
}

# step NUMBER AFTER CONSOLE RESULT KIND ARG...: lists or runs one step. A step is due if it is not done and step AFTER
# is. Each kind defines is_done_KIND, list_blockers_KIND (prints what must be done first) and, unless the step is
# manual, do_KIND. All three get the ARGs. CONSOLE is the node on which to run the step, and RESULT its title.
# is_done_KIND may set $result_details, which follow that title. If a run_query fails in one of the three, the step is
# not done, is blocked, or runs no further command.
step() {
    number=$1 after=$2 console=$3 result=$4 kind=$5
    shift 5
    if [ -n "$is_first_pass" ]; then
        if [ "$kind" = links ] && has_links "$conf" "$@"; then last_link_step=$number; fi
        if [ "$kind" = out ]; then leaving_nodes="$leaving_nodes $1"; fi
        return
    fi
    update_state "$@"
    if [ -z "$asked" ]; then
        printf '  %-5s %2s  %-8s %s\n' "$state" "$number" "$console" "$result$result_details"
        if [ "$state" = DUE ] && [ "$due" = "$number" ]; then blockers=$(list_blockers "$@"); fi
    elif [ "$number" = "$asked" ]; then
        do_step "$@"
    fi
}

# update_state ARG...: sets $state to "done", "DUE", "open" (optional), "-" (skipped, because a later step covers it),
# "?" (a query has failed), or to nothing while the step waits for an earlier one.
update_state() {
    state='' skipped='' result_details=''
    case " $undone " in
        *" $after "*) undone="$undone $number" ;;
        *)
            "is_done_$kind" "$@"
            done_status=$?
            if lacks_answers; then
                accept_failed_queries # steps that do not wait for this one can still run
                state='?' undone="$undone $number" skipped='' result_details=''
                [ -n "$due" ] || due=$number due_on=$console blockers=$unanswered_advice
            elif [ "$done_status" = 0 ]; then
                state=${skipped:-done}
            elif is_optional "$kind"; then
                state=open optional_commands="${optional_commands:+$optional_commands, }sh $0 $number"
            else
                state=DUE undone="$undone $number"
                [ -n "$due" ] || due=$number due_on=$console
            fi
            ;;
    esac
}

# list_blockers ARG...: prints what must be done before the current step.
list_blockers() {
    found_blockers=$("list_blockers_$kind" "$@")
    if lacks_answers; then found_blockers=$unanswered_advice; fi
    printf '%s' "$found_blockers"
}

# is_optional KIND: succeeds if it is harmless to skip steps of this kind.
is_optional() {
    case $1 in gone | named) ;; *) return 1 ;; esac
}

# do_step ARG...: runs the requested step, unless something must be done first.
do_step() {
    [ "$state" != "done" ] || { echo "Step $number is already done: $result$result_details."; exit 0; }
    [ -z "$skipped" ] || refuse "Step $number cannot be run now; a later step covers it. See: sh $0"
    [ "$state" != '?' ] || refuse "$unanswered_advice"
    [ -n "$state" ] || refuse "${blockers:-Step $due must be done first, on $due_on. See: sh $0}"
    step_blockers=$(list_blockers "$@")
    [ -z "$step_blockers" ] || refuse "$step_blockers"
    "do_$kind" "$@"
    if ! "is_done_$kind" "$@" || lacks_answers; then
        show_failed_queries
        echo "Step $number failed. Fix the problem shown above, then run it again." >&2
        exit 1
    fi
    printf '%s\n\n' "Done: $result$result_details."
    sh "$0"
    exit 0
}

# warn_if_script_outdated NODE: warns if this is NODE, and its script in this directory predates the change.
warn_if_script_outdated() {
    [ "$1" = "$host" ] && [ -f "$folder/$1.sh" ] || return 0
    present_script=$1=$(sed -n "2s/^digest='\(.\{12\}\).*/\1/p" "$folder/$1.sh")
    for known in $scripts; do
        [ "${known%%=*}" != "$1" ] || [ "$known" = "$present_script" ] ||
            echo "Warning: $1.sh on this node was built before this change. Copy the new one from pvegen build first."
    done
}

@queries@

# --- Cluster state, read from /etc/pve

# wait_for SECONDS COMMAND...
wait_for() {
    if has_unanswered_query; then return 1; fi
    left=$1
    shift
    until "$@"; do
        [ "$left" -gt 0 ] || return 1
        left=$((left - 1))
        forget_failed_queries
        sleep 1
    done
}

# list_members: prints the nodes in corosync.conf.
list_members() {
    load_corosync_conf <"$conf"
    for listed_node in $corosync_nodes; do echo "$listed_node"; done
}

is_member() {
    list_members | grep -q -x -e "$1"
}

# get_qdevice: prints the address of the QDevice, or nothing.
get_qdevice() {
    load_corosync_conf <"$conf"
    printf '%s' "$corosync_qdevice"
}

# has_qdevice: succeeds if a QDevice is configured.
has_qdevice() {
    [ -n "$(get_qdevice)" ]
}

# remove_qdevice: pvecm removes it from corosync.conf first, and may fail after that.
remove_qdevice() {
    run pvecm qdevice remove ||
        echo 'pvecm did not finish removing the QDevice. Run on each node: systemctl disable --now corosync-qdevice; rm -rf /etc/corosync/qdevice'
}

# has_left NODE: succeeds if the node is no longer a member, or is being replaced by a new machine. A new machine has no
# certificate yet, or one that is newer than this script.
has_left() {
    certificate=/etc/pve/nodes/$1/pve-ssl.pem
    ! is_member "$1" || [ ! -e "$certificate" ] || [ -n "$(query_tree "$certificate" -newer "$0")" ]
}

# is_reachable NODE: succeeds if the node responds on any link. A node that corosync does not see may only be
# isolated, and still run its guests.
is_reachable() {
    print_corosync_links <"$conf" | awk -v node="$1" '$1 "" == node { print $3 }' | {
        while read -r where; do
            ! does_machine_respond "$where" </dev/null || is_another_machine "$1" "$where" || exit 0
        done
        exit 1
    }
}

# is_another_machine NODE ADDRESS: succeeds if none of the host keys at ADDRESS is known for NODE. The machine there is
# then the node's replacement.
is_another_machine() {
    known=$(query_file "/etc/pve/nodes/$1/ssh_known_hosts"; query_file /etc/pve/priv/known_hosts | grep -w -e "$1")
    offered_keys=$(try_query ssh-keyscan -T 3 "$2" | grep -o 'AAAA.*')
    [ -n "$known" ] && [ -n "$offered_keys" ] && ! printf '%s\n' "$known" | grep -q -F -e "$offered_keys"
}

# format_ssh_command NODE ADDRESS
format_ssh_command() {
    known_hosts=/etc/pve/nodes/$1/ssh_known_hosts
    [ -r "$known_hosts" ] || known_hosts=/root/.ssh/known_hosts
    echo "ssh -o BatchMode=yes -o ConnectTimeout=10 -o HostKeyAlias=$1 -o UserKnownHostsFile=$known_hosts root@$2"
}

# pick_other_node NODE: prints the name of another online node.
pick_other_node() {
    for other in $(list_members); do
        [ "$other" = "$1" ] || ! is_up "$other" || { echo "$other"; return; }
    done
    echo NODE
}

# print_join_recovery NODE: prints how to recover from an interrupted join, after which the cluster lists the node, but
# the node still has its own /etc/pve.
print_join_recovery() {
    echo "On another node: pvecm delnode $1. Then on $1: systemctl stop corosync;" \
        "mv /etc/corosync/authkey /root/; rm -f /etc/corosync/corosync.conf; sh $1.sh apply --ask"
}

# list_offline_nodes NODE: prints the offline members other than NODE. If corosync.conf changes meanwhile, corosync
# exits on such a node when it comes back.
list_offline_nodes() {
    for other in $(list_members); do
        [ "$other" = "$1" ] || is_up "$other" || printf '%s ' "$other"
    done
}

# explain_quorum_conflicts remove NODE | qdevice: prints how to correct the quorum options that this change rules out.
explain_quorum_conflicts() {
    quorum_conflicts=$(list_quorum_conflicts "$@" <"$conf")
    [ -n "$quorum_conflicts" ] || return 0
    printf '%s\n' 'These quorum options would not fit the cluster after this change:' "$quorum_conflicts"
    echo "Run on $host:"
    print_quorum_fix "$quorum_conflicts"
}

# --- Step kinds

@kinds@

# --- Main program

# $asked is the number of the step to run, or empty to list all. $anyway is the word "anyway", or the node of "leaving".
asked=${1:-} anyway=${2:-}
# The steps collect the first due one with its node and blockers, and the numbers of all that are not done.
due='' due_on='' undone='' optional_commands='' blockers='' last_link_step=0 leaving_nodes=''
host=$(uname -n) host=${host%%.*}
case $0 in */*) folder=${0%/*} ;; *) folder=. ;; esac
# Any other second argument is a usage error.
case $asked-$anyway in leaving-* | *- | *-anyway) ;; *) asked=wrong ;; esac
case $asked in
    help | -h | --help) sed -n '/^set /q; s/^#   //p' "$0"; exit 0 ;;
    leaving | '' | [1-9]*) ;;
    *) sed -n '/^set /q; s/^#   //p' "$0" >&2; exit 64 ;;
esac
[ "$(id -u)" = 0 ] || refuse 'This script must run as root.'
# All files of a bundle are dated 1980, so has_left would take every member for a new machine.
[ "$(date -u -r "$0" +%Y)" -gt 1980 ] ||
    refuse 'This is the file of the bundle. Run its copy in /root, as CHANGE.md describes.'
begin_queries
watch_pmxcfs
if [ -e /etc/corosync/authkey ] && [ -L /etc/pve/local ] && [ ! -e "$conf" ]; then
    refuse "The join of $host was interrupted. $(print_join_recovery "$host")"
fi
if [ "$host" = "$standalone_node" ]; then
    [ -L /etc/pve/local ] || refuse 'pve-cluster is not running. Start it: systemctl start pve-cluster'
elif [ ! -r "$conf" ] || [ -z "$(read_members)" ]; then
    refuse 'This node is not in a cluster, or pve-cluster is not running. Run the script on another node.'
fi
# A first pass finds the nodes that leave, and the last link step that corosync.conf already reflects.
is_first_pass=yes
steps
is_first_pass=''
case $asked in
@calls@
    *[!0-9]*) refuse "There is no step $asked. See: sh $0" ;;
    '') printf '%s\n\n' "Progress of the change to $cluster, as seen from $host:" ;;
    *) ;;
esac
steps
[ -z "$asked" ] || refuse "There is no step $asked. See: sh $0"
if [ -n "$blockers" ]; then show_failed_queries; fi
[ -z "$optional_commands" ] || printf '\n%s\n' "Open steps are optional, and can be run at any time: $optional_commands"
if [ -z "$due" ]; then
    printf '\n%s\n' "All${optional_commands:+ required} steps are done. Now run pvegen apply, or continue with CHANGE.md."
    echo "This script covers only this change: $subject. A later change needs its own change.sh."
    exit 0
fi
if [ -n "$blockers" ]; then
    printf '\n%s\n%s\n' "Step $due, on $due_on, needs this first:" "$blockers" | sed '3,$s/^/  /'
    echo "To see the next step afterwards: sh $0"
else
    printf '\n%s\n' "Next, on $due_on: sh $0 $due"
fi
exit 2
