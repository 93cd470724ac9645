# ---------------------------------------------------------------------------
# Software-defined networks: Proxmox VE keeps them as a plan, until one call has all nodes reload their network. That
# call takes over whatever waits in interfaces.new, and says nothing of how it went.
# CHAPTER sdn {{ digest }}

# want_sdn_running: has every node run what is planned.
want_sdn_running() {
    if [ "$phase" = need ] || ! in_its_cluster sdn; then return 0; fi
    thing={{ m("sdn.running") }} thing_lacks='' thing_ran=''
    if sdn_waits && is_made_here; then
        sdn_unfit=''
        if [ "$call" = apply ]; then
            sdn_unfit=$(nodes_without '[ ! -e /etc/network/interfaces.new ] && ifreload -a -s &&
            grep -q -E "^source +/etc/network/interfaces.d/([*]|sdn)" /etc/network/interfaces')
        fi
        if [ -n "$sdn_unfit" ]; then
            failed {{ fault("sdn.inactive") }} found {{ m("sdn.unfit", nodes=v("$sdn_unfit")) }} help {{ m("sdn.unfit_do") }}
            return 0
        fi
        change_thing pvesh set /cluster/sdn || return 0
        within "$limit_network" sdn_runs || :
    elif sdn_waits; then
        return 0
    fi
    if sdn_runs; then
        if [ -n "$thing_ran" ]; then tell_outcome true; else same "$thing"; fi
    elif [ "$call" = check ]; then
        point 'not ok' "$thing" "TODO by hand: "{{ m("sdn.lacks", nodes=v("$sdn_lacks")) }}
    else
        failed {{ fault("sdn.inactive") }} found {{ m("sdn.lacks", nodes=v("$sdn_lacks")) }} help {{ m("sdn.lacks_do") }}
    fi
}

# sdn_waits: tells whether something was planned after the last such call; or would be, as check has just told of the
# step "sdn".
sdn_waits() {
    { [ "$call" = check ] && printf '%s' "$tap" | grep -e '^not ok [0-9]* - sdn:' >/dev/null; } ||
        [ -n "$(find /etc/pve/sdn -name '*.cfg' -size +0 -newer /etc/pve/sdn/.running-config 2>/dev/null)" ] ||
        { [ ! -e /etc/pve/sdn/.running-config ] && [ -n "$(find /etc/pve/sdn -name '*.cfg' -size +0 2>/dev/null)" ]; }
}

# sdn_runs: tells whether each node has written down the version that is to run, and has then gone on: a reload may
# end after the first of that (PVE::Network::SDN::Zones, generate_etc_network_config; reload_network_config of
# PVE::API2::Network).
sdn_runs() {
    sdn_version=$(sed -n 's/.*"version":"*\([0-9]*\).*/\1/p' /etc/pve/sdn/.running-config 2>/dev/null)
    sdn_lacks=$(nodes_without "sdn=/etc/network/interfaces.d/sdn
        [ '$sdn_version' = '' ] || grep -q -x '#version:$sdn_version' \$sdn || {
            $(print_sdn_content_test)
        }
        for name in \$(sed -n 's/^auto //p' \$sdn); do [ -e /sys/class/net/\$name ] || exit 1; done
        for zone in \$(find /etc/dnsmasq.d -mindepth 1 -type d 2>/dev/null); do
            ! grep -q -s -e '^dhcp-range' \$zone/*.conf || systemctl is-active dnsmasq@\${zone##*/} || exit 1
        done")
    [ -z "$sdn_lacks" ]
}

# print_sdn_content_test: prints commands that exit with 1 unless the file $sdn is current despite its older version.
# A node that boots may raise the version although nothing has changed, and reloads only itself (bin/pve-sdn-commit of
# pve-manager). The file is current if no SDN configuration file is newer, and if Proxmox VE would generate the same
# text now. The generator is no public interface, so that comparison is left out where it yields nothing.
print_sdn_content_test() {
    cat <<'END'
grep -q -s -e '^#version:' $sdn && [ -z "$(find /etc/pve/sdn -name '*.cfg' -newer $sdn)" ] || exit 1
generated=$(perl -MPVE::Cluster -MPVE::Network::SDN -e '
    PVE::Cluster::cfs_update();
    my $generate = PVE::Network::SDN->can("generate_raw_etc_network_config")
        || PVE::Network::SDN::Zones->can("generate_etc_network_config");
    print $generate->(PVE::Network::SDN::running_config())' 2>/dev/null | sed 1d)
[ -z "$generated" ] || [ "$generated" = "$(sed 1d $sdn)" ] || exit 1
END
}
