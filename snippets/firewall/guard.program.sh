#!/bin/sh
# Reverts a firewall change that is not confirmed in time, or that costs this node its quorum. The trial's files:
#   old.cluster, old.node.NAME  the previous cluster.fw and host.fw
#   pending      the change is undecided. It is renamed to "kept" or "reverting", which only one node can do.
#   probe.sh     tests whether a node has loaded its rules; a higher exit status is worse
#   was-enabled  the firewall was enabled before the change
#   before.NAME  that node's exit status of probe.sh for the previous files
#   written      the new files are in place
#   error.NAME   why that node has not loaded them
#   loaded.NAME  it has, or it is no worse off than before
#   ready        a login can confirm the change; it contains the time
#   asking       its content changes for as long as the script waits for an answer at the console
trial=/etc/pve/pvegen-firewall
node=$(uname -n)
node=${node%%.*}

# The time limit of each stage. Each is longer than the node script's own wait, so that the script normally decides.
seconds_to_write=180 # from the start of this guard until "written"
seconds_to_load=110 # from "written" until "ready"
seconds_to_confirm=65 # from "ready", or the last change of "asking", until the confirmation
# pve-firewall updates the rules every 10 seconds. After this time, it has tried to load a changed file.
seconds_to_settle=25
seconds_between_probes=2

# follow_trial: acts on the state of the trial once a second, until the change is kept or reverted.
follow_trial() {
    read_uptime
    revert_at=$((now + seconds_to_write))
    settled_at=$((now + seconds_to_settle))
    is_written=''
    is_ready=''
    last_asking=''
    has_corosync_rules=''
    while sleep 1; do
        read_uptime
        if ! is_pmxcfs_mounted; then continue; fi
        if ! is_pmxcfs_writable; then
            # Without quorum no file can be restored. The change is reverted as soon as quorum is back.
            revert_at=0
            add_corosync_rules
        elif [ -e "$trial/pending" ]; then
            advance_trial
        elif [ -e "$trial/reverting" ]; then
            restore_previous_files
        elif is_pmxcfs_mounted; then
            # Had pmxcfs just stopped, the trial would only seem to be over.
            break
        fi
    done
}

# read_uptime: sets $now to the seconds since the boot, which a change of the clock does not affect.
read_uptime() {
    read -r now _ </proc/uptime
    now=${now%%.*}
}

# is_pmxcfs_mounted: returns whether /etc/pve is available.
is_pmxcfs_mounted() {
    [ -L /etc/pve/local ]
}

# is_pmxcfs_writable: returns whether this node has quorum.
is_pmxcfs_writable() {
    [ -n "$(find /etc/pve/local -prune -perm -200)" ]
}

# advance_trial: does this node's next task for an undecided change.
advance_trial() {
    if [ "$now" -ge "$revert_at" ]; then
        mv "$trial/pending" "$trial/reverting"
    elif [ -z "$is_ready" ] && [ -e "$trial/ready" ]; then
        is_ready=yes
        revert_at=$((now + seconds_to_confirm))
    elif asking=$(cat "$trial/asking" 2>/dev/null) && [ "$asking" != "$last_asking" ]; then
        last_asking=$asking
        revert_at=$((now + seconds_to_confirm))
    elif [ ! -e "$trial/before.$node" ]; then
        probe_previous_rules
    elif [ -e "$trial/written" ] && [ ! -e "$trial/loaded.$node" ]; then
        if [ -z "$is_written" ]; then
            is_written=yes
            revert_at=$((now + seconds_to_load))
            settled_at=$((now + seconds_to_settle))
        fi
        probe_new_rules
    fi
}

# probe_previous_rules: writes before.NAME. A failure counts only once the rules have settled.
probe_previous_rules() {
    status=0
    if [ -e "$trial/was-enabled" ]; then
        sh "$trial/probe.sh" >/dev/null 2>&1
        status=$?
    fi
    if [ "$status" = 0 ] || [ "$now" -ge "$settled_at" ]; then
        echo "$status" >"$trial/before.$node"
    fi
}

# probe_new_rules: writes error.NAME, and loaded.NAME if the rules are loaded, or have settled no worse than before.
probe_new_rules() {
    errors=$(sh "$trial/probe.sh" 2>&1)
    status=$?
    printf '%s\n' "$errors" >"$trial/draft.$node" && mv -f "$trial/draft.$node" "$trial/error.$node"
    tolerated_status=0
    if [ "$now" -ge "$settled_at" ]; then tolerated_status=$(cat "$trial/before.$node"); fi
    if [ "$status" -le "$tolerated_status" ]; then
        touch "$trial/loaded.$node"
    else
        sleep "$seconds_between_probes"
    fi
}

# restore_previous_files: moves them back, and ends the trial once none is left. An empty file stands for no file.
restore_previous_files() {
    rm -f "$trial"/new.*
    set -- "$trial"/old.node.* "$trial/old.cluster"
    # The firewall is disabled before a node loses its option "nftables", which would turn on bridge filtering.
    if [ ! -e "$trial/was-enabled" ]; then set -- "$trial/old.cluster" "$trial"/old.node.*; fi
    for old in "$@"; do
        path=/etc/pve/nodes/${old##*/old.node.}/host.fw
        if [ "$old" = "$trial/old.cluster" ]; then path=/etc/pve/firewall/cluster.fw; fi
        if mv -f "$old" "$path" 2>/dev/null && [ ! -s "$path" ]; then rm -f "$path"; fi
    done
    for old in "$trial"/old.*; do
        if [ -e "$old" ]; then return 0; fi
    done
    rm -rf "$trial"
}

# add_corosync_rules: lets corosync and the QDevice past the firewall, so that quorum can return.
add_corosync_rules() {
    if [ -n "$has_corosync_rules" ]; then return 0; fi
    has_corosync_rules=yes
    # The next trial stops this guard, and must not find these rules.
    trap 'edit_corosync_rules -D; exit' TERM
    edit_corosync_rules -I
}

# remove_corosync_rules: deletes those rules, once every node has loaded the previous files.
remove_corosync_rules() {
    if [ -z "$has_corosync_rules" ]; then return 0; fi
    sleep "$seconds_to_settle"
    edit_corosync_rules -D
}

# edit_corosync_rules -I|-D: inserts or deletes them. pve-firewall leaves the other rules of these chains alone
# (apply_ruleset in PVE::Firewall).
edit_corosync_rules() {
    for program in iptables ip6tables; do
        $program -w "$1" INPUT -p udp --dport 5404:5412 -j ACCEPT
        $program -w "$1" OUTPUT -p udp --dport 5404:5412 -j ACCEPT
        $program -w "$1" OUTPUT -p tcp --dport 5403 -j ACCEPT
    done
}

# uninstall_guard: deletes this program and its unit.
uninstall_guard() {
    units=/etc/systemd/system
    rm -f "$units/multi-user.target.wants/pvegen-firewall.service" "$units/pvegen-firewall.service" "$0"
}

follow_trial
remove_corosync_rules
uninstall_guard
