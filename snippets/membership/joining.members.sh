# --- How the members will reach this node: by root's SSH login, and at its corosync link addresses.
# A refusal sets $wrong to the fault, $wrong_do to the fix, and $login_error to ssh's own messages.

# need_member_logins: requires that each member can log in here, unless an earlier step may still change that.
need_member_logins() {
    if [ "$bad" != 0 ] || will_network_change || may_sshd_change; then return 0; fi
    works systemctl is-active "$sshd_unit" || return 0
    judge_member_logins || need_failed "$wrong" "$wrong_do" '' "$login_error"
}

# judge_member_logins: returns whether each member can log in here once this node has the cluster's keys. A passed test
# is not repeated, because sshd counts each rejected login against the member (PerSourcePenalties).
judge_member_logins() {
    if [ -n "${are_logins_tested:-}" ]; then return 0; fi
    login_address=$(resolve_link_end "${own_address:-$node}")
    for login_peer in $(get_member_value link | cut -d ' ' -f 1 | uniq); do
        login_trace=$(run_on_member "$login_peer" "$(print_login_trial "$login_peer" "$login_address")" 2>&1 |
            tr -d '\r')
        login_verdict=$(printf '%s\n' "$login_trace" | get_login_verdict)
        if [ "$login_verdict" = passed ]; then continue; fi
        login_error=$(printf '%s\n' "$login_trace" | select_login_errors)
        if [ "$login_verdict" = untested ]; then
            wrong={{ m("join.login_untested", member=v("$login_peer"), node=v("$node")) }}
            wrong_do={{ m("join.login_untested_do", member=v("$join_member")) }}
        else
            wrong={{ m("join.member_login", member=v("$login_peer"), node=v("$node")) }}
            wrong_do={{ m("join.member_login_do", member=v("$login_peer"), address=v("$login_address")) }}
            case $login_error in
                *'port 22: Connection refused'*) wrong_do={{ m("path.refused_do", name=v("$node"), port=22, unit=v("$sshd_unit")) }} ;;
            esac
            if is_closed_by_sshd "$login_error"; then wrong_do=$(advise_on_closed_login "$node"); fi
        fi
        return 1
    done
    are_logins_tested=yes
}

# print_login_trial MEMBER ADDRESS: prints the commands with which it logs in here as Proxmox VE will: with its own
# ssh_config, and knowing only this node's RSA host key (ssh_info_to_ssh_opts in PVE::SSHInfo). They also list the
# cluster's keys. The member that adds this node adds its own key to them (addnode in PVE::API2::ClusterConfig).
print_login_trial() {
    trusted_key_files=/etc/pve/priv/authorized_keys
    if [ "$1" = "$join_member" ]; then trusted_key_files="$trusted_key_files /root/.ssh/id_rsa.pub"; fi
    cat <<END
known=\$(mktemp) || exit
$(as_typed echo "* $(get_rsa_host_key)") >"\$known"
timeout 60 ssh -v -n -e none -o BatchMode=yes -o HostKeyAlias=$node -o "UserKnownHostsFile=\$known" \\
    -o GlobalKnownHostsFile=none -o ControlPath=none -o ConnectTimeout=$limit_ssh root@$2 true 2>&1
printf '\\npvegen-status %s\\n' "\$?"
rm -f "\$known"
for file in $trusted_key_files; do ssh-keygen -l -f "\$file"; done | sed 's/^/pvegen-key /'
END
}

