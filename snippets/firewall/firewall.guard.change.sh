# --- The guard of a firewall trial. It runs on each member, independently of this script, and also after a reboot

# print_firewall_guard_unit: prints the guard's systemd unit.
print_firewall_guard_unit() {
    printf '%s\n' '[Unit]' 'Description=pvegen firewall change on trial' 'After=pve-cluster.service' \
        '[Service]' 'ExecStart=/bin/sh /etc/pvegen-firewall.sh'
}

# print_firewall_guard: prints the program that reverts an unconfirmed change.
print_firewall_guard() {
    cat <<'END'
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
trial=/etc/pve/pvegen-firewall
node=$(uname -n)
node=${node%%.*}
read -r now _ </proc/uptime
deadline=$((${now%%.*} + 180)) is_ready='' is_opened='' settled=$((${now%%.*} + 25)) is_written=''
while sleep 1; do
    read -r now _ </proc/uptime
    now=${now%%.*}
    if [ ! -L /etc/pve/local ]; then continue; fi
    if [ -z "$(find /etc/pve/local -prune -perm -200)" ]; then
        # Without quorum no file can be restored, so corosync and the QDevice are let past the rules. pve-firewall
        # leaves the other rules of these chains alone (apply_ruleset in PVE::Firewall).
        deadline=0
        if [ -n "$is_opened" ]; then continue; fi
        is_opened=yes
        edit_corosync_rules() {
            for program in iptables ip6tables; do
                $program -w "$1" INPUT -p udp --dport 5404:5412 -j ACCEPT
                $program -w "$1" OUTPUT -p udp --dport 5404:5412 -j ACCEPT
                $program -w "$1" OUTPUT -p tcp --dport 5403 -j ACCEPT
            done
        }
        # The next trial stops this guard, and must not find these rules.
        trap 'edit_corosync_rules -D; exit' TERM
        edit_corosync_rules -I
    elif [ -e "$trial/pending" ]; then
        if [ "$now" -ge "$deadline" ]; then
            mv "$trial/pending" "$trial/reverting"
        elif [ -z "$is_ready" ] && [ -e "$trial/ready" ]; then
            is_ready=yes deadline=$((now + 65))
        elif [ ! -e "$trial/before.$node" ]; then
            # pve-firewall updates the rules every 10 seconds, so a failure counts only once the time has "settled".
            status=0
            if [ -e "$trial/was-enabled" ]; then sh "$trial/probe.sh" >/dev/null 2>&1 || status=$?; fi
            if [ "$status" = 0 ] || [ "$now" -ge "$settled" ]; then echo "$status" >"$trial/before.$node"; fi
        elif [ -e "$trial/written" ] && [ ! -e "$trial/loaded.$node" ]; then
            if [ -z "$is_written" ]; then is_written=yes settled=$((now + 25)) deadline=$((now + 110)); fi
            errors=$(sh "$trial/probe.sh" 2>&1)
            status=$?
            printf '%s\n' "$errors" >"$trial/draft.$node" && mv -f "$trial/draft.$node" "$trial/error.$node"
            tolerated=0
            if [ "$now" -ge "$settled" ]; then tolerated=$(cat "$trial/before.$node"); fi
            if [ "$status" -le "$tolerated" ]; then touch "$trial/loaded.$node"; else sleep 2; fi
        fi
    elif [ -e "$trial/reverting" ]; then
        rm -f "$trial"/new.*
        for old in "$trial"/old.node.* "$trial/old.cluster"; do
            path=/etc/pve/nodes/${old##*/old.node.}/host.fw
            if [ "$old" = "$trial/old.cluster" ]; then path=/etc/pve/firewall/cluster.fw; fi
            if mv -f "$old" "$path" 2>/dev/null && [ ! -s "$path" ]; then rm -f "$path"; fi
        done
        set -- "$trial"/old.*
        if [ ! -e "$1" ]; then rm -rf "$trial"; fi
    elif [ -L /etc/pve/local ]; then
        break
    fi
done
if [ -n "$is_opened" ]; then
    sleep 25 # every node has loaded the previous rules by then
    edit_corosync_rules -D
fi
units=/etc/systemd/system
rm -f "$units/multi-user.target.wants/pvegen-firewall.service" "$units/pvegen-firewall.service" "$0"
END
}
