# --- The switch of the network

# switch_network: the files say what is described, and all of it runs.
switch_network() {
    if [ "$phase" = need ]; then
        network_runs
        network_lacks=$actual
        own_now=$(getent ahosts "$node")
        own_now=${own_now%% *}
        network_files
        network_differs=$touched
        need_ports_stay
        if [ -n "$network_differs$network_lacks" ]; then
            need_nothing_lost
            need_switchable
        fi
        return 0
    fi
    if [ "$call" != apply ] && [ -e "$switch" ]; then say_switch; fi
    if [ -n "${servers_lack:-}" ]; then guests=''; fi # else they keep their network where only files are to change
    if [ -n "$network_lacks" ] || { is_word network "$network_differs" && [ -z "$guests" ]; }; then
        if [ "$call" != apply ]; then network_files; fi
        if [ "$call" != verify ]; then differs {{ m("net.running") }} {{ m("switch.how") }} "$network_lacks" switch_over; fi
    else
        network_files
    fi
    expect {{ check("net.runs") }} "$limit_network" {{ m("net.hint") }} network_runs
}

# need_switchable: no interface of others has a described address or VLAN, or a gateway; no guests lose their network.
need_switchable() {
    rivals=$({
        # A rollback brings back another one.
        [ "$call" = rollback ] || printf '%s\n' "$network_state" | sed 's/^/described /'
        what_runs
    } | awk -v ours=" $network_interfaces " "$awk_names"'
        $1 == "described" {
            if ($3 == "address") is_described[bare($5)]
            if ($6 == "master") above[$5] = $7
            if ($9 == "vlan") stands[$7, $11] = $5
            if ($0 ~ /-4 route add default/) leads_out = 1
            next
        }
        # The kernel gives frames to the VLAN of a port, and none of them to its bridge (__netif_receive_skb_core).
        $8 == "vlan" && ((above[$6], $10) in stands) && stands[above[$6], $10] != $4 { print }
        index(ours, " " interface() " ") { is_home[$2 == "address" ? bare($4) : ""]; next }
        / metric [1-9]| table / { next }
        $2 == "address" && (bare($4) in is_described) { rival[$0] = bare($4) }
        leads_out && /^ip -4 route add default / { print }
        # Two interfaces that have it today may both keep it, as in a mesh of storages.
        END { for (line in rival) if (!(rival[line] in is_home)) print line }')
    [ -z "$rivals" ] || need_failed {{ fault("net.rivals") }} {{ m("net.rivals_do", lines=v("$rivals")) }}
    if [ "$call" = apply ] || [ "$call" = rollback ]; then
        need {{ check("switch.no_file") }} {{ m("switch.no_file_do") }} test -f "$script_file"
    fi
    # Whoever is on a bridge that goes down, or on a VLAN beside it (vmbr0v10), is not plugged in again by anybody.
    guests=$(what_runs | sed -n -E 's/^ip link set ((tap|veth|fwpr|fwln)[^ ]*) master /\1 /p' | while read -r port bridge; do
        if goes_down "${bridge%v[0-9]*}"; then printf '%s\n' "$port on $bridge"; fi
    done)
    if [ -n "$network_lacks${servers_lack:-}" ] && [ -n "$guests" ] && [ "$activate" = now ] && ! guests_stay; then
        need_failed {{ fault("net.guests", guests=v("$guests")) }} {{ m("net.guests_do", again=v("$again")) }}
    fi
}

# need_ports_stay: no bridge or bond of others gets a port of ours at the next start. Without a change it is only said.
need_ports_stay() {
    for pair in $(what_boots | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'); do
        port=${pair%:*} upper=${pair#*:}
        if [ -e "/sys/class/net/$upper/lower_$port" ] || is_word "$upper" "$network_interfaces"; then continue; fi
        holder=$(readlink "/sys/class/net/$port/master")
        is_word "$port" "$network_interfaces" || is_word "${holder##*/}" "$network_interfaces" || continue
        why={{ m("net.dormant", port=v("$port"), upper=v("$upper")) }}
        case $call-${network_differs:-}$network_lacks in check- | apply-) note "also: $why" && continue ;; esac
        need_failed {{ fault("net.dormant", port=v("$port"), upper=v("$upper")) }} {{ m("net.dormant_do", upper=v("$upper")) }}
    done
}

# can_switch_back: tells whether the requirements of a switch are met in a rollback, and names those that are not.
can_switch_back() {
    phase=need network_lacks=all
    need_ports_stay
    need_switchable
    phase=want
    [ "$points_bad" = 0 ]
}

# is_first_switch: it is if the step has written no file yet; those for name servers need no switch, and do not count.
is_first_switch() {
    ! sed '/resolv.conf$/d' "$state_dir/paths" | grep -q -e '^bridge '
}

# waits_for_boot: tells whether this is an apply that would not cancel the switch which is prepared for the next boot.
waits_for_boot() {
    if [ "$call" != apply ]; then return 1; fi
    ! comes_to bridge || grep -q -x -e "digest='$digest'" "$switch/script.sh"
}

# stage_described_files: has each file of the network that differs from the description get ready for the switch.
stage_described_files() {
    stage=yes
    network_files
    stage=''
}

# time_for_test: prints the seconds that a new network has. A boot takes its time before there is one; and HA's
# watchdog resets a node that lacks the cluster for a minute (watchdog-mux.c of pve-ha-manager).
time_for_test() {
    if [ "$activate" = reboot ]; then
        echo $((confirm_within + 60))
    elif [ -e /run/watchdog-mux.active ] && [ "$confirm_within" -gt 30 ]; then
        echo 30
    else
        echo "$confirm_within"
    fi
}

# what_is_lacking: prints what is to run after the switch and does not; or else the first who must answer and does not.
what_is_lacking() {
    # Not settings of the kernel, nor links that are to be down: udev and others may change those at any time.
    grep -h -v -e '^sysctl' -e ' down$' "$switch/state" "$switch/carried" | missing settings | grep . && return 0
    while read -r asked asked_on; do
        if ! answers "$asked" "$asked_on"; then printf '%s\n' {{ m("switch.answer", address=v("$asked")) }} && break; fi
    done <"$switch/must-answer"
}

# not_in_place old|new: prints the paths of the switch that do not have what these files have.
not_in_place() {
    while read -r path; do
        if ! cmp -s "$(existing "$switch/$1$path")" "$(existing "$path")"; then printf '%s\n' "$path"; fi
    done <"$switch/paths"
}

# made_by_switch: prints those of our interfaces that are there now, and were not before it.
made_by_switch() {
    if [ ! -s "$switch/before" ]; then return 0; fi
    for made in $network_interfaces; do
        if [ -e "/sys/class/net/$made" ] && ! grep -q -F -e " set $made " "$switch/before"; then echo "$made"; fi
    done
}

# who_answers ADMIN: prints all described gateways, and of the other nodes, the administrator and today's gateway
# those that answer now.
who_answers() {
    gateway_now=''
    sed -n 's/.* add default via \([^ ]*\) dev /\1 /p' "$switch/state" | grep . ||
        gateway_now=$(ip -4 route show default | awk 'NR == 1 { print $3 }')
    # The first network may be another one, where nobody of today answers.
    first_gateway=$(grep -r -s -h -o -E '(gateway|default via)[[:blank:]]+[0-9.]+' "$switch/new" | awk '{ print $NF; exit }')
    if [ "$call" = rollback ] && [ -n "$first_gateway" ] && ! what_runs | grep -q -F "default via $first_gateway "; then
        printf '%s\n' "$first_gateway"
        return 0
    fi
    asked_too="$network_peers $1"
    if [ "$activate" = reboot ]; then asked_too=''; fi # who answers today may be off at that boot
    for asked in $asked_too $gateway_now; do
        { if answers "$asked"; then printf '%s\n' "$asked"; fi; } &
    done
    wait
}

# administrator: prints the address of the login that this run descends from. Under sudo only a parent still has it.
administrator() {
    login=$$
    while [ "${login:-0}" -gt 1 ]; do
        tr '\0' '\n' <"/proc/$login/environ" | sed -n 's/^SSH_CONNECTION=\([0-9A-Fa-f:.]*\) .*/\1/p'
        login=$(awk '$1 == "PPid:" { print $2 }' "/proc/$login/status")
    done 2>/dev/null | head -n 1
}
