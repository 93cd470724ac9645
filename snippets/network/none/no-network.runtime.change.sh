# --- This script manages no interface, so it has no code to change the network or to restore it
# These functions replace those of the network code that the engine calls. A "switch" is a network change on trial.

# The directory of an earlier script's network change.
switch=/etc/pvegen-switch
# The common code sets these variables, but only the network code reads them.
: "${confirm:-}" "${confirm_within:-}" "${is_network_reloaded:-}"

# begin_network_run: saves the last applied script as network.sh if it has network code, which a rollback may need.
begin_network_run() {
    if [ "$call" = apply ] && ! stays_older && has_network_code "$state_dir/newest.sh"; then
        replace "$state_dir/newest.sh" "$state_dir/network.sh" || cannot_write
    fi
}

# end_earlier_network_change: refuses to run while an earlier script's network change is unfinished.
end_earlier_network_change() {
    # The second directory is that of scripts up to 0.2.0.
    for unfinished in "$switch" /var/lib/pvegen/*/network; do
        if [ ! -e "$unfinished/script.sh" ]; then continue; fi
        earlier_advice=$(advise_network_script 'apply --only bridge')
        refuse {{ m("no_network.unfinished", directory=v("$unfinished"), advice=v("$earlier_advice")) }}
    done
    rm -f /run/pvegen/output.* # left behind if "run" was killed
}

# confirm_switch: confirms a new firewall, if the script has one. It cannot confirm another script's network change.
confirm_switch() {
    if [ -e "$switch/is-trying" ]; then end_call 1 {{ m("no_network.confirm") }}; fi
    if command -v keep_firewall >/dev/null; then keep_firewall; fi
    begin_call confirm
    end_call 1 {{ m("switch.nothing") }}
}

# switch_part: rejects the internal commands network-..., which only scripts with network code have.
switch_part() {
    wrong_call {{ m("call.unknown", word=v("$call")) }}
}

# roll_back_network PATHS [UNITS]: fails if an earlier script has changed the network, and names the one to revert it.
roll_back_network() {
    if [ -z "$1${2:-}" ]; then return 0; fi
    failed {{ fault("no_network.rollback") }} help "$(advise_network_script rollback)"
    return 1
}