# get_login_verdict <TRACE: prints passed, failed or untested. This node does not have the cluster's keys yet, so a
# rejected login passes if ssh has offered one of them (send_pubkey_test in OpenSSH's sshconnect2.c). ssh offers keys
# only after it has verified the host key. Those before the alias went to a jump host.
get_login_verdict() {
    awk '
        /^debug1: using hostkeyalias/ { has_arrived = 1 }
        has_arrived && /^debug1: Server accepts key/ { is_accepted = 1 }
        has_arrived && /^debug1: Offering / {
            # Older versions print no fingerprint, and a certificate is authorized by the key of its CA.
            if (/-CERT / || !match($0, /SHA256:[^ ]+/)) has_cluster_key = 1
            else is_offered[substr($0, RSTART, RLENGTH)]
        }
        $1 == "pvegen-status" { status = $2 }
        $1 == "pvegen-key" { are_keys_known = 1; if ($3 in is_offered) has_cluster_key = 1 }
        END {
            if (status == "0" || has_cluster_key && !is_accepted) print "passed"
            else print (status != "" && are_keys_known ? "failed" : "untested")
        }'
}

# select_login_errors <TRACE: prints the last messages of ssh, with the configuration and the keys that it has used.
select_login_errors() {
    awk '
        /^debug1: (Offering |.*: Applying options for )/ { sub(/^debug1: /, "") }
        NF && !/^(debug[0-9]: |OpenSSH_|pvegen-)/ && !seen[$0]++' | tail -n 12
}

# judge_link_addresses OPTIONS: sets $wrong and $wrong_do if this node would join a link with an address of another
# network, although it has one in the members' network. The advice is "pvecm add" with these options, corrected.
judge_link_addresses() {
    if will_network_change; then return 0; fi
    manual_options=$1
    for judged_link in $own_links; do
        planned_end=$(resolve_link_end "$(get_own_link_address "$judged_link")")
        for peer_end in $(get_member_value "ring$judged_link"); do
            better_end=$(find_better_link_address "$planned_end" "$(resolve_link_end "$peer_end")") || continue
            wrong={{ m("join.link_network", number=v("$judged_link"), theirs=v("$peer_end"), better=v("$better_end"), ours=v("$planned_end")) }}
            link_option=--link$judged_link
            if uses_multicast; then link_option=--ring${judged_link}_addr; fi
            manual_options="$(printf '%s\n' "$manual_options" | sed "s/ *$link_option [^ ]*//") $link_option $better_end"
            wrong_do={{ m("join.link_network_do", number=v("$judged_link"), command=v("pvecm add $join_address ${manual_options# }")) }}
            break
        done
    done
}

# find_better_link_address OWN MEMBER: prints the address from which this node reaches the member's, if OWN is clearly
# the wrong one for that link. Fails otherwise. A routed cluster may use any route between its addresses, so another
# source counts only if it is in the member's subnet, or if OWN is a main address and the member's is not.
find_better_link_address() {
    case "$1 $2" in '- '* | *' -') return 1 ;; esac # a name that does not resolve
    own_devices=$(run_query ip -o address show to "$1" | awk '{ print $2 }')
    route_source=$(try_query ip -o route get "$2" | select_route_field src)
    if [ -z "$own_devices" ] || [ "${route_source:-$1}" = "$1" ]; then return 1; fi
    case $2 in *:*) family=-6 ;; *) family=-4 ;; esac
    # ifupdown2 gives its default route this protocol too.
    subnet_devices=$(run_query ip -o "$family" route show match "$2" proto kernel | grep -v -e '^default ' |
        select_route_field dev)
    # A routing rule may send this address's packets through its own interface.
    for route_device in $subnet_devices $(try_query ip -o route get "$2" from "$1" | select_route_field dev); do
        if printf '%s\n' "$own_devices" | grep -x -F -e "$route_device" >/dev/null; then return 1; fi
    done
    if [ -z "$subnet_devices" ]; then
        [ "$1" = "$(resolve_link_end "${own_address:-$node}")" ] || return 1
        if get_member_value members | grep -F -e "\"$2\"" >/dev/null; then return 1; fi
    fi
    printf '%s\n' "$route_source"
}

# select_route_field KEY <ROUTES: prints the word after KEY in each route.
select_route_field() {
    sed -n "s/.* $1 \\([^ ]*\\).*/\\1/p"
}
