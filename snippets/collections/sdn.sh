# ---------------------------------------------------------------------------
# Software-defined networks. Changes stay pending until one API call makes all nodes reload their network. That call
# also activates any pending interfaces.new, and does not report its result.
# $makes is set on the node that activates them. change_thing handles a command as a change named $thing: it sets
# $thing_ran, and succeeds only in apply. "conditionally" only adds to a plan what may become necessary.
# CHAPTER sdn {{ digest }}
{!# $new_membership is set in a check if an earlier step will create or join the cluster. Drafts are the pending SDN
    changes of other administrators. "within SECONDS TEST" retries a test. list_failing_nodes prints the nodes on which
    a shell command fails. #!}

# want_sdn_running: ensures that the described SDN configuration is active on every node.
want_sdn_running() {
    if [ "$phase" = need ]; then return 0; fi
    # A custom step has changed the SDN on this node.
    case $step in site-*) set_maker "$node" ;; esac
    thing={{ m("sdn.running") }} thing_lacks='' thing_ran=''
    if [ -z "$makes" ] && [ -n "$new_membership" ]; then conditionally reload_own_network; fi
    in_its_cluster sdn || return 0
    find_sdn_changes
    note_sdn_drafts
    if [ "$call" != verify ] && is_sdn_missing_here; then
        can_reload_networks || return 0
        reload_own_network || return 0
        within "$limit_network" is_sdn_active || :
    fi
    # SDN objects that wait for another node are applied as soon as they are created, and so are planned removals.
    if has_planned_sdn_changes && ! is_sdn_pending; then conditionally activate_sdn; fi
    if is_sdn_pending; then
        is_made_here || return 0
        can_activate_drafts || return 0
        can_reload_networks || return 0
        activate_sdn || return 0
        within "$limit_network" is_sdn_active || :
    fi
    report_sdn_state
}

# report_sdn_state: reports whether the nodes run the current configuration. $sdn_lacks names those that do not.
report_sdn_state() {
    if is_sdn_active; then
        if [ -n "$thing_ran" ]; then report_outcome true; else same "$thing"; fi
    elif [ "$call" = check ]; then
        point 'not ok' "$thing" "TODO by hand: "{{ m("sdn.lacks", nodes=v("$sdn_lacks")) }}
    else
        failed {{ fault("sdn.inactive") }} found {{ m("sdn.lacks", nodes=v("$sdn_lacks")) }} help {{ m("sdn.lacks_do") }}
    fi
}

# is_sdn_missing_here: returns whether the cluster's SDN is active, and this node has never loaded it. Neither a join
# nor a restore creates the SDN interfaces; only a reload does (PVE::API2::Network, reload_network_config).
is_sdn_missing_here() {
    [ -e /etc/pve/sdn/.running-config ] && [ ! -s /etc/network/interfaces.d/sdn ] && ! is_sdn_pending && ! is_sdn_active
}

# reload_own_network: activates the SDN on this node alone. Succeeds only if it has run the command.
reload_own_network() {
    makes_before_reload=$makes
    makes=yes
    change_thing pvesh set "/nodes/$node/network"
    own_reload_status=$?
    makes=$makes_before_reload
    return "$own_reload_status"
}

# can_reload_networks: returns whether apply may reload the network of the nodes. If not, it reports why.
can_reload_networks() {
    if [ "$call" != apply ]; then return 0; fi
    sdn_unfit=$(list_nodes_unfit_for_reload)
    if [ -n "$sdn_unfit" ]; then
        failed {{ fault("sdn.inactive") }} found {{ m("sdn.unfit", nodes=v("$sdn_unfit")) }} help {{ m("sdn.unfit_do") }}
        return 1
    fi
    sdn_errors=$(list_reload_errors)
    if [ -z "$sdn_errors" ]; then return 0; fi
    failed {{ fault("sdn.inactive") }} found "$sdn_errors" help {{ m("sdn.invalid_do") }}
    return 1
}

