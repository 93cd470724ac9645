# --- The guard of a firewall trial. It runs on each member, independently of this script, and also after a reboot

# This program reads "pve-firewall compile", and succeeds if the kernel has all chains and IP sets (get_ruleset_status
# in PVE::Firewall). It ignores ebtables, which filters only guests, and stays pending if the kernel lacks it.
# shellcheck disable=SC2016 # awk text
awk_has_loaded_rules='
    / cmdlist:$/ { is_for_guests = $1 == "ebtables" }
    !is_for_guests && /^(create|update|delete) / { exit }
    /^(no|detected) changes$/ { is_loaded = 1 }
    END { exit !is_loaded }'

# print_firewall_guard_unit: prints the guard's systemd unit.
print_firewall_guard_unit() {
    printf '%s\n' '[Unit]' 'Description=pvegen firewall change on trial' 'After=pve-cluster.service' \
        '[Service]' 'ExecStart=/bin/sh /etc/pvegen-firewall.sh'
}

# print_firewall_guard: prints the program that reverts an unconfirmed change.
print_firewall_guard() {
    printf "has_loaded_rules='%s'\n" "$awk_has_loaded_rules"
    cat <<'END'
# Reverts a firewall change that is not confirmed in time, or that costs this node its quorum. The trial's files:
#   old.cluster, old.node.NAME  the previous cluster.fw and host.fw
#   pending      the change is undecided. It is renamed to "kept" or "reverting", which only one node can do.
#   written      the new files are in place
#   loaded.NAME  that node has loaded them
#   ready        all nodes have; it contains the time
trial=/etc/pve/pvegen-firewall
node=$(uname -n)
node=${node%%.*}
read -r now _ </proc/uptime
deadline=$((${now%%.*} + 180)) is_ready='' is_opened=''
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
        elif [ -e "$trial/written" ] && [ ! -e "$trial/loaded.$node" ]; then
            # With nftables there is no status. pve-firewall hands over within 10 seconds, and proxmox-firewall reads
            # the files every 5.
            if grep -q -s -i -e '^nftables: *1' "/etc/pve/nodes/$node/host.fw"; then
                sleep 20
            elif ! pve-firewall compile 2>/dev/null | awk "$has_loaded_rules"; then
                sleep 2
                continue
            fi
            touch "$trial/loaded.$node"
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
