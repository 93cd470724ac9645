# --- A major upgrade, during which the nodes have different releases

# is_upgrade_under_way: returns whether update.sh has begun an upgrade, and it is not finished on all nodes. The
# marker alone proves nothing, because the last node may have been reinstalled, removed or upgraded manually.
is_upgrade_under_way() {
    [ -e /etc/pve/pvegen-upgrade ] || return 1
    if [ -n "$(query_tree /etc/pve/pvegen-update ! -name '*.stop')" ]; then return 0; fi
    if ! has_answer majors; then
        member_majors=$(list_member_majors | sort -u)
        remember_answer majors
    fi
    case $member_majors in '' | *[!0-9]*) true ;; *) false ;; esac
}

# list_member_majors: prints each member's major version of Proxmox VE, or "unknown". pvestatd publishes it
# (broadcast_version_info in PVE::Service::pvestatd).
list_member_majors() {
    # shellcheck disable=SC2016 # Perl text
    timeout 20 perl -MPVE::Cluster -e '
        PVE::Cluster::cfs_update(1);
        my $versions = PVE::Cluster::get_node_kv("version-info");
        for my $member (@{PVE::Cluster::get_nodelist()}) {
            print(($versions->{$member} // "") =~ /"version":"(\d+)/ ? "$1\n" : "unknown\n");
        }' 2>/dev/null 7>&- 8>&- 9>&-
}

# report_upgrade COMMAND...: reports an upgrade that is under way, and fails if there is none. The command returns
# whether this script is for the node's present release. An upgrade hides drift, so verify fails after a week.
report_upgrade() {
    [ "$phase" = need ] && is_upgrade_under_way || return 1
    if [ "$call" = verify ] && [ -n "$(find /etc/pve/pvegen-upgrade -mmin +10080)" ]; then
        need_failed --fault 'upgrade.overdue' 'an upgrade has been under way for more than a week, and cluster-wide objects are not compared' 'To see which nodes are left: sh update.sh. Upgrade or remove them, then run apply with the new scripts.'
    fi
    if "$@"; then
        note "also: "'An upgrade is under way, so differences in cluster-wide objects are left alone.'' ''Finish the upgrade with pvegen update or sh update.sh, then run apply with the new scripts. If you have finished it by hand: rm /etc/pve/pvegen-upgrade'
    else
        need_failed --fault "upgrade.other_release|target=$target" "an upgrade is under way, and this node does not run $target at present" 'Finish the upgrade with pvegen update or sh update.sh, then run apply with the new scripts. If you have finished it by hand: rm /etc/pve/pvegen-upgrade'
    fi
}