# list_reload_errors: prints "NODE: ERROR" for each error in the network files of the nodes that this run reloads.
list_reload_errors() {
    syntax_output=$(ifreload -a -s 2>&1)
    list_interfaces_errors "$?" "$syntax_output" | sed "s/^/$node: /"
    if [ -z "$makes" ]; then return 0; fi
    look_member
    for other in $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then continue; fi
        syntax_output=$(try_query ssh_to "$other" 'ifreload -a -s 2>&1')
        list_interfaces_errors "$?" "$syntax_output" | sed "s/^/${other%%=*}: /"
    done
}

# list_nodes_unfit_for_reload: prints the nodes on which a reload would activate another change or omit the SDN.
list_nodes_unfit_for_reload() {
    list_failing_nodes '[ ! -e /etc/network/interfaces.new ] &&
        grep -q -E "^source +/etc/network/interfaces.d/([*]|sdn)" /etc/network/interfaces'
}

# is_sdn_active: returns whether every node has written the current SDN version and brought up its interfaces. A reload
# may fail between the two (PVE::Network::SDN::Zones, generate_etc_network_config; PVE::API2::Network,
# reload_network_config).
is_sdn_active() {
    sdn_version=$(sed -n 's/.*"version":"*\([0-9]*\).*/\1/p' /etc/pve/sdn/.running-config 2>/dev/null)
    sdn_lacks=$(list_failing_nodes "sdn=/etc/network/interfaces.d/sdn
        [ '$sdn_version' = '' ] || grep -q -x '#version:$sdn_version' \$sdn || {
            $(print_sdn_content_test)
        }
        for name in \$(sed -n 's/^auto //p' \$sdn); do [ -e /sys/class/net/\$name ] || exit 1; done
        for entry in $(list_dhcp_zones); do
            zone=\${entry%@*} host=\$(uname -n)
            case \$entry in *@ | *@\${host%%.*}) ;; *) continue ;; esac
            ! grep -q -s -e '^dhcp-range' /etc/dnsmasq.d/\$zone/*.conf || systemctl is-active dnsmasq@\$zone || exit 1
        done")
    [ -z "$sdn_lacks" ]
}

# list_dhcp_zones: prints ZONE@NODE for the active zones with DHCP, on one line. NODE is empty for all nodes. Only their
# folders in /etc/dnsmasq.d are current: regenerate_config in PVE::Network::SDN::Dhcp leaves the others behind.
list_dhcp_zones() {
    read_json /etc/pve/sdn/.running-config | awk '
        split($1, path, "/") < 5 || path[2] != "zones" || path[4] path[6] ~ /[^A-Za-z0-9-]/ { next }
        path[5] == "dhcp" { has_dhcp[path[4]] = 1 }
        path[5] == "nodes" { entries[path[4]] = entries[path[4]] path[4] "@" path[6] " " }
        END { for (zone in has_dhcp) printf "%s", (zone in entries ? entries[zone] : zone "@ ") }'
}

# print_sdn_content_test: prints commands that exit with 1 unless the file $sdn is current despite its older version.
# A node that boots may raise the version although nothing has changed, and reloads only itself (bin/pve-sdn-commit of
# pve-manager). The file is current if no activated SDN file is newer, and if Proxmox VE would generate the same
# text now. The generator is no public interface, so that comparison is left out where it yields nothing.
print_sdn_content_test() {
    cat <<'END'
grep -q -s -e '^#version:' $sdn || exit 1
[ -z "$(find /etc/pve/sdn -name '*.cfg' -newer $sdn ! -newer /etc/pve/sdn/.running-config)" ] || exit 1
generated=$(perl -MPVE::Cluster -MPVE::Network::SDN -e '
    PVE::Cluster::cfs_update();
    my $generate = PVE::Network::SDN->can("generate_raw_etc_network_config")
        || PVE::Network::SDN::Zones->can("generate_etc_network_config");
    print $generate->(PVE::Network::SDN::running_config())' 2>/dev/null | sed 1d)
[ -z "$generated" ] || [ "$generated" = "$(sed 1d $sdn)" ] || exit 1
END
}
