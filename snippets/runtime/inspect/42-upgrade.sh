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
        note "also: "{{ m("upgrade.notice") }}' '{{ m("upgrade.other_release_do") }}
    else
        need_failed {{ fault("upgrade.other_release", target=v("$target")) }} {{ m("upgrade.other_release_do") }}
    fi
}
