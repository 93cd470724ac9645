# --- A major upgrade, during which the nodes have different releases

# is_upgrade_under_way: returns whether update.sh has begun an upgrade, and not finished it on all nodes.
is_upgrade_under_way() {
    [ -e /etc/pve/pvegen-upgrade ]
}

# report_upgrade COMMAND...: reports an upgrade that is under way, and fails if there is none. The command returns
# whether this script is for the node's present release.
report_upgrade() {
    [ "$phase" = need ] && is_upgrade_under_way || return 1
    if "$@"; then
        note "also: "'An upgrade is under way, so differences in cluster-wide objects are left alone.'' ''Finish the upgrade with pvegen run update or sh update.sh, then run apply with the new scripts. If you have finished it by hand: rm /etc/pve/pvegen-upgrade'
    else
        need_failed --fault "upgrade.other_release|target=$target" "an upgrade is under way, and this node does not run $target at present" 'Finish the upgrade with pvegen run update or sh update.sh, then run apply with the new scripts. If you have finished it by hand: rm /etc/pve/pvegen-upgrade'
    fi
}

